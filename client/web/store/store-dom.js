// @ts-check
// The elements that the store view's screens share.

import { button, emptyState, icon, userText } from "../shared/components.js";
import { h } from "../shared/elements.js";
import { text } from "../shared/messages/messages-view.js";
import { nameOf } from "./data/store-catalog.js";
import { isOnline } from "./data/store-connection.js";
import { PAGE_SIZE, address, navigate } from "./store-route.js";

export { badge, button, emptyState, icon, notice, patch, userText } from "../shared/components.js";

/** @typedef {import("../shared/components.js").Child} Child */

/** @type {(title: string | HTMLElement, detail?: string | HTMLElement) => HTMLElement} */
export const heading = (title, detail) =>
  h("div", { class: "s-heading" }, h("h2", { tabindex: -1 }, title), detail ? h("p", {}, detail) : null);

/** @type {(key: string, title: string, ...children: Child[]) => HTMLElement} */
export const card = (key, title, ...children) => h("section", { class: "s-card", "data-key": key }, h("h3", {}, title), ...children);

/** @type {(store: string, item: string) => HTMLElement} */
export const itemLink = (store, item) => h("a", { class: "s-item-link", href: address({ store, item }) }, itemName(item));

/** @type {(item: string) => HTMLElement} */
export const itemName = (item) => userText(nameOf(item));

/** @type {(label: string, target: Partial<import("./store-route.js").Route>) => HTMLElement} */
export const backLink = (label, target) => h("a", { class: "s-back", href: address(target) }, icon("back"), label);

/**
 * @type {(label: string, target: Partial<import("./store-route.js").Route>, attributes?: Record<string, string | undefined>) =>
 *   HTMLElement}
 */
export const linkButton = (label, target, attributes) => button(label, () => navigate(address(target)), attributes);

/** @type {(...buttons: Child[]) => HTMLElement | null} */
export const actions = (...buttons) => (buttons.some(Boolean) ? h("div", { class: "s-actions" }, buttons) : null);

/** Stands in for something that the copy does not have yet. */
export const loading = () =>
  isOnline() ? h("p", { class: "s-loading" }, text.loading()) : emptyState(text.notOnDevice(), text.appearsOnline());

/**
 * @param {import("./store-route.js").Route} route
 * @param {{ hasMore: boolean }} listing
 */
export function moreButton(route, { hasMore }) {
  const extend = () => navigate(address({ ...route, shown: route.shown + PAGE_SIZE }), { replace: true });
  return hasMore ? button(text.showMore(), extend, { class: "s-secondary s-more", "data-key": "more" }) : null;
}
