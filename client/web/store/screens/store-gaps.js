// @ts-check
// The scan of empty shelves. A scan only lists the item, and the answer from the back room books the count.

import { h } from "../../shared/elements.js";
import { REASONS } from "../../shared/store-reasons.js";
import { beep, notify, rejectScan } from "../../shared/store-toast.js";
import { amount } from "../data/store-amounts.js";
import { hasRole } from "../data/store-api.js";
import { isKit, nameOf } from "../data/store-catalog.js";
import { copy } from "../data/store-copy.js";
import { stopOf } from "../data/store-stops.js";
import { text } from "../messages/messages-shelves.js";
import { actions, backLink, button, emptyState, heading, itemLink, linkButton, loading, moreButton, notice } from "../store-dom.js";
import { openItem } from "../store-route.js";
import { stopWarning, withStop } from "../store-warnings.js";
import { addGap, gaps, mayBeRefilled, setGap } from "../tasks/store-gap-list.js";
import { enterRemainder, remainderOf, saveRemainder } from "../tasks/store-remainder.js";

export function gapsButton() {
  const count = gaps().length;
  return linkButton(
    count > 0 ? text.gapsToCheck({ count }) : text.scanGaps(),
    { store: copy.store, tab: "count", filter: "gaps" },
    { class: "s-secondary", "data-action": "gaps" },
  );
}

/** @param {import("../data/store-copy.js").Gap} gap */
function gapCard(gap) {
  const { itemId } = gap;
  const [name, { left, setAside }] = [nameOf(itemId), remainderOf(itemId)];
  const [close, reopen] = [() => setGap(itemId, null), () => addGap(gap)];
  /** @param {number} [found] */
  function answer(found) {
    const check = { remainder: remainderOf(itemId), reason: REASONS.EMPTY_SHELF, close, reopen };
    const warning = mayBeRefilled(gap, check.remainder.left) ? text.mayBeRefilled() : undefined;
    if (warning || found === undefined) enterRemainder(check, { value: found, warning });
    else saveRemainder(check, found);
  }
  function remove() {
    close();
    notify(text.removed({ name }), "good", reopen);
  }
  /** @type {(label: string, action: string, onClick: () => void, look?: string) => HTMLElement} */
  const control = (label, action, onClick, look = "s-secondary") =>
    button(label, onClick, { class: look, "data-action": action, "data-key": label, "aria-label": `${label}: ${name}` });
  return h(
    "li",
    { class: "s-card", "data-key": itemId },
    h("div", { class: "s-line" }, itemLink(copy.store, itemId), control(text.remove(), "gap-remove", remove, "s-secondary s-undo")),
    stopWarning(itemId),
    h("small", {}, text.inBackRoom({ qty: amount(left, itemId) }), setAside > 0 && ` ${text.leaveOut({ qty: amount(setAside, itemId) })}`),
    actions(
      control(text.none(), "gap-none", () => answer(0)),
      left > 0 && control(amount(left, itemId), "gap-all", () => answer(left)),
      control(text.otherAmount(), "gap-other", () => answer()),
    ),
  );
}

/** @type {import("../store-route.js").Screen} */
export const gapsScreen = {
  scan({ caller }, { itemId, qty, label }) {
    if (!hasRole(caller, "floor")) return openItem({ itemId, qty, label });
    const name = nameOf(itemId);
    if (isKit(itemId)) return rejectScan(text.isKit({ name }));
    if (!copy.rows.has(itemId)) return rejectScan(withStop(itemId, text.notCarried({ name })));
    const remainder = remainderOf(itemId);
    if (remainder.left === 0) setGap(itemId, null);
    else addGap(remainder);
    notify(withStop(itemId, (remainder.left === 0 ? text.agrees : text.listed)({ name })), stopOf(itemId) ? "bad" : "good");
    beep("good");
  },

  render({ caller, route }) {
    const all = gaps();
    const top = [
      backLink(text.back(), { store: route.store, tab: "count" }),
      heading(text.gaps(), all.length > 0 ? text.toCheck({ count: all.length }) : undefined),
    ];
    if (!hasRole(caller, "floor")) return [...top, notice(text.cannotCount())];
    // Without the orders, a count would drop their picked units.
    if (!copy.lists.orders) return [...top, loading()];
    if (all.length === 0) return [...top, emptyState(text.scanEach(), text.gapsHint())];
    return [
      ...top,
      h("p", { class: "s-hint" }, text.gapsHint()),
      h("ul", { class: "s-cards", id: "store-gaps" }, all.slice(0, route.shown).map(gapCard)),
      moreButton(route, { hasMore: all.length > route.shown }),
    ];
  },
};
