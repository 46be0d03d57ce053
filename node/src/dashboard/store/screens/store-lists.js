// @ts-check
// The lists of stock and of blocked goods.

import { h, number } from "./dom.js";
import { amount, times } from "./store-amounts.js";
import { hasRole, openLines } from "./store-api.js";
import { matcher, nameOf } from "./store-catalog.js";
import { copy, hasShopFloorFeatures } from "./store-copy.js";
import { actions, badge, button, emptyState, heading, itemLink, itemName, loading, moreButton, userText } from "./store-dom.js";
import { sendBlock } from "./store-outgoing.js";
import { pollList } from "./store-poll.js";
import { blocks, transfers } from "./store-records.js";
import { address } from "./store-route.js";
import { endBlock } from "./store-tasks.js";

/**
 * @typedef {import("./store-api.js").Row} Row
 * @typedef {import("./store-route.js").Context} Context
 */

/** @param {Row} row */
const isLow = (row) => !row.retired && row.lowStockAt !== undefined && row.sellable - (row.signalBasis === "SHELF" ? row.backorderLimit : 0) <= row.lowStockAt;

/** @type {{ filter: string, label: string, keeps: (row: Row) => boolean, none: string }[]} */
const FILTERS = [
  { filter: "", label: "All", keeps: () => true, none: "This store has no items yet." },
  { filter: "low", label: "Low stock", keeps: isLow, none: "No item is at or below its low-stock level." },
  { filter: "oversold", label: "Oversold", keeps: (row) => row.oversold, none: "No item has more promised than the store can supply." },
];

/** @param {Row} row */
export function stockBadge(row) {
  if (row.oversold) return badge("Oversold", "bad");
  if (row.retired) return badge("Off sale");
  if (row.sellable <= 0) return badge("Sold out", "warn");
  return isLow(row) ? badge("Low stock", "warn") : null;
}

/** @type {(text: string, wanted: number, keeps?: (row: Row) => boolean) => import("./store-api.js").Listing<Row>} */
export function searchRows(text, wanted, keeps = () => true) {
  const matches = text ? matcher(text) : () => true;
  const items = [];
  for (const row of copy.rows.values()) {
    if (!keeps(row) || !matches(row.itemId)) continue;
    if (items.length === wanted) return { items, hasMore: true };
    items.push(row);
  }
  return { items, hasMore: false };
}

/** @type {import("./store-route.js").Screen} */
export const stockScreen = {
  render({ route }) {
    const { store, q } = route;
    if (copy.status.snapshotAt === 0) return [heading("Stock"), loading()];
    const active = FILTERS.find(({ filter }) => filter === route.filter) ?? FILTERS[0];
    const rows = searchRows(q, route.shown, active.keeps);
    const chips = FILTERS.map(({ filter, label }) =>
      h("a", { href: address({ store, q, filter }), "data-key": `filter-${filter}`, "aria-current": filter === active.filter ? "true" : undefined }, label),
    );
    const incoming = new Map();
    for (const { itemId, inTransit, fromBlockId } of transfers()) if (!fromBlockId) incoming.set(itemId, (incoming.get(itemId) ?? 0) + inTransit);
    /** @param {Row} row */
    function entry(row) {
      const { itemId } = row;
      const details = [nameOf(itemId) !== itemId && [userText(itemId), " · "], `${amount(row.onHand, itemId)} on hand`, incoming.has(itemId) && ` · ${amount(incoming.get(itemId), itemId)} incoming`].flat();
      const label = h("div", {}, h("span", { class: "s-label" }, itemName(itemId)), h("small", {}, details, " ", stockBadge(row)));
      const figure = h("div", { class: "s-figure" }, h("b", { "data-state": row.oversold ? "bad" : undefined }, amount(row.sellable, itemId)), h("small", {}, "to sell"));
      return h("li", { "data-key": itemId }, h("a", { class: "s-row", href: address({ store, q, filter: active.filter, item: itemId }) }, label, figure));
    }
    const noMatch = `No item${active.filter ? " under this filter" : ""} has a name or code like “${q}”.`;
    const total = `${number(rows.items.length)}${rows.hasMore ? "+" : ""} ${rows.items.length === 1 ? "item" : "items"}`;
    return [
      heading("Stock", total),
      h("nav", { class: "s-chips", "aria-label": "Filter" }, chips),
      rows.items.length === 0 ? emptyState("Nothing found", q ? noMatch : active.none) : h("div", { class: "s-card s-flush" }, h("ul", { class: "s-rows", id: "store-rows" }, rows.items.map(entry))),
      moreButton(route, rows),
    ];
  },
};

/**
 * One card for each of the block's lines in this store, or only for the open item's.
 * @type {(context: Context, block: import("./store-api.js").Block) => HTMLElement[]}
 */
export function blockCards({ caller, route }, block) {
  const lines = openLines(block, route.store).filter((line) => !route.item || line.itemId === route.item);
  return lines.map((line) => {
    const name = nameOf(line.itemId);
    /** @type {(text: string, ending: "release" | "write-off") => HTMLElement} */
    const action = (text, ending) => button(text, () => endBlock(block, line, ending), { class: "s-secondary", "data-action": ending, "aria-label": `${text} ${name}` });
    const send = button("Send", () => sendBlock(caller, block, line), { class: "s-secondary", "data-action": "send", "aria-label": `Send ${name} to another store` });
    return h(
      "li",
      { class: "s-card", "data-key": `${block.holdId}/${line.itemId}` },
      h("div", { class: "s-line" }, h("b", { class: "s-qty" }, times(line.reserved, line.itemId)), itemLink(route.store, line.itemId)),
      h("small", {}, userText(block.reason)),
      hasRole(caller, "stock") && actions(action("Release", "release"), action("Write off", "write-off"), hasShopFloorFeatures() && send),
    );
  });
}

/** @type {import("./store-route.js").Screen} */
export const blockedScreen = {
  refresh: () => pollList("blocks"),
  render(context) {
    const title = heading("Blocked goods", "In the store, but not for sale");
    const [all, { shown }] = [blocks(), context.route];
    if (all.length === 0) return [title, copy.lists.blocks ? emptyState("Nothing is blocked", "To block damaged goods, scan or open the item.") : loading()];
    return [title, h("ul", { class: "s-cards" }, all.slice(0, shown).flatMap((block) => blockCards(context, block))), moreButton(context.route, { hasMore: all.length > shown })];
  },
};
