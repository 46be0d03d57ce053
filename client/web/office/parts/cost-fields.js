// @ts-check
// The fields of a cost: an item's own, or that of a supplier's invoice.

import { h } from "../../shared/elements.js";
import { number, parseNumber } from "../../shared/locale.js";
import { entryOf, nameOf, unitOf } from "../data/catalog.js";
import { costAsTyped, parseCost } from "../data/costs.js";
import { minorDigits } from "../data/currencies.js";
import { text } from "../messages/messages-office-catalog.js";
import { text as common } from "../messages/messages-office.js";
import { InputError, input, optional } from "./fields.js";

/** @typedef {import("../data/costs.js").ItemCost} ItemCost */

/** A chain's costs are mostly in one currency, so the browser suggests the last that was saved. */
const LAST_CURRENCY = "holdfast-office-currency";

/**
 * `read` returns null for an empty amount, and `shown` itself while the fields are as they were.
 * @param {ItemCost | null | undefined} shown
 * @param {string} [knownCurrency]
 */
export function costInputs(shown, knownCurrency = shown?.currency) {
  const typed = shown && costAsTyped(shown);
  const amount = input("amount", { inputmode: "decimal", value: typed?.amount });
  const per = input("per", { inputmode: "numeric", value: typed?.per, placeholder: "1" });
  const currency = input("currency", { value: knownCurrency ?? localStorage.getItem(LAST_CURRENCY), maxlength: 3 });
  /** @returns {ItemCost | null} */
  function read() {
    if (!optional(amount)) return null;
    if (shown && [amount, per, currency].every(({ value, defaultValue }) => value === defaultValue)) return shown;
    const code = currency.value.trim().toUpperCase();
    if (code !== knownCurrency && !Intl.supportedValuesOf("currency").includes(code)) throw new InputError(text.badCurrency(), currency);
    const count = optional(per) ? parseNumber(per.value) : 1;
    if (!count) throw new InputError(common.badQuantity({ label: text.costPer(), example: 24 }), per);
    const cost = parseCost(amount.value, count, code);
    if (!cost) throw new InputError(common.badCost({ example: number(1250, minorDigits(code), { isGrouped: false }) }), amount);
    localStorage.setItem(LAST_CURRENCY, code);
    return cost;
  }
  return { amount, per, currency, read };
}

/**
 * An optional invoice cost, on one line. An item has one currency, so that is only asked for if the item has no cost.
 * @param {string} itemId
 * @param {ItemCost | null} [shown]
 */
export function invoiceCostInput(itemId, shown) {
  const [item, known] = [nameOf(itemId), shown?.currency ?? entryOf(itemId)?.cost?.currency];
  const { amount, per, currency, read } = costInputs(shown, known);
  amount.ariaLabel = `${text.invoiceCost()}: ${item}`;
  per.ariaLabel = `${text.costPer()}: ${item}`;
  currency.ariaLabel = `${common.currency()}: ${item}`;
  const parts = [amount, h("span", {}, known ?? currency), h("span", {}, text.per()), per, unitOf(itemId)?.name];
  return { element: h("span", { class: "o-cost" }, parts), controls: [amount, per, currency], read };
}
