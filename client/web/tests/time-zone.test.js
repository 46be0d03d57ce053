import "./support/language.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { dateTime } from "../shared/locale.js";
import { instantOf, isKnownZone, localTime, setPageZone } from "../shared/time-zone.js";

test("a cost from 1 January starts, and is shown, at midnight in the page's zone", () => {
  for (const [zone, start] of [
    ["Europe/Madrid", "2019-12-31T23:00:00.000Z"],
    ["America/Mexico_City", "2020-01-01T06:00:00.000Z"],
    ["Asia/Kathmandu", "2019-12-31T18:15:00.000Z"],
    ["UTC", "2020-01-01T00:00:00.000Z"],
  ]) {
    setPageZone(zone);
    assert.equal(instantOf("2020-01-01T00:00").toISOString(), start);
    assert.equal(localTime(start), "2020-01-01T00:00:00");
    assert.match(dateTime(start), /^Jan 1, 2020 12:00\sAM$/);
  }
});

test("a repeated time is the earlier one, and a skipped one moves forward", () => {
  assert.equal(instantOf("2026-10-25T02:30", "Europe/Madrid").toISOString(), "2026-10-25T00:30:00.000Z");
  assert.equal(instantOf("2026-10-25T03:00", "Europe/Madrid").toISOString(), "2026-10-25T02:00:00.000Z");
  // Chile's clocks skip midnight.
  assert.equal(localTime(instantOf("2022-09-11T00:00", "America/Santiago"), "America/Santiago"), "2022-09-11T01:00:00");
});

test("a missing date has no instant, and an unknown zone is recognised", () => {
  assert.equal(instantOf("nullT00:00").toJSON(), null);
  assert.deepEqual(["Europe/Madrid", "Europe/Leeds"].map(isKnownZone), [true, false]);
});
