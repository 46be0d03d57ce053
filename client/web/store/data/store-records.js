// @ts-check
// The store's records as screens show them: the copy, with the effects of the writes that wait in the outbox.

import { openLines } from "./store-api.js";
import { copy, listed, withTally } from "./store-copy.js";
import { waiting } from "./store-outbox.js";

/**
 * @template {import("./store-copy.js").ListName} Name
 * @param {Name} name
 * @returns {import("./store-copy.js").Records[Name][]}
 */
function current(name) {
  return listed(
    name,
    waiting().flatMap(({ store, effects }) => (store === copy.store && effects) || []),
  );
}

export const orders = () => current("orders").filter((order) => openLines(order, copy.store).length > 0);

export const transfers = () => current("transfers").filter((transfer) => transfer.inTransit > 0);

export const blocks = () => current("blocks").filter((block) => openLines(block, copy.store).length > 0);

export const stocktakes = () => current("stocktakes");

export const requests = () => current("requests").filter(({ status }) => status === "REQUESTED");

/** @param {import("./store-api.js").TransferRequest[]} lines Only this device knows what it has picked for requests. */
export const packedOf = (lines) => lines.reduce((sum, { transferId }) => sum + (copy.notes.packed?.[transferId] ?? 0), 0);

/**
 * An item's units on open requests, and those of them that this device has picked.
 * @param {string} item
 */
export function requestedUnits(item) {
  const lines = requests().filter(({ itemId }) => itemId === item);
  return { requested: lines.reduce((sum, { qty }) => sum + qty, 0), packed: packedOf(lines) };
}

/**
 * A stocktake's lines that this device knows of, by item.
 * @param {string} stocktakeId
 */
export function stocktakeLines(stocktakeId) {
  const lines = new Map(copy.tallies[stocktakeId]);
  for (const tally of waiting().map((entry) => entry.effects?.tally)) {
    if (tally?.stocktakeId === stocktakeId) lines.set(tally.itemId, withTally(lines.get(tally.itemId), tally));
  }
  return lines;
}
