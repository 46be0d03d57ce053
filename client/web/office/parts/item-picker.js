// @ts-check
// A field that finds an item by name, barcode or id: an ARIA combobox. Enter after a scan takes the scanned item.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { text as viewText } from "../../shared/messages/messages-view.js";
import { identify, nameOf, searchItems } from "../data/catalog.js";
import { failureText } from "../data/failures.js";
import { text } from "../messages/messages-office.js";
import { InputError, input, newId } from "./fields.js";
import { marked } from "./links.js";
import { stopBadge } from "./marks.js";

/** @typedef {import("../../shared/api-types.d.ts").CatalogItem} CatalogItem */

const SUGGESTIONS = 8;
/** A search starts after this pause in typing. */
const DEBOUNCE_MS = 200;

/**
 * @param {(entry: CatalogItem, qty: number) => void} [onPick] Takes each picked item, with the units of its scan, and the field is cleared
 *   for the next. Without it, the field keeps the item for `read`.
 */
export function itemPicker(onPick) {
  const list = h("ul", { id: newId(), role: "listbox", "aria-label": text.items(), hidden: true });
  const status = h("small", { role: "status" });
  const control = input("item", {
    role: "combobox",
    "aria-autocomplete": "list",
    "aria-controls": list.id,
    "aria-expanded": "false",
    placeholder: text.itemHint(),
  });
  /** @type {{ found: CatalogItem[], active: number, picked: CatalogItem | null, timer: number }} */
  const state = { found: [], active: -1, picked: null, timer: 0 };

  /** @type {(found: CatalogItem[], active?: number) => void} */
  function suggest(found, active = -1) {
    Object.assign(state, { found, active });
    const option = (/** @type {CatalogItem} */ entry, /** @type {number} */ at) =>
      h(
        "li",
        { id: `${list.id}-${at}`, role: "option", "aria-selected": String(at === active), onclick: () => pick(entry, 1) },
        marked(userText(nameOf(entry.itemId)), stopBadge(entry.itemId)),
        h("small", {}, userText(entry.itemId)),
      );
    list.replaceChildren(...found.map(option));
    list.hidden = found.length === 0;
    control.ariaExpanded = String(!list.hidden);
    if (active < 0) control.removeAttribute("aria-activedescendant");
    else control.setAttribute("aria-activedescendant", `${list.id}-${active}`);
  }

  /** @type {(entry: CatalogItem, qty: number) => void} */
  function pick(entry, qty) {
    suggest([]);
    if (onPick) control.value = "";
    else [state.picked, control.value] = [entry, nameOf(entry.itemId)];
    onPick?.(entry, qty);
    control.dispatchEvent(new Event("item-picked"));
  }

  /** @type {(typed: string, takesMatch: boolean) => Promise<void>} */
  async function search(typed, takesMatch) {
    // A scanner may send its next code before this one has been found.
    if (takesMatch && onPick) control.value = "";
    const exact = takesMatch ? await identify(typed) : null;
    const found = exact ? [exact.entry] : await searchItems(typed, SUGGESTIONS);
    if (onPick && exact?.isUncertain) {
      status.textContent = viewText.uncertainQuantity();
      return suggest(found);
    }
    if (takesMatch && found.length === 1) return onPick ? onPick(found[0], exact?.qty ?? 1) : pick(found[0], 1);
    if (takesMatch) control.value ||= typed;
    else if (control.value.trim() !== typed) return;
    status.textContent = found.length === 0 ? text.noItemFound({ text: typed }) : "";
    suggest(found);
  }

  /** @param {boolean} takesMatch */
  function start(takesMatch) {
    clearTimeout(state.timer);
    const typed = control.value.trim();
    if (takesMatch || !typed) suggest([]);
    if (typed) search(typed, takesMatch).catch((error) => (status.textContent = failureText(error)));
  }

  control.addEventListener("input", () => {
    clearTimeout(state.timer);
    Object.assign(state, { picked: null, active: -1, timer: setTimeout(start, DEBOUNCE_MS, false) });
    status.textContent = "";
  });
  control.addEventListener("keydown", (event) => {
    const { found, active } = state;
    if (event.key === "Enter" && !state.picked) void (active < 0 ? start(true) : pick(found[active], 1));
    else if (event.key === "ArrowDown" && found.length > 0) suggest(found, (active + 1) % found.length);
    else if (event.key === "ArrowUp" && found.length > 0) suggest(found, (Math.max(active, 0) + found.length - 1) % found.length);
    else if (event.key === "Escape" && found.length > 0) suggest([]);
    else return;
    event.preventDefault();
  });
  control.addEventListener("blur", () => (clearTimeout(state.timer), suggest([])));
  // The field keeps the focus, so that the list is still there for the click.
  list.addEventListener("mousedown", (/** @type {Event} */ event) => event.preventDefault());

  /** The picked item, or the one that the typed barcode or id names. */
  async function read() {
    state.picked ??= control.value.trim() ? ((await identify(control.value.trim()))?.entry ?? null) : null;
    if (!state.picked) throw new InputError(text.pickAnItem(), control);
    return state.picked;
  }
  return { element: h("div", { class: "o-picker" }, control, list, status), control, read };
}
