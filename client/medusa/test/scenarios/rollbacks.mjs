import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "../support/processes.mjs";
import { stall } from "../support/stalls.mjs";

export async function rollbackTests(site, shop) {
  const { holdfast } = site;
  const level = ({ itemId }, stocked_quantity) => ({
    inventory_item_id: itemId,
    location_id: shop.ids.location,
    stocked_quantity,
  });
  const batch = (body) => shop.post("/admin/inventory-items/location-levels/batch", body);
  const item = async (sku) => ({ sku, itemId: (await shop.post("/admin/inventory-items", { sku })).inventory_item.id });
  const sell = ({ sku }, qty, occurredAt) => holdfast.sale("LEEDS", sku, { qty, occurredAt });
  const onHand = (...items) => Promise.all(items.map(async (it) => (await site.row(it))[0]));
  const assertNoRow = (it) => assert.rejects(site.row(it), { code: "unknown_item" });

  async function stocked(sku, qty) {
    const created = await item(sku);
    const response = await batch({ create: [level(created, qty)] });
    return { ...created, levelId: response.created[0].id };
  }

  /** A level whose next change stalls, and then fails. */
  async function obstacle(sku) {
    const empty = await stocked(sku, 0);
    return { ...empty, ...(await stall(site, "update on inventory_level", empty.levelId)) };
  }

  /** Waits until a batch's writes have committed, and returns the function that makes its deletion fail. */
  async function begin({ levelId, reached, resume }, body) {
    const recorded = async () =>
      (await site.sql("select from holdfast_outbox where kind in ('count', 'creation')")).length;
    const expected = (await recorded()) + Object.values(body).flat().length;
    const request = assert.rejects(batch({ ...body, delete: [levelId] }));
    await reached();
    await eventually(async () => assert.equal(await recorded(), expected));
    return () => resume().then(() => request);
  }

  await test("a refused batch of levels leaves every row as it was", async () => {
    const [short, plain, untouched, kept] = [
      await stocked("UNDO-SHORT", 1),
      await stocked("UNDO-PLAIN", 10),
      await stocked("UNDO-INCOMING", 7),
      await stocked("UNDO-KEPT", 1),
    ];
    const [added, adopted] = [await item("UNDO-ADDED"), await item("UNDO-ADOPTED")];
    await holdfast.createSku({ storeId: "LEEDS", itemId: adopted.sku, available: 4 });
    await sell(short, 3);
    const before = new Date().toISOString();
    const refused = batch({
      update: [level(short, 20), level(plain, 30), level(plain, 0), { ...level(untouched), incoming_quantity: 5 }],
      create: [level(added, 500), level(adopted, 4)],
      delete: [kept.levelId],
    });
    await assert.rejects(refused, { status: 400, message: /stocked items/ });
    assert.deepEqual(await onHand(short, plain, untouched, adopted), [-2, 10, 7, 4]);
    await assertNoRow(added);

    // No count is left to absorb a late sale, and no row for the next level to adopt.
    for (const it of [plain, untouched]) await sell(it, 1, before);
    await batch({ create: [level(added, 5)], update: [level(short, 0)] });
    assert.deepEqual(await onHand(plain, untouched, added, short), [9, 6, 5, 0]);
  });

  await test("a rollback keeps the sales and counts made in between", async () => {
    const updated = [await stocked("UNDO-SOLD", 10), await stocked("UNDO-COUNTED", 10)];
    const created = [await item("UNDO-NEW-SOLD"), await item("UNDO-NEW-COUNTED")];
    const [update, create] = [updated, created].map((items) => items.map((it) => level(it, 500)));
    const refuse = await begin(await obstacle("UNDO-BETWEEN"), { update, create });
    for (const [sold, counted] of [updated, created]) {
      await sell(sold, 3);
      await holdfast.count("LEEDS", counted.sku, { counted: 8 });
    }
    await refuse();
    assert.deepEqual(await onHand(...updated, ...created), [7, 8, -3, 8]);
  });

  await test("two overlapping batches that are both refused leave neither count", async () => {
    const product = await stocked("UNDO-TWICE", 10);
    const [first, second] = [await obstacle("UNDO-FIRST"), await obstacle("UNDO-SECOND")];
    const refusals = [
      await begin(first, { update: [level(product, 20)] }),
      await begin(second, { update: [level(product, 30)] }),
    ];
    for (const refuse of refusals) await refuse();
    assert.deepEqual(await onHand(product), [10]);
  });

  await test("a step that fails after writing to Holdfast takes its writes back", async () => {
    const [valid, tooLarge] = [await item("UNDO-VALID"), await item("UNDO-LARGE".padEnd(300, "X"))];
    await assert.rejects(batch({ create: [level(valid, 500), level(tooLarge, 1)] }), { code: "inventory_refused" });
    await assertNoRow(valid);

    const uncommitted = await obstacle("UNDO-COMMIT");
    await uncommitted.resume();
    await assert.rejects(batch({ update: [level(uncommitted, 500)] }));
    assert.deepEqual(await onHand(uncommitted), [0]);
    assert.deepEqual(await site.audit(), []);
  });
}
