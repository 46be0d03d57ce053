// A node's side of `POST /calls`, written apart from the SDK's codec so that the two check each other.
import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import type { TestContext } from "node:test";
import { type Received, type Reply, hang, json, serve, until } from "./servers.ts";

export interface EmbeddedCall {
  method: string;
  path: string;
  headers: Record<string, string>;
  body: string;
}

export interface Answer {
  status?: number;
  headers?: Record<string, string>;
  body: object;
}

/** A `POST /calls`, or a plain request as its only call. */
export interface WriteRequest {
  request: Received;
  calls: EmbeddedCall[];
  response: ServerResponse;
  /** By default, each call's response has its own body and path. */
  answer(answerOf?: (call: EmbeddedCall, index: number) => Answer): void;
}

function decodeCalls(bytes: Buffer): EmbeddedCall[] {
  assert.equal(bytes[0], 2);
  let at = 1;
  const integer = (): number => {
    const first = bytes.readUInt8(at++);
    return first < 251 ? first : bytes.readUInt16LE((at += 2) - 2);
  };
  const string = (length = integer()): string => bytes.toString("utf8", at, (at += length));
  const list = <T>(item: () => T): T[] => Array.from({ length: integer() }, item);
  const calls = list(() => ({
    method: string(),
    path: string(),
    headers: Object.fromEntries(list(() => [string(), string()])),
    body: string(),
  }));
  assert.equal(at, bytes.length);
  return calls;
}

export function encodeAnswers(answers: Answer[]): Buffer {
  const integer = (n: number): number[] =>
    n < 251 ? [n] : n < 65_536 ? [251, n & 255, n >> 8] : [252, n & 255, (n >> 8) & 255, n >> 16, 0];
  const string = (text: string): number[] => [...integer(Buffer.byteLength(text)), ...Buffer.from(text)];
  const encoded = answers.flatMap(({ status = 200, headers = {}, body }) => [
    ...integer(status),
    ...integer(Object.keys(headers).length),
    ...Object.entries(headers).flat().flatMap(string),
    ...string(JSON.stringify(body)),
  ]);
  return Buffer.from([2, ...integer(answers.length), ...encoded]);
}

/**
 * A node that serves `GET /config`, and leaves other requests open for the test to respond to. If they are given, `plain`
 * responds to the plain requests instead, and `whole` to each `POST /calls`.
 */
export async function coalescingNode(t: TestContext, plain?: Reply, whole: Reply = hang) {
  const writes: WriteRequest[] = [];
  const echo = ({ path, body }: EmbeddedCall): Answer => ({ body: { ...JSON.parse(body), path } });
  const server = await serve(t, (response, request) => {
    if (request.method === "GET" && request.url === "/config") return json({})(response, request);
    if (request.url === "/calls") {
      const calls = decodeCalls(request.bytes);
      writes.push({ request, calls, response, answer: (of = echo) => response.end(encodeAnswers(calls.map(of))) });
      return whole(response, request);
    }
    if (plain) return plain(response, request);
    const call = { ...request, path: request.url, headers: request.headers as Record<string, string> };
    const answer: WriteRequest["answer"] = (of = echo) => {
      const { body, headers, status } = of(call, 0);
      json(body, headers, status)(response, request);
    };
    return writes.push({ request, calls: [call], response, answer });
  });
  let taken = 0;
  return Object.assign(server, {
    writes,
    async next(): Promise<WriteRequest> {
      await until("a write arrives", () => writes.length > taken);
      return writes[taken++] ?? assert.fail();
    },
  });
}
