// @ts-check
// What a write consists of, and how its refusal is worded. Tasks build writes, and `store-outbox` sends them.

import { errorText, explanationOf } from "../../shared/errors.js";
import { newUuid, randomHex } from "../../shared/ids.js";
import { text } from "../messages/messages-outbox.js";
import { nameOf } from "./store-catalog.js";
import { now } from "./store-clock.js";
import { copy } from "./store-copy.js";

/**
 * @typedef {object} Write
 * @property {string} path
 * @property {any} body
 * @property {string} summary The change in words, with the names of its items.
 * @property {string[]} [items] The items whose balance it changes.
 * @property {import("./store-copy.js").Effects} [effects]
 * @property {Record<string, string>} [refusals] Words for the error codes that have a particular meaning for this write.
 * @property {boolean} [hasOwnIds] Whether its ids make a retry safe after the idempotency key has expired, or with another API key.
 * @property {import("./store-decision.js").Basis} [basis] What its `ifVersion` stands for.
 * @property {string} [slot] A write replaces the one before it if that has the same slot and was never sent.
 * @property {boolean} [isPacked] Whether the units that it hands over were picked, as they are again after an undo.
 * @property {boolean} [isByLine] Whether it has one command for each of `items`, so that a refusal can name its lines.
 * @property {string} [order] The order that it prepares. Its refusal no longer matters if a later write `handsOver` that order.
 * @property {string} [handsOver]
 * @property {boolean} [isLotTask] Whether it writes off what was found of a blocked lot, and releases the rest of the block.
 * @property {boolean} [isNotice] Whether it tells the centre about another write.
 */

/** @typedef {{ storeId: string, itemId: string, qty: number }} Units */
/**
 * @typedef {{ code: string, detail: string, retryable?: boolean, index?: number, tallyId?: string, lines?: { itemId: string }[],
 *   cause?: string, failures?: Refusal[] }} Refusal
 */

export const CHANGED = text.changed();
/** @type {Record<string, string>} */
const REFUSALS = {
  outcome_unknown: text.unknown(),
  reported_twice: text.reportedTwice(),
  record_changed: CHANGED,
  version_conflict: CHANGED,
  exceeds_order: CHANGED,
  order_conflict: CHANGED,
  over_receipt: CHANGED,
  transfer_conflict: CHANGED,
  exceeds_hold: CHANGED,
  hold_released: CHANGED,
  hold_confirmed: CHANGED,
  // A list hides other stores' lines from a store's key, so the page cannot tell beforehand that a block or an order spans stores.
  forbidden: text.forbidden(),
  cursor_compacted: text.countTooOld(),
  below_zero: text.fewerInRecords(),
  sku_exists: text.itemAdded(),
  already_reversed: text.alreadyUndone(),
  stocktake_closed: text.stocktakeClosed(),
  stocktake_limit: text.stocktakeLimit(),
  unknown_store: text.unknownStore(),
};

export const randomId = () => `store-${randomHex(16)}`;

/**
 * An id with a UUIDv7, which spares the cluster a look-up in its archive.
 * @param {"H" | "T" | "ST"} prefix
 */
export const recordId = (prefix) => `${prefix}-${newUuid(Date.parse(now()))}`;

/**
 * Changes of stock are atomic batches, even of one command, because only a batch's response has the `seq` that an undo needs.
 * An atomic batch takes no store event.
 * @param {(object | false | null | undefined)[]} commands
 */
export const batch = (...commands) => ({
  path: "/batch",
  body: {
    atomic: !commands.some((command) => command && "op" in command && command.op === "storeEvent"),
    commands: commands.filter(Boolean),
  },
});

/** Lets the cluster pair a hand-over, a receipt or a return with the till's or the shop's report of it. */
export const BY_STAFF = { reporter: "STAFF" };

/** Makes a command a fact, by default of this moment, which is booked correctly however late it arrives. */
export const dated = (occurredAt = now()) => ({ occurredAt });

/**
 * A store event of this moment.
 * @type {(type: string, members: object) => object}
 */
export const fact = (type, members) => ({
  op: "storeEvent",
  storeId: copy.store,
  eventId: randomId(),
  occurredAt: now(),
  type,
  ...members,
});

/**
 * The body of a write that replaces an unsent one in its slot. The cluster never sees the earlier pick, so its conditions carry over.
 * @type {(earlier: Write, later: Write) => any}
 */
export function replacingBody(earlier, { body }) {
  const pick = body.commands?.[0];
  if (pick?.op !== "pickOrder") return body;
  const [{ lines: before }] = earlier.body.commands;
  const lines = pick.lines.map((/** @type {Units} */ line, /** @type {number} */ at) => ({ ...line, ifPicked: before[at].ifPicked }));
  return batch({ ...pick, lines }).body;
}

/** @param {string[]} items */
export const takesBlockedUnits = (items) => text.takesBlocked({ names: items.map(nameOf).join(", ") || text.anItem() });

/** @type {(failures: Refusal[], write: Write) => string} */
export function refusalText(failures, { body, refusals, isByLine, items = [] }) {
  const [cause] = failures;
  const explained = explanationOf(cause);
  if (explained) return explained;
  if (cause.code === "stock_blocked") return takesBlockedUnits(cause.lines?.map((line) => line.itemId) ?? []);
  const names = isByLine ? failures.flatMap(({ index }) => (index === undefined ? [] : nameOf(items[index]))) : [];
  const lines =
    names.length > 0 ? [text.concerns({ names: names.join("; ") }), body.atomic && names.length < items.length && text.otherLines()] : [];
  return [{ ...REFUSALS, ...refusals }[cause.code] ?? errorText(cause), ...lines].filter(Boolean).join(" ");
}

/** @type {Record<string, string>} */
const CONFLICTS = {
  reported_twice: text.partlyReportedTwice(),
  order_conflict: text.orderEnded(),
  exceeds_order: text.orderReduced(),
  over_return: text.overReturned(),
  over_receipt: text.overReceived(),
  request_cancelled: text.requestCancelled(),
  store_corrected: text.storeCorrected(),
};

/** @type {(conflict: Refusal, write: Write) => string} */
export const conflictText = ({ code }, { refusals }) => refusals?.[code] ?? CONFLICTS[code] ?? text.conflict();
