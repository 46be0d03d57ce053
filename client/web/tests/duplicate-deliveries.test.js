import assert from "node:assert/strict";
import { test } from "node:test";
import { duplicatesQuery, possibleDuplicates } from "../shared/duplicate-deliveries.js";

const onDay = (day) => `2026-11-${day}T10:00:00Z`;
const NOTE = { transferId: "note", itemId: "OIL", supplier: "Olivar SL", reference: "ALB-92", qty: 6, received: 0, inTransit: 6 };
const PLAN = { ...NOTE, transferId: "plan", reference: "PLAN-2026-11-18 Olivar SL>SEV" };
const RECEIVED = { ...PLAN, received: 6, inTransit: 0 };

/** The note was entered on 20 November. */
const isDuplicate = (other, line = NOTE) => possibleDuplicates([line], [line], [{ ...line, createdAt: onDay(20) }, other]).includes(other);

test("an open line under another kind of number may be the same goods, whatever its quantity", () => {
  for (const change of [{}, { qty: 8 }, { supplier: "OLIVAR" }, { supplier: undefined }, { reference: undefined }])
    assert.ok(isDuplicate({ ...PLAN, ...change }), JSON.stringify(change));
  assert.ok(isDuplicate({ ...PLAN, reference: "4500012345" }, { ...NOTE, reference: "8812" }));
});

test("the next number of a series, another supplier or item, and a transfer are other goods", () => {
  for (const change of [{ reference: "alb 100" }, { supplier: "Acme" }, { itemId: "MUG" }, { fromStoreId: "MAD" }])
    assert.ok(!isDuplicate({ ...PLAN, ...change }), JSON.stringify(change));
  assert.ok(!isDuplicate({ ...PLAN, reference: "8811" }, { ...NOTE, reference: "8812" }));
  assert.ok(!isDuplicate(PLAN, { ...NOTE, fromStoreId: "MAD" }));
});

test("a transfer may repeat another from the same store, whatever its quantity", () => {
  const sent = { ...NOTE, supplier: undefined, fromStoreId: "MAD", reference: undefined };
  const entered = { ...sent, transferId: "office", reference: "TR-3" };
  assert.deepEqual(
    [{}, { qty: 5 }, { fromStoreId: "BIO" }].map((change) => isDuplicate({ ...entered, ...change }, sent)),
    [true, true, false],
  );
});

test("a received line counts if it is newer, or has the same quantity and is at most two weeks older", () => {
  assert.ok(isDuplicate({ ...RECEIVED, qty: 4, received: 4, createdAt: onDay(21) }));
  assert.ok(isDuplicate({ ...RECEIVED, createdAt: onDay(10) }));
  assert.ok(isDuplicate({ ...RECEIVED, qty: 8, createdAt: onDay(10) }));
  assert.ok(!isDuplicate({ ...RECEIVED, qty: 4, received: 4, createdAt: onDay(10) }));
  assert.ok(!isDuplicate({ ...RECEIVED, createdAt: onDay("05") }));
  assert.ok(!isDuplicate({ ...RECEIVED, received: 0, createdAt: onDay(21) }), "it was closed or cancelled");
});

test("the search is narrowed to the one item, or else to the one supplier", () => {
  const filters = (...lines) => Object.entries(duplicatesQuery("SEV", lines)).slice(3);
  assert.deepEqual(filters(NOTE, PLAN), [["itemId", "OIL"]]);
  assert.deepEqual(filters(NOTE, { ...NOTE, itemId: "MUG" }), [["contains", "Olivar"]]);
  assert.deepEqual(filters(NOTE, { ...NOTE, itemId: "MUG", supplier: "Acme" }), []);
});
