// @ts-check
// Applies the lines of the store's stream to the copy.

import { markGap, remember } from "./store-activity.js";
import { nodeTimeMs } from "./store-clock.js";
import { announceChange, changed, copy, dropArrivedWrites, idOf, merged, pruneDetails, putRow } from "./store-copy.js";
import { reread, rereadStopsSoon } from "./store-rereads.js";

/** @typedef {import("./store-api.js").StoreChanges} StoreChanges */

/** The members of a row that the stream leaves out when they have these values. */
const ROW_DEFAULTS = {
  onHand: 0,
  available: 0,
  sellable: 0,
  reserved: 0,
  committed: 0,
  blocked: 0,
  incoming: 0,
  safetyStock: 0,
  backorderLimit: 0,
  oversold: false,
  retired: false,
};
const LISTS = /** @type {const} */ ([
  ["orders", "removedOrders"],
  ["transfers", "removedTransfers"],
  ["blocks", "removedBlocks"],
]);

/** The last digest of the catalog that the stream has sent. */
let latestDigest = "";

export function loadProgress() {
  /** @param {"rows" | "items"} part */
  const sum = (part) => copy.staged.reduce((all, line) => all + (line[part]?.length ?? 0), 0);
  return sum("rows") === 0 ? null : { rows: sum("rows"), names: sum("items"), totalRows: copy.staged.at(-1)?.totalRows };
}

/**
 * The lines of a load are staged until it is complete, so that screens never show part of a store, and an older copy stays in use.
 * @param {StoreChanges} line
 */
export function applyChanges(line) {
  if (line.loading) copy.staged.push(line);
  else if (copy.staged.length > 0 || !copy.position.resume) replaceCopy([...copy.staged, line]);
  else applyLine(line);
  copy.position.resume = line.resume;
  if (line.current) {
    copy.position.seq = Number(line.cursor.split(".").at(-1));
    copy.status.seenAt = nodeTimeMs();
    dropArrivedWrites();
    pruneDetails();
  }
  changed("status");
}

/** @param {StoreChanges[]} lines */
function replaceCopy(lines) {
  copy.staged = [];
  copy.rows = new Map();
  copy.catalog = { digest: "", items: new Map() };
  copy.lists = { ...copy.lists, orders: [], transfers: [], blocks: [] };
  copy.status.snapshotAt = nodeTimeMs();
  lines.forEach(applyLine);
  markGap();
  changed("rows", "catalog", "lists");
}

/** @param {StoreChanges} line */
function applyLine(line) {
  const { rows = [], removedRows = [], movements = [] } = line;
  for (const item of removedRows) if (copy.rows.delete(item)) changed("rows");
  for (const row of rows) putRow({ storeId: copy.store, ...ROW_DEFAULTS, ...row });
  followSignals(line);
  const droppedEntries = applyCatalog(line);
  applyScaleLabels(line);
  applyLists(line);
  if (rows.length > 0 && !line.current) markGap();
  remember(movements);
  announceChange({
    items: [...rows.map(({ itemId }) => itemId), ...removedRows, ...droppedEntries],
    movements,
    stocktakes: Boolean(line.stocktakes),
  });
}

/**
 * The stream does not follow the entries that were looked up for items without a row. Any change of the catalog drops them, and their
 * ids are returned. That waits until the copy is current, because a catch-up can send an entry before its row.
 * @param {StoreChanges} line
 */
function applyCatalog({ items = [], removedItems = [], catalogDigest = latestDigest, current }) {
  const entries = copy.catalog.items;
  latestDigest = catalogDigest;
  for (const item of items) entries.set(item.itemId, item);
  const unfollowed = current && catalogDigest !== copy.catalog.digest ? [...entries.keys()].filter((item) => !copy.rows.has(item)) : [];
  const removed = [...unfollowed, ...removedItems].filter((item) => entries.delete(item));
  if (current) copy.catalog.digest = catalogDigest;
  if (items.length + removed.length > 0) {
    // A new object invalidates the search index.
    copy.catalog = { ...copy.catalog };
    changed("catalog");
  }
  return unfollowed;
}

/** @param {StoreChanges} line */
function applyScaleLabels({ catalogDigest, scaleLabels = [] }) {
  if (!catalogDigest || JSON.stringify(scaleLabels) === JSON.stringify(copy.catalog.scaleLabels ?? [])) return;
  copy.catalog.scaleLabels = scaleLabels;
  changed("catalog");
}

/** @param {StoreChanges} line */
function followSignals({ requestsChanged, storeChanged, catalogDigest }) {
  if (requestsChanged) reread("requests");
  if (storeChanged) reread("record");
  if (catalogDigest && catalogDigest !== latestDigest) rereadStopsSoon();
}

/** @param {StoreChanges} line */
function applyLists(line) {
  for (const [name, removals] of LISTS) {
    if (!line[name] && !line[removals]) continue;
    const removed = new Set(line[removals]);
    /** @type {any[]} */
    const kept = (copy.lists[name] ?? []).filter((record) => !removed.has(idOf(name, record)));
    if (!line[name] && kept.length === copy.lists[name]?.length) continue;
    copy.lists[name] = merged(name, kept, line[name] ?? []);
    changed("lists");
  }
  // An order arrives when it is paid, and is listed by when it was placed.
  if (line.orders) copy.lists.orders?.sort(({ createdAt: a = "" }, { createdAt: b = "" }) => Number(a > b) - Number(a < b));
  if (!line.stocktakes) return;
  copy.lists.stocktakes = line.stocktakes;
  changed("lists");
}
