// @ts-check
// Follows one store's movements, and keeps the latest of them for the activity screen.

import { Failed, ask, asked } from "./api.js";
import { list, recover } from "./store-api.js";

/** @typedef {import("./store-api.js").Movement} Movement */

/** The node sends a bookmark every three seconds, so a connection that is silent for this long is dead. */
const SILENCE_MS = 10_000;
const RECONNECT_MS = 1500;
const KEPT_MOVEMENTS = 100;
/** The ledger has no index by store, so its end is searched in windows of these sizes until there are enough movements. */
const BACKLOG_WINDOWS = [200, 5000, 50_000];
const ENOUGH_BACKLOG = 20;

/** @type {Movement[]} Newest first. */
let recent = [];
let hasBacklog = false;

/** @param {Movement[]} movements */
function remember(movements) {
  const bySeq = new Map([...recent, ...movements].map((movement) => [movement.seq, movement]));
  recent = [...bySeq.values()].sort((a, b) => b.seq - a.seq).slice(0, KEPT_MOVEMENTS);
}

/**
 * The store's latest movements, newest first.
 * @param {string} storeId
 */
export async function recentMovements(storeId) {
  if (hasBacklog) return recent;
  const { appliedSeq } = await ask("/cluster");
  for (const size of BACKLOG_WINDOWS) {
    const after = Math.max(0, appliedSeq - size);
    const found = await list("/movements", "movements", { storeId, after: String(after) }, size).catch(recover([410], null));
    if (found === null) break;
    remember(found.items);
    if (after === 0 || found.items.length >= ENOUGH_BACKLOG) break;
  }
  hasBacklog = true;
  return recent;
}

/**
 * Follows the feed until the key stops working, resuming after each break.
 * @param {string} storeId
 * @param {(movements: Movement[]) => void} onMovements
 * @param {(isLive: boolean) => void} onState
 */
export async function followStore(storeId, onMovements, onState) {
  const query = new URLSearchParams({ storeId });
  for (;;) {
    let isLive = false;
    try {
      for await (const lines of readFeed(query)) {
        // A feed without a cursor starts now, so anything earlier has to come from the ledger.
        if (!query.has("after")) hasBacklog = false;
        const cursor = lines.findLast((line) => line.cursor)?.cursor;
        if (cursor) query.set("after", cursor);
        const movements = lines.flatMap((line) => line.record ?? []);
        remember(movements);
        if (!isLive) onState((isLive = true));
        onMovements(movements);
      }
    } catch (error) {
      const status = error instanceof Failed ? error.status : 0;
      if (status === 401 || status === 403) return onState(false);
      // The ledger was trimmed past the cursor, or the cluster was restored.
      if (status === 409 || status === 410) {
        query.delete("after");
        recent = [];
      }
    }
    onState(false);
    await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
  }
}

/**
 * Yields the complete lines of one connection as they arrive.
 * @param {URLSearchParams} query
 * @returns {AsyncGenerator<{ cursor?: string, record?: Movement }[]>}
 */
async function* readFeed(query) {
  const connection = new AbortController();
  const close = () => connection.abort();
  let silence = setTimeout(close, SILENCE_MS);
  try {
    const response = await asked(`/feed?${query}`, { headers: { accept: "application/x-ndjson" }, signal: connection.signal });
    const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
    let partial = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(silence);
      silence = setTimeout(close, SILENCE_MS);
      const lines = (partial + chunk.value).split("\n");
      partial = lines.pop() ?? "";
      yield lines.filter(Boolean).map((line) => JSON.parse(line));
    }
  } finally {
    clearTimeout(silence);
    close();
  }
}
