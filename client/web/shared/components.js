// @ts-check
// The elements that the store view and the back office share, and the in-place update that keeps focus and touches intact during a refresh.

import { h, s } from "./elements.js";
import { LANGUAGES, chooseLanguage, language } from "./locale.js";
import { text } from "./messages/messages-view.js";

/** @typedef {Node | string | null | false} Child */
/** @typedef {keyof typeof ICONS} IconName */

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
  home: "M4 11l8-7 8 7v9h-5v-6H9v6H4z",
  alert: "M12 4 2.5 20h19zM12 10v5M12 17.5v.01",
  store: "M4 9l1.5-5h13L20 9zM5 9v11h14V9M10 20v-6h4v6",
  transfer: "M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4",
  upload: "M12 15V4M7.5 8.5 12 4l4.5 4.5M4 14v6h16v-6",
  plan: "M4 17l5-5 4 3 7-8M15 7h5v5",
  report: "M5 20V10M12 20V4M19 20v-7",
  person: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4.5 20a7.5 6 0 0 1 15 0",
  search: "M10.5 4a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13zM15.5 15.5 20 20",
  settings: "M4 7h10M18 7h2M14 5v4h4V5zM4 17h2M10 17h10M6 15v4h4v-4z",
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

/** @type {(...content: Child[]) => HTMLElement} */
export const notice = (...content) => h("p", { class: "aside" }, content);

/** @returns {HTMLSelectElement} */
export function languageSwitch() {
  const options = Object.entries(LANGUAGES).map(([code, name]) =>
    h("option", { value: code, lang: code, selected: code === language }, name),
  );
  const select = h("select", { id: "store-language", "aria-label": text.language() }, options);
  select.addEventListener("change", () => chooseLanguage(select.value));
  return select;
}

/** @param {Node} node */
const keyOf = (node) =>
  `${node.nodeName} ${node instanceof Element ? (node.getAttribute("data-key") ?? node.getAttribute("data-action") ?? "") : ""}`;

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
    if (!child && child !== "") return [];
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
