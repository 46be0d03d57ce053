// @ts-check
// The fields for the dates and lots of goods that arrive or leave. Scanned labels fill them in.

import { h } from "../../shared/elements.js";
import { amount } from "../data/store-amounts.js";
import { hasDates } from "../data/store-dates.js";
import { isKnown, isSameLot, lotOf, summed, unitsIn } from "../data/store-lots.js";
import { text } from "../messages/messages-shelf-life.js";
import { isLotCode } from "../scan/store-labels.js";
import { button, patch } from "../store-dom.js";
import { scannedLabel } from "../store-route.js";
import { lotWarning } from "../store-warnings.js";
import { InvalidInput, quantityField } from "./store-fields.js";

/** @typedef {import("../data/store-lots.js").Lot} Lot */

/** As on a label. A date field also takes the year 27, which would put the goods off sale. */
const DATE = /^20\d\d-/;

/**
 * A date and a code, of which either may stay empty. `read` throws `InvalidInput`, and `peek` leaves out what is not valid.
 * @type {(item: string, name: string) => { element: HTMLElement, date: HTMLInputElement, peek: () => Lot, read: () => Lot,
 *   set: (lot: Lot) => void }}
 */
export function lotInputs(item, name) {
  const date = h("input", { type: "date", id: `sheet-${name}-date`, name: `${name}-date`, min: "2000-01-01", max: "2099-12-31" });
  const code = h("input", { id: `sheet-${name}`, name, autocomplete: "off", autocapitalize: "characters", "data-optional": true });
  const warning = h("div");
  const peek = () => lotOf({ lot: [code.value.trim()].find(isLotCode), expiresOn: [date.value].find((it) => DATE.test(it)) });
  function read() {
    const lot = peek();
    if (date.validity.badInput || (date.value && !lot.expiresOn)) throw new InvalidInput(text.badDate(), date);
    if (code.value.trim() && !lot.lot) throw new InvalidInput(text.badCode(), code);
    return lot;
  }
  const warn = () => patch(warning, [lotWarning(item, peek())]);
  /** @param {Lot} lot */
  function set({ lot = "", expiresOn = "" }) {
    [code.value, date.value] = [lot, expiresOn];
    warn();
  }
  /** @type {(input: HTMLInputElement, label: string) => HTMLElement} */
  const labelled = (input, label) => h("div", { class: "s-field" }, h("label", { for: input.id }, label), input);
  const element = h("div", { class: "s-lot", oninput: warn }, labelled(date, text.date()), labelled(code, text.code()), warning);
  return { element, date, peek, read, set };
}

/**
 * The lots of the units in `total`. The lot that was scanned or added last has all units that the others leave.
 * `read` returns parts that add up to the total, and a part without a lot for the units that have none.
 * @param {string} item
 * @param {ReturnType<typeof quantityField>} total
 * @param {{ label?: Lot, isAsked?: boolean, isOffered?: boolean }} [options] `label` is that of the scan which opened the sheet. The
 *   fields are in view if `isAsked`, and otherwise behind a button if `isOffered`.
 */
export function lotsField(item, total, { label = scannedLabel(), isAsked = false, isOffered = hasDates(item) } = {}) {
  /** @type {{ inputs: ReturnType<typeof lotInputs>, units: ReturnType<typeof quantityField>, rest: HTMLElement }[]} */
  const entries = [];
  /** @type {(typeof entries)[number] | undefined} */
  let current;
  const list = h("div", { class: "s-stack" });
  const adder = button("", () => add().inputs.date.focus(), { class: "s-other-day", "data-action": "add-lot" });
  const hint = h("small", {}, text.canSkip());
  const element = h("div", { class: "s-lots" }, list, hint, adder);
  const fixedUnits = () => entries.reduce((sum, entry) => sum + (entry === current ? 0 : (entry.units.peek() ?? 0)), 0);

  function update() {
    for (const entry of entries) {
      entry.units.element.hidden = entry === current;
      entry.rest.hidden = entry !== current || entries.length === 1;
    }
    if (current) current.rest.textContent = text.rest({ qty: amount(Math.max(0, (total.peek() ?? 0) - fixedUnits()), item) });
    adder.textContent = current ? text.anotherDate() : text.addDate();
    adder.hidden = Boolean(current && !isKnown(current.inputs.peek()));
    hint.hidden = !adder.hidden || entries.length > 1;
    element.hidden = !current && !isOffered;
  }
  /** @param {Lot} [lot] */
  function add(lot = {}) {
    const name = `lot-${entries.length}`;
    const units = quantityField(item, { name: `${name}-qty`, label: text.withThisDate(), min: 0 });
    const entry = (current = { inputs: lotInputs(item, name), units, rest: h("small") });
    entries.push(entry);
    entry.inputs.set(lot);
    list.append(h("div", { class: "s-group" }, entry.inputs.element, units.element, entry.rest));
    update();
    return entry;
  }
  total.onLabel((lot, before) => {
    if (current && isSameLot(current.inputs.peek(), lot)) return false;
    const [known, own] = [entries.find(({ inputs }) => isSameLot(inputs.peek(), lot)), Math.max(0, before - fixedUnits())];
    // A carton's label is often scanned after the plain code of its contents.
    if (!known && current && (own === 0 || !isKnown(current.inputs.peek()))) current.inputs.set(lot);
    else {
      current?.units.set(own);
      current = known ?? add(lot);
    }
    return true;
  });
  function read() {
    const fixed = entries.filter((entry) => entry !== current).map(({ inputs, units }) => ({ ...inputs.read(), qty: units.read() }));
    const rest = total.read() - unitsIn(fixed);
    if (rest < 0) throw new InvalidInput(text.tooManyDated({ qty: amount(total.read(), item) }), total.input);
    return summed([...fixed, { ...current?.inputs.read(), qty: rest }]).filter(({ qty }) => qty > 0);
  }
  for (const name of ["input", "store-input"]) for (const source of [total.element, element]) source.addEventListener(name, update);
  if (label || isAsked) add(label);
  update();
  return { element, read };
}
