// @ts-check
// Keeps the copy current for as long as the page is open, by reconnecting `store-stream` whenever it breaks.

import { errorText } from "../../shared/errors.js";
import { RequestError } from "../../shared/transport.js";
import { Backoff, isOnline, isOutage, setOnline } from "./store-connection.js";
import { followCountList } from "./store-count-list.js";
import { followDates } from "./store-dates.js";
import { startRereads } from "./store-rereads.js";
import { readStatus, setSyncState } from "./store-status.js";
import { followStream, restartStream } from "./store-stream.js";
import { isRelayed, joinTabs, lead, nextTurn } from "./store-tabs.js";

/** @type {{ resolve: (value?: unknown) => void, reject: (error: unknown) => void }[]} The callers of `catchUp`. */
const waiters = [];

/** Resolves once the copy has been checked against the node, for a decision that must not rest on a connection that has died unnoticed. */
export function catchUp() {
  lead();
  restartStream();
  return new Promise((resolve, reject) => waiters.push({ resolve, reject }));
}

export async function startSync() {
  addEventListener("offline", () => setOnline(false));
  joinTabs();
  startRereads();
  followCountList();
  followDates();
  const backoff = new Backoff();
  /** @param {boolean} isCurrent */
  function onProgress(isCurrent) {
    backoff.reset();
    if (isCurrent) for (const { resolve } of waiters.splice(0)) resolve();
  }
  for (;;) {
    try {
      while (isRelayed() && isOnline()) {
        onProgress(true);
        await nextTurn();
      }
      // Without a connection, this is the probe that finds it again.
      await readStatus();
      await followStream(onProgress).then(nextTurn);
    } catch (error) {
      for (const { reject } of waiters.splice(0)) reject(error);
      if (error instanceof RequestError && error.status === 401) return;
      setSyncState({ isLive: false, failure: isOutage(error) ? "" : errorText(/** @type {Error} */ (error)) });
      await backoff.wait();
    }
  }
}
