import assert from "node:assert/strict";
import { test } from "node:test";
import { headlineLines, isLargeCorrection, isLargePosting, isLikelyTypo, rankDifferences, zeroesMore } from "../shared/differences.js";

const KG = { name: "kg", decimals: 3 };

/** @param {number} amountMinor */
const value = (amountMinor) => ({ amountMinor, currency: "EUR" });

/** @type {(itemId: string, expected: number, counted: number | null, cost?: number) => object} */
function line(itemId, expected, counted, cost) {
  const variance = (counted ?? 0) - expected;
  return { itemId, expected, counted, variance, varianceValue: cost === undefined ? undefined : value(variance * cost) };
}

/** @type {(expected: number, counted: number, cost?: number) => object[]} */
const manyLines = (expected, counted, cost) => Array.from({ length: 300 }, (_, index) => line(`K-${index}`, expected, counted, cost));

test("differences rank by value, and those without a cost by their whole units", () => {
  const lines = [
    { itemId: "flour", variance: -900, unit: KG },
    { itemId: "potatoes", variance: -300, unit: KG, varianceValue: value(-30) },
    { itemId: "bags", variance: 2 },
    { itemId: "samples", variance: -1, varianceValue: value(0) },
    { itemId: "televisions", variance: -2, varianceValue: value(-80_000) },
  ];
  assert.deepEqual(
    rankDifferences(lines).map(({ itemId }) => itemId),
    ["televisions", "potatoes", "samples", "bags", "flour"],
  );
});

test("a typo without a cost leads 300 differences that have one", () => {
  for (const cost of [undefined, 0])
    assert.equal(rankDifferences([...manyLines(20, 5, 90_000), line("typo", 20, 2000, cost)])[0].itemId, "typo");
});

test("a confirmation names a cheap typo among expensive losses, and an expensive loss among typos", () => {
  const typo = line("typo", 20, 2000, 1);
  const loss = line("television", 3, 1, 90_000);
  assert.ok(headlineLines([...manyLines(20, 5, 90_000), typo]).includes(typo));
  assert.ok(headlineLines([...manyLines(0, 80), loss]).includes(loss));
});

test("a digit too many or too few is a likely typo, and grams or an uncounted item are not", () => {
  assert.ok(isLikelyTypo(line("more", 20, 200)));
  assert.ok(isLikelyTypo(line("fewer", 200, 20)));
  assert.ok(!isLikelyTypo(line("shrinkage", 1000, 900)));
  assert.ok(!isLikelyTypo(line("uncounted", 200, null)));
  assert.ok(!isLikelyTypo({ ...line("olives", 20, 2000), unit: KG }));
});

test("a correction is large from half of the stock and 10 units, or from 50 units", () => {
  assert.deepEqual([isLargeCorrection(9, -9), isLargeCorrection(20, -10), isLargeCorrection(21, -10)], [false, true, false]);
  assert.deepEqual([isLargeCorrection(1000, 49), isLargeCorrection(1000, 50), isLargeCorrection(1000, 900, 3)], [false, true, false]);
});

test("a posting is large by its units or its value, and gains do not cancel losses", () => {
  assert.ok(!isLargePosting([line("mug", 20, 18, 400)]));
  assert.ok(isLargePosting(manyLines(20, 19)));
  assert.ok(isLargePosting([line("lost", 3, 2, 60_000), line("found", 3, 4, 60_000)]));
});

test("sales do not outdate a confirmed zeroing, but more stock to remove does", () => {
  const confirmed = [line("mug", 20, null), line("bag", -3, null)];
  assert.ok(!zeroesMore(confirmed, [line("mug", 19, null), line("bag", -4, null)]));
  assert.ok(zeroesMore(confirmed, [line("mug", 21, null)]));
  assert.ok(zeroesMore(confirmed, [line("tea", 1, null)]));
});
