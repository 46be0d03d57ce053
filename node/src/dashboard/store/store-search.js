// @ts-check
// The search field, which also receives every scan that is made outside a dialog.

import { h } from "./dom.js";
import { findRow, listOrdersToPick, recover } from "./store-api.js";
import { icon } from "./store-dom.js";
import { address, currentRoute, navigate } from "./store-route.js";
import { Burst, isCharacter } from "./store-scanner.js";

/** Longer than the gap between a scanner's keys, so that a scan does not search for each of its prefixes. */
const DEBOUNCE_MS = 180;

/**
 * @param {string} store
 * @param {(text: string, state: "bad") => void} notify
 * @returns {{ form: HTMLFormElement, reset: (text: string) => void }} `reset` also abandons a search that is in flight.
 */
export function searchForm(store, notify) {
  /** @type {HTMLInputElement} */
  const field = h("input", {
    id: "store-search",
    type: "search",
    placeholder: "Scan or type an item code",
    "aria-label": "Item code or order number",
    autocomplete: "off",
    autocapitalize: "off",
    autocorrect: "off",
    spellcheck: "false",
    enterkeyhint: "search",
  });
  const form = h("form", { class: "s-search", role: "search" }, icon("scan"), field);
  const burst = new Burst();
  let scanned = "";
  let timer = 0;
  let generation = 0;

  const typed = () => field.value.trim().normalize("NFC");
  function abandon() {
    clearTimeout(timer);
    generation += 1;
  }

  /** @param {string} q */
  function showMatches(q) {
    const route = currentRoute();
    const isListing = route.tab === "stock" && !route.item;
    navigate(address({ store, q, filter: isListing ? route.filter : "" }), { replace: isListing, byTyping: true });
  }

  async function openExactMatch() {
    abandon();
    const [mine, whole, scan] = [generation, typed(), scanned];
    scanned = "";
    field.select();
    if (!whole) return showMatches("");
    // A scan can land behind text that was already in the field.
    const code = scan && whole.endsWith(scan) ? scan : whole;
    try {
      const target = (await locate(store, whole)) ?? (code === whole ? null : await locate(store, code));
      if (mine !== generation) return;
      field.value = target?.q ?? code;
      if (document.activeElement === field) field.select();
      if (target) navigate(address(target), { byTyping: true });
      else showMatches(code);
      if (!target && scan) notify(`No item or open order has the code ${code}.`, "bad");
      // Puts the on-screen keyboard away, which would cover the result.
      if (target && !scan && matchMedia("(pointer: coarse)").matches) field.blur();
    } catch {
      if (mine === generation) notify(`${code} could not be looked up. Check the connection and try again.`, "bad");
    }
  }

  field.addEventListener("input", () => {
    abandon();
    timer = setTimeout(() => showMatches(typed()), DEBOUNCE_MS);
  });
  form.addEventListener("submit", (/** @type {Event} */ event) => {
    event.preventDefault();
    openExactMatch();
  });
  document.addEventListener("keydown", (event) => {
    if (document.querySelector("dialog[open]")) return;
    if (event.key === "Enter") {
      scanned = burst.isScan(event) ? burst.text.trim().normalize("NFC") : "";
      burst.reset();
    }
    // No code starts with a space, which presses the focused button or scrolls the page.
    if (!isCharacter(event) || (event.key === " " && event.target !== field)) return;
    burst.add(event);
    if (event.target === field) return;
    // The browser delivers the character to the element that has the focus after this event.
    field.focus({ preventScroll: true });
    field.select();
  });

  return {
    form,
    reset(text) {
      abandon();
      field.value = text;
      if (document.activeElement === field) field.select();
    },
  };
}

/**
 * The place of the item, or else of the orders to pick, that a code names exactly.
 * @param {string} store
 * @param {string} code
 * @returns {Promise<Partial<import("./store-route.js").Route> | null>}
 */
async function locate(store, code) {
  if (await findRow(store, code)) return { store, q: code, item: code };
  const orders = await listOrdersToPick(store, { reference: code }, 1).catch(recover([400], { items: [] }));
  return orders.items.length > 0 ? { store, q: code, tab: "pick" } : null;
}
