// Sends the concurrent writes of a client with `coalesce` in one `POST /calls`. It stands in for the transport during one
// attempt: it never retries, and each write gets the response that it would have got alone.
//
// It has no timers. Each attempt keeps its own timeout, failover and hedging, whether it is queued or in flight, and a
// shared request is closed once no attempt waits for it. A paused node therefore stalls no call for longer than usual.
import { platform } from "#platform";
import { type WireCall, decodeAnswers, encodeCalls } from "./calls-codec.js";
import { messageOf } from "./errors.js";
import type { HttpResponse, Signal } from "./platform/types.js";
import { Scope, Superseded } from "./timing.js";
import type { HttpRequest, Transport } from "./transport.js";

/** A node's limit on the calls in one request. */
const MAX_CALLS = 1000;

/**
 * The limit on a call's body, and again on its path and headers. A larger call would delay the others. With these limits,
 * `MAX_CALLS` calls fit in a node's 4 MiB. The SDK sets at most four headers of the 16 that a call may have.
 */
const MAX_PART_BYTES = 2048;

/** How long a server without `POST /calls` gets direct requests. It may be upgraded or reconfigured in the meantime. */
const UNSUPPORTED_MS = 600_000;

/** The writes that take one log entry and no other wait. A response is as slow as its slowest call, so others go alone. */
const QUICK_WRITE =
  /^\/(inventory|holds|blocks|orders|transfers|movements|catalog|groups|stores\/[^/]+\/heartbeat|stocktakes\/[^/]+\/tallies)([/?]|$)/;

/** The attempt ended while it was queued or connecting, so it was not applied, and it says nothing about the node's health. */
export class NeverSent extends Error {}

interface Waiter {
  call: WireCall;
  deadline: number;
  signal: Signal;
  /** Undefined while the call is queued. */
  shared: SharedRequest | undefined;
  resolve(response: HttpResponse | Promise<HttpResponse>): void;
  reject(error: unknown): void;
}

interface SharedRequest {
  controller: Scope;
  /** How many of its calls still wait for the response. */
  waiting: number;
  /** The calls in its body. Undefined while it is connecting. */
  sent: Waiter[] | undefined;
}

/** The calls that can share a request: those to one node with one credential. It exists only while it has calls. */
interface Lane {
  node: string;
  credentials: Record<string, string>;
  /** In order of arrival. */
  queue: Set<Waiter>;
}

export class Coalescer {
  readonly #lanes = new Map<string, Lane>();
  readonly #unsupportedUntil = new Map<string, number>();

  constructor(private readonly transport: Transport) {}

  /**
   * Like `Transport.send`, for a write that is safe to retry and whose attempt ends at `deadline`. Rejects with
   * `NeverSent` if it ends before it is sent.
   */
  send(node: string, request: HttpRequest, deadline: number, signal: Signal): Promise<HttpResponse> {
    const { method, path, body } = request;
    const { authorization, ...headers } = request.headers ?? {};
    if (typeof body !== "string" || !isEligible(path, headers, body) || this.#isUnsupported(node)) {
      return this.transport.send(node, request, signal);
    }
    if (signal.aborted) return Promise.reject(new NeverSent(messageOf(signal.reason)));
    const { queue } = this.#lane(node, authorization);
    return new Promise((resolve, reject) => {
      const call = { method, path, headers, body };
      const waiter: Waiter = { call, deadline, signal, shared: undefined, resolve, reject };
      queue.add(waiter);
      // The signal belongs to this attempt alone, so the listener needs no removal.
      signal.addEventListener("abort", () => abandon(waiter, queue));
    });
  }

  #isUnsupported(node: string): boolean {
    const until = this.#unsupportedUntil.get(node);
    return until !== undefined && performance.now() < until;
  }

  #lane(node: string, authorization: string | undefined): Lane {
    const key = `${node} ${authorization ?? ""}`;
    let lane = this.#lanes.get(key);
    if (!lane) {
      lane = { node, credentials: authorization === undefined ? {} : { authorization }, queue: new Set() };
      this.#lanes.set(key, lane);
      void this.#drain(key, lane);
    }
    return lane;
  }

  async #drain(key: string, lane: Lane): Promise<void> {
    for (;;) {
      // Callers that started together, or have just got their responses, can add their calls first.
      await platform.yieldTurn();
      if (lane.queue.size === 0) break;
      const waiters = dequeue(lane.queue);
      if (this.#isUnsupported(lane.node)) this.#sendDirectly(lane, waiters);
      else if (waiters.length > 0) await this.#sendTogether(lane, waiters);
    }
    this.#lanes.delete(key);
  }

  /** Settles every waiter, and never rejects. */
  async #sendTogether(lane: Lane, waiters: Waiter[]): Promise<void> {
    const shared: SharedRequest = { controller: new Scope(), waiting: waiters.length, sent: undefined };
    for (const waiter of waiters) waiter.shared = shared;
    try {
      const body = (): Uint8Array => {
        shared.sent = waiters.filter((waiter) => !waiter.signal.aborted && stampTimeLeft(waiter));
        return encodeCalls(shared.sent.map(({ call }) => call));
      };
      const request = { method: "POST", path: "/calls", headers: lane.credentials, body };
      const response = await this.transport.send(lane.node, request, shared.controller.signal);
      const { status } = response;
      const sent = shared.sent ?? [];
      if (status >= 200 && status < 300) {
        for (const [i, answer] of decodeAnswers(await bytesOf(response), sent.length).entries()) {
          sent[i]?.resolve(buffered(answer.status, { get: (name) => answer.headers.get(name) ?? null }, answer.body));
        }
        return;
      }
      const whole = buffered(status, response.headers, await response.text());
      // The order and sync services answer 403 for a route that they lack, unless the caller is an admin.
      const lacksRoute = status === 403 || status === 404 || status === 405;
      if (lacksRoute) this.#unsupportedUntil.set(lane.node, performance.now() + UNSUPPORTED_MS);
      // A proxy may limit a body to less than a node does, and would accept each call alone.
      if (lacksRoute || status === 413) this.#sendDirectly(lane, sent);
      else for (const waiter of sent) waiter.resolve(whole);
    } catch (error) {
      for (const waiter of waiters) waiter.reject(error);
    }
  }

  #sendDirectly({ node, credentials }: Lane, waiters: Waiter[]): void {
    for (const waiter of waiters) {
      if (waiter.signal.aborted || !stampTimeLeft(waiter)) continue;
      const request = { ...waiter.call, headers: { ...waiter.call.headers, ...credentials } };
      waiter.resolve(this.transport.send(node, request, waiter.signal));
    }
  }
}

function isEligible(path: string, headers: Record<string, string>, body: string): boolean {
  let head = path;
  for (const name in headers) head += name + headers[name];
  return QUICK_WRITE.test(path) && fits(head) && fits(body);
}

/** A UTF-16 code unit takes one to three bytes, so most texts need no encoding to tell. */
function fits(text: string): boolean {
  if (3 * text.length <= MAX_PART_BYTES) return true;
  return text.length <= MAX_PART_BYTES && new TextEncoder().encode(text).length <= MAX_PART_BYTES;
}

/** Takes the calls for the next request. */
function dequeue(queue: Set<Waiter>): Waiter[] {
  const waiters = [];
  for (const waiter of queue) {
    queue.delete(waiter);
    if (stampTimeLeft(waiter) && waiters.push(waiter) === MAX_CALLS) break;
  }
  return waiters;
}

/**
 * Deducts the time in the queue from the call's timeout, so that a node does not apply it after its caller has retried.
 * If none is left, as when the attempt's timer is late, it rejects the call and returns false.
 */
function stampTimeLeft(waiter: Waiter): boolean {
  const leftMs = Math.ceil(waiter.deadline - performance.now());
  if (leftMs > 0) waiter.call.headers["holdfast-timeout-ms"] = String(leftMs);
  else waiter.reject(new NeverSent("the request timed out"));
  return leftMs > 0;
}

function abandon(waiter: Waiter, queue: Set<Waiter>): void {
  const reason: unknown = waiter.signal.reason;
  if (queue.delete(waiter)) return waiter.reject(new NeverSent(messageOf(reason)));
  if (!waiter.shared) return waiter.reject(reason);
  waiter.reject(waiter.shared.sent ? reason : new NeverSent(messageOf(reason)));
  // Without a key to store the next copy's refusal, only closing the request keeps this copy from being applied after
  // it. The other calls are stalled on the same node, and retry.
  const mustClose = reason instanceof Superseded && waiter.call.headers["idempotency-key"] === undefined;
  if (--waiter.shared.waiting === 0 || mustClose) waiter.shared.controller.abort(reason);
}

function buffered(status: number, headers: HttpResponse["headers"], text: string): HttpResponse {
  return { status, headers, body: null, text: () => Promise.resolve(text) };
}

async function bytesOf({ body }: HttpResponse): Promise<Uint8Array> {
  const chunks = [];
  for await (const chunk of body ?? []) chunks.push(chunk);
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}
