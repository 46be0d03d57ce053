// Servers on real loopback sockets that play a node, or a faulty network in front of one.
import { once } from "node:events";
import { type IncomingHttpHeaders, type ServerResponse, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, type ClientOptions } from "holdfast-sdk";

export interface Received {
  method: string;
  url: string;
  headers: IncomingHttpHeaders;
  body: string;
  bytes: Buffer;
  at: number;
  isClosed: boolean;
}

export type Reply = (response: ServerResponse, request: Received) => unknown;

export interface Server {
  address: string;
  /** Every request other than a probe. */
  requests: Received[];
  probes: Received[];
  onProbe: Reply;
  stop(): void;
}

/** Responds to the nth request with the nth reply, and to further ones with the last. */
export async function serve(t: TestContext, ...replies: Reply[]): Promise<Server> {
  const http = createServer(async (request, response) => {
    const { method = "", url = "", headers } = request;
    const bytes = await buffer(request);
    const received = { method, url, headers, body: bytes.toString(), bytes, at: performance.now(), isClosed: false };
    request.socket.once("close", () => (received.isClosed = true)).setMaxListeners(0);
    (url === "/livez" ? server.probes : server.requests).push(received);
    const reply = url === "/livez" ? server.onProbe : (replies[server.requests.length - 1] ?? replies.at(-1));
    await reply?.(response, received);
  });
  await once(http.listen(0, "127.0.0.1"), "listening");
  const server: Server = {
    address: `127.0.0.1:${(http.address() as AddressInfo).port}`,
    requests: [],
    probes: [],
    onProbe: json({ live: true }),
    stop: () => http.close().closeAllConnections(),
  };
  t.after(server.stop);
  return server;
}

export function connect(t: TestContext, endpoints: string | string[], options: Partial<ClientOptions> = {}): Client {
  const client = new Client({ endpoints, ...options });
  t.after(() => client.close());
  return client;
}

export const json =
  (body: object, headers: Record<string, string> = {}, status = 200): Reply =>
  (response) =>
    response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(body));

export const problemOf = (code: string, status: number, more: object = {}): object => ({
  type: `urn:holdfast:problem:${code}`,
  title: code,
  detail: code,
  code,
  status,
  retryable: status === 503 || status === 429,
  ...more,
});

export const problem = (code: string, status: number, headers: Record<string, string> = {}): Reply =>
  json(problemOf(code, status), headers, status);

export const html =
  (status: number): Reply =>
  (response) =>
    response.writeHead(status, { "content-type": "text/html" }).end("<h1>Proxy</h1>");

export const redirect = (url: string): Reply => json({}, { location: url }, 307);
export const drop: Reply = (response) => response.destroy();
export const hang: Reply = () => undefined;

export function topology(nodeId: number, leaderId: number, members: Server[], more: object = {}): Reply {
  const value = {
    epoch: "e",
    nodeId,
    term: 1,
    appliedIndex: 1,
    leaderId,
    members: members.map((it, i) => [i + 1, it.address]),
    ...more,
  };
  return json({ live: true }, { "holdfast-topology": JSON.stringify(value) });
}

export async function until(what: string, condition: () => unknown): Promise<void> {
  const deadline = performance.now() + 20_000;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`timed out waiting until ${what}`);
    await sleep(10);
  }
}

/** Awaits a call that must fail with exactly this class. */
export async function failure<E>(call: Promise<unknown>, type: new (...args: never[]) => E): Promise<E> {
  const error = await call.then(
    () => new Error("the call succeeded"),
    (thrown: unknown) => thrown as Error,
  );
  if (error.constructor !== type) throw new Error(`expected ${type.name}, got ${String(error)}`, { cause: error });
  return error as E;
}

export async function collect<T>(items: AsyncIterable<T>, limit = Infinity): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) if (all.push(item) >= limit) break;
  return all;
}
