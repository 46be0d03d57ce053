// @ts-check
// The list component: a table that loads page by page, with search, filters, days, sorting and a download. The URL keeps the criteria.

import { emptyState } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { rememberFilters } from "../app/router.js";
import { PAGE_SIZE } from "../data/client.js";
import { failureText } from "../data/failures.js";
import { text } from "../messages/messages-office-lists.js";
import { action, hint } from "../parts/layout.js";
import { tableFrame, tableParts } from "../parts/table.js";
import { downloadButton } from "./download.js";
import { listToolbar, sortingHead } from "./list-controls.js";
import { criteriaOf, parametersOf } from "./list-criteria.js";
import { select } from "./list-selection.js";

/** A list of up to this many rows needs no search field. */
const SHORT_LIST_ROWS = 10;

/**
 * @template T
 * @typedef {object} List
 * @property {string} name Identifies the list in every language, and names its download.
 * @property {string} title
 * @property {import("../data/sources.js").Source<T> | T[]} source
 * @property {T[]} [totals] Rows that end the table and its download, whatever the search and the order.
 * @property {(import("../parts/table.js").Column<T> | false)[]} columns
 * @property {(record: T) => (string | null | undefined)[]} [items] The items whose names and units the columns need.
 * @property {(records: T[]) => Promise<unknown>} [prepare] Reads whatever else the columns show.
 * @property {import("../../shared/components.js").Child[]} [filters] The screen's own fields. The first is always in view.
 * @property {HTMLElement[]} [actions] Buttons for the ticked rows, which stay in view while the list scrolls.
 * @property {string} [empty] What to say without records.
 * @property {string} [about] Explains the list.
 * @property {boolean} [isPlain] Leaves out search and sorting, as for an excerpt of another list.
 * @property {boolean} [isDownloadable] True by default.
 * @property {string | false} [baselinesOf] The store whose rows these are, for a download that can be edited and uploaded.
 * @property {() => string[]} [subject] What the download's name says besides `name`, such as its store and days. By default it is today.
 * @property {number} [pageSize]
 */

/**
 * Resolves once the first page is there. The element gets the event `list-change` whenever its rows change.
 * @template T
 * @param {List<T>} list
 * @returns {Promise<HTMLElement>}
 */
export async function listCard(list) {
  const { name, title, about, empty = text.nothingHere(), isDownloadable = true, pageSize = PAGE_SIZE } = list;
  const path = location.pathname;
  let criteria = criteriaOf(name, new URLSearchParams(location.search));
  /** @type {import("./list-selection.js").Selection<T> | null} Null until the records of the current criteria are shown. */
  let selection = null;

  const toolbar = listToolbar(list, criteria, change);
  const head = sortingHead(list, change);
  const rowOf = rowCache(list);
  const body = h("tbody");
  const frame = tableFrame(title, head.element, body, list.totals && h("tfoot", {}, list.totals.map(rowOf)));
  const none = h("div");
  const status = h("p", { class: "o-hint o-list-status", role: "status" });
  const more = action("more", text.showMore(), update);
  const download = downloadButton(list, () => selection);
  const heading = h("div", {}, h("h2", {}, title), status);
  const actions = list.actions && h("div", { class: "o-actions o-list-actions" }, list.actions);
  const top = h("div", { class: "o-list-top" }, heading, toolbar, isDownloadable && download, actions);
  const card = h("section", { class: "o-card o-list", "data-list": name }, top, about && hint(about), frame, none, more);

  /** @type {(message: string, isBad?: boolean) => void} */
  function say(message, isBad = false) {
    status.textContent = message;
    status.dataset.state = isBad ? "bad" : "quiet";
  }

  /** @param {Partial<import("./list-criteria.js").Criteria>} changes */
  function change(changes) {
    const changed = { ...criteria, ...changes };
    if (JSON.stringify(changed) === JSON.stringify(criteria) || location.pathname !== path) return;
    criteria = changed;
    selection = null;
    rememberFilters(parametersOf(name, criteria));
    update();
  }

  async function update() {
    const wanted = criteria;
    card.setAttribute("aria-busy", "true");
    more.disabled = true;
    await extend().catch((error) => wanted === criteria && fail(error));
    if (wanted !== criteria) return;
    card.removeAttribute("aria-busy");
    more.disabled = false;
  }

  /** @param {unknown} error The rows may belong to other criteria, so they go, and the next try starts again. */
  function fail(error) {
    selection = null;
    say(failureText(error), true);
    for (const element of [frame, none, download]) element.hidden = true;
    Object.assign(more, { hidden: false, textContent: text.tryAgain() });
  }

  async function extend() {
    const wanted = criteria;
    /** @param {number} count */
    function onProgress(count) {
      if (wanted !== criteria || location.pathname !== path) throw new Error(text.readingStopped());
      if (card.hasAttribute("aria-busy")) say(text.readingRows({ count }));
    }
    const current = selection ?? (await select(list, wanted, onProgress));
    const page = await current.next(pageSize);
    await list.prepare?.(page.records);
    if (wanted !== criteria) return;
    if (!selection) body.replaceChildren();
    selection = current;
    body.append(...page.records.map(rowOf));
    head.mark(current.warning ? 0 : wanted.sort);
    summarise(page, current.warning);
    card.dispatchEvent(new Event("list-change"));
  }

  /** @type {(page: { records: T[], hasMore: boolean, total?: number }, warning?: string) => void} */
  function summarise({ records, hasMore, total }, warning) {
    const count = body.childElementCount;
    const isNarrowed = Boolean(criteria.q || criteria.from || criteria.to);
    const isPartial = hasMore && records.length < pageSize && (isNarrowed || records.length === 0);
    if (!list.isPlain && (list.filters || isNarrowed || hasMore || count > SHORT_LIST_ROWS)) toolbar.hidden = false;
    for (const element of [frame, download]) element.hidden = count === 0;
    none.hidden = count > 0 || hasMore;
    none.replaceChildren(emptyState("", isNarrowed ? text.noMatches() : empty));
    Object.assign(more, { hidden: !hasMore, textContent: isPartial ? text.searchFurther() : text.showMore() });
    if (warning) say(warning, true);
    else if (isPartial) say(text.searchedPart({ count }));
    else if (toolbar.hidden || count === 0) say("");
    else if (total === undefined) say(text.firstRows({ count }));
    else say(hasMore ? text.rowsOf({ count, total }) : text.rows({ count }));
  }

  toolbar.hidden = true;
  await extend();
  return card;
}

/**
 * A record keeps its row when the list is sorted or searched, and with it what was ticked or typed there.
 * @type {<T>(list: List<T>) => (record: T) => HTMLElement}
 */
function rowCache({ columns, source }) {
  const { row } = tableParts(columns);
  if (!Array.isArray(source)) return row;
  const rows = new Map();
  return (record) => rows.get(record) ?? rows.set(record, row(record)).get(record);
}
