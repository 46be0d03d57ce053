// @ts-check
// The cluster stores a transfer or a delivery as lines. Those with one reference, sender and destination are a document.

import { derivedUuid } from "../../../shared/ids.js";
import { mayBeOneSupplier, spellingKey } from "../../../shared/spelling.js";

/**
 * @typedef {import("../../../shared/api-types.d.ts").Transfer} Transfer
 * @typedef {Pick<Transfer, "fromStoreId" | "toStoreId" | "supplier" | "reference">} Header A delivery's `fromStoreId` is empty.
 *
 * @typedef {object} ItemRow An item's totals. It has several lines after a top-up or an amendment.
 * @property {string} itemId
 * @property {Transfer[]} lines
 * @property {number} qty Without cancelled lines.
 * @property {number} received
 * @property {number} inTransit
 * @property {number} shortfall
 *
 * @typedef {{ header: Header, lines: Transfer[], rows: ItemRow[] }} TransferDocument
 */

/** @param {Transfer} line A line without a reference stands alone. */
export const documentKey = ({ transferId, reference, fromStoreId, toStoreId, supplier }) =>
  reference ? JSON.stringify([reference, fromStoreId, toStoreId, spellingKey(supplier)]) : transferId;

/**
 * The id of a new line. Each write that adds lines takes the document's next `revision`, so two concurrent ones cannot both add theirs.
 * @type {(header: Header, revision: number, position: number) => string}
 */
export const lineId = ({ reference, fromStoreId, toStoreId, supplier }, revision, position) =>
  `T-${derivedUuid(position, revision, spellingKey(reference), fromStoreId, toStoreId, spellingKey(supplier))}`;

/** @param {Transfer} line */
export const isOnItsWay = ({ status }) => status === "SHIPPED";

/** @param {Transfer} line */
export const isRequested = ({ status }) => status === "REQUESTED";

/** @param {Transfer} line */
export const isOpen = (line) => isOnItsWay(line) || isRequested(line);

/** @param {Transfer} line */
export const isCancelled = ({ status }) => status === "CANCELLED";

/** @type {(lines: Transfer[], unitsOf: (line: Transfer) => number) => number} Leaves out cancelled lines. */
export const totalOf = (lines, unitsOf) => lines.reduce((sum, line) => sum + (isCancelled(line) ? 0 : unitsOf(line)), 0);

/** @param {ItemRow} row What was requested, if another quantity was shipped. Nobody requested the units that were added to a shipment. */
export function differingRequest({ qty, lines }) {
  const requested = totalOf(lines, (line) => line.requestedQty ?? (isRequested(line) ? line.qty : 0));
  const differs = lines.some((line) => !isCancelled(line) && (line.requestedQty ?? line.qty) !== line.qty);
  return differs && requested !== qty ? requested : null;
}

/** @type {<T>(lines: T[], keyOf: (line: T) => string) => T[][]} */
export function grouped(lines, keyOf) {
  const groups = new Map();
  for (const line of lines) {
    const key = keyOf(line);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(line);
  }
  return [...groups.values()];
}

/** @type {(lines: Transfer[]) => ItemRow} */
const itemRow = (lines) => ({
  itemId: lines[0].itemId,
  lines,
  qty: totalOf(lines, ({ qty }) => qty),
  received: totalOf(lines, ({ received }) => received),
  inTransit: totalOf(lines, ({ inTransit }) => inTransit),
  shortfall: totalOf(lines, ({ shortfall }) => shortfall),
});

/** @type {(lines: Transfer[]) => TransferDocument} */
export function documentOf(lines) {
  const [{ fromStoreId, toStoreId, supplier, reference }] = lines;
  return { header: { fromStoreId, toStoreId, supplier, reference }, lines, rows: grouped(lines, ({ itemId }) => itemId).map(itemRow) };
}

/** @param {Transfer[]} lines */
export const documentsOf = (lines) => grouped(lines, documentKey).map(documentOf);

/** @param {Transfer[]} lines The earliest date of the open lines, or else of all. */
export const dueAt = (lines) =>
  (lines.some(isOpen) ? lines.filter(isOpen) : lines)
    .flatMap(({ expectedAt }) => expectedAt ?? [])
    .sort()
    .at(0);

/** @param {Transfer[]} lines */
export const lastShippedAt = (lines) =>
  lines
    .flatMap(({ shippedAt }) => shippedAt ?? [])
    .sort()
    .at(-1);

/** @param {Transfer[]} lines The cost of an item on a supplier order: that of its newest open line, or else of its newest. */
export const orderedCost = (lines) => (lines.findLast(isOpen) ?? lines.findLast((line) => !isCancelled(line)))?.cost ?? null;

/** @param {Transfer[]} lines Differs once any of them has changed. */
export const fingerprint = (lines) =>
  lines
    .filter((line) => !isCancelled(line))
    .map(({ transferId, status, qty, received, expectedAt, version }) => [transferId, status, qty, received, expectedAt, version].join())
    .sort()
    .join();

/**
 * How a stored document relates to one that is being entered. `similar` is the same number with no supplier, or with part of its name.
 * @type {(entered: Header, stored: Header) => "same" | "similar" | "otherSender" | null}
 */
export function relation(entered, stored) {
  if (entered.toStoreId !== stored.toStoreId || !stored.reference) return null;
  if (spellingKey(entered.reference) !== spellingKey(stored.reference)) return null;
  if (entered.fromStoreId !== stored.fromStoreId) return "otherSender";
  if (spellingKey(entered.supplier) === spellingKey(stored.supplier)) return "same";
  return mayBeOneSupplier(entered.supplier, stored.supplier) ? "similar" : "otherSender";
}
