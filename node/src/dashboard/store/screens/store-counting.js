// @ts-check
// Counting in a stocktake: each scan adds its units, and the keypad replaces them with a number. Both are saved at once.

import { h, number } from "./dom.js";
import { hasRole, listStocktakeLines, recover } from "./store-api.js";
import { isKit, nameOf } from "./store-catalog.js";
import { changed, copy, putStocktakeLines, redraw } from "./store-copy.js";
import { backLink, badge, button, emptyState, heading, itemName, linkButton, userText } from "./store-dom.js";
import { stocktakeLines } from "./store-records.js";
import { address, navigate } from "./store-route.js";
import { countedText, findStocktake, reviewScreen } from "./store-stocktakes.js";
import { PLACES, difference, placeName, saveTally, stocktakeName, total } from "./store-stocktaking.js";
import { readList } from "./store-sync.js";
import { beep, hideToast, notify, rejectScan } from "./store-toast.js";
import { randomId } from "./store-write.js";

/** @typedef {import("./store-copy.js").ItemTally} ItemTally */

/** No shelf holds a million units, and the cluster refuses a tally that is far larger. */
const MAX_DIGITS = 6;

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

/** @param {string} digits */
function type(digits) {
  typed = String(Number(digits.slice(0, MAX_DIGITS)));
  revise({ qty: Number(typed) });
}

function remove() {
  if (!current) return;
  notify(`Removed ${number(current.qty)} × ${nameOf(current.itemId)}.`, "good");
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
  const earlier = others.map(({ qty, place, by }) => `${number(qty)} (${[place && placeName(place).toLowerCase(), by].filter(Boolean).join(", ")})`).join(" + ");
  const digit = (/** @type {string} */ key) => button(key, () => type(typed + key), { class: "s-secondary", "data-digit": key });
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
    h("div", { class: "s-tally-top", role: "status" }, h("h3", {}, itemName(tally.itemId)), h("b", {}, number(tally.qty))),
    h("small", {}, others.length > 0 ? userText(`Already counted: ${earlier}. Together ${number(total(line))}. `) : "Scan again to add, or enter the number. ", isSuspect && badge(`The records have ${number(expected)}`, "bad")),
    h("div", { class: "s-keypad" }, keys),
  );
}

/** @param {import("./store-route.js").Context} context */
const mayCount = ({ caller, route }) => findStocktake(route.stocktake)?.status === "OPEN" && hasRole(caller, "stock");

/** @type {import("./store-route.js").Screen} */
export const countingScreen = {
  deselect,

  async refresh(context) {
    const [{ stocktake: stocktakeId }, itemId, startedAt] = [context.route, current?.itemId, performance.now()];
    if (!mayCount(context)) return reviewScreen.refresh?.(context);
    const line = itemId && listStocktakeLines(stocktakeId, { itemId }, 1).catch(recover([400, 404], null));
    const [read] = await Promise.all([line, readList("stocktakes")]);
    if (itemId && read) putStocktakeLines(stocktakeId, read.items, [itemId], startedAt);
  },

  scan(context, { itemId, qty, at }) {
    const { store, stocktake: stocktakeId } = context.route;
    const stocktake = findStocktake(stocktakeId);
    if (!mayCount(context)) {
      // Whoever is still counting must notice that a colleague has posted the stocktake.
      if (current) rejectScan(`${nameOf(itemId)} was not counted: the stocktake has ended.`);
      return navigate(address({ store, item: itemId }), { scannedUnits: qty });
    }
    const problem = isKit(itemId) ? "is a kit. Scan its parts" : !itemId.startsWith(stocktake?.prefix ?? "") && "is not part of this stocktake";
    if (problem) {
      deselect();
      return rejectScan(`${nameOf(itemId)} ${problem}.`);
    }
    typed = "";
    if (current?.itemId === itemId) revise({ qty: current.qty + qty });
    else saveTally((current = { stocktakeId, itemId, tallyId: randomId(), qty, place: copy.notes.place, occurredAt: at, revision: 0 }));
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
    ];
  },
};
