// @ts-check
// Draws a table from a description of its columns, for the operator's panels and the back office.

import { h } from "./elements.js";

/** @typedef {import("./components.js").Child | undefined} Content */
/**
 * @template T
 * @typedef {{ title: string, cell: (record: T) => Content | Content[], isNumber?: boolean }} Column
 */

/** @type {(columns: { title: string, isNumber?: boolean }[]) => HTMLElement} */
export function tableHead(columns) {
  const cells = columns.map(({ title, isNumber }) => h("th", { scope: "col", class: isNumber && "number" }, title));
  return h("thead", {}, h("tr", {}, cells));
}

/**
 * Each cell carries its column's title, which a narrow layout can show in place of the head.
 * @type {<T>(columns: Column<T>[], record: T) => HTMLElement}
 */
export function tableRow(columns, record) {
  const cells = columns.map(({ title, cell, isNumber }) => h("td", { class: isNumber && "number", "data-title": title }, cell(record)));
  return h("tr", {}, cells);
}

/**
 * A narrow window scrolls the table, which must work by keyboard too.
 * @type {(className: string, label: string, ...sections: Content[]) => HTMLElement}
 */
export const scrollingTable = (className, label, ...sections) =>
  h("div", { class: className, role: "group", "aria-label": label, tabindex: 0 }, h("table", {}, sections));
