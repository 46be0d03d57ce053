// @ts-check
// Quantities as people read and type them: 350 of an item in kg with 3 decimals is 0.350 kg.

import { count, number } from "./dom.js";
import { copy } from "./store-copy.js";
import { isMeasure } from "./store-measures.js";

/**
 * The item's unit, if it is weighed or measured.
 * @param {string} item
 */
export function unitOf(item) {
  const unit = copy.catalog.items.get(item)?.unit;
  return unit && isMeasure(unit) ? unit : undefined;
}

/** @param {string} item */
export const decimalsOf = (item) => unitOf(item)?.decimals ?? 0;

/** @type {(qty: number, item: string) => string} The text of a field, for a quantity that is not negative. */
export function toDecimal(qty, item) {
  const decimals = decimalsOf(item);
  const digits = String(qty).padStart(decimals + 1, "0");
  return decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}

/** @type {(text: string, item: string) => number | null} A phone's keypad may have a comma in place of the point. */
export function toWhole(text, item) {
  const [isNumber, whole, fraction = ""] = /^(\d*)(?:[.,](\d+))?$/.exec(text) ?? [];
  return isNumber && fraction.length <= decimalsOf(item) ? Number(whole + fraction.padEnd(decimalsOf(item), "0")) : null;
}

/** @type {(qty: number, item: string) => string} */
export function amount(qty, item) {
  const unit = unitOf(item);
  return unit ? `${qty < 0 ? "−" : ""}${toDecimal(Math.abs(qty), item)} ${unit.name}` : number(qty);
}

/** @type {(qty: number, item: string) => string} */
export const signed = (qty, item) => `${qty > 0 ? "+" : ""}${amount(qty, item)}`;

/** @type {(qty: number, item: string) => string} What stands before an item's name. */
export const times = (qty, item) => `${amount(qty, item)}${unitOf(item) ? "" : " ×"}`;

/** @type {(qty: number, item: string) => string} */
export const unitsOf = (qty, item) => (unitOf(item) ? amount(qty, item) : count(qty, "unit", "units"));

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
