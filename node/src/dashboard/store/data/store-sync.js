// @ts-check
// Keeps the rest of the copy current: the node's clock, the catalog, and the lists of orders, transfers, blocks and stocktakes.

import { list, listOrdersToPick } from "./store-api.js";
import { nodeTimeMs, sampleClock } from "./store-clock.js";
import { connectionChange, isOnline, isTransient, request, setOnline, sleep } from "./store-connection.js";
import { changed, copy, hasShopFloorFeatures, putList, redraw } from "./store-copy.js";
import { followStore } from "./store-feed.js";

/**
 * @typedef {import("./store-copy.js").ListName} ListName
 * @typedef {import("./store-api.js").Movement} Movement
 */

export const POLL_MS = 10_000;
const PROBE_MS = 1000;
/** Picks and shipments to this store are not in its feed, so lists that are not on screen are also read this often. */
const BACKGROUND_MS = 30_000;
/** Limits the reads that a busy store's feed causes. */
const REFRESH_DELAY_MS = 400;
/** Bounds the size of the copy. The lists are oldest first, so later records move up as work gets done. */
export const MAX_RECORDS = 5000;
/** While the catalog keeps changing, as during an import, a device spends at most one part in this many on reading it. */
const CATALOG_DUTY = 10;

/** @type {Record<ListName, (storeId: string) => Promise<import("./store-api.js").Listing<any>>>} */
const READS = {
  orders: (storeId) => listOrdersToPick(storeId, MAX_RECORDS),
  transfers: (toStoreId) => list("/transfers", "transfers", { toStoreId, status: "SHIPPED", withReference: "true" }, MAX_RECORDS),
  blocks: (storeId) => list("/holds", "holds", { storeId, kind: "BLOCK" }, MAX_RECORDS),
  stocktakes: async (storeId) => (hasShopFloorFeatures() ? list("/stocktakes", "stocktakes", { storeId }, MAX_RECORDS) : { items: [], hasMore: false }),
};
const LIST_NAMES = /** @type {ListName[]} */ (Object.keys(READS));

/** @type {Map<ListName, number>} When the read began that each list is from. */
const readAt = new Map();
/** @type {Set<ListName>} */
const stale = new Set();
let isRefreshing = false;
let catalogDigest = "";
let catalogDueAt = 0;
let statusError = "";

/** Why the store cannot be opened, if the node refuses it. */
export const startFailure = () => statusError;

/** @param {ListName} name */
export async function readList(name) {
  const startedAt = performance.now();
  const { items } = await READS[name](copy.store);
  if (startedAt < (readAt.get(name) ?? 0)) return;
  readAt.set(name, startedAt);
  putList(name, items, startedAt);
  if (name === "stocktakes") {
    const ids = copy.lists.stocktakes?.map(({ stocktakeId }) => stocktakeId);
    prune("tallies", copy.tallies, ids);
    prune("scopes", copy.scopes, ids);
  }
  if (name === "orders") prune("notes", copy.notes.picks, copy.lists.orders?.map(({ orderId }) => orderId));
}

/** @type {(part: "tallies" | "scopes" | "notes", byId: Record<string, unknown>, ids?: string[]) => void} */
function prune(part, byId, ids = []) {
  for (const id of Object.keys(byId).filter((known) => !ids.includes(known))) {
    delete byId[id];
    changed(part);
  }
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
    await Promise.allSettled(due.map(readList));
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

async function readStatus() {
  const sentAt = Date.now();
  const sample = request(`/stores/${encodeURIComponent(copy.store)}`).then(({ cluster }) => {
    sampleClock(cluster.now, sentAt, Date.now());
    catalogDigest = cluster.catalogDigest;
  });
  // The version never falls, so it is read only until it is high enough.
  const [status] = await Promise.all([hasShopFloorFeatures() ? null : request("/cluster"), sample]);
  copy.status.modelVersion = Math.max(copy.status.modelVersion, status?.modelVersion ?? 0);
  copy.status.seenAt = nodeTimeMs();
  changed("status");
}

async function readCatalog() {
  const [digest, startedAt] = [catalogDigest, performance.now()];
  if (!digest || digest === copy.catalog.digest || startedAt < catalogDueAt) return;
  catalogDueAt = Infinity;
  try {
    const { items } = await list("/catalog", "items", { storeId: copy.store }, Infinity);
    copy.catalog = { digest, items: new Map(items.map((item) => [item.itemId, item])) };
    changed("catalog");
    catalogDueAt = startedAt + CATALOG_DUTY * (performance.now() - startedAt);
  } catch {
    // Until the next poll succeeds, scans are resolved by the cluster.
    catalogDueAt = 0;
  }
}

/**
 * Polls for as long as the page is open. Without a connection, the poll is the probe that finds it again.
 * @param {(movements: Movement[]) => void} onMovements
 */
export async function startSync(onMovements) {
  followStore((movements) => {
    refreshSoon(movements.flatMap(listsChangedBy));
    onMovements(movements);
  }, readCatalog);
  addEventListener("offline", () => setOnline(false));
  for (let listsDueAt = 0; ; ) {
    if (!isOnline()) listsDueAt = 0;
    try {
      await readStatus();
      statusError = "";
      readCatalog();
      if (performance.now() >= listsDueAt && (listsDueAt === 0 || !document.hidden)) {
        listsDueAt = performance.now() + BACKGROUND_MS;
        refreshSoon(LIST_NAMES);
      }
    } catch (error) {
      if (!isTransient(error)) statusError = /** @type {Error} */ (error).message;
      redraw();
    }
    await Promise.race([sleep(isOnline() && copy.status.seenAt > 0 ? POLL_MS : PROBE_MS), connectionChange()]);
  }
}
