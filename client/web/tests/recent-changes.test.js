import assert from "node:assert/strict";
import { test } from "node:test";
import "./support/language.js";
import { REASONS } from "../shared/store-reasons.js";
import { changesDuringStocktake, countsIncluding, recentChanges, recentReturns, repeatsChanges } from "../shared/recent-changes.js";

const NOW = "2026-11-10T10:00:00Z";

const historyOf = (movements) => movements.map((movement, index) => ({ at: NOW, seq: index + 1, version: 9, ...movement })).reverse();
/** The quantities of the changes, newest first. */
const changesOf = (sign, movements) => recentChanges(historyOf(movements), Date.parse(NOW), sign).map(({ qty }) => qty);
const gainsOf = (...movements) => changesOf(1, movements);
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
    [4, 8, 12, 30, 34, 5, -4].filter((qty) => repeatsChanges(gains, qty)),
    [4, 8, 12, 30],
  );
});

test("a shortage stays a recent loss for longer than a write-off", () => {
  const at = "2026-11-09T10:00:00Z";
  const movements = [
    moved("ADJUSTED", -1, { at }),
    moved("COUNTED", -2, { at }),
    moved("ADJUSTED", -3),
    moved("WRITTEN_OFF", 4),
    moved("SOLD", 5),
    moved("COUNTED", -6, { bookEntry: true }),
  ];
  assert.deepEqual(changesOf(-1, movements), [4, -3, -2]);
});

test("recent returns are those of orders and those without one, unless they were reversed", () => {
  const history = historyOf([
    moved("RECEIVED", 1, { receiptKind: "RETURN" }),
    moved("REVERSED", -1, { reversesSeq: 1 }),
    moved("RECEIVED", 2, { receiptKind: "RETURN", at: "2026-11-06T10:00:00Z" }),
    moved("RECEIVED", 3, { receiptKind: "DELIVERY" }),
    moved("RECEIVED", 4, { receiptKind: "RETURN" }),
    moved("RECEIVED", 5, { orderId: "O-1" }),
  ]);
  assert.deepEqual(
    recentReturns(history, Date.parse(NOW)).map(({ qty }) => qty),
    [5, 4],
  );
});

test("a correction after a count, in the direction of its difference, may have booked that difference", async () => {
  const countedAt = "2026-11-10T09:00:00Z";
  const variances = { waste: -3, block: -3, found: 2, opposite: 2, sold: -3, earlier: -3, undone: -3 };
  const lines = Object.entries(variances).map(([itemId, variance]) => ({ itemId, variance, countedAt }));
  const movements = historyOf([
    moved("ADJUSTED", -3, { itemId: "undone" }),
    moved("REVERSED", 3, { itemId: "undone", reversesSeq: 1 }),
    moved("ADJUSTED", -3, { itemId: "earlier", occurredAt: "2026-11-10T08:00:00Z" }),
    moved("SOLD", 3, { itemId: "sold" }),
    moved("ADJUSTED", -2, { itemId: "opposite" }),
    moved("ADJUSTED", 2, { itemId: "found" }),
    moved("WRITTEN_OFF", 1, { itemId: "block" }),
    moved("ADJUSTED", -3, { itemId: "waste" }),
  ]);
  assert.deepEqual(await changesDuringStocktake({ openedAt: countedAt }, lines, async () => ({ movements, next: null })), {
    repeating: lines.slice(0, 3),
    undoing: [],
    arrived: [],
    departed: [],
    isComplete: true,
  });
});

test("a count that is entered after a change may have been made before it, if its difference takes that change back", async () => {
  const variances = { broken: 1, delivered: -12, shortage: -1, smaller: -2, sold: 1, earlier: 1 };
  const lines = Object.entries(variances).map(([itemId, variance]) => ({ itemId, variance, countedAt: "2026-11-10T11:00:00Z" }));
  const movements = historyOf([
    moved("ADJUSTED", -1, { itemId: "earlier", at: "2026-11-10T08:00:00Z" }),
    moved("SOLD", 1, { itemId: "sold" }),
    moved("RECEIVED", 12, { itemId: "smaller" }),
    moved("ADJUSTED", -1, { itemId: "shortage" }),
    moved("RECEIVED", 12, { itemId: "delivered" }),
    moved("ADJUSTED", -1, { itemId: "broken" }),
  ]);
  const changes = await changesDuringStocktake({ openedAt: "2026-11-10T09:00:00Z" }, lines, async () => ({ movements, next: null }));
  assert.deepEqual(changes, { repeating: [], undoing: lines.slice(0, 2), arrived: [], departed: [], isComplete: true });
});

test("a shortage may be goods whose hand-over or shipment was entered after the count", async () => {
  const variances = { order: -2, transfer: -5, smaller: -1, surplus: 2 };
  const lines = Object.entries(variances).map(([itemId, variance]) => ({ itemId, variance, countedAt: NOW }));
  const leaving = ({ itemId }) => moved(itemId === "transfer" ? "TRANSFER_OUT" : "CONFIRMED", 2, { itemId, orderId: "O-1" });
  const { departed } = await changesDuringStocktake({ openedAt: NOW }, lines, async () => ({
    movements: historyOf(lines.map(leaving)),
    next: null,
  }));
  assert.deepEqual(new Set(departed), new Set(lines.slice(0, 2)));
});

test("a surplus may be a return or a delivery that was entered after the count, however much has left since", async () => {
  const variances = { returned: 2, delivered: 12, shortage: -2 };
  const lines = Object.entries(variances).map(([itemId, variance]) => ({ itemId, variance, countedAt: NOW, expected: 26, onHand: 9 }));
  const movements = historyOf([
    moved("RECEIVED", 2, { itemId: "shortage" }),
    moved("RECEIVED", 12, { itemId: "delivered" }),
    moved("RECEIVED", 2, { itemId: "returned", orderId: "O-1" }),
    ...lines.map(({ itemId }) => moved("SOLD", 20, { itemId })),
  ]);
  const { arrived } = await changesDuringStocktake({ openedAt: NOW }, lines, async () => ({ movements, next: null }));
  assert.deepEqual(arrived, lines.slice(0, 2));
});

test("a count may include goods that moved before it: a surplus a return, and a shortage what was reserved or is equal", () => {
  const includes = (delta, qty, more) => countsIncluding(historyOf([moved("COUNTED", qty, more)]), Date.parse(NOW), delta).length > 0;
  assert.deepEqual([includes(2, 2), includes(2, 3), includes(-2, -2), includes(-2, -3, { reserved: 2 })], [true, true, true, true]);
  for (const [delta, qty, more] of [
    [2, 1],
    [-2, 2],
    [0, 2],
    [-2, -3, { reserved: 1 }],
    [-2, -2, { bookEntry: true }],
    [-2, -2, { reason: REASONS.SHORT_PICK }],
    [-2, -2, { reason: REASONS.PICK_CHECK }],
    [-2, -2, { at: "2026-11-06T10:00:00Z" }],
  ])
    assert.ok(!includes(delta, qty, more), JSON.stringify([delta, qty, more]));
});

test("the search ends at the earliest count, or says that it did not get there", async () => {
  async function search(at) {
    let pages = 0;
    const readPage = async () => ({ movements: [moved("SOLD", 1, { at })], next: ++pages });
    const { isComplete } = await changesDuringStocktake({ openedAt: NOW }, [{ itemId: "mug", variance: -1, countedAt: NOW }], readPage);
    return [pages, isComplete];
  }
  assert.deepEqual(await search("2026-11-10T09:00:00Z"), [1, true]);
  assert.deepEqual(await search("2026-11-10T11:00:00Z"), [20, false]);
});
