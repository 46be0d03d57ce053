// @ts-check
// The node's clock, and how far the copy is from being current.

import { nodeTimeMs, sampleClock } from "./store-clock.js";
import { request } from "./store-connection.js";
import { changed, copy, redraw } from "./store-copy.js";

export const syncState = {
  isLive: false,
  /** Why a node that responds does not serve the store. */
  failure: "",
  /** @type {{ rows: number, names: number, totalRows?: number } | null} How much of an incomplete load has arrived. */
  progress: null,
};

/** @param {Partial<typeof syncState>} state */
export function setSyncState(state) {
  Object.assign(syncState, state);
  redraw();
}

export async function readStatus() {
  const sentAt = Date.now();
  const { cluster, name, tradingState, pausedFrom, pausedUntil } = await request(`/stores/${encodeURIComponent(copy.store)}`);
  sampleClock(cluster.now, sentAt, Date.now());
  copy.status.record = { name, tradingState, pausedFrom, pausedUntil };
  copy.status.seenAt = nodeTimeMs();
  changed("status");
}
