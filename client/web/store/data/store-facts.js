// @ts-check
// Books goods that have moved although their order, delivery, request or block has changed. `store-outbox` calls it, so it also covers
// writes that were queued before the page was upgraded.
//
// A write is first sent with its conditions, which let only one of two devices book the same goods. If it is refused, the units that
// no colleague has reported are sent as store events, which no state of their document can refuse.

import { recover } from "./store-api.js";
import { request } from "./store-connection.js";
import { lotOf, lotsFor, shippedLots } from "./store-lots.js";
import { duplicateHandOvers, duplicateReceipts, lineOf } from "./store-reports.js";
import { recordId } from "./store-write.js";

/**
 * @typedef {import("./store-outbox.js").Entry} Entry
 * @typedef {import("./store-write.js").Units} Units
 * @typedef {{ itemId: string, qty: number, duplicates: number }} Goods `duplicates` were reported by colleagues since the device saw the
 *   document.
 */

/** Sending one of these again changes nothing, even without an idempotency key. */
const REPEATABLE = ["storeEvent", "receive", "block", "closeTransfer", "shipTransfer", "transfer"];

const CANCELLED = { code: "request_cancelled", detail: "the goods were shipped although their request had been cancelled", isBooked: true };

/** @param {string} path */
const findDocument = (path) => request(path).catch(recover([403, 404, 410], null));

/**
 * Colleagues may share a block, so units that still fit it are no duplicates.
 * @type {(command: any, effects: import("./store-copy.js").Effects) => Promise<{ duplicates: number, open: number }>}
 */
async function readBlock({ holdId, lines: [units], ifOpenQty = units.qty }, { blocks }) {
  const [seen, now] = [lineOf(blocks?.[0], units), lineOf(await findDocument(`/holds/${holdId}`), units)];
  const duplicates = now && units.qty > now.reserved ? ifOpenQty - now.reserved - (now.released - (seen?.released ?? 0)) : 0;
  return { duplicates, open: now?.reserved ?? 0 };
}

/**
 * For each command that names a document, the members of its event and its goods.
 * @type {Record<string, (command: any, effects: import("./store-copy.js").Effects) => Promise<{ event: object, goods: Goods[] }>>}
 */
const EVENTS = {
  async fulfilOrder({ orderId, lines, reporter }, { orders }) {
    const order = await findDocument(`/orders/${orderId}`);
    /** @param {Units} units */
    const goods = (units) => ({
      ...units,
      duplicates: duplicateHandOvers({ reporter }, units.qty, lineOf(orders?.[0], units), lineOf(order, units)),
    });
    return { event: { type: "FULFILLMENT", orderId }, goods: lines.map(goods) };
  },
  async receiveTransfer({ transferId, qty, ifOpenQty, reporter, lots }, { transfers = [] }) {
    const [[seen], now] = [transfers.filter((line) => line.transferId === transferId), await findDocument(`/transfers/${transferId}`)];
    const duplicates = duplicateReceipts({ reporter, qty, ifOpenQty }, seen, now);
    const event = { type: "RECEIPT", transferId, lots: lotsFor(lots, qty, Math.max(0, duplicates)) };
    return { event, goods: [{ itemId: seen.itemId, qty, duplicates }] };
  },
  async writeOff(command, effects) {
    const { duplicates } = await readBlock(command, effects);
    return { event: { type: "WASTE", blockId: command.holdId }, goods: [{ ...command.lines[0], duplicates }] };
  },
};

/** @typedef {{ command: any, duplicated?: string[], wasCancelled?: boolean }} Conversion */

/**
 * A request is shipped only once. If a colleague has done that, the units beyond theirs become a transfer of their own.
 * @type {(command: any, store: string, effects: import("./store-copy.js").Effects) => Promise<Conversion>}
 */
async function convertedShipment(command, store, { requests = [] }) {
  const { transferId, qty, occurredAt } = command;
  const [{ itemId, toStoreId, reference }] = requests.filter((line) => line.transferId === transferId);
  const now = await findDocument(`/transfers/${transferId}`);
  if (now?.kind === "REQUEST")
    return { command: { ...command, ifVersion: undefined }, wasCancelled: qty > 0 && now.status === "CANCELLED" };
  const shipped = now ? now.qty - now.returned : 0;
  const rest = {
    op: "transfer",
    transferId: recordId("T"),
    itemId,
    qty: qty - shipped,
    lots: shippedLots(command.lots, qty - shipped, shipped),
    fromStoreId: store,
    toStoreId,
    reference,
    occurredAt,
  };
  return { command: qty > shipped && rest, duplicated: shipped > 0 ? [itemId] : [], wasCancelled: qty > 0 && shipped === 0 };
}

/**
 * The leader shrinks and ends a lot's block as its estimate changes, which is no conflict. What was found is written off all the same, from
 * the block as far as that still has units.
 * @type {(entry: Entry) => Promise<Conversion>}
 */
async function convertedLotTask({ id, store, body, effects = {} }) {
  const [writeOff, { delta = 0 } = {}] = body.commands;
  const { holdId, lines, reason, occurredAt } = writeOff;
  const [[{ itemId, qty }], { duplicates, open }] = [lines, await readBlock(writeOff, effects)];
  const found = qty - delta - Math.max(0, duplicates);
  const event = { op: "storeEvent", storeId: store, type: "WASTE", occurredAt, reason, itemId, ...lotOf(writeOff) };
  const commands = [
    found > 0 && open > 0 && { ...event, eventId: `${id}-0`, blockId: holdId, qty: Math.min(found, open) },
    found > open && { ...event, eventId: `${id}-1`, qty: found - open },
    found < open && { op: "releaseBlock", holdId },
  ];
  return { command: commands.filter(Boolean), duplicated: duplicates > 0 ? [itemId] : [] };
}

/** @type {(command: any, eventId: string, entry: Entry) => Promise<Conversion>} */
async function converted(command, eventId, { store, createdAt, effects = {} }) {
  const { op, reason, reference, reporter, occurredAt = new Date(createdAt).toISOString() } = command;
  // A fact creates its row.
  if (op === "createSku") return { command: null };
  if (op === "shipTransfer") return convertedShipment(command, store, effects);
  if (!(op in EVENTS)) return { command: { ...command, fromBlockId: undefined } };
  const { event, goods } = await EVENTS[op](command, effects);
  const lines = goods.map(({ itemId, qty, duplicates }) => ({ itemId, qty: qty - Math.max(0, duplicates) })).filter(({ qty }) => qty > 0);
  return {
    command: lines.length > 0 && {
      op: "storeEvent",
      storeId: store,
      eventId,
      occurredAt,
      reason,
      reference,
      reporter,
      ...event,
      ...(op === "fulfilOrder" ? { lines } : lines[0]),
    },
    duplicated: goods.filter(({ duplicates }) => duplicates > 0).map(({ itemId }) => itemId),
  };
}

/** @type {(command: any) => boolean} */
const movesGoods = ({ op, fromBlockId, occurredAt }) =>
  op in EVENTS || ["storeEvent", "receive", "shipTransfer"].includes(op) || Boolean(fromBlockId && occurredAt);

/** @type {(entry: Entry) => boolean} */
export const hasFacts = ({ body }) => Boolean(body.atomic) && body.commands.some(movesGoods);

/**
 * What to send in place of a refused write. The batch is not atomic, so no other command can hold the facts back. It is empty if all of
 * the goods are duplicates.
 * @type {(entry: Entry, refusal: import("./store-write.js").Refusal) => Promise<Pick<Entry, "body" | "entered" | "caveat" | "hasOwnIds" |
 *   "isByLine">>}
 */
export async function asFacts(entry, { code, detail }) {
  /** @type {any[]} */
  const entered = entry.body.commands;
  const parts = [];
  if (entry.isLotTask) parts.push(await convertedLotTask(entry));
  // One read at a time, because a long delivery would take every connection.
  else for (const [at, command] of entered.entries()) parts.push(await converted(command, `${entry.id}-${at}`, entry));
  const [commands, duplicated] = [parts.flatMap(({ command }) => command || []), parts.flatMap((part) => part.duplicated ?? [])];
  const facts = {
    entered: entry.body,
    body: { commands },
    hasOwnIds: entry.hasOwnIds || commands.every(({ op }) => REPEATABLE.includes(op)),
    isByLine: false,
  };
  if (entered.some(({ fromBlockId }) => fromBlockId))
    return { ...facts, caveat: { code, detail: `shipped without its block: ${detail}`, isBooked: true } };
  if (duplicated.length === 0) return parts.some(({ wasCancelled }) => wasCancelled) ? { ...facts, caveat: CANCELLED } : facts;
  const caveat = {
    code: "reported_twice",
    detail: `units that somebody else had booked were not booked again: check ${duplicated.join(", ")}`,
    isBooked: true,
  };
  return { ...facts, caveat, body: { commands: commands.some((command) => movesGoods(command) || command.fromStoreId) ? commands : [] } };
}
