// @ts-check
// Marks what is off sale whatever its stock: the rows of a stopped item, and the stores that are paused or closed.

import { ask } from "../api.js";
import { h } from "../dom.js";

/**
 * @typedef {{ storeId: string, tradingState: string }} StoreEntry
 * @typedef {{ itemIds: string[], stores: StoreEntry[] }} OffSale
 */

/** A local read, because the page must also work without a leader. */
const PATH = "/off-sale?consistency=local";

/** @param {StoreEntry} store */
const stateTag = ({ tradingState }) =>
  h("span", { class: "tag", "data-state": tradingState === "CLOSED" ? "bad" : "warn" }, `store ${tradingState.toLowerCase()}`);

/**
 * Resolves to a function that returns the tags of a row.
 * @returns {Promise<(row: { storeId: string, itemId: string }) => HTMLElement[]>}
 */
export async function readOffSaleTags() {
  /** @type {OffSale} */
  const { itemIds, stores } = await ask(PATH);
  return ({ storeId, itemId }) => [
    ...(itemIds.includes(itemId) ? [h("span", { class: "tag", "data-state": "bad" }, "sale stopped")] : []),
    ...stores.filter((store) => store.storeId === storeId).map(stateTag),
  ];
}
