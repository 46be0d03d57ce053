// @ts-check
// Marks what is off sale whatever its stock: the rows of a stopped item, and the stores that are paused or closed.

import { ask, poll } from "../api.js";
import { byId, fill, h, number } from "../dom.js";
import { storeLink } from "./operator-stores.js";
import { time } from "./operator-time.js";

/**
 * @typedef {{ storeId: string, name?: string, tradingState: string, pausedUntil?: string }} StoreEntry
 * @typedef {{ itemIds: string[], stores: StoreEntry[] }} OffSale
 */

/** A local read, because the page must also work without a leader. */
const PATH = "/off-sale?consistency=local";
const REFRESH_MS = 5000;
/** How long the last list stays when the node does not respond. */
const KEEP_MS = 15_000;
/** The most stores that are listed, since a whole chain may pause for a holiday. */
const MAX_LISTED = 20;

/** @param {StoreEntry} store */
const stateTag = ({ tradingState }) =>
  h("span", { class: "tag", "data-state": tradingState === "CLOSED" ? "bad" : "warn" }, `store ${tradingState.toLowerCase()}`);

/** Lists the stores that are not open. It reads the node's own state, so it needs no sync service. */
export function startStoreStates() {
  poll(PATH, REFRESH_MS, showStates, () => fill(byId("store-states")), KEEP_MS);
}

/** @param {OffSale} offSale */
function showStates({ stores }) {
  /** @param {StoreEntry} store */
  const entry = (store) =>
    h(
      "li",
      {},
      h("span", {}, storeLink(store.storeId), " ", store.name && h("small", {}, h("bdi", {}, store.name))),
      stateTag(store),
      store.pausedUntil && h("small", { class: "wide" }, "Opens again ", time(store.pausedUntil)),
    );
  const omitted = stores.length - MAX_LISTED;
  fill(
    byId("store-states"),
    stores.length > 0 ? h("ul", { class: "list" }, stores.slice(0, MAX_LISTED).map(entry)) : null,
    omitted > 0 ? h("p", { class: "more" }, `And ${number(omitted)} more that are paused or closed.`) : null,
  );
}

/**
 * Resolves to a function that returns the tags of a row.
 * @returns {Promise<(row: { storeId: string, itemId: string }) => HTMLElement[]>}
 */
export async function readOffSaleTags() {
  /** @type {OffSale} */
  const { itemIds, stores } = await ask(PATH).catch((/** @type {{ status?: number }} */ error) =>
    // During an upgrade, a node may not have the route.
    error.status === 404 ? { itemIds: [], stores: [] } : Promise.reject(error),
  );
  return ({ storeId, itemId }) => [
    ...(itemIds.includes(itemId) ? [h("span", { class: "tag", "data-state": "bad" }, "sale stopped")] : []),
    ...stores.filter((store) => store.storeId === storeId).map(stateTag),
  ];
}
