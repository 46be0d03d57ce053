// @ts-check
// Movements in plain words, for an item's history and the store's activity.

import { h } from "../../shared/elements.js";
import { dateTime } from "../../shared/locale.js";
import { text } from "../../shared/messages/messages-movements.js";
import { REVERSALS, describe } from "../../shared/movement-labels.js";
import { WEIGHED, reasonText } from "../../shared/store-reasons.js";
import { readBacklog, recentMovements } from "../data/store-activity.js";
import { amount, signed } from "../data/store-amounts.js";
import { badge, button, emptyState, heading, itemLink, loading, userText } from "../store-dom.js";
import { lotName } from "../store-warnings.js";
import { undoMovement } from "../tasks/store-reversal.js";

/** @typedef {import("../data/store-api.js").Movement} Movement */

/** A longer delay is shown, because the list and its balances are in the order of booking. */
const LATE_MS = 60_000;

/**
 * When a movement occurred, who made it, and why.
 * @param {Movement} movement
 */
function byline({ kind, at, occurredAt = at, actor, staff, reason, reasonCode, alreadyCounted, reference, itemId, lots = [] }) {
  const name = staff ?? actor;
  const isExplainedByLabel = alreadyCounted || reasonCode === "MATCHED" || (kind === "COMMITTED" && reason === WEIGHED);
  const details = [
    staff && actor ? text.byStaff({ staff, device: actor }) : name && text.by({ name }),
    reason && !isExplainedByLabel && reasonText(reason),
    // The reference of the leader's block only repeats its lot.
    !(kind === "BLOCKED" && lots.length > 0 && !actor) && reference,
    lots.map((lot) => (lots.length > 1 ? `${lotName(lot)}: ${amount(lot.qty, itemId)}` : lotName(lot))).join("; "),
    Date.parse(at) - Date.parse(occurredAt) > LATE_MS && text.booked({ time: dateTime(at) }),
  ];
  return h(
    "small",
    {},
    h("time", { datetime: occurredAt }, dateTime(occurredAt)),
    details.flatMap((detail) => (detail ? [" · ", userText(detail)] : [])),
  );
}

/**
 * @param {Movement[]} movements Newest first, so that a reversal is listed whenever its original is.
 * @param {{ store?: string, mayUndo?: (movement: Movement) => boolean }} options With `store`, each entry links to its item in that store.
 */
export function movementList(movements, { store, mayUndo }) {
  const reversed = new Set(movements.map((movement) => movement.reversesSeq));
  const matched = new Set(movements.filter(({ reasonCode }) => reasonCode === "MATCHED").map((movement) => movement.reversesSeq));
  // A count replaces all earlier ones, so only the latest that stands can be undone.
  const counts = movements.filter(({ seq, kind, alreadyCounted }) => kind === "COUNTED" && !alreadyCounted && !reversed.has(seq));
  const takenAt = (/** @type {Movement} */ { occurredAt, at }) => Date.parse(occurredAt ?? at);
  const inEffect = counts.find(({ superseded }) => !superseded);
  // A count that arrived late takes effect once the later ones are undone.
  const lastCount = counts.reduce(
    (last, count) => (count.superseded && (!last || takenAt(count) > takenAt(last)) ? count : last),
    inEffect,
  );
  /** @param {Movement} movement */
  function entry(movement) {
    const { label, factor } = describe(movement);
    const change = factor * movement.qty;
    const moved =
      factor === 0 ? (movement.qty === 0 ? "" : amount(Math.abs(movement.qty), movement.itemId)) : signed(change || 0, movement.itemId);
    const isReversed = reversed.has(movement.seq);
    const description = `${label}, ${moved}, ${dateTime(takenAt(movement))}`;
    const undo =
      mayUndo?.(movement) &&
      !isReversed &&
      movement.reasonCode !== "MATCHED" &&
      movement.reasonCode !== "MERGED" &&
      (movement.kind in REVERSALS || movement === lastCount)
        ? button(text.undo(), () => undoMovement(movement, description, movements), {
            class: "s-secondary s-undo",
            "data-action": "undo",
            "aria-label": text.undoEntry({ description }),
          })
        : null;
    return h(
      "li",
      { class: "s-row", "data-key": movement.seq },
      h(
        "div",
        {},
        store ? itemLink(store, movement.itemId) : null,
        h("span", { class: "s-label" }, label, isReversed ? badge(matched.has(movement.seq) ? text.matched() : text.undone()) : null),
        byline(movement),
      ),
      undo,
      h(
        "div",
        { class: "s-figure" },
        h("b", { "data-state": change > 0 ? "good" : factor === 0 ? "quiet" : undefined }, moved),
        h("small", {}, text.onHand({ amount: amount(movement.onHand, movement.itemId) })),
      ),
    );
  }
  // The cluster's own notes about lots say nothing that staff could use.
  const shown = movements.filter(({ reasonCode, lots }) => reasonCode !== "LOTS" || lots);
  return h("ul", { class: "s-rows s-movements" }, shown.map(entry));
}

/** @type {import("../store-route.js").Screen} */
export const activityScreen = {
  followsSlowly: ({ items }) => items.length > 0,
  refresh: readBacklog,
  render({ route: { store } }) {
    const movements = recentMovements();
    const title = heading(text.activity(), text.activityHint());
    if (!movements) return [title, loading()];
    if (movements.length === 0) return [title, emptyState(text.noActivity(), text.noActivityHint())];
    return [title, h("div", { class: "s-card s-flush" }, movementList(movements, { store }))];
  },
};
