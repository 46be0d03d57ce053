// @ts-check
// Keeps the copy's rows current, from a snapshot and then from the store's feed. It also keeps the latest movements for the activity screen.

import { Failed, asked } from "./api.js";
import { findCatalogItem, findRow, list, recover } from "./store-api.js";
import { putCatalogItem } from "./store-catalog.js";
import { nodeTimeMs, observeTime } from "./store-clock.js";
import { connectionChange, isOnline, request, setOnline, sleep } from "./store-connection.js";
import { changed, copy, putRows, redraw } from "./store-copy.js";

/** @typedef {import("./store-api.js").Movement} Movement */

/** The node sends a bookmark every three seconds, so a connection that is silent for this long is dead. */
const SILENCE_MS = 8000;
const RECONNECT_MS = 1500;
/** A page that opens with an older snapshot takes a new one, which bounds the feed that it has to catch up on. */
const MAX_SNAPSHOT_AGE_MS = 3600_000;
/** With more rows than this to read again, a snapshot is cheaper. */
const MAX_ROW_READS = 20;
/** These movements change a row in ways that their fields do not show. */
const INCOMPLETE_KINDS = ["CREATED", "POLICY", "RETIRED", "REACTIVATED"];
const KEPT_MOVEMENTS = 100;
/** The ledger has no index by store, so its end is searched in windows of these sizes until there are enough movements. */
const BACKLOG_WINDOWS = [200, 5000, 50_000];
const ENOUGH_BACKLOG = 20;

/** @type {Movement[]} Newest first. */
let recent = [];
let hasBacklog = false;
let isLive = false;

export const isFeedLive = () => isLive;

/** The store's latest movements, newest first. Null until some are known. */
export const recentMovements = () => (hasBacklog || recent.length > 0 ? recent : null);

/** @param {Movement[]} movements */
function remember(movements) {
  const bySeq = new Map([...recent, ...movements].map((movement) => [movement.seq, movement]));
  recent = [...bySeq.values()].sort((a, b) => b.seq - a.seq).slice(0, KEPT_MOVEMENTS);
}

/** Reads the movements from before the feed started. */
export async function readBacklog() {
  if (hasBacklog) return;
  const { appliedSeq } = await request("/cluster");
  for (const size of BACKLOG_WINDOWS) {
    const after = Math.max(0, appliedSeq - size);
    const found = await list("/movements", "movements", { storeId: copy.store, after: String(after) }, size).catch(recover([410], null));
    if (found === null) break;
    remember(found.items);
    if (after === 0 || found.items.length >= ENOUGH_BACKLOG) break;
  }
  hasBacklog = true;
}

/**
 * Follows the feed until the key stops working, resuming after each break.
 * @param {(movements: Movement[]) => void} onMovements
 * @param {() => void} onSnapshot
 */
export async function followStore(onMovements, onSnapshot) {
  if (nodeTimeMs() - copy.status.snapshotAt > MAX_SNAPSHOT_AGE_MS) copy.status.cursor = "";
  for (;;) {
    try {
      if (!copy.status.cursor) await readSnapshot().then(onSnapshot);
      await readFeed(onMovements);
    } catch (error) {
      const status = error instanceof Failed ? error.status : 0;
      if (status === 401) return;
      // The ledger was trimmed past the cursor, or the cluster was restored.
      if (status === 409 || status === 410) [copy.status.cursor, recent] = ["", []];
      if (isLive) setOnline(false);
    }
    isLive = false;
    redraw();
    await (isOnline() ? sleep(RECONNECT_MS) : connectionChange());
  }
}

async function readSnapshot() {
  const rows = new Map();
  let cursor = "";
  let isComplete = false;
  for await (const lines of readLines(`/snapshot?${new URLSearchParams({ storeId: copy.store })}`)) {
    for (const { snapshot, row, end } of lines) {
      if (snapshot) cursor = snapshot.cursor;
      if (row) rows.set(row.itemId, row);
      if (end) isComplete = true;
    }
  }
  if (!isComplete) throw new Error("the snapshot is truncated");
  // The catalog was read for the old rows only.
  if (copy.status.snapshotAt > 0 && [...rows.keys()].some((item) => !copy.rows.has(item))) copy.catalog.digest = "";
  copy.rows = rows;
  Object.assign(copy.status, { cursor, snapshotAt: nodeTimeMs() });
  hasBacklog = false;
  changed("rows", "status");
}

/** @param {(movements: Movement[]) => void} onMovements */
async function readFeed(onMovements) {
  for await (const lines of readLines(`/feed?${new URLSearchParams({ storeId: copy.store, after: copy.status.cursor })}`)) {
    /** @type {Movement[]} */
    const movements = lines.flatMap((line) => line.record ?? []);
    const incomplete = new Set(movements.filter((movement) => !apply(movement)).map(({ itemId }) => itemId));
    if (incomplete.size > MAX_ROW_READS) return void (copy.status.cursor = "");
    isLive = true;
    remember(movements);
    onMovements(movements);
    for (const item of incomplete) await readItem(item);
    copy.status.cursor = lines.findLast((line) => line.cursor)?.cursor ?? copy.status.cursor;
    changed("status");
  }
}

/**
 * Applies a movement to its row, and returns false if the row has to be read instead.
 * @param {Movement} movement
 */
function apply({ seq, at, kind, itemId, onHand, available, reserved, committed = 0, blocked = 0, preordered }) {
  observeTime(at);
  const row = copy.rows.get(itemId);
  if (row && row.lastSeq >= seq) return true;
  if (!row || INCOMPLETE_KINDS.includes(kind) || preordered || row.preordered) return false;
  const sellable = row.retired ? row.sellable : row.sellable + available - row.available;
  putRows([{ ...row, onHand, available, reserved, committed, blocked, sellable, oversold: available + row.backorderLimit < 0, lastSeq: seq }]);
  return true;
}

/**
 * Reads an item's row and catalog entry into the copy.
 * @param {string} item
 */
export async function readItem(item) {
  const known = copy.rows.get(item);
  const [row, entry] = await Promise.all([findRow(copy.store, item), copy.catalog.items.has(item) ? null : findCatalogItem(item)]);
  if (entry) putCatalogItem(entry);
  if (row) putRows([row]);
  else if (known && copy.rows.get(item) === known && copy.rows.delete(item)) changed("rows", "status");
}

/**
 * Yields the complete lines of one response as they arrive.
 * @param {string} path
 * @returns {AsyncGenerator<any[]>}
 */
async function* readLines(path) {
  const connection = new AbortController();
  const close = () => connection.abort();
  let silence = setTimeout(close, SILENCE_MS);
  try {
    const response = await asked(path, { headers: { accept: "application/x-ndjson" }, signal: connection.signal });
    const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
    let partial = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(silence);
      const lines = (partial + chunk.value).split("\n");
      partial = lines.pop() ?? "";
      yield lines.filter(Boolean).map((line) => JSON.parse(line));
      silence = setTimeout(close, SILENCE_MS);
    }
  } finally {
    clearTimeout(silence);
    close();
  }
}
