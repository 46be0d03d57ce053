// Sends concurrent writes in one `POST /calls`. It stands in for the transport during one attempt: it never retries, and
// each write gets the response that it would have got alone.
//
// A write that finds its lane idle goes at once, as a plain request. Others queue until a request of that lane ends, or
// for `MAX_QUEUE_MS`. Each attempt keeps its own timeout, failover and hedging, whether it is queued or in flight, and a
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

/** The longest wait for a request in flight, so that a slow call does not hold up the queue. */
const MAX_QUEUE_MS = 2;

/** How long a lane that may not use `POST /calls` gets plain requests. Its server may be reconfigured in the meantime. */
const UNSUPPORTED_MS = 600_000;

/** The writes that take one log entry and no other wait. A response is as slow as its slowest call, so others go alone. */
const QUICK_ROUTE =
  /^\/(inventory|holds|blocks|orders|transfers|groups|admin\/newSKU|stores\/[^/]+\/heartbeat|stocktakes\/[^/]+\/tallies)([/?]|$)/;

/** A count waits for a look-up in the ledger. */
const COUNT_ROUTE = /\/count(\?|$)/;

/** A write that names a lot, a date or a label can wait for the node to review the item's lots. */
const LOT_MEMBER = /"(lots?|expiresOn|code)":/;

/** These refuse one request, for its token or for a proxy's limit on its size, and say nothing about the route. */
const TRANSIENT_REFUSALS = new Set([401, 413]);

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

/** The calls that can share a request: those to one node with one credential. It exists only while it has requests. */
interface Lane {
  key: string;
  node: string;
  credentials: Record<string, string>;
  /** In order of arrival. */
  queue: Set<Waiter>;
  requestsInFlight: number;
  /** Runs from the arrival of the first queued call. */
  timer: ReturnType<typeof setTimeout> | undefined;
}

export class Coalescer {
  readonly #lanes = new Map<string, Lane>();
  /** By the lane's key. */
  readonly #unsupportedUntil = new Map<string, number>();
  /** The shared requests in flight, each with its end. */
  readonly #requests = new Map<SharedRequest, Promise<void>>();

  constructor(private readonly transport: Transport) {}

  /**
   * Like `Transport.send`, for a write that is safe to retry and whose attempt ends at `deadline`. Rejects with
   * `NeverSent` if it ends before it is sent.
   */
  send(node: string, request: HttpRequest, deadline: number, signal: Signal): Promise<HttpResponse> {
    const { method, path, body } = request;
    const { authorization, ...headers } = request.headers ?? {};
    const key = `${node} ${authorization ?? ""}`;
    if (typeof body !== "string" || !isEligible(path, headers, body) || this.#isUnsupported(key)) {
      return this.transport.send(node, request, signal);
    }
    if (signal.aborted) return Promise.reject(new NeverSent(messageOf(signal.reason)));
    const lane = this.#lanes.get(key);
    if (!lane) {
      const credentials: Lane["credentials"] = authorization === undefined ? {} : { authorization };
      const idle: Lane = { key, node, credentials, queue: new Set(), requestsInFlight: 0, timer: undefined };
      this.#lanes.set(key, idle);
      return this.#sendPlain(idle, request, signal);
    }
    lane.timer ??= setTimeout(() => this.#flush(lane), MAX_QUEUE_MS);
    return new Promise((resolve, reject) => {
      const call = { method, path, headers, body };
      const waiter: Waiter = { call, deadline, signal, shared: undefined, resolve, reject };
      lane.queue.add(waiter);
      // The signal belongs to this attempt alone, so the listener needs no removal.
      signal.addEventListener("abort", () => abandon(waiter, lane.queue));
    });
  }

  /**
   * Waits for the requests that carry an aborted write and stay open for other calls. Until they end, a node can still
   * apply that write, even after one that is meant to undo it.
   */
  async awaitAbandoned(): Promise<void> {
    const open = [...this.#requests].filter(([{ sent }]) => sent?.some(({ signal }) => signal.aborted));
    await Promise.all(open.map(([, end]) => end));
  }

  #isUnsupported(key: string): boolean {
    const until = this.#unsupportedUntil.get(key);
    return until !== undefined && performance.now() < until;
  }

  #markUnsupported({ key }: Lane): void {
    const now = performance.now();
    // Each new token is a new lane.
    for (const [other, until] of this.#unsupportedUntil) if (until <= now) this.#unsupportedUntil.delete(other);
    this.#unsupportedUntil.set(key, now + UNSUPPORTED_MS);
  }

  /** Sends every queued call. */
  #flush(lane: Lane): void {
    clearTimeout(lane.timer);
    lane.timer = undefined;
    while (lane.queue.size > 0) {
      const waiters = dequeue(lane.queue);
      if (waiters.length < 2 || this.#isUnsupported(lane.key)) this.#sendEach(lane, waiters);
      else void this.#sendShared(lane, waiters);
    }
    if (lane.requestsInFlight === 0) this.#lanes.delete(lane.key);
  }

  /** Ends a request. If `yields`, the callers that it has served can add their next calls to the queue first. */
  async #release(lane: Lane, yields: boolean): Promise<void> {
    if (yields) await platform.yieldTurn();
    lane.requestsInFlight--;
    this.#flush(lane);
  }

  #sendPlain(lane: Lane, request: HttpRequest, signal: Signal): Promise<HttpResponse> {
    const response = this.transport.send(lane.node, request, signal);
    lane.requestsInFlight++;
    const release = (): Promise<void> => this.#release(lane, lane.queue.size > 0);
    response.then(release, release);
    return response;
  }

  #sendEach(lane: Lane, waiters: Waiter[]): void {
    for (const waiter of waiters) {
      if (waiter.signal.aborted || !stampTimeLeft(waiter)) continue;
      const request = { ...waiter.call, headers: { ...waiter.call.headers, ...lane.credentials } };
      waiter.resolve(this.#sendPlain(lane, request, waiter.signal));
    }
  }

  async #sendShared(lane: Lane, waiters: Waiter[]): Promise<void> {
    const shared: SharedRequest = { controller: new Scope(), waiting: waiters.length, sent: undefined };
    for (const waiter of waiters) waiter.shared = shared;
    lane.requestsInFlight++;
    const end = this.#exchange(lane, shared, waiters).catch((error: unknown) => {
      for (const waiter of waiters) waiter.reject(error);
    });
    this.#requests.set(shared, end);
    await end;
    this.#requests.delete(shared);
    await this.#release(lane, true);
  }

  async #exchange(lane: Lane, shared: SharedRequest, waiters: Waiter[]): Promise<void> {
    const body = (): Uint8Array => {
      shared.sent = waiters.filter((waiter) => !waiter.signal.aborted && stampTimeLeft(waiter));
      return encodeCalls(shared.sent.map(({ call }) => call));
    };
    const request = { method: "POST", path: "/calls", headers: lane.credentials, body };
    const response = await this.transport.send(lane.node, request, shared.controller.signal);
    const { status } = response;
    const sent = shared.sent ?? [];
    if (status >= 200 && status < 300) {
      const bytes = await bytesOf(response);
      try {
        for (const [i, answer] of decodeAnswers(bytes, sent.length).entries()) {
          sent[i]?.resolve(buffered(answer.status, { get: (name) => answer.headers.get(name) ?? null }, answer.body));
        }
      } catch (error) {
        // A gateway may serve a page of its own for any path that it does not know.
        this.#markUnsupported(lane);
        throw error;
      }
      return;
    }
    const whole = buffered(status, response.headers, await response.text());
    if (appliesToEachCall(status)) return sent.forEach((waiter) => waiter.resolve(whole));
    if (!TRANSIENT_REFUSALS.has(status)) this.#markUnsupported(lane);
    this.#sendEach(lane, sent);
  }
}

/**
 * Whether each call would have got this status of a shared request by itself. After any other, no call was applied, and only
 * its plain request tells its outcome: the order service, for one, responds with 403 or 404 to a route that it lacks.
 */
function appliesToEachCall(status: number): boolean {
  return status === 307 || status === 408 || status === 429 || (status >= 500 && status !== 501);
}

function isEligible(path: string, headers: Record<string, string>, body: string): boolean {
  let head = path;
  for (const name in headers) head += name + headers[name];
  // A quoted key costs the leader a round trip to a quorum.
  const mayWait = COUNT_ROUTE.test(path) || headers["idempotency-key"]?.startsWith('"') === true;
  return QUICK_ROUTE.test(path) && !mayWait && fits(head) && fits(body) && !LOT_MEMBER.test(body);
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
