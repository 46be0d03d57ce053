// @ts-check
// The columns of the downloads that the server reads from the cluster. client/tools/engines/src/export/download interprets them, and adds
// the fields that the API's records lack, such as `item` and `summary`.

import { LABEL_RULES, kindsWithFactor } from "../../shared/movement-labels.js";
import { reasonText, standardReasons } from "../../shared/store-reasons.js";
import { seesCosts } from "../data/viewer.js";
import { text as catalog } from "../messages/messages-office-catalog.js";
import { text as goods } from "../messages/messages-office-goods.js";
import { itemFigures, text as insight } from "../messages/messages-office-insight.js";
import { text as lists } from "../messages/messages-office-lists.js";
import { text as lots } from "../messages/messages-office-lots.js";
import { orderEvents, orderStatuses, text as orders } from "../messages/messages-office-orders.js";
import { text } from "../messages/messages-office.js";

/**
 * The first case that applies and has a value gives the cell. A condition lists a field's values, or says whether it is set.
 * @typedef {{ when?: Record<string, boolean | unknown[]>, field?: string, text?: string, negated?: boolean }} Case
 * @typedef {{ title: string, kind: "plain" | "quantity" | "money" | "time", cases: Case[] }} DownloadColumn
 */

/** @type {(kind: DownloadColumn["kind"]) => (title: string, ...cases: (string | Case)[]) => DownloadColumn} A string names a field. */
const columnOf =
  (kind) =>
  (title, ...cases) => ({ title, kind, cases: cases.map((one) => (typeof one === "string" ? { field: one } : one)) });

export const plain = columnOf("plain");
const quantity = columnOf("quantity");
const money = columnOf("money");
const time = columnOf("time");

/** @type {(field: string, labels: Record<string, () => string>) => Case[]} */
const labelled = (field, labels) => Object.entries(labels).map(([value, label]) => ({ when: { [field]: [value] }, text: label() }));

const itemColumns = () => [plain(text.itemId(), "itemId"), plain(text.name(), "item.name"), plain(text.unit(), "item.unit.name")];

/** @type {(title: string, field: string) => DownloadColumn[]} */
const costColumns = (title, field) =>
  seesCosts() ? [money(title, field), plain(`${title}: ${text.currency()}`, `${field}.currency`)] : [];

export const catalogColumns = () => [
  plain(text.itemId(), "itemId"),
  plain(text.name(), "name"),
  plain(text.unit(), "unit.name"),
  plain(catalog.barcodes(), "barcodes"),
  plain(text.category(), "category"),
  plain(text.supplier(), "supplier"),
  plain(catalog.attributes(), "attributeList"),
  ...(seesCosts() ? [money(catalog.cost(), "exactCost", "cost"), plain(text.currency(), "cost.currency")] : []),
  plain(text.saleStopped(), "stopSale.reason"),
  plain("baseline", "baseline"),
];

export const stockColumns = () => [
  plain(text.store(), "storeId"),
  ...itemColumns(),
  quantity(text.onHand(), "onHand"),
  quantity(catalog.reserved(), "reserved"),
  quantity(catalog.forSale(), "sellable"),
  quantity(catalog.incoming(), "incoming"),
];

/** @param {import("../data/client.js").Parameters} filters */
export const itemReportColumns = ({ storeId }) => [
  plain(text.store(), { text: String(storeId) }),
  ...itemColumns(),
  plain(text.category(), "category"),
  ...Object.entries(itemFigures).map(([name, title]) => quantity(title(), name)),
  ...costColumns(insight.closingAtCost(), "closingValue"),
  ...costColumns(insight.lostAtCost(), "lostValue"),
];

export const movementColumns = () => [
  time(text.when(), "occurredAt", "at"),
  plain(
    text.what(),
    { when: { kind: ["ORDER_LINES_CANCELLED"], hasLines: false }, text: orderEvents.ORDER_REFUND_DUE() },
    ...labelled("kind", orderEvents),
    ...LABEL_RULES,
    "kind",
  ),
  plain(text.store(), "storeId"),
  ...itemColumns(),
  quantity(text.change(), ...[1, -1].map((factor) => ({ when: { kind: kindsWithFactor(factor) }, field: "qty", negated: factor < 0 }))),
  quantity(text.onHand(), "onHand"),
  quantity(text.quantity(), { when: { sign: [-1] }, field: "qty", negated: true }, "qty"),
  plain(text.who(), "staff", "actor"),
  plain(text.device(), "actor"),
  plain(text.reason(), ...standardReasons().map((reason) => ({ when: { reason: [reason] }, text: reasonText(reason) })), {
    when: { alreadyCounted: false },
    field: "reason",
  }),
  plain(text.document(), "documentReference", "reference", "orderId", "transferId", "runId", "holdId"),
  time(text.booked(), "at"),
  plain(text.sequence(), "seq"),
  plain(lots.lot(), "lot"),
  plain(lots.expiry(), "expiresOn"),
];

export function orderColumns() {
  const status = ["PAID", "COMMITTED"];
  return [
    plain(orders.order(), "reference"),
    time(orders.placed(), "createdAt"),
    plain(
      text.status(),
      { when: { withheld: true }, text: orderStatuses.PLACED() },
      { when: { status, "summary.isOpen": false }, text: orderStatuses.PAID() },
      { when: { status, "summary.isReady": true }, text: orderStatuses.READY() },
      { when: { status }, text: orderStatuses.AWAITING_FULFILLMENT() },
      ...labelled("status", orderStatuses),
      "status",
    ),
    plain(text.store(), "summary.stores"),
    plain(text.items(), "summary.items"),
    money(orders.paid(), "summary.paid"),
    money(lists.refunded(), "summary.refunded"),
    money(orderStatuses.REFUND_DUE(), "summary.due"),
    money(orderStatuses.REFUND_HELD(), "heldRefunds"),
    plain(text.currency(), "summary.currency"),
    plain(orders.customer(), "owner"),
    plain(text.id(), "orderId"),
  ];
}

export const transferColumns = () => [
  plain(text.reference(), "reference"),
  ...itemColumns(),
  plain(goods.from(), "fromStoreId"),
  plain(goods.to(), "toStoreId"),
  quantity(text.quantity(), "qty"),
  quantity(goods.requested(), "requestedQty"),
  quantity(goods.received(), "received"),
  time(lists.created(), "createdAt"),
  time(goods.expected(), "expectedAt"),
  plain(
    text.status(),
    { when: { status: ["RECEIVED"], shortfall: [0] }, text: goods.received() },
    { when: { status: ["RECEIVED"], received: [0] }, text: goods.shortfall() },
    ...labelled("status", { REQUESTED: goods.requested, CANCELLED: goods.cancelled, RECEIVED: goods.closedShort }),
    { when: { isOverdue: true }, text: goods.overdue() },
    { text: goods.onTheWay() },
  ),
  plain(text.id(), "transferId"),
  plain(text.supplier(), "supplier"),
  quantity(goods.onTheWay(), "inTransit"),
];
