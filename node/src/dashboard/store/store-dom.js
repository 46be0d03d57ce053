// @ts-check
// The store view's shared elements, and the in-place update that keeps focus and touches intact during a refresh.

import { h, s } from "./dom.js";
import { text } from "./messages-view.js";
import { nameOf } from "./store-catalog.js";
import { isOnline } from "./store-connection.js";
import { PAGE_SIZE, address, navigate } from "./store-route.js";

/** @typedef {Node | string | null | false} Child */

const ICONS = {
  stock: "M3 7.5 12 3l9 4.5v9L12 21l-9-4.5zM3 7.5l9 4.5 9-4.5M12 12v9",
  pick: "M5 8h14l1 13H4zM9 8V6a3 3 0 0 1 6 0v2M9 14.5l2.2 2.2L15 13",
  receive: "M12 3v11M7.5 9.5 12 14l4.5-4.5M4 14v6h16v-6",
  count: "M9 4H6v17h12V4h-3M9 3h6v3H9zM9 11h6M9 15h6",
  camera: "M3 8h4l2-3h6l2 3h4v12H3zM12 10a3.5 3.5 0 1 0 0 7 3.5 3.5 0 0 0 0-7z",
  blocked: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM5.6 5.6l12.8 12.8",
  activity: "M3 12h4l3-8 4 16 3-8h4",
  scan: "M4 6v12M8 6v12M11 6v12M16 6v12M20 6v12",
  menu: "M4 7h16M4 12h16M4 17h16",
  back: "M15 5l-7 7 7 7",
};

/** @type {(name: keyof typeof ICONS) => SVGElement} */
export const icon = (name) => s("svg", { class: "s-icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, s("path", { d: ICONS[name] }));

/**
 * Text that users chose, isolated so that a right-to-left id cannot reorder the words around it.
 * @type {(label: string) => HTMLElement}
 */
export const userText = (label) => h("bdi", {}, label);

/** @type {(label: string, state?: "good" | "warn" | "bad") => HTMLElement} */
export const badge = (label, state) => h("span", { class: "tag", "data-state": state }, label);

/** @type {(title: string, label: string) => HTMLElement} */
export const emptyState = (title, label) => h("p", { class: "s-empty" }, h("strong", {}, title), label);

/** @type {(title: string | HTMLElement, detail?: string | HTMLElement) => HTMLElement} */
export const heading = (title, detail) => h("div", { class: "s-heading" }, h("h2", { tabindex: -1 }, title), detail ? h("p", {}, detail) : null);

/** @type {(key: string, title: string, ...children: Child[]) => HTMLElement} */
export const card = (key, title, ...children) => h("section", { class: "s-card", "data-key": key }, h("h3", {}, title), ...children);

/**
 * The handler is a property and not a listener, so that `patch` can replace it.
 * @param {string} label
 * @param {() => void} onClick
 * @param {Record<string, string | undefined>} attributes
 * @returns {HTMLButtonElement}
 */
export function button(label, onClick, attributes = {}) {
  const element = h("button", { type: "button", ...attributes }, label);
  element.onclick = onClick;
  return element;
}

/** @type {(store: string, item: string) => HTMLElement} */
export const itemLink = (store, item) => h("a", { class: "s-item-link", href: address({ store, item }) }, itemName(item));

/** @type {(item: string) => HTMLElement} */
export const itemName = (item) => userText(nameOf(item));

/** @type {(label: string, target: Partial<import("./store-route.js").Route>) => HTMLElement} */
export const backLink = (label, target) => h("a", { class: "s-back", href: address(target) }, icon("back"), label);

/** @type {(label: string, target: Partial<import("./store-route.js").Route>, attributes?: Record<string, string | undefined>) => HTMLElement} */
export const linkButton = (label, target, attributes) => button(label, () => navigate(address(target)), attributes);

/** @type {(...buttons: Child[]) => HTMLElement | null} */
export const actions = (...buttons) => (buttons.some(Boolean) ? h("div", { class: "s-actions" }, buttons) : null);

/** @type {(...content: Child[]) => HTMLElement} */
export const notice = (...content) => h("p", { class: "aside" }, content);

/** Stands in for something that the copy does not have yet. */
export const loading = () => (isOnline() ? h("p", { class: "s-loading" }, text.loading()) : emptyState(text.notOnDevice(), text.appearsOnline()));

/**
 * @param {import("./store-route.js").Route} route
 * @param {{ hasMore: boolean }} listing
 */
export function moreButton(route, { hasMore }) {
  const extend = () => navigate(address({ ...route, shown: route.shown + PAGE_SIZE }), { replace: true });
  return hasMore ? button(text.showMore(), extend, { class: "s-secondary s-more", "data-key": "more" }) : null;
}

/** @param {Node} node */
const keyOf = (node) => `${node.nodeName} ${node instanceof Element ? (node.getAttribute("data-key") ?? node.getAttribute("data-action") ?? "") : ""}`;

/**
 * Makes the children of `parent` equal to `children`, reusing each node that has the same name and `data-key`, or else `data-action`.
 * @param {Element} parent
 * @param {Child[]} children
 */
export function patch(parent, children) {
  /** @type {Map<string, ChildNode[]>} */
  const reusable = new Map();
  for (const node of parent.childNodes) {
    const known = reusable.get(keyOf(node));
    if (known) known.push(node);
    else reusable.set(keyOf(node), [node]);
  }
  const wanted = children.flatMap((child) => {
    if (child === null || child === false) return [];
    const fresh = typeof child === "string" ? new Text(child) : child;
    const old = reusable.get(keyOf(fresh))?.shift();
    if (old) update(old, fresh);
    return [old ?? fresh];
  });
  // Removing first means that the remaining nodes need not move, which would take their focus away.
  for (const node of [...reusable.values()].flat()) node.remove();
  let next = parent.firstChild;
  for (const node of wanted) {
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/** @type {(old: Node, fresh: Node) => void} */
function update(old, fresh) {
  if (!(old instanceof Element && fresh instanceof Element)) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (old instanceof HTMLElement && fresh instanceof HTMLElement) old.onclick = fresh.onclick;
  patch(old, [...fresh.childNodes]);
}
