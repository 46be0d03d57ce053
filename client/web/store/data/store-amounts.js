// @ts-check
// Quantities as people read and type them: 350 of an item in kg with 3 decimals is 0.350 kg.

import { amountIn } from "../../shared/amounts.js";
import { number, parseNumber } from "../../shared/locale.js";
import { text } from "../../shared/messages/messages-view.js";
import { isMeasure } from "../../shared/store-measures.js";
import { entryOf } from "./store-copy.js";

/**
 * The item's unit, if it is weighed or measured.
 * @param {string} item
 */
export function unitOf(item) {
  const unit = entryOf(item)?.unit;
  return unit && isMeasure(unit) ? unit : undefined;
}

/** @param {string} item */
export const decimalsOf = (item) => unitOf(item)?.decimals ?? 0;

/** @type {(qty: number, item: string) => string} The text of a field, for a quantity that is not negative. */
export const toDecimal = (qty, item) => number(qty, decimalsOf(item), { isGrouped: false });

/** @type {(typed: string, item: string) => number | null} */
export const toWhole = (typed, item) => parseNumber(typed, decimalsOf(item));

/** @type {(qty: number, item: string) => string} */
export const amount = (qty, item) => amountIn(qty, unitOf(item));

/** @type {(qty: number, item: string) => string} */
export const signed = (qty, item) => `${qty > 0 ? "+" : ""}${amount(qty, item)}`;

/** @type {(qty: number, item: string) => string} What stands before an item's name. */
export const times = (qty, item) => (unitOf(item) ? text.measureOf({ amount: amount(qty, item) }) : `${number(qty)} ×`);

/** @type {(qty: number, item: string) => string} */
export const unitsOf = (qty, item) => (unitOf(item) ? amount(qty, item) : text.units({ count: qty }));

/**
 * Adds up each unit on its own, as in "3 units + 0.350 kg".
 * @template {{ itemId: string }} Line
 * @param {Line[]} lines
 * @param {(line: Line) => number} qtyOf
 * @param {(qty: number, item: string) => string} write
 */
export function totalAmount(lines, qtyOf, write = unitsOf) {
  /** @type {Map<string, [number, string]>} */
  const sums = new Map();
  for (const line of lines) {
    const unit = amount(1, line.itemId);
    sums.set(unit, [(sums.get(unit)?.[0] ?? 0) + qtyOf(line), line.itemId]);
  }
  return [...sums.values()].map(([qty, item]) => write(qty, item)).join(" + ") || write(0, "");
}
