// @ts-check
// Transfers between stores and deliveries from suppliers. Each line is a record, and the lines of one document share a reference.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { tail } from "../../../shared/ids.js";
import { day } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { reportedText } from "../../../shared/reporters.js";
import { withFilters } from "../../app/router.js";
import { amount, loadItems, nameOf } from "../../data/catalog.js";
import { at, chained, ifVersionOf, listOf, readAll, request, write } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { hasVersion9, may } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { endOfDay, field, input, localTime, storeFilter, textFilter } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { actionLink, card, facts, figures, filterBar, page, tabs } from "../../parts/layout.js";
import { itemLink, link, storeCell, storeLink } from "../../parts/links.js";
import { itemColumns, listCard, quantityColumn, storeColumn, timeColumn } from "../../parts/table.js";
import { requestActions } from "./request-forms.js";

/** @typedef {import("../../../shared/api-types.d.ts").Transfer} Transfer */

/** One reference's lines are changed together up to this many, which is as many as the form creates. */
const MOST_LINES = 500;

/** @type {(transfer: Transfer) => [string, ("good" | "bad" | "warn")?]} */
function stateOf({ status, expectedAt, shortfall }) {
  if (status === "REQUESTED") return [text.requested(), "warn"];
  if (status === "CANCELLED") return [text.cancelled()];
  if (status === "RECEIVED") return shortfall > 0 ? [text.closedShort(), "warn"] : [text.received(), "good"];
  return expectedAt && Date.parse(expectedAt) < Date.now() ? [text.overdue(), "bad"] : [text.onTheWay()];
}

/** @param {Transfer} transfer */
const origin = ({ fromStoreId, supplier }) => (fromStoreId ? storeLink(fromStoreId) : userText(supplier ?? text.aSupplier()));

/** @param {Transfer} transfer */
const quantity = ({ itemId, qty, requestedQty }) =>
  h(
    "span",
    {},
    amount(qty, itemId),
    requestedQty && requestedQty !== qty
      ? h("small", { class: "o-below" }, text.ofRequested({ amount: amount(requestedQty, itemId) }))
      : null,
  );

/**
 * A request is shipped as a whole, so its reference leads to its document, unless the list is that document.
 * @type {(options?: { isDocument?: boolean }) => Pick<import("../../parts/table.js").List<Transfer>, "name" | "columns" | "items">}
 */
export const transferList = ({ isDocument = false } = {}) => ({
  name: "transfers",
  items: ({ itemId }) => [itemId],
  columns: [
    {
      title: common.reference(),
      value: ({ reference }) => reference,
      show: ({ transferId, reference, status }) =>
        reference && status === "REQUESTED" && !isDocument
          ? link(url("/transfers", { reference }), reference)
          : link(at`/transfers/${transferId}`, reference ?? tail(transferId)),
    },
    ...itemColumns((/** @type {Transfer} */ { itemId }) => itemId),
    {
      title: text.from(),
      value: ({ fromStoreId, supplier }) => fromStoreId || supplier,
      show: (line) => (line.fromStoreId ? storeCell(line.fromStoreId) : origin(line)),
    },
    storeColumn((/** @type {Transfer} */ { toStoreId }) => toStoreId, text.to()),
    { ...quantityColumn(common.quantity(), (/** @type {Transfer} */ { qty }) => qty), show: quantity },
    hasVersion9() && { ...quantityColumn(text.requested(), (/** @type {Transfer} */ { requestedQty }) => requestedQty), isHidden: true },
    quantityColumn(text.received(), ({ received }) => received),
    {
      ...timeColumn(text.expected(), (/** @type {Transfer} */ { expectedAt }) => expectedAt),
      show: ({ expectedAt }) => expectedAt && day(expectedAt),
    },
    { title: common.status(), value: (transfer) => stateOf(transfer)[0], show: (transfer) => badge(...stateOf(transfer)) },
    { title: common.id(), value: ({ transferId }) => transferId, isHidden: true },
  ],
});

/** @param {Transfer[]} lines Of one reference. Suppliers can share a reference, and then its lines are changed one by one. */
const isOneDocument = (lines) =>
  lines.length <= MOST_LINES &&
  new Set(lines.map(({ fromStoreId, toStoreId, supplier }) => JSON.stringify([fromStoreId, toStoreId, supplier]))).size === 1;

/** @param {Transfer[]} open The lines of one reference that are on their way. */
function documentActions(open) {
  if (open.length < 2 || !isOneDocument(open)) return [];
  const [{ fromStoreId, toStoreId }] = open;
  async function cancel(/** @type {import("../../parts/forms.js").Attempt} */ { key }) {
    await write(key, "POST", "/batch", {
      atomic: true,
      commands: open.map((line) => ({ op: "cancelTransfer", transferId: line.transferId, ...ifVersionOf(line) })),
    });
    return { message: text.linesCancelled({ count: open.length }) };
  }
  const content = [h("p", {}, fromStoreId ? text.cancelAllOfTransfer({ count: open.length, store: fromStoreId }) : text.cancelDelivery())];
  return [
    (may.stock(toStoreId) || may.stock(fromStoreId)) && dialogAction("change-date", text.changeDate(), () => openNewDate(open)),
    open.every(({ received }) => received === 0) &&
      may.stock(fromStoreId || toStoreId) &&
      dialogAction("cancel-all", text.cancelAll(), () =>
        openDialog(text.cancelAll(), { content, submit: text.cancelAll(), isDangerous: true, act: cancel }),
      ),
  ];
}

/** @type {import("../../app/router.js").Screen} */
export async function transfersScreen({ query }) {
  const [storeId, reference] = [query.get("store") ?? "", query.get("reference")];
  const views = [
    ...(hasVersion9() ? [["REQUESTED", text.requested()]] : []),
    ["SHIPPED", text.onTheWay()],
    ["RECEIVED", text.received()],
    ["CANCELLED", text.cancelled()],
    ["ALL", common.all()],
  ];
  const named = (/** @type {string | null} */ wanted) => views.find(([name]) => name === wanted);
  const [view, title] = named(query.get("status")) ?? named(reference ? "ALL" : "SHIPPED") ?? views[0];
  /** @type {(status?: string) => import("../../data/client.js").Source<Transfer>} */
  const withStatus = (status) => listOf("/transfers", "transfers", { storeId, reference, status, withReference: true });
  // The list without a status leaves out requests.
  const all = hasVersion9() ? chained(withStatus("REQUESTED"), withStatus()) : withStatus();
  const source = view === "ALL" ? all : withStatus(view);
  const [filter, list] = await Promise.all([
    storeFilter(storeId),
    listCard({ ...transferList({ isDocument: Boolean(reference) }), title: reference ?? title, source, empty: text.noTransfers() }),
  ]);
  const lines = reference ? await readAll(source, MOST_LINES) : [];
  const requests = lines.filter(({ status }) => status === "REQUESTED");
  const shipping = isOneDocument(requests) ? requestActions(requests).filter(Boolean) : [];
  const creating = [
    hasVersion9() && may.stock() && actionLink(url("/transfers/return", { store: storeId }), text.returnToSupplier()),
    may.floor() && actionLink("/transfers/new?kind=delivery", text.newDelivery()),
    may.floor() && actionLink("/transfers/new", common.newTransfer(), "primary"),
  ];
  const actions = [...documentActions(lines.filter(({ status }) => status === "SHIPPED")), ...(shipping.length > 0 ? shipping : creating)];
  return page(
    common.transfers(),
    { actions },
    tabs(views.map(([status, label]) => [withFilters({ status }), label, status === view])),
    filterBar(filter, textFilter("reference", common.reference(), query)),
    list,
  );
}

/** @type {(transfer: Transfer, name: "cancel" | "close", label: string, explanation: string) => void} */
function openEnding({ transferId, inTransit, version }, name, label, explanation) {
  const act = async (/** @type {import("../../parts/forms.js").Attempt} */ { key }) => {
    await write(key, "POST", at`/transfers/${transferId}/${name}`, {
      ...ifVersionOf({ version }),
      ...(name === "close" && { ifOpenQty: inTransit, reason: "did not arrive" }),
    });
    return { message: name === "close" ? text.lineEnded() : text.lineCancelled() };
  };
  openDialog(label, { content: [h("p", {}, explanation)], submit: label, isDangerous: true, act });
}

/** @param {Transfer[]} lines */
function openNewDate(lines) {
  const [{ transferId, expectedAt }] = lines;
  const date = input("expected", { type: "date", required: true, value: expectedAt && localTime(new Date(expectedAt)).slice(0, 10) });
  async function act(/** @type {import("../../parts/forms.js").Attempt} */ { key, isRetry }) {
    const now = (await request(at`/transfers/${transferId}`)).expectedAt;
    const isOwnChange = isRetry && Date.parse(now) === Date.parse(endOfDay(date) ?? "");
    if (now !== expectedAt && !isOwnChange) throw staleError();
    await write(key, "POST", "/batch", {
      atomic: true,
      commands: lines.map((line) => ({
        op: "changeTransfer",
        transferId: line.transferId,
        expectedAt: endOfDay(date),
        ...ifVersionOf(line),
      })),
    });
    return { message: text.dateChanged() };
  }
  openDialog(text.changeDate(), { content: [field(text.expected(), date)], submit: common.save(), act });
}

/** @type {import("../../app/router.js").Screen} */
export async function transferScreen({ ids: [transferId] }) {
  /** @type {Transfer} */
  const transfer = await request(at`/transfers/${transferId}`);
  const { itemId, fromStoreId, toStoreId, reference, qty, requestedQty, received, inTransit, shortfall, expectedAt } = transfer;
  await loadItems([itemId]);
  const missing = amount(inTransit, itemId);
  const actions =
    transfer.status === "SHIPPED"
      ? [
          (may.stock(toStoreId) || may.stock(fromStoreId)) && dialogAction("change-date", text.changeDate(), () => openNewDate([transfer])),
          may.floor(toStoreId) &&
            dialogAction("close-short", text.closeShort(), () =>
              openEnding(transfer, "close", text.closeShort(), text.closeExplained({ amount: missing })),
            ),
          received === 0 &&
            may.stock(fromStoreId || toStoreId) &&
            dialogAction("cancel", text.cancelLine(), () =>
              openEnding(
                transfer,
                "cancel",
                text.cancelLine(),
                fromStoreId ? text.cancelTransfer({ amount: missing, store: fromStoreId }) : text.cancelDelivery(),
              ),
            ),
        ]
      : transfer.status === "REQUESTED"
        ? requestActions([transfer])
        : [];
  const details = facts([
    [common.item(), itemLink(itemId, toStoreId)],
    [text.from(), origin(transfer)],
    [text.to(), storeLink(toStoreId)],
    [text.expected(), expectedAt && day(expectedAt)],
    [common.reference(), reference && link(url("/transfers", { reference }), text.allLinesOf({ reference }))],
    [common.reported(), reportedText(transfer, amount)],
    [common.id(), transferId],
  ]);
  const totals = figures([
    requestedQty ? [text.requested(), amount(requestedQty, itemId)] : false,
    [requestedQty ? text.shipped() : common.quantity(), amount(transfer.kind === "REQUEST" ? 0 : qty, itemId)],
    [text.received(), amount(received, itemId)],
    [text.onTheWay(), missing],
    [text.shortfall(), amount(shortfall, itemId), shortfall > 0 && "bad"],
  ]);
  const title = (fromStoreId ? text.transferOf : text.deliveryOf)({ item: nameOf(itemId) });
  return page(
    title,
    { back: ["/transfers", common.transfers()], badges: [badge(...stateOf(transfer))], actions },
    totals,
    card(common.details(), details),
  );
}
