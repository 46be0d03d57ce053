// Probes `GET /livez` to learn the cluster's members, and to notice that a request is waiting for the wrong node.
import { platform } from "#platform";
import { parseObject } from "./encoding.js";
import { type Nodes, parseTopology } from "./nodes.js";
import type { Signal } from "./platform/types.js";
import { isProblem } from "./response.js";
import { SURVEY_PROBE_TIMEOUT_MS } from "./sites.js";
import { Scope, sleep, whenAborted } from "./timing.js";
import { type Transport, transportFailure } from "./transport.js";

/** The pause between two rounds of background probes. */
const REFRESH_INTERVAL_MS = 1_000;

/** A request that has waited this long starts to check whether the leader has changed. An election takes longer. */
const STALL_THRESHOLD_MS = 250;

/** How often a stalled request checks. It is also the shortest interval between two probes of one node. */
const STALL_CHECK_INTERVAL_MS = 100;

/** Writes poll for the end of a survey, because in an edge runtime no call may wait for another's I/O. */
const SURVEY_POLL_MS = 5;

export class Discovery {
  readonly #surveyProbes = new Map<string, Promise<void>>();
  readonly #inFlight = new Map<string, Promise<void>>();
  readonly #startedAt = new Map<string, number>();
  #isTracking = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly nodes: Nodes,
    private readonly transport: Transport,
    private readonly probeTimeoutMs: number,
    private readonly closed: Signal,
  ) {}

  /**
   * Until some node has responded, probes the seeds and waits for the first response. The members are then known
   * before the first request is sent, so its seed may die at any time, and a paused seed never receives it.
   */
  async bootstrap(signal: Signal, timeoutMs: number): Promise<void> {
    if (this.nodes.hasConnected || signal.aborted || !platform.isLongLived) return;
    const scope = new Scope(signal).setTimeout(Math.min(timeoutMs, this.probeTimeoutMs), "timed out");
    const done = whenAborted(scope.signal);
    const finishAfter = async (probe: Promise<void>): Promise<void> => {
      await probe;
      if (this.nodes.hasConnected) scope.abort();
    };
    const probes = this.nodes.seeds.map((seed) => finishAfter(this.#surveyProbes.get(seed) ?? this.probe(seed)));
    // A load balancer may have given the first probe to a paused node.
    const timer = setInterval(() => {
      if (this.nodes.hasConnected) return scope.abort();
      for (const seed of this.nodes.seeds) {
        if (performance.now() - (this.#startedAt.get(seed) ?? 0) < STALL_THRESHOLD_MS) continue;
        this.#startedAt.set(seed, performance.now());
        void finishAfter(this.#send(seed));
      }
    }, STALL_CHECK_INTERVAL_MS);
    await Promise.race([done, Promise.all(probes)]);
    clearInterval(timer);
    scope.dispose();
  }

  /** Starts a survey if one is due. Its probes outlive the call that starts them, unless that call aborts `unneeded`. */
  survey(unneeded: Signal | undefined): void {
    const { sites } = this.nodes;
    for (const seed of sites.beginSurvey()) {
      const isObsolete = (): boolean => unneeded?.aborted === true || !sites.isPending(seed);
      const probe = this.#send(seed, Math.max(SURVEY_PROBE_TIMEOUT_MS, this.probeTimeoutMs), unneeded, isObsolete).finally(() => {
        if (this.#surveyProbes.get(seed) !== probe) return;
        this.#surveyProbes.delete(seed);
        sites.endProbe(seed);
      });
      this.#surveyProbes.set(seed, probe);
      this.#startedAt.set(seed, performance.now());
    }
  }

  async awaitSurvey(signal: Signal, deadline: number): Promise<void> {
    while (this.nodes.sites.isSurveying && !signal.aborted && performance.now() < deadline) {
      await sleep(SURVEY_POLL_MS, signal);
    }
  }

  /** Starts following the membership in the background, unless that has started already. */
  track(): void {
    if (this.#isTracking || !platform.isLongLived) return;
    this.#isTracking = true;
    void this.#refresh();
  }

  /** Calls `onSuperseded` once a request to `node` would be better sent elsewhere. Returns a function that stops watching. */
  watch(node: string, onSuperseded: () => void): () => void {
    const { term } = this.nodes;
    const since = performance.now() + STALL_THRESHOLD_MS;
    const check = (): void => {
      if (this.nodes.failOver(node, term, since)) return onSuperseded();
      void this.probeAll();
      timer = setTimeout(check, STALL_CHECK_INTERVAL_MS);
    };
    let timer = setTimeout(check, STALL_THRESHOLD_MS);
    return () => clearTimeout(timer);
  }

  /** Probes every node for which a probe is due. A slow node does not delay the others. */
  async probeAll(): Promise<void> {
    const dueBefore = performance.now() - STALL_CHECK_INTERVAL_MS;
    const due = this.nodes.probeTargets().filter((node) => (this.#startedAt.get(node) ?? -Infinity) <= dueBefore);
    await Promise.all(due.map((node) => this.probe(node)));
  }

  /** Probes one address, or joins its probe in flight. It never rejects. */
  probe(node: string): Promise<void> {
    if (!platform.isLongLived) return Promise.resolve();
    let probe = this.#inFlight.get(node);
    if (!probe) {
      probe = this.#send(node).finally(() => this.#inFlight.delete(node));
      this.#inFlight.set(node, probe);
      this.#startedAt.set(node, performance.now());
    }
    return probe;
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  /** The failure of a probe that `isObsolete` says nothing about the node. */
  async #send(node: string, timeoutMs = this.probeTimeoutMs, signal?: Signal, isObsolete?: () => boolean): Promise<void> {
    const scope = new Scope(this.closed, signal).setTimeout(timeoutMs, "the probe timed out");
    if (platform.isLongLived) scope.unref();
    try {
      const response = await this.transport.send(node, { method: "GET", path: "/livez", isBackground: true }, scope.signal);
      const body = parseObject(await response.text());
      // A TLS port responds like this to plain HTTP. Failing here keeps the API key from being sent unencrypted.
      if (isProblem(body) && body.code === "malformed") return this.nodes.unreachable(node, `${node}: ${body.detail}`);
      // A seed may be a gateway that serves the API but not this route.
      if (response.status >= (this.nodes.seeds.includes(node) ? 500 : 300)) return this.nodes.unreachable(node);
      const topology = parseTopology(response.headers.get("holdfast-topology"));
      this.nodes.probed(node, topology);
      if (topology) this.track();
    } catch (error) {
      if (isObsolete?.()) return;
      const { kind, detail } = transportFailure(node, error);
      this.nodes.unreachable(node, kind === "misconfigured" ? detail : undefined);
    } finally {
      scope.dispose();
    }
  }

  async #refresh(): Promise<void> {
    await this.probeAll();
    // The pause starts only when no probe is in flight, so a process that has nothing else to do can exit during it.
    if (!this.closed.aborted) this.#timer = Discovery.#schedule(new WeakRef(this));
  }

  /** The weak reference lets a client that was dropped without `close` be garbage collected. */
  static #schedule(reference: WeakRef<Discovery>): ReturnType<typeof setTimeout> {
    return setTimeout(() => {
      const discovery = reference.deref();
      if (discovery) void discovery.#refresh();
    }, REFRESH_INTERVAL_MS).unref();
  }
}
