// @ts-check
// The fields of a sheet, and the preview of what they do to the stock.

import { h } from "./dom.js";
import { amount, decimalsOf, signed, toDecimal, toWhole, unitOf, unitsOf } from "./store-amounts.js";
import { byteLength } from "./store-api.js";
import { nameOf } from "./store-catalog.js";
import { button } from "./store-dom.js";

/** Barcodes have eight digits or more, so none of them passes as a quantity. */
const MAX_TYPED_QUANTITY = 9_999_999;
const MAX_TEXT_BYTES = 256;
/** A correction is large from `units` on if that is also half of the stock, and from `always` on in any case. */
const LARGE = { units: 10, always: 50 };

export class InvalidInput extends Error {
  /**
   * @param {string} message
   * @param {HTMLInputElement} [input]
   */
  constructor(message, input) {
    super(message);
    this.input = input;
  }
}

/**
 * A quantity of an item, with minus and plus buttons. `read` throws `InvalidInput`, and `peek` returns null instead.
 * @param {string} item
 * @param {{ name: string, label: string, hint?: string, value?: number, min: number, max?: number }} options
 */
export function quantityField(item, { name, label, hint, value, min, max = MAX_TYPED_QUANTITY * 10 ** decimalsOf(item) }) {
  const id = `sheet-${name}`;
  const [unit, decimals] = [unitOf(item), decimalsOf(item)];
  // One piece is a likely default, but one gram is not.
  const start = value === undefined || (unit && min === 1 && value <= 1) ? undefined : toDecimal(value, item);
  const describedBy = hint ? `${id}-hint` : undefined;
  /** @type {HTMLInputElement} */
  const input = h("input", { id, name, value: start, inputmode: decimals > 0 ? "decimal" : "numeric", autocomplete: "off", "aria-describedby": describedBy });
  input.addEventListener("focus", () => input.select());
  function peek() {
    const qty = toWhole(input.value.trim(), item);
    return qty !== null && qty >= min && qty <= max ? qty : null;
  }
  function read() {
    const quantity = peek();
    if (quantity === null) throw new InvalidInput(`Enter a ${decimals > 0 ? "number" : "whole number"} from ${amount(min, item)} to ${amount(max, item)}.`, input);
    return quantity;
  }
  /** @type {(text: string, words: string, delta: number) => HTMLElement} */
  function stepper(text, words, delta) {
    const step = () => {
      input.value = toDecimal(Math.min(max, Math.max(min, (peek() ?? 0) + delta * 10 ** decimals)), item);
      input.dispatchEvent(new Event("input", { bubbles: true }));
    };
    return button(text, step, { class: "s-secondary", "aria-label": `${words}: ${label}`, tabindex: "-1" });
  }
  /** @type {HTMLElement} */
  const element = h(
    "div",
    { class: "s-field" },
    h("label", { for: id }, unit ? `${label} (${unit.name})` : label),
    hint ? h("small", { id: describedBy }, hint) : null,
    h("div", { class: "s-stepper" }, stepper("−", "One fewer", -1), input, stepper("+", "One more", 1)),
  );
  return { element, input, read, peek };
}

/**
 * `read` trims the text, and throws `InvalidInput` with the message `ifEmpty` or `ifTooLong`. Without `ifEmpty`, the text is optional.
 * `choices` are buttons that fill it in.
 * @param {{ name: string, label: string, value?: string, choices?: string[], maxBytes?: number, ifEmpty?: string, ifTooLong?: string }} options
 */
export function textField({ name, label, value, choices = [], maxBytes = MAX_TEXT_BYTES, ifEmpty, ifTooLong = "This is too long. Shorten it." }) {
  /** @type {HTMLInputElement} */
  const input = h("input", { id: `sheet-${name}`, name, value, autocomplete: "off" });
  function read() {
    const text = input.value.trim();
    if (!text && ifEmpty) throw new InvalidInput(ifEmpty, input);
    if (byteLength(text) > maxBytes) throw new InvalidInput(ifTooLong, input);
    return text;
  }
  /** @param {string} text */
  function choose(text) {
    input.value = text;
    input.dispatchEvent(new Event("input", { bubbles: true }));
  }
  const buttons = choices.map((text) => button(text, () => choose(text), { class: "s-secondary" }));
  /** @type {HTMLElement} */
  const element = h("div", { class: "s-field" }, h("label", { for: input.id }, label), input, choices.length > 0 && h("div", { class: "s-choices" }, buttons));
  return { element, input, read };
}

/** @type {(name: string, label: string) => { element: HTMLElement, input: HTMLInputElement }} */
export function checkboxField(name, label) {
  const input = h("input", { type: "checkbox", name });
  return { element: h("label", { class: "s-check" }, input, label), input };
}

/** @type {(before: number, change: number, item: string) => boolean} */
export function isLarge(before, change, item) {
  const one = 10 ** decimalsOf(item);
  return Math.abs(change) >= Math.min(LARGE.always * one, Math.max(LARGE.units * one, Math.abs(before) / 2));
}

/** @type {(before: number, change: number, item: string) => string} */
export const changeText = (before, change, item) => `${amount(before, item)} → ${amount(before + change, item)} (${change === 0 ? "no change" : signed(change, item)})`;

/**
 * Shows how the units on hand change. `change` returns null while the fields are incomplete. `question` words a large change.
 * @param {string} item
 * @param {number} before
 * @param {() => number | null} change
 */
export function stockPreview(item, before, change) {
  /** @type {HTMLElement} */
  const element = h("p", { class: "s-preview" });
  function update() {
    const units = change();
    element.replaceChildren("On hand ", h("b", {}, units === null ? amount(before, item) : changeText(before, units, item)));
    element.dataset.state = isLarge(before, units ?? 0, item) ? "warn" : "";
  }
  function question() {
    const units = change() ?? 0;
    return isLarge(before, units, item) ? `This ${units > 0 ? "adds" : "removes"} ${unitsOf(Math.abs(units), item)} of ${nameOf(item)}: ${amount(before, item)} on hand become ${amount(before + units, item)}.` : null;
  }
  update();
  return { element, update, question };
}
