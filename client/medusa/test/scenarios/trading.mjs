import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "../support/processes.mjs";
import { stall } from "../support/stalls.mjs";

const SOLD_OUT = { status: 400, code: "insufficient_inventory" };

export async function tradingTests(site, shop, sweeping) {
  await test("a till's sale shows on the product page and refuses an earlier cart", async () => {
    const product = await shop.product("TILL", 3);
    const cart = await shop.cart(product, 2);
    await site.holdfast.sale("LEEDS", "TILL", { qty: 2 });
    assert.equal(await shop.pageQuantity(product), 1);
    await assert.rejects(shop.complete(cart), SOLD_OUT);
    assert.equal(await site.orderCount(product), 0);
    assert.deepEqual(await site.row(product), [1, 0]);
  });

  await test("a store's delivery can be sold, and completing the cart again reserves nothing", async () => {
    const product = await shop.product("DELIVERED", 0);
    await site.holdfast.receive("LEEDS", product.sku, { qty: 2 });
    const cart = await shop.cart(product, 2);
    assert.deepEqual(await shop.complete(cart), await shop.complete(cart));
    assert.deepEqual(await site.row(product), [2, 2]);
    const { inventory_item: item } = await shop.get(`/admin/inventory-items/${product.itemId}`);
    assert.equal(item.stocked_quantity, 2);
  });

  await test("an order's hold has no deadline, although the cluster has a default", async () => {
    assert.ok((await site.holdfast.request("GET /config")).body.defaultHoldTtlMs > 0);
    await shop.order(await shop.product("LASTING", 3), 2);
    const [hold, ...others] = await site.holdfast.holds({ storeId: "LEEDS", itemId: "LASTING" }).toArray();
    assert.deepEqual([hold.expiresAt, others], [null, []]);
  });

  await test("two lines of one item cannot oversell it, but a backorder can", async () => {
    const product = await shop.product("TWICE", 4);
    const cart = await shop.cart(product, 2, 2);
    await shop.setStock(product, 3);
    await assert.rejects(shop.complete(cart), SOLD_OUT);
    const backordered = await shop.product("BACKORDER", 1, { allow_backorder: true });
    await shop.fulfil(await shop.order(backordered, 3), 1);
    assert.deepEqual(await site.row(backordered), [0, 2]);
  });

  await test("fulfillments and edits signal no false change of stock", async () => {
    const order = await shop.order(await shop.product("SIGNAL", 4), 3);
    await shop.post(`${await shop.fulfil(order, 2)}/cancel`);
    await site.holdfast.sale("LEEDS", "SIGNAL", { qty: 1 });
    await shop.post(await shop.requestEdit(order, 3));
    const signals = [];
    for await (const movement of site.holdfast.movements({ storeId: "LEEDS", itemId: "SIGNAL" })) {
      signals.push(...(movement.signals ?? []));
    }
    assert.deepEqual(signals, ["OUT_OF_STOCK"]);
  });

  await test("a refused edit keeps the order's units, even on an oversold row", async () => {
    const product = await shop.product("EDIT", 9);
    const confirm = await shop.requestEdit(await shop.order(product, 2), 4);
    await site.holdfast.sale("LEEDS", "EDIT", { qty: 8 });
    await assert.rejects(shop.post(confirm), SOLD_OUT);
    assert.deepEqual(await site.row(product), [1, 2]);
    await shop.setStock(product, 2);
  });

  await test("an oversold row is reported, and its order can be reduced", async () => {
    const product = await shop.product("SHORT", 4);
    const order = await shop.order(product, 4);
    await site.holdfast.sale("LEEDS", "SHORT", { qty: 2 });
    await shop.post(await shop.requestEdit(order, 3));
    assert.deepEqual(await site.row(product), [2, 3]);
    const detail = "Medusa reserves 3, with 2 on hand";
    assert.deepEqual(await site.audit(), [{ kind: "oversold_row", id: "LEEDS/SHORT", detail }]);
    assert.ok((await site.cli("import")).includes(`LEEDS/SHORT is oversold: ${detail}`));
    await shop.cancel(order);
  });

  await test("a refused fulfillment or cancellation of one is reversed in the ledger, under the order's number", async () => {
    const product = await shop.product("REFUSED", 10);
    const order = await shop.order(product, 4);
    const fulfillment = await shop.fulfil(order, 2);
    await shop.requestEdit(order, 3);
    await assert.rejects(shop.fulfil(order, 1), /active order change/);
    await assert.rejects(shop.post(`${fulfillment}/cancel`), /active order change/);
    const { onHand, reserved, sold, received } = await site.holdfast.row("LEEDS", product.sku);
    assert.deepEqual({ onHand, reserved, sold, received }, { onHand: 8, reserved: 2, sold: 2, received: 0 });
    const facts = [];
    for await (const { kind, reason } of site.holdfast.movements({ storeId: "LEEDS", itemId: product.sku })) {
      if (reason?.startsWith("Medusa")) facts.push(`${kind} ${reason}`);
    }
    const name = `Medusa order #${(await shop.get(`/admin/orders/${order.id}`)).order.display_id}`;
    const reversed = `REVERSED ${name}, rolled back`;
    assert.deepEqual(facts, [`SOLD ${name}`, `SOLD ${name}`, reversed, `RECEIVED ${name}`, reversed]);
  });

  await test("an edit that removes a line releases its units", async () => {
    const product = await shop.product("REMOVED", 5);
    await sweeping.post(await shop.requestEdit(await shop.order(product, 2), 0));
    await eventually(async () => assert.deepEqual(await site.row(product), [5, 0]));
  });

  await test("a checkout or fulfillment that Medusa rolls back leaves the stock as it was", async () => {
    const product = await shop.product("ROLLBACK", 5);
    const order = await shop.order(product, 2);
    await (await stall(site, "insert on order_fulfillment", order.id)).resume();
    await assert.rejects(shop.fulfil(order, 2), { status: 500 });
    assert.deepEqual(await site.row(product), [5, 2]);
    await (await stall(site, "insert on order_line_item", product.variantId)).resume();
    await assert.rejects(shop.order(product, 1), { status: 500 });
    assert.deepEqual(await site.row(product), [5, 2]);
  });

  await test("fractions, a changed SKU and an unmapped location are refused, and a reservation can move", async () => {
    const product = await shop.product("MOVED", 5);
    const reserve = (quantity) =>
      shop.post("/admin/reservations", { inventory_item_id: product.itemId, location_id: shop.ids.location, quantity });
    await assert.rejects(reserve(0.5), /whole units/);
    await assert.rejects(shop.setStock(product, 1.5), /whole units/);
    await assert.rejects(shop.post(`/admin/inventory-items/${product.itemId}`, { sku: "OTHER" }), /change the SKU/);
    const location_id = (await shop.post("/admin/stock-locations", { name: "York" })).stock_location.id;
    await assert.rejects(shop.post(product.levels, { location_id }), /holdfast-medusa map/);
    await assert.rejects(site.cli("map", "York", "LEEDS"), /cannot share a store/);
    await site.cli("map", "York", "YORK");
    await shop.post(product.levels, { location_id, stocked_quantity: 3 });
    await shop.post(`/admin/reservations/${(await reserve(2)).reservation.id}`, { location_id });
    assert.deepEqual(await site.row(product), [5, 0]);
    assert.deepEqual(await site.row(product, "YORK"), [3, 2]);
  });

  await test("the audit finds a hold that was released by hand, and repair takes it again", async () => {
    const product = await shop.product("REPAIR", 5);
    await shop.order(product, 2);
    for await (const { holdId } of site.holdfast.holds({ storeId: "LEEDS", itemId: "REPAIR" })) {
      await site.holdfast.release(holdId);
    }
    const findings = await site.audit();
    assert.deepEqual(
      findings.map(({ kind }) => kind),
      ["missing_hold"],
      JSON.stringify(findings),
    );
    await site.cli("repair");
    assert.deepEqual(await site.row(product), [5, 2]);
  });
}
