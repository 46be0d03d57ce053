// @ts-check
// What a write consists of, and how its refusal is worded. Tasks build writes, and `store-outbox` sends them.

import { nameOf } from "./store-catalog.js";
import { now } from "./store-clock.js";
import { hasShopFloorFeatures } from "./store-copy.js";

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
 */

/** @typedef {{ storeId: string, itemId: string, qty: number }} Units */
/** @typedef {{ code: string, detail: string, index?: number, tallyId?: string, lines?: { itemId: string }[], failures?: Refusal[] }} Refusal */

export const CHANGED = "Somebody has changed this in the meantime. Look at it again.";
export const FEWER_IN_RECORDS = "The records have fewer units in the store. Write off fewer, or release the units if they were already gone at the last count.";
/** @type {Record<string, string>} */
const REFUSALS = {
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
  forbidden: "This also concerns another store. Ask somebody whose key covers all of them.",
  cursor_compacted: "The count was made too long ago. Count again.",
  below_zero: FEWER_IN_RECORDS,
  sku_exists: "Somebody has added this item to the store in the meantime. Enter this again.",
  already_reversed: "Somebody has already undone this.",
  stocktake_closed: "The stocktake has already been posted or cancelled.",
  stocktake_limit: "The store has too many open stocktakes, or this one is full. Post or cancel one first.",
};

/** @param {number} bytes */
export const randomHex = (bytes) => Array.from(crypto.getRandomValues(new Uint8Array(bytes)), (byte) => byte.toString(16).padStart(2, "0")).join("");

export const randomId = () => `store-${randomHex(16)}`;

/**
 * An id with a UUIDv7, which spares the cluster a look-up in its archive. `crypto.randomUUID` makes none, and needs TLS.
 * @param {"H" | "T" | "ST"} prefix
 */
export function recordId(prefix) {
  const [time, random] = [Date.parse(now()).toString(16).padStart(12, "0"), randomHex(9)];
  return `${prefix}-${time.slice(0, 8)}-${time.slice(8)}-7${random.slice(0, 3)}-8${random.slice(3, 6)}-${random.slice(6)}`;
}

/**
 * Changes of stock are atomic batches, even of one command, because only a batch's response has the `seq` that an undo needs.
 * @param {(object | false | null | undefined)[]} commands
 */
export const batch = (...commands) => ({ path: "/batch", body: { atomic: true, commands: commands.filter(Boolean) } });

/**
 * The members of a command that make the cluster refuse it if its record has changed. An older cluster gets none.
 * @param {{ ifOpenQty?: number, ifHoldId?: string }} expected
 */
export const conditions = (expected) => (hasShopFloorFeatures() ? expected : {});

/** Makes a command a fact of this moment, which is booked correctly however late it arrives. An older cluster cannot date commands. */
export const dated = () => (hasShopFloorFeatures() ? { occurredAt: now() } : {});

/**
 * The body of a write that replaces an unsent one in its slot. The cluster never sees the earlier pick, so its conditions carry over.
 * @type {(earlier: Write, later: Write) => any}
 */
export function replacingBody(earlier, { body }) {
  const pick = body.commands?.[0];
  if (pick?.op !== "pickOrder") return body;
  const [{ lines: before, ifHoldId }] = earlier.body.commands;
  const lines = pick.lines.map((/** @type {Units} */ line, /** @type {number} */ at) => ({ ...line, ifPicked: before[at].ifPicked }));
  return batch({ ...pick, lines, ifHoldId }).body;
}

/** @param {string[]} items */
export const takesBlockedUnits = (items) =>
  `This would take blocked units of ${items.map(nameOf).join(", ") || "an item"}, which must not be sold. If they are fine, release them first. If you have others, count the shelf.`;

/** @type {(error: import("./api.js").Failed & { problem?: Refusal }, write: Write) => string} */
export function refusalText({ code, message, problem }, { refusals, isByLine, items = [] }) {
  const cause = problem?.failures?.[0];
  const refusal = cause ?? problem;
  if (refusal?.code === "stock_blocked") return takesBlockedUnits(refusal.lines?.map((line) => line.itemId) ?? []);
  const text = { ...REFUSALS, ...refusals }[cause?.code ?? code] ?? cause?.detail ?? message;
  const names = isByLine ? (problem?.failures ?? []).map(({ index = 0 }) => nameOf(items[index])) : [];
  if (names.length === 0) return text;
  return `${text} This concerns ${names.join("; ")}.${names.length < items.length ? " The other lines were not booked either: open the delivery and enter them again." : ""}`;
}
