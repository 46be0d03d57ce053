// @ts-check
// The lists of orders, and one order with its goods, its money and its history.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { reportedText } from "../../../shared/reporters.js";
import { reasonText } from "../../../shared/store-reasons.js";
import { withFilters } from "../../app/router.js";
import { amount, loadItems, nameOf } from "../../data/catalog.js";
import { at, find, listOf, request } from "../../data/client.js";
import { lettersAbout } from "../../data/letter-bodies.js";
import { hasVersion8, hasVersion9, may, seesChain } from "../../data/viewer.js";
import { orderEvents, orderStatuses, paymentStatuses, text } from "../../messages/messages-office-orders.js";
import { text as common } from "../../messages/messages-office.js";
import { authorLinks, loadAuthors } from "../../parts/authors.js";
import { storeFilter, textFilter } from "../../parts/fields.js";
import { dialogAction } from "../../parts/forms.js";
import { banner, card, facts, filterBar, hint, page, sideBySide, tabs } from "../../parts/layout.js";
import { causeLabel, detailsOf, remedyOf } from "../../parts/letter-causes.js";
import { link, orderName, storeLink } from "../../parts/links.js";
import { stopBadge } from "../../parts/marks.js";
import { money } from "../../parts/money.js";
import { labelOf } from "../../parts/movement-list.js";
import { itemColumns, listCard, quantityColumn, storeColumn, timeColumn } from "../../parts/table.js";
import { heldRefundsCard } from "./held-refunds.js";
import { isChangeable, isRefundable, openCancel, openDisputeWon, openMove, openRefund, openRefundPaid } from "./order-forms.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {Order["lines"][number]} HoldLine */

/** The history reads this many of an order's latest records, with one request each. */
const MOST_EVENTS = 20;
const SEARCHED_MOVEMENTS = 200;

/** @param {Order} order */
function statusOf({ status, fulfillment, lines, ready }) {
  const isOpen = lines.some(({ reserved }) => reserved > 0);
  if (!["PAID", "COMMITTED"].includes(status)) return /** @type {keyof typeof orderStatuses} */ (status);
  return fulfillment === "IMMEDIATE" || !isOpen
    ? "PAID"
    : lines.every(({ storeId, reserved }) => reserved === 0 || ready?.some((one) => one.storeId === storeId))
      ? "READY"
      : "AWAITING_FULFILLMENT";
}

/** @param {Order} order */
const statusLabel = (order) => orderStatuses[statusOf(order)]?.() ?? order.status;

/** @param {Order} order */
const badgesOf = (order) => [
  badge(statusLabel(order), ["FULFILLED", "PAID", "READY"].includes(statusOf(order)) ? "good" : undefined),
  order.lines.some(({ backordered }) => backordered) && badge(text.short(), "bad"),
  order.lines.map(({ itemId, reserved }) => reserved > 0 && stopBadge(itemId)).find(Boolean),
  order.refundDue && badge(orderStatuses.REFUND_DUE(), "warn"),
  Boolean(order.heldRefunds?.length) && badge(orderStatuses.REFUND_HELD(), "warn"),
];

/** @param {Order} order The lines that a move has emptied say nothing. */
const linesOf = ({ lines }) =>
  lines.some((line) => line.reserved + line.confirmed > 0)
    ? lines.filter((line) => line.reserved + line.confirmed + line.released > 0)
    : lines;

/** @param {Order} order */
const paid = ({ payments }) =>
  payments
    .filter(({ status }) => status !== "FAILED")
    .flatMap((payment) => money(payment) ?? [])
    .join(" + ");

/** @param {Order} order */
const due = ({ payments, refunds }) =>
  [...payments, ...(refunds ?? [])]
    .filter(({ status }) => status === "REFUND_DUE")
    .map((entry) => money(entry) ?? text.noAmount())
    .join(" + ");

/** @param {Order} order */
const held = ({ heldRefunds = [] }) => heldRefunds.map((refund) => money(refund) ?? text.noAmount()).join(" + ");

/** @param {Order} order */
const storesOf = (order) => [...new Set(linesOf(order).map(({ storeId }) => storeId))];

/** @param {Order} order */
const storeLinks = (order) =>
  storesOf(order)
    .flatMap((store) => [storeLink(store), ", "])
    .slice(0, -1);

/**
 * @type {(options?: { showsDue?: boolean, showsHeld?: boolean }) =>
 *   Pick<import("../../parts/table.js").List<Order>, "name" | "columns" | "items">}
 */
export const orderList = ({ showsDue = false, showsHeld = false } = {}) => ({
  name: "orders",
  items: (order) =>
    linesOf(order)
      .slice(0, 1)
      .map(({ itemId }) => itemId),
  columns: [
    { title: text.order(), value: ({ reference }) => reference, show: (order) => link(at`/orders/${order.orderId}`, orderName(order)) },
    timeColumn(text.placed(), ({ createdAt }) => createdAt),
    { title: common.status(), value: statusLabel, show: badgesOf },
    { title: common.store(), value: (order) => storesOf(order).join(", "), show: storeLinks },
    {
      title: common.items(),
      value: (order) =>
        linesOf(order)
          .slice(0, 1)
          .map(
            ({ itemId }) => nameOf(itemId) + (linesOf(order).length > 1 ? ` ${text.andMore({ count: linesOf(order).length - 1 })}` : ""),
          )[0],
    },
    { title: text.paid(), value: paid, isNumber: true },
    showsDue && { title: orderStatuses.REFUND_DUE(), value: due, isNumber: true },
    showsHeld && { title: orderStatuses.REFUND_HELD(), value: held, isNumber: true },
    { title: text.customer(), value: ({ owner }) => owner, isHidden: true },
    { title: common.id(), value: ({ orderId }) => orderId, isHidden: true },
  ],
});

/** @type {import("../../app/router.js").Screen} */
export async function ordersScreen({ query }) {
  const [storeId, reference] = [query.get("store") ?? "", query.get("reference")];
  /** @type {(keyof typeof orderStatuses)[]} */
  const known = ["OPEN", "READY", "REFUND_DUE", "REFUND_HELD", "FULFILLED", "CANCELLED", "ALL"];
  const views = known.filter((name) => name !== "REFUND_HELD" || hasVersion9());
  const view = views.find((name) => name === query.get("status")) ?? (reference ? "ALL" : "OPEN");
  const source = listOf("/orders", "orders", { storeId, reference, status: view === "ALL" ? null : view });
  const [filter, list] = await Promise.all([
    storeFilter(storeId),
    listCard({
      ...orderList({ showsDue: view === "REFUND_DUE", showsHeld: view === "REFUND_HELD" }),
      title: orderStatuses[view](),
      about: text.listIsRecent(),
      source,
      empty: text.noOrders(),
    }),
  ]);
  return page(
    common.orders(),
    {},
    tabs(views.map((status) => [withFilters({ status }), orderStatuses[status](), status === view])),
    filterBar(filter, textFilter("reference", common.reference(), query)),
    list,
  );
}

/** @param {Order} order */
function moneyCard(order) {
  /**
   * @type {(label: string, entry: { paymentId: string, status: string, amountMinor?: number | null, currency?: string | null },
   *   status: string, refundId?: string) => HTMLElement}
   */
  const row = (label, entry, status, refundId) =>
    h(
      "li",
      {},
      h("span", { class: "o-item" }, label, h("small", {}, userText(entry.paymentId))),
      badge(
        paymentStatuses[/** @type {keyof typeof paymentStatuses} */ (status)]?.() ?? status,
        status === "REFUND_DUE" ? "warn" : undefined,
      ),
      h("b", {}, money(entry) ?? text.noAmount()),
      entry.status === "REFUND_DUE" &&
        may.sell() &&
        dialogAction("refund-paid", text.markRefunded(), () => openRefundPaid(order, { ...entry, refundId })),
      status === "CHARGED_BACK" &&
        hasVersion9() &&
        may.sell() &&
        dialogAction("dispute-won", text.disputeWon(), () => openDisputeWon(order, entry.paymentId)),
    );
  const rows = [
    ...order.payments.map((payment) =>
      row(payment.partial ? text.deposit() : text.payment(), payment, payment.chargedBack ? "CHARGED_BACK" : payment.status),
    ),
    ...[...(order.refunds ?? []), ...(order.withdrawnRefunds ?? [])].map((refund) =>
      row(text.refund(), refund, refund.status, refund.refundId),
    ),
  ];
  return card(text.money(), rows.length > 0 ? h("ul", { class: "o-entries", "data-list": "money" }, rows) : hint(text.noPayments()));
}

/**
 * The movement that began the order's present hold, if that is not the one with which it was placed. It is found among the row's latest.
 * @param {Order} order
 * @returns {Promise<import("../../../shared/api-types.d.ts").Movement[]>}
 */
async function lastMove({ holdId, createdAt, lines: [line] }) {
  const found = line && (await find(at`/inventory/${line.storeId}/items/${line.itemId}/movements`, { limit: SEARCHED_MOVEMENTS }));
  const first = found?.movements.findLast(
    (/** @type {import("../../../shared/api-types.d.ts").Movement} */ movement) =>
      movement.holdId === holdId && movement.kind === "RESERVED",
  );
  return first && createdAt && first.at > createdAt ? [first] : [];
}

/** @param {Order} order The ledger's order events are open only to a viewer of all stores. */
async function historyCard(order) {
  const parts = [order.fulfillments, order.refunds, order.withdrawnRefunds, order.returns, order.edits, order.cancellations].flatMap(
    (entries) => entries?.map(({ seq }) => seq) ?? [],
  );
  const seqs = seesChain() ? [...new Set(parts)].sort((one, other) => one - other).slice(-MOST_EVENTS) : [];
  /** @type {import("../../../shared/api-types.d.ts").OrderEvent[]} */
  const records = (await Promise.all(seqs.map((seq) => find("/movements", { before: seq + 1, limit: 1 }).catch(() => null)))).flatMap(
    (found) => found?.movements ?? [],
  );
  const move = await lastMove(order);
  await loadAuthors([...records, ...move]);
  const entries = [
    { at: order.createdAt, label: orderEvents.ORDER_PLACED() },
    { at: order.committedAt, label: orderEvents.ORDER_COMMITTED() },
    { at: order.paidAt, label: orderEvents.ORDER_PAID() },
    ...(order.ready ?? []).map(({ storeId, readyAt }) => ({ at: readyAt, label: text.readyIn({ store: storeId }) })),
    ...move.map((movement) => ({
      at: movement.at,
      label: text.movedTo({ stores: storesOf(order).join(", ") }),
      by: authorLinks(movement),
    })),
    ...records.map((record) => ({
      at: record.at,
      label: [labelOf(record), money(record), reasonText(record.reason ?? "")].filter(Boolean).join(" · "),
      by: authorLinks(record),
    })),
  ].flatMap((entry) => (entry.at ? [{ by: null, ...entry, at: entry.at }] : []));
  entries.sort((one, other) => one.at.localeCompare(other.at));
  return card(
    text.history(),
    h(
      "ol",
      { class: "o-entries" },
      entries.map((entry) =>
        h(
          "li",
          {},
          h("span", { class: "o-item" }, userText(entry.label), entry.by && h("small", {}, entry.by)),
          h("time", { datetime: entry.at }, dateTime(entry.at)),
        ),
      ),
    ),
  );
}

/** @type {import("../../app/router.js").Screen} */
export async function orderScreen({ ids: [orderId] }) {
  /** @type {Order} */
  const order = await request(at`/orders/${orderId}`);
  await loadItems([...order.lines, ...(order.heldRefunds ?? []).flatMap((refund) => refund.lines ?? [])].map(({ itemId }) => itemId));
  const some = (/** @type {"picked" | "backordered" | "returned" | "reported"} */ name) => order.lines.some((line) => line[name]);
  const [lines, history, letters] = await Promise.all([
    listCard({
      name: "order-lines",
      title: common.items(),
      about: seesChain() ? undefined : text.onlyYourStores(),
      source: linesOf(order),
      isDownloadable: false,
      columns: [
        ...itemColumns(
          (/** @type {HoldLine} */ line) => line.itemId,
          (line) => line.storeId,
        ),
        storeColumn((/** @type {HoldLine} */ line) => line.storeId),
        quantityColumn(text.open(), (/** @type {HoldLine} */ line) => line.reserved),
        some("picked") && quantityColumn(text.picked(), (/** @type {HoldLine} */ line) => line.picked ?? 0),
        some("backordered") && quantityColumn(text.missing(), (/** @type {HoldLine} */ line) => line.backordered ?? 0),
        quantityColumn(
          order.fulfillment === "IMMEDIATE" ? text.sold() : text.handedOver(),
          (/** @type {HoldLine} */ line) => line.confirmed,
        ),
        quantityColumn(text.cancelled(), (/** @type {HoldLine} */ line) => line.released + line.expired),
        some("returned") && quantityColumn(text.returned(), (/** @type {HoldLine} */ line) => line.returned ?? 0),
        some("reported") && { title: common.reported(), value: (/** @type {HoldLine} */ line) => reportedText(line, amount) },
      ],
    }),
    historyCard(order),
    lettersAbout(order, storesOf(order)),
  ]);
  const actions = may.sell()
    ? [
        hasVersion8() && isRefundable(order) && dialogAction("refund", text.refundAction(), () => openRefund(order)),
        isChangeable(order) && dialogAction("move", text.move(), () => openMove(order)),
        isChangeable(order) && dialogAction("cancel", text.cancelAction(), () => openCancel(order)),
      ]
    : [];
  const short = order.lines
    .filter(({ backordered }) => backordered)
    .map(({ storeId, itemId }) => h("p", {}, text.lacksGoods({ store: storeId, item: nameOf(itemId) })));
  const notices = letters.map(({ storeId, reason, cause }) =>
    banner(
      "warn",
      h("p", {}, h("b", {}, text.storeReports({ store: storeId }))),
      cause && h("p", {}, `${causeLabel(cause)}. `, remedyOf(cause)),
      detailsOf(reason, cause),
      link(url("/attention/letters", { store: storeId }), common.attention()),
    ),
  );
  const details = facts([
    [text.customer(), order.owner && userText(order.owner)],
    [common.stores(), storeLinks(order)],
    [text.expires(), order.status === "PLACED" && order.expiresAt && dateTime(order.expiresAt)],
    ...Object.entries(order.metadata ?? {}).map(([label, value]) => /** @type {[string, Node]} */ ([label, userText(value)])),
    [common.id(), orderId],
  ]);
  const title = common.orderNamed({ name: orderName(order) });
  return page(
    title,
    { back: ["/orders", common.orders()], badges: badgesOf(order), actions },
    short.length > 0 && banner("bad", short),
    ...notices,
    heldRefundsCard(order),
    lines,
    sideBySide(moneyCard(order), history),
    card(common.details(), details),
  );
}
