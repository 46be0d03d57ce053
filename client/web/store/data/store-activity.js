// @ts-check
// The store's latest movements, for the activity screen.

import { list } from "./store-api.js";
import { observeTime } from "./store-clock.js";
import { copy } from "./store-copy.js";

/** @typedef {import("./store-api.js").Movement} Movement */

const KEPT_MOVEMENTS = 100;

/** @type {Movement[]} Newest first. */
let recent = [];
let hasBacklog = false;

/** The store's latest movements, newest first. Null until some are known. */
export const recentMovements = () => (hasBacklog || recent.length > 0 ? recent : null);

/** @param {Movement[]} movements */
export function remember(movements) {
  for (const { at } of movements) observeTime(at);
  const bySeq = new Map([...recent, ...movements].map((movement) => [movement.seq, movement]));
  recent = [...bySeq.values()].sort((a, b) => b.seq - a.seq).slice(0, KEPT_MOVEMENTS);
}

/** Notes that rows have changed without their movements, as in a load. */
export function markGap() {
  hasBacklog = false;
}

/** After a restore, the same sequence numbers stand for other movements. */
export function forgetMovements() {
  [recent, hasBacklog] = [[], false];
}

/** Reads the movements that the feed has not brought. */
export async function readBacklog() {
  if (hasBacklog) return;
  const newest = { storeId: copy.store, before: String(Number.MAX_SAFE_INTEGER) };
  remember((await list("/movements", "movements", newest, KEPT_MOVEMENTS, "before")).items);
  hasBacklog = true;
}
