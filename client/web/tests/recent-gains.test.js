import assert from "node:assert/strict";
import { test } from "node:test";
import { recentGains, repeatsGains } from "../shared/recent-gains.js";

const NOW = "2026-11-10T10:00:00Z";

/** The quantities of the gains, newest first. */
function gainsOf(...movements) {
  const history = movements.map((movement, index) => ({ at: NOW, seq: index + 1, version: 9, ...movement })).reverse();
  return recentGains(history, Date.parse(NOW)).map(({ qty }) => qty);
}
const moved = (kind, qty, more) => ({ kind, qty, ...more });

test("receipts, and counts and adjustments that added units, are gains", () => {
  assert.deepEqual(gainsOf(moved("RECEIVED", 1), moved("TRANSFER_IN", 2), moved("ADJUSTED", 3), moved("COUNTED", 4)), [4, 3, 2, 1]);
  assert.deepEqual(gainsOf(moved("RECEIVED", 12), moved("COUNTED", 0)), [12]);
});

test("opening stock, losses, returns, announcements and reversed or old receipts are not", () => {
  const others = [
    moved("COUNTED", 20, { version: 2, onHand: 20 }),
    moved("RECEIVED", 12),
    moved("REVERSED", -12, { reversesSeq: 2 }),
    moved("ADJUSTED", -3),
    moved("RECEIVED", 1, { receiptKind: "RETURN" }),
    moved("EXPECTED", 12),
    moved("RECEIVED", 12, { at: "2026-11-06T21:00:00Z" }),
  ];
  assert.deepEqual(gainsOf(...others), []);
});

test("a quantity repeats one gain or several in a row", () => {
  const gains = [4, 8, 30].map((qty) => ({ qty }));
  assert.deepEqual(
    [4, 8, 12, 30, 34, 5, -4].filter((qty) => repeatsGains(gains, qty)),
    [4, 8, 12, 30],
  );
});
