// @ts-check
// Asks before a task books the quantity that a colleague or a count booked shortly before, because it may be the same goods.

import { dateTime } from "../../shared/locale.js";
import { text as unreceived } from "../../shared/messages/messages-unreceived.js";
import {
  SAME_ARRIVAL_MS,
  SEARCHED_MOVEMENTS,
  countsIncluding,
  recentChanges,
  recentReturns,
  repeatsChanges,
} from "../../shared/recent-changes.js";
import { recentMovements } from "../data/store-activity.js";
import { amount } from "../data/store-amounts.js";
import { listHistory } from "../data/store-api.js";
import { nameOf } from "../data/store-catalog.js";
import { nodeTimeMs } from "../data/store-clock.js";
import { isOnline } from "../data/store-connection.js";
import { copy } from "../data/store-copy.js";
import { requests } from "../data/store-records.js";
import { staffName } from "../data/store-staff.js";
import { onHandWithUnsent } from "../data/store-unsent.js";
import { text } from "../messages/messages-receipts.js";

/** @typedef {import("../data/store-api.js").Movement} Movement */

/** A sheet reads the histories of this many of its items. */
const MAX_HISTORIES = 20;

/**
 * Reads the item's history while its sheet is open. Saving never waits for it, and without it only the store's latest movements are known.
 * @type {(item: string, isRead?: boolean) => () => Movement[]}
 */
function followHistory(item, isRead = true) {
  /** @type {Movement[]} */
  let read = [];
  if (isRead && isOnline())
    listHistory(copy.store, item, SEARCHED_MOVEMENTS).then(
      ({ items }) => (read = items),
      () => {},
    );
  return () => [...(recentMovements() ?? []).filter(({ itemId, seq }) => itemId === item && seq > (read[0]?.seq ?? 0)), ...read];
}

/** @type {(movement: Movement, callerName: string | null) => boolean} */
const isOwn = ({ kind, actor, staff }, callerName) => kind !== "COUNTED" && (actor ?? null) === callerName && (staff ?? "") === staffName();

/** @param {Movement[]} changes */
const entriesOf = (changes) =>
  changes
    .map(({ itemId, qty, at, reference, staff, actor }) =>
      [amount(Math.abs(qty), itemId), dateTime(at), reference, staff ?? actor].filter(Boolean).join(" · "),
    )
    .join("; ");

/** @type {(item: string) => (qty: number) => string | null} */
export function repeatedGainQuestion(item) {
  const history = followHistory(item);
  return (qty) => {
    if (onHandWithUnsent(item) - (copy.rows.get(item)?.onHand ?? 0) === qty) return text.repeatsUnsent({ qty: amount(qty, item) });
    const gains = recentChanges(history(), nodeTimeMs(), 1);
    return repeatsChanges(gains, qty) ? text.repeatsGain({ entries: entriesOf(gains) }) : null;
  };
}

/** @param {Movement[]} counts */
function countsQuestion(counts) {
  const entries = counts.map((count) => `${nameOf(count.itemId)} · ${entriesOf([count])}`).join("; ");
  return counts.length > 0 ? `${unreceived.countMayInclude()} ${entries}. ${unreceived.countAgain()}` : null;
}

/** @type {(items: string[]) => (qtyOf: (item: string) => number) => string | null} For a hand-over or a shipment. */
export function countedDepartureQuestion(items) {
  const histories = items.map((item, index) => followHistory(item, index < MAX_HISTORIES));
  return (qtyOf) => countsQuestion(items.flatMap((item, index) => countsIncluding(histories[index](), nodeTimeMs(), -qtyOf(item))));
}

/** @type {(item: string) => (qty: number) => string | null} */
export function repeatedReturnQuestion(item) {
  const history = followHistory(item);
  return (qty) => {
    const returns = recentReturns(history(), nodeTimeMs());
    if (repeatsChanges(returns, qty)) return text.repeatsReturn({ entries: entriesOf(returns) });
    return countsQuestion(countsIncluding(history(), nodeTimeMs(), qty));
  };
}

/**
 * Staff often throw away one unit after another, so their own write-offs raise no question.
 * @type {(item: string, callerName: string | null) => (qty: number) => string | null}
 */
export function repeatedLossQuestion(item, callerName) {
  const history = followHistory(item);
  return (qty) => {
    const losses = recentChanges(history(), nodeTimeMs(), -1).filter((loss) => !isOwn(loss, callerName));
    return repeatsChanges(losses, qty) ? text.repeatsLoss({ entries: entriesOf(losses) }) : null;
  };
}

/**
 * Head office may have requested or entered the same shipment, and staff often send another quantity than it states.
 * @type {(item: string, callerName: string | null) => (qty: number, toStoreId: string) => string | null}
 */
export function repeatedShipmentQuestion(item, callerName) {
  const history = followHistory(item);
  return (qty, toStoreId) => {
    const requested = requests().find((line) => line.itemId === item && line.toStoreId === toStoreId);
    if (requested) return text.repeatsRequest({ qty: amount(requested.qty, item) });
    const shipments = history()
      .filter((it) => it.kind === "TRANSFER_OUT" && it.incoming?.toStoreId === toStoreId && !isOwn(it, callerName))
      .filter(({ at }) => nodeTimeMs() - Date.parse(at) <= SAME_ARRIVAL_MS);
    if (shipments.length > 0) return text.repeatsShipment({ entries: entriesOf(shipments) });
    return countsQuestion(countsIncluding(history(), nodeTimeMs(), -qty));
  };
}
