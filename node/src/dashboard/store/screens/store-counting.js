// @ts-check
// Counting in a stocktake: each scan adds its units, and the keypad replaces them with a number. Both are saved at once.

import { h, number } from "./dom.js";
import { amount, decimalsOf, times, toWhole } from "./store-amounts.js";
import { hasRole, listStocktakeLines, recover } from "./store-api.js";
import { isKit, matchInCopy, nameOf } from "./store-catalog.js";
import { now } from "./store-clock.js";
import { changed, copy, putStocktakeLines, redraw, refreshScreen } from "./store-copy.js";
import { backLink, badge, button, card, emptyState, heading, itemName, linkButton, loading, moreButton, userText } from "./store-dom.js";
import { pollList } from "./store-poll.js";
import { stocktakeLines } from "./store-records.js";
import { address, navigate } from "./store-route.js";
import { countedText, findStocktake, reviewScreen } from "./store-stocktakes.js";
import { PLACES, difference, placeName, saveTally, stocktakeName, total } from "./store-stocktaking.js";
import { beep, hideToast, notify, rejectScan } from "./store-toast.js";
import { randomId } from "./store-write.js";

/** @typedef {import("./store-copy.js").ItemTally} ItemTally */
/** @typedef {import("./store-api.js").Stocktake} Stocktake */

/** No shelf holds a million units, and the cluster refuses a tally that is far larger. */
const MAX_DIGITS = 6;
/** A longer number from a keyboard is more likely an item's code than a quantity. */
const TYPED_QUANTITY = /^\d{1,4}([.,]\d+)?$/;
/** Bounds what a counting phone reads of other phones' tallies, unless the stocktake has a list of items. */
const MAX_PREFETCHED_LINES = 1000;
/** Every scan refreshes the screen, so after reading the lines a phone pauses this long for each of them. */
const PAUSE_PER_LINE_MS = 60;

/** @type {Map<string, number>} When each stocktake's lines may be read again. */
const linesDueAt = new Map();

/** @type {ItemTally | null} The tally of the item that was scanned last. Coming back to an item later starts another, which adds up. */
let current = null;
/** The digits entered since that scan. */
let typed = "";

function deselect() {
  [current, typed] = [null, ""];
  redraw();
}

/** @param {Partial<ItemTally>} change */
function revise(change) {
  if (!current) return;
  current = { ...current, ...change, revision: current.revision + 1 };
  saveTally(current);
}

/**
 * A new number says what is on the shelf now, so it dates the tally anew. A correction of its digits keeps the time.
 * @type {(digits: string, isNew?: boolean) => void}
 */
function type(digits, isNew = false) {
  typed = String(Number(digits.slice(0, MAX_DIGITS + decimalsOf(current?.itemId ?? ""))));
  revise({ qty: Number(typed), ...(isNew ? { occurredAt: now() } : {}) });
}

function remove() {
  if (!current) return;
  notify(`Removed ${times(current.qty, current.itemId)} ${nameOf(current.itemId)}.`, "good");
  revise({ withdrawn: true });
  deselect();
}

/** @param {string} place */
function moveTo(place) {
  copy.notes.place = place;
  changed("notes");
  deselect();
}

/**
 * Keyed by the tally, so that a touch that began before a scan cannot end on the next item's keypad.
 * @param {ItemTally} tally
 */
function tallyCard(tally) {
  const line = stocktakeLines(tally.stocktakeId).get(tally.itemId) ?? { itemId: tally.itemId, tallies: [tally] };
  const others = line.tallies.filter(({ tallyId }) => tallyId !== tally.tallyId);
  const { expected, change, isLarge } = difference(line);
  const earlier = others.map(({ qty, place, by }) => `${amount(qty, tally.itemId)} (${[place && placeName(place).toLowerCase(), by].filter(Boolean).join(", ")})`).join(" + ");
  const digit = (/** @type {string} */ key) => button(key, () => type(typed + key, typed === ""), { class: "s-secondary", "data-digit": key });
  const keys = [
    ..."123456789".split("").map(digit),
    button("Remove", remove, { class: "s-secondary s-key-word", "data-action": "withdraw" }),
    digit("0"),
    button("⌫", () => type(String(tally.qty).slice(0, -1)), { class: "s-secondary", "aria-label": "Delete the last digit" }),
  ];
  // While units are scanned one by one, the count is always short at first.
  const isSuspect = isLarge && (change > 0 || typed !== "");
  return h(
    "section",
    { class: "s-card s-tally", id: "store-tally", "data-key": tally.tallyId, "aria-label": "Item being counted" },
    h("div", { class: "s-tally-top", role: "status" }, h("h3", {}, itemName(tally.itemId)), h("b", {}, amount(tally.qty, tally.itemId))),
    h("small", {}, others.length > 0 ? userText(`Already counted: ${earlier}. Together ${amount(total(line), tally.itemId)}. `) : "Scan again to add, or enter the number. ", isSuspect && badge(`The records have ${amount(expected, tally.itemId)}`, "bad")),
    h("div", { class: "s-keypad" }, keys),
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
  const reading = scopeItems ? listStocktakeLines(stocktakeId, {}, Infinity) : listStocktakeLines(stocktakeId, { filter: "counted" }, MAX_PREFETCHED_LINES);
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
function isOutOfScope({ stocktakeId, prefix = "", scopeItems = 0 }, itemId) {
  const scope = copy.scopes[stocktakeId];
  if (!scope) return !itemId.startsWith(prefix);
  return !scope.has(itemId) && (scope.size >= scopeItems || copy.rows.has(itemId));
}

/** @param {import("./store-route.js").Context} context */
function stillToCount(context) {
  const { route } = context;
  const [scope, lines] = [copy.scopes[route.stocktake], stocktakeLines(route.stocktake)];
  if (!scope) return card("uncounted", "Still to count", loading());
  const left = [...scope].filter(([itemId]) => !lines.get(itemId)?.tallies.length).sort(([, a], [, b]) => a.localeCompare(b));
  if (left.length === 0) return card("uncounted", "Every item is counted");
  const entries = left.slice(0, route.shown).map(([itemId, name]) => {
    const choice = button("", () => countingScreen.scan?.(context, { itemId, qty: 0, at: now() }), { class: "s-row s-choice" });
    choice.append(h("div", {}, h("span", { class: "s-label" }, userText(name)), h("small", {}, userText(itemId))), badge("Count as 0"));
    return h("li", { "data-key": itemId }, choice);
  });
  const hint = h("small", {}, "Tap an item to count it as 0. If there are some, enter their number next.");
  return card("uncounted", `Still to count: ${number(left.length)}`, hint, h("ul", { class: "s-rows", id: "store-uncounted" }, entries), moreButton(route, { hasMore: left.length > route.shown }));
}

/** @param {import("./store-route.js").Context} context */
const mayCount = ({ caller, route }) => findStocktake(route.stocktake)?.status === "OPEN" && hasRole(caller, "stock");

/** @type {import("./store-route.js").Screen} */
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
    const line = itemId && listStocktakeLines(stocktakeId, { itemId }, 1).catch(recover([400, 404], null));
    const [read] = await Promise.all([line, pollList("stocktakes"), prefetchLines(stocktake)]);
    if (itemId && read) putStocktakeLines(stocktakeId, read.items, [itemId], startedAt);
  },

  enter(context, text) {
    if (!current || !mayCount(context) || !TYPED_QUANTITY.test(text) || matchInCopy(text)) return false;
    const qty = toWhole(text, current.itemId);
    if (qty === null) return false;
    type(String(qty), true);
    beep("good");
    return true;
  },

  scan(context, { itemId, qty, at }) {
    const { store, stocktake: stocktakeId } = context.route;
    const stocktake = findStocktake(stocktakeId);
    if (!stocktake || !mayCount(context)) {
      // Whoever is still counting must notice that a colleague has posted the stocktake.
      if (current) rejectScan(`${nameOf(itemId)} was not counted: the stocktake has ended.`);
      return navigate(address({ store, item: itemId }), { scannedUnits: qty });
    }
    const problem = isKit(itemId) ? "is a kit. Scan its parts" : isOutOfScope(stocktake, itemId) && "is not part of this stocktake";
    if (problem) {
      deselect();
      return rejectScan(`${nameOf(itemId)} ${problem}.`);
    }
    typed = "";
    if (current?.itemId === itemId && qty > 0) revise({ qty: current.qty + qty });
    else {
      current = { stocktakeId, itemId, tallyId: randomId(), qty, place: copy.notes.place, occurredAt: at, revision: 0 };
      // Goods that have to be weighed are not counted until their weight is entered.
      if (qty > 0) saveTally(current);
    }
    hideToast();
    // Below the camera's picture, the keypad may not fit on the screen.
    requestAnimationFrame(() => document.getElementById("store-tally")?.scrollIntoView({ block: "nearest" }));
    beep("good");
  },

  render(context) {
    const { store, stocktake: stocktakeId } = context.route;
    const stocktake = findStocktake(stocktakeId);
    if (!stocktake || !mayCount(context)) return reviewScreen.render(context);
    const places = Object.entries(PLACES).map(([place, name]) => button(name, () => moveTo(place), { "data-place": place, "aria-pressed": String(place === copy.notes.place) }));
    const review = linkButton("Review", { store, tab: "count", stocktake: stocktakeId, filter: "review" }, { class: "s-secondary", "data-open": "review" });
    return [
      backLink("Stocktakes", { store, tab: "count" }),
      heading(userText(stocktakeName(stocktake)), countedText(stocktake)),
      h("div", { class: "s-toolbar" }, h("div", { class: "s-switch", role: "group", "aria-label": "Where you are counting" }, places), review),
      current ? tallyCard(current) : emptyState("Scan an item", "Scan every unit, or scan one and enter the number. Include blocked and picked units."),
      stocktake.scopeItems ? stillToCount(context) : null,
    ];
  },
};
