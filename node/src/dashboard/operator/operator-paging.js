// @ts-check
// The button that appends the next page to the operator's list of rows.

import { ask } from "../api.js";
import { h } from "../dom.js";

/**
 * @param {string} path The list's path and query, without a cursor.
 * @param {number | null} next The cursor of the second page.
 * @param {(rows: object[]) => void} append
 * @returns {HTMLElement | null} Null if the list has only one page.
 */
export function moreRows(path, next, append) {
  if (next === null) return null;
  let isLoading = false;
  const status = h("span", { role: "status" });
  const button = h("button", { type: "button", class: "quiet", id: "row-more", onclick: load }, "Show more rows");

  async function load() {
    if (isLoading) return;
    isLoading = true;
    try {
      const page = await ask(`${path}&after=${next}`);
      append(page.rows);
      next = page.next;
      status.textContent = next === null ? "All rows are shown." : "";
      if (next === null) button.remove();
    } catch (error) {
      status.textContent = /** @type {Error} */ (error).message;
    } finally {
      isLoading = false;
    }
  }

  return h("p", { class: "more" }, button, " ", status);
}
