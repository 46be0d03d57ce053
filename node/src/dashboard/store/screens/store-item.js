// @ts-check
// One item: what can be done with it, its balance as a sum, its blocks and incoming goods, other stores' stock, and its history.

import { h, number } from "./dom.js";
import { amount } from "./store-amounts.js";
import { fitsInPath, hasRole, listHistory, stockElsewhere } from "./store-api.js";
import { isKit, nameOf, readItem } from "./store-catalog.js";
import { isOnline } from "./store-connection.js";
import { copy, hasShopFloorFeatures, redraw } from "./store-copy.js";
import { transferCard } from "./store-deliveries.js";
import { actions, button, card, emptyState, icon, itemName, loading, moreButton, notice, userText } from "./store-dom.js";
import { blockCards, stockBadge } from "./store-lists.js";
import { movementList } from "./store-movements.js";
import { waiting } from "./store-outbox.js";
import { recordWaste, sendGoods } from "./store-outgoing.js";
import { pollList } from "./store-poll.js";
import { receiveUnannounced } from "./store-receipts.js";
import { blocks, transfers } from "./store-records.js";
import { address } from "./store-route.js";
import { blockGoods, countShelf } from "./store-tasks.js";

/**
 * @typedef {import("./store-api.js").Row} Row
 * @typedef {import("./store-route.js").Context} Context
 */

/** A chain can have hundreds of stores, so those with less stock are folded away. */
const TOP_STORES = 6;
let showsAllStores = false;

/**
 * What is read for the open item and not kept in the copy.
 * @type {{ itemId: string, history?: import("./store-api.js").Listing<import("./store-api.js").Movement>,
 *   elsewhere?: import("./store-api.js").StoreStock[] }}
 */
let details = { itemId: "" };

/** @type {import("./store-route.js").Screen} */
export const itemScreen = {
  follows: ({ items }, route) => items.includes(route.item),

  async refresh({ caller, route: { store, item, shown } }) {
    if (details.itemId !== item) details = { itemId: item };
    const mine = details;
    if (!fitsInPath(item)) return void (mine.history = { items: [], hasMore: false });
    const [history] = await Promise.all([listHistory(store, item, shown), readItem(item), pollList("transfers")]);
    mine.history = history;
    redraw();
    if (copy.rows.has(item)) mine.elsewhere = await stockElsewhere(caller, store, item);
  },

  render(context) {
    const { caller, route } = context;
    const { store, item: itemId } = route;
    const row = copy.rows.get(itemId);
    const { history, elsewhere } = details.itemId === itemId ? details : {};
    const back = h("a", { class: "s-back", "data-back": true, href: address({ store, q: route.q, filter: route.filter }) }, icon("back"), "Back");
    const id = nameOf(itemId) === itemId ? null : h("p", {}, userText(itemId));
    const title = h("div", { class: "s-heading", id: row && "store-item" }, h("h2", { tabindex: -1 }, itemName(itemId)), id, row && stockBadge(row));
    const unsent = waiting().filter((entry) => entry.store === store && entry.items?.includes(itemId));
    const unsentNote = unsent.length > 0 && notice("Not in these numbers yet: ", userText(unsent.map(({ summary }) => summary).join("; ")), ".");
    if (!row) return [back, title, unsentNote, ...(history || !isOnline() ? notCarried(context) : [loading()])];

    const blocked = blocks().flatMap((block) => blockCards(context, block));
    const incoming = transfers().filter((transfer) => transfer.itemId === itemId);
    /** @type {(key: string, text: string, cards: HTMLElement[]) => HTMLElement | null} */
    const group = (key, text, cards) => (cards.length > 0 ? h("section", { class: "s-section", "data-key": key }, h("h3", {}, text), h("ul", { class: "s-cards" }, cards)) : null);
    const mayUndo = hasRole(caller, "stock") && hasShopFloorFeatures() && unsent.length === 0;
    const movements = history?.items.length ? movementList(history.items, { mayUndo }) : h("small", {}, "Older history is no longer kept.");
    const left = [
      h("section", { class: "s-card", "data-key": "balance", "aria-label": "Balance" }, headline(row), hasRole(caller, "stock") && tasks(context, row), unsentNote, balance(row)),
      group("blocks", "Blocked", blocked),
      group("incoming", "On its way", incoming.map((transfer) => transferCard(context, transfer))),
      elsewhere && caller.stores?.length !== 1 ? otherStores(elsewhere, route.item) : null,
    ];
    const right = card("history", "History", history ? movements : loading(), history ? moreButton(route, history) : null);
    return [back, title, h("div", { class: "s-columns" }, h("div", {}, left), h("div", {}, right))];
  },
};

/** @type {(text: string, action: string, onClick: () => void) => HTMLElement} */
const task = (text, action, onClick) => button(text, onClick, { class: "s-secondary", "data-action": action, "data-key": action });

/**
 * A case's barcode stands for several units.
 * @param {import("./store-route.js").Route} route
 */
const scannedUnits = (route) => ({ itemId: route.item, qty: history.state?.scannedUnits ?? 1 });

/** @param {import("./store-route.js").Route} route */
const arrivals = (route) => [
  task("Delivery", "delivery", () => receiveUnannounced(scannedUnits(route), "DELIVERY")),
  task("Return", "return", () => receiveUnannounced(scannedUnits(route), "RETURN")),
];

/** @type {(context: Context, row: Row) => HTMLElement} */
function tasks({ caller, route }, row) {
  const { qty } = scannedUnits(route);
  return h(
    "div",
    { class: "s-tasks" },
    button("Count shelf", () => countShelf(row), { "data-action": "count" }),
    arrivals(route),
    task("Waste", "waste", () => recordWaste(row, qty)),
    task("Send away", "transfer", () => sendGoods(caller, row, qty)),
    task("Block", "block", () => blockGoods(row)),
  );
}

/** @param {Context} context */
function notCarried({ caller, route }) {
  if (isKit(route.item)) return [emptyState("This is a kit", "A kit has no stock of its own. Scan its parts.")];
  if (!copy.catalog.items.has(route.item)) return [emptyState("Not in this store", "This store does not carry an item with this code.")];
  return [emptyState("Not in this store yet", "A delivery or a return adds it."), hasRole(caller, "stock") && actions(...arrivals(route))];
}

/** @param {Row} row */
function headline(row) {
  if (!row.oversold) return h("p", { class: "s-headline" }, h("b", {}, amount(Math.max(0, row.sellable), row.itemId)), " can be sold now");
  return h("p", { class: "s-headline", "data-state": "bad" }, h("b", {}, amount(-(row.available + row.backorderLimit), row.itemId)), " more needed than the store has");
}

/** @param {Row} row */
function balance(row) {
  /** @type {(key: string, sign: string, label: string, value: number, hint?: string) => HTMLElement} */
  const term = (key, sign, label, value, hint) =>
    h(
      "div",
      { "data-key": key, class: sign === "=" ? "s-total" : key === "incoming" ? "s-apart" : undefined },
      h("dt", {}, label, hint ? h("small", {}, ` ${hint}`) : null),
      h("dd", { "data-state": value < 0 ? "bad" : value === 0 && sign !== "=" ? "quiet" : undefined }, h("span", { class: "s-sign" }, `${sign} `), amount(value, row.itemId)),
    );
  const ifOnSale = row.available - row.safetyStock + row.backorderLimit;
  return h(
    "dl",
    { class: "s-sum", id: "store-balance" },
    term("onHand", "", "On hand", row.onHand, "in the store"),
    term("held", "−", "Held", row.reserved - row.committed - row.blocked, "in baskets, not yet paid"),
    term("committed", "−", "Committed", row.committed, "ordered, to be picked"),
    term("blocked", "−", "Blocked", row.blocked, "damaged or recalled"),
    term("available", "=", "Available", row.available),
    term("safetyStock", "−", "Safety stock", row.safetyStock, "kept in reserve"),
    row.backorderLimit > 0 ? term("backorderLimit", "+", "Backorders", row.backorderLimit, "may be sold ahead") : null,
    row.retired ? term("retired", ifOnSale < 0 ? "+" : "−", "Off sale", Math.abs(ifOnSale), "the item is retired") : null,
    term("sellable", "=", "Sellable", row.sellable),
    term("incoming", "", "Incoming", row.incoming, "not here yet"),
  );
}

/** @type {(stores: import("./store-api.js").StoreStock[], item: string) => HTMLElement} */
function otherStores(stores, item) {
  const sorted = stores.toSorted((a, b) => b.sellable - a.sellable);
  /** @param {import("./store-api.js").StoreStock} stock */
  const entry = ({ storeId, sellable }) =>
    h(
      "li",
      { class: "s-row", "data-key": storeId },
      h("span", { class: "s-label" }, userText(storeId)),
      h("div", { class: "s-figure" }, h("b", { "data-state": sellable > 0 ? undefined : "quiet" }, amount(Math.max(0, sellable), item)), h("small", {}, "to sell")),
    );
  function showAll() {
    showsAllStores = true;
    redraw();
  }
  const shown = showsAllStores ? sorted : sorted.slice(0, TOP_STORES);
  return card(
    "elsewhere",
    "Other stores",
    sorted.length === 0 ? h("small", {}, "No other store that you can see carries this item.") : h("ul", { class: "s-rows" }, shown.map(entry)),
    shown.length < sorted.length && button(`Show all ${number(sorted.length)} stores`, showAll, { class: "s-secondary s-more" }),
  );
}
