// @ts-check
// The node's clock and model version, and how far the copy is from being current.

import { nodeTimeMs, sampleClock } from "./store-clock.js";
import { request } from "./store-connection.js";
import { PAIRING_VERSION, changed, copy, hasShopFloorFeatures, redraw } from "./store-copy.js";

/** A page that works at its model version looks for a newer one this often. */
const VERSION_CHECK_MS = 60_000;

export const syncState = {
  isLive: false,
  /** Why a node that responds does not serve the store. */
  failure: "",
  /** @type {{ rows: number, names: number, totalRows?: number } | null} How much of an incomplete load has arrived. */
  progress: null,
};

let versionDueAt = 0;
let mayVersionFall = false;

/** @param {Partial<typeof syncState>} state */
export function setSyncState(state) {
  Object.assign(syncState, state);
  redraw();
}

/** The model version falls only when the cluster is restored from an older backup. */
export function recheckVersion() {
  mayVersionFall = true;
}

/** @param {number} wanted The version that the caller needs. Only a page that is below it asks. */
export async function readVersion(wanted = PAIRING_VERSION) {
  if (!mayVersionFall && (copy.status.modelVersion >= wanted || (hasShopFloorFeatures() && performance.now() < versionDueAt))) return;
  const { modelVersion = 0 } = await request("/cluster");
  copy.status.modelVersion = Math.max(mayVersionFall ? 0 : copy.status.modelVersion, modelVersion);
  [mayVersionFall, versionDueAt] = [false, performance.now() + VERSION_CHECK_MS];
}

/** @returns {Promise<{ catalogDigest: string }>} */
export async function readStatus() {
  const sentAt = Date.now();
  const sample = request(`/stores/${encodeURIComponent(copy.store)}`).then(({ cluster, name, tradingState, pausedFrom, pausedUntil }) => {
    sampleClock(cluster.now, sentAt, Date.now());
    copy.status.record = { name, tradingState, pausedFrom, pausedUntil };
    return cluster;
  });
  const [cluster] = await Promise.all([sample, readVersion()]);
  copy.status.seenAt = nodeTimeMs();
  changed("status");
  return cluster;
}
