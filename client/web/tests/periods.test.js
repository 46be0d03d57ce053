import assert from "node:assert/strict";
import { test } from "node:test";
import { STORE_CHANGES, TRANSIT_CHANGES, isReportable, monthOf, overlapping, sumOfPeriod } from "../office/data/periods.js";

test("last month is a whole month, and this one ends today", () => {
  assert.deepEqual(monthOf("2027-01-02", 1), { from: "2026-12-01", to: "2026-12-31" });
  assert.deepEqual(monthOf("2028-03-31", 1), { from: "2028-02-01", to: "2028-02-29" });
  assert.deepEqual(monthOf("2027-01-02", 0), { from: "2027-01-01", to: "2027-01-02" });
});

test("a report starts within the last 365 days, and not after its last day", () => {
  const reportable = ([from, to]) => isReportable("2027-01-05", from, to);
  assert.ok([[], ["2026-01-05"], [null, "2030-01-01"], ["2027-01-05", "2027-01-05"]].every(reportable));
  assert.ok(![["2026-01-04"], [null, "2026-01-04"], ["2027-01-06", "2027-01-07"], ["2027-01-02", "2026-12-31"]].some(reportable));
});

test("a statement adds up over stores, and keeps currencies apart", () => {
  const goods = { received: 2, returned: 4, transferredIn: 24, transferredOut: 32, sold: 64, lost: 128, found: 256, toSupplier: 512 };
  const books = { opening: 1, corrected: 3072, openingStock: 1024, transferCancelled: 8, revaluation: 4096, closing: 6724 };
  const adjustments = { earlierPeriods: 12, priceVariance: 7, inTransitEarlierPeriods: 2, negativeClosing: -9 };
  const transit = { inTransitOpening: 10, lostInTransit: 3, inTransitRevaluation: 1, inTransitClosing: 50 };
  const page = { currency: "EUR", ...goods, ...books, ...transit, ...adjustments };
  const sum = sumOfPeriod([page, { ...page, currency: "GBP" }, page], "EUR");
  const add = (lines, opening) => lines.reduce((total, line) => total + sum[line], opening);
  assert.deepEqual([add(STORE_CHANGES, sum.opening), add(TRANSIT_CHANGES, sum.inTransitOpening)], [13_448, 100]);
  assert.deepEqual([sum.closing, sum.otherCorrections, sum.arrived, sum.netShipped, sum.negativeClosing], [13_448, 4096, 32, 80, -18]);
});

test("days overlap the closed periods that have one of them, and the first period has no start", () => {
  const periods = [
    { through: "2026-10-31", status: "CLOSED" },
    { from: "2026-11-01", through: "2026-11-30", status: "CLOSED" },
    { from: "2026-12-01", through: "2026-12-31", status: "CLOSING" },
  ];
  const found = (from, to) => overlapping(periods, { from, to }).map((period) => periods.indexOf(period));
  assert.deepEqual(
    [found("2020-01-01", "2020-01-31"), found("2026-10-31", "2026-11-01"), found("2026-12-01", "2026-12-31")],
    [[0], [0, 1], []],
  );
});
