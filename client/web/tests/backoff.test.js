import assert from "node:assert/strict";
import { test } from "node:test";
import { Backoff } from "../store/data/store-connection.js";

test("phones reconnect at times spread between 0.2 and 2 seconds", () => {
  const slots = new Set(Array.from({ length: 1000 }, () => Math.floor(new Backoff().nextMs() / 200)));
  assert.deepEqual(slots, new Set([1, 2, 3, 4, 5, 6, 7, 8, 9]));
});

test("the longest pause doubles up to ten seconds, until a reset", (context) => {
  context.mock.method(Math, "random", () => 1);
  const backoff = new Backoff();
  const pauses = Array.from({ length: 5 }, () => backoff.nextMs());
  assert.deepEqual(pauses, [2000, 4000, 8000, 10_000, 10_000]);
  backoff.reset();
  assert.equal(backoff.nextMs(), 2000);
});
