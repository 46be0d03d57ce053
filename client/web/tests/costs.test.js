import "./support/language.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { costAsTyped, costCorrection, costText, parseCost } from "../office/data/costs.js";
import { priced, receipt, recovery } from "../office/screens/goods/transfer-commands.js";
import { describe } from "../shared/movement-labels.js";

const euros = (amountMinor, per) => ({ amountMinor, currency: "EUR", ...(per && { per }) });

test("a cost keeps the decimals and the quantity with which it was typed", () => {
  for (const [amount, per, cost, shown] of [
    ["6.35", "", euros(635), "6.35 EUR"],
    ["0.00", "", euros(0), "0.00 EUR"],
    ["0.004", "", euros(4, 10), "0.004 EUR"],
    ["12.00", "24", euros(1200, 24), "0.50 EUR (12.00 ÷ 24)"],
    ["10.00", "3", euros(1000, 3), "3.333333 EUR (10.00 ÷ 3)"],
    ["1250", "", { amountMinor: 1250, currency: "JPY" }, "1,250 JPY"],
    ["0.5", "", { amountMinor: 5, currency: "JPY", per: 10 }, "0.5 JPY"],
  ]) {
    assert.deepEqual(parseCost(amount, Number(per || 1), cost.currency), cost);
    assert.deepEqual([costAsTyped(cost), costText(cost)], [{ amount, per }, shown]);
  }
  assert.deepEqual([parseCost("1.2500", 1, "EUR"), costText(euros(400, 1000))], [euros(125), "0.004 EUR"]);
  for (const typed of ["0.0000001", "1,250", "-1", "x"]) assert.equal(parseCost(typed, 1, "EUR"), null, typed);
});

test("a corrected cost moves only between its neighbours", () => {
  const dated = (date, cents) => ({ from: `2026-12-${date}T00:00:00Z`, cost: euros(cents) });
  const history = [dated(10, 1), dated(15, 99), dated(20, 1)];
  const puts = (date) => costCorrection(history, 1, dated(date, 2));
  assert.deepEqual(puts(15), [dated(15, 2)]);
  assert.deepEqual(puts(12), [dated(12, 2), dated(15, 2)]);
  assert.deepEqual(puts(17), [dated(15, 1), dated(17, 2), dated(20, 1)]);
  assert.deepEqual([puts(10), puts(20)], [null, null]);
});

test("a new invoice cost reaches each open line once, and a receipt states only its own", () => {
  const lines = ["RECEIVED", "SHIPPED", "SHIPPED"].map((status, at) => ({ transferId: `T-${at}`, status, inTransit: 5 }));
  const resize = { op: "changeTransfer", transferId: "T-2", qty: 9 };
  const costs = (commands) => commands.map(({ transferId, cost }) => `${transferId} ${costText(cost)}`);
  assert.deepEqual(costs(priced([resize], lines, euros(7), true)), ["T-2 0.07 EUR", "T-1 0.07 EUR"]);
  assert.deepEqual(priced([resize], lines, euros(7), false), [resize]);
  assert.deepEqual(costs([...receipt({ lines }, 1), ...receipt({ lines }, 1, { cost: euros(8) })]), ["T-1 null", "T-1 0.08 EUR"]);
});

test("goods that turn up fill the shortfalls in order, without an excess", () => {
  const lines = [0, 2, 4].map((shortfall, at) => ({ transferId: `T-${at}`, status: "RECEIVED", shortfall }));
  assert.deepEqual(
    recovery({ lines }, 3, () => undefined).map(({ transferId, qty, allowExcess }) => [transferId, qty, allowExcess]),
    [
      ["T-1", 2, undefined],
      ["T-2", 1, undefined],
    ],
  );
  assert.equal(describe({ kind: "SHORTFALL", qty: -2 }).label, "Turned up, loss taken back");
});
