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
