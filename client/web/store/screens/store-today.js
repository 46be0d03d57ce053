// @ts-check
// Today's counts: the rows that are most likely to be wrong, each with its reason.

import { countReasonText } from "../../shared/count-reasons.js";
import { h } from "../../shared/elements.js";
import { dateTime } from "../../shared/locale.js";
import { COUNT_LIST } from "../../shared/store-reasons.js";
import { rejectScan } from "../../shared/store-toast.js";
import { amount } from "../data/store-amounts.js";
import { hasRole } from "../data/store-api.js";
import { nameOf } from "../data/store-catalog.js";
import { isOnline } from "../data/store-connection.js";
import { changed, copy } from "../data/store-copy.js";
import { isOfToday, readCountList, readMissedCounts, todaysCounts } from "../data/store-count-list.js";
import { onHandWithUnsent } from "../data/store-unsent.js";
import { text } from "../messages/messages-today.js";
import { backLink, badge, button, emptyState, heading, itemName, linkButton, loading, moreButton, notice, userText } from "../store-dom.js";
import { openItem } from "../store-route.js";
import { countShelf } from "../tasks/store-tasks.js";

/** Whether the list has been asked for since the screen was opened. It must not change while somebody looks for its first item. */
let isRead = false;

const isBlind = () => copy.notes.isListBlind ?? true;

export function todayButton() {
  const count = todaysCounts()?.filter(({ isDone }) => !isDone).length;
  const target = { store: copy.store, tab: "count", filter: "today" };
  return linkButton(count ? text.titleWith({ count }) : text.title(), target, {
    class: count ? undefined : "s-secondary",
    "data-action": "today",
  });
}

/** @type {(note: "isListBlind" | "isStocktakeBlind", isOn: boolean) => HTMLElement} The device remembers the choice. */
export function blindSwitch(note, isOn) {
  function toggle() {
    copy.notes[note] = !isOn;
    changed("notes");
  }
  const attributes = { class: "s-secondary s-toggle", role: "switch", "aria-checked": String(isOn), "data-action": "blind" };
  return button(text.blind(), toggle, { ...attributes, "data-key": "blind" });
}

/** @type {(item: string, scanned?: number) => void} */
function countItem(item, scanned) {
  const row = copy.rows.get(item);
  if (row) countShelf(row, scanned, { reason: COUNT_LIST, isBlind: isBlind() });
}

/** @type {(row: NonNullable<ReturnType<typeof todaysCounts>>[number], mayCount: boolean) => HTMLElement} */
function entry({ itemId, reasons, isDone }, mayCount) {
  const onHand = !isBlind() && text.onHand({ qty: amount(onHandWithUnsent(itemId), itemId) });
  const details = [nameOf(itemId) !== itemId && itemId, onHand].filter(Boolean).join(" · ");
  const choice = button("", () => countItem(itemId), { class: "s-row s-choice", disabled: mayCount ? undefined : "" });
  choice.append(
    h(
      "div",
      {},
      h("span", { class: "s-label" }, itemName(itemId)),
      details ? h("small", {}, userText(details)) : null,
      !isDone &&
        h(
          "small",
          { class: "s-reason" },
          countReasonText(reasons[0], (qty) => amount(qty, itemId), isBlind()),
        ),
    ),
    isDone ? badge(text.counted(), "good") : "",
  );
  return h("li", { "data-key": itemId }, choice);
}

/** @type {import("../store-route.js").Screen} */
export const todayScreen = {
  deselect: () => (isRead = false),

  async refresh() {
    // A count that the device has missed may have begun the list, which must then stay.
    if (isOfToday()) await readMissedCounts();
    if (isRead && isOfToday()) return;
    if (await readCountList()) await readMissedCounts();
    isRead = true;
  },

  scan({ caller }, { itemId, qty, label, isByName }) {
    if (!hasRole(caller, "floor")) openItem({ itemId, qty, label });
    else if (todaysCounts()?.some((row) => row.itemId === itemId)) countItem(itemId, isByName ? undefined : qty);
    else rejectScan(text.notListed({ name: nameOf(itemId) }));
  },

  render({ caller, route }) {
    const [rows, back] = [todaysCounts(), backLink(text.back(), { store: route.store, tab: "count" })];
    if (!rows || !copy.counts)
      return [back, heading(text.title()), isRead && isOnline() ? emptyState(text.none(), text.later()) : loading()];
    const done = rows.filter(({ isDone }) => isDone).length;
    const entries = rows.slice(0, route.shown).map((row) => entry(row, hasRole(caller, "floor")));
    return [
      back,
      heading(text.title(), rows.length > 0 ? text.progress({ done, total: rows.length }) : undefined),
      !isOfToday() && notice(text.older({ time: dateTime(copy.counts.readAt) })),
      done === rows.length ? emptyState(text.nothingLeft(), text.tomorrow()) : h("p", { class: "s-hint" }, text.hint()),
      blindSwitch("isListBlind", isBlind()),
      rows.length > 0 &&
        h("div", { class: "s-card s-flush", "data-key": "rows" }, h("ul", { class: "s-rows", id: "store-today" }, entries)),
      moreButton(route, { hasMore: rows.length > route.shown }),
    ];
  },
};
