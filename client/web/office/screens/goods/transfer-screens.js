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
import { at, ifVersionOf, listOf, readAll, request, write } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { may } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { endOfDay, field, input, localTime, storeFilter, textFilter } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { actionLink, card, facts, figures, filterBar, page, tabs } from "../../parts/layout.js";
import { itemLink, link, storeLink } from "../../parts/links.js";
import { itemColumns, listCard, quantityColumn, storeColumn, timeColumn } from "../../parts/table.js";

/** @typedef {import("../../../shared/api-types.d.ts").Transfer} Transfer */

/** One reference's lines are changed together up to this many, which is as many as the form creates. */
const MOST_LINES = 500;

/** @type {(transfer: Transfer) => [string, ("good" | "bad" | "warn")?]} */
function stateOf({ status, expectedAt, shortfall }) {
  if (status === "CANCELLED") return [text.cancelled()];
  if (status === "RECEIVED") return shortfall > 0 ? [text.closedShort(), "warn"] : [text.received(), "good"];
  return expectedAt && Date.parse(expectedAt) < Date.now() ? [text.overdue(), "bad"] : [text.onTheWay()];
}

/** @param {Transfer} transfer */
const origin = ({ fromStoreId, supplier }) => (fromStoreId ? storeLink(fromStoreId) : userText(supplier ?? text.aSupplier()));

/** @returns {Pick<import("../../parts/table.js").List<Transfer>, "name" | "columns" | "items">} */
export const transferList = () => ({
  name: "transfers",
  items: ({ itemId }) => [itemId],
  columns: [
    {
      title: common.reference(),
      value: ({ reference }) => reference,
      show: ({ transferId, reference }) => link(at`/transfers/${transferId}`, reference ?? tail(transferId)),
    },
    ...itemColumns((/** @type {Transfer} */ { itemId }) => itemId),
    { title: text.from(), value: ({ fromStoreId, supplier }) => fromStoreId || supplier, show: origin },
    storeColumn((/** @type {Transfer} */ { toStoreId }) => toStoreId, text.to()),
    quantityColumn(common.quantity(), ({ qty }) => qty),
    quantityColumn(text.received(), ({ received }) => received),
    {
      ...timeColumn(text.expected(), (/** @type {Transfer} */ { expectedAt }) => expectedAt),
      show: ({ expectedAt }) => expectedAt && day(expectedAt),
    },
    { title: common.status(), value: (transfer) => stateOf(transfer)[0], show: (transfer) => badge(...stateOf(transfer)) },
    { title: common.id(), value: ({ transferId }) => transferId, isHidden: true },
  ],
});

/** @param {Transfer[]} open The open lines of one reference. Suppliers can share a reference, and then its lines are changed one by one. */
function documentActions(open) {
  const routes = new Set(open.map(({ fromStoreId, toStoreId, supplier }) => JSON.stringify([fromStoreId, toStoreId, supplier])));
  if (open.length < 2 || open.length > MOST_LINES || routes.size > 1) return [];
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
    ["SHIPPED", text.onTheWay()],
    ["RECEIVED", text.received()],
    ["CANCELLED", text.cancelled()],
    ["ALL", common.all()],
  ];
  const [view, title] = views.find(([name]) => name === query.get("status")) ?? views[reference ? 3 : 0];
  /** @type {import("../../data/client.js").Source<Transfer>} */
  const source = listOf("/transfers", "transfers", { storeId, reference, status: view === "ALL" ? null : view, withReference: true });
  const [filter, list] = await Promise.all([
    storeFilter(storeId),
    listCard({ ...transferList(), title: reference ?? title, source, empty: text.noTransfers() }),
  ]);
  const open = reference ? (await readAll(source, MOST_LINES)).filter(({ status }) => status === "SHIPPED") : [];
  const actions = [
    ...documentActions(open),
    ...(may.floor()
      ? [actionLink("/transfers/new?kind=delivery", text.newDelivery()), actionLink("/transfers/new", common.newTransfer(), "primary")]
      : []),
  ];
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
  const { itemId, fromStoreId, toStoreId, reference, qty, received, inTransit, shortfall, expectedAt } = transfer;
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
    [common.quantity(), amount(qty, itemId)],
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
