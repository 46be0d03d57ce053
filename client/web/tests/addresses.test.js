import assert from "node:assert/strict";
import { test } from "node:test";
import { canBeId, newUuid } from "../shared/ids.js";
import { matchPath, url } from "../shared/navigation.js";

test("a query leaves out empty parameters, but not zero", () => {
  assert.equal(url("/items", { q: "", store: null, all: false }), "/items");
  assert.equal(url("/items", { after: 0, id: ["a&b", "c"] }), "/items?after=0&id=a%26b&id=c");
});

test("a route yields its ids decoded and in NFC", () => {
  assert.deepEqual(matchPath("/stores/*/items/*", "/stores/Co%CC%81rdoba/items/a%2Fb/"), ["C\u00f3rdoba", "a/b"]);
  for (const path of ["/stores", "/items/a", "/stores/a/b"]) assert.equal(matchPath("/stores/*", path), null);
});

test("an id has at most 128 bytes and is no dot segment", () => {
  assert.ok(canBeId("é".repeat(64)));
  for (const text of ["", ".", "..", "é".repeat(65)]) assert.ok(!canBeId(text), text);
});

test("a new record's id is a version 7 UUID of its time", () => {
  assert.match(newUuid(0x0123456789ab), /^01234567-89ab-7[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/);
});
