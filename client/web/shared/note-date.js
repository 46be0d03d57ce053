// @ts-check
// The date of a note that is keyed on a later day.

import { h } from "./elements.js";
import { day } from "./locale.js";
import { text } from "./messages/messages-note-date.js";
import { addDays, instantOf, localDate } from "./time-zone.js";

const DEFAULT_TIME = "12:00";
/** A command on one row writes fewer records than this. */
const COMMAND_RECORDS = 20;
const PAGE_SIZE = 1000;

/** @type {(time: Date, date: string, zone: string) => Date} The time on that day of the zone that is nearest to `time`. */
function withinDay(time, date, zone) {
  const [first, last] = ["00:00:00", "23:59:59"].map((clock) => instantOf(`${date}T${clock}`, zone));
  return time < first ? first : time > last ? last : time;
}

/**
 * Reads the values of a date and a time field. Today, and an empty date, have no `occurredAt`. A phone reads the time in its own zone, so
 * it passes the chain's as `booksZone`, in which the note must keep its date.
 * @type {(date: string, time: string, nowMs: number, maxDays: number, booksZone?: string) => { occurredAt?: string, error?: string }}
 */
export function noteTime(date, time, nowMs, maxDays, booksZone) {
  const today = localDate(nowMs);
  if (date === "" || date === today) return {};
  // A date field takes years of up to six digits.
  if (date.length > today.length || date > today) return { error: text.future() };
  if (date < addDays(today, -maxDays)) return { error: text.tooOld({ days: maxDays }) };
  if (!time) return { error: text.incomplete() };
  const stated = instantOf(`${date}T${time}`);
  return { occurredAt: (booksZone ? withinDay(stated, date, booksZone) : stated).toISOString() };
}

/** @typedef {{ shippedAt?: string | null }} Shipped The line of a transfer whose transit an entry ends. */

/**
 * The cluster refuses to end a transit before it began. A note's hour is only a guess, so on the day of the shipment it gives way.
 * @type {(entered: ReturnType<typeof noteTime>, line?: Shipped) => ReturnType<typeof noteTime>}
 */
export function afterShipment(entered, { shippedAt } = {}) {
  if (!entered.occurredAt || !shippedAt || Date.parse(entered.occurredAt) >= Date.parse(shippedAt)) return entered;
  const isSameDay = localDate(entered.occurredAt) === localDate(shippedAt);
  return isSameDay ? { occurredAt: shippedAt } : { error: text.beforeShipment({ day: day(shippedAt) }) };
}

/**
 * The two inputs, which each page lays out in its own way. `read` changes only when they do, so a retry after midnight is the same.
 * @type {(nowMs: () => number, maxDays: number, booksZone?: string) =>
 *   { date: HTMLInputElement, time: HTMLInputElement, read: (line?: Shipped) => ReturnType<typeof noteTime>, isEarlier: () => boolean }}
 */
export function noteDateInputs(nowMs, maxDays, booksZone) {
  const date = h("input", { type: "date", name: "note-date", autocomplete: "off" });
  const time = h("input", { type: "time", name: "note-time", value: DEFAULT_TIME, autocomplete: "off" });
  const setRange = () => Object.assign(date, { min: addDays(localDate(nowMs()), -maxDays), max: localDate(nowMs()) });
  setRange();
  date.addEventListener("focus", setRange);
  let last = { typed: "", result: {} };
  /** @param {Shipped} [line] */
  function read(line) {
    if (date.validity.badInput) return { error: text.incomplete() };
    const typed = `${date.value} ${time.value}`;
    if (typed !== last.typed) last = { typed, result: noteTime(date.value, time.value, nowMs(), maxDays, booksZone) };
    return afterShipment(last.result, line);
  }
  return { date, time, read, isEarlier: () => date.value !== "" && date.value < date.max };
}

/**
 * @typedef {{ seq: number, firstSeq?: number | null, itemId?: string, alreadyCounted?: boolean }} LedgerRecord
 * @typedef {(parameters: { after: number, limit: number }) => Promise<{ movements: LedgerRecord[], next?: number | null }>} ReadMovements
 * @typedef {{ outcomes?: { seq: number }[] }} BatchResponse
 */

/** @type {(seqs: number[], read: ReadMovements) => Promise<number>} */
async function countedItems(seqs, read) {
  const end = Math.max(...seqs) + COMMAND_RECORDS;
  /** @type {LedgerRecord[]} */
  const records = [];
  /** @type {number | null | undefined} */
  let after = Math.max(0, Math.min(...seqs) - COMMAND_RECORDS);
  while (typeof after === "number" && after < end) {
    /** @type {Awaited<ReturnType<ReadMovements>>} */
    const page = await read({ after, limit: Math.min(PAGE_SIZE, end - after) });
    records.push(...page.movements);
    after = page.next;
  }
  const commandOf = (/** @type {LedgerRecord} */ { firstSeq, seq }) => firstSeq ?? seq;
  const own = new Set(records.filter(({ seq }) => seqs.includes(seq)).map(commandOf));
  return new Set(records.filter((it) => it.alreadyCounted && own.has(commandOf(it))).map(({ itemId }) => itemId)).size;
}

/**
 * Says for how many items of a saved batch a later count has cancelled the change, if any. A form cannot know that beforehand: the count
 * may be older than the history that it has read, or come from a stock file that agreed with the records and left no movement.
 * @type {(response: BatchResponse, read: ReadMovements) => Promise<string>}
 */
export async function countedRemark({ outcomes = [] }, read) {
  const seqs = outcomes.flatMap(({ seq }) => seq || []);
  // The batch is saved, whether or not its result can be read.
  const count = seqs.length > 0 ? await countedItems(seqs, read).catch(() => 0) : 0;
  return count > 0 ? text.alreadyCounted({ count }) : "";
}
