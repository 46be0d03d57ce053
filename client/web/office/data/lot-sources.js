// @ts-check
// Reads the lots that stores may have.

import { addDays, localDate } from "../../shared/time-zone.js";
import { at, find, request } from "./client.js";
import { arrayOf, listOf, readAll } from "./sources.js";
import { viewer } from "./viewer.js";

/** @typedef {import("../../shared/api-types.d.ts").StoreLot} StoreLot */
/** @typedef {import("./sources.js").Source<StoreLot>} LotSource */

/** The same horizon as that of the phones' date list. */
export const SOON_DAYS = 7;
/** Each recalled item takes a request, which every open home page repeats. */
export const WATCHED_RECALLS = 20;
/** A viewer's stores are read this many at a time. */
const STORES_PER_PAGE = 20;
/** Most lots that may be left have probably been sold, so a search for the others reads this many at a time. */
const SCANNED_LOTS = 2000;

/** @param {number} days */
export const inDays = (days) => addDays(localDate(Date.now()), days);

/**
 * The lots of one store, or of all the viewer's. A page has whole stores, so it can exceed its limit.
 * @type {(store: string | null, filters: { itemId?: string, expiresBy?: string }) => LotSource}
 */
export function lotsOf(store, filters) {
  const stores = store ? [store] : viewer.stores;
  if (!stores) return listOf("/lots", "lots", filters);
  return async (cursor) => {
    const { records, next } = await arrayOf(stores)(cursor, STORES_PER_PAGE);
    // A key can name a store that does not exist yet.
    const pages = await Promise.all(records.map((id) => find(at`/stores/${id}/lots`, filters)));
    return { records: pages.flatMap((page) => page?.lots ?? []), next };
  };
}

/** @type {(row: { storeId: string, itemId: string }) => Promise<StoreLot[]>} A form only suggests them, so it can do without. */
export const suggestedLots = ({ storeId, itemId }) => readAll(lotsOf(storeId, { itemId }), Infinity).catch(() => []);

/** @type {(store: string | null) => LotSource} The lots that expire soon or have expired, and are probably not sold out. */
export const likelyToExpire = (store) => async (cursor) => {
  const { records, next } = await lotsOf(store, { expiresBy: inDays(SOON_DAYS) })(cursor, SCANNED_LOTS);
  return { records: records.filter(({ likelyQty }) => likelyQty > 0), next };
};

/** @type {(store: string | null) => LotSource} The lots of the latest recalls for which a store has yet to check its shelf. */
export const uncheckedRecalls = (store) => async () => {
  /** @type {import("../../shared/api-types.d.ts").OffSale} */
  const { lots = [] } = await request("/off-sale");
  const items = [...new Set(lots.toReversed().map(({ itemId }) => itemId))].slice(0, WATCHED_RECALLS);
  const found = await Promise.all(items.map((itemId) => readAll(lotsOf(store, { itemId }), Infinity)));
  return { records: found.flat().filter(({ status, blockedQty }) => status === "RECALLED" && blockedQty), next: null };
};
