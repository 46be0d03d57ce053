// Chooses the node for the next request: the leader if it is known and reachable, otherwise round robin. No I/O.
//
// Behind a port mapping or a load balancer, the addresses that members advertise are unreachable. A request therefore
// goes to an advertised address only after a probe has reached it. Until then a seed forwards writes to the leader.
import { parseObject } from "./encoding.js";
import { parseAddress } from "./options.js";
import { type SiteView, Sites } from "./sites.js";

/** How long an unreachable node is left alone. */
const COOLDOWN_MS = 2_000;

/** The `Holdfast-Topology` header of `GET /livez`. */
export interface Topology extends SiteView {
  term: number;
  appliedIndex: number;
  leaderId: number | undefined;
  /** Client addresses by node id. */
  members: Map<number, string>;
}

export interface Target {
  address: string;
  /** Whether a follower should forward a write instead of responding with a redirect. */
  forwards: boolean;
}

interface Health {
  isUp: boolean;
  at: number;
  /** The member that last responded to a probe at this address. */
  nodeId: number | undefined;
}

/** Returns undefined for a server that sends no topology: an order or sync service, or a node that has no cluster yet. */
export function parseTopology(header: string | null): Topology | undefined {
  const value = parseObject(header ?? "");
  if (!value || typeof value.term !== "number" || !Array.isArray(value.members)) return undefined;
  const members = new Map<number, string>();
  for (const member of value.members) {
    if (!Array.isArray(member)) return undefined;
    const address = parseAddress(String(member[1]));
    if (address !== undefined) members.set(Number(member[0]), address);
  }
  return {
    epoch: String(value.epoch),
    nodeId: Number(value.nodeId),
    term: value.term,
    appliedIndex: Number(value.appliedIndex),
    leaderId: typeof value.leaderId === "number" ? value.leaderId : undefined,
    members,
    replaces: Array.isArray(value.replaces) ? value.replaces.map(String) : [],
    learners: Array.isArray(value.learners) ? value.learners.map(Number) : [],
  };
}

export class Nodes {
  readonly #health = new Map<string, Health>();
  /** The addresses that the client's settings do not suit. They are avoided until they respond. */
  readonly #mismatched = new Set<string>();
  /** The leader, or the node that forwards to it. */
  #preferred: string | undefined;
  #forwards = false;
  #turn = 0;
  #topology: Topology | undefined;
  #topologyAt = 0;
  #misconfiguration: string | undefined;
  /** Whether any node has ever responded, which shows that the client's settings can work. */
  hasConnected = false;
  readonly sites: Sites;

  constructor(readonly seeds: readonly string[]) {
    this.sites = new Sites(seeds);
  }

  /** The highest Raft term that a probe has reported, or 0. */
  get term(): number {
    return this.#topology?.term ?? 0;
  }

  /** The reason why retrying is pointless, if every seed has failed, none ever responded, and a setting is a cause. */
  get misconfiguration(): string | undefined {
    return !this.hasConnected && this.seeds.every((seed) => this.#health.has(seed))
      ? this.#misconfiguration
      : undefined;
  }

  /** Whether the cluster has several members, and none of them is reachable at its own address. */
  get areHidden(): boolean {
    const members = [...(this.#topology?.members.values() ?? [])];
    return members.length > 1 && !members.some((member) => this.#isUp(member) || this.seeds.includes(member));
  }

  target(): Target {
    if (this.#preferred !== undefined && !this.sites.allows(this.#preferred)) this.#preferred = undefined;
    return { address: this.#preferred ?? this.next(), forwards: this.#forwards };
  }

  /** The next node in turn that is worth a request. It is `except` only if there is no other. */
  next(except?: string): string {
    const known = this.#known().filter((node) => !this.#mismatched.has(node) && this.sites.allows(node));
    const usable = this.sites.preferSuccessors(known.filter((node) => this.#isUsable(node)));
    const choices = [
      usable.filter((node) => node !== except && this.#isUp(node)),
      usable.filter((node) => node !== except),
      usable,
      known.filter((node) => this.seeds.includes(node) || this.#health.get(node)?.nodeId !== undefined),
      this.seeds,
    ].find((nodes) => nodes.length > 0) as string[];
    return choices[this.#turn++ % choices.length] as string;
  }

  /** The addresses that are worth a probe. A seed always is, because it may be a load balancer with one bad node. */
  probeTargets(): string[] {
    return this.#known().filter((node) => this.seeds.includes(node) || !this.isCoolingDown(node));
  }

  isCoolingDown(node: string): boolean {
    const health = this.#health.get(node);
    return health !== undefined && !health.isUp && performance.now() - health.at < COOLDOWN_MS;
  }

  /** Whether `node` has been replaced, or failed to respond after `since` while another node does respond. */
  hasBetterThan(node: string, since: number): boolean {
    if (!this.sites.allows(node)) return true;
    const health = this.#health.get(node);
    return health?.isUp === false && health.at > since && this.#known().some((other) => this.#isUp(other));
  }

  /** Records that `node` served or redirected a request, and the leader that it named. */
  responded(node: string, leader: string | undefined): void {
    this.#mark(node, true);
    if (leader !== undefined) this.#follow(leader, node);
  }

  /** Records that `node` did not accept a request. */
  failed(node: string): void {
    if (this.#preferred === node) this.#preferred = undefined;
  }

  /** Records that `node` did not respond, and the setting that is to blame, if any. */
  unreachable(node: string, misconfiguration?: string): void {
    this.#misconfiguration = misconfiguration ?? this.#misconfiguration;
    if (misconfiguration !== undefined) this.#mismatched.add(node);
    this.failed(node);
    this.#mark(node, false);
    this.sites.unreachable(node);
  }

  probed(node: string, reported: Topology | undefined): void {
    this.sites.probed(node, reported);
    if (this.sites.isReplaced(this.#topology?.epoch)) this.#topology = undefined;
    if (this.sites.isReplaced(reported?.epoch)) return;
    const known = this.#topology;
    if (known && reported && known.epoch !== reported.epoch && !this.seeds.includes(node)) {
      // Another cluster has taken over a member's address. Only a seed can announce a restore.
      this.#health.delete(node);
      this.failed(node);
      return this.#mark(node, false);
    }
    this.#mark(node, true, reported?.nodeId);
    if (!reported) return;
    let newest = reported;
    if (known?.epoch === reported.epoch) {
      if (known.term > reported.term) return;
      if (known.term === reported.term) {
        // A term has one leader, which not every member knows yet.
        const leaderId = known.leaderId ?? reported.leaderId;
        newest = { ...(known.appliedIndex > reported.appliedIndex ? known : reported), leaderId };
      }
    }
    this.#topology = newest;
    this.#topologyAt = performance.now();
  }

  /**
   * Returns true, and switches to the leader, if probes after `since` show that a request is waiting for the wrong
   * node. `term` is the term that was known when the request was sent to `node`.
   */
  failOver(node: string, term: number, since: number): boolean {
    if (!this.sites.allows(node)) return true;
    const topology = this.#topology;
    if (topology?.leaderId === undefined || this.#topologyAt < since) return false;
    const leader = topology.members.get(topology.leaderId);
    if (leader === undefined || leader === node) return false;
    const hasChanged = term > 0 && topology.term > term;
    // `node` may be a second address of the leader.
    const isLeader = this.#health.get(node)?.nodeId === topology.leaderId;
    const hasRoute = this.#isUp(leader) || this.#seedOf(leader) !== undefined;
    if (!hasChanged && (isLeader || !hasRoute)) return false;
    this.#follow(leader, undefined);
    return true;
  }

  #known(): string[] {
    return [...new Set([...this.seeds, ...(this.#topology?.members.values() ?? [])])];
  }

  #isUp(node: string): boolean {
    return this.#health.get(node)?.isUp === true && this.sites.allows(node);
  }

  #isUsable(node: string): boolean {
    if (!this.sites.allows(node)) return false;
    return this.#isUp(node) || (this.seeds.includes(node) && !this.isCoolingDown(node) && !this.#mismatched.has(node));
  }

  /** A reachable seed at which the member that advertises `advertised` has responded. */
  #seedOf(advertised: string): string | undefined {
    return this.seeds.find((seed) => {
      const nodeId = this.#health.get(seed)?.nodeId;
      return this.#isUp(seed) && nodeId !== undefined && this.#topology?.members.get(nodeId) === advertised;
    });
  }

  #follow(leader: string, via: string | undefined): void {
    this.#forwards = !this.#isUsable(leader);
    this.#preferred = this.#forwards ? (this.#seedOf(leader) ?? via) : leader;
  }

  #mark(node: string, isUp: boolean, nodeId = this.#health.get(node)?.nodeId): void {
    this.hasConnected ||= isUp;
    if (isUp) this.#mismatched.delete(node);
    this.#health.set(node, { isUp, at: performance.now(), nodeId });
  }
}
