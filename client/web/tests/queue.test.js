import assert from "node:assert/strict";
import { test } from "node:test";
import "./support/language.js";
import { appended, isSafeToSend, mayHaveApplied, nextRequest } from "../store/data/store-queue.js";

/** @typedef {import("../store/data/store-outbox.js").Entry} Entry */

const HOUR_MS = 3600_000;

/** @type {(id: string, members?: Partial<Entry>) => Entry} */
const entry = (id, members) => ({ id, path: "/batch", body: {}, owner: "phone", attempts: 0, ...members });
/** @type {(id: string, members?: Partial<Entry>) => Entry} */
const tally = (id, members) => entry(id, { path: "/stocktakes/A/tallies", effects: { tally: {} }, ...members });
/** @param {Entry} queued */
const isOwn = (queued) => queued.owner === "phone";
/** @param {Entry[]} entries */
const ids = (entries) => entries.map(({ id }) => id).join();

test("a write replaces only the caller's last unsent write in its slot", () => {
  const later = entry("b", { slot: "tea" });
  assert.equal(ids(appended([entry("a", { slot: "tea" })], later, isOwn)), "b");
  for (const difference of [{ slot: "cola" }, { attempts: 1 }, { refusal: "No." }, { owner: "other" }]) {
    assert.equal(ids(appended([entry("a", { slot: "tea", ...difference })], later, isOwn)), "a,b");
  }
  assert.equal(ids(appended([entry("a", { slot: "tea" }), entry("x")], later, isOwn)), "a,x,b");
  assert.equal(ids(appended([entry("a")], entry("b"), isOwn)), "a,b");
});

test("a pick that replaces another keeps the earlier one's conditions", () => {
  /** @type {(qty: number, ifPicked: number) => Entry} */
  const pick = (qty, ifPicked) =>
    entry("p", { slot: "order", body: { atomic: true, commands: [{ op: "pickOrder", lines: [{ qty, ifPicked }] }] } });
  assert.deepEqual(appended([pick(1, 0)], pick(2, 1), isOwn), [pick(2, 0)]);
});

test("the caller's oldest write that is not refused is sent next, alone", () => {
  const entries = [entry("a", { refusal: "No." }), entry("b", { owner: "other" }), entry("c"), entry("d")];
  assert.equal(ids(nextRequest(entries, isOwn)), "c");
  assert.deepEqual(nextRequest([], isOwn), []);
});

test("up to 500 consecutive tallies of one person and stocktake share a request", () => {
  for (const other of [entry("x"), tally("x", { staff: "Bob" }), tally("x", { path: "/stocktakes/B/tallies" })]) {
    assert.equal(ids(nextRequest([tally("a"), tally("b"), other, tally("c")], isOwn)), "a,b");
  }
  assert.equal(nextRequest(Array(501).fill(tally("a")), isOwn).length, 500);
});

test("a write without ids of its own is retried only while the cluster knows its idempotency key", () => {
  const sent = entry("a", { attempts: 1, sentBy: "phone", sentAt: 0 });
  assert.ok(isSafeToSend(sent, "phone", 23 * HOUR_MS - 1));
  assert.ok(!isSafeToSend(sent, "phone", 23 * HOUR_MS));
  assert.ok(!isSafeToSend(sent, "other", 1));
  assert.ok(isSafeToSend({ ...sent, hasOwnIds: true }, "other", 100 * HOUR_MS));
  assert.ok(isSafeToSend(entry("unsent"), "other", 100 * HOUR_MS));
});

test("an attempt counts as possibly applied unless the cluster has turned it away", () => {
  for (const [code, status] of Object.entries({ unreachable: 0, unreadable: 200, outcome_unknown: 503, internal: 500 })) {
    assert.ok(mayHaveApplied({ code, status }), code);
  }
  for (const [code, status] of Object.entries({ no_leader: 503, rate_limited: 429, unauthenticated: 401 })) {
    assert.ok(!mayHaveApplied({ code, status }), code);
  }
});
