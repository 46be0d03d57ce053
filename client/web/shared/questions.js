// @ts-check
// The questions that every form asks before it saves a change of stock: about a repeat, its size, its date, and going below zero. Each is
// asked only when a mistake is nearly sure. Any other doubt is left to the count list, because only the shelf can settle it.

import { dateTime } from "./locale.js";
import { text } from "./messages/messages-questions.js";
import { spellingKey } from "./spelling.js";
import { localDate } from "./time-zone.js";

/**
 * @typedef {{ seq: number, at: string, kind: string, qty: number, onHand: number, reference?: string | null, orderId?: string | null,
 *   transferId?: string | null, receiptKind?: string | null, reversesSeq?: number | null, bookEntry?: boolean,
 *   occurredAt?: string | null, alreadyCounted?: boolean, reasonCode?: string | null }} Movement
 * @typedef {object} Entry A change that is about to be saved.
 * @property {"receipt" | "return" | "gain" | "loss" | "shipment" | "count"} kind
 * @property {number} qty The units that move, without a sign, or those that were counted.
 * @property {string | null} [reference] The number of its note.
 * @property {number} [expected] The quantity that its document announces. Documents book each unit once, so their parts are no repeats.
 * @property {boolean} [isFact] Whether it is sent with a time even for today. The cluster refuses no dated entry for lack of stock.
 * @property {boolean} [isBlind]
 * @property {string} [occurredAt] Its time, if that was on an earlier day.
 * @typedef {{ history: Movement[], onHand: number, decimals?: number, amount: (qty: number) => string }} Row `history` is newest first.
 */

/** The length of a row's history: several days of an item that sells well. */
export const SEARCHED_MOVEMENTS = 200;
/** Suppliers start their numbers again, usually each year. */
const SAME_NOTE_MS = 90 * 86_400_000;
const SAME_ENTRY_MS = 10 * 60_000;
/** A stray digit multiplies a quantity by ten. Half of that allows for a row that has held more before. */
const UNUSUAL_FACTOR = 5;
/** A smaller difference, in pieces or whole units, is a few cases. The larger one applies where no earlier arrival is known. */
const UNUSUAL_UNITS = { known: 100, unknown: 1000 };

/** @type {(movement: Movement) => Entry["kind"] | null} */
function kindOf({ kind, qty, orderId, receiptKind, bookEntry }) {
  if (bookEntry) return null;
  if (kind === "RECEIVED" || kind === "TRANSFER_IN") return orderId || receiptKind === "RETURN" ? "return" : "receipt";
  if (kind === "ADJUSTED") return qty > 0 ? "gain" : "loss";
  if (kind === "WRITTEN_OFF") return "loss";
  return kind === "TRANSFER_OUT" ? "shipment" : null;
}

/** @type {(number: string, where: string, when?: string) => string} `where` names the record that has the number. */
export const repeatedNumber = (number, where, when) => text.sameNumber({ number, where: when ? `${where} (${dateTime(when)})` : where });

/** @type {(entry: Entry, earlier: Movement[], row: Row, now: number) => string | null} */
function repeatQuestion({ kind, qty, reference, expected }, earlier, { amount, decimals }, now) {
  const note = spellingKey(reference);
  /** @param {number} maxAgeMs */
  const within = (maxAgeMs) =>
    earlier.filter((it) => kindOf(it) === kind && (expected === undefined || !it.transferId) && now - Date.parse(it.at) <= maxAgeMs);
  // An amendment cancels a shipment and repeats it under the same number.
  const cancelled = new Set(earlier.flatMap((it) => (it.reasonCode === "TRANSFER_CANCELLED" && it.transferId) || []));
  const parts = within(SAME_NOTE_MS).filter((it) => note && spellingKey(it.reference) === note && !cancelled.has(it.transferId ?? ""));
  if (parts.length > 0) {
    const [number, { at }] = [parts[0].reference ?? "", parts[0]];
    const total = amount(parts.reduce((sum, it) => sum + Math.abs(it.qty), 0));
    return kind === "receipt" ? text.sameNote({ reference: number, qty: total, when: dateTime(at) }) : repeatedNumber(number, total, at);
  }
  // Single pieces are thrown away one after another.
  if (kind === "loss" && qty === 1 && !decimals) return null;
  /** @param {Movement} movement */
  const hasOtherNote = (movement) => note && movement.reference && spellingKey(movement.reference) !== note;
  const same = within(SAME_ENTRY_MS).find((it) => Math.abs(it.qty) === qty && !hasOtherNote(it));
  return same ? text.sameEntry({ qty: amount(qty), when: dateTime(same.at) }) : null;
}

/** @type {(entry: Entry, earlier: Movement[], row: Row) => string | null} */
function sizeQuestion({ kind, qty, expected = 0, isBlind }, earlier, { onHand, amount, decimals = 0 }) {
  const arrivals = earlier.filter((it) => kindOf(it) === "receipt" || (it.kind === "CREATED" && it.qty > 0));
  const margin = UNUSUAL_UNITS[arrivals.length > 0 || expected > 0 ? "known" : "unknown"] * 10 ** decimals;
  /** @type {(larger: number, smaller: number) => boolean} */
  const isFarAbove = (larger, smaller) => larger >= UNUSUAL_FACTOR * smaller && larger - smaller >= margin;
  const levels = [onHand, ...earlier.map((it) => it.onHand)];
  if (isFarAbove(qty, Math.max(0, expected, ...levels, ...arrivals.map((it) => it.qty))))
    return (isBlind ? text.checkDigits : text.farMore)({ qty: amount(qty) });
  // In a blind count, this question would tell that the books have much more.
  return kind === "count" && !isBlind && isFarAbove(Math.min(...levels), qty) ? text.farLess({ qty: amount(qty) }) : null;
}

/** @type {<M extends Movement>(history: M[]) => M[]} */
export function withoutReversed(history) {
  const reversed = new Set(history.map(({ reversesSeq }) => reversesSeq));
  return history.filter(({ seq }) => !reversed.has(seq));
}

/** @param {Movement[]} history When its latest count was taken, or `-Infinity`. */
export function lastCountMs(history) {
  const counts = withoutReversed(history).filter(({ kind, alreadyCounted }) => kind === "COUNTED" && !alreadyCounted);
  return Math.max(...counts.map(({ occurredAt, at }) => Date.parse(occurredAt ?? at)));
}

/** @type {(entry: Entry, row: Row) => (string | false)[]} */
function dateQuestions({ kind, qty, occurredAt, isFact }, { history, onHand, amount }) {
  const countedMs = lastCountMs(history);
  if (occurredAt && countedMs >= Date.parse(occurredAt)) return [text.countedSince({ when: dateTime(countedMs) })];
  const isCountedThatDay = occurredAt && Number.isFinite(countedMs) ? localDate(countedMs) === localDate(occurredAt) : false;
  const isBelowZero = Boolean(occurredAt || isFact) && (kind === "loss" || kind === "shipment") && qty > onHand;
  return [isCountedThatDay && text.countedThatDay({ when: dateTime(countedMs) }), isBelowZero && text.belowZero({ qty: amount(onHand) })];
}

/** @type {(entry: Entry, row: Row, now: number) => string | null} The sentences to confirm before `entry` is saved, if any. */
export function stockQuestion(entry, row, now) {
  const earlier = withoutReversed(row.history);
  const doubt = repeatQuestion(entry, earlier, row, now) ?? sizeQuestion(entry, earlier, row);
  return [doubt, ...dateQuestions(entry, row)].filter(Boolean).join(" ") || null;
}
