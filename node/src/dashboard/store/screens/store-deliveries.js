// @ts-check
// Goods to receive: the list, and one delivery, which is all the open transfers that share a reference.

import { count, h } from "./dom.js";
import { amount, times, totalAmount } from "./store-amounts.js";
import { hasRole } from "./store-api.js";
import { isKit, nameOf } from "./store-catalog.js";
import { copy } from "./store-copy.js";
import { actions, backLink, badge, button, dateTime, emptyState, heading, itemLink, itemName, linkButton, loading, moreButton, userText } from "./store-dom.js";
import { pollList } from "./store-poll.js";
import { endDelivery, receiveGoods, receiveUnannounced, sender } from "./store-receipts.js";
import { transfers } from "./store-records.js";
import { address, navigate } from "./store-route.js";
import { rejectScan } from "./store-toast.js";

/**
 * @typedef {import("./store-api.js").Transfer} Transfer
 * @typedef {import("./store-route.js").Context} Context
 */

/** @param {string} reference */
export const deliveryLines = (reference) => transfers().filter((transfer) => transfer.reference === reference);

/** @param {Transfer[]} lines */
function origin(lines) {
  const { expectedAt } = lines[0];
  return ["From ", userText([...new Set(lines.map(sender))].join(", ")), expectedAt ? ` · expected ${dateTime(expectedAt)}` : ""];
}

/** @type {(transfer: Transfer, attributes?: Record<string, string>) => HTMLElement} */
const receiveButton = (transfer, attributes) =>
  button("Receive", () => receiveGoods(transfer), { "data-action": "receive", "aria-label": `Receive ${nameOf(transfer.itemId)} from ${sender(transfer)}`, ...attributes });

/** @type {(context: Context, transfer: Transfer) => HTMLElement} */
export function transferCard({ caller, route }, transfer) {
  const { itemId, inTransit, received, reference } = transfer;
  return h(
    "li",
    { class: "s-card", "data-key": transfer.transferId },
    h("div", { class: "s-line" }, h("b", { class: "s-qty" }, times(inTransit, itemId)), itemLink(route.store, itemId), transfer.fromBlockId ? badge("Blocked", "warn") : null),
    h("small", {}, origin([transfer]), reference ? [" · ", userText(reference)] : null, received > 0 ? ` · ${amount(received, itemId)} already received` : ""),
    hasRole(caller, "stock") && actions(receiveButton(transfer)),
  );
}

/** @type {(store: string, reference: string, lines: Transfer[]) => HTMLElement} */
const deliveryCard = (store, reference, lines) =>
  h(
    "li",
    { class: "s-card", "data-key": `delivery ${reference}` },
    h("div", { class: "s-card-top" }, h("h3", {}, userText(reference)), h("small", {}, count(lines.length, "line", "lines"))),
    h("small", {}, origin(lines), ` · ${totalAmount(lines, (line) => line.inTransit)}`),
    actions(linkButton("Open", { store, tab: "receive", delivery: reference }, { "data-open": "delivery", "aria-label": `Open ${reference}` })),
  );

/** @type {import("./store-route.js").Screen} */
export const receiveScreen = {
  refresh: () => pollList("transfers"),
  render(context) {
    const { store, shown } = context.route;
    /** @type {Map<string | Transfer, Transfer[]>} */
    const groups = new Map();
    for (const transfer of transfers()) groups.set(transfer.reference || transfer, [...(groups.get(transfer.reference || transfer) ?? []), transfer]);
    const cards = [...groups].slice(0, shown).map(([key, lines]) => (typeof key === "string" ? deliveryCard(store, key, lines) : transferCard(context, key)));
    const none = copy.lists.transfers ? emptyState("Nothing is on its way", "Transfers from other stores and announced deliveries appear here.") : loading();
    return [
      heading("Goods to receive"),
      h("p", { class: "s-hint" }, "Scan a delivery note to open it. For goods that nobody announced, scan the item."),
      cards.length === 0 ? none : h("ul", { class: "s-cards" }, cards),
      moreButton(context.route, { hasMore: groups.size > shown }),
    ];
  },
};

/** @type {import("./store-route.js").Screen} */
export const deliveryScreen = {
  refresh: () => pollList("transfers"),

  scan({ caller, route }, scan) {
    const lines = deliveryLines(route.delivery);
    if (lines.length === 0 || !hasRole(caller, "stock")) return navigate(address({ store: route.store, item: scan.itemId }), { scannedUnits: scan.qty });
    const line = lines.find(({ itemId }) => itemId === scan.itemId);
    if (line) receiveGoods(line);
    else if (isKit(scan.itemId)) rejectScan(`${nameOf(scan.itemId)} is a kit. Scan its parts.`);
    else receiveUnannounced(scan, "DELIVERY", route.delivery);
  },

  render({ caller, route: { store, delivery } }) {
    const lines = deliveryLines(delivery);
    const top = [backLink("Goods to receive", { store, tab: "receive" }), heading(userText(delivery), lines.length > 0 ? `${count(lines.length, "line", "lines")} to receive` : "")];
    if (lines.length === 0) return [...top, copy.lists.transfers ? emptyState("Nothing left to receive", "This delivery has no open lines.") : loading()];
    const mayReceive = hasRole(caller, "stock");
    /** @param {Transfer} line */
    const entry = (line) =>
      h(
        "li",
        { class: "s-row", "data-key": line.transferId },
        h("div", {}, h("span", { class: "s-label" }, itemName(line.itemId)), h("small", {}, `${amount(line.inTransit, line.itemId)} expected`, line.received > 0 && ` · ${amount(line.received, line.itemId)} already received`, line.fromBlockId && badge("Blocked", "warn"))),
        mayReceive && receiveButton(line, { class: "s-secondary" }),
      );
    return [
      ...top,
      h("p", { class: "s-hint" }, origin(lines), ". To check a line, or if it is short, over or damaged, scan its item."),
      mayReceive && actions(button("Receive all", () => endDelivery(delivery, lines, "received"), { "data-action": "receive-all" })),
      h("div", { class: "s-card s-flush", "data-key": "lines" }, h("ul", { class: "s-rows", id: "store-lines" }, lines.map(entry))),
      mayReceive && button("The rest did not arrive", () => endDelivery(delivery, lines, "missing"), { class: "s-secondary s-more", "data-action": "close-all" }),
    ];
  },
};
