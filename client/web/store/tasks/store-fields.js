// @ts-check
// The fields of a sheet, and the preview of what they do to the stock.

import { isLargeCorrection } from "../../shared/differences.js";
import { h } from "../../shared/elements.js";
import { byteLength } from "../../shared/ids.js";
import { NOTHING, recorded, suggested, totalOf, withCount, withWeight } from "../../shared/quantity.js";
import { amount, decimalsOf, signed, toDecimal, toWhole, unitOf } from "../data/store-amounts.js";
import { text } from "../messages/messages-sheet.js";
import { button, patch } from "../store-dom.js";
import { isScanSaved } from "../store-route.js";
import { keyedAs, rangeText, runningTotal, withScan } from "./store-quantity.js";

/**
 * @typedef {import("../data/store-lots.js").Lot} Lot
 * @typedef {(label: Lot, before: number) => boolean} OnLabel Is given a scan's lot and the units found before it, and tells whether the
 *   lot differs from the last one.
 */

/** Barcodes have eight digits or more, so none of them passes as a quantity. */
const MAX_TYPED_QUANTITY = 9_999_999;
const MAX_TEXT_BYTES = 256;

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
 * What a sheet needs of its quantity fields. `scan` throws `InvalidInput`. `checkpoint` returns a function that undoes any later typing.
 * A field that `isTally` has no likely value, so it needs more scans or a number.
 * @type {WeakMap<HTMLInputElement, { item: string, isTally: boolean, scan: (qty: number, label?: Lot) => void,
 *   checkpoint: () => () => void }>}
 */
export const quantityInputs = new WeakMap();

/**
 * A quantity of an item, which is scanned, typed or stepped. `read` throws `InvalidInput`, and `peek` returns null instead.
 * It starts with what was found `before`, plus what was `scanned` to open it, and every scan adds to that. Without either, it
 * suggests `value`, which the first scan replaces.
 * @param {string} item
 * @param {{ name: string, label: string, hint?: string, before?: number, scanned?: number, value?: number, min: number,
 *   max?: number }} options
 */
export function quantityField(item, { name, label, hint, before, scanned, value, min, max = MAX_TYPED_QUANTITY * 10 ** decimalsOf(item) }) {
  const [id, unit] = [`sheet-${name}`, unitOf(item)];
  const describedBy = hint ? `${id}-hint` : undefined;
  /** @type {HTMLInputElement} */
  const input = h("input", {
    id,
    name,
    inputmode: decimalsOf(item) > 0 ? "decimal" : "numeric",
    autocomplete: "off",
    "aria-describedby": describedBy,
  });
  const [caption, total] = [h("label", { for: id }), h("div", { class: "s-running" })];
  let quantity = NOTHING;
  const typed = () => toWhole(input.value.trim(), keyedAs(quantity, item));
  const invalid = () => new InvalidInput(rangeText(quantity, item, min, max), input);

  /** @type {(next: import("../../shared/quantity.js").Quantity, written?: string) => void} */
  function show(next, written = toDecimal(next.last.count, keyedAs(next, item))) {
    quantity = next;
    if (input.value !== written) input.value = written;
    const counted = next.last.size > 1 ? text.casesOf({ size: amount(next.last.size, item) }) : unit?.name;
    caption.textContent = counted ? `${label} (${counted})` : label;
    patch(total, runningTotal(item, next, showUnlessZero));
    input.dispatchEvent(new Event("store-input", { bubbles: true }));
  }
  /** @param {import("../../shared/quantity.js").Quantity} next A zero that nobody has entered must not be saved. */
  const showUnlessZero = (next) => show(next, next.last.count === 0 ? "" : undefined);
  /** @type {OnLabel} */
  let startsLot = () => false;
  /** @type {(qty: number, lot?: Lot) => void} */
  function scan(qty, lot) {
    if (input.value.trim() !== "" && typed() === null) throw invalid();
    // Another lot starts another term, so that a number which is keyed next counts only its units.
    const isNextTerm = lot && startsLot(lot, totalOf(withWeight(quantity, 0))) && quantity.source === "scanned";
    showUnlessZero(withScan(isNextTerm ? withCount(quantity, quantity.last.count) : quantity, { itemId: item, qty }));
  }
  function peek() {
    const qty = totalOf(quantity);
    return typed() !== null && qty >= min && qty <= max ? qty : null;
  }
  function read() {
    const qty = peek();
    if (qty === null) throw invalid();
    return qty;
  }
  /** @type {(sign: string, words: string, delta: number) => HTMLElement} */
  function stepper(sign, words, delta) {
    const step = () => {
      const [{ count, size }, earlier] = [quantity.last, totalOf(withCount(quantity, 0))];
      const next = Math.min(count + delta * 10 ** decimalsOf(keyedAs(quantity, item)), Math.floor((max - earlier) / size));
      show(withCount(quantity, Math.max(next, Math.ceil((min - earlier) / size), 0)));
    };
    return button(sign, step, { class: "s-secondary", "aria-label": words, tabindex: "-1" });
  }

  input.addEventListener("focus", () => input.select());
  input.addEventListener("input", () => show(withCount(quantity, typed() ?? 0), input.value));
  quantityInputs.set(input, {
    item,
    isTally: value === undefined && before === undefined,
    scan,
    checkpoint: () => show.bind(null, quantity, input.value),
  });
  if (scanned !== undefined) {
    const opening = withScan(recorded(before ?? 0), { itemId: item, qty: scanned });
    showUnlessZero(isScanSaved() ? suggested(value === undefined || unit ? 0 : 1, opening.pack) : opening);
  } else if (before !== undefined) show(recorded(before));
  // One piece is a likely default, but one gram is not.
  else if (value === undefined || (unit && min === 1 && value <= 1)) showUnlessZero(NOTHING);
  else show(suggested(value));
  /** @type {HTMLElement} */
  const element = h(
    "div",
    { class: "s-field" },
    caption,
    hint ? h("small", { id: describedBy }, hint) : null,
    h("div", { class: "s-stepper" }, stepper("−", text.oneFewer({ label }), -1), input, stepper("+", text.oneMore({ label }), 1)),
    total,
  );
  const suggest = (/** @type {number} */ qty) => show(suggested(qty));
  const onLabel = (/** @type {OnLabel} */ listener) => void (startsLot = listener);
  return { element, input, read, peek, suggest, onLabel, set: (/** @type {number} */ qty) => show(recorded(qty)) };
}

/**
 * `read` trims the text, and throws `InvalidInput` with the message `ifEmpty` or `ifTooLong`. Without `ifEmpty`, the text is optional.
 * `choices` are buttons that fill it in.
 * @param {{ name: string, label: string, value?: string, choices?: string[], maxBytes?: number, ifEmpty?: string,
 *   ifTooLong?: string }} options
 */
export function textField({ name, label, value, choices = [], maxBytes = MAX_TEXT_BYTES, ifEmpty, ifTooLong = text.tooLong() }) {
  /** @type {HTMLInputElement} */
  const input = h("input", { id: `sheet-${name}`, name, value, autocomplete: "off" });
  function read() {
    const entry = input.value.trim();
    if (!entry && ifEmpty) throw new InvalidInput(ifEmpty, input);
    if (byteLength(entry) > maxBytes) throw new InvalidInput(ifTooLong, input);
    return entry;
  }
  /** @param {string} entry */
  function choose(entry) {
    input.value = entry;
    input.dispatchEvent(new Event("input", { bubbles: true }));
  }
  const buttons = choices.map((entry) => button(entry, () => choose(entry), { class: "s-secondary" }));
  /** @type {HTMLElement} */
  const element = h(
    "div",
    { class: "s-field" },
    h("label", { for: input.id }, label),
    input,
    choices.length > 0 && h("div", { class: "s-choices" }, buttons),
  );
  return { element, input, read };
}

/** @type {(name: string, label: string) => { element: HTMLElement, input: HTMLInputElement }} */
export function checkboxField(name, label) {
  const input = h("input", { type: "checkbox", name });
  return { element: h("label", { class: "s-check" }, input, label), input };
}

/** @type {(before: number, change: number, item: string) => boolean} */
export const isLarge = (before, change, item) => isLargeCorrection(before, change, decimalsOf(item));

/** @type {(before: number, change: number, item: string) => string} */
export const changeText = (before, change, item) =>
  `${amount(before, item)} → ${amount(before + change, item)} (${change === 0 ? text.noChange() : signed(change, item)})`;

/**
 * Shows how the units on hand change. `change` returns null while the fields are incomplete.
 * @param {string} item
 * @param {number} before
 * @param {() => number | null} change
 */
export function stockPreview(item, before, change) {
  /** @type {HTMLElement} */
  const element = h("p", { class: "s-preview" });
  function update() {
    const units = change();
    element.replaceChildren(text.onHand(), " ", h("b", {}, units === null ? amount(before, item) : changeText(before, units, item)));
    element.dataset.state = isLarge(before, units ?? 0, item) ? "warn" : "";
  }
  update();
  return { element, update };
}
