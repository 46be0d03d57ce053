// Keeps a client away from a site that a standby has replaced. No I/O.
//
// Such a site may restart without learning of its successor, and take writes that are then lost. Only the successor can tell.
// A write therefore waits for a survey, which is one concurrent probe of every seed, whenever a failover may have gone unnoticed.

/** How long writes wait for a survey. */
const SURVEY_WAIT_MS = 1_000;

/** A survey's probes outlast that wait, so that a late response still counts. */
export const SURVEY_PROBE_TIMEOUT_MS = 3_000;

/** After this long without a probe, as in the core or in a process that was suspended, a survey is repeated. */
const MAX_PROBE_GAP_MS = 5_000;

/** The part of a node's topology that concerns sites. */
export interface SiteView {
  epoch: string;
  nodeId: number;
  replaces: string[];
  learners: number[];
}

export class Sites {
  /** The last view from each address, or undefined if it has only responded without one. */
  readonly #views = new Map<string, SiteView | undefined>();
  readonly #replacedEpochs = new Set<string>();
  readonly #successorEpochs = new Set<string>();
  readonly #down = new Set<string>();
  /** When each unanswered probe of a survey expires. An edge runtime may drop one without ending it. */
  readonly #pending = new Map<string, number>();
  #hasSeenStandby = false;
  /** Whether a response since the start of the last survey has shown a cluster without learners. */
  #isStandbyRuledOut = false;
  #isSurveyDue = true;
  #waitUntil = -Infinity;
  #probedAt = -Infinity;

  constructor(private readonly seeds: readonly string[]) {}

  /** Whether the responses so far make further ones unnecessary. */
  get isSettled(): boolean {
    return this.#isStandbyRuledOut || (this.#views.size > 0 && ![...this.#views.values()].some(Boolean));
  }

  /** Whether writes must wait. A voter that is known to be down is not waited for, or it would delay each failover. */
  get isSurveying(): boolean {
    if (performance.now() >= this.#waitUntil || this.isSettled) return false;
    return [...this.#pending.keys()].some((seed) => !(this.#down.has(seed) && this.#isVoter(seed)));
  }

  /** Starts a survey if one is due, and returns the seeds to probe. Each must be followed by `endProbe`. */
  beginSurvey(): string[] {
    if (this.seeds.length < 2) return [];
    this.#checkProbeGap();
    if (!this.#isSurveyDue || (this.isSettled && !this.#hasSeenStandby)) return [];
    const now = performance.now();
    this.#isSurveyDue = false;
    this.#isStandbyRuledOut = false;
    this.#waitUntil = now + SURVEY_WAIT_MS;
    this.#probedAt = now;
    const due = this.seeds.filter((seed) => (this.#pending.get(seed) ?? now) <= now);
    for (const seed of due) this.#pending.set(seed, now + SURVEY_PROBE_TIMEOUT_MS);
    return due;
  }

  isPending(seed: string): boolean {
    return this.#pending.has(seed);
  }

  endProbe(seed: string): void {
    this.#pending.delete(seed);
  }

  /** Makes the next write wait for a new survey, if there is a standby or nothing is known yet. */
  suspectFailover(): void {
    if ((this.#hasSeenStandby || this.#views.size === 0) && !this.isSurveying) this.#isSurveyDue = true;
  }

  /** Records the response to any probe. */
  probed(node: string, view: SiteView | undefined): void {
    if (this.seeds.length < 2) return;
    this.#checkProbeGap();
    this.#probedAt = performance.now();
    // A node that comes back may belong to a site that was replaced meanwhile.
    if (this.#down.has(node) && !this.#pending.has(node)) this.suspectFailover();
    this.#down.delete(node);
    this.#pending.delete(node);
    this.#views.set(node, view ?? this.#views.get(node));
    if (!view) return;
    for (const epoch of view.replaces) this.#replacedEpochs.add(epoch);
    if (view.replaces.length > 0) this.#successorEpochs.add(view.epoch);
    this.#hasSeenStandby ||= view.replaces.length > 0 || view.learners.length > 0;
    this.#isStandbyRuledOut ||= view.learners.length === 0;
  }

  unreachable(node: string): void {
    if (!this.#down.has(node) && this.#isVoter(node)) this.suspectFailover();
    this.#down.add(node);
  }

  isReplaced(epoch: string | undefined): boolean {
    return epoch !== undefined && this.#replacedEpochs.has(epoch);
  }

  /** Once a replacement is known, an address gets requests only after a probe has shown that it is not of the old site. */
  allows(node: string): boolean {
    if (this.#replacedEpochs.size === 0) return true;
    const view = this.#views.get(node);
    return view ? !this.isReplaced(view.epoch) : this.#views.has(node) && !this.#down.has(node);
  }

  /** Those of `nodes` that belong to a successor, or else all of them. */
  preferSuccessors(nodes: string[]): string[] {
    const successors = nodes.filter((node) => this.#successorEpochs.has(this.#views.get(node)?.epoch ?? ""));
    return successors.length > 0 ? successors : nodes;
  }

  #isVoter(node: string): boolean {
    const view = this.#views.get(node);
    return view !== undefined && !view.learners.includes(view.nodeId);
  }

  #checkProbeGap(): void {
    if (performance.now() - this.#probedAt > MAX_PROBE_GAP_MS) this.suspectFailover();
  }
}
