// @ts-check
// Keeps the copy's rows current below model version 8, from a snapshot and then from the store's movements. `store-poll` starts it.

import { RequestError } from "../../shared/transport.js";
import { forgetMovements, markGap, remember } from "./store-activity.js";
import { readItem } from "./store-catalog.js";
import { nodeTimeMs } from "./store-clock.js";
import { Backoff, connectionChange, isOnline, readLines, setOnline } from "./store-connection.js";
import { changed, copy, isStreamed, putRows } from "./store-copy.js";
import { setSyncState, syncState } from "./store-status.js";
import { isLeader, nextTurn } from "./store-tabs.js";

/** @typedef {import("./store-api.js").Movement} Movement */

/** The node sends a bookmark every three seconds, so a connection that is silent for this long is dead. */
const SILENCE_MS = 8000;
/** A page that opens with an older snapshot takes a new one, which bounds the feed that it has to catch up on. */
const MAX_SNAPSHOT_AGE_MS = 3600_000;
/** With more rows than this to read again, a snapshot is cheaper. */
const MAX_ROW_READS = 20;
/** These movements change a row in ways that their fields do not show. */
const INCOMPLETE_KINDS = ["CREATED", "POLICY", "RETIRED", "REACTIVATED"];
/** How long a tab that is not the leader reads the feed, which does not say when it has caught up. */
const TURN_MS = 300;
const TURN_OVER = "turn over";

let isFollowing = false;

/**
 * Follows the feed, unless it is being followed, until the key stops working or the stream takes over. It resumes after each break.
 * @param {(movements: Movement[]) => void} onMovements
 * @param {() => void} onSnapshot
 */
export async function followStore(onMovements, onSnapshot) {
  if (isFollowing) return;
  isFollowing = true;
  const backoff = new Backoff();
  if (nodeTimeMs() - copy.status.snapshotAt > MAX_SNAPSHOT_AGE_MS) copy.status.cursor = "";
  while (!isStreamed()) {
    const connection = new AbortController();
    try {
      if (!copy.status.cursor) await readSnapshot().then(onSnapshot);
      await readFeed(onMovements, connection);
    } catch (error) {
      if (connection.signal.reason === TURN_OVER) {
        await nextTurn();
        continue;
      }
      const status = error instanceof RequestError ? error.status : 0;
      if (status === 401) return;
      if (isStreamed()) break;
      // The ledger was trimmed past the cursor, or the cluster was restored.
      if (status === 409 || status === 410) {
        copy.status.cursor = "";
        forgetMovements();
      }
      if (syncState.isLive) setOnline(false);
    }
    if (isStreamed()) break;
    if (syncState.isLive) backoff.reset();
    setSyncState({ isLive: false, progress: null });
    await (isOnline() ? backoff.wait() : connectionChange());
  }
  isFollowing = false;
}

async function readSnapshot() {
  const rows = new Map();
  let cursor = "";
  let isComplete = false;
  for await (const lines of readLines(`/snapshot?${new URLSearchParams({ storeId: copy.store })}`, SILENCE_MS)) {
    if (isStreamed()) throw new Error("the stream has taken over");
    for (const { snapshot, row, end } of lines) {
      if (snapshot) cursor = snapshot.cursor;
      if (row) rows.set(row.itemId, row);
      if (end) isComplete = true;
    }
    setSyncState({ progress: isComplete ? null : { rows: rows.size, names: 0 } });
  }
  if (!isComplete) throw new Error("the snapshot is truncated");
  // The catalog was read for the old rows only.
  if (copy.status.snapshotAt > 0 && [...rows.keys()].some((item) => !copy.rows.has(item))) copy.catalog.digest = "";
  copy.rows = rows;
  Object.assign(copy.status, { cursor, snapshotAt: nodeTimeMs() });
  markGap();
  changed("rows", "status");
}

/** @type {(onMovements: (movements: Movement[]) => void, connection: AbortController) => Promise<void>} */
async function readFeed(onMovements, connection) {
  for await (const lines of readLines(
    `/feed?${new URLSearchParams({ storeId: copy.store, after: copy.status.cursor })}`,
    SILENCE_MS,
    connection,
  )) {
    if (!isLeader()) setTimeout(() => connection.abort(TURN_OVER), TURN_MS);
    if (isStreamed()) throw new Error("the stream has taken over");
    /** @type {Movement[]} */
    const movements = lines.flatMap((line) => line.record ?? []);
    const incomplete = new Set(movements.filter((movement) => !apply(movement)).map(({ itemId }) => itemId));
    if (incomplete.size > MAX_ROW_READS) return void (copy.status.cursor = "");
    setSyncState({ isLive: true });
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
function apply({ seq, kind, itemId, onHand, available, reserved, committed = 0, blocked = 0, preordered }) {
  const row = copy.rows.get(itemId);
  if (row && row.lastSeq >= seq) return true;
  if (!row || INCOMPLETE_KINDS.includes(kind) || preordered || row.preordered) return false;
  const sellable = row.retired ? row.sellable : row.sellable + available - row.available;
  putRows([
    { ...row, onHand, available, reserved, committed, blocked, sellable, oversold: available + row.backorderLimit < 0, lastSeq: seq },
  ]);
  return true;
}
