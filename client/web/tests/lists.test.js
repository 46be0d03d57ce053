import assert from "node:assert/strict";
import { test } from "node:test";
import { criteriaOf, isWithin, parametersOf, periodOf, sorted } from "../office/lists/list-criteria.js";
import { setPageZone } from "../shared/time-zone.js";

setPageZone("Europe/Madrid");

const itself = (value) => value;

test("ids sort by their numbers, and blank cells come last in both directions", () => {
  assert.deepEqual(sorted(["K-10", null, "K-2", "Ñu", "Oca"], itself, 1, "es"), ["K-2", "K-10", "Ñu", "Oca", null]);
  assert.deepEqual(sorted([0, undefined, -3, 20, 2.5], itself, -1, "es"), [20, 2.5, 0, -3, undefined]);
});

test("a period includes the whole of its last day, also when the clocks change", () => {
  const period = periodOf({ from: "2026-10-25", to: "2026-10-25" });
  const times = ["2026-10-24T21:59:59Z", "2026-10-24T22:00:00Z", "2026-10-25T22:59:59Z", "2026-10-25T23:00:00Z"];
  assert.deepEqual(
    times.map((time) => isWithin(new Date(time), period)),
    [false, true, true, false],
  );
  assert.equal(isWithin(null, period), false);
});

test("criteria survive the URL, and invalid ones are left out", () => {
  const criteria = { q: "té & café", from: "2026-11-01", to: "", sort: -3 };
  assert.deepEqual(criteriaOf("stock", new URLSearchParams(parametersOf("stock", criteria))), criteria);
  const invalid = new URLSearchParams("stock.from=0202-01-01&stock.to=2026-13-01&stock.sort=name&orders.q=x");
  assert.deepEqual(criteriaOf("stock", invalid), { q: "", from: "", to: "", sort: 0 });
});
