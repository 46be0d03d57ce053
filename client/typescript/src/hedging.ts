// Hedged requests. Behind a load balancer, a client cannot tell which node has its request, so it cannot tell a paused
// node from a slow call. It sends copies while the first request stays open, and takes the first final response.
import type { Signal } from "./platform/types.js";
import type { Failure } from "./response.js";
import { Scope, Superseded } from "./timing.js";

/** At most one copy is sent in this interval. */
const TICK_MS = 100;

/** The ticks at which one more copy may be in flight. They are few, so that slow calls add little load. */
const HEDGE_TICKS = [3, 6, 10];

/** While one of three nodes is paused, each copy reaches it with a chance of 1/3. All twelve do in 2 of a million calls. */
const MAX_COPIES = 12;

/** A copy that overtakes another within this time suggests a paused node, and not an overloaded cluster. */
const PROMPT_RESPONSE_MS = 250;

/** For this long after such a response, a stalled call may send a copy at every tick from the second on. */
const SUSPICION_MS = 5_000;

export interface Copy {
  isFirst: boolean;
  newConnection: boolean;
  signal: Signal;
}

export interface Hedged<Outcome> {
  outcome: Outcome | Failure;
  /** Whether another copy was still in flight, or had ended with an unknown outcome. */
  isContested: boolean;
}

export interface RaceRules<Outcome> {
  /** Stretches the schedule. */
  slowdown?: number;
  /** Whether a refusal says nothing about the other copies. If the first request gets one, they are waited for. */
  isInconclusive?: (outcome: Outcome) => boolean;
}

export class Hedger {
  #suspectsUntil = -Infinity;
  /** How long the last copy took that overtook another. */
  #copyLatencyMs = 0;

  /**
   * Resolves with the first outcome that is not a failure, or else with the last failure, and aborts the other copies.
   * No copy starts after `timeoutMs`.
   */
  async race<Outcome extends { kind: string }>(
    send: (copy: Copy) => Promise<Outcome | Failure>,
    timeoutMs: number,
    signal: Signal,
    { slowdown = 1, isInconclusive }: RaceRules<Outcome> = {},
  ): Promise<Hedged<Outcome>> {
    const deadline = performance.now() + timeoutMs;
    const pending = new Set<Scope>();
    let timer: ReturnType<typeof setInterval> | undefined;
    let hasUnknown = false;
    let isDraining = false;
    let notBefore = 0;
    let lastStartedAt = 0;
    let ticks = 0;
    try {
      return await new Promise((resolve, reject) => {
        const start = async (isFirst: boolean, newConnection: boolean): Promise<void> => {
          const startedAt = performance.now();
          lastStartedAt = startedAt;
          const scope = new Scope(signal);
          pending.add(scope);
          let outcome = await send({ isFirst, newConnection, signal: scope.signal }).finally(() => scope.dispose());
          pending.delete(scope);
          const now = performance.now();
          if (isFailure(outcome) && outcome.problem?.code === "overloaded" && now < this.#suspectsUntil) {
            // A node that resumes sheds its backlog, while the others have room.
            outcome = { ...outcome, retryAfterMs: TICK_MS };
          }
          if (pending.size > 0) {
            if (isFailure(outcome)) {
              hasUnknown ||= outcome.kind === "unknown";
              notBefore = Math.max(notBefore, now + (outcome.retryAfterMs ?? 0));
              return;
            }
            if ((isFirst || isDraining) && isInconclusive?.(outcome)) {
              isDraining = true;
              return clearInterval(timer);
            }
            if (!isFirst) this.#copyLatencyMs = now - startedAt;
            if (!isFirst && now - startedAt < PROMPT_RESPONSE_MS) this.#suspectsUntil = now + SUSPICION_MS;
          }
          resolve({ outcome, isContested: hasUnknown || pending.size > 0 });
        };
        timer = setInterval(() => {
          ticks++;
          const now = performance.now();
          if (now < notBefore || now + TICK_MS > deadline) return;
          const suspects = now < this.#suspectsUntil;
          const isScheduled = pending.size <= HEDGE_TICKS.filter((at) => at <= ticks).length;
          // Copies that follow each other faster than a healthy node responds would only slow each other down.
          const isOverdue = now - lastStartedAt >= 2 * this.#copyLatencyMs;
          const isExtra = suspects && isOverdue && pending.size < Math.min(ticks, MAX_COPIES);
          // A few copies could all draw pooled connections to the paused node. For many, handshakes would cost too much.
          if (isScheduled || isExtra) start(false, !suspects).catch(reject);
        }, TICK_MS * slowdown);
        start(true, false).catch(reject);
      });
    } finally {
      clearInterval(timer);
      for (const scope of pending) scope.abort(new Superseded("another copy of the request got a response"));
    }
  }
}

function isFailure(outcome: { kind: string }): outcome is Failure {
  return outcome.kind === "unknown" || outcome.kind === "not-applied";
}
