// @ts-check
// The lists of stock and of blocked goods.

import { h } from "../../shared/elements.js";
import { reasonText } from "../../shared/store-reasons.js";
import { amount, times } from "../data/store-amounts.js";
import { hasRole, openLines } from "../data/store-api.js";
import { catalogMatches, matcher, nameOf, searchCatalog } from "../data/store-catalog.js";
import { copy } from "../data/store-copy.js";
import { awaitsTask, lotBlocks, taskOf } from "../data/store-dates.js";
import { blocks, transfers } from "../data/store-records.js";
import { stopOf } from "../data/store-stops.js";
import { text as lotTexts } from "../messages/messages-shelf-life.js";
import { text } from "../messages/messages-stock.js";
import { actions, badge, button, emptyState, heading, itemLink, itemName, loading, moreButton, userText } from "../store-dom.js";
import { address } from "../store-route.js";
import { lotName, stopBadge, taskStatus } from "../store-warnings.js";
import { clearLot } from "../tasks/store-lot-checks.js";
import { sendBlock } from "../tasks/store-outgoing.js";
import { endBlock } from "../tasks/store-tasks.js";

/**
 * @typedef {import("../data/store-api.js").Row} Row
 * @typedef {import("../store-route.js").Context} Context
 */

/** @param {Row} row */
const isLow = (row) =>
  !row.retired &&
  !stopOf(row.itemId) &&
  row.lowStockAt !== undefined &&
  row.sellable - (row.signalBasis === "SHELF" ? row.backorderLimit : 0) <= row.lowStockAt;

/** @type {{ filter: string, label: string, keeps: (row: Row) => boolean, none: string }[]} */
const FILTERS = [
  { filter: "", label: text.all(), keeps: () => true, none: text.noItems() },
  { filter: "low", label: text.lowStock(), keeps: isLow, none: text.noneLow() },
  { filter: "oversold", label: text.oversold(), keeps: (row) => row.oversold, none: text.noneOversold() },
  { filter: "stopped", label: text.stopped(), keeps: (row) => stopOf(row.itemId) !== null, none: text.noneStopped() },
];

/** @param {Row} row */
export function stockBadge(row) {
  if (stopOf(row.itemId)) return stopBadge(row.itemId);
  if (row.oversold) return badge(text.oversold(), "bad");
  if (row.retired) return badge(text.offSale());
  if (row.sellable <= 0) return badge(text.soldOut(), "warn");
  return isLow(row) ? badge(text.lowStock(), "warn") : null;
}

/** @type {(query: string, wanted: number, keeps?: (row: Row) => boolean) => import("../data/store-api.js").Listing<Row>} */
export function searchRows(query, wanted, keeps = () => true) {
  const matches = query ? matcher(query) : () => true;
  const items = [];
  for (const row of copy.rows.values()) {
    if (!keeps(row) || !matches(row.itemId)) continue;
    if (items.length === wanted) return { items, hasMore: true };
    items.push(row);
  }
  return { items, hasMore: false };
}

/** A stopped item has nothing to sell, which spares most rows the look-up. */
function hasStoppedRows() {
  for (const row of copy.rows.values()) if (row.sellable <= 0 && stopOf(row.itemId)) return true;
  return false;
}

/** @param {string} query */
export const noMatches = (query, isFiltered = false) =>
  emptyState(text.nothingFound(), (isFiltered ? text.noFilteredMatch : text.noMatch)({ query }));

/** @type {import("../store-route.js").Screen} */
export const stockScreen = {
  refresh: async ({ route: { q, filter, shown } }) => !filter && !searchRows(q, shown).hasMore && searchCatalog(q),

  render({ route }) {
    const { store, q } = route;
    if (copy.status.snapshotAt === 0) return [heading(text.stock()), loading()];
    const active = FILTERS.find(({ filter }) => filter === route.filter) ?? FILTERS[0];
    const rows = searchRows(q, route.shown, active.keeps);
    const hasStops = active.filter === "stopped" || hasStoppedRows();
    const chips = FILTERS.filter(({ filter }) => filter !== "stopped" || hasStops).map(({ filter, label }) =>
      h(
        "a",
        {
          href: address({ store, q, filter }),
          "data-key": `filter-${filter}`,
          "aria-current": filter === active.filter ? "true" : undefined,
        },
        label,
      ),
    );
    const incoming = new Map();
    for (const { itemId, inTransit, fromBlockId } of transfers())
      if (!fromBlockId) incoming.set(itemId, (incoming.get(itemId) ?? 0) + inTransit);
    /** @param {Row} row */
    function entry(row) {
      const { itemId } = row;
      const details = [
        nameOf(itemId) !== itemId && [userText(itemId), " · "],
        text.amountOnHand({ amount: amount(row.onHand, itemId) }),
        incoming.has(itemId) && ` · ${text.amountIncoming({ amount: amount(incoming.get(itemId), itemId) })}`,
      ].flat();
      const label = h("div", {}, h("span", { class: "s-label" }, itemName(itemId)), h("small", {}, details, " ", stockBadge(row)));
      const figure = h(
        "div",
        { class: "s-figure" },
        h("b", { "data-state": row.oversold ? "bad" : undefined }, amount(row.sellable, itemId)),
        h("small", {}, text.toSell()),
      );
      return h(
        "li",
        { "data-key": itemId },
        h("a", { class: "s-row", href: address({ store, q, filter: active.filter, item: itemId }) }, label, figure),
      );
    }
    const others = (active.filter ? [] : catalogMatches(q)).map(({ itemId, name }) => {
      const details = h("small", {}, userText(itemId), " ", badge(text.notHereYet()));
      const label = h("div", {}, h("span", { class: "s-label" }, userText(name || itemId)), details);
      return h("li", { "data-key": itemId }, h("a", { class: "s-row", href: address({ store, q, item: itemId }) }, label));
    });
    const entries = [...rows.items.map(entry), ...others];
    const empty = q ? noMatches(q, active.filter !== "") : emptyState(text.nothingFound(), active.none);
    const total = (rows.hasMore ? text.moreItems : text.items)({ count: entries.length });
    return [
      heading(text.stock(), total),
      h("nav", { class: "s-chips", "aria-label": text.filter() }, chips),
      entries.length === 0 ? empty : h("div", { class: "s-card s-flush" }, h("ul", { class: "s-rows", id: "store-rows" }, entries)),
      moreButton(route, rows),
    ];
  },
};

/**
 * One card for each of the block's lines in this store, or only for the open item's. A lot's block has no button to release it, because
 * its release says that none of the lot is left on the shelves.
 * @type {(context: Context, block: import("../data/store-api.js").Block) => HTMLElement[]}
 */
export function blockCards({ caller, route }, block) {
  const lines = openLines(block, route.store).filter((line) => !route.item || line.itemId === route.item);
  return lines.map((line) => {
    const name = nameOf(line.itemId);
    /** @type {(label: string, ending: "release" | "write-off" | "supplier") => HTMLElement} */
    const action = (label, ending) =>
      button(label, () => endBlock(block, line, ending), { class: "s-secondary", "data-action": ending, "aria-label": `${label} ${name}` });
    const send = button(text.send(), () => sendBlock(block, line), {
      class: "s-secondary",
      "data-action": "send",
      "aria-label": text.sendItem({ name }),
    });
    const [task, supplier] = [taskOf(block), action(text.toSupplier(), "supplier")];
    const clear =
      task &&
      button(lotTexts.taskTitle(), () => clearLot(block, task), {
        "data-action": "clear-lot",
        "aria-label": `${lotTexts.taskTitle()}: ${name}`,
      });
    const buttons = clear
      ? [actions(clear), task.isRecall && actions(supplier, send)]
      : [actions(!awaitsTask(block) && action(text.release(), "release"), action(text.writeOff(), "write-off"), supplier, send)];
    return h(
      "li",
      { class: "s-card", "data-key": `${block.holdId}/${line.itemId}` },
      h("div", { class: "s-line" }, h("b", { class: "s-qty" }, times(line.reserved, line.itemId)), itemLink(route.store, line.itemId)),
      task && h("p", { class: "s-lot-name" }, badge(lotTexts[taskStatus(task)](), task.isRecall ? "bad" : "warn"), userText(lotName(task))),
      task ? task.reason && h("small", {}, userText(task.reason)) : h("small", {}, userText(reasonText(block.reason))),
      awaitsTask(block) && h("small", {}, lotTexts.taskPending()),
      hasRole(caller, "floor") && buttons,
    );
  });
}

/** @type {import("../store-route.js").Screen} */
export const blockedScreen = {
  render(context) {
    const title = heading(text.blockedGoods(), text.notForSale());
    const [all, { shown }] = [[...lotBlocks(), ...blocks().filter((block) => !taskOf(block))], context.route];
    if (all.length === 0) return [title, copy.lists.blocks ? emptyState(text.nothingBlocked(), text.howToBlock()) : loading()];
    return [
      title,
      h(
        "ul",
        { class: "s-cards" },
        all.slice(0, shown).flatMap((block) => blockCards(context, block)),
      ),
      moreButton(context.route, { hasMore: all.length > shown }),
    ];
  },
};
