// @ts-check
// Values at cost and quantities of several units, as text and as columns. A download has numbers that a spreadsheet can add.

import { amountIn } from "../../shared/amounts.js";
import { h } from "../../shared/elements.js";
import { costText, minorOfOne } from "../data/costs.js";
import { sumByCurrency, sumByUnit, unitKey } from "../data/totals.js";
import { text } from "../messages/messages-office.js";
import { inMajorUnits, money } from "./money.js";

/** @typedef {import("../data/totals.js").Money} Money */
/** @typedef {import("../data/totals.js").UnitTotal} UnitTotal */

/** @param {(string | null)[]} lines */
const stacked = (lines) => (lines.length === 0 ? "–" : lines.map((line) => h("div", { class: "o-total" }, line)));

/** @param {Money[]} values */
export const moneyLines = (values = []) => stacked(values.map(money));

/** @param {UnitTotal} total */
const inUnit = ({ unit, qty }) => (unit ? amountIn(qty, unit) : text.pieces({ count: qty }));

/** @param {UnitTotal[]} totals */
export const unitLines = (totals = []) => stacked(totals.map(inUnit));

/** @param {UnitTotal[]} totals For a sentence. */
export const unitText = (totals) => totals.map(inUnit).join(" + ") || text.pieces({ count: 0 });

/**
 * The value of one item's line. A download has its currency in a column of its own.
 * @template T
 * @param {string} title
 * @param {(record: T) => Money | null | undefined} valueOf
 * @returns {import("./table.js").Column<T>[]}
 */
export const valueColumns = (title, valueOf, currencyTitle = `${title}: ${text.currency()}`) => [
  {
    title,
    isNumber: true,
    value(record) {
      const value = valueOf(record);
      return value && inMajorUnits(value);
    },
    show: (record) => money(valueOf(record) ?? {}) ?? "–",
  },
  { title: currencyTitle, value: (record) => valueOf(record)?.currency, isHidden: true },
];

/**
 * The same for the exact cost of one piece or unit.
 * @template T
 * @param {string} title
 * @param {(record: T) => import("../data/costs.js").ItemCost | null} costOf
 * @param {string} [currencyTitle]
 * @returns {import("./table.js").Column<T>[]}
 */
export function costColumns(title, costOf, currencyTitle) {
  /** @param {T} record */
  function ofOne(record) {
    const cost = costOf(record);
    return cost && { amountMinor: minorOfOne(cost), currency: cost.currency };
  }
  const [amount, currency] = valueColumns(title, ofOne, currencyTitle);
  return [{ ...amount, show: (record) => costText(costOf(record)) ?? "–" }, currency];
}

/**
 * One column on the screen. A download has one for each currency of `records`.
 * @template T
 * @param {string} title
 * @param {T[]} records
 * @param {(record: T) => Money[] | undefined} valuesOf
 * @returns {import("./table.js").Column<T>[]}
 */
export const currencyColumns = (title, records, valuesOf) => [
  { title, isNumber: true, sortBy: (record) => valuesOf(record)?.map(inMajorUnits)[0], show: (record) => moneyLines(valuesOf(record)) },
  ...sumByCurrency(records.flatMap((record) => valuesOf(record) ?? [])).map(({ currency }) => ({
    title: `${title} (${currency})`,
    isHidden: true,
    value: (/** @type {T} */ record) =>
      inMajorUnits(valuesOf(record)?.find((one) => one.currency === currency) ?? { amountMinor: 0, currency }),
  })),
];

/**
 * One column on the screen. A download has one for each unit of `records`.
 * @template T
 * @param {string} title
 * @param {T[]} records
 * @param {(record: T) => UnitTotal[] | undefined} totalsOf
 * @returns {import("./table.js").Column<T>[]}
 */
export const unitColumns = (title, records, totalsOf) => [
  {
    title,
    isNumber: true,
    sortBy: (record) => totalsOf(record)?.find(({ unit }) => !unit)?.qty,
    show: (record) => unitLines(totalsOf(record)),
  },
  ...sumByUnit(records.flatMap((record) => totalsOf(record) ?? [])).map((sum) => ({
    title: `${title} (${sum.unit?.name ?? text.inPieces()})`,
    isHidden: true,
    value: (/** @type {T} */ record) =>
      (totalsOf(record)?.find((one) => unitKey(one) === unitKey(sum))?.qty ?? 0) / 10 ** (sum.unit?.decimals ?? 0),
  })),
];
