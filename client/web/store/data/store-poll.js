// @ts-check
// Keeps the copy current below model version 8, where the feed has only movements: the catalog and the lists are polled.

import { list, listOrdersToPick } from "./store-api.js";
import { isOnline, sleep } from "./store-connection.js";
import {
  announceChange,
  changed,
  copy,
  forgetPosition,
  hasShopFloorFeatures,
  isStreamed,
  pruneDetails,
  putList,
  refreshScreen,
} from "./store-copy.js";
import { followStore } from "./store-feed.js";

/**
 * @typedef {Exclude<import("./store-copy.js").ListName, "requests">} ListName
 * @typedef {import("./store-api.js").Movement} Movement
 */

export const POLL_MS = 10_000;
/** Picks and shipments to this store are not in its feed, so lists that are not on screen are also read this often. */
const BACKGROUND_MS = 30_000;
/** Limits the reads that a busy store's feed causes. */
const REFRESH_DELAY_MS = 400;
/** Bounds the size of the copy. The lists are oldest first, so later records move up as work gets done. */
const MAX_RECORDS = 5000;
/** While the catalog keeps changing, as during an import, a device spends at most one part in this many on reading it. */
const CATALOG_DUTY = 10;

/** @type {Record<ListName, (storeId: string) => Promise<import("./store-api.js").Listing<any>>>} */
const READS = {
  orders: (storeId) => listOrdersToPick(storeId, MAX_RECORDS),
  transfers: (toStoreId) => list("/transfers", "transfers", { toStoreId, status: "SHIPPED", withReference: "true" }, MAX_RECORDS),
  blocks: (storeId) => list("/holds", "holds", { storeId, kind: "BLOCK" }, MAX_RECORDS),
  stocktakes: async (storeId) =>
    hasShopFloorFeatures() ? list("/stocktakes", "stocktakes", { storeId }, MAX_RECORDS) : { items: [], hasMore: false },
};
const LIST_NAMES = /** @type {ListName[]} */ (Object.keys(READS));

/** @type {Map<ListName, number>} When the read began that each list is from. */
const readAt = new Map();
/** @type {Set<ListName>} */
const stale = new Set();
let isRefreshing = false;
let catalogDigest = "";
let catalogDueAt = 0;
let listsDueAt = 0;

/**
 * Reads a list, unless the stream brings it.
 * @param {ListName} name
 */
export async function pollList(name) {
  if (isStreamed()) return;
  const startedAt = performance.now();
  const { items } = await READS[name](copy.store);
  if (isStreamed() || startedAt < (readAt.get(name) ?? 0)) return;
  readAt.set(name, startedAt);
  putList(name, items, startedAt);
  pruneDetails();
}

/** @param {ListName[]} names */
async function refreshSoon(names) {
  for (const name of names) stale.add(name);
  if (isRefreshing) return;
  isRefreshing = true;
  while (stale.size > 0 && isOnline()) {
    const due = [...stale];
    stale.clear();
    // A screen reports the failure of its own list, and the next poll repeats the others.
    await Promise.allSettled(due.map(pollList));
    await sleep(REFRESH_DELAY_MS);
  }
  isRefreshing = false;
}

/** @type {(movement: Movement) => ListName[]} */
function listsChangedBy({ itemId, orderId, transferId, committed, blocked }) {
  const has = (/** @type {{ lines: import("./store-api.js").Line[] }} */ record) => record.lines.some((line) => line.itemId === itemId);
  /** @type {[ListName, unknown][]} */
  const causes = [
    ["orders", committed || (orderId && copy.lists.orders?.some(has))],
    ["transfers", transferId],
    ["blocks", blocked || copy.lists.blocks?.some(has)],
  ];
  return causes.filter(([, cause]) => cause).map(([name]) => name);
}

async function readCatalog() {
  const [digest, startedAt] = [catalogDigest, performance.now()];
  if (!digest || digest === copy.catalog.digest || startedAt < catalogDueAt) return;
  catalogDueAt = Infinity;
  try {
    const { items } = await list("/catalog", "items", { storeId: copy.store }, Infinity);
    if (!isStreamed()) copy.catalog = { digest, items: new Map(items.map((item) => [item.itemId, item])) };
    changed("catalog");
    catalogDueAt = startedAt + CATALOG_DUTY * (performance.now() - startedAt);
  } catch {
    // Until the next poll succeeds, scans are resolved by the cluster.
    catalogDueAt = 0;
  }
}

/** @param {Movement[]} movements */
function onMovements(movements) {
  refreshSoon(movements.flatMap(listsChangedBy));
  announceChange({ items: movements.map(({ itemId }) => itemId), movements, stocktakes: false });
}

/**
 * Starts the reads that are due. It is called every `POLL_MS`, with the digest of the cluster's catalog.
 * @type {(digest: string, wasOffline: boolean) => void}
 */
export function poll(digest, wasOffline) {
  forgetPosition();
  catalogDigest = digest;
  followStore(onMovements, readCatalog);
  readCatalog();
  refreshScreen();
  if (!wasOffline && listsDueAt > 0 && (performance.now() < listsDueAt || document.hidden)) return;
  listsDueAt = performance.now() + BACKGROUND_MS;
  refreshSoon(LIST_NAMES);
}
