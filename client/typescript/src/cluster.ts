// The retry loop: it follows redirects, fails over and backs off until a call succeeds, is refused or times out.
import { platform } from "#platform";
import { Coalescer, NeverSent } from "./coalescer.js";
import { Credentials } from "./credentials.js";
import { Discovery } from "./discovery.js";
import {
  AbortError,
  type HoldfastError,
  InvalidArgumentError,
  OutcomeUnknownError,
  ProtocolError,
  UnavailableError,
  refusal,
} from "./errors.js";
import type { Problem } from "./generated.js";
import { type Copy, type Hedged, Hedger, type RaceRules } from "./hedging.js";
import { Nodes, type Target } from "./nodes.js";
import { type CallOptions, type Config, checkTimeout } from "./options.js";
import type { Signal } from "./platform/types.js";
import { type ApiResponse, type Attempt, type Failure, classify, isVerdict, noSuccessor } from "./response.js";
import { Semaphore } from "./semaphore.js";
import { Backoff, Scope, Superseded } from "./timing.js";
import { Transport, transportFailure } from "./transport.js";

/** Redirects that are followed without a delay. Nodes that disagree about the leader could cause a tight loop. */
const MAX_REDIRECTS = 3;

/** After this many contested refusals, the hedging delay doubles with each, so that a slow refusal ends up alone. */
const PROMPT_RECHECKS = 4;

/** The cap on `Retry-After`, so that a response cannot put a client to sleep for hours. */
export const MAX_RETRY_AFTER_MS = 5_000;

/** A request that every attempt sends unchanged. */
export interface Call {
  method: string;
  path: string;
  body: string | undefined;
  idempotencyKey: string | undefined;
  /** A `non-idempotent` write is not retried once it may have been applied. */
  kind: "read" | "idempotent" | "non-idempotent";
}

export class Cluster {
  readonly #config: Config;
  readonly #hedger = new Hedger();
  readonly #inFlight: Semaphore;
  /** Aborts when the client is closed. */
  readonly closed = new Scope();
  readonly attemptTimeoutMs: number;
  readonly nodes: Nodes;
  readonly transport: Transport;
  readonly coalescer: Coalescer | undefined;
  readonly discovery: Discovery;

  constructor(config: Config) {
    this.#config = config;
    this.#inFlight = new Semaphore(config.maxConcurrentRequests);
    this.attemptTimeoutMs = config.attemptTimeoutMs;
    this.nodes = new Nodes(config.seeds);
    this.transport = new Transport(config);
    this.coalescer = config.coalesce ? new Coalescer(this.transport) : undefined;
    this.discovery = new Discovery(this.nodes, this.transport, config.connectTimeoutMs, this.closed);
  }

  timeoutOf(options: CallOptions): number {
    return checkTimeout("timeoutMs", options.timeoutMs ?? this.#config.callTimeoutMs);
  }

  newCredentials(): Credentials {
    return new Credentials(this.#config);
  }

  /** Whether probes cannot tell if a request is waiting for a paused node. */
  get #needsHedging(): boolean {
    return !platform.isLongLived || this.nodes.areHidden;
  }

  /** Sends a request that is safe to repeat to `node`. If it stalls and probes cannot help, copies go to other nodes. */
  async hedge<Outcome extends { kind: string }>(
    node: string,
    send: (node: string, copy: Copy) => Promise<Outcome | Failure>,
    timeoutMs: number,
    signal: Signal,
    rules: RaceRules<Outcome> = {},
  ): Promise<Hedged<Outcome>> {
    if (!this.#needsHedging) {
      return { outcome: await send(node, { isFirst: true, newConnection: false, signal }), isContested: false };
    }
    const sendCopy = (copy: Copy) => {
      if (copy.isFirst) return send(node, copy);
      this.nodes.failed(node);
      return send(this.nodes.next(node), copy);
    };
    return this.#hedger.race<Outcome>(sendCopy, timeoutMs, signal, rules);
  }

  async call(call: Call, options: CallOptions): Promise<ApiResponse<unknown>> {
    const backoff = new Backoff(this.timeoutOf(options));
    const headers = traceHeaders(options);
    if (call.idempotencyKey !== undefined) headers["idempotency-key"] = call.idempotencyKey;
    const scope = new Scope(this.closed, options.signal);
    // A pending fetch keeps a process alive, so the core ends the probes that can no longer matter.
    const probes = platform.isLongLived ? undefined : new Scope();
    try {
      return await this.#retry(call, headers, backoff, scope.signal, probes?.signal);
    } finally {
      if (probes && this.nodes.sites.isSettled) probes.abort();
      scope.dispose();
    }
  }

  close(): void {
    this.closed.abort(new Error("the client is closed"));
    this.discovery.stop();
    this.transport.close();
  }

  async #retry(
    call: Call,
    headers: Record<string, string>,
    backoff: Backoff,
    signal: Signal,
    probeSignal: Signal | undefined,
  ): Promise<ApiResponse<unknown>> {
    // Describes an attempt that may have been applied. Only a verdict on the request itself overrides it.
    let unknown: string | undefined;
    const fail = (error: HoldfastError): HoldfastError =>
      unknown === undefined ? error : new OutcomeUnknownError(unknown, { problem: error.problem, cause: error });
    let last: Failure = { kind: "not-applied", detail: "the call timed out before a request could be sent" };
    let problem: Problem | undefined;
    let redirects = 0;
    // Set once redirects go in a circle, as they do when a port mapping hides the leader behind another node.
    let mustForward = false;
    let rechecks = 0;
    const credentials = this.newCredentials();
    const mustAwaitSurvey = (): boolean => {
      if (call.kind === "read" || signal.aborted) return false;
      this.discovery.survey(probeSignal);
      return this.nodes.sites.isSurveying;
    };

    for (;;) {
      const surveyMs = backoff.remainingMs / 2;
      const surveyDeadline = performance.now() + surveyMs;
      await this.discovery.bootstrap(signal, mustAwaitSurvey() ? surveyMs : backoff.remainingMs);
      if (signal.aborted) break;
      const { misconfiguration } = this.nodes;
      if (misconfiguration !== undefined) throw fail(new UnavailableError(misconfiguration));
      if (!(await this.#inFlight.acquire(signal, backoff.remainingMs))) break;
      let sent;
      try {
        // A survey may have become due while this call was queued.
        if (mustAwaitSurvey()) await this.discovery.awaitSurvey(signal, surveyDeadline);
        if (signal.aborted || backoff.remainingMs < 1) break;
        const timeoutMs = (): number => Math.min(backoff.remainingMs, this.attemptTimeoutMs);
        const authorized = { ...headers, ...(await credentials.headers(timeoutMs(), signal)) };
        if (signal.aborted || backoff.remainingMs < 1) break;
        const slowdown = 2 ** Math.max(0, rechecks - PROMPT_RECHECKS);
        sent = await this.#send(call, authorized, { timeoutMs: timeoutMs(), mustForward, slowdown }, signal);
      } catch (error) {
        // Only the token provider fails with an exception.
        const mayRetry = error instanceof UnavailableError && (await backoff.wait(signal));
        if (signal.aborted) break;
        if (!mayRetry) throw fail(error as HoldfastError);
        last = { kind: "not-applied", detail: "the token provider failed" };
        continue;
      } finally {
        this.#inFlight.release();
      }

      const { address, outcome: attempt } = sent;
      const isContested = sent.isContested && call.kind !== "read";
      if (isContested) unknown = `${address}: a copy of the request got no response`;
      switch (attempt.kind) {
        case "done":
          if (attempt.response.appliedSeq !== undefined) this.discovery.track();
          return attempt.response;
        case "refused":
          if (credentials.refreshAfter(attempt.problem.status)) continue;
          if (!isVerdict(attempt.problem)) throw fail(refusal(attempt.problem));
          if (!isContested || call.idempotencyKey !== undefined) throw refusal(attempt.problem);
          // No key has stored this refusal, so another copy may have succeeded since. All of them are closed now.
          rechecks++;
          continue;
        case "invalid":
          if (credentials.refreshAfter(attempt.status)) continue;
          if (attempt.status < 400 && call.kind !== "read") unknown = attempt.detail;
          throw fail(new ProtocolError(attempt.detail, attempt.status));
        case "redirect":
          last = { kind: "not-applied", detail: `${address}: redirected to the leader ${attempt.leader}` };
          this.nodes.responded(address, attempt.leader);
          if (this.nodes.target().address !== attempt.leader && !this.nodes.isCoolingDown(attempt.leader)) {
            void this.discovery.probe(attempt.leader);
          }
          mustForward ||= attempt.leader === address;
          if (++redirects <= MAX_REDIRECTS) continue;
          mustForward = true;
          break;
        case "unknown":
        case "not-applied":
          this.nodes.failed(address);
          if (attempt.problem === undefined) this.nodes.sites.suspectFailover();
          last = attempt;
          problem = attempt.problem ?? problem;
          if (attempt.kind === "unknown" && call.kind !== "read") unknown = attempt.detail;
          break;
      }
      if (unknown !== undefined && call.kind === "non-idempotent") break;
      if (!(await backoff.wait(signal, Math.min(last.retryAfterMs ?? 0, MAX_RETRY_AFTER_MS)))) break;
      redirects = 0;
    }
    if (signal.aborted) throw fail(new AbortError(signal.reason));
    throw fail(new UnavailableError(last.detail, { problem, retryAfterMs: last.retryAfterMs }));
  }

  /** Makes one attempt, with its hedged copies. They share a deadline. */
  async #send(
    call: Call,
    headers: Record<string, string>,
    { timeoutMs, mustForward, slowdown }: { timeoutMs: number; mustForward: boolean; slowdown: number },
    signal: Signal,
  ): Promise<Hedged<Attempt> & { address: string }> {
    const target = this.nodes.target();
    const forwards = target.forwards || mustForward || this.#needsHedging;
    const deadline = performance.now() + timeoutMs;
    const send = (address: string, copy: Copy): Promise<Attempt> => {
      const remainingMs = copy.isFirst ? timeoutMs : Math.max(1, deadline - performance.now());
      return this.#attempt({ address, forwards }, call, headers, remainingMs, copy);
    };
    const { address } = target;
    if (call.kind !== "non-idempotent") {
      const isInconclusive = (it: Attempt): boolean =>
        call.kind !== "read" &&
        ((it.kind === "refused" && !isVerdict(it.problem)) || (it.kind === "invalid" && it.status >= 400));
      return { address, ...(await this.hedge<Attempt>(address, send, timeoutMs, signal, { slowdown, isInconclusive })) };
    }
    const outcome = await send(address, { isFirst: true, newConnection: false, signal });
    return { address, outcome, isContested: false };
  }

  /**
   * Whenever an attempt is abandoned its connection is closed, which stops a node from applying it after the retry. The
   * coalescer decides when to close a connection that attempts share.
   */
  async #attempt(
    { address, forwards }: Target,
    call: Call,
    callHeaders: Record<string, string>,
    timeoutMs: number,
    { isFirst, newConnection, signal }: Copy,
  ): Promise<Attempt> {
    if (!this.nodes.sites.allows(address)) return noSuccessor(address);
    const headers = { ...callHeaders };
    if (call.kind !== "read") {
      headers["holdfast-redirect"] = forwards ? "0" : "1";
      headers["holdfast-timeout-ms"] = String(Math.ceil(timeoutMs));
    }
    const scope = new Scope(signal).setTimeout(Math.ceil(timeoutMs), "the request timed out");
    // A paused or partitioned node would keep the request waiting for the whole timeout.
    const stopWatching =
      call.kind === "non-idempotent" || this.#needsHedging
        ? undefined
        : this.discovery.watch(address, () => scope.abort(new Superseded("no response, and another node is the leader")));
    try {
      const request = { method: call.method, path: call.path, body: call.body, headers, newConnection };
      // A hedged copy must not queue behind the request that it is meant to overtake. A write that is not idempotent
      // neither hedges nor fails over, so it would keep a shared request open on a paused node.
      const response = await (this.coalescer && isFirst && call.kind === "idempotent"
        ? this.coalescer.send(address, request, performance.now() + timeoutMs, scope.signal)
        : this.transport.send(address, request, scope.signal));
      const attempt = classify(address, response, await response.text());
      if (attempt.kind === "done") this.nodes.responded(address, attempt.leader);
      return attempt;
    } catch (error) {
      if (error instanceof NeverSent) return { kind: "not-applied", detail: `${address}: ${error.message}` };
      return this.noResponse(address, error, signal);
    } finally {
      stopWatching?.();
      scope.dispose();
    }
  }

  /** Records a transport error against `node`, unless the caller's `signal` caused it. */
  noResponse(node: string, error: unknown, signal: Signal): Failure {
    const { kind, detail } = transportFailure(node, error);
    if (!signal.aborted) {
      this.nodes.unreachable(node, kind === "misconfigured" ? detail : undefined);
      void this.discovery.probeAll();
    }
    return { kind: kind === "unknown" ? "unknown" : "not-applied", detail };
  }
}

export function traceHeaders({ traceparent }: CallOptions): Record<string, string> {
  if (traceparent === undefined) return {};
  if (!/^[!-~]+$/.test(traceparent))
    throw new InvalidArgumentError("traceparent must be printable ASCII without spaces");
  return { traceparent };
}
