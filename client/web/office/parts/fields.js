// @ts-check
// The fields of forms and filters, and reading what was typed into them.

import { h } from "../../shared/elements.js";
import { number, parseNumber } from "../../shared/locale.js";
import { instantOf } from "../../shared/time-zone.js";
import { filterBy } from "../app/router.js";
import { categoryNames, decimalsOf, unitOf } from "../data/catalog.js";
import { PAGE_SIZE } from "../data/client.js";
import { allStores, fewStores, folded, matchStore } from "../data/stores.js";
import { text } from "../messages/messages-office.js";
import { storeLabel } from "./marks.js";

/** @typedef {import("../../shared/components.js").Child} Child */

/** What was typed cannot be used. The message is in the viewer's language. */
export class InputError extends Error {
  /**
   * @param {string} message
   * @param {HTMLElement} [input] The field to correct.
   */
  constructor(message, input) {
    super(message);
    this.input = input;
  }
}

let lastId = 0;
export const newId = () => `field-${++lastId}`;

/** @type {(label: string, control: HTMLElement, hint?: Child | Child[]) => HTMLElement} `control` is an input, or contains one. */
export function field(label, control, hint) {
  const target = control.matches("input, select, textarea") ? control : control.querySelector("input, select");
  const note = hint ? h("small", { id: newId() }, hint) : null;
  if (target) target.id ||= newId();
  if (note) target?.setAttribute("aria-describedby", note.id);
  return h("div", { class: "o-field" }, h("label", { for: target?.id }, label), control, note);
}

/** @type {(name: string, attributes?: Record<string, unknown>) => HTMLInputElement} */
export const input = (name, attributes = {}) => h("input", { name, autocomplete: "off", spellcheck: "false", ...attributes });

/** @type {(name: string, options: [value: string, label: string][], chosen?: string) => HTMLSelectElement} */
export const select = (name, options, chosen) =>
  h(
    "select",
    { name },
    options.map(([value, label]) => h("option", { value, selected: value === chosen }, label)),
  );

/** @type {(control: HTMLInputElement, label: string, hint?: string) => HTMLElement} A checkbox or a radio button. */
export const choice = (control, label, hint) =>
  h("label", { class: "o-choice" }, control, h("span", {}, label, hint && h("small", {}, hint)));

/** @type {(name: string, isChecked?: boolean) => HTMLInputElement} */
export const checkbox = (name, isChecked = false) => input(name, { type: "checkbox", checked: isChecked });

/** @type {(name: string, value: string, isChecked?: boolean) => HTMLInputElement} */
export const radio = (name, value, isChecked = false) => input(name, { type: "radio", value, checked: isChecked });

/** @type {(control: HTMLInputElement) => string | undefined} */
export const optional = (control) => control.value.trim() || undefined;

/**
 * @type {(item: string, qty: number | null, label: string) => { element: HTMLElement, control: HTMLInputElement, read: (least?: number) =>
 *   number, set: (qty: number) => void }}
 */
export function quantityInput(item, qty, label) {
  const [decimals, control] = [decimalsOf(item), input("qty", { inputmode: "decimal", "aria-label": label, required: true })];
  const set = (/** @type {number} */ value) => void (control.value = number(value, decimals, { isGrouped: false }));
  if (qty !== null) set(qty);
  function read(least = 1) {
    const value = parseNumber(control.value, decimals);
    if (value === null && /^\d+[.,]\d{3}$/.test(control.value.trim()))
      throw new InputError(text.ambiguousNumber({ text: control.value.trim() }), control);
    if (value === null || value < least)
      throw new InputError(text.badQuantity({ label, example: number(decimals > 0 ? 25 * 10 ** (decimals - 1) : 12, decimals) }), control);
    return value;
  }
  return { element: h("span", { class: "o-quantity" }, control, unitOf(item)?.name), control, read, set };
}

/**
 * Goods are due by the end of the working day.
 * @type {(control: HTMLInputElement) => string | undefined}
 */
export const endOfDay = (control) => (control.value ? instantOf(`${control.value}T18:00:00`).toISOString() : undefined);

/**
 * A choice of store. A large chain gets a text field with suggestions.
 * @param {string} name
 * @param {{ chosen?: string, none?: string, among?: string[] }} options `none` is the label of choosing no store, if that is allowed.
 *   `among` replaces the viewer's stores.
 * @returns {Promise<{ element: HTMLElement, control: HTMLInputElement | HTMLSelectElement, read: () => Promise<string> }>}
 */
export async function storeInput(name, { chosen = "", none, among } = {}) {
  const few = !among ? await fewStores() : among.length <= PAGE_SIZE ? among : null;
  const choices = async () => among ?? allStores();
  if (few?.length === 0) {
    // The first store is created by naming it.
    const first = input(name, { value: chosen, required: none === undefined });
    return { element: first, control: first, read: async () => first.value.trim() };
  }
  if (few) {
    const ids = chosen && !few.includes(chosen) ? [chosen, ...few] : few;
    /** @type {[string, string][]} */
    const blank = none !== undefined || (!chosen && ids.length !== 1) ? [["", none ?? text.chooseStore()]] : [];
    const control = select(name, [...blank, ...ids.map((id) => /** @type {[string, string]} */ ([id, storeLabel(id)]))], chosen);
    control.required = none === undefined;
    return { element: control, control, read: async () => control.value };
  }
  const suggestions = h("datalist", { id: newId() });
  const control = input(name, {
    list: suggestions.id,
    value: chosen,
    placeholder: none ?? text.chooseStore(),
    required: none === undefined,
  });
  // Without suggestions the id can still be typed, and `read` reports the failure.
  control.addEventListener(
    "focus",
    () =>
      choices().then(
        (ids) => suggestions.append(...ids.map((value) => h("option", { value }, storeLabel(value)))),
        () => {},
      ),
    { once: true },
  );
  async function read() {
    const typed = control.value.trim();
    if (!typed) return "";
    const found = matchStore(await choices(), typed);
    if (!found) throw new InputError(text.unknownStore({ store: typed }), control);
    return found;
  }
  return { element: h("span", {}, control, suggestions), control, read };
}

/** @type {(chosen: string, options?: { isRequired?: boolean }) => Promise<HTMLElement>} Sets the URL's parameter `store`. */
export async function storeFilter(chosen, { isRequired = false } = {}) {
  const { element, control, read } = await storeInput("store", { chosen, none: isRequired ? undefined : text.allStores() });
  control.addEventListener("change", () => {
    control.setCustomValidity("");
    read().then(
      (store) => filterBy({ store }),
      (error) => (control.setCustomValidity(error.message), control.reportValidity()),
    );
  });
  return field(text.store(), element);
}

/** @type {(chosen: string, none: string) => Promise<HTMLSelectElement>} `none` is the label of choosing no category. */
export async function categoryInput(chosen, none) {
  const names = await categoryNames();
  const current = names.find((name) => folded(name) === folded(chosen)) ?? chosen;
  const all = new Set(["", ...names, current]);
  return select(
    "category",
    [...all].map((name) => [name, name || none]),
    current,
  );
}

/** @param {URLSearchParams} query Sets the URL's parameter `category`. */
export async function categoryFilter(query) {
  const control = await categoryInput(query.get("category") ?? "", text.allCategories());
  control.addEventListener("change", () => filterBy({ category: control.value }));
  return field(text.category(), control);
}

/**
 * Sets the URL's parameter `name`, and `others` with it.
 * @type {(name: string, label: string, query: URLSearchParams, attributes?: Record<string, unknown>,
 *   others?: Record<string, string>) => HTMLElement}
 */
export function textFilter(name, label, query, attributes = {}, others = {}) {
  const control = input(name, { value: query.get(name), ...attributes });
  const initial = control.value;
  const apply = () => control.isConnected && control.value !== initial && filterBy({ ...others, [name]: control.value.trim() });
  // A date changes with every digit, so one that is typed applies on Enter or when the focus leaves.
  let isTyped = false;
  control.addEventListener("change", () => isTyped || apply());
  control.addEventListener("pointerdown", () => (isTyped = false));
  control.addEventListener("blur", () => isTyped && apply());
  control.addEventListener("keydown", ({ key }) => {
    if (isTyped && key === "Enter") apply();
    isTyped = control.type === "date" && key !== "Enter";
  });
  return field(label, control);
}
