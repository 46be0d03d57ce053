// @ts-check
// One item: its balance as a sum, its blocks and incoming goods, other stores' stock, and its history.

import { h, number } from "./dom.js";
import { findRow, hasRole, hasShopFloorFeatures, listBlocks, listHistory, listIncoming, stockElsewhere } from "./store-api.js";
import { button, card, emptyState, icon, moreButton, userText } from "./store-dom.js";
import { blockCards, stockBadge, transferCard } from "./store-lists.js";
import { movementList } from "./store-movements.js";
import { address } from "./store-route.js";
import { blockGoods, countShelf } from "./store-tasks.js";

/** @typedef {import("./store-api.js").Row} Row */

/** A chain can have hundreds of stores, so those with less stock are folded away. */
const TOP_STORES = 6;
let showsAllStores = false;

/** @param {import("./store-route.js").Context} context */
export async function itemScreen(context) {
  const { caller, route } = context;
  const { store, item: itemId } = route;
  const back = h("a", { class: "s-back", "data-back": true, href: address({ store, q: route.q, filter: route.filter }) }, icon("back"), "Back");
  const title = h("h2", { tabindex: -1 }, userText(itemId));
  const row = await findRow(store, itemId);
  if (!row) return [back, h("div", { class: "s-heading" }, title), emptyState("Not in this store", "This store does not carry an item with this code.")];
  const [history, elsewhere, blocks, transfers] = await Promise.all([
    listHistory(store, itemId, route.shown),
    stockElsewhere(caller, store, itemId),
    row.blocked > 0 ? listBlocks(store, { itemId }, Infinity) : null,
    // Blocked goods in transit do not count as incoming, so the row cannot tell whether there are transfers.
    listIncoming(store, { itemId }, Infinity),
  ]);
  const actions = h(
    "div",
    { class: "s-actions" },
    button("Block damaged", () => blockGoods(store, itemId), { class: "s-secondary", "data-action": "block" }),
    button("Count shelf", () => countShelf(store, itemId), { "data-action": "count" }),
  );
  /** @type {(key: string, text: string, cards: HTMLElement[]) => HTMLElement} */
  const group = (key, text, cards) => h("section", { class: "s-section", "data-key": key }, h("h3", {}, text), h("ul", { class: "s-cards" }, cards));
  const mayUndo = hasRole(caller, "stock") && hasShopFloorFeatures();
  const seesOtherStores = caller.stores === null || caller.stores.length > 1;
  return [
    back,
    h("div", { class: "s-heading", id: "store-item" }, title, stockBadge(row)),
    h(
      "div",
      { class: "s-columns" },
      h(
        "div",
        {},
        h("section", { class: "s-card", "data-key": "balance", "aria-label": "Balance" }, headline(row), balance(row), hasRole(caller, "stock") ? actions : null),
        blocks && group("blocks", "Blocked", blocks.items.flatMap((block) => blockCards(context, block))),
        transfers.items.length > 0 ? group("incoming", "On its way", transfers.items.map((transfer) => transferCard(context, transfer))) : null,
        seesOtherStores ? otherStores(elsewhere) : null,
      ),
      h("div", {}, card("history", "History", history.items.length > 0 ? movementList(history.items, { mayUndo }) : h("small", {}, "Older history is no longer kept."), moreButton(route, history))),
    ),
  ];
}

/** @param {Row} row */
function headline(row) {
  if (!row.oversold) return h("p", { class: "s-headline" }, h("b", {}, number(Math.max(0, row.sellable))), " can be sold now");
  return h("p", { class: "s-headline", "data-state": "bad" }, h("b", {}, number(-(row.available + row.backorderLimit))), " more needed than the store has");
}

/** @param {Row} row */
function balance(row) {
  /** @type {(key: string, sign: string, label: string, value: number, hint?: string) => HTMLElement} */
  const term = (key, sign, label, value, hint) =>
    h(
      "div",
      { "data-key": key, class: sign === "=" ? "s-total" : key === "incoming" ? "s-apart" : undefined },
      h("dt", {}, label, hint ? h("small", {}, ` ${hint}`) : null),
      h("dd", { "data-state": value < 0 ? "bad" : value === 0 && sign !== "=" ? "quiet" : undefined }, h("span", { class: "s-sign" }, `${sign} `), number(value)),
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

/** @param {import("./store-api.js").StoreStock[]} stores */
function otherStores(stores) {
  const sorted = stores.toSorted((a, b) => b.sellable - a.sellable);
  /** @param {import("./store-api.js").StoreStock} stock */
  const entry = ({ storeId, sellable }) =>
    h(
      "li",
      { class: "s-row", "data-key": storeId },
      h("span", { class: "s-label" }, userText(storeId)),
      h("div", { class: "s-figure" }, h("b", { "data-state": sellable > 0 ? undefined : "quiet" }, number(Math.max(0, sellable))), h("small", {}, "to sell")),
    );
  function showAll() {
    showsAllStores = true;
    document.dispatchEvent(new CustomEvent("store-refresh"));
  }
  const shown = showsAllStores ? sorted : sorted.slice(0, TOP_STORES);
  return card(
    "elsewhere",
    "Other stores",
    sorted.length === 0 ? h("small", {}, "No other store that you can see carries this item.") : h("ul", { class: "s-rows" }, shown.map(entry)),
    shown.length < sorted.length && button(`Show all ${number(sorted.length)} stores`, showAll, { class: "s-secondary s-more" }),
  );
}
