import "./support/language.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { countReasonText } from "../shared/count-reasons.js";
import { dayRows, recordCounts } from "../store/data/store-day-counts.js";

const at = (hour) => new Date(2027, 0, 10, hour).toISOString();
const listOf = (items) => ({ readAt: Date.parse(at(9)), rows: [...items].map((itemId) => ({ itemId, reasons: [] })), counted: {} });
const count = (seq, itemId, hour, more) => ({ seq, itemId, kind: "COUNTED", at: at(hour), ...more });
/** The rows that are done are in upper case. */
const shown = (list, unsent = []) =>
  dayRows(list, unsent, 500)
    .map(({ itemId, isDone }) => (isDone ? itemId.toUpperCase() : itemId))
    .join("");

test("a later count ticks a row off until it is undone, and a file's balance does not", () => {
  const list = listOf("abcd");
  recordCounts(list, [count(1, "a", 8), count(2, "b", 10), count(3, "c", 10, { bookEntry: true }), count(4, "z", 10)]);
  assert.equal(shown(list), "acdB");
  assert.equal(shown(list, [count(0, "d", 11)]), "acBD");
  recordCounts(list, [{ seq: 5, kind: "REVERSED", reversesSeq: 2 }]);
  assert.equal(shown(list), "abcd");
});

test("a device that reads the list after colleagues have begun gets only the rest of the day's rows", () => {
  const [list, reason] = [listOf("abcdefghij"), "count list"];
  recordCounts(list, [count(1, "w", 8, { reason, occurredAt: at(-2) }), count(2, "x", 8, { reason }), count(3, "y", 8, { reason })]);
  assert.equal(shown(list), "abcdefghXY");
});

test("every reason has a sentence, and that for a blind count has no figure", () => {
  const codes = `UNUSUAL_RECEIPT POSSIBLE_REPEAT UNUSUAL_COUNT OVERDUE_DELIVERY MISSING_RECEIPT UNUSUAL_IMPORT NEGATIVE_STOCK HIGH_STOCK
    SALES_STOPPED SHORT_PICK NOT_COUNTED OF_A_LATER_RELEASE`.split(/\s+/);
  const sentences = (isBlind) => codes.map((code) => countReasonText({ code, qty: 240, usualQty: 24, at: at(8) }, String, isBlind));
  assert.equal(new Set(sentences(false)).size, codes.length);
  assert.match(sentences(false)[0], /^A receipt of 240 .* is 24\.$/);
  assert.doesNotMatch(sentences(true).join(" "), /\d|undefined|zero|above|twice/);
});
