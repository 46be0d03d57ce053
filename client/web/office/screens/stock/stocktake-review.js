// @ts-check
// Reads all lines of a stocktake, and totals what they change.

import { rankDifferences } from "../../../shared/differences.js";
import { isMeasure } from "../../../shared/store-measures.js";
import { at, request } from "../../data/client.js";
import { listOf, readAll } from "../../data/sources.js";
import { sumByCurrency, sumByUnit } from "../../data/totals.js";
import { seesCosts } from "../../data/viewer.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text } from "../../messages/messages-office-stocktakes.js";
import { banner, hint } from "../../parts/layout.js";
import { moneyLines, unitLines } from "../../parts/total-columns.js";

/** @typedef {import("../../../shared/api-types.d.ts").Stocktake} Stocktake */
/** @typedef {import("../../../shared/api-types.d.ts").StocktakeLine} Line */
/** @typedef {Awaited<ReturnType<typeof readReview>>} Review */

/** @type {(stocktakeId: string, filters?: { filter?: string, itemId?: string }) => Promise<Line[]>} */
export const readLines = (stocktakeId, filters) => readAll(listOf(at`/stocktakes/${stocktakeId}`, "lines", filters), Infinity);

/** @param {string} stocktakeId */
export async function readReview(stocktakeId) {
  /** @type {Stocktake} It is read first, so that its version never vouches for a tally that the lines lack. */
  const stocktake = await request(at`/stocktakes/${stocktakeId}`, { limit: 1 });
  const lines = rankDifferences(await readLines(stocktakeId));
  const counted = lines.filter((line) => line.counted !== null);
  const uncounted = lines.filter((line) => line.counted === null);
  return {
    stocktake,
    counted,
    uncounted,
    /** After a posting, these include the items that it set to zero. */
    differences: lines.filter((line) => line.variance && (line.counted !== null || line.result === "BOOKED")),
    zeroable: stocktake.status === "OPEN" ? uncounted.filter(({ variance }) => variance) : [],
    /** The version covers only the tallies. A late report can change a difference too. */
    fingerprint: JSON.stringify([
      stocktake.status,
      stocktake.heldItems,
      counted.map((line) => JSON.stringify([line.itemId, line.counted, line.variance])).sort(),
    ]),
  };
}

/** @param {Line[]} lines */
const unitsOf = (lines) =>
  unitLines(
    sumByUnit(lines.map(({ unit, variance }) => ({ unit: unit && isMeasure(unit) ? unit : undefined, qty: Math.abs(variance ?? 0) }))),
  );

/** @param {Line[]} lines */
function valueOf(lines) {
  const values = lines.flatMap(({ varianceValue }) => varianceValue ?? []);
  return moneyLines(sumByCurrency(values.map((value) => ({ ...value, amountMinor: Math.abs(value.amountMinor) }))));
}

/** @type {(lines: Line[]) => [label: string, value: string | HTMLElement[]][]} */
export function differenceTotals(lines) {
  const sides = [
    { sign: -1, unitsLabel: text.missing(), valueLabel: goods.missingAtCost() },
    { sign: 1, unitsLabel: text.found(), valueLabel: goods.foundAtCost() },
  ];
  /** @type {ReturnType<typeof differenceTotals>} */
  const totals = [];
  for (const { sign, unitsLabel, valueLabel } of sides) {
    const side = lines.filter(({ variance }) => Math.sign(variance ?? 0) === sign);
    if (side.length > 0) totals.push([unitsLabel, unitsOf(side)]);
    if (side.some(({ varianceValue }) => varianceValue)) totals.push([valueLabel, valueOf(side)]);
  }
  return totals;
}

/** @param {Line[]} lines */
export function uncostedHint(lines) {
  const count = lines.filter(({ varianceValue }) => !varianceValue).length;
  return seesCosts() && count > 0 && count < lines.length && hint(text.withoutCost({ count }));
}

/** @param {Review} review What a posting would miss. */
export function reviewWarnings({ stocktake, counted }) {
  const names = (stocktake.counters ?? []).filter(({ status }) => status === "COUNTING").map(({ name, counterId }) => name ?? counterId);
  const skipped = counted.filter(({ result }) => result === "SUPERSEDED" || result === "FAILED");
  return [
    names.length > 0 && banner("warn", goods.stillCounting({ names: names.join(", ") })),
    stocktake.status === "OPEN" && skipped.length > 0 && banner("warn", text.skipped({ count: skipped.length })),
  ];
}
