// @ts-check
// A table that shows a list of records one page at a time.

import { scrollingTable, tableHead, tableRow } from "../../../../client/web/shared/columns.js";
import { fill, h, number } from "../dom.js";

const PAGE_SIZE = 25;

/**
 * @template Item
 * @typedef {import("../../../../client/web/shared/columns.js").Column<Item>} Column
 */

/** @template Item */
export class PagedTable {
  /** @type {Item[]} */
  #items = [];
  #page = 0;
  #columns;
  #body = h("tbody");
  #range = h("span", { role: "status" });
  // The buttons are never replaced or disabled, so they keep the focus.
  #previous = h(
    "button",
    { type: "button", class: "quiet", "data-page": "previous", onclick: () => this.turnTo(this.#page - 1) },
    "Previous",
  );
  #next = h("button", { type: "button", class: "quiet", "data-page": "next", onclick: () => this.turnTo(this.#page + 1) }, "Next");

  /**
   * @param {string} label
   * @param {Column<Item>[]} columns
   */
  constructor(label, columns) {
    this.#columns = columns.map((column) => ({ ...column, cell: (/** @type {Item} */ item) => h("div", {}, column.cell(item)) }));
    /** @type {HTMLElement} */
    this.element = h(
      "div",
      { class: "paged", hidden: true },
      scrollingTable("scroll", label, tableHead(columns), this.#body),
      h("p", { class: "more" }, this.#range, this.#previous, this.#next),
    );
  }

  /**
   * Replaces the records, and stays on the current page if it still exists.
   * @param {Item[]} items
   */
  show(items) {
    this.#items = items;
    this.turnTo(this.#page);
  }

  /** @param {number} page */
  turnTo(page) {
    const total = this.#items.length;
    const last = Math.max(0, Math.ceil(total / PAGE_SIZE) - 1);
    this.#page = Math.min(Math.max(page, 0), last);
    const start = this.#page * PAGE_SIZE;
    const shown = this.#items.slice(start, start + PAGE_SIZE);
    const rows = shown.map((item) => tableRow(this.#columns, item));
    // `fill` restores the focus by key, and several rows can link to one store.
    for (const [index, one] of rows.entries()) for (const link of one.querySelectorAll("a")) link.dataset.key += `:${index}`;
    fill(this.#body, rows);
    const range = `${number(start + 1)}–${number(start + shown.length)} of ${number(total)}`;
    // Unchanged text is not announced again.
    if (this.#range.textContent !== range) this.#range.textContent = range;
    this.#previous.setAttribute("aria-disabled", String(this.#page === 0));
    this.#next.setAttribute("aria-disabled", String(this.#page === last));
    this.#previous.hidden = this.#next.hidden = last === 0;
    this.element.hidden = total === 0;
  }
}
