// @ts-check
// The connection that loads the copy and then follows its changes. `store-changes` applies what arrives.

import { RequestError } from "../../shared/transport.js";
import { forgetMovements } from "./store-activity.js";
import { applyChanges, loadProgress } from "./store-changes.js";
import { agreesWithClock, sampleClock } from "./store-clock.js";
import { isOnline, readLines, setOnline, unreachable } from "./store-connection.js";
import { copy, forgetPosition, refreshScreen } from "./store-copy.js";
import { readStatus, setSyncState, syncState } from "./store-status.js";
import { isLeader, isRelayed, relay } from "./store-tabs.js";

/** @typedef {import("./store-api.js").StoreChanges} StoreChanges */

const PARTS = "rows,items,orders,transfers,blocks,stocktakes,activity";
/** An idle stream sends a line every six seconds, so a connection that is silent for this long is dead. */
const SILENCE_MS = 15_000;
/** The node cannot resume from the token: it is not valid, the cluster was restored, or the ledger was trimmed. */
const NOT_RESUMABLE = [400, 409, 410];
/** One line may just be late. If lines disagree with the clock for this long, the clock has drifted or was set. */
const CLOCK_DISAGREEMENT_MS = 5000;
const RESTART = "restart";

let connection = new AbortController();
let clockDueAt = Infinity;

/** Replaces a live connection at once. One that is still catching up is left alone. */
export function restartStream() {
  if (syncState.isLive) connection.abort(RESTART);
}

/**
 * Follows the stream until it breaks, and rejects with the reason. A tab that is not the leader only catches up, and then resolves.
 * @param {(isCurrent: boolean) => void} onProgress Called for each line that has moved the copy on, or shows that it is current.
 */
export async function followStream(onProgress) {
  // Another request may notice an outage long before the stream's silence does.
  const closeIfOffline = () => isOnline() || connection.abort();
  document.addEventListener("store-connection", closeIfOffline);
  const giveWay = () => (isRelayed() || (!isLeader() && syncState.isLive)) && connection.abort(RESTART);
  document.addEventListener("store-role", giveWay);
  setSyncState({ progress: loadProgress() });
  try {
    while (!isRelayed()) {
      await readStream(onProgress).catch((error) => connection.signal.reason === RESTART || Promise.reject(error));
      if (!isLeader()) break;
    }
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    if (NOT_RESUMABLE.includes(error.status) && copy.position.resume) {
      forgetPosition();
      forgetMovements();
      // The next attempt loads the store again, so there is nothing to tell the user.
      throw unreachable();
    }
    if (error.code === "unreachable" && syncState.isLive) setOnline(false);
    throw error;
  } finally {
    document.removeEventListener("store-connection", closeIfOffline);
    document.removeEventListener("store-role", giveWay);
  }
}

/** @param {(isCurrent: boolean) => void} onProgress */
async function readStream(onProgress) {
  connection = new AbortController();
  const [{ resume }, sentAt] = [copy.position, Date.now()];
  const path = `/feed?storeId=${encodeURIComponent(copy.store)}&copy=${PARTS}${resume && `&resume=${encodeURIComponent(resume)}`}`;
  let isFirst = true;
  for await (const lines of readLines(path, SILENCE_MS, connection)) {
    for (const line of lines) {
      // The stream's credential has ended. The next request has a renewed token, or its refusal signs the page out.
      if (line.error?.status === 401) return;
      const changes = checked(line);
      if (isFirst) sampleClock(changes.now, sentAt, Date.now());
      else if (changes.current) checkClock(changes.now);
      setOnline(true);
      const after = copy.position.resume;
      applyChanges(changes);
      if (changes.current && !syncState.isLive) refreshScreen();
      setSyncState({ isLive: syncState.isLive || Boolean(changes.current), failure: "", progress: loadProgress() });
      if (!isFirst || changes.current) onProgress(Boolean(changes.current));
      relay({ after, line: changes });
      if (changes.current && !isLeader()) return;
      isFirst = false;
    }
  }
  throw unreachable();
}

/** @type {(line: any) => StoreChanges} */
function checked(line) {
  if (line.error) throw new RequestError(line.error.status, { code: line.error.code, detail: line.error.detail ?? line.error.title });
  return line;
}

/** @param {string} nodeTime */
function checkClock(nodeTime) {
  clockDueAt = agreesWithClock(nodeTime) ? Infinity : Math.min(clockDueAt, performance.now() + CLOCK_DISAGREEMENT_MS);
  if (performance.now() < clockDueAt) return;
  clockDueAt = Infinity;
  // After a failure, the next lines disagree again.
  readStatus().catch(() => {});
}
