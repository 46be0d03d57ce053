// @ts-check
// Sends the store view's writes. A write whose outcome is unknown is kept, with its idempotency key, until a retry settles it, even
// if its dialog is closed or the page is reloaded.

import { Failed, ask } from "./api.js";

/**
 * `summary` describes the change in words. `refusals` words the error codes that have a particular meaning for this write.
 * @typedef {{ path: string, body: object, summary: string, refusals?: Record<string, string> }} Write
 * @typedef {{ code: string, detail: string, lines?: { itemId: string }[] }} Refusal
 * @typedef {Write & { store: string, key: string, startedAt: number }} Attempt
 * @typedef {{ state: "saved", response: any } | { state: "refused" | "unknown", message: string }} Outcome
 */

/** Long enough for the cluster to elect a new leader. */
const TIMEOUT_MS = 15_000;
/** By default the cluster remembers an idempotency key for a day. A later retry could apply the write twice. */
const RETRY_WINDOW_MS = 23 * 3600 * 1000;
/** These statuses concern the caller or the connection, and say nothing about an earlier attempt. */
const INCONCLUSIVE = [401, 403, 408, 429, 503];

export const CHANGED = "Somebody has changed this in the meantime. Close this and look again.";
/** @type {Record<string, string>} */
const REFUSALS = {
  record_changed: CHANGED,
  exceeds_order: CHANGED,
  order_conflict: CHANGED,
  over_receipt: CHANGED,
  transfer_conflict: CHANGED,
  exceeds_hold: CHANGED,
  hold_released: CHANGED,
  hold_confirmed: CHANGED,
  // A list hides other stores' lines from a store's key, so the page cannot tell beforehand that a block spans stores.
  forbidden: "This also concerns another store. Ask somebody whose key covers all of them.",
  cursor_compacted: "The count was started too long ago. Close this and count again.",
  below_zero: "The records have fewer units in the store. Write off fewer, or release the units if they were already gone at the last count.",
  already_reversed: "Somebody has already undone this.",
};

let storageKey = "";

/**
 * Idempotency keys are scoped to the caller, so only the caller that sent a write may retry it.
 * @param {import("./store-api.js").Caller} caller
 */
export function startWrites(caller) {
  storageKey = `holdfast-unconfirmed/${caller.name ?? ""}`;
}

/** @type {Attempt | null | undefined} */
let kept;

/** @returns {Attempt | null} The write whose outcome is unknown, if any. */
export function unconfirmed() {
  try {
    if (kept === undefined) kept = JSON.parse(sessionStorage.getItem(storageKey) ?? "null");
  } catch {
    // Storage is disabled, so nothing was kept before this page load.
  }
  return kept ?? null;
}

/** @param {Attempt | null} attempt */
export function setUnconfirmed(attempt) {
  kept = attempt;
  try {
    if (attempt) sessionStorage.setItem(storageKey, JSON.stringify(attempt));
    else sessionStorage.removeItem(storageKey);
  } catch {
    // Without storage, the attempt lasts until the page is left.
  }
}

/** @param {Attempt} attempt */
export const canRetry = (attempt) => Date.now() - attempt.startedAt < RETRY_WINDOW_MS;

/** `crypto.randomUUID` is not available on a page without TLS. */
export function randomId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return `store-${Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}

/** @type {(write: Write, store: string) => Promise<Outcome>} */
export const send = (write, store) => post({ ...write, store, key: randomId(), startedAt: Date.now() }, false);

/** @type {(attempt: Attempt) => Promise<Outcome>} */
export const retry = (attempt) => post(attempt, true);

/** @type {(attempt: Attempt, isRetry: boolean) => Promise<Outcome>} */
async function post(attempt, isRetry) {
  setUnconfirmed(attempt);
  const headers = { "content-type": "application/json", "idempotency-key": attempt.key };
  const request = { method: "POST", headers, body: JSON.stringify(attempt.body), patienceMs: TIMEOUT_MS };
  try {
    const response = await ask(attempt.path, request);
    setUnconfirmed(null);
    return { state: "saved", response };
  } catch (error) {
    if (!(error instanceof Failed) || mayHaveApplied(error) || (isRetry && INCONCLUSIVE.includes(error.status))) {
      return { state: "unknown", message: "It is not known whether this was saved. Try again: it will not be saved twice." };
    }
    setUnconfirmed(null);
    return { state: "refused", message: `Nothing was saved. ${reasonOf(error, attempt)}` };
  }
}

/**
 * @param {Failed & { problem?: Refusal & { retryable?: boolean, failures?: Refusal[] } }} error
 * @param {Write} write
 */
function reasonOf({ status, code, message, problem }, { refusals }) {
  if (status === 503 || problem?.retryable) return "The system is busy or offline. Try again in a moment.";
  const cause = problem?.failures?.[0];
  const refusal = cause ?? problem;
  if (refusal?.code === "stock_blocked") return blockedReason(refusal);
  return { ...REFUSALS, ...refusals }[cause?.code ?? code] ?? cause?.detail ?? message;
}

/** @param {Refusal} refusal */
function blockedReason({ lines }) {
  const items = lines?.map((line) => line.itemId).join(", ") || "an item";
  return `This would take blocked units of ${items}, which must not be sold. If they are fine, release them first. If you have others, count the shelf.`;
}

/** @param {Failed} error */
function mayHaveApplied({ code, status }) {
  return ["unreachable", "unreadable", "outcome_unknown"].includes(code) || (status >= 500 && status !== 503);
}
