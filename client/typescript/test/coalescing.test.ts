import assert from "node:assert/strict";
import http from "node:http";
import { syncBuiltinESMExports } from "node:module";
import { type TestContext, describe, test } from "node:test";
import * as sdk from "holdfast-sdk";
import * as core from "holdfast-sdk/core";
import { type WriteRequest, coalescingNode, encodeAnswers } from "./support/calls.ts";
import { clientOf, environment, newStore } from "./support/cluster.ts";
import {
  type Reply,
  connect,
  failure,
  hang,
  html,
  json,
  problem,
  problemOf,
  redirect,
  serve,
  topology,
  until,
} from "./support/servers.ts";

/** No attempt times out unless a test makes it. */
const PATIENT = { attemptTimeoutMs: 60_000, callTimeoutMs: 120_000, connectTimeoutMs: 30_000 };

const reserve = (client: sdk.Client, itemId: string, options?: sdk.WriteOptions) =>
  client.reserve("S1", itemId, { qty: 1 }, options);
const itemsOf = ({ calls }: WriteRequest) => calls.map(({ path }) => path.split("/")[4]);
const identitiesOf = ({ calls }: WriteRequest) =>
  calls.map(({ body, headers }) => body + headers["idempotency-key"]).sort();

/** Returns a function that moves the SDK's clock forward, without firing its timers. */
function clockOf(t: TestContext): (ms: number) => void {
  const now = performance.now.bind(performance);
  let offsetMs = 0;
  t.mock.method(performance, "now", () => now() + offsetMs);
  return (ms) => void (offsetMs += ms);
}

/** Resolves once the calls that have started are queued or sent, and before any timer can fire. */
const queued = (): Promise<void> => Promise.resolve().then(() => new Promise((resolve) => process.nextTick(resolve)));

/** Calls that start together are queued together, unless they first have to wait for a probe. */
async function connected(t: TestContext, endpoints: string | string[], options: Partial<sdk.ClientOptions> = {}) {
  const client = connect(t, endpoints, { ...PATIENT, ...options });
  await client.request("GET /config");
  return client;
}

/** Starts a call that ends when the client is closed. It must clear its timers before the next test mocks them. */
function occupyLane(t: TestContext, client: sdk.Client): Promise<unknown> {
  const call = reserve(client, "first");
  const settled = Promise.allSettled([call]);
  t.after(() => settled);
  return call;
}

/** `first` is in flight as `request`, so further calls queue. */
async function busyLane(t: TestContext, options: Partial<sdk.ClientOptions> = {}, whole?: Reply) {
  const node = await coalescingNode(t, undefined, whole);
  const client = await connected(t, node.address, options);
  const first = occupyLane(t, client);
  return { node, client, first, request: await node.next() };
}

type Node = Awaited<ReturnType<typeof coalescingNode>>;

/** Responds to the next `count` calls, in whichever requests they arrive, and returns those requests. */
async function answerNext(node: Node, count: number, answerOf?: Parameters<WriteRequest["answer"]>[0]) {
  const requests: WriteRequest[] = [];
  while (requests.flatMap(itemsOf).length < count) {
    const request = await node.next();
    request.answer(answerOf);
    requests.push(request);
  }
  return requests;
}

const urlsOf = (requests: WriteRequest[]) => requests.map(({ request }) => request.url);
const plainUrl = (itemId: string) => `/inventory/S1/items/${itemId}/reserve`;

for (const [name, build, options] of [["Node.js", sdk, {}], ["the core", core, { coalesce: true }]] as const) {
  describe(name, () => {
    /** No timer fires unless the test ticks, so the core sends no hedged copies. */
    async function setUp(t: TestContext) {
      t.mock.timers.enable({ apis: ["setTimeout", "setInterval"] });
      const node = await coalescingNode(t);
      const client = new build.Client({ endpoints: node.address, apiKey: "secret", ...PATIENT, ...options });
      t.after(() => client.close());
      await client.request("GET /config");
      const first = reserve(client, "first");
      return { node, client, first, alone: await node.next() };
    }

    test("a lone caller's calls go as plain requests, without a timer", async (t) => {
      const { node, client, first, alone } = await setUp(t);
      alone.answer();
      await first;
      const [, requests] = await Promise.all([reserve(client, "A"), answerNext(node, 1)]);
      assert.deepEqual(urlsOf([alone, ...requests]), [plainUrl("first"), plainUrl("A")]);
      assert.equal(alone.request.headers.authorization, "Bearer secret");
    });

    test("calls that wait for a request share the next one, and each gets its own response", async (t) => {
      const { node, client, first, alone } = await setUp(t);
      const reference = "Köln 🛒";
      const body = { qty: 1, kind: "DELIVERY", reference } as const;
      const options = { idempotencyKey: "k", traceparent: "00-1" };
      const path = { storeId: "Köln", itemId: "B" };
      const receipt = client.request("POST /inventory/{storeId}/items/{itemId}/receive", { path, body }, options);
      const refused = failure(reserve(client, "C"), build.InsufficientStockError);
      await queued();
      alone.answer();
      await first;

      const together = await node.next();
      assert.deepEqual(itemsOf(together), ["B", "C"]);
      const { authorization, "content-type": type } = together.request.headers;
      assert.deepEqual([authorization, type], ["Bearer secret", "application/octet-stream"]);
      const call = together.calls[0] ?? assert.fail();
      assert.equal(`${call.method} ${call.path}`, "POST /inventory/K%C3%B6ln/items/B/receive");
      assert.deepEqual(JSON.parse(call.body), body);
      const names = Object.keys(call.headers).sort();
      assert.deepEqual(names, ["holdfast-redirect", "holdfast-timeout-ms", "idempotency-key", "traceparent"]);
      const long = reference.repeat(7000);
      const headers = { "idempotency-replayed": "true", "holdfast-applied-seq": "7" };
      const refusal = problemOf("insufficient_stock", 409, { cause: "OWNER_LIMIT", limit: 2 });
      together.answer((_, i) => (i === 0 ? { status: 201, headers, body: { long } } : { status: 409, body: refusal }));
      assert.deepEqual(await receipt, { body: { long }, status: 201, replayed: true, appliedSeq: 7 });
      assert.deepEqual((await refused).problem, refusal);
    });

    test("calls wait 2 ms for a slow request, and then go beside it", async (t) => {
      const { node, client, first, alone } = await setUp(t);
      const calls = [];
      for (const itemId of ["A", "B"]) {
        calls.push(reserve(client, itemId));
        await queued();
        t.mock.timers.tick(1);
      }
      const slow = await node.next();
      assert.deepEqual(itemsOf(slow), ["A", "B"]);

      const last = reserve(client, "C");
      await queued();
      t.mock.timers.tick(2);
      assert.deepEqual(urlsOf(await answerNext(node, 1)), [plainUrl("C")]);
      await last;
      for (const request of [alone, slow]) request.answer();
      await Promise.all([first, ...calls]);
    });

    test("an aborted call leaves the others in flight, and the last one closes the request", async (t) => {
      const { node, client, first, alone } = await setUp(t);
      const [one, other] = [new AbortController(), new AbortController()];
      const [aborted, kept] = [reserve(client, "A", { signal: one.signal }), reserve(client, "B")];
      await queued();
      t.mock.timers.tick(2);
      const shared = await node.next();
      assert.deepEqual(itemsOf(shared), ["A", "B"]);
      one.abort();
      await failure(aborted, build.OutcomeUnknownError);
      shared.answer();
      await kept;

      const { signal } = other;
      const last = ["C", "D"].map((item) => failure(reserve(client, item, { signal }), build.OutcomeUnknownError));
      await queued();
      alone.answer();
      await first;
      const abandoned = await node.next();
      assert.deepEqual(itemsOf(abandoned), ["C", "D"]);
      other.abort();
      await Promise.all(last);
      await until("the request is closed", () => abandoned.request.isClosed);
    });
  });
}

test("a client that opts out, the core and edge runtimes send each call alone", async (t) => {
  const node = await serve(t, json({}));
  const clients = [connect(t, node.address, { coalesce: false }), new core.Client({ endpoints: node.address })];
  for (const name of ["Deno", "EdgeRuntime", "WebSocketPair"]) {
    Reflect.set(globalThis, name, {});
    clients.push(connect(t, node.address));
    Reflect.deleteProperty(globalThis, name);
  }
  for (const client of clients) await Promise.all([1, 2, 3].map(() => reserve(client, "A")));
  assert.deepEqual(new Set(node.requests.map(({ url }) => url)), new Set([plainUrl("A")]));
  assert.throws(() => connect(t, node.address, { coalesce: "false" as never }), sdk.InvalidArgumentError);
});

test("reads, large writes and writes that can wait on the node go alone", async (t) => {
  const reply = json({ results: [], outcomes: [] });
  const node = await coalescingNode(t, reply, html(404));
  const client = await connected(t, node.address);
  const receive = (more: object, options?: sdk.WriteOptions) => client.receive("S1", "A", { qty: 1, ...more }, options);
  const calls = [
    () => client.row("S1", "A"),
    () => client.request("POST /availability", { body: { itemIds: ["A"] } }),
    () => client.request("POST /batch", { body: { commands: [] } }),
    () => client.request("POST /cluster/snapshot", {}, { idempotent: true }),
    () => client.request("PUT /config", { body: {} }),
    () => client.postStocktake("T1", { uncounted: "KEEP" }),
    () => client.count("S1", "A", { counted: 1 }),
    () => client.stopSale("A", { reason: "recall" }),
    () => client.putCatalogItem("A", { name: "Mug" }),
    () => client.request("POST /movements/{seq}/reverse", { path: { seq: 1 }, body: { reason: "mistake" } }),
    ...["lot", "lots", "expiresOn", "code"].map((name) => () => receive({ [name]: "x" })),
    () => receive({}, { idempotencyKey: '"k"' }),
    // Fewer than 2,048 characters, but more bytes.
    () => receive({ reference: "€".repeat(700) }),
    () => reserve(client, "A".repeat(2048)),
  ];
  for (const call of calls) await Promise.all([call(), call(), call()]);
  assert.deepEqual(urlsOf(node.writes), []);
});

test("holds, orders, payments and plain writes to rows share a request", async (t) => {
  const { node, client } = await busyLane(t);
  const lines = [{ storeId: "S1", itemId: "A", qty: 1 }];
  const calls = [
    client.hold({ lines }),
    client.confirm("H1"),
    client.placeOrder({ lines }),
    client.payOrder("O1", { paymentId: "p1", outcome: "SUCCEEDED" }),
    client.receive("S1", "count", { qty: 1, reference: '"lot": 1' }),
  ];
  assert.deepEqual(urlsOf(await answerNext(node, calls.length)), ["/calls"]);
  await Promise.all(calls);
});

test("a request has at most 1,000 calls and 4 MiB", async (t) => {
  const { node, client } = await busyLane(t, { maxConcurrentRequests: 2000 });
  const body = { qty: 1, reference: "r".repeat(2000) };
  const calls = Array.from({ length: 1002 }, () => client.receive("S1", "A".repeat(1900), body));
  const requests = await answerNext(node, calls.length, () => ({ body: {} }));
  assert.deepEqual(new Set(requests.map(({ calls }) => calls.length)), new Set([1000, 2]));
  for (const { request } of requests) assert.ok(request.bytes.length <= 4 << 20);
  await Promise.all(calls);
});

test("a queued call is sent with the time that it has left, or not at all", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const advance = clockOf(t);
  const { node, client } = await busyLane(t);
  for (const items of [["A"], ["B", "C"]]) {
    const controller = new AbortController();
    const aborted = failure(reserve(client, "aborted", { signal: controller.signal }), sdk.AbortError);
    const overdue = failure(reserve(client, "overdue", { timeoutMs: 15_000 }), sdk.UnavailableError);
    const kept = items.map((item) => reserve(client, item));
    await queued();
    controller.abort();
    await aborted;
    advance(20_000);
    t.mock.timers.tick(2);
    const request = await node.next();
    assert.deepEqual(itemsOf(request), items);
    const leftMs = Number(request.calls[0]?.headers["holdfast-timeout-ms"]);
    assert.ok(leftMs > 0 && leftMs <= 40_000, `${leftMs} ms are left`);
    request.answer();
    await Promise.all([overdue, ...kept]);
  }
});

test("a call that times out in a shared request leaves the others in flight", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const advance = clockOf(t);
  const { node, client } = await busyLane(t);
  const hurried = failure(reserve(client, "A", { timeoutMs: 30_000 }), sdk.OutcomeUnknownError);
  const kept = reserve(client, "B");
  await queued();
  t.mock.timers.tick(2);
  const shared = await node.next();
  assert.deepEqual(itemsOf(shared), ["A", "B"]);
  advance(30_000);
  t.mock.timers.tick(30_000);
  await hurried;
  shared.answer();
  await kept;
});

test("the release of an aborted withHold does not overtake its hold", async (t) => {
  const { node, client } = await busyLane(t);
  const controller = new AbortController();
  const lines = [{ storeId: "S1", itemId: "A", qty: 1 }];
  const held = client.withHold({ lines }, () => assert.fail(), { signal: controller.signal });
  const [aborted, kept] = [failure(held, sdk.OutcomeUnknownError), reserve(client, "B")];
  const shared = await node.next();
  assert.equal(shared.calls.length, 2);
  controller.abort();
  await queued();
  // A release that had been queued would share this call's request.
  const [, later] = await Promise.all([reserve(client, "C"), answerNext(node, 1)]);
  assert.deepEqual(urlsOf(later), [plainUrl("C")]);
  shared.answer();
  assert.match(urlsOf(await answerNext(node, 1)).join(), /^\/holds\/H-.*\/release$/);
  await Promise.all([aborted, kept]);
});

test("closing the client settles the calls in flight and in the queue", async (t) => {
  const { node, client, first } = await busyLane(t);
  const settled = [failure(first, sdk.OutcomeUnknownError), failure(reserve(client, "queued"), sdk.AbortError)];
  await queued();
  await client.close();
  await Promise.all(settled);
  assert.equal(node.writes.length, 1);
});

const two = encodeAnswers([{ body: {} }, { body: {} }]);
const LOSSES: Record<string, (shared: WriteRequest) => unknown> = {
  "is lost": ({ response }) => response.destroy(),
  "is truncated": ({ response }) => response.end(two.subarray(0, -1)),
  "has trailing bytes": ({ response }) => response.end(Buffer.concat([two, two])),
  "has another format": ({ response }) => response.end(Buffer.from(two).fill(3, 0, 1)),
  "is not UTF-8": ({ response }) => response.end(Buffer.from(two).fill(0xff, two.length - 1)),
  "lacks an entry": ({ response }) => response.end(encodeAnswers([{ body: {} }])),
  "is JSON": ({ response, request }) => json({}, {}, 202)(response, request),
};

for (const [what, lose] of Object.entries(LOSSES)) {
  test(`if the response ${what}, every call is retried unchanged and its outcome is unknown`, async (t) => {
    const { node, client } = await busyLane(t);
    const calls = ["A", "B"].map((item) => failure(reserve(client, item), sdk.OutcomeUnknownError));
    const lost = await node.next();
    assert.equal(lost.calls.length, 2);
    lose(lost);
    // A 403 does not settle an earlier attempt.
    const retried = await answerNext(node, 2, () => ({ status: 403, body: problemOf("forbidden", 403) }));
    assert.deepEqual(retried.flatMap(identitiesOf).sort(), identitiesOf(lost));
    await Promise.all(calls);
  });
}

test("each call follows a redirect of the whole request", async (t) => {
  const leader = await coalescingNode(t);
  const follower = await coalescingNode(t, hang, redirect(`http://${leader.address}/calls`));
  // While only the follower has responded to a probe, it gets the first request.
  leader.onProbe = hang;
  const client = await connected(t, [follower.address, leader.address]);
  void occupyLane(t, client);
  const calls = ["A", "B"].map((item) => reserve(client, item));
  assert.deepEqual((await answerNext(leader, 2)).flatMap(itemsOf).sort(), ["A", "B"]);
  await Promise.all(calls);
  assert.deepEqual(follower.writes.map(itemsOf), [["A", "B"]]);
});

test("after a 401 for the whole request each call refreshes its token", async (t) => {
  const unauthenticated = problem("unauthenticated", 401);
  const plain: Reply = (...exchange) =>
    (exchange[1].headers.authorization === "Bearer old" ? unauthenticated : json({}))(...exchange);
  const node = await coalescingNode(t, plain, unauthenticated);
  const client = await connected(t, node.address, { tokenProvider: ({ refresh }) => (refresh ? "new" : "old") });
  await Promise.all(["A", "B", "C"].map((item) => reserve(client, item)));
  assert.deepEqual(node.writes.map(itemsOf)[0], ["B", "C"]);
});

for (const [code, status] of [["rate_limited", 429], ["overloaded", 503]] as const) {
  test(`a ${status} for the whole request leaves its calls not applied`, async (t) => {
    const { node, client } = await busyLane(t, {}, problem(code, status, { "retry-after": "5" }));
    // With a frozen clock, the calls give up because Retry-After exceeds their timeout.
    const now = performance.now();
    t.mock.method(performance, "now", () => now);
    const calls = ["A", "B"].map((item) => failure(reserve(client, item, { timeoutMs: 4900 }), sdk.UnavailableError));
    for (const error of await Promise.all(calls)) assert.deepEqual([error.code, error.retryAfterMs], [code, 5000]);
    assert.deepEqual(node.writes.map(itemsOf), [["first"], ["A", "B"]]);
  });
}

test("calls with different tokens do not share a request, or a refusal of the route", async (t) => {
  const whole: Reply = (...exchange) => (exchange[1].headers.authorization === "Bearer till" ? html(403) : hang)(...exchange);
  const node = await coalescingNode(t, json({}), whole);
  let tokens = ["shop"];
  const client = await connected(t, node.address, { tokenProvider: () => tokens.shift() ?? "" });
  for (const till of ["B,C", undefined]) {
    tokens = ["till", "till", "till", "shop", "shop", "shop"];
    const calls = [..."ABCDEF"].map((item) => reserve(client, item));
    const seen = new Map<string | undefined, WriteRequest>();
    while (seen.size < (till ? 2 : 1)) {
      const shared = await node.next();
      seen.set(shared.request.headers.authorization, shared);
    }
    const itemsWith = (token: string) => seen.get(`Bearer ${token}`)?.calls.map(({ path }) => path.split("/")[4]).join();
    assert.equal(itemsWith("till"), till);
    assert.match(itemsWith("shop") ?? "", /^(D,)?E,F$/);
    seen.get("Bearer shop")?.answer();
    await Promise.all(calls);
  }
  assert.equal(node.writes.length, 3);
});

for (const status of [200, 302, 400, 401, 403, 404, 405, 413, 415, 501]) {
  const tries = status === 401 || status === 413 ? 2 : 1;
  test(`after a proxy's ${status} the calls go as plain requests, ${tries === 1 ? "and so do" : "unlike"} later ones`, async (t) => {
    const node = await coalescingNode(t, json({}), html(status));
    const client = await connected(t, node.address, { apiKey: "secret" });
    for (const items of ["ABC", "DEF"]) await Promise.all([...items].map((item) => reserve(client, item)));
    const plain = node.requests.filter(({ url }) => url.endsWith("/reserve"));
    assert.deepEqual([plain.length, node.writes.length], [6, tries]);
    for (const { headers } of plain) assert.ok(headers.authorization === "Bearer secret" && headers["idempotency-key"]);
  });
}

test("a call that ends while its request connects is not sent, and is reported as not applied", async (t) => {
  const { node, client } = await busyLane(t);
  const { request } = http;
  const controller = new AbortController();
  const { mock } = t.mock.method(http, "request", (url: string, options: http.RequestOptions) => {
    if (url.endsWith("/calls")) controller.abort();
    return request(url, options);
  });
  syncBuiltinESMExports();
  t.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  const aborted = failure(reserve(client, "A", { signal: controller.signal }), sdk.AbortError);
  const kept = reserve(client, "B");
  const shared = await node.next();
  assert.deepEqual(itemsOf(shared), ["B"]);
  shared.answer();
  await Promise.all([aborted, kept]);
});

test("calls in plain and shared requests leave a paused leader for its successor", async (t) => {
  const [paused, successor] = [await coalescingNode(t), await coalescingNode(t)];
  paused.onProbe = topology(1, 1, [paused, successor]);
  const client = connect(t, paused.address, PATIENT);
  const probes: (() => unknown)[] = [];
  const elected = topology(2, 2, [paused, successor], { term: 2 });
  successor.onProbe = (...exchange) => probes.push(() => elected(...exchange));
  await client.request("GET /config");
  const calls = ["A", "B", "C"].map((item) => reserve(client, item));
  const stalled = [await paused.next(), await paused.next()];
  successor.onProbe = elected;
  for (const respond of probes) respond();
  const served = await answerNext(successor, 3);
  await Promise.all(calls);
  assert.deepEqual(served.flatMap(itemsOf).sort(), ["A", "B", "C"]);
  await until("the stalled requests are closed", () => stalled.every(({ request }) => request.isClosed));
});

/** A plain request is in flight, and never gets a response. `plain` responds to the others. */
async function behindBalancer(t: TestContext, plain: Reply) {
  const members = [await serve(t), await serve(t)];
  for (const member of members) member.onProbe = hang;
  const front = await coalescingNode(t, (...exchange) => (exchange[1].url === plainUrl("first") ? hang : plain)(...exchange));
  front.onProbe = topology(1, 1, members);
  const client = await connected(t, front.address);
  void occupyLane(t, client);
  return { front, client };
}

test("hedged copies overtake a stalled shared request", async (t) => {
  const { front, client } = await behindBalancer(t, json({ holdId: "copy" }));
  const holds = await Promise.all([reserve(client, "A"), reserve(client, "B")]);
  const stalled = await front.next();
  assert.deepEqual(holds.map(({ holdId }) => holdId), ["copy", "copy"]);
  await until("the stalled request is closed", () => stalled.request.isClosed);
});

test("a stalled request is closed once a copy overtakes a write in it that has no key", async (t) => {
  const { front, client } = await behindBalancer(t, (...exchange) =>
    (exchange[1].url.endsWith("/payment") ? json({}) : hang)(...exchange),
  );
  const other = failure(reserve(client, "A"), sdk.OutcomeUnknownError);
  await client.payOrder("O1", { paymentId: "p1", outcome: "SUCCEEDED" });
  const stalled = await front.next();
  assert.equal(stalled.calls.length, 2);
  await until("the stalled request is closed", () => stalled.request.isClosed);
  await client.close();
  await other;
});

test("a cluster applies each coalesced write once, and refuses those beyond the stock", async (t) => {
  const client = clientOf(t, { endpoints: environment("HOLDFAST_ENDPOINTS") });
  const storeId = await newStore(client);
  const results = await Promise.allSettled(Array.from({ length: 300 }, () => client.reserve(storeId, "A", { qty: 1 })));
  const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
  assert.equal(errors.length, 290);
  for (const error of errors) assert.ok(error instanceof sdk.InsufficientStockError, String(error));
  assert.equal((await client.row(storeId, "A")).reserved, 10);

  const owners = ["Zoë", "Köln", "🛒"];
  await client.receive(storeId, "A", { qty: owners.length });
  const holds = await Promise.all(owners.map((owner) => client.reserve(storeId, "A", { qty: 1, owner })));
  assert.deepEqual(holds.map(({ owner }) => owner), owners);
});

test("the order service, which lacks the route, gets plain requests", async (t) => {
  const storeId = await newStore(clientOf(t, { endpoints: environment("HOLDFAST_ENDPOINTS") }));
  const client = clientOf(t, { endpoints: environment("HOLDFAST_ORDER") });
  const place = () => client.placeOrder({ lines: [{ storeId, itemId: "A", qty: 1 }] });
  assert.deepEqual((await Promise.all([place(), place(), place()])).map(({ status }) => status), Array(3).fill("PLACED"));
});
