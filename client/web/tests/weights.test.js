import assert from "node:assert/strict";
import { test } from "node:test";
import { WEIGHING, openAfterWeighing, ordered } from "../shared/weights.js";

const units = (qty) => (qty > 0 ? [{ storeId: "S", itemId: "BRIE", qty }] : []);
const edit = (editId, from, to, more) => ({ editId, added: units(to - from), removed: units(from - to), ...more });
const line = (reserved, backordered) => ({ storeId: "S", itemId: "BRIE", reserved, confirmed: 0, backordered });
const SLIP = edit(`${WEIGHING}1`, 750, 780_000);

test("the ordered weight survives any weighing, and no other edit", () => {
  assert.equal(ordered({ edits: [SLIP, edit("scale", 780_000, 780, { weighed: units(780) })] }, line(780)), 750);
  assert.equal(ordered({ edits: [SLIP, edit("office", 780_000, 900)] }, line(900)), 900);
});

test("a second weight replaces one that exceeded the stock, but a line that was ordered short keeps waiting", () => {
  const oversold = [{ edits: [SLIP] }, line(780_000, 758_200)];
  assert.equal(openAfterWeighing(...oversold, 780, false), 780);
  assert.equal(openAfterWeighing(...oversold, 300, true), 300);
  for (const part of [0, 300]) assert.equal(openAfterWeighing(...oversold, part, false), 750);
  assert.equal(openAfterWeighing({}, line(750, 50), 700, false), 750);
});
