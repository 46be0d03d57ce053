// @ts-check
// Stocktakes: the list, and the review of one.

import { count, h, number } from "./dom.js";
import { amount, signed } from "./store-amounts.js";
import { hasRole, listStocktakeLines, recover } from "./store-api.js";
import { nameOf } from "./store-catalog.js";
import { isOnline } from "./store-connection.js";
import { copy, hasShopFloorFeatures, putStocktakeLines } from "./store-copy.js";
import { actions, backLink, badge, button, dateTime, emptyState, heading, itemLink, linkButton, loading, moreButton, notice, userText } from "./store-dom.js";
import { pollList } from "./store-poll.js";
import { stocktakeLines, stocktakes } from "./store-records.js";
import { cancelStocktake, difference, placeName, postStocktake, saveTally, startStocktake, stocktakeName, total } from "./store-stocktaking.js";
import { notify } from "./store-toast.js";
import { randomId } from "./store-write.js";

/**
 * @typedef {import("./store-api.js").Stocktake} Stocktake
 * @typedef {import("./store-api.js").StocktakeLine} StocktakeLine
 */

/** @type {Record<string, [string, "good" | "warn" | undefined]>} */
const STATUSES = { OPEN: ["Open", "warn"], POSTING: ["Being posted", "warn"], POSTED: ["Posted", "good"], CANCELLED: ["Discarded", undefined] };

/** @param {string} stocktakeId */
export const findStocktake = (stocktakeId) => stocktakes().find((stocktake) => stocktake.stocktakeId === stocktakeId);

/** @param {Stocktake} stocktake */
const statusBadge = ({ status }) => badge(...(STATUSES[status] ?? [status]));

/** @param {Stocktake} stocktake */
export const countedText = ({ stocktakeId, countedItems }) =>
  `${count(Math.max(countedItems, [...stocktakeLines(stocktakeId).values()].filter(({ tallies }) => tallies.length > 0).length), "item", "items")} counted`;

/** @type {import("./store-route.js").Screen} */
export const stocktakesScreen = {
  refresh: () => pollList("stocktakes"),
  render({ caller, route: { store, shown }, route }) {
    if (!hasShopFloorFeatures()) return [heading("Stocktakes"), emptyState("Not available yet", "Stocktakes need an upgrade of the cluster. Until then, count each item on its own screen.")];
    const mayCount = hasRole(caller, "stock");
    /** @param {Stocktake} stocktake */
    function entry(stocktake) {
      const { stocktakeId, status, openedAt, openedBy } = stocktake;
      const [target, name] = [{ store, tab: "count", stocktake: stocktakeId }, stocktakeName(stocktake)];
      return h(
        "li",
        { class: "s-card", "data-key": stocktakeId },
        h("div", { class: "s-card-top" }, h("h3", {}, userText(name)), statusBadge(stocktake)),
        h("small", {}, `${countedText(stocktake)} · started ${dateTime(openedAt)}`, openedBy ? [" by ", userText(openedBy)] : null),
        actions(
          linkButton("Review", { ...target, filter: "review" }, { class: "s-secondary", "data-open": "review", "aria-label": `Review ${name}` }),
          mayCount && status === "OPEN" && linkButton("Count", target, { "data-action": "join", "aria-label": `Count ${name}` }),
        ),
      );
    }
    const all = stocktakes().toSorted((a, b) => Number(b.status === "OPEN") - Number(a.status === "OPEN") || b.openedAt.localeCompare(a.openedAt));
    const none = copy.lists.stocktakes ? emptyState("No stocktakes", "A stocktake counts an aisle or the whole store, with as many phones as you like.") : loading();
    return [
      heading("Stocktakes"),
      mayCount && actions(button("Start a stocktake", startStocktake, { class: all[0]?.status === "OPEN" ? "s-secondary" : undefined, "data-action": "start" })),
      all.length === 0 ? none : h("ul", { class: "s-cards" }, all.slice(0, shown).map(entry)),
      moreButton(route, { hasMore: all.length > shown }),
    ];
  },
};

/** @type {(store: string, stocktakeId: string, line: StocktakeLine, mayChange: boolean) => HTMLElement} */
function reviewEntry(store, stocktakeId, line, mayChange) {
  const { itemId, moved, result } = line;
  const { expected, change, isLarge } = difference(line);
  /** @param {import("./store-api.js").Tally} tally */
  function tallyEntry(tally) {
    const text = `${amount(tally.qty, itemId)}${tally.place ? ` · ${placeName(tally.place)}` : ""}`;
    function remove() {
      saveTally({ ...tally, stocktakeId, itemId, revision: tally.revision + 1, withdrawn: true });
      notify(`Removed ${text} of ${nameOf(itemId)}.`, "good", () => saveTally({ ...tally, stocktakeId, itemId, tallyId: randomId(), revision: 0 }));
    }
    const attributes = { class: "s-secondary s-undo", "data-action": "withdraw", "aria-label": `Remove ${text} of ${nameOf(itemId)}` };
    return h("li", { "data-key": tally.tallyId }, h("small", {}, userText(text), tally.by ? [" · ", userText(tally.by)] : null), mayChange && button("Remove", remove, attributes));
  }
  const marks = [
    isLarge && (mayChange && change < 0 && !isOnline() ? badge("May be incomplete", "warn") : badge("Large difference", "bad")),
    moved ? badge(`${signed(moved, itemId)} moved while counting`, "warn") : null,
    result === "SUPERSEDED" && badge("Counted again since"),
    result === "FAILED" && badge("Not booked: count it again", "bad"),
  ];
  const figure = h("div", { class: "s-figure" }, h("b", { "data-state": change === 0 ? "quiet" : change < 0 ? "bad" : "good" }, change === 0 ? "0" : signed(change, itemId)));
  return h(
    "li",
    { "data-key": itemId },
    h("div", { class: "s-row" }, h("div", {}, itemLink(store, itemId), h("small", {}, `Counted ${amount(total(line), itemId)} · records ${amount(expected, itemId)} `, marks)), figure),
    h("ul", { class: "s-tallies" }, line.tallies.map(tallyEntry)),
  );
}

/**
 * Whether the review shows every counted item, and so takes one small request.
 * @param {import("./store-route.js").Route} route
 */
const isShort = ({ stocktake, shown }) => (findStocktake(stocktake)?.countedItems ?? 0) <= shown;

/** @type {import("./store-route.js").Screen} */
export const reviewScreen = {
  follows: (change, route) => (change.stocktakes && isShort(route)) || change.movements.some(({ kind, reversedKind }) => (reversedKind ?? kind) === "COUNTED"),
  followsSlowly: (change, route) => change.stocktakes || change.items.some((item) => !isShort(route) || copy.tallies[route.stocktake]?.has(item)),

  /** Reads every line that needs attention, and as many of the others as are shown. */
  async refresh({ route: { stocktake: stocktakeId, shown } }) {
    const startedAt = performance.now();
    /** @type {(filter: string, wanted: number) => Promise<import("./store-api.js").Listing<StocktakeLine>>} */
    const read = (filter, wanted) => listStocktakeLines(stocktakeId, { filter }, wanted).catch(recover([400, 404], { items: [], hasMore: false }));
    const [counted] = await Promise.all([read("counted", shown), pollList("stocktakes")]);
    const others = counted.hasMore ? await Promise.all(["variance", "moved", "failed"].map((filter) => read(filter, Infinity))) : [];
    const lines = [counted, ...others].flatMap(({ items }) => items);
    // A line that is beyond those shown, and in none of the other lists, agrees with the records.
    const outdated = [...(copy.tallies[stocktakeId]?.values() ?? [])].filter((line) => !counted.hasMore || difference(line).change !== 0);
    putStocktakeLines(stocktakeId, lines, outdated.map(({ itemId }) => itemId), startedAt);
  },

  render({ caller, route }) {
    const { store, stocktake: stocktakeId, shown } = route;
    const stocktake = findStocktake(stocktakeId);
    const back = backLink("Stocktakes", { store, tab: "count" });
    if (!stocktake) return [back, heading("Stocktake"), copy.lists.stocktakes ? emptyState("Not found", "An ended stocktake is kept for seven days.") : loading()];
    const mayChange = stocktake.status === "OPEN" && hasRole(caller, "stock");
    const weight = (/** @type {StocktakeLine} */ line) => (line.result === "FAILED" ? Number.MAX_SAFE_INTEGER : Math.abs(difference(line).change) + (line.moved ? 0.5 : 0));
    const lines = [...stocktakeLines(stocktakeId).values()].filter(({ tallies }) => tallies.length > 0).sort((a, b) => weight(b) - weight(a) || a.itemId.localeCompare(b.itemId));
    const differing = lines.filter((line) => difference(line).change !== 0).length;
    const none = stocktake.countedItems > 0 && stocktake.status === "OPEN" ? loading() : emptyState("No counts to show", mayChange ? "Go on counting, and scan the first item." : "");
    return [
      back,
      heading(userText(stocktakeName(stocktake)), statusBadge(stocktake)),
      h("p", { class: "s-hint", id: "store-totals" }, `${countedText(stocktake)}, of which ${number(differing)} ${differing === 1 ? "differs" : "differ"} from the records. The largest differences come first.`),
      stocktake.status === "OPEN" && !isOnline() && notice("Without a connection, tallies from other phones may be missing. Do not count an item again because it looks short: tallies add up."),
      mayChange &&
        actions(
          linkButton("Count more", { store, tab: "count", stocktake: stocktakeId }, { class: "s-secondary", "data-action": "join" }),
          button("Post", () => postStocktake(stocktake), { "data-action": "post" }),
        ),
      lines.length === 0 ? none : h("div", { class: "s-card s-flush", "data-key": "lines" }, h("ul", { class: "s-rows", id: "store-lines" }, lines.slice(0, shown).map((line) => reviewEntry(store, stocktakeId, line, mayChange)))),
      moreButton(route, { hasMore: Math.max(lines.length, lines.length > 0 ? stocktake.countedItems : 0) > shown }),
      mayChange && button("Discard this stocktake", () => cancelStocktake(stocktake), { class: "s-secondary s-more", "data-action": "discard", "data-key": "discard" }),
    ];
  },
};
