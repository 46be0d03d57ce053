import assert from "node:assert/strict";
import { test } from "node:test";

export async function catalogTests(site, shop) {
  const onRow = ({ sku }, command) => site.holdfast.batchAtomic([{ storeId: "LEEDS", itemId: sku, ...command }]);
  const deletions = {
    item: ({ itemId }) => shop.call("DELETE", `/admin/inventory-items/${itemId}`),
    product: ({ id }) => shop.call("DELETE", `/admin/products/${id}`),
    variant: ({ id, variantId }) => shop.call("DELETE", `/admin/products/${id}/variants/${variantId}`),
    batch: ({ id }) => shop.post("/admin/products/batch", { delete: [id] }),
    level: ({ levels }) => shop.call("DELETE", `${levels}/${shop.ids.location}`),
    async levels({ levels }) {
      const ids = (await shop.get(levels)).inventory_levels.map(({ id }) => id);
      return shop.post("/admin/inventory-items/location-levels/batch", { delete: ids, force: true });
    },
  };

  await test("an open order prevents every kind of deletion, despite a backorder limit", async () => {
    const product = await shop.product("KEPT", 10);
    await onRow(product, { op: "policy", backorderLimit: 5 });
    const order = await shop.order(product, 2);
    const custom = ({ itemId }) => shop.call("DELETE", `/admin/custom-items/${itemId}`);
    for (const [name, remove] of Object.entries({ ...deletions, custom })) {
      await assert.rejects(remove(product), { status: 400, message: /reserv/ }, name);
    }
    await shop.fulfil(order, 2);
    assert.deepEqual(await site.row(product), [8, 0]);
  });

  await test("a safety stock and another channel's hold prevent no deletion", async () => {
    for (const [name, remove] of Object.entries(deletions)) {
      // Medusa deletes a single level only if it is empty.
      const product = await shop.product(`DELETE-${name}`, name === "level" ? 0 : 5);
      await onRow(product, { op: "policy", safetyStock: 1 });
      if (name !== "level") await site.holdfast.reserve("LEEDS", product.sku, { qty: 1 });
      await remove(product);
      assert.deepEqual((await shop.get(product.levels)).inventory_levels, [], name);
    }
  });

  await test("the audit reports a half-changed SKU, and finishing the change leaves the stock in one row", async () => {
    const product = await shop.product("OLD", 10);
    await shop.post(`/admin/products/${product.id}/variants/${product.variantId}`, { sku: "NEW" });
    const detail = "the variant NEW sells the stock of OLD";
    assert.deepEqual(await site.audit(), [{ kind: "sku_mismatch", id: product.variantId, detail }]);
    const rename = () => shop.post(`/admin/inventory-items/${product.itemId}`, { sku: "NEW" });
    await assert.rejects(rename(), /set its stock to 0 and remove its locations/);
    await deletions.levels(product);
    await assert.rejects(rename(), /LEEDS\/OLD still has 10 on hand/);
    await onRow(product, { op: "count", counted: 0 });
    await rename();
    await shop.post(product.levels, { location_id: shop.ids.location, stocked_quantity: 10 });
    await shop.order(product, 1);
    assert.deepEqual(await site.row(product), [0, 0]);
    assert.deepEqual(await site.row({ sku: "NEW" }), [10, 1]);
  });

  await test("a retired row is sold out for shoppers, and its open orders can still change", async () => {
    const product = await shop.product("RETIRED", 10);
    const order = await shop.order(product, 4);
    const cart = await shop.cart(product, 1);
    await onRow(product, { op: "retire" });
    await assert.rejects(shop.complete(cart), { status: 400, code: "insufficient_inventory" });
    await shop.post(`${await shop.fulfil(order, 2)}/cancel`);
    assert.deepEqual(await site.row(product), [10, 4]);
    await shop.post(await shop.requestEdit(order, 3));
    assert.deepEqual(await site.row(product), [10, 3]);
    assert.equal((await site.holdfast.row("LEEDS", product.sku)).retired, true);
    assert.deepEqual(await site.audit(), []);
  });
}
