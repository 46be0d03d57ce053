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

  await outageTests(site, shop, sweeping);
}

/** Each prepares a request on an order of 4 out of 10 units. Then come its error, and the row after the outage. */
const DURING_OUTAGE = {
  "a fulfillment is queued": [(shop, order) => () => shop.fulfil(order, 2), undefined, [8, 2]],
  "a cancellation is queued": [(shop, order) => () => shop.cancel(order), undefined, [10, 0]],
  "a fulfillment's cancellation is queued": [
    async (shop, order) => shop.post.bind(shop, `${await shop.fulfil(order, 2)}/cancel`),
    undefined,
    [10, 4],
  ],
  "an edit that reduces an order is queued": [
    async (shop, order) => shop.post.bind(shop, await shop.requestEdit(order, 2)),
    undefined,
    [10, 2],
  ],
  "an edit that enlarges an order fails and keeps its units": [
    async (shop, order) => shop.post.bind(shop, await shop.requestEdit(order, 6)),
    /Holdfast\) is unavailable/,
    [10, 4],
  ],
  "a fulfillment that Medusa refuses is rolled back": [
    (shop, order) => shop.requestEdit(order, 3).then(() => () => shop.fulfil(order, 1)),
    /active order change/,
    [10, 4],
  ],
};

async function outageTests(site, shop, sweeping) {
  const cases = [];
  for (const [name, [prepare, error, row]] of Object.entries(DURING_OUTAGE)) {
    const product = await shop.product(`OUTAGE-${cases.length}`, 10);
    cases.push({ name, product, error, row, request: await prepare(sweeping, await shop.order(product, 4)) });
  }
  const product = await shop.product("OUTAGE", 10);
  const cart = await shop.cart(product, 1);

  for (const node of [1, 2, 3]) await site.cluster("kill", node);
  const requests = Promise.allSettled(cases.map(({ request }) => request()));
  await test("while Holdfast is down, pages load and checkout fails clearly", async () => {
    assert.equal(await sweeping.pageQuantity(product), 10);
    const unavailable = { status: 500, code: "inventory_unavailable", message: /Holdfast\) is unavailable/ };
    await assert.rejects(sweeping.complete(cart), unavailable);
    assert.equal(await site.orderCount(product), 0);
  });
  const results = await requests;
  await site.cluster("up");
  await site.delivered();

  for (const [index, { name, product, error, row }] of cases.entries()) {
    await test(`while Holdfast is down, ${name}`, async () => {
      if (error) assert.match(String(results[index].reason), error);
      else assert.ifError(results[index].reason);
      // A delivery that timed out while the cluster started can leave a second hold until the next sweep.
      await eventually(async () => assert.deepEqual(await site.row(product), row));
    });
  }
  await test("after the outage, the refused cart completes and the audit has no findings", async () => {
    await shop.complete(cart);
    assert.deepEqual(await site.row(product), [10, 1]);
    assert.deepEqual(await site.audit(), []);
  });
}
