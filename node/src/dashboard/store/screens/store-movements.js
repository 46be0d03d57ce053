// @ts-check
// Movements in plain words, for an item's history and the store's activity.

import { h } from "./dom.js";
import { readBacklog, recentMovements } from "./store-activity.js";
import { amount, signed } from "./store-amounts.js";
import { badge, button, dateTime, emptyState, heading, itemLink, loading, userText } from "./store-dom.js";
import { WASTE } from "./store-outgoing.js";
import { undoMovement } from "./store-reversal.js";

/** @typedef {import("./store-api.js").Movement} Movement */

/**
 * Each kind's label, and the factor by which its `qty` changes the units on hand.
 * @type {Record<string, [string, number]>}
 */
const KINDS = {
  CREATED: ["Added to the store", 1],
  RESERVED: ["Held for a customer", 0],
  CONFIRMED: ["Sold", -1],
  RELEASED: ["Released", 0],
  EXPIRED: ["Hold expired", 0],
  EXTENDED: ["Hold extended", 0],
  SOLD: ["Sold at the till", -1],
  RECEIVED: ["Delivery received", 1],
  ADJUSTED: ["Corrected", 1],
  COUNTED: ["Counted", 1],
  TRANSFER_OUT: ["Sent to another store", -1],
  TRANSFER_IN: ["Transfer received", 1],
  SHORTFALL: ["Did not arrive", 0],
  POLICY: ["Settings changed", 0],
  RETIRED: ["Taken off sale", 0],
  REACTIVATED: ["Put back on sale", 0],
  COMMITTED: ["Ordered, to be picked", 0],
  BLOCKED: ["Blocked", 0],
  WRITTEN_OFF: ["Written off", -1],
  EXPECTED: ["Delivery announced", 0],
  REVERSED: ["Undone", 1],
};

/**
 * The kinds that can be reversed, each with the label of its reversal.
 * @type {Record<string, string>}
 */
const REVERSALS = {
  CONFIRMED: "Sale undone",
  SOLD: "Till sale undone",
  RECEIVED: "Receipt undone",
  ADJUSTED: "Correction undone",
  TRANSFER_OUT: "Shipment undone",
  TRANSFER_IN: "Transfer receipt undone",
  WRITTEN_OFF: "Write-off undone",
};

/** @param {Movement} movement */
function describe({ kind, qty, receiptKind, orderId, reversedKind, alreadyCounted, reason, reasonCode, bookEntry, superseded }) {
  const [label, factor] = KINDS[kind] ?? [kind.toLowerCase().replaceAll("_", " "), 0];
  if (alreadyCounted) return { label: "Already in the last count", factor };
  if (reasonCode === "MATCHED") return { label: reversedKind ? "Earlier entry replaced" : "Order's sale redated", factor };
  if (reasonCode === "MERGED" && kind === "ADJUSTED") return { label: "Items merged", factor };
  if (bookEntry) return { label: "Set from the books", factor };
  if (superseded) return { label: "Counted before a later count", factor };
  if (kind === "ADJUSTED" && (reasonCode === "WASTE" || reason?.startsWith(WASTE))) return { label: "Waste", factor };
  if (reversedKind === "COUNTED") return { label: "Count undone", factor };
  if (reversedKind === "RECEIVED" && orderId) return { label: "Return undone", factor };
  if (reversedKind) return { label: REVERSALS[reversedKind] ?? label, factor };
  if (kind === "RECEIVED" && (receiptKind === "RETURN" || orderId)) return { label: "Returned by a customer", factor };
  return { label: kind === "EXPECTED" && qty < 0 ? "Delivery withdrawn" : label, factor };
}

/**
 * @param {Movement[]} movements Newest first, so that a reversal is listed whenever its original is.
 * @param {{ store?: string, mayUndo?: boolean }} options With `store`, each entry links to its item in that store.
 */
export function movementList(movements, { store, mayUndo }) {
  const reversed = new Set(movements.map((movement) => movement.reversesSeq));
  const matched = new Set(movements.filter(({ reasonCode }) => reasonCode === "MATCHED").map((movement) => movement.reversesSeq));
  // A count replaces all earlier ones, so only the latest that stands can be undone.
  const counts = movements.filter(({ seq, kind, alreadyCounted }) => kind === "COUNTED" && !alreadyCounted && !reversed.has(seq));
  const takenAt = (/** @type {Movement} */ { occurredAt, at }) => Date.parse(occurredAt ?? at);
  const inEffect = counts.find(({ superseded }) => !superseded);
  // A count that arrived late takes effect once the later ones are undone.
  const lastCount = counts.reduce((last, count) => (count.superseded && (!last || takenAt(count) > takenAt(last)) ? count : last), inEffect);
  /** @param {Movement} movement */
  function entry(movement) {
    const { label, factor } = describe(movement);
    const change = factor * movement.qty;
    const moved = factor === 0 ? (movement.qty === 0 ? "" : amount(Math.abs(movement.qty), movement.itemId)) : signed(change || 0, movement.itemId);
    const details = [movement.actor && `by ${movement.actor}`, movement.reason?.replace(WASTE, ""), movement.reference].flatMap((text) => (text ? [" · ", userText(text)] : []));
    const isReversed = reversed.has(movement.seq);
    const description = `${label}, ${amount}, ${dateTime(movement.at)}`;
    const undo =
      mayUndo && !isReversed && movement.reasonCode !== "MATCHED" && movement.reasonCode !== "MERGED" && (movement.kind in REVERSALS || movement === lastCount)
        ? button("Undo", () => undoMovement(movement, description, movements), { class: "s-secondary s-undo", "data-action": "undo", "aria-label": `Undo: ${description}` })
        : null;
    return h(
      "li",
      { class: "s-row", "data-key": movement.seq },
      h("div", {}, store ? itemLink(store, movement.itemId) : null, h("span", { class: "s-label" }, label, isReversed ? badge(matched.has(movement.seq) ? "Matched" : "Undone") : null), h("small", {}, h("time", { datetime: movement.at }, dateTime(movement.at)), details)),
      undo,
      h("div", { class: "s-figure" }, h("b", { "data-state": change > 0 ? "good" : factor === 0 ? "quiet" : undefined }, moved), h("small", {}, `${amount(movement.onHand, movement.itemId)} on hand`)),
    );
  }
  return h("ul", { class: "s-rows s-movements" }, movements.map(entry));
}

/** @type {import("./store-route.js").Screen} */
export const activityScreen = {
  followsSlowly: ({ items }) => items.length > 0,
  refresh: readBacklog,
  render({ route: { store } }) {
    const movements = recentMovements();
    const title = heading("Activity", "The latest changes, as they happen");
    if (!movements) return [title, loading()];
    if (movements.length === 0) return [title, emptyState("No recent activity", "Sales, deliveries and counts appear here as they happen.")];
    return [title, h("div", { class: "s-card s-flush" }, movementList(movements, { store }))];
  },
};
