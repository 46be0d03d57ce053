// @ts-check
// The device's copy of the store, as last seen. Screens are drawn from it without waiting for the network, and it is kept in the
// browser's storage for a reload without a connection. `store-sync` and `store-feed` fill it.

import { clockOffset, restoreClock } from "./store-clock.js";
import { clear, load, save } from "./store-storage.js";

/**
 * @typedef {import("./store-api.js").Row} Row
 * @typedef {import("./store-api.js").StocktakeLine} StocktakeLine
 * @typedef {{ orders: import("./store-api.js").Order, transfers: import("./store-api.js").Transfer,
 *   blocks: import("./store-api.js").Block, stocktakes: import("./store-api.js").Stocktake }} Records
 * @typedef {keyof Records} ListName
 * @typedef {import("./store-api.js").Tally & { stocktakeId: string, itemId: string }} ItemTally
 * @typedef {{ [Name in ListName]?: Records[Name][] } & { tally?: ItemTally }} Effects The records as a write leaves them.
 */

/** The model version that added conditions, dated commands, picks, reversals and stocktakes. */
const SHOP_FLOOR_VERSION = 7;
const SAVE_DELAY_MS = 300;
/** Changed rows are stored apart from the rest until there are this many, so that a sale does not rewrite a whole store. */
const MAX_CHANGED_ROWS = 1000;
const ID_FIELDS = { orders: "orderId", transfers: "transferId", blocks: "holdId", stocktakes: "stocktakeId" };

export const copy = {
  store: "",
  /** @type {Map<string, Row>} */
  rows: new Map(),
  /** @type {{ digest: string, items: Map<string, import("./store-api.js").CatalogItem> }} */
  catalog: { digest: "", items: new Map() },
  /** `cursor` is the feed position of the rows, and `seenAt` the last time at which the node responded. */
  status: { modelVersion: 0, clockOffsetMs: 0, seenAt: 0, snapshotAt: 0, cursor: "" },
  /** @type {{ [Name in ListName]?: Records[Name][] }} A list is absent until it has been read. */
  lists: {},
  /** @type {Record<string, Map<string, StocktakeLine>>} By stocktake and item. */
  tallies: {},
  /** @type {Record<string, Map<string, string>>} For each stocktake that was opened with a list of items, their names by id. */
  scopes: {},
  /** What the user has entered, and the cluster does not keep. */
  notes: { place: "SALES_FLOOR", destinations: /** @type {string[]} */ ([]), picks: /** @type {Record<string, Map<string, number>>} */ ({}) },
};

let scope = "";
/** @type {Set<string>} */
const changedRows = new Set();
/** @type {Set<keyof typeof copy>} */
const unsaved = new Set();
let saveTimer = 0;
/** @type {Map<string, number>} When a write last changed each record. */
const writtenAt = new Map();

/**
 * Whether the page may use those features. It must not find out by trying: a request that uses one raises the model version as soon
 * as every node is upgraded, and the operator can then no longer roll back.
 */
export const hasShopFloorFeatures = () => copy.status.modelVersion >= SHOP_FLOOR_VERSION;

export const redraw = () => void document.dispatchEvent(new CustomEvent("store-changed"));

/**
 * Restores what this caller last saw of the store. A browser without storage starts with an empty copy.
 * @type {(caller: import("./store-api.js").Caller, store: string) => Promise<void>}
 */
export async function openCopy(caller, store) {
  copy.store = store;
  scope = JSON.stringify([caller.name, store]);
  const parts = ["rows", "catalog", "status", "lists", "tallies", "scopes", "notes"];
  const values = await Promise.all(parts.map((part) => load("copy", scope + part).catch(() => undefined)));
  const { status, ...stored } = Object.fromEntries(parts.map((part, index) => [part, values[index]]).filter(([, value]) => value));
  Object.assign(copy, stored);
  if (status) {
    copy.status = stored.rows ? status.status : { ...status.status, cursor: "", snapshotAt: 0 };
    restoreClock(copy.status.clockOffsetMs);
    putRows(status.rows);
  }
  document.addEventListener("visibilitychange", flush);
}

/** Removes every store's copy from the device, after a sign-out or a revocation. */
export const eraseCopies = () => clear("copy").catch(() => {});

/** Stores the changed parts now. */
export async function flush() {
  clearTimeout(saveTimer);
  saveTimer = 0;
  if (changedRows.size > MAX_CHANGED_ROWS) unsaved.add("rows");
  if (unsaved.has("rows")) changedRows.clear();
  copy.status.clockOffsetMs = clockOffset();
  const saves = [...unsaved].map((part) => {
    // The changed rows are stored with the cursor, which is only valid together with them.
    const value = part === "status" ? { status: copy.status, rows: [...changedRows].flatMap((item) => copy.rows.get(item) ?? []) } : copy[part];
    // The page works without a stored copy. It only cannot be reloaded offline.
    return save("copy", scope + part, value).catch(() => {});
  });
  unsaved.clear();
  await Promise.all(saves);
}

/**
 * Redraws the screen, and stores the parts that have changed.
 * @param {(keyof typeof copy)[]} parts
 */
export function changed(...parts) {
  for (const part of parts) unsaved.add(part);
  // Notes cannot be read from the cluster again, and a browser may drop a save that starts while the page unloads.
  if (unsaved.has("notes")) flush();
  else saveTimer ||= setTimeout(flush, SAVE_DELAY_MS);
  redraw();
}

/** @param {Row[]} rows Those that are older than the copy's are ignored. */
export function putRows(rows) {
  for (const row of rows) {
    if (row.storeId !== copy.store || row.lastSeq < (copy.rows.get(row.itemId)?.lastSeq ?? 0)) continue;
    copy.rows.set(row.itemId, row);
    changedRows.add(row.itemId);
  }
  changed("status");
}

/** @type {(name: ListName, record: any) => string} */
const idOf = (name, record) => record[ID_FIELDS[name]];

/**
 * `records`, with each of `newer` in place of the one that has its id, or else at the end.
 * @template T
 * @param {ListName} name
 * @param {T[]} records
 * @param {T[]} newer
 * @returns {T[]}
 */
export const merged = (name, records, newer) => [...new Map([...records, ...newer].map((record) => [idOf(name, record), record])).values()];

/**
 * Replaces a list with one that was read. A record that this device has written since the read began keeps its newer state.
 * @type {(name: ListName, records: any[], readAt: number) => void}
 */
export function putList(name, records, readAt) {
  const newer = (copy.lists[name] ?? []).filter((record) => (writtenAt.get(idOf(name, record)) ?? -1) >= readAt);
  copy.lists[name] = merged(name, records, newer);
  changed("lists");
}

/**
 * Stores a stocktake's lines like `putList`. `replaced` are the items that the read covered, which may have lost their line.
 * @type {(stocktakeId: string, lines: StocktakeLine[], replaced: Iterable<string>, readAt: number) => void}
 */
export function putStocktakeLines(stocktakeId, lines, replaced, readAt) {
  const known = (copy.tallies[stocktakeId] ??= new Map());
  const isOlder = (/** @type {string} */ item) => (writtenAt.get(stocktakeId + item) ?? -1) < readAt;
  for (const item of [...replaced].filter(isOlder)) known.delete(item);
  for (const line of lines) if (isOlder(line.itemId) && line.tallies.length > 0) known.set(line.itemId, line);
  changed("tallies");
}

/** @type {(line: StocktakeLine | undefined, tally: ItemTally) => StocktakeLine} */
export function withTally(line, tally) {
  const others = (line?.tallies ?? []).filter(({ tallyId }) => tallyId !== tally.tallyId);
  return { ...line, itemId: tally.itemId, variance: undefined, tallies: tally.withdrawn ? others : [...others, tally] };
}

/**
 * Takes over the effects of a write that the cluster has applied, so that the screen does not fall back until the next read.
 * @param {Effects} effects
 */
export function absorb({ tally, ...lists }) {
  for (const [name, records] of /** @type {[ListName, any[]][]} */ (Object.entries(lists))) {
    copy.lists[name] = merged(name, copy.lists[name] ?? [], records);
    for (const record of records) writtenAt.set(idOf(name, record), performance.now());
    changed("lists");
  }
  if (!tally) return;
  const lines = (copy.tallies[tally.stocktakeId] ??= new Map());
  lines.set(tally.itemId, withTally(lines.get(tally.itemId), tally));
  writtenAt.set(tally.stocktakeId + tally.itemId, performance.now());
  changed("tallies");
}
