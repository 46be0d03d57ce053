import assert from "node:assert/strict";
import { test } from "node:test";
import "./support/language.js";
import { matchInCopy } from "../store/data/store-catalog.js";
import { copy } from "../store/data/store-copy.js";
import { storeCalled, tradingStateOf } from "../store/data/store-directory.js";
import { stopOf, stoppedKitsAmong } from "../store/data/store-stops.js";

const stopSale = { reason: "Recall", since: "2027-01-01T00:00:00Z" };

/** @type {(entries: Record<string, object>) => Map<string, object>} */
const catalog = (entries) =>
  new Map(Object.entries(entries).map(([itemId, entry]) => [itemId, { itemId, codes: [], components: [], ...entry }]));
/** @param {string[]} items */
const parts = (...items) => items.map((itemId) => ({ itemId }));

copy.position.seq = 1;
copy.rows = new Map(["JAM", "TEA", "MUG"].map((item) => [item, {}]));
copy.catalog = { digest: "", items: catalog({ JAM: { stopSale }, TEA: {} }) };
copy.stopped = catalog({
  "OLD-JAM": { mergedInto: "JAM" },
  HAMPER: { components: parts("TEA", "JAM"), codes: [{ code: "H-1", qty: 1 }] },
  SET: { components: parts("TEA", "MUG", "CARD"), stopSale },
  // The store has got a row for this since, and its sale has resumed.
  MUG: { stopSale },
});

test("a stop-sale covers an item's aliases and kits, and not the parts of a stopped kit", () => {
  const stopped = (code) => stopOf(matchInCopy(code).itemId)?.itemId;
  assert.deepEqual(["JAM", "OLD-JAM", "H-1", "SET", "TEA", "MUG"].map(stopped), ["JAM", "JAM", "JAM", "SET", undefined, undefined]);
});

test("an order may be for a stopped kit only if it has all of the kit's stocked parts", () => {
  assert.deepEqual(stoppedKitsAmong(["TEA", "MUG", "JAM"]), ["SET"]);
  assert.deepEqual(stoppedKitsAmong(["TEA", "JAM"]), []);
});

test("a typed store is the one with that id, or the only one that is spelled alike", () => {
  copy.directory.stores = [{ storeId: "West" }, { storeId: "S2", name: "Córdoba" }, { storeId: "East" }, { storeId: "EAST" }];
  const found = ["west", "cordoba", "East", "east", "Wst", ""].map((typed) => storeCalled(typed)?.storeId);
  assert.deepEqual(found, ["West", "S2", "East", undefined, undefined, undefined]);
});

test("a pause begins and ends at its times without a connection", () => {
  const planned = { tradingState: "OPEN", pausedFrom: new Date(1000).toISOString(), pausedUntil: new Date(2000).toISOString() };
  assert.equal([999, 1000, 1999, 2000].map((nowMs) => tradingStateOf(planned, nowMs)).join(), "OPEN,PAUSED,PAUSED,OPEN");
  assert.equal(tradingStateOf({ tradingState: "CLOSED" }, 0), "CLOSED");
  assert.equal(tradingStateOf({}, 0), "OPEN");
});
