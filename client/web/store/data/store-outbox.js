// @ts-check
// The queue through which every write goes. A write is stored before it is sent, and stays until the cluster has applied it or the
// user has dismissed its refusal or conflict.
//
// Tabs share the queue and need no lock: each sends only the oldest write, always with the same idempotency key.

import { isDevice } from "../../../../node/src/dashboard/key.js";
import { errorText } from "../../shared/errors.js";
import { text } from "../messages/messages-outbox.js";
import { hasRole } from "./store-api.js";
import { nodeTimeMs } from "./store-clock.js";
import { connectionChange, isOnline, isOutage, isTransient, request, sleep } from "./store-connection.js";
import { absorb, copy, flush, putRows, redraw, refreshScreen } from "./store-copy.js";
import { withCurrentVersion } from "./store-decision.js";
import { asFacts, hasFacts } from "./store-facts.js";
import { hasInverse, inverseOf, withoutRepicks } from "./store-inverse.js";
import { findingsOf, isPhysical, noticesOf } from "./store-notices.js";
import { appended, isSafeToSend, mayHaveApplied, nextRequest } from "./store-queue.js";
import { checkDestination, hasEndedRequest, isShipment } from "./store-shipments.js";
import { staffName } from "./store-staff.js";
import { load, update } from "./store-storage.js";
import { isRelayed } from "./store-tabs.js";
import { conflictText, randomId, refusalText } from "./store-write.js";

/**
 * `attempts` counts those that may have been applied, of which `sentBy` made the first at `sentAt`. An entry with `isUndone` is
 * replaced by its inverse once the cluster has confirmed it. `entered` is the body from before its conversion to facts, and
 * `caveat` what they leave out. With `isBooked`, `refusal` describes a conflict.
 * @typedef {import("./store-write.js").Write} Write
 * @typedef {import("./store-notices.js").Finding} Finding
 * @typedef {Write & { id: string, store: string, owner: string | null, staff?: string, isFromDevice: boolean, createdAt: number,
 *   attempts: number, sentAt?: number, sentBy?: string | null, entered?: any, caveat?: Finding, refusal?: string,
 *   isBooked?: boolean, inverse?: Write, isUndone?: boolean }} Entry
 * @typedef {{ state: "saved", response: any, conflict?: string, inverse?: Write } | { state: "refused", message: string }} Outcome
 * @typedef {{ id: string, stored: Promise<unknown>, outcome: Promise<Outcome> }} Ticket
 */

/** Long enough for the cluster to elect a new leader. */
const TIMEOUT_MS = 15_000;
/** The mean pause between attempts, which is jittered. */
const RETRY_MS = 1000;
/** The queue is stored as one value, which every change rewrites. */
const MAX_ENTRIES = 5000;
const UNKNOWN = { code: "outcome_unknown", detail: "the device cannot tell whether this was booked: check the item's history" };
const REQUEST_ENDED = { code: "transfer_conflict", detail: "the request has been shipped or cancelled" };

/** @type {import("./store-api.js").Caller} */
let caller;
/** @type {Entry[]} */
let stored = [];
/** @type {Entry[]} Writes on their way into storage. The next scan must already see their effects. */
let unstored = [];
/** @type {Map<string, (outcome: Outcome) => void>} */
const listeners = new Map();
/** @type {BroadcastChannel} */
let otherTabs;
let isSending = false;
let attempt = Promise.resolve(true);
let delay = "";

/**
 * A device that is enrolled again continues its queue. Work that was entered with another key waits until the user adopts it.
 * @param {Entry} entry
 */
const isOwn = (entry) =>
  (entry.owner === caller.name || (entry.isFromDevice && isDevice())) && (caller.stores?.includes(entry.store) ?? true);

/** This caller's writes that the cluster has not confirmed, oldest first. */
export const waiting = () => [...stored, ...unstored].filter((entry) => !entry.refusal && isOwn(entry));
export const refused = () => stored.filter((entry) => entry.refusal && !entry.isBooked && isOwn(entry));
export const conflicts = () => stored.filter((entry) => entry.isBooked && isOwn(entry));
export const foreign = () => stored.filter((entry) => !isOwn(entry));

/** A key with only the `sell` role can send neither events nor notices. */
export const sendsFacts = () => hasRole(caller, "floor");

/** Why the cluster does not take the oldest write yet, although it responds. */
export const delayReason = () => delay;

/** @returns {Promise<Entry[]>} What this tab last read, if the database cannot be read or was erased. */
export const storedEntries = async () => (await load("outbox", "entries").catch(() => null)) ?? stored;

/** @param {import("./store-api.js").Caller} known */
export async function openOutbox(known) {
  caller = known;
  stored = await storedEntries();
  otherTabs = new BroadcastChannel("holdfast-outbox");
  otherTabs.onmessage = async ({ data: { entries, outcome } }) => {
    if (outcome) announce(entries, outcome);
    stored = await storedEntries();
    redraw();
    if (!isRelayed()) sendAll();
  };
  document.addEventListener("store-role", sendAll);
  // If this fails, the next change stores the queue.
  document.addEventListener("store-storage-closed", () => change((entries) => entries).catch(() => {}));
  sendAll();
}

/** @param {(entries: Entry[]) => Entry[]} how */
async function change(how) {
  stored = await update("outbox", "entries", (/** @type {Entry[] | undefined} */ entries) => how(entries ?? stored));
  unstored = unstored.filter(({ id }) => !stored.some((entry) => entry.id === id));
  redraw();
}

/** @type {(ids: string[], how: (entry: Entry) => Entry | Entry[] | null) => Promise<void>} */
const changeEach = (ids, how) => change((entries) => entries.flatMap((entry) => (ids.includes(entry.id) ? (how(entry) ?? []) : entry)));

function publish() {
  otherTabs.postMessage({});
  sendAll();
}

/**
 * `stored` of the ticket rejects, with a message for the user, if the write cannot be kept.
 * @type {(write: Write) => Ticket}
 */
export function enqueue(write) {
  const id = randomId();
  /** @type {Entry} */
  const entry = {
    ...write,
    id,
    store: copy.store,
    owner: caller.name,
    staff: staffName() || undefined,
    isFromDevice: isDevice(),
    createdAt: nodeTimeMs(),
    attempts: 0,
  };
  async function keep() {
    if (stored.length >= MAX_ENTRIES) throw new Error(text.queueFull({ count: MAX_ENTRIES }));
    unstored.push(entry);
    redraw();
    try {
      // A transaction that lost its connection is repeated, although it may have committed.
      await change((entries) => (entries.some((other) => other.id === id) ? entries : appended(entries, entry, isOwn)));
    } catch {
      unstored = unstored.filter((other) => other !== entry);
      redraw();
      throw new Error(text.storageFull());
    }
    publish();
  }
  return { id, outcome: new Promise((resolve) => listeners.set(id, resolve)), stored: keep() };
}

/** @param {string[]} ids */
export const discard = (ids) => changeEach(ids, () => null).then(publish);

/** @param {string[]} ids */
export const adopt = (ids) => changeEach(ids, (entry) => ({ ...entry, owner: caller.name })).then(publish);

/**
 * Removes a write that cannot have been applied, and marks one whose outcome is unknown to be undone.
 * @param {string} id
 */
export async function withdraw(id) {
  let state = /** @type {"removed" | "marked" | "settled"} */ ("settled");
  await changeEach([id], (entry) => {
    if (entry.refusal) return entry;
    state = entry.attempts === 0 ? "removed" : "marked";
    return state === "removed" ? null : { ...entry, isUndone: true };
  });
  if (state !== "marked") listeners.delete(undoId(id));
  publish();
  return state;
}

/** @param {string} id */
const undoId = (id) => `${id}-undo`;

/** @type {(id: string) => Promise<Outcome>} The outcome of a write's inverse, if `withdraw` then marks the write. */
export const undoOutcome = (id) => new Promise((resolve) => listeners.set(undoId(id), resolve));

/** @type {(entry: Entry, id: string, write: Write) => Entry} */
const successor = ({ store, owner, staff, isFromDevice }, id, write) => ({
  ...write,
  id,
  store,
  owner,
  staff,
  isFromDevice,
  createdAt: nodeTimeMs(),
  attempts: 0,
});

/** A page that is about to unload waits for this. An attempt whose result is not stored counts as one that may have been applied. */
export const attemptInFlight = () => attempt;

/** The writes are still stored if storage fails, so that is retried like a failure of the network. */
function attemptOldest() {
  attempt = sendOldest().catch(() => false);
  return attempt;
}

async function sendAll() {
  if (isSending) return;
  isSending = true;
  try {
    while (stored.some((entry) => !entry.refusal && isOwn(entry))) {
      if (!isOnline()) await connectionChange();
      else if (!(await attemptOldest())) await sleep(RETRY_MS * (0.5 + Math.random()));
    }
  } finally {
    isSending = false;
  }
}

/**
 * Brings the `ifVersion` of a write up to date. A retry must repeat the body of its first attempt.
 * @param {Entry} entry
 */
async function updateVersion({ id, body, basis, store, attempts }) {
  if (!basis || attempts > 0) return;
  // If the read is refused, the response to the write explains why.
  const current = await withCurrentVersion(body, basis, store).catch((error) => (isTransient(error) ? Promise.reject(error) : body));
  await changeEach([id], (entry) => (entry.attempts === 0 ? { ...entry, body: current } : entry));
}

/**
 * Corrects a shipment whose destination or request is not as the device knew it. Returns false if the queue has changed.
 * @param {Entry} entry
 */
async function reviewShipment(entry) {
  /** @type {<T>(read: Promise<T>) => Promise<T | null>} If the read is refused, the response to the write explains why. */
  const orNull = (read) => read.catch((error) => (isTransient(error) || error.status === 401 ? Promise.reject(error) : null));
  const correction = await orNull(checkDestination(entry));
  if (correction && "code" in correction) await refuse([entry], [correction]);
  else if (correction) await changeEach([entry.id], (queued) => ({ ...queued, ...correction }));
  else if (await orNull(hasEndedRequest(entry))) await convertToFacts(entry, REQUEST_ENDED, true);
  else return true;
  return false;
}

/**
 * With `ifUnsent`, the write stays as it is if another tab has sent it meanwhile.
 * @type {(head: Entry, refusal: import("./store-write.js").Refusal, ifUnsent?: boolean) => Promise<boolean>}
 */
async function convertToFacts(head, refusal, ifUnsent = false) {
  const facts = await asFacts(head, refusal);
  const isDue = (/** @type {Entry} */ entry) => !entry.entered && !(ifUnsent && entry.attempts > 0);
  if (facts.caveat && facts.body.commands.length === 0) {
    // Otherwise it would find its own shipment, and take that for a colleague's.
    const isSentElsewhere = ifUnsent && !(await storedEntries()).some((entry) => entry.id === head.id && isDue(entry));
    if (!isSentElsewhere) return refuse([head], [facts.caveat]);
  }
  await changeEach([head.id], (entry) => (isDue(entry) ? { ...entry, ...facts, attempts: 0 } : entry));
  return true;
}

/** Makes one attempt, and returns false if it has to be repeated. */
async function sendOldest() {
  const [expected] = nextRequest(stored, isOwn);
  if (expected) await updateVersion(expected);
  if (expected && !(await reviewShipment(expected))) return true;
  /** @type {Entry[]} As they were before this attempt. */
  let group = [];
  await change((entries) => {
    group = nextRequest(entries, isOwn);
    // Another tab has moved the queue on, to a write that is yet to be checked.
    if (group[0] && (group[0].basis || isShipment(group[0])) && group[0].id !== expected?.id) group = [];
    const first = { sentAt: nodeTimeMs(), sentBy: caller.name };
    return entries.map((entry) =>
      group.includes(entry) ? { ...entry, ...(entry.attempts === 0 ? first : {}), attempts: entry.attempts + 1 } : entry,
    );
  });
  const [head] = group;
  if (!head) return true;
  if (!isSafeToSend(head, caller.name, nodeTimeMs())) return refuse([head], [UNKNOWN]);
  let response;
  try {
    response = await request(head.path, { method: "POST", patienceMs: TIMEOUT_MS, ...contentOf(group) });
  } catch (error) {
    return fail(group, /** @type {any} */ (error));
  }
  const findings = findingsOf(head, response);
  const failures = findings.filter(({ isBooked }) => !isBooked);
  const transient = failures.find(({ retryable }) => retryable);
  if (transient) return postpone(head, errorText(transient));
  if (failures.length > 0 && failures.length === response.outcomes.length) return refuse(group, failures);
  // The stored copy takes over the effects before the outbox drops them. Otherwise a reload in between would show the work as not done.
  absorbEffects(
    stored.filter((entry) => group.some(({ id }) => id === entry.id)),
    response,
  );
  await flush();
  const conflict =
    failures.length > 0 ? text.partlySaved({ why: refusalText(failures, head) }) : findings[0] && conflictText(findings[0], head);
  return settle(group, { state: "saved", response, conflict, inverse: hasInverse(head) ? inverseOf(head, response) : undefined }, findings);
}

/** @param {Entry[]} group */
function contentOf(group) {
  const [{ id, body, effects, staff, entered }] = group;
  /** @type {Record<string, string>} */
  const headers = staff ? { "holdfast-staff": encodeURIComponent(staff) } : {};
  // The cluster has stored the first refusal under the entry's id.
  if (!effects?.tally) return { body, headers: { ...headers, "idempotency-key": entered ? `${id}-facts` : id } };
  // Only the last revision of a tally is sent.
  const tallies = new Map(group.map(({ body: tally }) => [tally.tallyId, { ...tally, acceptLate: true }]));
  return { body: [...tallies.values()], headers };
}

/** @type {(entries: Entry[], response: { outcomes?: { seq?: number }[] }) => void} */
function absorbEffects(entries, { outcomes = [] }) {
  const lastSeq = Math.max(0, ...outcomes.map(({ seq }) => seq ?? 0));
  for (const { id, store, effects } of entries) if (store === copy.store && effects) absorb(id, effects, lastSeq);
}

/**
 * @param {Entry[]} group
 * @param {Error & { code: string, status: number, problem?: import("./store-write.js").Refusal }} error
 * @returns {Promise<boolean>}
 */
async function fail(group, error) {
  if (error.status === 401 || isTransient(error)) {
    if (!mayHaveApplied(error))
      await changeEach(
        group.map(({ id }) => id),
        (entry) => ({ ...entry, attempts: entry.attempts - 1 }),
      );
    return postpone(group[0], isOutage(error) ? "" : errorText(error));
  }
  const [head] = group;
  const failures = error.problem?.failures ?? [
    { code: error.code, detail: error.message, lines: error.problem?.lines, cause: error.problem?.cause },
  ];
  // An order is forbidden once all of its lines have moved to other stores.
  if (["batch_aborted", "forbidden"].includes(error.code) && sendsFacts() && hasFacts(head)) return convertToFacts(head, failures[0]);
  const reversal = withoutRepicks(head, failures);
  if (reversal) {
    await changeEach([head.id], (entry) => (entry.entered ? entry : { ...entry, entered: entry.body, body: reversal, attempts: 0 }));
    return true;
  }
  // A 403 concerns the caller, and says nothing about an earlier attempt.
  if (error.status === 403 && head.attempts > 0) return refuse(group, [UNKNOWN]);
  const culprits = group.filter(({ body }) => body.tallyId && body.tallyId === error.problem?.tallyId);
  return refuse(culprits.length > 0 ? culprits : group, failures);
}

/** @type {(head: Entry, reason: string) => Promise<boolean>} */
async function postpone({ id, isNotice }, reason) {
  // A notice for which the centre has no space must not hold up the store's work.
  if (isNotice && reason)
    await change((entries) => [...entries.filter((entry) => entry.id !== id), ...entries.filter((entry) => entry.id === id)]);
  delay = reason;
  document.dispatchEvent(new CustomEvent("store-delayed"));
  return false;
}

/** @type {(entries: Entry[], failures: Finding[]) => Promise<boolean>} */
const refuse = (entries, failures) =>
  settle(entries, { state: "refused", message: refusalText(failures, entries[0]) }, [{ ...failures[0], index: undefined }]);

/**
 * What takes the place of a write in the queue once its outcome is known.
 * @type {(entry: Entry, outcome: Outcome, findings: Finding[]) => Entry[]}
 */
function remainsOf(entry, outcome, findings) {
  if (outcome.state === "saved" && entry.isUndone && outcome.inverse) return [successor(entry, undoId(entry.id), outcome.inverse)];
  if (findings.length === 0) return [];
  const notices = sendsFacts() && isPhysical(entry) ? [successor(entry, `${entry.id}-notice`, noticesOf(entry, findings))] : [];
  if (outcome.state === "saved") return [{ ...entry, refusal: outcome.conflict, isBooked: true, inverse: outcome.inverse }, ...notices];
  const isOvertaken = entry.order && sendsFacts() && waiting().some(({ id, handsOver }) => id !== entry.id && handsOver === entry.order);
  return isOvertaken ? notices : [{ ...entry, refusal: outcome.message }, ...notices];
}

/** @type {(entries: Entry[], outcome: Outcome, findings: Finding[]) => Promise<boolean>} */
async function settle(entries, outcome, findings) {
  delay = "";
  /** @type {Entry[]} Those that no other tab has settled or converted. */
  const settled = [];
  await changeEach(
    entries.map(({ id }) => id),
    (entry) => {
      if (entry.refusal || (entry.entered && !entries[0].entered)) return entry;
      settled.push(entry);
      return remainsOf(entry, outcome, findings);
    },
  );
  announce(settled, outcome);
  otherTabs.postMessage({ entries: settled, outcome });
  return true;
}

/** @type {(entries: Entry[], outcome: Outcome) => void} */
function announce(entries, outcome) {
  if (outcome.state === "saved") absorbEffects(entries, outcome.response);
  for (const { id } of entries) {
    listeners.get(id)?.(outcome);
    listeners.delete(id);
  }
  /** @type {{ body: any }[]} */
  const outcomes = (outcome.state === "saved" && outcome.response.outcomes) || [];
  putRows(outcomes.map(({ body }) => body).filter((body) => "onHand" in body && "lastSeq" in body));
  refreshScreen();
}
