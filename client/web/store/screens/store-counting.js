// @ts-check
// Counting in a stocktake. What is scanned and keyed for an item in one go is one tally, which is saved at every change.

import { h } from "../../shared/elements.js";
import { NOTHING, totalOf } from "../../shared/quantity.js";
import { beep, hideToast, notify, rejectScan } from "../../shared/store-toast.js";
import { amount } from "../data/store-amounts.js";
import { hasRole, listStocktakeLines, recover } from "../data/store-api.js";
import { isKit, nameOf } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { changed, copy, putStocktakeLines, redraw, refreshScreen } from "../data/store-copy.js";
import { stocktakeLines } from "../data/store-records.js";
import { randomId } from "../data/store-write.js";
import { text } from "../messages/messages-counting.js";
import { backLink, badge, button, card, emptyState, heading, linkButton, loading, moreButton, userText } from "../store-dom.js";
import { openItem } from "../store-route.js";
import { stopWarning, withStop } from "../store-warnings.js";
import { ownStatus, reportStatus } from "../tasks/store-counters.js";
import { quantityPad, withScan } from "../tasks/store-quantity.js";
import { questionAbout } from "../tasks/store-questions.js";
import {
  PLACES,
  difference,
  findStocktake,
  isBlind,
  isInCategory,
  placeName,
  saveTally,
  stocktakeName,
  total,
} from "../tasks/store-stocktaking.js";
import { countedText, finishButton, reviewScreen, scopeNote } from "./store-stocktakes.js";
import { blindSwitch } from "./store-today.js";

/** @typedef {import("../data/store-copy.js").ItemTally} ItemTally */
/** @typedef {import("../data/store-api.js").Stocktake} Stocktake */
/** @typedef {import("../../shared/quantity.js").Quantity} Quantity */

/** Bounds what a counting phone reads of other phones' tallies, unless the stocktake has a list of items. */
const MAX_PREFETCHED_LINES = 1000;
/** Every scan refreshes the screen, so after reading the lines a phone pauses this long for each of them. */
const PAUSE_PER_LINE_MS = 60;

/** @type {Map<string, number>} When each stocktake's lines may be read again. */
const linesDueAt = new Map();

/** @type {ItemTally | null} The tally of the item that was scanned last. Coming back to an item later starts another, which adds up. */
let current = null;
/** How the units of that tally add up. */
let quantity = NOTHING;

function deselect() {
  current = null;
  redraw();
}

/** @type {(stocktakeId: string, itemId: string, occurredAt: string) => void} Begins a tally, which its first revision saves. */
function select(stocktakeId, itemId, occurredAt) {
  current = { stocktakeId, itemId, tallyId: randomId(), qty: 0, place: copy.notes.place, occurredAt, revision: -1 };
  quantity = NOTHING;
}

/** @param {Partial<ItemTally>} change */
function revise(change) {
  if (!current) return;
  current = { ...current, ...change, revision: current.revision + 1 };
  const stocktake = findStocktake(current.stocktakeId);
  if (stocktake) reportStatus(stocktake, "COUNTING");
  saveTally(current);
}

/**
 * A new number says what is on the shelf now, so it dates the tally anew. A correction of its digits keeps the time.
 * @type {(next: Quantity, isNewNumber?: boolean) => void}
 */
function setQuantity(next, isNewNumber = false) {
  quantity = next;
  revise({ qty: totalOf(next), ...(isNewNumber ? { occurredAt: now() } : {}) });
}

function remove() {
  if (!current) return;
  const removed = current;
  const undo = removed.revision < 0 ? undefined : () => saveTally({ ...removed, tallyId: randomId(), revision: 0 });
  notify(text.removed({ tally: amount(removed.qty, removed.itemId), name: nameOf(removed.itemId) }), "good", undo);
  revise({ withdrawn: true });
  deselect();
}

function showTally() {
  redraw();
  hideToast();
  // Below the camera's picture, the keypad may not fit on the screen.
  requestAnimationFrame(() => document.getElementById("store-tally")?.scrollIntoView({ block: "nearest" }));
  beep("good");
}

/** @param {string} place */
function moveTo(place) {
  copy.notes.place = place;
  changed("notes");
  deselect();
}

/**
 * Keyed by the tally, so that a touch that began before a scan cannot end on the next item's keypad.
 * @type {(tally: ItemTally, isHidden: boolean) => HTMLElement}
 */
function tallyCard(tally, isHidden) {
  const line = stocktakeLines(tally.stocktakeId).get(tally.itemId) ?? { itemId: tally.itemId, tallies: [tally] };
  const others = line.tallies.filter(({ tallyId }) => tallyId !== tally.tallyId);
  const { expected, change, isLarge } = difference(line);
  const earlier = others
    .map(
      ({ qty, place, by }) => `${amount(qty, tally.itemId)} (${[place && placeName(place).toLowerCase(), by].filter(Boolean).join(", ")})`,
    )
    .join(" + ");
  // While units are scanned one by one, the count is always short at first.
  const isSuspect = isLarge && (change > 0 || quantity.source === "stated");
  const warning = isHidden
    ? questionAbout(tally.itemId, false)({ kind: "count", qty: total(line), isBlind: true })
    : isSuspect && text.recordsHave({ amount: amount(expected, tally.itemId) });
  const note = [
    others.length > 0 ? userText(text.alreadyCounted({ earlier, total: amount(total(line), tally.itemId) })) : text.scanAgain(),
    " ",
    warning ? badge(warning, "bad") : null,
  ];
  return h(
    "section",
    { class: "s-card s-tally", id: "store-tally", "data-key": tally.tallyId, "aria-label": text.beingCounted() },
    stopWarning(tally.itemId),
    quantityPad(tally.itemId, quantity, { onChange: setQuantity, onRemove: remove, note }),
  );
}

/**
 * Reads other phones' tallies, and the stocktake's list of items if it has one, so that both are at hand without a connection.
 * @param {Stocktake} stocktake
 */
async function prefetchLines({ stocktakeId, scopeItems }) {
  const startedAt = performance.now();
  const pauseMs = (linesDueAt.get(stocktakeId) ?? 0) - startedAt;
  if (pauseMs > 0) return refreshScreen(pauseMs);
  const reading = scopeItems
    ? listStocktakeLines(stocktakeId, {}, Infinity)
    : listStocktakeLines(stocktakeId, { filter: "counted" }, MAX_PREFETCHED_LINES);
  const read = await reading.catch(recover([400, 404], null));
  if (!read) return;
  linesDueAt.set(stocktakeId, performance.now() + PAUSE_PER_LINE_MS * read.items.length);
  putStocktakeLines(stocktakeId, read.items, read.hasMore ? [] : (copy.tallies[stocktakeId]?.keys() ?? []), startedAt);
  if (!scopeItems) return;
  // The list never changes, but a read misses an item that is counted between two of its pages.
  const scope = (copy.scopes[stocktakeId] ??= new Map());
  for (const { itemId, name } of read.items) scope.set(itemId, name || nameOf(itemId));
  changed("scopes");
}

/**
 * Where the device cannot tell, the cluster checks the tally. It lists an uncounted item only if the store has a row for it.
 * @type {(stocktake: Stocktake, itemId: string) => boolean}
 */
function isOutOfScope({ stocktakeId, prefix = "", scopeItems = 0, category }, itemId) {
  const scope = copy.scopes[stocktakeId];
  if (category) return !scope?.has(itemId) && !isInCategory(itemId, category);
  if (!scope) return !itemId.startsWith(prefix);
  return !scope.has(itemId) && (scope.size >= scopeItems || copy.rows.has(itemId));
}

/** @type {(stocktake: Stocktake, itemId: string) => string | false} Why an item cannot be counted here. */
function rejection(stocktake, itemId) {
  const [name, { category }] = [nameOf(itemId), stocktake];
  if (isKit(itemId)) return text.isKit({ name });
  return isOutOfScope(stocktake, itemId) && (category ? text.otherCategory({ name, category }) : text.outOfScope({ name }));
}

/**
 * The names of the items to count, by id. A stocktake that was started offline has no list from the cluster yet.
 * @type {(stocktake: Stocktake) => Map<string, string> | undefined}
 */
function scopeOf({ stocktakeId, category }) {
  if (copy.scopes[stocktakeId] || !category) return copy.scopes[stocktakeId];
  return new Map([...copy.rows.keys()].filter((item) => isInCategory(item, category)).map((item) => [item, nameOf(item)]));
}

/** @type {(context: import("../store-route.js").Context, stocktake: Stocktake) => HTMLElement} */
function stillToCount({ route }, stocktake) {
  const [scope, lines] = [scopeOf(stocktake), stocktakeLines(route.stocktake)];
  if (!scope) return card("uncounted", text.stillToCount(), loading());
  const left = [...scope].filter(([itemId]) => !lines.get(itemId)?.tallies.length).sort(([, a], [, b]) => a.localeCompare(b));
  if (left.length === 0) return card("uncounted", text.allCounted());
  const entries = left.slice(0, route.shown).map(([itemId, name]) => {
    function countAsZero() {
      select(route.stocktake, itemId, now());
      setQuantity(NOTHING);
      showTally();
    }
    const choice = button("", countAsZero, { class: "s-row s-choice" });
    choice.append(
      h("div", {}, h("span", { class: "s-label" }, userText(name)), h("small", {}, userText(itemId))),
      badge(text.countAsZero()),
    );
    return h("li", { "data-key": itemId }, choice);
  });
  const hint = h("small", {}, text.countAsZeroHint());
  return card(
    "uncounted",
    text.leftToCount({ count: left.length }),
    hint,
    h("ul", { class: "s-rows", id: "store-uncounted" }, entries),
    moreButton(route, { hasMore: left.length > route.shown }),
  );
}

/** @param {import("../store-route.js").Context} context */
const mayCount = ({ caller, route }) => findStocktake(route.stocktake)?.status === "OPEN" && hasRole(caller, "floor");

/** @type {import("../store-route.js").Screen} */
export const countingScreen = {
  deselect,
  follows: ({ stocktakes }) => stocktakes,
  followsSlowly: ({ items }) => current !== null && items.includes(current.itemId),

  async refresh(context) {
    const [{ stocktake: stocktakeId }, itemId, startedAt] = [context.route, current?.itemId, performance.now()];
    // After a link or a reload, only this read may reveal that the stocktake is open.
    if (!mayCount(context)) await reviewScreen.refresh?.(context);
    const stocktake = findStocktake(stocktakeId);
    if (!stocktake || !mayCount(context)) return;
    // Colleagues must know of this phone before it goes out of range.
    if (!ownStatus(stocktake)) reportStatus(stocktake, "COUNTING");
    const line = itemId && listStocktakeLines(stocktakeId, { itemId }, 1).catch(recover([400, 404], null));
    const [read] = await Promise.all([line, prefetchLines(stocktake)]);
    if (itemId && read) putStocktakeLines(stocktakeId, read.items, [itemId], startedAt);
  },

  selection(context) {
    const [tally, before] = [current, quantity];
    if (!tally || !mayCount(context)) return null;
    const restore = () => {
      quantity = before;
      // Goods that were not weighed yet must not stay counted as 0.
      revise({ qty: tally.qty, occurredAt: tally.occurredAt, withdrawn: tally.revision < 0 || undefined });
      if (tally.revision < 0) select(tally.stocktakeId, tally.itemId, tally.occurredAt);
    };
    return { itemId: tally.itemId, quantity, set: (next) => setQuantity(next, true), restore };
  },

  scan(context, { itemId, qty, at, label }) {
    const { stocktake: stocktakeId } = context.route;
    const stocktake = findStocktake(stocktakeId);
    if (!stocktake || !mayCount(context)) {
      // Whoever is still counting must notice that a colleague has posted the stocktake.
      if (current) rejectScan(text.hasEnded({ name: nameOf(itemId) }));
      return openItem({ itemId, qty, label });
    }
    const problem = rejection(stocktake, itemId);
    if (problem) {
      deselect();
      return rejectScan(withStop(itemId, problem));
    }
    const skipped = current && current.itemId !== itemId && current.revision < 0 && current.itemId;
    if (current?.itemId !== itemId) select(stocktakeId, itemId, at);
    const isNextShelf = quantity.source === "stated";
    quantity = withScan(quantity, { itemId, qty });
    // Goods that have to be weighed are not counted until their weight is entered.
    if (totalOf(quantity) > 0) setQuantity(quantity, isNextShelf);
    showTally();
    if (skipped) rejectScan(text.notWeighed({ name: nameOf(skipped) }));
  },

  render(context) {
    const { store, stocktake: stocktakeId } = context.route;
    const stocktake = findStocktake(stocktakeId);
    if (!stocktake || !mayCount(context)) return reviewScreen.render(context);
    const places = Object.entries(PLACES).map(([place, name]) =>
      button(name, () => moveTo(place), { "data-place": place, "aria-pressed": String(place === copy.notes.place) }),
    );
    const review = linkButton(
      text.review(),
      { store, tab: "count", stocktake: stocktakeId, filter: "review" },
      { class: "s-secondary", "data-open": "review" },
    );
    return [
      backLink(text.stocktakes(), { store, tab: "count" }),
      heading(userText(stocktakeName(stocktake)), countedText(stocktake)),
      scopeNote(stocktake),
      h("div", { class: "s-toolbar" }, h("div", { class: "s-switch", role: "group", "aria-label": text.where() }, places), review),
      current ? tallyCard(current, isBlind(stocktake)) : emptyState(text.scanItem(), text.scanHint()),
      stocktake.scopeItems || stocktake.category ? stillToCount(context, stocktake) : null,
      !stocktake.blind && blindSwitch("isStocktakeBlind", isBlind(stocktake)),
      finishButton(stocktake),
    ];
  },
};
