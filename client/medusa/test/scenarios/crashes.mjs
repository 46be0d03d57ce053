// Booting Medusa is slow, so one process is stalled at every step at once, each with its own product, and killed once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "../support/processes.mjs";
import { stall } from "../support/stalls.mjs";

/** Each prepares a workflow on a cart of 3 out of 10 units, and returns the request that runs it. */
const WORKFLOWS = {
  checkout: (shop, cart) => () => shop.complete(cart),
  async fulfillment(shop, cart) {
    const order = await shop.complete(cart);
    return () => shop.fulfil(order, 2);
  },
  async "fulfillment cancellation"(shop, cart) {
    const fulfillment = await shop.fulfil(await shop.complete(cart), 2);
    return () => shop.post(`${fulfillment}/cancel`);
  },
  async edit(shop, cart) {
    const confirm = await shop.requestEdit(await shop.complete(cart), 5);
    return () => shop.post(confirm);
  },
  async return(shop, cart) {
    const order = await shop.complete(cart);
    await shop.ship(order, 3);
    const confirm = await shop.requestReturn(order, 1);
    return () => shop.post(confirm);
  },
  async cancellation(shop, cart) {
    const order = await shop.complete(cart);
    return () => shop.cancel(order);
  },
};

const UNRESERVED = "order_without_reservation";
const UNPAID = "order_without_payment";
const UNFINISHED = "unfinished_adjustment";

/** The workflow, its last write, whether that commits, on hand and reserved after recovery, and the audit's findings. */
const CRASHES = [
  ["checkout", "insert on holdfast_claim", "rollback", [10, 0], []],
  ["checkout", "insert on holdfast_claim", "commit", [10, 0], []],
  ["checkout", "insert on order_line_item", "commit", [10, 0], [UNRESERVED]],
  ["checkout", "insert on reservation_item", "rollback", [10, 0], [UNRESERVED, UNPAID]],
  ["checkout", "insert on reservation_item", "commit", [10, 3], [UNPAID]],
  ["fulfillment", "insert on holdfast_outbox", "commit", [8, 3], ["fulfillment_without_order", UNFINISHED]],
  ["fulfillment", "update on reservation_item", "rollback", [8, 3], ["excess_reservation", UNFINISHED]],
  ["fulfillment", "update on reservation_item", "commit", [8, 1], []],
  ["fulfillment", "delete on holdfast_outbox", "rollback", [8, 1], []],
  ["fulfillment cancellation", "update on reservation_item", "rollback", [10, 1], [UNRESERVED, UNFINISHED]],
  ["edit", "insert on reservation_item", "rollback", [10, 0], [UNRESERVED]],
  ["return", "insert on holdfast_outbox", "commit", [8, 0], []],
  ["cancellation", "update on reservation_item", "commit", [10, 0], [UNRESERVED]],
];

export async function crashTests(site, victim, survivor) {
  const crashes = [];
  for (const [workflow, write, outcome, row, findings] of CRASHES) {
    const product = await victim.product(`CRASH-${crashes.length}-X`, 10);
    const request = await WORKFLOWS[workflow](victim, await victim.cart(product, 3));
    const text = write.endsWith("reservation_item") ? product.itemId : product.sku;
    const step = await stall(site, write, text, { server: "victim", outcome });
    crashes.push({ name: `${workflow}, at the ${outcome} of its ${write}`, product, request, step, row, findings });
  }
  const requests = Promise.allSettled(crashes.map(({ request }) => request()));
  for (const { step } of crashes) await step.reached();
  await parallelStepsFinished(site, victim);
  await victim.server.kill();
  for (const { step } of crashes) await step.resume();
  assert.ok((await requests).every(({ status }) => status === "rejected"));

  await eventually(async () => assert.deepEqual(await site.sql(CONNECTIONS), []));
  // The victim's deadlines are long, so that nothing is delivered behind a test's back. Bring them forward.
  await site.sql("update holdfast_outbox set due_at = now()");
  await site.delivered();
  for (const { product, row } of crashes) {
    await eventually(async () => assert.deepEqual(await site.row(product), row, product.sku));
  }

  const audit = await site.audit();
  for (const { name, product, row, findings } of crashes) {
    await test(`kill -9 during ${name}: holds equal reservations, and the audit reports the rest`, async () => {
      const { reservations } = await survivor.get(`/admin/reservations?inventory_item_id=${product.itemId}`);
      assert.equal(
        reservations.reduce((sum, { quantity }) => sum + quantity, 0),
        row[1],
      );
      const [order] = await site.sql(`select id from "order" where email ilike $1`, `${product.sku}@%`);
      const own = audit.filter(({ id, detail }) => id === order?.id || detail.includes(product.sku));
      assert.deepEqual(
        own.map(({ kind }) => kind),
        findings,
      );
    });
  }

  await test("the audit reports nothing else, and forgets a dismissed adjustment", async () => {
    assert.equal(audit.length, crashes.flatMap(({ findings }) => findings).length, JSON.stringify(audit));
    const dismissed = audit.find(({ kind }) => kind === UNFINISHED);
    await site.cli("dismiss", dismissed.id);
    assert.deepEqual(
      await site.audit(),
      audit.filter((finding) => finding !== dismissed),
    );
  });

  await test("a killed process leaves no order locked", async () => {
    const { product } = crashes.at(-1);
    const [order] = await site.sql(`select id from "order" where email ilike $1`, `${product.sku}@%`);
    assert.equal((await survivor.cancel(order)).order.status, "canceled");
  });
}

const CONNECTIONS =
  "select state, wait_event, state_change from pg_stat_activity where application_name = 'victim' order by pid";

/** Steps run beside the stalled ones. They are done once the process serves many requests without using PostgreSQL. */
function parallelStepsFinished(site, victim) {
  return eventually(async () => {
    const before = await site.sql(CONNECTIONS);
    assert.ok(before.every(({ state, wait_event }) => state.startsWith("idle") || wait_event === "advisory"));
    for (let n = 0; n < 50; n++) await (await fetch(`${victim.server.url}/health`)).text();
    assert.deepEqual(await site.sql(CONNECTIONS), before);
  });
}
