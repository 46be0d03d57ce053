// Calls each service through the types that openapi-typescript generated. Compiling this file is half of the test.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import createClient from "openapi-fetch";

import type * as Node from "./node.js";
import type * as Order from "./order.js";
import type * as Sync from "./sync.js";

function environment(name: string): string {
  const value = process.env[name];
  assert.ok(value, `${name} is not set: run scripts/generators`);
  return value;
}

const adminKey = readFileSync(environment("HOLDFAST_API_KEY_FILE"), "utf8").trim();

function connect<Paths extends object>(service: string, key = adminKey) {
  return createClient<Paths>({ baseUrl: environment(service), headers: { authorization: `Bearer ${key}` } });
}

const node = connect<Node.paths>("HOLDFAST_NODE");
const order = connect<Order.paths>("HOLDFAST_ORDER");

async function createRow(itemId: string, available: number) {
  const path = { storeId: "TS", itemId };
  const { error } = await node.POST("/admin/newSKU", { body: { ...path, available } });
  assert.equal(error, undefined);
  return path;
}

async function createKey(name: string, role: Node.components["schemas"]["Role"]): Promise<string> {
  const { data } = await node.POST("/keys", { body: { name, roles: [role] } });
  assert.ok(data?.secret);
  return data.secret;
}

test("a reservation needs only qty, and its refusal has typed lines", async () => {
  const params = { path: await createRow("reserve", 3) };
  const held = await node.POST("/inventory/{storeId}/items/{itemId}/reserve", { params, body: { qty: 2 } });
  assert.equal(held.data?.lines[0].reserved, 2);

  const refused = await node.POST("/inventory/{storeId}/items/{itemId}/reserve", { params, body: { qty: 2 } });
  const problem = refused.error;
  assert.ok(problem?.code === "insufficient_stock" && problem.lines);
  const available: number = problem.lines[0].available;
  assert.equal(available, 1);
});

test("the order service places an order and refuses the next", async () => {
  const body = { lines: [{ ...(await createRow("order", 3)), qty: 2 }] };
  assert.equal((await order.POST("/orders", { body })).data?.status, "PLACED");

  const problem = (await order.POST("/orders", { body })).error;
  assert.ok(problem?.code === "insufficient_stock" && problem.lines);
  const available: number = problem.lines[0].available;
  assert.equal(available, 1);
});

test("a barcode finds its catalog entry", async () => {
  const params = { path: { itemId: "TS-CASE" } };
  const put = await node.PUT("/catalog/{itemId}", { params, body: { codes: [{ code: "ts-case", qty: 6 }] } });
  const { data } = await node.GET("/catalog", { params: { query: { code: "ts-case" } } });
  assert.deepEqual([data?.items, data?.codeQty], [[put.data], 6]);
});

test("an aborted batch has typed failures", async () => {
  const row = await createRow("batch", 1);
  const receipt = await node.POST("/batch", { body: { commands: [{ op: "receive", ...row, qty: 1 }] } });
  assert.equal(receipt.response.status, 200);

  const { error } = await node.POST("/batch", {
    body: { atomic: true, commands: [{ op: "reserve", lines: [{ ...row, qty: 5 }] }] },
  });
  assert.ok(error?.code === "batch_aborted" && error.failures);
  const index: number | undefined = error.failures[0].index;
  const available: number | undefined = error.failures[0].lines?.[0].available;
  assert.deepEqual([index, available], [0, 2]);
});

test("the sync service refuses a key without the role", async () => {
  const sync = connect<Sync.paths>("HOLDFAST_SYNC", await createKey("ts-reader", "read"));
  const { error } = await sync.POST("/stores/{storeId}/subscriptions", {
    params: { path: { storeId: "TS" } },
    body: { url: "http://127.0.0.1:9000/hook" },
  });
  assert.ok(error?.code === "forbidden");
  const role: string | undefined = error.role;
  assert.equal(role, "admin");
});

test("a burst gets successes and then 429 with Retry-After", async () => {
  const sync = connect<Sync.paths>("HOLDFAST_SYNC", await createKey("ts-burst", "admin"));
  const results = await Promise.all(Array.from({ length: 30 }, () => sync.GET("/sinks")));
  assert.deepEqual(results.find(({ data }) => data)?.data, { sinks: [] });

  const limited = results.find(({ error }) => error?.code === "rate_limited");
  assert.ok(limited);
  const perSecond: number | undefined = limited.error?.perSecond;
  assert.deepEqual([limited.response.status, limited.response.headers.get("retry-after"), perSecond], [429, "1", 5]);
});

type Body<Webhook extends { post: { requestBody: { content: { "application/json": unknown } } } }> =
  Webhook["post"]["requestBody"]["content"]["application/json"];

/** Compiles only if a receiver can tell the webhook messages apart and read them. */
export function quantities(message: Body<Sync.webhooks[keyof Sync.webhooks]> | Body<Order.webhooks["refund"]>): number[] {
  if ("paymentId" in message) return [message.amountMinor ?? 0];
  if ("partOf" in message) return message.lines.map((line) => line.qty);
  if (message.type === "stock.reset") return message.data.rows.map((row) => row.onHand);
  return message.data.movements.map((movement) => movement.qty);
}
