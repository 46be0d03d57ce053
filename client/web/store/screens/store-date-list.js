// @ts-check
// Dates: the blocked lots to take off the shelves, and today's rows whose dates are worth checking.

import { h } from "../../shared/elements.js";
import { dateTime } from "../../shared/locale.js";
import { rejectScan } from "../../shared/store-toast.js";
import { amount } from "../data/store-amounts.js";
import { hasRole } from "../data/store-api.js";
import { nameOf } from "../data/store-catalog.js";
import { copy } from "../data/store-copy.js";
import { chainToday, lotBlocks, readDateList, taskOf, todaysDates } from "../data/store-dates.js";
import { leftOf } from "../data/store-lots.js";
import { onHandWithUnsent } from "../data/store-unsent.js";
import { text } from "../messages/messages-shelf-life.js";
import {
  backLink,
  badge,
  button,
  card,
  emptyState,
  heading,
  itemName,
  linkButton,
  loading,
  moreButton,
  notice,
  userText,
} from "../store-dom.js";
import { openItem } from "../store-route.js";
import { lotBadge, lotName } from "../store-warnings.js";
import { checkDates, clearLot, isOfTask } from "../tasks/store-lot-checks.js";
import { blockCards } from "./store-lists.js";

/** Whether the list has been asked for since the screen was opened. It must not change while somebody looks for its first item. */
let isRead = false;

const place = () => ({ store: copy.store, tab: "count", filter: "dates" });

/** A store whose goods have no dates does not need it. */
export function datesButton() {
  const count = lotBlocks().length + todaysDates().filter(({ isDone }) => !isDone).length;
  const attributes = { class: count ? undefined : "s-secondary", "data-action": "dates" };
  return count + copy.dates.dated.size > 0 && linkButton(count ? text.titleWith({ count }) : text.title(), place(), attributes);
}

/** @param {import("../store-route.js").Route} route A recall cannot wait until somebody opens the list. */
export function recallBanner({ tab, item, filter }) {
  const count = lotBlocks().filter((block) => taskOf(block)?.isRecall).length;
  if (count === 0 || item || filter === "dates" || tab === "blocked") return null;
  const open = linkButton(text.show(), place(), { class: "s-secondary", "data-action": "recalls" });
  return h("div", { class: "s-banner", "data-key": "recalls" }, h("p", {}, text.recallsWaiting({ count })), open);
}

/** @param {string} item */
const lotsOf = (item) => leftOf(copy.dates.lots.get(item) ?? [], onHandWithUnsent(item));

/** @param {string} item Null for an item without lots. */
export function lotsCard(item) {
  /** @param {import("../data/store-dates.js").RowLot} lot */
  function entry(lot) {
    const most = Math.min(lot.maxQty ?? 0, onHandWithUnsent(item));
    const bound = most > lot.qty && h("small", {}, text.atMost({ qty: amount(most, item) }));
    const name = h("div", {}, h("span", { class: "s-label" }, userText(lotName(lot)), lotBadge(item, lot)));
    return h("li", { class: "s-row" }, name, h("div", { class: "s-figure" }, h("b", {}, amount(lot.qty, item)), bound));
  }
  const entries = lotsOf(item).map(entry);
  if (entries.length === 0) return null;
  return card("lots", text.lots(), h("small", {}, text.estimated()), h("ul", { class: "s-rows", id: "store-lots" }, entries));
}

/** @type {(row: { itemId: string, isDone: boolean }, mayCheck: boolean) => HTMLElement} */
function rowEntry({ itemId, isDone }, mayCheck) {
  const [first] = lotsOf(itemId);
  const choice = button("", () => checkDates(itemId), { class: "s-row s-choice", disabled: mayCheck ? undefined : "" });
  const detail = first && !isDone && h("small", {}, userText(text.earliest({ lot: lotName(first) })), lotBadge(itemId, first));
  choice.append(h("div", {}, h("span", { class: "s-label" }, itemName(itemId)), detail), isDone ? badge(text.done(), "good") : "");
  return h("li", { "data-key": itemId }, choice);
}

/** @type {import("../store-route.js").Screen} */
export const datesScreen = {
  deselect: () => (isRead = false),

  async refresh() {
    if (!isRead) await readDateList();
    isRead = true;
  },

  scan({ caller }, scan) {
    const { itemId, qty, label } = scan;
    if (!hasRole(caller, "floor")) return openItem(scan);
    if (!copy.rows.has(itemId)) return rejectScan(text.notCarried({ name: nameOf(itemId) }));
    for (const block of lotBlocks()) {
      const task = taskOf(block);
      if (label && task?.itemId === itemId && isOfTask(task, label)) return clearLot(block, task, qty);
    }
    checkDates(itemId, label);
  },

  render(context) {
    const { caller, route } = context;
    const [rows, tasks, back] = [todaysDates(), lotBlocks(), backLink(text.back(), { store: route.store, tab: "count" })];
    if (copy.dates.readAt === 0) return [back, heading(text.title()), loading()];
    const done = rows.filter(({ isDone }) => isDone).length;
    const entries = rows.slice(0, route.shown).map((row) => rowEntry(row, hasRole(caller, "floor")));
    const cards = tasks.slice(0, route.shown).flatMap((block) => blockCards(context, block));
    return [
      back,
      heading(text.title(), rows.length > 0 ? text.progress({ done, total: rows.length }) : undefined),
      copy.dates.today !== chainToday() && notice(text.older({ time: dateTime(copy.dates.readAt) })),
      cards.length > 0 && h("ul", { class: "s-cards", id: "store-lot-tasks" }, cards),
      done < rows.length ? h("p", { class: "s-hint" }, text.hint()) : tasks.length === 0 && emptyState(text.nothingLeft(), text.scanAny()),
      rows.length > 0 &&
        h("div", { class: "s-card s-flush", "data-key": "rows" }, h("ul", { class: "s-rows", id: "store-dates" }, entries)),
      moreButton(route, { hasMore: Math.max(rows.length, tasks.length) > route.shown }),
    ];
  },
};
