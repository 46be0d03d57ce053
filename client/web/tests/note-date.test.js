import "./support/language.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { receipt } from "../office/screens/goods/transfer-commands.js";
import { afterShipment, countedRemark, noteTime } from "../shared/note-date.js";
import { instantOf, setPageZone } from "../shared/time-zone.js";

test("a note of 31 December is December's in the page's time zone, and today has no date", () => {
  for (const [zone, occurredAt] of [
    ["Pacific/Auckland", "2026-12-30T23:00:00.000Z"],
    ["America/Mexico_City", "2026-12-31T18:00:00.000Z"],
  ]) {
    setPageZone(zone);
    for (const now of ["2027-01-01T00:01", "2027-01-01T23:59"]) {
      const read = (date, time = "12:00") => noteTime(date, time, instantOf(now).getTime(), 28);
      assert.deepEqual([read("2026-12-31"), read("2027-01-01"), read("")], [{ occurredAt }, {}, {}]);
      for (const date of ["2027-01-02", "20261-12-31"]) assert.match(read(date).error, /future/);
      for (const date of ["2026-12-03", "0026-12-31"]) assert.match(read(date).error, /at most 28 days/);
      assert.ok(read("2026-12-04").occurredAt);
      assert.match(read("2026-12-31", "").error, /Complete/);
    }
  }
});

test("a phone's note keeps its date in the chain's time zone", () => {
  setPageZone("Atlantic/Canary");
  const read = (time) => noteTime("2026-12-31", time, Date.parse("2027-01-02T12:00Z"), 28, "Europe/Madrid").occurredAt;
  assert.deepEqual(["12:00", "23:30"].map(read), ["2026-12-31T12:00:00.000Z", "2026-12-31T22:59:59.000Z"]);
});

test("a transit cannot end on a day before its shipment, and on that day it ends no earlier than the shipment", () => {
  const at = (date, hour) => instantOf(`2027-01-0${date}T${hour}:00`).toISOString();
  const line = { shippedAt: at(5, 15) };
  assert.match(afterShipment({ occurredAt: at(4, 23) }, line).error, /before the shipment/);
  assert.deepEqual(afterShipment({ occurredAt: at(5, 12) }, line), { occurredAt: line.shippedAt });
  for (const entered of [{}, { occurredAt: at(5, 16) }]) assert.deepEqual(afterShipment(entered, line), entered);
  assert.deepEqual(afterShipment({ occurredAt: at(1, 12) }, {}), { occurredAt: at(1, 12) });
});

test("a dated receipt dates the loss of its rest too", () => {
  const lines = ["T-1", "T-2"].map((transferId) => ({ transferId, status: "SHIPPED", inTransit: 5 }));
  const commands = receipt({ lines }, 3, { closesRest: true, timeOf: () => "then" });
  assert.deepEqual(
    commands.map(({ op, occurredAt }) => `${op} ${occurredAt}`),
    ["receiveTransfer then", "closeTransfer then", "closeTransfer then"],
  );
});

test("only the corrections of a batch's own commands are reported as already counted", async () => {
  const cancelled = (seq, itemId) => [
    { seq, itemId },
    { seq: seq + 1, firstSeq: seq, itemId, alreadyCounted: true },
  ];
  const ledger = [...cancelled(1, "other"), ...cancelled(3, "A"), { seq: 5, itemId: "B" }, ...cancelled(6, "C"), ...cancelled(8, "later")];
  const read = async ({ after }) => ({ movements: ledger.slice(after, after + 3), next: after + 3 < ledger.length ? after + 3 : null });
  const remark = (...seqs) => countedRemark({ outcomes: seqs.map((seq) => ({ seq })) }, read);
  assert.match(await remark(3, 5, 7, 0), /^The stock of 2 items did not change/);
  assert.equal(await remark(5), "");
});
