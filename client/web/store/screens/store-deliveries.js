// @ts-check
// Goods to receive: the list, and one delivery, which is all the open transfers that share a sender and a reference.

import { h } from "../../shared/elements.js";
import { around, dateTime } from "../../shared/locale.js";
import { reportedText } from "../../shared/reporters.js";
import { knownSpelling } from "../../shared/spelling.js";
import { beep, rejectScan } from "../../shared/store-toast.js";
import { amount, times, totalAmount } from "../data/store-amounts.js";
import { hasRole } from "../data/store-api.js";
import { isKit, nameOf } from "../data/store-catalog.js";
import { copy } from "../data/store-copy.js";
import { transfers } from "../data/store-records.js";
import { othersOnly } from "../data/store-reports.js";
import { text } from "../messages/messages-receipts.js";
import {
  actions,
  backLink,
  badge,
  button,
  emptyState,
  heading,
  itemLink,
  itemName,
  linkButton,
  loading,
  moreButton,
  notice,
  userText,
} from "../store-dom.js";
import { openItem, scannedUnits } from "../store-route.js";
import { stopBadge } from "../store-warnings.js";
import { deliveryId, endDelivery, receiveGoods, receiveUnannounced, sender, senderId } from "../tasks/store-receipts.js";

/**
 * @typedef {import("../data/store-api.js").Transfer} Transfer
 * @typedef {import("../store-route.js").Context} Context
 */

/** @param {Transfer[]} lines */
function byDelivery(lines) {
  /** @type {Map<string, Transfer[]>} */
  const groups = new Map();
  for (const line of lines) groups.set(deliveryId(line), [...(groups.get(deliveryId(line)) ?? []), line]);
  return [...groups.values()];
}

/** @param {{ delivery: string, sender?: string }} route Without a sender, it can name several deliveries. */
const deliveriesAt = (route) =>
  byDelivery(transfers().filter((line) => line.reference === route.delivery && (!route.sender || senderId(line) === route.sender)));

/** @param {Transfer} line */
const placeOf = (line) => ({ store: copy.store, tab: "receive", delivery: line.reference ?? "", sender: senderId(line) });

/**
 * The place of the delivery with this number, or of the choice between several.
 * @param {string} code
 */
export function deliveryWithCode(code) {
  const known = transfers().map(({ reference }) => reference);
  const [first, second] = deliveriesAt({ delivery: knownSpelling(code, known) });
  return first ? { ...placeOf(first[0]), ...(second && { sender: "" }) } : null;
}

/** @param {Transfer} line */
const origin = (line) => [
  ...around((name) => text.from({ sender: name }), userText(sender(line))),
  line.expectedAt ? ` · ${text.expectedAt({ time: dateTime(line.expectedAt) })}` : "",
];

/** @param {Transfer} line */
function receivedNote(line) {
  const reporters = othersOnly(line) > 0 ? ` (${reportedText(line, amount)})` : "";
  return line.received > 0 && ` · ${text.alreadyReceived({ qty: amount(line.received, line.itemId) })}${reporters}`;
}

/** @type {(transfer: Transfer, attributes?: Record<string, string>) => HTMLElement} */
function receiveButton(transfer, attributes) {
  const label = text.receiveLine({ name: nameOf(transfer.itemId), sender: sender(transfer) });
  // On an item's screen, the scan that opened it is the first of the receipt.
  return button(text.receive(), () => receiveGoods(transfer, { scanned: scannedUnits() }), {
    "data-action": "receive",
    "aria-label": label,
    ...attributes,
  });
}

/** @type {(context: Context, transfer: Transfer) => HTMLElement} */
export function transferCard({ caller, route }, transfer) {
  const { itemId, inTransit, reference } = transfer;
  return h(
    "li",
    { class: "s-card", "data-key": transfer.transferId },
    h(
      "div",
      { class: "s-line" },
      h("b", { class: "s-qty" }, times(inTransit, itemId)),
      itemLink(route.store, itemId),
      transfer.fromBlockId ? badge(text.blocked(), "warn") : null,
      stopBadge(itemId),
    ),
    h("small", {}, origin(transfer), reference ? [" · ", userText(reference)] : null, receivedNote(transfer)),
    hasRole(caller, "floor") && actions(receiveButton(transfer)),
  );
}

/** @param {Transfer[]} lines */
function deliveryCard(lines) {
  const [first] = lines;
  const place = placeOf(first);
  return h(
    "li",
    { class: "s-card", "data-key": deliveryId(first) },
    h("div", { class: "s-card-top" }, h("h3", {}, userText(place.delivery)), h("small", {}, text.lines({ count: lines.length }))),
    h("small", {}, origin(first), ` · ${totalAmount(lines, (line) => line.inTransit)}`),
    actions(
      linkButton(text.open(), place, {
        "data-open": "delivery",
        "aria-label": text.openDelivery({ reference: place.delivery, sender: sender(first) }),
      }),
    ),
  );
}

/** @type {import("../store-route.js").Screen} */
export const receiveScreen = {
  render(context) {
    const [{ shown }, groups] = [context.route, byDelivery(transfers())];
    const cards = groups.slice(0, shown).map((lines) => (lines[0].reference ? deliveryCard(lines) : transferCard(context, lines[0])));
    const none = copy.lists.transfers ? emptyState(text.nothingComing(), text.nothingComingHint()) : loading();
    return [
      heading(text.goodsToReceive()),
      h("p", { class: "s-hint" }, text.listHint()),
      cards.length === 0 ? none : h("ul", { class: "s-cards" }, cards),
      moreButton(context.route, { hasMore: groups.length > shown }),
    ];
  },
};

/** @type {import("../store-route.js").Screen} */
export const deliveryScreen = {
  scan({ caller, route }, scan) {
    const [lines = [], other] = deliveriesAt(route);
    if (lines.length === 0 || !hasRole(caller, "floor")) return openItem(scan);
    if (other) return rejectScan(text.chooseSender());
    const line = lines.find(({ itemId }) => itemId === scan.itemId);
    if (!line && isKit(scan.itemId)) return rejectScan(text.isKit({ name: nameOf(scan.itemId) }));
    beep(line ? "good" : "bad");
    if (line) receiveGoods(line, { scanned: scan.qty, label: scan.label, savesOnNextItem: true });
    else receiveUnannounced(scan.itemId, scan.qty, route.delivery, scan.label);
  },

  render({ caller, route }) {
    const { store, delivery } = route;
    const [deliveries, back] = [deliveriesAt(route), backLink(text.goodsToReceive(), { store, tab: "receive" })];
    if (deliveries.length > 1)
      return [back, heading(userText(delivery)), notice(text.chooseSender()), h("ul", { class: "s-cards" }, deliveries.map(deliveryCard))];
    const [lines = []] = deliveries;
    const top = [back, heading(userText(delivery), lines.length > 0 ? text.linesToReceive({ count: lines.length }) : "")];
    if (lines.length === 0) return [...top, copy.lists.transfers ? emptyState(text.nothingLeft(), text.nothingLeftHint()) : loading()];
    const mayReceive = hasRole(caller, "floor");
    /** @param {Transfer} line */
    const entry = (line) =>
      h(
        "li",
        { class: "s-row", "data-key": line.transferId },
        h(
          "div",
          {},
          h("span", { class: "s-label" }, itemName(line.itemId)),
          h(
            "small",
            {},
            text.expected({ qty: amount(line.inTransit, line.itemId) }),
            receivedNote(line),
            line.fromBlockId && badge(text.blocked(), "warn"),
            stopBadge(line.itemId),
          ),
        ),
        mayReceive && receiveButton(line, { class: "s-secondary" }),
      );
    return [
      ...top,
      h("p", { class: "s-hint" }, origin(lines[0]), ". ", text.deliveryHint()),
      mayReceive && actions(button(text.receiveAll(), () => endDelivery(delivery, lines, "received"), { "data-action": "receive-all" })),
      h("div", { class: "s-card s-flush", "data-key": "lines" }, h("ul", { class: "s-rows", id: "store-lines" }, lines.map(entry))),
      mayReceive &&
        button(text.restMissing(), () => endDelivery(delivery, lines, "missing"), {
          class: "s-secondary s-more",
          "data-action": "close-all",
        }),
    ];
  },
};
