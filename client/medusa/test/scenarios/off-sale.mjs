import assert from "node:assert/strict";
import { test } from "node:test";

export async function offSaleTests(site, shop) {
  const soldOut = (message) => ({ status: 400, code: "insufficient_inventory", message });
  const reserve = ({ itemId }) =>
    shop.post("/admin/reservations", { inventory_item_id: itemId, location_id: shop.ids.location, quantity: 1 });

  await test("a stopped item is neither sold nor handed over, and its open orders can still change", async () => {
    const product = await shop.product("RECALLED", 10);
    const order = await shop.order(product, 4);
    const parcel = await shop.fulfil(order, 1);
    const cart = await shop.cart(product, 1);
    await site.holdfast.stopSale(product.sku, { reason: "for staff only" });

    assert.equal(await shop.pageQuantity(product), 0);
    await assert.rejects(shop.complete(cart), soldOut(/: The sale of RECALLED is stopped$/));
    await assert.rejects(reserve(product), soldOut(/: The sale of RECALLED is stopped$/));
    await assert.rejects(shop.fulfil(order, 1), { status: 400, code: "sale_stopped" });
    assert.deepEqual(await site.row(product), [9, 3]);
    assert.deepEqual(await site.audit(), []);

    // The parcel's unit comes back at once, and its hold waits for the end of the stop-sale.
    await shop.post(`${parcel}/cancel`);
    assert.deepEqual(await site.row(product), [10, 3]);
    await shop.post(await shop.requestEdit(order, 2));
    await site.holdfast.resumeSale(product.sku);
    await site.delivered();
    assert.deepEqual(await site.row(product), [10, 2]);
    await shop.fulfil(order, 2);
    await shop.complete(cart);
    assert.deepEqual(await site.row(product), [8, 1]);
  });

  await test("a store that is not open takes no order, not even a backorder, and still fulfils its own", async (t) => {
    t.after(() => site.holdfast.deleteStore("LEEDS"));
    const product = await shop.product("PAUSED", 10);
    const backordered = await shop.product("PAUSED-BACKORDER", 0, { allow_backorder: true });
    const order = await shop.order(product, 2);
    const carts = [await shop.cart(product, 1), await shop.cart(backordered, 1)];
    await site.holdfast.putStore("LEEDS", { tradingState: "PAUSED" });

    assert.equal(await shop.pageQuantity(product), 0);
    for (const cart of carts) await assert.rejects(shop.complete(cart), soldOut(/The store LEEDS is paused/));
    assert.equal(await site.orderCount(backordered), 0);
    await shop.fulfil(order, 2);
    assert.deepEqual(await site.row(product), [8, 0]);

    const location_id = (await shop.post("/admin/stock-locations", { name: "Hull" })).stock_location.id;
    await shop.post(`/admin/stock-locations/${location_id}/sales-channels`, { add: [shop.ids.channel] });
    await site.cli("map", "Hull", "HULL");
    await shop.post(product.levels, { location_id, stocked_quantity: 3 });
    await site.holdfast.putStore("LEEDS", { tradingState: "CLOSED" });
    assert.equal(await shop.pageQuantity(product), 3);
    await assert.rejects(reserve(product), soldOut(/The store LEEDS is closed/));
    await shop.complete(carts[0]);
    assert.deepEqual(
      [await site.row(product), await site.row(product, "HULL")],
      [
        [8, 0],
        [3, 1],
      ],
    );
    await shop.post(`/admin/stock-locations/${location_id}/sales-channels`, { remove: [shop.ids.channel] });
    assert.deepEqual(await site.audit(), []);
  });
}
