// @ts-check
// The list of stores. A large chain's whole list is read only when somebody looks for a store.

import { PAGE_SIZE, listOf, readAll } from "./client.js";
import { viewer } from "./viewer.js";

/** @type {import("./client.js").Source<import("../../shared/api-types.d.ts").StockedStore>} */
export const storeList = listOf("/inventory", "stores");

/** The ids of all the viewer's stores if they fit on one page, and otherwise null. */
export async function fewStores() {
  if (viewer.stores) return viewer.stores;
  const { records, next } = await storeList(undefined, PAGE_SIZE);
  return next === null ? records.map(({ storeId }) => storeId) : null;
}

export const allStores = async () => viewer.stores ?? (await readAll(storeList, Infinity)).map(({ storeId }) => storeId);

/** @param {string} text Without case and accents. */
export const folded = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
