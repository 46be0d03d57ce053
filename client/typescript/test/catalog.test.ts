// Names, barcodes and kits, against the real cluster.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { AuthError, ConflictError, InvalidArgumentError, NotFoundError } from "holdfast-sdk";
import { clientOf, environment, leaderOf, lossyProxy, newStore } from "./support/cluster.ts";
import { collect, connect, failure } from "./support/servers.ts";

/** The catalog is shared by all stores, so each test needs its own ids, words and codes. */
const unique = () => randomUUID().replaceAll("-", "");

test("an entry is put, read, replaced and deleted", async (t) => {
  const client = clientOf(t);
  const [itemId, code] = [`TEE/Köln ${unique()}`, `a+b&c=${unique()}`];
  const put = await client.putCatalogItem(itemId, { name: "Grüner Tee", codes: [{ code }] });
  assert.deepEqual(put, { itemId, name: "Grüner Tee", codes: [{ code, qty: 1 }], components: [], version: put.version });
  assert.equal((await failure(client.putCatalogItem(itemId, { ifVersion: 0 }), ConflictError)).problem.currentVersion, put.version);
  assert.deepEqual(await client.catalogItem(itemId), put);
  assert.deepEqual(await client.itemWithCode(code), { item: put, qty: 1 });
  const taken = await failure(client.putCatalogItem(unique(), { codes: [{ code }] }), ConflictError);
  assert.deepEqual([taken.code, taken.problem.itemId], ["code_in_use", itemId]);

  assert.equal((await client.putCatalogItem(itemId, {})).name, null);
  assert.equal(await client.itemWithCode(code), undefined);
  assert.deepEqual(await client.deleteCatalogItem(itemId), { itemId });
  assert.equal((await failure(client.catalogItem(itemId), NotFoundError)).code, "unknown_item");
});

test("a GTIN is found in each of its forms, and a missing code matches nothing", async (t) => {
  const client = clientOf(t);
  const item = await client.putCatalogItem(unique(), { codes: [{ code: "036000291452", qty: 12 }] });
  const forms = ["0036000291452", "010003600029145210LOT\u001d21X", "https://id.example/01/00036000291452?17=301231"];
  for (const code of forms) {
    const match = await client.itemWithCode(code);
    assert.deepEqual([match?.item, match?.qty], [item, 12], code);
  }
  await failure(client.itemWithCode(undefined as never), InvalidArgumentError);
});

test("a search follows pages, and can select kits", async (t) => {
  const client = clientOf(t);
  const word = unique();
  const outcomes = await client.batch([
    { op: "putCatalogItem", itemId: unique(), name: `Red mug ${word}` },
    { op: "putCatalogItem", itemId: unique(), name: `Blue mug ${word}` },
    { op: "putCatalogItem", itemId: unique(), name: `Gift set ${word}`, components: [{ itemId: "A", qty: 2 }] },
  ]);
  const [red, blue, kit] = outcomes.map((outcome) => (outcome.ok ? outcome.body : assert.fail(outcome.error)));
  assert.deepEqual(await client.catalog({ q: word, limit: 1 }).toArray(), [red, blue, kit]);
  assert.equal((await collect(client.catalog({ q: word, limit: 2 }).pages()))[0]?.items.length, 2);
  assert.deepEqual(await client.catalog({ q: `${word} blu` }).toArray(), [blue]);
  assert.deepEqual(await client.catalog({ q: word, kits: true }).toArray(), [kit]);
  const [deleted] = await client.batch([{ op: "deleteCatalogItem", itemId: kit?.itemId ?? "" }]);
  assert.equal(deleted.ok && deleted.body.itemId, kit?.itemId);
  assert.deepEqual((await client.catalog({ q: "" }).toArray()).slice(-2), [red, blue]);
});

test("a kit is ordered and sold as its components", async (t) => {
  const client = clientOf(t);
  const [storeId, itemId] = [await newStore(client), unique()];
  await client.putCatalogItem(itemId, { components: [{ itemId: "A", qty: 3 }] });
  assert.equal((await client.availability({ storeIds: [storeId], itemIds: [itemId] })).items[0]?.total, 3);
  const { lines } = await client.placeOrder({ lines: [{ storeId, itemId, qty: 2 }] });
  assert.deepEqual(
    lines.map((line) => [line.itemId, line.reserved]),
    [["A", 6]],
  );
  await client.sale(storeId, itemId, { qty: 1 });
  assert.equal((await client.row(storeId, "A")).onHand, 7);
  const stocked = await failure(client.createSku({ storeId, itemId, available: 1 }), ConflictError);
  assert.equal(stocked.code, "kit_conflict");
});

test("a till reads the catalog and reports a sale by code, but cannot change an entry", async (t) => {
  const client = clientOf(t);
  const [storeId, itemId, code] = [unique(), unique(), unique()];
  await client.createSku({ storeId, itemId, available: 20 });
  await client.putCatalogItem(itemId, { codes: [{ code, qty: 6 }] });
  const { body: key } = await client.request("POST /keys", {
    body: { name: storeId, roles: ["stock"], stores: [storeId] },
  });
  const till = clientOf(t, { apiKey: key.secret ?? "" });
  assert.equal((await till.itemWithCode(code))?.item.itemId, itemId);
  await failure(till.deleteCatalogItem(itemId), AuthError);

  const sale = { occurredAt: new Date().toISOString(), type: "SALE", qty: 2 } as const;
  const { body } = await clientOf(t, { endpoints: environment("HOLDFAST_SYNC") }).request(
    "POST /stores/{storeId}/events",
    {
      path: { storeId },
      body: [
        { ...sale, eventId: "1", code },
        { ...sale, eventId: "2", code: unique() },
      ],
    },
    { idempotent: true },
  );
  assert.deepEqual(
    body.results.map(({ status, problem }) => problem?.code ?? status),
    ["APPLIED", "unknown_code"],
  );
  assert.equal((await client.row(storeId, itemId)).onHand, 8);
});

test("a deletion whose response is lost succeeds on its retry", async (t) => {
  const client = clientOf(t);
  const { itemId } = await client.putCatalogItem(unique(), { name: "Mug" });
  const proxy = await lossyProxy(t, (await leaderOf(client)).address, 1);
  assert.deepEqual(await connect(t, proxy.address).deleteCatalogItem(itemId), { itemId });
});
