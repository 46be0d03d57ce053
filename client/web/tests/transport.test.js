import assert from "node:assert/strict";
import { test } from "node:test";
import { send } from "../shared/transport.js";
import { isOutage, isTransient } from "../store/data/store-connection.js";
import { ask } from "../../../node/src/dashboard/api.js";

test("an object is posted as JSON, and a string or a file as it is", async (context) => {
  const { mock } = context.mock.method(globalThis, "fetch", async () => new Response("{}"));
  const file = new Blob(["a,b"]);
  for (const body of [undefined, { qty: 1 }, "text", file]) await send("/", { body });
  const sent = mock.calls.map(({ arguments: [, { method, body, headers }] }) => [method, body, headers?.["content-type"]]);
  assert.deepEqual(sent, [
    ["GET", undefined, undefined],
    ["POST", '{"qty":1}', "application/json"],
    ["POST", "text", undefined],
    ["POST", file, undefined],
  ]);
});

test("a refusal keeps its status, code and problem, and is not retried", async (context) => {
  const problem = { code: "below_zero", title: "Below zero", detail: "2 on hand" };
  context.mock.method(globalThis, "fetch", async () => new Response(JSON.stringify(problem), { status: 409 }));
  await assert.rejects(send("/"), { status: 409, code: "below_zero", message: "2 on hand", problem });
  await assert.rejects(ask("/"), { status: 409, code: "below_zero", message: "Below zero: 2 on hand", problem });
  await assert.rejects(ask("/"), (error) => !isTransient(error));
});

for (const [cause, respond, expected] of [
  ["a lost connection", () => Promise.reject(new TypeError("lost")), { status: 0, code: "unreachable" }],
  ["a load balancer's error page", async () => new Response("<html>", { status: 502 }), { status: 502, code: "unreadable" }],
  ["a Wi-Fi login page", async () => new Response("<html>"), { status: 200, code: "unreadable" }],
]) {
  test(`${cause} is an outage`, async (context) => {
    context.mock.method(globalThis, "fetch", respond);
    await assert.rejects(send("/"), { code: "unreachable" });
    await assert.rejects(ask("/"), expected);
    await assert.rejects(ask("/"), isOutage);
  });
}
