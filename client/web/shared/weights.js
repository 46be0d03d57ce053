// @ts-check
// Weighing an order's line replaces its quantity, so the ordered one is derived from the order's edits.

/**
 * @typedef {{ storeId: string, itemId: string }} Row
 * @typedef {Row & { qty: number }} Units
 * @typedef {{ editId: string, added: Units[], removed: Units[], weighed?: Units[] }} Edit
 * @typedef {Row & { reserved: number, confirmed: number, backordered?: number }} Line
 * @typedef {{ edits?: Edit[] }} Order
 */

/** A weight within this share of the ordered one completes its line. A lower one may be the first of several packs. */
const TOLERANCE = 0.1;
/** The start of the id of an edit by which the store view states a weight. */
export const WEIGHING = "store-weight-";

/**
 * The units that weighing has added to a line since any other edit stated it anew.
 * @type {(edits: Edit[], row: Row) => number}
 */
export function addedByWeighing(edits, row) {
  /** @param {Units[]} parts */
  const onLine = (parts) => parts.find(({ storeId, itemId }) => storeId === row.storeId && itemId === row.itemId)?.qty ?? 0;
  return edits.reduce((sum, { editId, added, removed, weighed = [] }) => {
    const change = onLine(added) - onLine(removed);
    return editId.startsWith(WEIGHING) || onLine(weighed) > 0 || change === 0 ? sum + change : 0;
  }, 0);
}

/**
 * The open units of a line before it was weighed.
 * @type {(order: Order, line: Line) => number}
 */
export function ordered({ edits = [] }, line) {
  const added = addedByWeighing(edits, line);
  return added < line.reserved && line.confirmed === 0 ? line.reserved - added : line.reserved;
}

/** @type {(order: Order, line: Line, weight: number) => boolean} */
export const isTooHeavy = (order, line, weight) => weight > ordered(order, line) * (1 + TOLERANCE);

/** @type {(order: Order, line: Line, weight: number) => boolean} */
export const isTooLight = (order, line, weight) => weight < ordered(order, line) * (1 - TOLERANCE);

/**
 * Whether a line waits for goods as it was ordered. One that has been weighed does not, so that a wrong weight can always be replaced.
 * @type {(order: Order, line: Line) => boolean}
 */
export const awaitsGoods = (order, line) => Boolean(line.backordered) && ordered(order, line) === line.reserved;

/**
 * The open units of a line once `weight` is picked in all. `isAll` says that no more will follow.
 * @type {(order: Order, line: Line, weight: number, isAll: boolean) => number}
 */
export function openAfterWeighing(order, line, weight, isAll) {
  return awaitsGoods(order, line) || (!isAll && isTooLight(order, line, weight)) ? ordered(order, line) : weight;
}
