// One shop trades on Medusa's own inventory module, moves to Holdfast by following the guide, and trades on.
import assert from "node:assert/strict";
import { test } from "node:test";
import { catalogTests } from "./scenarios/catalog.mjs";
import { crashTests } from "./scenarios/crashes.mjs";
import { faultTests } from "./scenarios/faults.mjs";
import { installTests } from "./scenarios/install.mjs";
import { lifecycle, specialOrders } from "./scenarios/lifecycle.mjs";
import { offSaleTests } from "./scenarios/off-sale.mjs";
import { rollbackTests } from "./scenarios/rollbacks.mjs";
import { simultaneousTests } from "./scenarios/simultaneous.mjs";
import { tradingTests } from "./scenarios/trading.mjs";
import { Deployment } from "./support/deployment.mjs";
import { configure, samples } from "./support/guide.mjs";
import { ADMIN_ID, Shop } from "./support/shop.mjs";
import { installStalls } from "./support/stalls.mjs";

/** No deadline passes in this process and it never sweeps, so a result that it shows is the work of the request. */
const PATIENT = { settleSeconds: 3600, checkoutTtlSeconds: 3600, sweepIntervalMs: 3_600_000, readTimeoutMs: 15_000 };
const SWEEPING = { settleSeconds: 2, sweepIntervalMs: 500 };

const site = new Deployment();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => site.destroy().finally(() => process.exit(1)));

try {
  await site.create();
  await site.sql(`insert into "user" (id, email) values ($1, 'admin@shop.example')`, ADMIN_ID);
  await installStalls(site);

  const original = new Shop(await site.boot("original"));
  await original.open();
  const expectedLevels = await lifecycle(original, "REFERENCE");
  const expectedSpecial = await specialOrders(original, "REFERENCE");
  const mug = await original.product("MUG", 10);
  const openOrder = await original.order(mug, 3);
  const shared = await original.product("SHARED", 10);
  await site.holdfast.createSku({ storeId: "LEEDS", itemId: "SHARED", available: 4 });
  await original.server.kill();

  await configure(site);
  const output = await site.shell(samples("Import the stock")[0]);
  const servers = await Promise.all([site.boot("victim", PATIENT), site.boot("survivor", SWEEPING)]);
  const [shop, sweeping] = servers.map((server) => new Shop(server, original.ids));

  await test("the guide imports a shop's stock and open orders, once", async () => {
    assert.match(output, /LEEDS\/SHARED keeps 4 on hand; Medusa had 10\n/);
    assert.match(output, /rows created: 4, rows kept: 1, reservations held: 2\nno findings\n/);
    assert.equal(await shop.pageQuantity(shared), 4);
    await site.shell(samples("Sell at a till")[0]);
    assert.match(await site.cli("import"), /rows created: 0, rows kept: 5, reservations held: 0/);
    assert.equal(await shop.pageQuantity(mug), 6);
    await shop.fulfil(openOrder, 3);
    assert.deepEqual(await site.row(mug), [6, 0]);
  });

  await rollbackTests(site, shop);

  await test("checkout, fulfillments, edits, a return and cancellations give the levels of Medusa's own module", async () => {
    const levels = await lifecycle(shop, "COMPARED", async (product, [stocked, reserved], step) => {
      assert.deepEqual(await site.row(product), [stocked, reserved], step);
    });
    assert.deepEqual(levels, expectedLevels);
    assert.deepEqual(levels["partial fulfillment"], [18, 3, 15, 15]);
  });

  await test("a kit, a draft order and exchanges give the levels of Medusa's own module", async () => {
    const levels = await specialOrders(shop, "COMPARED", (product) => site.row(product));
    assert.deepEqual(levels, expectedSpecial);
    assert.deepEqual(levels["kit fulfillment"], [19, 1, 16, 4]);
    assert.deepEqual(levels["draft conversion"], [19, 2, 16, 0]);
    assert.deepEqual(levels["exchange receipt"], [18, 0, 16, 1]);
  });

  await faultTests(site, shop, sweeping);
  await tradingTests(site, shop, sweeping);
  await catalogTests(site, shop);
  await offSaleTests(site, shop);
  await simultaneousTests(site, shop, sweeping);
  await crashTests(site, shop, sweeping);
  await installTests(site);
} finally {
  await site.destroy();
}
