// @ts-check
// The building blocks of a screen.

import { button, icon } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { text } from "../messages/messages-office.js";

/** @typedef {import("../../shared/components.js").Child | undefined} Child */

/**
 * @param {string} title
 * @param {{ back?: [href: string, label: string], badges?: Child[], detail?: Child | Child[], actions?: Child[] }} parts
 * @param {Child[]} content
 * @returns {import("../app/router.js").Page}
 */
export function page(title, { back, badges = [], detail, actions = [] }, ...content) {
  const titles = h(
    "div",
    { class: "o-title" },
    back && h("a", { class: "o-back", href: back[0] }, icon("back"), back[1]),
    h("h1", { tabindex: -1, dir: "auto" }, title),
    badges,
    detail ? h("p", {}, detail) : null,
  );
  const heading = h("div", { class: "o-heading" }, titles, h("div", { class: "o-actions" }, actions));
  return { title, content: [heading, ...content.map((child) => child ?? null)] };
}

/** @type {(title: string, ...content: (Child | Child[])[]) => HTMLElement} */
export const card = (title, ...content) => h("section", { class: "o-card" }, h("h2", {}, title), ...content);

/** @type {(...content: Child[]) => HTMLElement} */
export const sideBySide = (...content) => h("div", { class: "o-columns" }, content);

/** @type {(aside: Child[], ...content: Child[]) => HTMLElement} In a narrow window, `aside` goes above the content. */
export const withAside = (aside, ...content) =>
  h("div", { class: "o-stack o-with-aside" }, h("div", { class: "o-stack" }, aside), h("div", { class: "o-stack" }, content));

/** @type {(...content: (Child | Child[])[]) => HTMLElement} */
export const hint = (...content) => h("p", { class: "o-hint" }, ...content);

/** @type {(state: "good" | "warn" | "bad", ...content: (Child | Child[])[]) => HTMLElement} */
export const banner = (state, ...content) => h("div", { class: "o-banner", "data-state": state }, ...content);

/** @type {(entries: [label: string, value: Child | Child[]][]) => HTMLElement} Leaves out those without a value. */
export const facts = (entries) =>
  h(
    "dl",
    { class: "o-facts" },
    entries.map(([label, value]) => (value ? h("div", {}, h("dt", {}, label), h("dd", {}, value)) : null)),
  );

/** @typedef {[label: string, value: Child | Child[], state?: "bad" | "warn" | false]} Figure */

/** @type {(entries: (Figure | false)[]) => HTMLElement} */
export const figures = (entries) =>
  h(
    "dl",
    { class: "o-figures" },
    entries
      .filter((entry) => entry !== false)
      .map(([label, value, state]) => h("div", { "data-state": state }, h("dt", {}, label), h("dd", {}, value))),
  );

/** @type {(entries: [href: string, label: string, isCurrent: boolean][]) => HTMLElement} */
export const tabs = (entries) =>
  h(
    "nav",
    { class: "o-tabs", "aria-label": text.views() },
    entries.map(([href, label, isCurrent]) => h("a", { href, "aria-current": isCurrent && "page" }, label)),
  );

/** @type {(...controls: Child[]) => HTMLElement} */
export const filterBar = (...controls) => h("div", { class: "o-filters" }, controls);

/**
 * A button that ignores the second click of a double click, which can land on it when a dialog closes.
 * @param {string} name Identifies it in every language.
 * @param {string} label
 * @param {() => unknown} onClick
 * @param {"primary" | "secondary" | "danger"} [style]
 */
export function action(name, label, onClick, style = "secondary") {
  const element = button(label, () => {}, { "data-action": name, class: style === "primary" ? undefined : `s-${style}` });
  element.onclick = (event) => event.detail < 2 && onClick();
  return element;
}

/** @type {(href: string, label: string, style?: "primary" | "secondary") => HTMLElement} */
export const actionLink = (href, label, style = "secondary") => h("a", { class: `o-button o-${style}`, href }, label);
