import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "../support/processes.mjs";
import { stall } from "../support/stalls.mjs";

export async function simultaneousTests(site, shop, other) {
  /** Acts twice in one process and once in another, all at once, and returns the number of successes. */
  async function thrice(action) {
    const refusals = (await Promise.allSettled([shop, shop, other].map(action))).flatMap(({ reason }) => reason ?? []);
    for (const refusal of refusals) assert.equal(refusal.status, 400, refusal.message);
    return 3 - refusals.length;
  }

  async function returnOfTwo(sku) {
    const product = await shop.product(sku, 10);
    const order = await shop.order(product, 4);
    await shop.ship(order, 4);
    const confirm = await shop.requestReturn(order, 2);
    return { product, order, confirm, custom: `/admin/custom-returns/${confirm.split("/")[3]}` };
  }

  await test("simultaneous cancellations of an order release its stock", async () => {
    const product = await shop.product("CANCELS", 10);
    const order = await shop.complete(await shop.cart(product, 4, 6));
    assert.equal(await thrice((staff) => staff.cancel(order)), 1);
    assert.deepEqual(await site.row(product), [10, 0]);
  });

  await test("simultaneous fulfillments, and cancellations of one, leave the right holds", async () => {
    const product = await shop.product("FULFILS", 10);
    const order = await shop.order(product, 4);
    const fulfillment = await shop.fulfil(order, 2);
    assert.equal(await thrice((staff) => staff.post(`${fulfillment}/cancel`)), 1);
    assert.deepEqual(await site.row(product), [10, 4]);
    assert.equal(await thrice((staff) => staff.fulfil(order, 2)), 2);
    assert.deepEqual(await site.row(product), [6, 0]);
  });

  await test("simultaneous confirmations restock a return once, also from a route that uses withOrderLock", async () => {
    const { product, order, confirm, custom } = await returnOfTwo("RETURNS");
    const requests = [
      shop.post(confirm),
      shop.post(confirm),
      other.post(confirm),
      shop.post(custom, { lock: order.id }),
    ];
    assert.equal((await Promise.allSettled(requests)).filter(({ reason }) => !reason).length, 1);
    assert.deepEqual(await site.row(product), [8, 0]);
  });

  await test("the audit reports a return that code without the lock restocks twice", async () => {
    const { product, order, custom } = await returnOfTwo("UNLOCKED");
    const confirmation = await stall(site, "update on order_change", order.id, { outcome: "commit" });
    const both = Promise.allSettled([shop.post(custom), other.post(custom)]);
    await eventually(async () => assert.deepEqual(await site.row(product), [10, 0])).finally(confirmation.resume);
    await both;
    const detail = "returns restocked 2 more of UNLOCKED than they received";
    assert.deepEqual(await site.audit(), [{ kind: "excess_return", id: product.itemId, detail }]);
    await site.cli("dismiss", product.itemId);
  });
}
