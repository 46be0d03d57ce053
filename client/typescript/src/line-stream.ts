// Opens a response of JSON lines on one node and reads it, giving up on a node that falls silent.
import { type Cluster, MAX_RETRY_AFTER_MS } from "./cluster.js";
import { parseObject } from "./encoding.js";
import { AbortError, ProtocolError, UnavailableError, refusal } from "./errors.js";
import type { Problem } from "./generated.js";
import type { Copy } from "./hedging.js";
import type { Signal } from "./platform/types.js";
import { type Attempt, classify, noSuccessor } from "./response.js";
import { type Backoff, Scope } from "./timing.js";
import { transportFailure } from "./transport.js";

/** How often a silent stream checks whether the probes have found its node to be unreachable. */
const HEALTH_CHECK_INTERVAL_MS = 100;

export interface StreamRequest {
  path: string;
  headers: Record<string, string>;
  openTimeoutMs: number;
  idleTimeoutMs: number;
}

type Opening<Line> = Exclude<Attempt, { kind: "done" | "redirect" }> | { kind: "open"; stream: LineStream<Line> };

/** Its methods throw `UnavailableError` if another node, or the same one later, may serve the stream. */
export class LineStream<Line> {
  /** Decodes incrementally, because a chunk may end inside a character. */
  readonly #decoder = new TextDecoder();
  #lines: string[] = [];
  #position = 0;
  #partial = "";

  private constructor(
    private readonly cluster: Cluster,
    readonly node: string,
    private readonly chunks: AsyncIterator<Uint8Array>,
    private readonly scope: Scope,
    private readonly idleTimeoutMs: number,
  ) {}

  static async open<Line>(
    cluster: Cluster,
    node: string,
    request: StreamRequest,
    signal: Signal,
  ): Promise<LineStream<Line>> {
    const { misconfiguration } = cluster.nodes;
    if (misconfiguration !== undefined) throw new UnavailableError(misconfiguration);
    const credentials = cluster.newCredentials();
    for (;;) {
      const headers = { ...request.headers, ...(await credentials.headers(request.openTimeoutMs, signal)) };
      const deadline = performance.now() + request.openTimeoutMs;
      const send = (address: string, copy: Copy) => {
        const openTimeoutMs = Math.max(1, deadline - performance.now());
        return LineStream.#attempt<Line>(cluster, address, { ...request, headers, openTimeoutMs }, copy, signal);
      };
      const { outcome } = await cluster.hedge<Opening<Line>>(node, send, request.openTimeoutMs, signal);
      switch (outcome.kind) {
        case "open":
          return outcome.stream;
        case "refused":
          if (credentials.refreshAfter(outcome.problem.status)) continue;
          throw streamError(node, outcome.problem);
        case "invalid":
          if (credentials.refreshAfter(outcome.status)) continue;
          throw new ProtocolError(outcome.detail, outcome.status);
        case "unknown":
        case "not-applied":
          throw new UnavailableError(outcome.detail, outcome);
      }
    }
  }

  static async #attempt<Line>(
    cluster: Cluster,
    node: string,
    { path, headers, openTimeoutMs, idleTimeoutMs }: StreamRequest,
    copy: Copy,
    signal: Signal,
  ): Promise<Opening<Line>> {
    if (!cluster.nodes.sites.allows(node)) return noSuccessor(node);
    const { newConnection } = copy;
    // The copy's signal stops following the caller's once the stream is open.
    const scope = new Scope(signal, copy.signal).setTimeout(openTimeoutMs, "the request timed out");
    const stopWatching = watchHealth(cluster, node, scope);
    let attempt;
    try {
      const request = { method: "GET", path, headers: { ...headers, accept: "application/x-ndjson" }, newConnection };
      const response = await cluster.transport.send(node, request, scope.signal);
      if (response.body && response.status === 200 && response.headers.get("content-type")?.includes("ndjson")) {
        scope.clearTimeout();
        cluster.nodes.responded(node, undefined);
        cluster.discovery.track();
        const chunks = response.body[Symbol.asyncIterator]();
        return { kind: "open", stream: new LineStream(cluster, node, chunks, scope, idleTimeoutMs) };
      }
      attempt = classify(node, response, await response.text());
      if (attempt.kind === "done" || attempt.kind === "redirect") {
        attempt = {
          kind: "invalid",
          detail: `${node}: the response is not a stream`,
          status: response.status,
        } as const;
      }
    } catch (error) {
      attempt = cluster.noResponse(node, error, copy.signal);
    } finally {
      stopWatching();
    }
    scope.dispose();
    return attempt;
  }

  /** Returns the next line. Every stream announces its end in a line, so the end of the response is an error. */
  async next(): Promise<Line> {
    for (;;) {
      if (this.scope.signal.aborted) throw this.#interrupted(this.scope.signal.reason);
      const text = this.#lines[this.#position++];
      if (text === undefined) {
        const chunk = this.#decoder.decode(await this.#read(), { stream: true });
        // Only the new chunk is searched, or a long line would take quadratic time.
        this.#lines = chunk.split("\n");
        this.#lines[0] = this.#partial + (this.#lines[0] ?? "");
        this.#partial = this.#lines.pop() ?? "";
        this.#position = 0;
      } else if (text.trim() !== "") {
        const line = parseObject(text);
        if (!line) throw this.broken("a line is not a JSON object");
        return line as Line;
      }
    }
  }

  broken(detail: string): UnavailableError {
    return new UnavailableError(`${this.node}: ${detail}`);
  }

  close(): void {
    this.scope.abort(new Error("the stream is closed"));
    this.scope.dispose();
  }

  /** The timers run only during a read, so a slow consumer is not mistaken for a silent node. */
  async #read(): Promise<Uint8Array> {
    this.scope.setTimeout(this.idleTimeoutMs, `the stream was silent for ${this.idleTimeoutMs} ms`);
    const stopWatching = watchHealth(this.cluster, this.node, this.scope);
    let result;
    try {
      result = await this.chunks.next();
    } catch (error) {
      throw this.#interrupted(error);
    } finally {
      stopWatching();
      this.scope.clearTimeout();
    }
    if (result.done) throw this.broken("the stream ended early");
    return result.value;
  }

  #interrupted(error: unknown): UnavailableError {
    return new UnavailableError(transportFailure(this.node, error).detail);
  }
}

/** Aborts `scope` if the background probes lose `node`, which is sooner than a timeout. Returns a function that stops watching. */
function watchHealth(cluster: Cluster, node: string, scope: Scope): () => void {
  const since = performance.now();
  const timer = setInterval(() => {
    if (cluster.nodes.hasBetterThan(node, since)) scope.abort(new Error("the node stopped responding"));
  }, HEALTH_CHECK_INTERVAL_MS);
  return () => clearInterval(timer);
}

/** A problem is final if every node would return it. */
export function streamError(node: string, problem: Problem): Error {
  if (!problem.retryable && problem.status < 500) return refusal(problem);
  return new UnavailableError(`${node}: ${problem.code}: ${problem.detail}`, { problem });
}

/** Waits before a stream is opened again after `error`. Throws if retrying is pointless, aborted or out of time. */
export async function awaitReconnect(
  cluster: Cluster,
  error: unknown,
  backoff: Backoff,
  signal: Signal,
): Promise<void> {
  const mayRetry =
    error instanceof UnavailableError &&
    cluster.nodes.misconfiguration === undefined &&
    (await backoff.wait(signal, Math.min(error.retryAfterMs ?? 0, MAX_RETRY_AFTER_MS)));
  if (signal.aborted) throw new AbortError(signal.reason);
  if (!mayRetry) throw error;
}
