// @ts-check
// The list of stores, and their names.

import { PAGE_SIZE } from "./client.js";
import { listOf, readAll } from "./sources.js";
import { viewer } from "./viewer.js";

/** @typedef {import("../../shared/api-types.d.ts").StockedStore} StockedStore */
/** @typedef {Pick<StockedStore, "storeId" | "name" | "tradingState">} StoreRecord */

/** @type {Map<string, StoreRecord>} Each store as it was last read. */
const known = new Map();
let hasDirectory = false;

/** @param {StoreRecord[]} records */
export const rememberStores = (records) => records.forEach((record) => known.set(record.storeId, record));

/** @param {string} store */
export const forgetStore = (store) => known.delete(store);

/** @param {string} store */
export const recordOf = (store) => known.get(store);

/** @param {string} store */
export const storeName = (store) => known.get(store)?.name ?? store;

/** @param {string} store "Leeds Briggate" needs no "Leeds" beside it. */
export const nameHasId = (store) => ` ${storeName(store)} `.includes(` ${store} `);

/** @param {{ stores: StoreRecord[] }} page */
const rememberPage = ({ stores }) => rememberStores(stores);

/** @type {import("./sources.js").Source<StockedStore>} */
export const storeList = listOf("/inventory", "stores", {}, "after", rememberPage);

/** The ids of all the chain's stores, including those outside the viewer's scope. */
export async function chainStores() {
  /** @type {StoreRecord[]} */
  const stores = await readAll(listOf("/store-directory", "stores", {}, "after", rememberPage), Infinity);
  hasDirectory = true;
  return stores.map(({ storeId }) => storeId);
}

/** For a change of many stores at once. */
export const forgetStoreNames = () => void (hasDirectory = false);

/** Names rarely change, so a tab reads them all only once. */
export async function loadStoreNames() {
  if (!hasDirectory) await chainStores();
}

/** The ids of all the viewer's stores if they fit on one page, and otherwise null. */
export async function fewStores() {
  if (viewer.stores) return viewer.stores;
  const { records, next } = await storeList(undefined, PAGE_SIZE);
  return next === null ? records.map(({ storeId }) => storeId) : null;
}

/** `rows` counts the balances in the viewer's stores, and is Infinity if the stores do not fit on one page. */
export async function chainSize() {
  const { records, next } = await storeList(undefined, PAGE_SIZE);
  return { hasStores: records.length > 0, rows: next === null ? records.reduce((sum, store) => sum + store.rows, 0) : Infinity };
}

export const allStores = async () => viewer.stores ?? (await readAll(storeList, Infinity)).map(({ storeId }) => storeId);

/** @param {string} text Without case and accents. */
export const folded = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/**
 * The one of `ids` that somebody means: by its id, whatever the case and accents, or else by a name that no other store has.
 * @type {(ids: string[], typed: string) => string | undefined}
 */
export function matchStore(ids, typed) {
  const named = ids.filter((id) => folded(storeName(id)) === folded(typed));
  return ids.find((id) => id === typed) ?? ids.find((id) => folded(id) === folded(typed)) ?? (named.length === 1 ? named[0] : undefined);
}
