// Elements and words.

import { h } from "../../../client/web/shared/elements.js";

export { byId, h, s } from "../../../client/web/shared/elements.js";
export { tail } from "../../../client/web/shared/ids.js";

/** No event marks the end of `:active`, which outlasts a touch, so a postponed redraw checks this often. */
const PRESS_CHECK_MS = 50;
/** The timer of each element's postponed redraw. */
const postponed = new WeakMap();

/** Puts children in place of what is there. The focus stays on what has the same key; while a button is pressed, the redraw waits. */
export function fill(element, ...children) {
  clearTimeout(postponed.get(element));
  if (element.querySelector("button:active")) {
    postponed.set(element, setTimeout(fill, PRESS_CHECK_MS, element, ...children));
    return;
  }
  const focused = element.contains(document.activeElement) ? document.activeElement.dataset.key : undefined;
  element.replaceChildren(...children.flat().filter((child) => child !== null && child !== undefined));
  if (focused) element.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
}

/** Identifies a row among the page's elements. The store is encoded because either id may contain a slash. */
export const rowKey = (store, item) => `${encodeURIComponent(store)}/${item}`;

/** A row of the stock, which is looked up when it is pressed. */
export function rowButton(store, item) {
  const look = () => document.dispatchEvent(new CustomEvent("look-up", { detail: { store, item } }));
  return h("button", { type: "button", class: "link", "data-key": rowKey(store, item), onclick: look }, h("span", {}, h("bdi", {}, store), " /"), " ", h("span", {}, h("bdi", {}, item)));
}

/** What is said in place of data: that there is none, or why it cannot be had. */
export function note(title, text, kind) {
  return h("p", { class: "note", "data-kind": kind }, h("strong", {}, title), text);
}

/** What is said when a question failed, which is asked again. */
export function failure(error) {
  if (error.status === 401) return note("Sign in to see this", "This cluster asks who its callers are.");
  if (error.status === 403) return note("Not for this key", error.message);
  return note("Cannot be shown now", `${error.message} It is asked again.`, "error");
}

const WHOLE = new Intl.NumberFormat("en");
const PLURAL = new Intl.PluralRules("en");

/** A number in full. */
export const number = (value) => WHOLE.format(value).replace("-", "−");

/** A number in few digits. */
export function short(value) {
  for (const [unit, size] of [["G", 1e9], ["M", 1e6], ["k", 1e4]]) {
    if (Math.abs(value) >= size) return `${(value / (unit === "k" ? 1e3 : size)).toFixed(1)}\u2009${unit}`;
  }
  return number(value);
}

/** Bytes for people. */
export function bytes(value) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let place = 0;
  while (value >= 1024 && place < units.length - 1) {
    value /= 1024;
    place += 1;
  }
  return `${place === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)}\u2009${units[place]}`;
}

/** A length of time for people. */
export function span(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 60) return `${seconds}\u2009s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)}\u2009min ${String(seconds % 60).padStart(2, "0")}\u2009s`;
  if (seconds < 86400) return `${Math.floor(seconds / 3600)}\u2009h ${String(Math.floor(seconds / 60) % 60).padStart(2, "0")}\u2009min`;
  return `${Math.floor(seconds / 86400)}\u2009d ${Math.floor(seconds / 3600) % 24}\u2009h`;
}

/** The time of day of a moment. */
export function clock(at) {
  const date = new Date(at);
  return Number.isNaN(date.getTime()) ? at : date.toLocaleTimeString("en-GB");
}

/** One, or many. */
export const count = (value, one, many) => `${number(value)} ${PLURAL.select(value) === "one" ? one : many}`;
