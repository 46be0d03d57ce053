// @ts-check
// The panel of what needs an operator's attention: a number for each list of `operator-worklists.js`, which opens that list.

import { ask } from "../api.js";
import { byId, count, failure, fill, h, note, number } from "../dom.js";
import { PagedTable } from "./operator-table.js";
import { WORKLISTS } from "./operator-worklists.js";

/** @typedef {keyof typeof WORKLISTS} ListName */

/** The interval between refreshes. It is long because the node scans all rows for the oversold ones. */
const REFRESH_MS = 60_000;
/** The time limit of one request, which allows for such a scan. */
const TIMEOUT_MS = 30_000;
/** The records that are read and sorted until the operator asks for more. */
const BATCH = 1000;
/** The most requests for one batch. A filtered page can be short or empty and still have a cursor. */
const REQUESTS_PER_BATCH = 25;
const AGES_DAYS = [1, 3, 7, 14, 30];
const DAY_MS = 86_400_000;

/** @type {Map<string, Pick<ListView<never>, "button" | "element" | "setOpen" | "refresh">>} */
const views = new Map();

export function startAttention() {
  for (const [name, list] of Object.entries(WORKLISTS)) {
    views.set(name, new ListView(name, /** @type {import("./operator-worklists.js").Worklist<unknown>} */ (list)));
  }
  const all = [...views.values()];
  let refreshedAt = -Infinity;
  const refresh = () => {
    refreshedAt = performance.now();
    for (const view of all) void view.refresh();
  };
  const refreshIfStale = () => document.hidden || performance.now() - refreshedAt < REFRESH_MS || refresh();
  const head = h(
    "div",
    { class: "head" },
    h("h2", { id: "attention-title" }, "Needs attention"),
    h("button", { type: "button", class: "quiet", id: "attention-refresh", onclick: refresh }, "Refresh"),
  );
  const buttons = h(
    "div",
    { class: "counters" },
    all.map((view) => view.button),
  );
  byId("figures")?.after(
    h(
      "section",
      { class: "panel", id: "attention", "aria-labelledby": "attention-title" },
      head,
      buttons,
      all.map((view) => view.element),
    ),
  );
  setInterval(refreshIfStale, 1000);
  refreshIfStale();
}

/**
 * Opens a list from a number in another panel.
 * @param {ListName} name
 */
export function openList(name) {
  openOnly(name);
  byId("attention")?.scrollIntoView();
  views.get(name)?.button.focus({ preventScroll: true });
}

/** @param {string | null} name */
function openOnly(name) {
  for (const [other, view] of views) view.setOpen(other === name);
}

/**
 * Reads the first `batches` of a list, and sorts them.
 * @template Item
 * @param {import("./operator-worklists.js").Worklist<Item>} list
 * @param {number} batches
 * @param {number} minAgeDays
 * @returns {Promise<{ items: Item[], isComplete: boolean }>}
 */
async function read(list, batches, minAgeDays) {
  if (list.modelVersion && (await ask("/cluster")).modelVersion < list.modelVersion) return { items: [], isComplete: true };
  // A local read also works without a leader.
  const query = new URLSearchParams({ ...list.query(), limit: String(BATCH), consistency: "local" });
  if (list.ageParameter && minAgeDays > 0) query.set(list.ageParameter, new Date(Date.now() - minAgeDays * DAY_MS).toISOString());
  /** @type {Item[]} */
  const items = [];
  let isComplete = false;
  for (let left = batches * REQUESTS_PER_BATCH; left > 0 && !isComplete && items.length < batches * BATCH; left--) {
    const page = await ask(`${list.path}?${query}`, { patienceMs: TIMEOUT_MS });
    items.push(...page[list.field]);
    isComplete = page.next === null;
    query.set("after", page.next);
  }
  return { items: items.sort((a, b) => list.rank(a) - list.rank(b)), isComplete };
}

/** @template Item */
class ListView {
  #list;
  #table;
  #batches = 1;
  #minAgeDays = 0;
  /** Identifies the latest read. The response to an earlier one is dropped. */
  #turn = 0;
  #total = h("b", {}, "…");
  #scope = h("small");
  #message = h("div", { class: "message" });

  /**
   * @param {string} name
   * @param {import("./operator-worklists.js").Worklist<Item>} list
   */
  constructor(name, list) {
    this.#list = list;
    this.#table = new PagedTable(list.title, list.columns);
    const id = `attention-${name}`;
    const head = h("div", { class: "controls" }, h("p", { class: "hint" }, list.hint), list.ageParameter ? this.#ageFilter() : null);
    /** @type {HTMLElement} */
    this.element = h("div", { id, class: "worklist", hidden: true }, head, this.#table.element, this.#message);
    const onclick = () => openOnly(this.element.hidden ? name : null);
    /** @type {HTMLElement} */
    this.button = h(
      "button",
      { type: "button", class: "counter", "aria-controls": id, "aria-expanded": "false", onclick },
      h("span", {}, list.title, this.#scope),
      " ",
      this.#total,
    );
  }

  #ageFilter() {
    const options = AGES_DAYS.map((days) => h("option", { value: days }, count(days, "day", "days")));
    /** @param {Event} event */
    const onchange = (event) => {
      this.#minAgeDays = Number(/** @type {HTMLSelectElement} */ (event.target).value);
      this.#table.show([]);
      void this.refresh();
    };
    return h("label", {}, "Waiting for at least", h("select", { onchange }, h("option", { value: 0 }, "any time"), options));
  }

  /** @param {boolean} isOpen */
  setOpen(isOpen) {
    this.element.hidden = !isOpen;
    this.button.setAttribute("aria-expanded", String(isOpen));
    if (isOpen) {
      fill(this.#message, h("p", { class: "more" }, "Loading…"));
      void this.refresh();
    } else {
      this.#batches = 1;
      this.#table.show([]);
    }
  }

  async refresh() {
    const turn = ++this.#turn;
    const result = await read(this.#list, this.#batches, this.#minAgeDays).catch((/** @type {Error} */ error) => error);
    if (turn !== this.#turn) return;
    this.#scope.textContent = this.#minAgeDays > 0 ? `, ${count(this.#minAgeDays, "day", "days")} or more` : "";
    if (result instanceof Error) {
      this.#total.textContent = "unknown";
      this.button.dataset.state = "unknown";
      this.#table.show([]);
      fill(this.#message, failure(result));
      return;
    }
    const { items, isComplete } = result;
    this.#total.textContent = `${number(items.length)}${isComplete ? "" : "+"}`;
    this.button.dataset.state = items.length > 0 ? "warn" : "good";
    if (this.element.hidden) return;
    this.#table.show(items);
    if (!isComplete) fill(this.#message, this.#readMore(items.length));
    else fill(this.#message, items.length === 0 ? note(this.#list.empty, "") : null);
  }

  /** @param {number} total */
  #readMore(total) {
    const onclick = () => {
      this.#batches *= 2;
      // This button disappears with the last batch.
      this.button.focus({ preventScroll: true });
      void this.refresh();
    };
    const button = h("button", { type: "button", class: "quiet", "data-key": "read-more", onclick }, "Read more");
    return h("p", { class: "more" }, `Only the first ${number(total)} that the node found are sorted here. `, button);
  }
}
