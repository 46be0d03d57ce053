// @ts-check
// The lists of stock, incoming goods and blocked goods.

import { h, number } from "./dom.js";
import { MAX_ID_BYTES, byteLength, hasRole, hasShopFloorFeatures, listBlocks, listIncoming, listRows, openLines, recover } from "./store-api.js";
import { badge, button, dateTime, emptyState, heading, itemLink, moreButton, userText } from "./store-dom.js";
import { address } from "./store-route.js";
import { endBlock, receiveGoods, sendBlock, sender } from "./store-tasks.js";

/**
 * @typedef {import("./store-api.js").Row} Row
 * @typedef {import("./store-route.js").Context} Context
 */

/** @type {{ filter: string, label: string, query: Record<string, string>, none: string }[]} */
const FILTERS = [
  { filter: "", label: "All", query: {}, none: "This store has no items yet." },
  { filter: "low", label: "Low stock", query: { lowStock: "true" }, none: "No item is at or below its low-stock level." },
  { filter: "oversold", label: "Oversold", query: { oversold: "true" }, none: "No item has more promised than the store can supply." },
];

/** @param {Row} row */
export function stockBadge(row) {
  if (row.oversold) return badge("Oversold", "bad");
  if (row.retired) return badge("Off sale");
  if (row.sellable <= 0) return badge("Sold out", "warn");
  return row.lowStockAt !== undefined && row.sellable <= row.lowStockAt ? badge("Low stock", "warn") : null;
}

/** @param {Context} context */
export async function stockScreen({ route }) {
  const { store, q } = route;
  const active = FILTERS.find(({ filter }) => filter === route.filter) ?? FILTERS[0];
  const nothing = { items: [], hasMore: false };
  const query = q ? { ...active.query, prefix: q } : active.query;
  const rows = byteLength(q) > MAX_ID_BYTES ? nothing : await listRows(store, query, route.shown).catch(recover(q ? [400] : [], nothing));
  const chips = FILTERS.map(({ filter, label }) =>
    h("a", { href: address({ store, q, filter }), "data-key": `filter-${filter}`, "aria-current": filter === active.filter ? "true" : undefined }, label),
  );
  /** @param {Row} row */
  const entry = (row) =>
    h(
      "li",
      { "data-key": row.itemId },
      h(
        "a",
        { class: "s-row", href: address({ store, q, filter: active.filter, item: row.itemId }) },
        h("div", {}, h("span", { class: "s-label" }, userText(row.itemId)), h("small", {}, `${number(row.onHand)} on hand`, row.incoming > 0 ? ` · ${number(row.incoming)} incoming` : "", " ", stockBadge(row))),
        h("div", { class: "s-figure" }, h("b", { "data-state": row.oversold ? "bad" : undefined }, number(row.sellable)), h("small", {}, "to sell")),
      ),
    );
  const noMatch = `No item${active.filter ? " under this filter" : ""} starts with “${q}”. Capital letters matter.`;
  const total = `${number(rows.items.length)}${rows.hasMore ? "+" : ""} ${rows.items.length === 1 ? "item" : "items"}`;
  return [
    heading("Stock", total),
    h("nav", { class: "s-chips", "aria-label": "Filter" }, chips),
    rows.items.length === 0 ? emptyState("Nothing found", q ? noMatch : active.none) : h("div", { class: "s-card s-flush" }, h("ul", { class: "s-rows", id: "store-rows" }, rows.items.map(entry))),
    moreButton(route, rows),
  ];
}

/** @type {(context: Context, transfer: import("./store-api.js").Transfer) => HTMLElement} */
export function transferCard({ caller, route }, transfer) {
  const { itemId, inTransit, received, expectedAt } = transfer;
  const receive = button("Receive", () => receiveGoods(transfer), { "data-action": "receive", "aria-label": `Receive ${itemId} from ${sender(transfer)}` });
  return h(
    "li",
    { class: "s-card", "data-key": transfer.transferId },
    h("div", { class: "s-line" }, h("b", { class: "s-qty" }, `${number(inTransit)} ×`), itemLink(route.store, itemId), transfer.fromBlockId ? badge("Blocked", "warn") : null),
    h("small", {}, "From ", userText(sender(transfer)), expectedAt ? ` · expected ${dateTime(expectedAt)}` : "", received > 0 ? ` · ${number(received)} already received` : ""),
    hasRole(caller, "stock") ? h("div", { class: "s-actions" }, receive) : null,
  );
}

/** @param {Context} context */
export async function receiveScreen(context) {
  const transfers = await listIncoming(context.route.store, {}, context.route.shown);
  return [
    heading("Goods to receive", "Transfers and deliveries"),
    transfers.items.length === 0
      ? emptyState("Nothing is on its way", "Transfers from other stores and announced deliveries appear here.")
      : h("ul", { class: "s-cards" }, transfers.items.map((transfer) => transferCard(context, transfer))),
    moreButton(context.route, transfers),
  ];
}

/**
 * One card for each of the block's lines in this store, or only for the open item's.
 * @type {(context: Context, block: import("./store-api.js").Block) => HTMLElement[]}
 */
export function blockCards({ caller, route }, block) {
  const lines = openLines(block, route.store).filter((line) => !route.item || line.itemId === route.item);
  return lines.map((line) => {
    /** @type {(text: string, ending: "release" | "write-off") => HTMLElement} */
    const action = (text, ending) =>
      button(text, () => endBlock(block, line, ending), { class: "s-secondary", "data-action": ending, "aria-label": `${text} ${line.itemId}` });
    const send = button("Send", () => sendBlock(block, line), { class: "s-secondary", "data-action": "send", "aria-label": `Send ${line.itemId} to another store` });
    return h(
      "li",
      { class: "s-card", "data-key": `${block.holdId}/${line.itemId}` },
      h("div", { class: "s-line" }, h("b", { class: "s-qty" }, `${number(line.reserved)} ×`), itemLink(route.store, line.itemId)),
      h("small", {}, userText(block.reason)),
      hasRole(caller, "stock") ? h("div", { class: "s-actions" }, action("Release", "release"), action("Write off", "write-off"), hasShopFloorFeatures() ? send : null) : null,
    );
  });
}

/** @param {Context} context */
export async function blockedScreen(context) {
  const blocks = await listBlocks(context.route.store, {}, context.route.shown);
  return [
    heading("Blocked goods", "In the store, but not for sale"),
    blocks.items.length === 0
      ? emptyState("Nothing is blocked", "To block damaged goods, scan or open the item.")
      : h("ul", { class: "s-cards" }, blocks.items.flatMap((block) => blockCards(context, block))),
    moreButton(context.route, blocks),
  ];
}
