// @ts-check
// Reads the parts of the copy whose changes the stream only signals: the transfers that are requested from the store, its record,
// the stopped items that it has no row for, the recalled lots, and the directory of stores.

import { isKnownZone } from "../../shared/time-zone.js";
import { list } from "./store-api.js";
import { nodeTimeMs } from "./store-clock.js";
import { Backoff, isOnline, isTransient, request } from "./store-connection.js";
import { changed, copy, isFollowed, pruneDetails, putRequests } from "./store-copy.js";
import { readDirectory } from "./store-directory.js";
import { readStatus, syncState } from "./store-status.js";
import { stoppedKitsAmong } from "./store-stops.js";

/** @typedef {keyof typeof READS} Part */

/** Bounds the size of the copy. The list is oldest first, so later requests move up as these are shipped. */
const MAX_REQUESTS = 5000;
/** Keeps the address of a read of catalog entries short. */
const ITEMS_PER_READ = 20;
/** Every change of the catalog may be a kit's stop-sale. During an import, each device of the chain asks at most this often. */
const STOPS_PAUSE_MS = 20_000;
/** The directory grows with the chain, so a device that reconnects often does not read it each time. */
const DIRECTORY_AGE_MS = 3600_000;

const READS = { requests: readRequests, record: readStatus, stops: readStopped, directory: readDirectory };

/** @type {Set<Part>} */
const due = new Set();
let isReading = false;
let wasLive = false;
let stopsTimer = 0;
let stopsDueAt = 0;

async function readRequests() {
  const startedAt = performance.now();
  const { items } = await list("/transfers", "transfers", { fromStoreId: copy.store, status: "REQUESTED" }, MAX_REQUESTS);
  putRequests(items, startedAt);
  pruneDetails();
}

/** A chain's stop-sales add up over the years, so each call reads the new entries and only the oldest few of the known ones. */
async function readStopped() {
  /** @type {{ itemIds: string[] } & Partial<typeof copy.recalls>} */
  const { itemIds, lots = [], timeZone } = await request("/off-sale");
  copy.recalls = { lots, timeZone: timeZone && isKnownZone(timeZone) ? timeZone : undefined };
  changed("recalls");
  const listed = new Set(itemIds.filter((item) => !isFollowed(item)));
  const stopped = new Map([...copy.stopped].filter(([item]) => listed.has(item)).slice(ITEMS_PER_READ));
  const wanted = [...listed].filter((item) => !stopped.has(item));
  for (let at = 0; at < wanted.length; at += ITEMS_PER_READ) {
    const query = new URLSearchParams(wanted.slice(at, at + ITEMS_PER_READ).map((item) => ["itemId", item]));
    for (const entry of (await request(`/catalog?${query}`)).items)
      stopped.set(entry.itemId, { ...entry, cost: undefined, exactCost: undefined, costHistory: undefined });
  }
  copy.stopped = stopped;
  changed("stopped");
  await readStoppedLines();
}

/** A kit's stop-sale changes no order, so the stream does not say which of their units it affects. */
async function readStoppedLines() {
  for (const { orderId, lines } of copy.lists.orders ?? []) {
    if (stoppedKitsAmong(lines.map(({ itemId }) => itemId)).length === 0) continue;
    /** @type {import("./store-api.js").Order} */
    const latest = await request(`/orders/${orderId}`);
    for (const line of lines) line.stopped = latest.lines.find((it) => it.storeId === line.storeId && it.itemId === line.itemId)?.stopped;
    changed("lists");
  }
}

async function readDue() {
  if (isReading) return;
  isReading = true;
  const backoff = new Backoff();
  while (due.size > 0 && isOnline()) {
    const [part] = due;
    due.delete(part);
    try {
      await READS[part]();
    } catch (error) {
      // After a refusal, the next connection asks again.
      if (!isTransient(error)) continue;
      due.add(part);
      await backoff.wait();
    }
  }
  isReading = false;
}

/** @param {Part} part */
export function reread(part) {
  due.add(part);
  readDue();
}

/** Called for each change of the catalog. The stream itself brings the stop-sale of an item that the store has a row for. */
export function rereadStopsSoon() {
  if (!syncState.isLive) return;
  function start() {
    [stopsTimer, stopsDueAt] = [0, performance.now() + STOPS_PAUSE_MS];
    reread("stops");
  }
  stopsTimer ||= setTimeout(start, stopsDueAt - performance.now());
}

/** Reads each part whenever the copy becomes current, because a stream does not signal what came before it. */
export function startRereads() {
  document.addEventListener("store-changed", () => {
    if (syncState.isLive && !wasLive) {
      due.add("requests").add("stops");
      if (nodeTimeMs() - copy.directory.readAt > DIRECTORY_AGE_MS) due.add("directory");
    }
    wasLive = syncState.isLive;
    readDue();
  });
}
