import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "../support/processes.mjs";
import { stall } from "../support/stalls.mjs";

const UNITS = 8;
const SHOPPERS = 20;

export async function faultTests(site, shop, sweeping) {
  await test("two processes that race through a leader kill accept one order per unit and leave no orphan", async () => {
    const product = await shop.product("SCARCE", UNITS);
    const shops = [shop, sweeping];
    const carts = [];
    for (let n = 0; n < SHOPPERS; n++) carts.push(await shops[n % 2].cart(product, 1));
    const { nodes } = (await site.holdfast.request("GET /cluster/nodes")).body;
    const leader = nodes[0].status.leader.id;
    const orders = async () => (await shop.get("/admin/orders?fields=id")).count;
    const ordersBefore = await orders();

    // The first holds' commits wait for the kill, so the race cannot be over before it.
    const first = await stall(site, "insert on holdfast_claim", product.sku, { outcome: "commit" });
    const race = Promise.allSettled(carts.map((cart, n) => shops[n % 2].complete(cart)));
    await first.reached();
    await site.cluster("kill", leader);
    await first.resume();
    const refusals = (await race).flatMap(({ reason }) => (reason ? [reason.code ?? reason.message] : []));
    await site.cluster("start", leader);

    assert.deepEqual(refusals, Array(SHOPPERS - UNITS).fill("insufficient_inventory"));
    assert.equal((await orders()) - ordersBefore, UNITS);
    assert.deepEqual(await site.row(product), [UNITS, UNITS]);
    assert.deepEqual(await site.audit(), []);
  });

  await test("a sweep spares the hold of a slow transaction, and another channel's", async () => {
    const product = await shop.product("SLOW", 5);
    await site.holdfast.reserve("LEEDS", "SLOW", { qty: 1 });
    const commit = await stall(site, "insert on reservation_item", product.itemId, { outcome: "commit" });
    const order = shop.order(product, 2);
    await commit.reached();
    await site.cli("repair").finally(commit.resume);
    await order;
    assert.deepEqual(await site.row(product), [5, 3]);
  });

  await test("while Holdfast is down, pages load, checkout fails clearly and a fulfillment is queued", async () => {
    const product = await shop.product("OUTAGE", 10);
    const order = await shop.order(product, 3);
    const cart = await shop.cart(product, 1);
    for (const node of [1, 2, 3]) await site.cluster("kill", node);
    try {
      assert.equal(await sweeping.pageQuantity(product), 7);
      const unavailable = { status: 500, code: "inventory_unavailable", message: /Holdfast\) is unavailable/ };
      await assert.rejects(sweeping.complete(cart), unavailable);
      assert.equal(await site.orderCount(product), 1);
      await sweeping.fulfil(order, 2);
    } finally {
      await site.cluster("up");
    }
    await eventually(async () => assert.deepEqual(await site.row(product), [8, 1]));
    await shop.complete(cart);
    assert.deepEqual(await site.row(product), [8, 2]);
    assert.deepEqual(await site.audit(), []);
  });
}
