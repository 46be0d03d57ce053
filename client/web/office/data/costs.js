// @ts-check
// Exact costs. A cost is an amount for `per` pieces or whole units, so 0.004 EUR is 4 cents per 10.

import { number, parseNumber } from "../../shared/locale.js";
import { minorDigits } from "./currencies.js";

/** @typedef {import("../../shared/api-types.d.ts").ItemCost} ItemCost */
/** @typedef {{ from: string, cost: ItemCost | null }} DatedCost */

/** A cost is typed and shown with up to this many decimals more than its currency has. */
const EXTRA_DECIMALS = 4;

/** @type {(record?: { cost?: ItemCost | null, exactCost?: ItemCost | null } | null) => ItemCost | null} `cost` alone is rounded. */
export const exactCostOf = (record) => record?.exactCost ?? record?.cost ?? null;

/** @param {ItemCost} cost The cost of one, in minor units with a fraction. */
export const minorOfOne = ({ amountMinor, per }) => amountMinor / (per ?? 1);

/** @type {(scaled: number, extra: number) => [scaled: number, extra: number]} Drops the trailing zeros among the `extra` decimals. */
const trimmed = (scaled, extra) => (extra > 0 && scaled % 10 === 0 ? trimmed(scaled / 10, extra - 1) : [scaled, extra]);

/** @type {(typed: string, per: number, currency: string) => ItemCost | null} Null if `typed` is no amount. */
export function parseCost(typed, per, currency) {
  for (let extra = 0; extra <= EXTRA_DECIMALS; extra++) {
    const scaled = parseNumber(typed, minorDigits(currency) + extra);
    if (scaled === null) continue;
    const [amountMinor, needed] = trimmed(scaled, extra);
    const total = per * 10 ** needed;
    return { amountMinor, currency, ...(total > 1 && { per: total }) };
  }
  return null;
}

/** @type {(cost: ItemCost) => { amount: string, per: string }} The inverse of `parseCost`. A power of ten becomes decimals. */
export function costAsTyped({ amountMinor, currency, per }) {
  const zeros = String(per ?? 1).length - 1;
  const isDecimal = (per ?? 1) === 10 ** zeros && zeros <= EXTRA_DECIMALS;
  const [scaled, extra] = trimmed(amountMinor, isDecimal ? zeros : 0);
  return { amount: number(scaled, minorDigits(currency) + extra, { isGrouped: false }), per: isDecimal ? "" : String(per) };
}

/** @type {(cost: ItemCost | null | undefined) => string | null} Such as "0.004 EUR", or "0.50 EUR (12.00 ÷ 24)". */
export function costText(cost) {
  if (!cost) return null;
  const digits = minorDigits(cost.currency);
  const [scaled, extra] = cost.per ? trimmed(Math.round(minorOfOne(cost) * 10 ** EXTRA_DECIMALS), EXTRA_DECIMALS) : [cost.amountMinor, 0];
  const ofOne = `${number(scaled, digits + extra)} ${cost.currency}`;
  return cost.per && costAsTyped(cost).per ? `${ofOne} (${number(cost.amountMinor, digits)} ÷ ${number(cost.per)})` : ofOne;
}

/**
 * The dated costs to put, in this order, so that `right` replaces the cost at `position`. Null if its date does not fit there.
 * @type {(history: DatedCost[], position: number, right: DatedCost) => DatedCost[] | null}
 */
export function costCorrection(history, position, right) {
  const [previous, wrong, next] = [history[position - 1], history[position], history[position + 1]];
  const ms = Date.parse(right.from);
  if (ms === Date.parse(wrong.from)) return [right];
  if (!previous || ms <= Date.parse(previous.from) || (next && ms >= Date.parse(next.from))) return null;
  if (ms < Date.parse(wrong.from)) return [right, { ...right, from: wrong.from }];
  // A removal cannot be dated, so a time without a cost cannot grow.
  if (!previous.cost) return null;
  // The cluster drops a cost that repeats the one before it, as `next` may do after the first put.
  return [{ ...previous, from: wrong.from }, right, ...(next?.cost ? [next] : [])];
}
