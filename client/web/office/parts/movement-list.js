// @ts-check
// Ledger records as a table: when, what, who, why and which document.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { dateTime } from "../../shared/locale.js";
import { text as movementText } from "../../shared/messages/messages-movements.js";
import { describe } from "../../shared/movement-labels.js";
import { url } from "../../shared/navigation.js";
import { HELD, WEIGHED, reasonText } from "../../shared/store-reasons.js";
import { amount } from "../data/catalog.js";
import { at } from "../data/client.js";
import { text as lots } from "../messages/messages-office-lots.js";
import { orderEvents, orderStatuses } from "../messages/messages-office-orders.js";
import { text } from "../messages/messages-office.js";
import { authorLinks, loadAuthors } from "./authors.js";
import { link, loadReferences, orderLink, referenceOf } from "./links.js";
import { lotLink, lotText } from "./lot-columns.js";
import { money } from "./money.js";
import { itemColumns, quantityColumn, storeColumn, timeColumn } from "./table.js";

/** @typedef {import("../../shared/api-types.d.ts").Movement} Movement */
/** @typedef {import("../../shared/api-types.d.ts").LedgerRecord} LedgerRecord */

/** A longer delay is shown, because the list and its balances are in the order of booking. */
const LATE_MS = 60_000;

/** @type {(record: LedgerRecord) => record is Movement} */
export const isMovement = (record) => "itemId" in record;

/** @param {LedgerRecord} record */
export const occurredAt = (record) => (isMovement(record) && record.occurredAt) || record.at;

/** @param {Movement} movement The change of the units on hand. */
export const changeOf = (movement) => describe(movement).factor * movement.qty || 0;

/** @param {LedgerRecord} record */
export function labelOf(record) {
  if (isMovement(record)) return describe(record).label;
  // A weight has two events, and the first would say that the order may have moved.
  if (record.kind === "ORDER_LINES_REPLACED" && record.reason === WEIGHED) return orderEvents.ORDER_EDITED();
  if (record.kind === "ORDER_REFUND_WITHDRAWN" && Object.values(HELD).includes(record.reason ?? "")) return orderStatuses.REFUND_HELD();
  // A requested refund is recorded as the cancellation of no lines.
  const kind = record.kind === "ORDER_LINES_CANCELLED" && !record.lines?.length ? "ORDER_REFUND_DUE" : record.kind;
  return Object.hasOwn(orderEvents, kind) ? orderEvents[/** @type {keyof typeof orderEvents} */ (kind)]() : kind;
}

/** @param {LedgerRecord} record */
function when(record) {
  const isLate = Date.parse(record.at) - Date.parse(occurredAt(record)) > LATE_MS;
  return h(
    "span",
    { class: "o-item" },
    h("time", { datetime: occurredAt(record) }, dateTime(occurredAt(record))),
    isLate && h("small", {}, movementText.booked({ time: dateTime(record.at) })),
  );
}

/** @param {LedgerRecord} record */
function what(record) {
  const quantity = !isMovement(record)
    ? money(record)
    : describe(record).factor === 0 && record.qty !== 0 && amount(Math.abs(record.qty), record.itemId);
  return h(
    "span",
    { class: "o-item" },
    quantity ? `${labelOf(record)}: ${quantity}` : labelOf(record),
    why(record) && h("small", {}, userText(why(record))),
    isMovement(record) && lotLines(record),
  );
}

/** @param {Movement} movement A lot has its quantity where that is not the movement's. */
const lotLines = ({ itemId, qty, lots: named = [] }) =>
  named.map((lot) =>
    h(
      "small",
      {},
      lot.lot ? lotLink(itemId, lot.lot, lotText(lot)) : lotText(lot),
      (named.length > 1 || lot.qty !== Math.abs(qty)) && `: ${amount(lot.qty, itemId)}`,
    ),
  );

/** @type {(title: string, name: "lot" | "expiresOn") => import("./table.js").Column<LedgerRecord>} */
const lotValues = (title, name) =>
  ofMovements({ title, isHidden: true, value: (movement) => movement.lots?.map((lot) => lot[name]).join(" ") });

/** @param {LedgerRecord} record */
function why(record) {
  if (!record.reason || (isMovement(record) && record.alreadyCounted) || labelOf(record) === movementText.weighed()) return "";
  // The label says that the goods went back to the supplier.
  if (isMovement(record) && record.reasonCode === "SUPPLIER_RETURN")
    return reasonText(record.reason.replace(/^supplier return(: |$)/i, ""));
  return reasonText(record.reason);
}

/** @param {LedgerRecord} record The document whose reference must be read. A receipt does not repeat its delivery's. */
const documentId = (record) => record.orderId ?? (isMovement(record) && !record.reference ? record.transferId : null);

/** @param {LedgerRecord} record */
function documentOf(record) {
  if (record.orderId) return orderLink(record.orderId);
  if (!isMovement(record)) return null;
  const { transferId, runId, holdId, reference, reason } = record;
  if (transferId) return link(at`/transfers/${transferId}`, reference ?? referenceOf(transferId) ?? text.transfer());
  if (reference?.startsWith("ST-") && record.reasonCode === "STOCKTAKE") return link(at`/stocktakes/${reference}`, text.stocktake());
  const undone = /^undo of (RUN-.*)/.exec(reason ?? "")?.[1];
  if (runId) return link(at`/runs/${undone ?? runId}`, text.run());
  if (record.reasonCode === "TRANSFER_REQUEST") return reference ? link(url("/transfers", { reference }), reference) : null;
  if (holdId) return link(at`/holds/${holdId}`, reference ?? text.hold());
  return reference ? userText(reference) : null;
}

/**
 * Shows a movement's column only for movements.
 * @type {(column: import("./table.js").Column<Movement>) => import("./table.js").Column<LedgerRecord>}
 */
const ofMovements = ({ show, value, sortBy, ...column }) => ({
  ...column,
  sortBy: sortBy && ((record) => (isMovement(record) ? sortBy(record) : null)),
  show: show && ((record) => (isMovement(record) ? show(record) : null)),
  value: value && ((record) => (isMovement(record) ? value(record) : null)),
});

/**
 * The parts of a list that all lists of ledger records share.
 * @param {{ hasStore?: boolean, hasItem?: boolean }} options
 * @returns {Pick<import("../lists/list-card.js").List<LedgerRecord>, "columns" | "items" | "prepare">}
 */
export function movementList({ hasStore = true, hasItem = true } = {}) {
  /** @type {import("./table.js").Column<Movement>[]} */
  const row = [
    { ...storeColumn((/** @type {Movement} */ { storeId }) => storeId), isHidden: !hasStore },
    ...itemColumns(
      (/** @type {Movement} */ { itemId }) => itemId,
      ({ storeId }) => storeId,
    ).map((column) => (hasItem ? column : { ...column, isHidden: true })),
  ];
  /** @type {import("./table.js").Column<Movement>[]} */
  const balance = [
    quantityColumn(text.change(), (movement) => (describe(movement).factor === 0 ? null : changeOf(movement)), { isChange: true }),
    quantityColumn(text.onHand(), ({ onHand }) => onHand),
    { ...quantityColumn(text.quantity(), (/** @type {Movement} */ { qty }) => Math.abs(qty)), isHidden: true },
  ];
  return {
    items: (record) => (isMovement(record) ? [record.itemId] : []),
    prepare: (records) => Promise.all([loadReferences(records.map(documentId)), loadAuthors(records)]),
    columns: [
      { ...timeColumn(text.when(), occurredAt), show: when },
      { title: text.what(), value: labelOf, show: what },
      ...[...row, ...balance].map(ofMovements),
      { title: text.who(), value: (record) => (isMovement(record) && record.staff) || record.actor, show: authorLinks },
      { title: text.device(), value: ({ actor }) => actor, isHidden: true },
      { title: text.reason(), value: why, isHidden: true },
      {
        title: text.document(),
        value: (record) =>
          referenceOf(documentId(record)) ??
          record.reference ??
          record.orderId ??
          (isMovement(record) ? (record.transferId ?? record.runId ?? record.holdId) : null),
        show: documentOf,
      },
      { ...timeColumn(text.booked(), (record) => record.at), isHidden: true },
      { title: text.sequence(), value: ({ seq }) => seq, isHidden: true },
      lotValues(lots.lot(), "lot"),
      lotValues(lots.expiry(), "expiresOn"),
    ],
  };
}
