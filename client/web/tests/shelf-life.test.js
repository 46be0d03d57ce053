import assert from "node:assert/strict";
import { test } from "node:test";
import "./support/language.js";
import { describe } from "../shared/movement-labels.js";
import { restoreClock } from "../store/data/store-clock.js";
import { copy } from "../store/data/store-copy.js";
import { awaitsTask, statusOf } from "../store/data/store-dates.js";
import { asFacts } from "../store/data/store-facts.js";
import { leftOf, lotsFor, markedLots, shippedLots } from "../store/data/store-lots.js";
import { readLot } from "../store/scan/store-labels.js";
import { read } from "./support/repository.js";

const [A, B] = [
  { lot: "A", expiresOn: "2027-01-10" },
  { lot: "B", expiresOn: "2027-02-10" },
];
const of = (lot, qty) => ({ ...lot, qty });

// tests/browser holds the cluster's `Code::lot` to the same file.
test("labels have the same lots and dates as in the cluster", () => {
  const { labels } = JSON.parse(read("tests/data/barcodes.json"));
  assert.ok(labels.length > 0);
  for (const { code, ...lot } of labels) assert.deepEqual({ lot: null, expiresOn: null, ...readLot(code) }, lot, code);
});

test("a lot goes off sale by the chain's day, its item's minimum shelf life and a recall in either case", () => {
  restoreClock(Date.parse("2027-01-11T03:00:00Z") - Date.now());
  copy.catalog.items.set("MILK", { itemId: "MILK", minShelfLifeDays: 31 }).set("OLD-JAM", { itemId: "OLD-JAM", mergedInto: "JAM" });
  const statuses = () => [statusOf("TEA", A), statusOf("MILK", B), statusOf("OLD-JAM", B), statusOf("TEA", { lot: "B" })];
  assert.deepEqual(statuses(), ["EXPIRED", "SHORT_DATED", null, null]);
  copy.recalls = { lots: [{ itemId: "JAM", lot: "b" }], timeZone: "America/Mexico_City" };
  assert.deepEqual(statuses(), [null, null, "RECALLED", null]);
});

test("a receipt's lots are split between its lines, and a shipment names all of its lots or none", () => {
  const lots = [of(A, 5), { qty: 2 }, of(B, 4), of({ ...A, lot: "a" }, 1)];
  assert.deepEqual(lotsFor(lots, 12), [of(A, 6), of(B, 4)]);
  assert.deepEqual(lotsFor(lots, 5, 3), [of(A, 2), of(B, 1)]);
  assert.deepEqual([lotsFor(lots, 2, 5), shippedLots(lots, 6), shippedLots(lots, 5)], [undefined, undefined, [of(A, 5)]]);
  const marks = [
    { ...A, from: 0 },
    { ...B, from: 3 },
  ];
  assert.deepEqual(shippedLots(markedLots(marks, 7), 7), [of(A, 3), of(B, 4)]);
  assert.deepEqual(shippedLots(markedLots(marks, 2), 2), [of(A, 2)]);
});

test("lots that were read earlier lose what has been sold since, the oldest first", () => {
  assert.deepEqual(leftOf([of({ lot: "C" }, 1), of(B, 6), of(A, 5)], 5), [of(A, 0), of(B, 4), of({ lot: "C" }, 1)]);
  assert.deepEqual(leftOf([of(A, 5)], -2), [of(A, 0)]);
});

test("a block with one of the leader's reasons cannot be released before the date list has seen it", () => {
  copy.lists.blocks = ["Recalled", "Out of date", "Damaged"].map((reason, at) => ({ holdId: `H${at}`, reason }));
  copy.dates.knownBlocks.add("H1");
  assert.deepEqual(copy.lists.blocks.map(awaitsTask), [true, false, false]);
});

test("a task's goods are written off although the leader has shrunk or ended its block, unless a colleague did it", async (context) => {
  const row = { storeId: "S", itemId: "JAM" };
  const commands = [
    { op: "writeOff", holdId: "H", lines: [of(row, 3)], ifOpenQty: 8, reason: "Recalled", ...A },
    { op: "releaseBlock", holdId: "H" },
  ];
  const entry = { id: "e", store: "S", isLotTask: true, body: { commands }, effects: { blocks: [{ lines: [{ ...row, released: 0 }] }] } };
  async function sent(reserved, released) {
    context.mock.method(globalThis, "fetch", async () => Response.json({ lines: [{ ...row, reserved, released }] }));
    const { body, caveat } = await asFacts(entry, {});
    return caveat?.code ?? body.commands.map(({ op, qty, lot, blockId }) => (qty ? `${qty} ${lot} ${blockId ?? "unblocked"}` : op));
  }
  assert.deepEqual(await sent(5, 3), ["3 A H", "releaseBlock"]);
  assert.deepEqual(await sent(2, 6), ["2 A H", "1 A unblocked"]);
  assert.deepEqual(await sent(0, 8), ["3 A unblocked"]);
  assert.equal(await sent(0, 5), "reported_twice");
});

test("a note about lots is no change of settings", () => {
  assert.equal(describe({ kind: "POLICY", qty: 0, reasonCode: "LOTS" }).label, "Lots recorded");
});
