import assert from "node:assert/strict";
import { test } from "node:test";
import "./support/language.js";
import { addedCorrections, separateReceipts } from "../office/screens/goods/transfer-document.js";

const NOW = "2026-11-10T10:00:00Z";
const announced = { kind: "EXPECTED", transferId: "T-1" };
const arrived = { kind: "RECEIVED", transferId: "T-1" };
const receipt = (reference, more) => ({ kind: "RECEIVED", reference, ...more });

/** The positions, from 1, of the movements that may be the goods of ALB-80. */
function suspects(status, ...movements) {
  const history = movements.map((movement, index) => ({ at: NOW, seq: index + 1, ...movement })).reverse();
  const row = { lines: [{ transferId: "T-1", reference: "ALB-80", status }] };
  return separateReceipts(row, history, { now: Date.parse(NOW), matchesAnySpelling: false }).map(({ seq }) => seq);
}

test("a receipt without the exact number may be an open delivery's goods", () => {
  assert.deepEqual(suspects("SHIPPED", receipt("alb 80"), receipt("ALB-79"), announced, receipt(), receipt("REC-1")), [5, 4, 1]);
});

test("returns, other documents' receipts and reversed ones are not", () => {
  const others = [receipt(null, { receiptKind: "RETURN" }), receipt(null, { transferId: "T-2" })];
  assert.deepEqual(suspects("SHIPPED", announced, receipt(), { kind: "REVERSED", reversesSeq: 2 }, ...others), []);
});

test("a received delivery warns of a second receipt until the item is counted", () => {
  assert.deepEqual(suspects("RECEIVED", announced, arrived, receipt("alb-80"), receipt(null, { at: "2026-11-17T10:00:00Z" })), [3]);
  assert.deepEqual(suspects("RECEIVED", announced, arrived, receipt("alb-80"), { kind: "COUNTED" }), []);
});

test("counts and adjustments that added units while a delivery was expected may be its goods", () => {
  function added(status, ...movements) {
    const history = movements.map((movement, index) => ({ seq: index + 1, ...movement })).reverse();
    return addedCorrections({ lines: [{ transferId: "T-1", status }] }, history).map(({ seq }) => seq);
  }
  const count = (qty, more) => ({ kind: "COUNTED", qty, ...more });
  assert.deepEqual(added("SHIPPED", count(5), announced, count(1), { kind: "ADJUSTED", qty: 12 }), [4, 3]);
  assert.deepEqual(added("SHIPPED", count(5), receipt(null, { receiptKind: "DELIVERY" }), count(6)), [3]);
  assert.deepEqual(added("SHIPPED", announced, count(12), count(-12)), []);
  assert.deepEqual(added("SHIPPED", announced, count(-3), count(3, { alreadyCounted: true })), []);
  assert.deepEqual(added("SHIPPED", announced, count(12), { kind: "REVERSED", reversesSeq: 2 }), []);
  assert.deepEqual(added("SHIPPED", count(10, { version: 2, onHand: 10 }), count(3, { version: 3, onHand: 13 })), [2]);
  assert.deepEqual(added("RECEIVED", announced, count(12), arrived), []);
});
