// @ts-check
// Keeps the copy current for as long as the page is open: through `store-stream` from model version 8 on, and `store-poll` below it.

import { errorText } from "../../shared/errors.js";
import { RequestError } from "../../shared/transport.js";
import { Backoff, connectionChange, isOnline, isOutage, setOnline, sleep } from "./store-connection.js";
import { isStreamed } from "./store-copy.js";
import { followCountList } from "./store-count-list.js";
import { POLL_MS, poll, pollList } from "./store-poll.js";
import { startRereads } from "./store-rereads.js";
import { readStatus, setSyncState, syncState } from "./store-status.js";
import { followStream, restartStream } from "./store-stream.js";
import { isRelayed, joinTabs, lead, nextTurn } from "./store-tabs.js";

/** @type {{ resolve: (value?: unknown) => void, reject: (error: unknown) => void }[]} The callers of `catchUp`. */
const waiters = [];

/**
 * Resolves once these lists have been checked against the node, for a decision that must not rest on a connection that has died unnoticed.
 * @param {import("./store-poll.js").ListName[]} names
 */
export function catchUp(...names) {
  if (!isStreamed()) return Promise.all(names.map(pollList));
  lead();
  restartStream();
  return new Promise((resolve, reject) => waiters.push({ resolve, reject }));
}

export async function startSync() {
  addEventListener("offline", () => setOnline(false));
  joinTabs();
  startRereads();
  followCountList();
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
      const wasOffline = !isOnline();
      // Without a connection, this is the probe that finds it again.
      const { catalogDigest } = await readStatus();
      if (isStreamed()) await followStream(onProgress).then(nextTurn);
      else {
        setSyncState({ failure: "" });
        poll(catalogDigest, wasOffline);
        onProgress(true);
        await Promise.race([sleep(POLL_MS), connectionChange()]);
      }
    } catch (error) {
      for (const { reject } of waiters.splice(0)) reject(error);
      if (error instanceof RequestError && error.status === 401) return;
      setSyncState({ isLive: syncState.isLive && !isStreamed(), failure: isOutage(error) ? "" : errorText(/** @type {Error} */ (error)) });
      await backoff.wait();
    }
  }
}
