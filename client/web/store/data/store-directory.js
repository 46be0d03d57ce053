// @ts-check
// The chain's stores, their states and its time zone. The copy keeps them, so that staff can choose a destination and date a note offline.

import { isKnownZone } from "../../shared/time-zone.js";
import { list } from "./store-api.js";
import { nodeTimeMs } from "./store-clock.js";
import { request } from "./store-connection.js";
import { changed, copy } from "./store-copy.js";

/** @typedef {import("./store-api.js").StoreEntry} StoreEntry */

export async function readDirectory() {
  const [{ items }, { timeZone }] = await Promise.all([
    list("/store-directory", "stores", {}, Infinity),
    // The stores are needed even if the zone cannot be read.
    request("/time-zone").catch(() => copy.directory),
  ]);
  copy.directory = { stores: items, timeZone: timeZone && isKnownZone(timeZone) ? timeZone : undefined, readAt: nodeTimeMs() };
  changed("directory");
}

/** @param {string} id */
export const findStore = (id) => copy.directory.stores?.find(({ storeId }) => storeId === id);

/** @param {string} id */
export const storeName = (id) => (id === copy.store && copy.status.record?.name) || findStore(id)?.name || id;

/**
 * A text that is equal for names that differ only in case or accents.
 * @param {string} name
 */
export const nameKey = (name) => name.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/**
 * The store with this id, or else the only one whose id or name differs from it just in case or accents.
 * @type {(typed: string) => StoreEntry | undefined}
 */
export function storeCalled(typed) {
  const key = nameKey(typed);
  const similar = (copy.directory.stores ?? []).filter(({ storeId, name }) => [storeId, name].some((it) => it && nameKey(it) === key));
  return findStore(typed) ?? (similar.length === 1 ? similar[0] : undefined);
}

/**
 * A pause begins and ends at its stated times, also while the device is offline.
 * @type {(store: Partial<StoreEntry>, nowMs?: number) => string}
 */
export function tradingStateOf({ tradingState = "OPEN", pausedFrom, pausedUntil }, nowMs = nodeTimeMs()) {
  if (pausedUntil && Date.parse(pausedUntil) <= nowMs) return "OPEN";
  return pausedFrom && Date.parse(pausedFrom) <= nowMs ? "PAUSED" : tradingState;
}
