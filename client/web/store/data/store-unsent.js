// @ts-check
// An item's balance with the writes that wait in the outbox, for the tasks that turn a look at the shelf into a count.

import { openLines } from "./store-api.js";
import { copy, listed } from "./store-copy.js";
import { waiting } from "./store-outbox.js";
import { blocks, requestedUnits } from "./store-records.js";
import { addedBy, lineOf } from "./store-reports.js";

/** @type {(onHand: number, item: string, command: any, effects?: import("./store-copy.js").Effects) => number} */
function afterCommand(onHand, item, command, effects) {
  const { op, type, transferId, lines = [command] } = command;
  if (op === "receiveTransfer") {
    const after = effects?.transfers?.find((line) => line.transferId === transferId && line.itemId === item);
    return after ? onHand + addedBy(command, command.qty, after) : onHand;
  }
  if (op === "shipTransfer")
    return effects?.requests?.some((it) => it.transferId === transferId && it.itemId === item) ? onHand - command.qty : onHand;
  const units = lines.find((/** @type {{ itemId?: string }} */ line) => line.itemId === item);
  if (!units) return onHand;
  if (op === "count" || type === "COUNT") return units.counted;
  if (op === "adjust") return onHand + units.delta;
  if (op === "receive" || type === "RETURN") return onHand + units.qty;
  if (op === "fulfilOrder") return onHand - addedBy(command, units.qty, lineOf(effects?.orders?.[0], units));
  return op === "writeOff" || command.fromStoreId === copy.store ? onHand - units.qty : onHand;
}

/** @returns {any[]} The commands of this store's waiting writes, as they were entered. */
export const unsentCommands = () =>
  waiting().flatMap(({ store, body, entered = body, isUndone }) => (store === copy.store && !isUndone && entered.commands) || []);

/** @param {string} item */
export function onHandWithUnsent(item) {
  let onHand = copy.rows.get(item)?.onHand ?? 0;
  for (const { store, body, entered = body, effects, items, isUndone } of waiting()) {
    if (store !== copy.store || isUndone || !items?.includes(item)) continue;
    for (const command of entered.commands ?? []) onHand = afterCommand(onHand, item, command, effects);
  }
  return onHand;
}

/** @param {string} item */
export const blockedWithUnsent = (item) =>
  blocks()
    .flatMap((block) => openLines(block, copy.store))
    .reduce((sum, line) => sum + (line.itemId === item ? line.reserved : 0), 0);

/**
 * The units of an item that its row still reserves for requests, although this device has shipped or ended those.
 * @param {string} item
 */
export const unsentRequestedUnits = (item) => reservedForRequests(item) - requestedUnits(item).requested;

/** @param {string} item */
export const reservedForRequests = (item) =>
  listed("requests").reduce((sum, { itemId, status, qty }) => sum + (itemId === item && status === "REQUESTED" ? qty : 0), 0);
