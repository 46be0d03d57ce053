import assert from "node:assert/strict";
import { test } from "node:test";
import "./support/language.js";
import { matchInCopy } from "../store/data/store-catalog.js";
import { copy } from "../store/data/store-copy.js";
import { codeKey } from "../store/scan/store-barcode.js";
import { read } from "./support/repository.js";

// tests/browser holds the cluster's `Code::key` to the same file.
test("codes have the same keys as in the cluster", () => {
  for (const [code, key] of JSON.parse(read("client/web/tests/code-keys.json"))) assert.equal(codeKey(code), key, code);
});

test("scans and scale labels match the vectors of the node and the agent", () => {
  const { items, scaleLabels, scans } = JSON.parse(read("tests/data/barcodes.json"));
  copy.catalog = { digest: "", items: new Map(items.map((item) => [item.itemId, item])), scaleLabels };
  copy.rows = new Map(items.map(({ itemId }) => [itemId, { itemId }]));
  assert.ok(scans.length > 0);
  for (const { about, code, itemId, qty } of scans) {
    const match = matchInCopy(code);
    assert.deepEqual([match?.itemId ?? null, match?.qty || null], [itemId, qty], about);
  }
});
