// @ts-check
// One day's work from the count list. The cluster's list refills as rows are counted, so a device keeps the one that it read, and ticks
// it off.

import { COUNT_LIST } from "../../shared/store-reasons.js";

/**
 * @typedef {{ itemId: string, reasons: import("../../shared/count-reasons.js").Reason[] }} ListedRow
 * @typedef {object} DayCounts
 * @property {number} readAt
 * @property {ListedRow[]} rows
 * @property {Record<number, string>} counted The item of each count that ticks off a row, by the count's `seq`.
 * @property {boolean} [isPartial] Whether the node was still reading its ledger.
 * @property {number} [checkedSeq] The ledger has been searched for counts up to here.
 * @typedef {{ itemId: string, at: string, occurredAt?: string, reason?: string }} Count
 */

/** The size of the cluster's list: 1 % of the store's rows, and at least 10. */
const dailyRows = (/** @type {number} */ storeRows) => Math.max(10, Math.ceil(storeRows / 100));

/** @param {number} time In the device's zone. */
export const startOfDay = (time) => new Date(time).setHours(0, 0, 0, 0);

/**
 * Any count of a listed row does, unless the list was made after it and still doubts the row. So does each of the day's counts from a
 * list, because a colleague's list may be an earlier one.
 * @type {(list: DayCounts, count: Count) => boolean}
 */
export const ticksOff = ({ readAt, rows }, { itemId, at, occurredAt = at, reason }) =>
  (reason === COUNT_LIST && Date.parse(occurredAt) >= startOfDay(readAt)) ||
  (Date.parse(at) >= readAt && rows.some((row) => row.itemId === itemId));

/**
 * Records the counts among `movements`, and forgets those that were undone. Returns whether there were any.
 * @param {DayCounts} list
 * @param {(Count & { seq: number, kind: string, reversesSeq?: number, bookEntry?: boolean, alreadyCounted?: boolean })[]} movements
 */
export function recordCounts(list, movements) {
  const counts = movements.filter((it) => it.kind === "COUNTED" && !it.bookEntry && !it.alreadyCounted && ticksOff(list, it));
  for (const { seq, itemId } of counts) list.counted[seq] = itemId;
  const undone = movements.flatMap(({ reversesSeq }) => (reversesSeq && reversesSeq in list.counted ? reversesSeq : []));
  for (const seq of undone) delete list.counted[seq];
  return counts.length + undone.length > 0;
}

/**
 * The day's rows. Those that colleagues counted from an earlier list take the places of the last open ones.
 * @type {(list: DayCounts, unsent: Count[], storeRows: number) => (ListedRow & { isDone: boolean })[]}
 */
export function dayRows(list, unsent, storeRows) {
  const done = new Set([...Object.values(list.counted), ...unsent.filter((it) => ticksOff(list, it)).map(({ itemId }) => itemId)]);
  const listed = new Map(list.rows.map(({ itemId, reasons }) => [itemId, reasons]));
  const places = Math.max(0, Math.max(listed.size, dailyRows(storeRows)) - done.size);
  const open = [...listed.keys()].filter((item) => !done.has(item)).slice(0, places);
  return [...open, ...done].map((itemId) => ({ itemId, reasons: listed.get(itemId) ?? [], isDone: done.has(itemId) }));
}
