// @ts-check
// The stopped items, the recalled lots, and the stores that are not open. Each screen reads them anew, so that it can mark them
// wherever they appear.

import { request } from "./client.js";
import { recordOf, rememberStores } from "./stores.js";
import { sees } from "./viewer.js";

/** @typedef {import("../../shared/api-types.d.ts").TradingState} TradingState */

/** @type {Set<string>} */
let stopped = new Set();
/** @type {Map<string, TradingState>} */
let notOpen = new Map();
/** @type {import("../../shared/api-types.d.ts").StoppedLot[]} */
let recalled = [];

/** @param {AbortSignal} signal A late response must not replace that of a newer screen. */
export async function loadOffSale(signal) {
  /** @type {import("../../shared/api-types.d.ts").OffSale} */
  const { itemIds, stores, lots = [] } = await request("/off-sale");
  if (signal.aborted) return;
  stopped = new Set(itemIds);
  recalled = lots;
  notOpen = new Map(stores.map(({ storeId, tradingState }) => [storeId, tradingState]));
  rememberStores(stores);
}

/** @param {string} item It may also be an alias of a stopped item, or a kit that contains one. */
export const isStopped = (item) => stopped.has(item);

/** The oldest recall comes first. */
export const recalledLots = () => recalled;

/** @type {(store: string) => TradingState} The list has only the viewer's stores. Others are as the directory last had them. */
export const stateOfStore = (store) => (sees(store) ? notOpen.get(store) : recordOf(store)?.tradingState) ?? "OPEN";
