// @ts-check
// Finds the movements that may have booked a gain or a loss already which somebody is about to book.

import { surplusesBeforeReceipts } from "./differences.js";
import { REASONS } from "./store-reasons.js";

/**
 * @typedef {{ seq: number, at: string, occurredAt?: string | null, kind: string, itemId: string, qty: number, onHand: number,
 *   version: number, orderId?: string | null, receiptKind?: string | null, reversesSeq?: number | null, alreadyCounted?: boolean,
 *   bookEntry?: boolean, reason?: string | null, reasonCode?: string | null, reserved?: number }} Movement What both pages know of one.
 */

/** Two reports of one arrival are at most this far apart, as in the cluster's own pairing. */
export const SAME_ARRIVAL_MS = 3.5 * 86_400_000;
/** Fresh goods are written off every day, often in the same quantity. */
const SAME_WRITE_OFF_MS = 12 * 3_600_000;
/** Several days of an item that sells well. */
export const SEARCHED_MOVEMENTS = 200;
/** They fit a dialog, and few quantities equal a sum of them by chance. */
const LATEST_CHANGES = 5;
/** A posting searches this many movements of its store. */
export const SEARCHED_STORE_MOVEMENTS = 20_000;
/** The ledger is read in pages of this size, and most postings need only one. */
const LEDGER_PAGE_SIZE = 1000;
const PICKERS_REASONS = [REASONS.SHORT_PICK, REASONS.PICK_CHECK];

/** @type {(movement: Movement) => number} The units that it added or removed by hand. Sales and returns are none. */
function changeOf({ kind, qty, orderId, receiptKind, alreadyCounted, version, onHand }) {
  if (alreadyCounted) return 0;
  if (kind === "RECEIVED" || kind === "TRANSFER_IN") return orderId || receiptKind === "RETURN" ? 0 : Math.max(0, qty);
  if (kind === "WRITTEN_OFF") return -qty;
  const isOpeningStock = version <= 2 && qty === onHand;
  return (kind === "COUNTED" || kind === "ADJUSTED") && !isOpeningStock ? qty : 0;
}

/** @type {<M extends Movement>(movements: M[]) => M[]} */
function withoutReversed(movements) {
  const reversed = new Set(movements.map(({ reversesSeq }) => reversesSeq));
  return movements.filter(({ seq }) => !reversed.has(seq));
}

/** @param {Movement} movement */
function windowOf(movement) {
  const isWriteOff = changeOf(movement) < 0 && movement.kind !== "COUNTED" && movement.reasonCode !== "SUPPLIER_RETURN";
  return isWriteOff ? SAME_WRITE_OFF_MS : SAME_ARRIVAL_MS;
}

/**
 * The latest gains or losses. A later count hides none: it only confirms that they are booked. A file's losses are mostly sales.
 * @template {Movement} M
 * @param {M[]} history The row's latest movements, newest first.
 * @param {number} now
 * @param {number} sign Positive for gains, and negative for losses.
 */
export const recentChanges = (history, now, sign) =>
  withoutReversed(history)
    .filter((it) => changeOf(it) * sign > 0 && !(sign < 0 && it.bookEntry) && now - Date.parse(it.at) <= windowOf(it))
    .slice(0, LATEST_CHANGES);

/** @type {<M extends Movement>(history: M[], now: number) => M[]} The latest customers' returns, with or without an order. */
export const recentReturns = (history, now) =>
  withoutReversed(history)
    .filter(({ kind, orderId, receiptKind }) => kind === "RECEIVED" && (orderId || receiptKind === "RETURN"))
    .filter(({ at }) => now - Date.parse(at) <= SAME_ARRIVAL_MS)
    .slice(0, LATEST_CHANGES);

/**
 * The recent counts that may have been made after goods moved, although that move is only now being entered. Such a count has booked it
 * already. A picker's count is of goods that are still there.
 * @template {Movement} M
 * @param {M[]} history
 * @param {number} now
 * @param {number} delta Negative for goods that leave. A larger shortage includes them only if they were reserved then.
 */
export const countsIncluding = (history, now, delta, maxAgeMs = SAME_ARRIVAL_MS) =>
  withoutReversed(history).filter((it) => {
    if (it.kind !== "COUNTED" || it.bookEntry || PICKERS_REASONS.includes(it.reason ?? "") || now - Date.parse(it.at) > maxAgeMs)
      return false;
    const share = delta === 0 ? 0 : changeOf(it) / delta;
    return share === 1 || (share > 1 && (it.reserved ?? 0) >= -delta);
  });

/**
 * Whether `units` equal one change, or several in a row, as a delivery in parts does.
 * @type {(changes: Pick<Movement, "qty">[], units: number) => boolean}
 */
export const repeatsChanges = (changes, units) =>
  changes.some((_, start) => {
    let total = 0;
    return changes.slice(start).some(({ qty }) => (total += Math.abs(qty)) === units);
  });

/**
 * How a movement during a stocktake may make a line's difference wrong:
 * - `repeating`: it wrote off or adjusted that difference after the count.
 * - `arrived`, `departed`: it was entered after the count, but its goods may have moved before.
 * - `undoing`: it was entered between a count on paper and that count's entry.
 * @param {Movement} movement
 * @param {{ variance?: number | null, moved?: number }} line
 * @param {boolean} isAfterCount
 */
function doubtFrom(movement, line, isAfterCount) {
  const { kind, qty, orderId, alreadyCounted } = movement;
  // A later count supersedes the line.
  if (kind === "COUNTED" || alreadyCounted) return null;
  const isArrival = kind === "RECEIVED" || kind === "TRANSFER_IN";
  const isDeparture = kind === "TRANSFER_OUT" || (kind === "CONFIRMED" && Boolean(orderId));
  const change = isArrival ? qty : isDeparture ? -qty : changeOf(movement);
  const variance = line.variance ?? 0;
  const isCovered = Math.abs(change) <= Math.abs(variance);
  // A stock that rose between a line's tallies has a warning of its own.
  if (!isAfterCount) return change * variance < 0 && isCovered && !(isArrival && (line.moved ?? 0) > 0) ? "undoing" : null;
  if (change * variance <= 0) return null;
  if (isDeparture) return isCovered ? "departed" : null;
  return isArrival ? "arrived" : "repeating";
}

/**
 * The lines of a stocktake that the movements since its opening put in doubt.
 * @template {{ itemId: string, variance?: number | null, moved?: number, countedAt?: string | null, result?: string | null }} L
 * @param {{ openedAt: string }} stocktake
 * @param {L[]} lines
 * @param {(before: number, limit: number) => Promise<{ movements: Movement[], next?: number | null } | null>} readPage Reads the
 *   store's ledger backwards.
 * @returns {Promise<{ repeating: L[], undoing: L[], arrived: L[], departed: L[], isComplete: boolean }>}
 */
export async function changesDuringStocktake({ openedAt }, lines, readPage) {
  const opening = Date.parse(openedAt);
  const posted = lines.filter(({ result }) => result !== "SUPERSEDED" && result !== "FAILED");
  const counted = new Map(posted.flatMap((line) => (line.countedAt ? [[line.itemId, { line, time: Date.parse(line.countedAt) }]] : [])));
  const earliest = [...counted.values()].reduce((least, { time }) => Math.min(least, time), opening);
  /** @type {Movement[]} */
  const movements = [];
  let before = Number.MAX_SAFE_INTEGER;
  let isComplete = counted.size === 0;
  for (let searched = 0; !isComplete && searched < SEARCHED_STORE_MOVEMENTS; searched += LEDGER_PAGE_SIZE) {
    const page = await readPage(before, LEDGER_PAGE_SIZE);
    if (!page) break;
    movements.push(...page.movements);
    before = page.next ?? 0;
    isComplete = before === 0 || page.movements.some(({ at }) => Date.parse(at) < earliest);
  }
  /** @type {Record<NonNullable<ReturnType<typeof doubtFrom>>, Set<L>>} */
  const found = { repeating: new Set(), undoing: new Set(), arrived: new Set(), departed: new Set() };
  for (const movement of withoutReversed(movements)) {
    const count = counted.get(movement.itemId);
    const time = Date.parse(movement.occurredAt ?? movement.at);
    const doubt = count && time >= Math.min(opening, count.time) && doubtFrom(movement, count.line, time >= count.time);
    if (doubt) found[doubt].add(count.line);
  }
  const { repeating, undoing, arrived, departed } = found;
  // The balances alone show some arrivals, even where the ledger could not be read.
  for (const line of surplusesBeforeReceipts(posted)) arrived.add(line);
  return { repeating: [...repeating], undoing: [...undoing], arrived: [...arrived], departed: [...departed], isComplete };
}
