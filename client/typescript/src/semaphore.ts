// Limits the requests in flight. Each needs its own connection, and the TLS handshakes of a large burst would
// otherwise delay each other until all of them time out, again on every retry.
import type { Signal } from "./platform/types.js";
import { Scope } from "./timing.js";

export class Semaphore {
  /** In order of arrival. */
  readonly #waiters = new Set<() => void>();
  #free: number;

  constructor(permits: number) {
    this.#free = permits;
  }

  /** Resolves to false, without a permit, if `signal` aborts or `timeoutMs` passes first. */
  async acquire(signal: Signal, timeoutMs: number): Promise<boolean> {
    if (signal.aborted) return false;
    if (this.#free > 0) {
      this.#free--;
      return true;
    }
    const scope = new Scope(signal).setTimeout(timeoutMs, "timed out");
    const isAcquired = await new Promise<boolean>((resolve) => {
      const grant = (): void => resolve(true);
      this.#waiters.add(grant);
      scope.signal.addEventListener("abort", () => {
        this.#waiters.delete(grant);
        resolve(false);
      });
    });
    scope.dispose();
    return isAcquired;
  }

  release(): void {
    const [grant] = this.#waiters;
    if (grant) {
      this.#waiters.delete(grant);
      grant();
    } else {
      this.#free++;
    }
  }
}
