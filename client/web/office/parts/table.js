// @ts-check
// Lists of records: a table that loads page by page, and downloads as a workbook.

import { scrollingTable, tableHead, tableRow } from "../../shared/columns.js";
import { emptyState, userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { dateTime, number } from "../../shared/locale.js";
import { notify } from "../../shared/store-toast.js";
import { amount, decimalsOf, entryOf, loadItems, signed, unitOf } from "../data/catalog.js";
import { PAGE_SIZE, arrayOf } from "../data/client.js";
import { failureText } from "../data/failures.js";
import { text } from "../messages/messages-office.js";
import { downloadButton } from "./download.js";
import { action } from "./layout.js";
import { itemLink, storeCell } from "./links.js";

/** @typedef {import("../../shared/components.js").Child | undefined} Child */
/** @typedef {string | number | Date | null | undefined} Value */

/**
 * A column with only `show` is not downloaded, and one with `isHidden` is only downloaded.
 * @template T
 * @typedef {{ title: string, value?: (record: T) => Value, show?: (record: T) => Child | Child[], isNumber?: boolean,
 *   isHidden?: boolean }} Column
 */

/**
 * @template T
 * @typedef {object} List
 * @property {string} name Identifies the list in every language, and names its download.
 * @property {string} title
 * @property {import("../data/client.js").Source<T> | T[]} source
 * @property {(Column<T> | false)[]} columns
 * @property {(record: T) => (string | null | undefined)[]} [items] The items whose names and units the columns need.
 * @property {(records: T[]) => Promise<unknown>} [prepare] Reads whatever else the screen's columns need.
 * @property {string} [empty] What to say without records.
 * @property {string} [about] Explains the list.
 * @property {boolean} [isDownloadable] True by default.
 * @property {{ read: () => Promise<T[]>, columns: Column<T>[] } | false} [download] What to download in place of the list's own records.
 * @property {number} [pageSize]
 */

/** @param {Value} value */
const shown = (value) =>
  value instanceof Date
    ? h("time", { datetime: value.toISOString() }, dateTime(value.getTime()))
    : typeof value === "number"
      ? number(value)
      : value && userText(value);

/**
 * @template T
 * @param {(Column<T> | false)[]} all
 */
export function tableParts(all) {
  const visible = all.flatMap((column) => (column && !column.isHidden ? [column] : []));
  /** @type {import("../../shared/columns.js").Column<T>[]} */
  const columns = visible.map((column) => ({ ...column, cell: column.show ?? ((record) => shown(column.value?.(record))) }));
  return { head: tableHead(columns), row: (/** @type {T} */ record) => tableRow(columns, record) };
}

/** @type {(title: string, ...parts: Child[]) => HTMLElement} */
export const tableFrame = (title, ...parts) => scrollingTable("o-table", title, ...parts);

/**
 * Resolves once the first page is there.
 * @template T
 * @param {List<T>} list
 * @returns {Promise<HTMLElement>}
 */
export async function listCard(list) {
  const { name, title, columns, items, prepare, empty = text.nothingHere(), about, isDownloadable = true, pageSize = PAGE_SIZE } = list;
  const source = Array.isArray(list.source) ? arrayOf(list.source) : list.source;
  const [{ head, row }, body] = [tableParts(columns), h("tbody")];
  const [frame, none] = [tableFrame(title, head, body), emptyState("", empty)];
  const more = action("more", text.showMore(), () => extend().catch((error) => notify(failureText(error), "bad")));
  const download = isDownloadable ? downloadButton({ ...list, source }) : null;
  /** @type {string | number | null | undefined} */
  let cursor;
  async function extend() {
    more.disabled = true;
    try {
      const { records, next } = await source(cursor ?? undefined, pageSize);
      await Promise.all([items && loadItems(records.flatMap(items)), prepare?.(records)]);
      body.append(...records.map(row));
      cursor = next;
      const isEmpty = body.childElementCount === 0;
      [frame.hidden, none.hidden, more.hidden] = [isEmpty, !isEmpty || next !== null, next === null];
      more.textContent = records.length < pageSize ? text.searchFurther() : text.showMore();
      if (download) download.hidden = isEmpty;
    } finally {
      more.disabled = false;
    }
  }
  await extend();
  const top = h("div", { class: "o-card-top" }, h("div", {}, h("h2", {}, title), about && h("p", { class: "o-hint" }, about)), download);
  return h("section", { class: "o-card o-list", "data-list": name }, top, frame, none, more);
}

/**
 * An item's name on the screen. A download has its id and its unit too.
 * @template T
 * @param {(record: T) => string} itemOf
 * @param {(record: T) => string | undefined} [storeOf]
 * @returns {Column<T>[]}
 */
export const itemColumns = (itemOf, storeOf) => [
  { title: text.item(), show: (record) => itemLink(itemOf(record), storeOf?.(record)) },
  { title: text.itemId(), value: itemOf, isHidden: true },
  { title: text.name(), value: (record) => entryOf(itemOf(record))?.name, isHidden: true },
  { title: text.unit(), value: (record) => unitOf(itemOf(record))?.name, isHidden: true },
];

/**
 * @template T
 * @param {(record: T) => string} storeOf
 * @returns {Column<T>}
 */
export const storeColumn = (storeOf, title = text.store()) => ({ title, value: storeOf, show: (record) => storeCell(storeOf(record)) });

/**
 * A quantity in its item's unit.
 * @template {{ itemId: string }} T
 * @param {string} title
 * @param {(record: T) => number | null | undefined} qtyOf
 * @param {{ isChange?: boolean }} [options]
 * @returns {Column<T>}
 */
export const quantityColumn = (title, qtyOf, { isChange = false } = {}) => ({
  title,
  isNumber: true,
  value(record) {
    const qty = qtyOf(record);
    return typeof qty === "number" ? qty / 10 ** decimalsOf(record.itemId) : null;
  },
  show(record) {
    const qty = qtyOf(record);
    if (typeof qty !== "number") return null;
    const state = qty === 0 ? "quiet" : isChange ? qty > 0 && "good" : qty < 0 && "bad";
    return h("span", { "data-state": state }, (isChange ? signed : amount)(qty, record.itemId));
  },
});

/**
 * @template T
 * @param {string} title
 * @param {(record: T) => string | null | undefined} timeOf
 * @returns {Column<T>}
 */
export const timeColumn = (title, timeOf) => ({
  title,
  value(record) {
    const time = timeOf(record);
    return time ? new Date(time) : null;
  },
});
