/** A checkout that is stuck before its reservation delays the next one by at most this long. */
const MAX_TURN_MS = 10_000;

/**
 * Lets this process's checkouts of an item proceed to their reservations one at a time. Medusa fails a checkout that
 * waits 5 s for the item's lock, so a rush would otherwise refuse shoppers whose stock is already held.
 */
export class CheckoutQueue {
  private readonly lastTurnByItem = new Map<string, Promise<void>>();
  private readonly endTurnByRun = new Map<string, () => void>();

  /** Waits for earlier checkouts of these items. It joins all their queues at once, which rules out a deadlock. */
  async enter(run: string, itemIds: string[], maxWaitMs: number): Promise<void> {
    this.leave(run);
    const earlier = itemIds.flatMap((id) => this.lastTurnByItem.get(id) ?? []);
    const turn = new Promise<void>((resolve) => this.endTurnByRun.set(run, resolve));
    for (const id of itemIds) this.lastTurnByItem.set(id, turn);

    let timer: NodeJS.Timeout | undefined;
    await Promise.race([Promise.all(earlier), new Promise((resolve) => (timer = setTimeout(resolve, maxWaitMs)))]);
    clearTimeout(timer);

    timer = setTimeout(() => this.leave(run), MAX_TURN_MS).unref();
    void turn.then(() => {
      clearTimeout(timer);
      for (const id of itemIds) if (this.lastTurnByItem.get(id) === turn) this.lastTurnByItem.delete(id);
    });
  }

  leave(run: string): void {
    this.endTurnByRun.get(run)?.();
    this.endTurnByRun.delete(run);
  }
}
