import assert from "node:assert/strict";
import { test } from "node:test";
import { addedBy, allocate, duplicateHandOvers, duplicateReceipts, othersOnly, withReport } from "../store/data/store-reports.js";

const STAFF = { reporter: "STAFF" };

/** @type {(reported: Record<string, number>, earlier?: number) => object} A line of 24, of which `earlier` were booked before the raise. */
function line(reported, earlier = 0) {
  const booked = earlier + Math.max(0, ...Object.values(reported));
  return { qty: 24, reported, confirmed: booked, received: booked, inTransit: 24 - booked };
}

test("staff are asked only about units that others alone have reported", () => {
  const lines = [
    {},
    line({}, 2),
    line({ STAFF: 2 }),
    line({ TILL: 2, STAFF: 3 }),
    line({ TILL: 2 }, 5),
    line({ TILL: 2, SYSTEM: 4, STAFF: 1 }),
  ];
  assert.deepEqual(lines.map(othersOnly), [0, 0, 0, 0, 2, 3]);
});

test("a receipt adds all of further goods, and of the same goods only what exceeds the reports", () => {
  const lines = [line({ TILL: 20 }), line({ SYSTEM: 3, STAFF: 1 }, 4)];
  for (let arrived = 0; arrived <= 50; arrived++) {
    for (const isSame of [true, false]) {
      let booked = 0;
      for (const { line: before, paired, added } of allocate(lines, arrived, isSame)) {
        const after = withReport(before, paired + added);
        assert.equal(line(after.reported).received - line(before.reported).received, added);
        assert.equal(addedBy(STAFF, paired + added, after), added);
        booked += added;
      }
      assert.equal(booked, isSame ? Math.max(0, arrived - 22) : arrived);
    }
  }
});

test("only a colleague's hand-over is a duplicate", () => {
  const expected = line({ STAFF: 3 }, 5);
  assert.equal(duplicateHandOvers(STAFF, 3, expected, line({ TILL: 3, SYSTEM: 2 }, 5)), 0);
  assert.equal(duplicateHandOvers(STAFF, 3, expected, line({ TILL: 3, STAFF: 2 }, 5)), 2);
  assert.equal(duplicateHandOvers(STAFF, 3, expected, line({}, 7)), 2, "an older page's hand-over is in no total");
  assert.equal(duplicateHandOvers(STAFF, 2, line({ STAFF: 2 }), { confirmed: 0, reported: { STAFF: 2 } }), 2, "the order was cancelled");
});

test("a write that release 0.4 has queued finds its colleagues on either side of the raise", () => {
  const states = [{ confirmed: 3 }, line({ STAFF: 1 }, 2), line({ SYSTEM: 2 }, 1), line({ TILL: 2 }, 1)];
  assert.deepEqual(
    states.map((now) => duplicateHandOvers({}, 3, { confirmed: 4 }, now)),
    [2, 2, 2, 0],
  );
  const deliveries = [line({}, 12), line({ STAFF: 24 }), line({ TILL: 24 })];
  assert.deepEqual(
    deliveries.map((now) => duplicateReceipts({ qty: 24, ifOpenQty: 24 }, { qty: 24 }, now)),
    [12, 24, 0],
  );
});

test("colleagues' receipts add up while they fit, but repeat the till's units only once", () => {
  for (const [seen, qty, now, duplicates] of [
    [{}, 12, { STAFF: 12 }, 0],
    [{}, 24, { STAFF: 12 }, 12],
    [{}, 12, { STAFF: 12, TILL: 24 }, 0],
    [{}, 24, { STAFF: 24, TILL: 24 }, 24],
    [{ TILL: 2 }, 2, { STAFF: 2, TILL: 2 }, 2],
    [{ TILL: 2 }, 3, { STAFF: 3, TILL: 2 }, 2],
    [{ TILL: 20 }, 22, { STAFF: 22, TILL: 20 }, 20],
    [{ TILL: 23 }, 24, { STAFF: 24, TILL: 23 }, 24],
  ]) {
    assert.equal(
      duplicateReceipts({ ...STAFF, qty }, line({ ...seen, STAFF: qty }), line(now)),
      duplicates,
      JSON.stringify([seen, qty, now]),
    );
  }
});
