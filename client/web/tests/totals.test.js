import assert from "node:assert/strict";
import { test } from "node:test";
import { sumOfStock } from "../office/data/totals.js";

const KG = { name: "kg", decimals: 3 };

/** @type {(amountMinor: number, currency?: string) => object} */
const value = (amountMinor, currency = "EUR") => ({ amountMinor, currency });

test("a total keeps currencies and units apart", () => {
  const counts = { items: 2, itemsWithoutCost: 1, negativeItems: 0 };
  const total = sumOfStock([
    { ...counts, value: [value(500, "GBP")], onHand: [{ unit: { ...KG, name: "KG" }, qty: 250 }] },
    {
      ...counts,
      value: [value(100), value(-200, "GBP")],
      negativeValue: [value(-200, "GBP")],
      onHand: [{ qty: 3 }, { unit: KG, qty: 1500 }],
    },
  ]);
  assert.deepEqual(total, {
    value: [value(100), value(300, "GBP")],
    negativeValue: [value(-200, "GBP")],
    onHand: [
      { unit: undefined, qty: 3 },
      { unit: KG, qty: 1750 },
    ],
    items: 4,
    itemsWithoutCost: 2,
    negativeItems: 0,
  });
});
