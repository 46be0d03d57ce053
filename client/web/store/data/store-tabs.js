// @ts-check
// Lets all tabs share one stream, because a browser opens only six HTTP/1.1 connections to a node. The tab that was opened or shown
// last is the leader: it keeps the stream open, and relays its lines. A tab that cannot use them, such as one for another store, catches
// up now and then on a connection that it closes again.
//
// Followers ping the leader, and take over if it is silent. A Web Lock would need HTTPS, and would stay with a frozen tab. Each tab can
// resume from its own position, so two leaders, or none for a moment, do no harm.

import { forgetMovements } from "./store-activity.js";
import { applyChanges } from "./store-changes.js";
import { clockOffset, restoreClock } from "./store-clock.js";
import { isOnline } from "./store-connection.js";
import { changed, copy, copyScope, refreshScreen } from "./store-copy.js";
import { setSyncState, syncState } from "./store-status.js";

/** @typedef {"leader" | "relayed" | "apart"} Role A follower is apart if it cannot use the lines of the leader. */

/** The mean pause between pings. It is jittered, so that followers do not all take over at once. */
const PING_MS = 1500;
/** On an overloaded device, late replies make tabs depose each other before any is live. A takeover doubles all pauses, up to this. */
const MAX_PING_MS = 12_000;
const CATCH_UP_MS = 3000;
/** Followers that ask for the copy within this time get the same message. */
const COPY_DELAY_MS = 50;

/** @type {BroadcastChannel | undefined} */
let channel;
/** @type {Role} */
let role = "leader";
let pingMs = PING_MS;
let pingTimer = 0;
let copyTimer = 0;
let isAnswered = true;
/** When this tab last claimed the lead, with a random fraction that breaks ties. */
let claimedAt = 0;
let isInMessage = false;

export const isLeader = () => role === "leader";

/** Whether the leader keeps this tab's copy current. */
export const isRelayed = () => role === "relayed";

/** Whether the running code applies a message from the leader. */
export const isApplyingRelay = () => isInMessage;

/** @type {(type: string, content?: object) => void} */
const post = (type, content) => channel?.postMessage({ type, scope: copyScope(), ...content });

export function joinTabs() {
  channel = new BroadcastChannel("holdfast-stream");
  channel.onmessage = ({ data }) => {
    // If two claims cross, the later one stands. Otherwise both tabs would give way, and leave no leader.
    const isDeposed = data.type === "claim" && (data.claimedAt ?? Infinity) >= claimedAt;
    if (isLeader() && !isDeposed) return serve(data);
    isInMessage = true;
    try {
      follow(data);
    } finally {
      isInMessage = false;
    }
  };
  document.addEventListener("visibilitychange", () => document.hidden || lead());
  lead();
}

export function lead() {
  clearInterval(pingTimer);
  setRole("leader");
  claimedAt = Date.now() + Math.random();
  post("claim", { canRelay: true, claimedAt, pauseMs: pingMs });
}

/** @param {Role} next */
function setRole(next) {
  if (role === next) return;
  role = next;
  document.dispatchEvent(new CustomEvent("store-role"));
}

/** Resolves when a follower may have to read from the node itself. */
export async function nextTurn() {
  if (isLeader()) return;
  const listening = new AbortController();
  await new Promise((resolve) => {
    if (!isRelayed() && !document.hidden) setTimeout(resolve, CATCH_UP_MS);
    for (const name of ["store-role", "store-connection"]) document.addEventListener(name, resolve, { signal: listening.signal });
  });
  listening.abort();
}

/**
 * Tells the followers the leader's state, and the line that has led to it from the position `after`.
 * @param {{ after: string, line: import("./store-api.js").StoreChanges } | { parts: Partial<typeof copy> }} [change]
 */
export function relay(change) {
  const canRelay = isOnline() && !syncState.failure;
  if (isLeader()) post("state", { ...change, canRelay, resume: copy.position.resume, state: syncState, clockOffsetMs: clockOffset() });
}

function relayCopy() {
  const { rows, catalog, lists, status, position, staged } = copy;
  copyTimer = 0;
  relay({ parts: { rows, catalog, lists, status, position, staged } });
}

/** @param {{ type: string }} message */
function serve({ type }) {
  if (type === "ping") relay();
  if (type === "behind") copyTimer ||= setTimeout(relayCopy, COPY_DELAY_MS);
}

function ping() {
  if (!isAnswered) {
    pingMs = Math.min(2 * pingMs, MAX_PING_MS);
    return lead();
  }
  isAnswered = false;
  post("ping");
}

/** @param {any} message */
function follow({ type, scope, canRelay, after, line, parts, resume, state, clockOffsetMs, pauseMs = PING_MS }) {
  if (type !== "claim" && type !== "state") return;
  if (type === "claim") {
    pingMs = Math.max(pingMs, pauseMs);
    clearInterval(pingTimer);
    pingTimer = setInterval(ping, pingMs * (0.5 + Math.random()));
  }
  isAnswered = true;
  setRole(canRelay && scope === copyScope() ? "relayed" : "apart");
  if (type === "claim" || !isRelayed()) return;
  restoreClock(clockOffsetMs);
  if (line && after === copy.position.resume) applyChanges(line);
  if (parts && resume !== copy.position.resume) {
    Object.assign(copy, parts);
    forgetMovements();
    changed("rows", "catalog", "lists");
    refreshScreen();
  }
  if (state.isLive && resume !== copy.position.resume) post("behind");
  else if (JSON.stringify(state) !== JSON.stringify(syncState)) setSyncState(state);
}
