// The typed methods for stocktakes. Each write declares what makes it safe to retry.
import type { ListQuery } from "./base-client.js";
import { InvalidArgumentError } from "./errors.js";
import type * as api from "./generated.js";
import { newStocktakeId } from "./ids.js";
import type { CallOptions, ReadOptions, WriteOptions } from "./options.js";
import type { Paginated } from "./pages.js";
import { StockClient } from "./stock-client.js";
import { Scope, sleep } from "./timing.js";

/** The interval at which `awaitStocktake` polls. */
const POLL_MS = 250;

export interface AwaitStocktakeOptions extends CallOptions {
  /** Returns after about this long even if the stocktake is still `POSTING`. The default is no limit. */
  maxWaitMs?: number | undefined;
}

export class StocktakeClient extends StockClient {
  /** Opens a stocktake of a whole store, or of its `itemIds` or `prefix`. */
  openStocktake(body: api.NewStocktake, options?: WriteOptions): Promise<api.Stocktake> {
    return this.write("POST /stocktakes", { body }, { stocktakeId: newStocktakeId }, options);
  }

  /** Adds 1 to 1,000 tallies, all or none. A tally replaces the one with its `tallyId`, unless its `revision` is lower. */
  addTallies(stocktakeId: string, tallies: readonly api.NewTally[], options?: WriteOptions): Promise<api.Stocktake> {
    // The key keeps a delayed copy from undoing a correction that has the same revision.
    return this.write(
      "POST /stocktakes/{stocktakeId}/tallies",
      { path: { stocktakeId }, body: tallies as api.NewTally[] },
      "key",
      options,
    );
  }

  /** A stocktake's status and totals, without its lines. */
  async getStocktake(stocktakeId: string, options?: ReadOptions): Promise<api.Stocktake> {
    const args = { path: { stocktakeId }, query: { limit: 1 } };
    const page: api.Stocktake & Partial<api.StocktakeReport> = await this.read(
      "GET /stocktakes/{stocktakeId}",
      args,
      options,
    );
    delete page.lines;
    delete page.next;
    return page;
  }

  /** A stocktake's counted items by id, then its uncounted rows. */
  stocktakeLines(
    stocktakeId: string,
    query: ListQuery<"GET /stocktakes/{stocktakeId}"> = {},
    options?: ReadOptions,
  ): Paginated<api.StocktakeLine, api.StocktakeReport> {
    return this.list("GET /stocktakes/{stocktakeId}", { path: { stocktakeId }, query }, (page) => page.lines, options);
  }

  /** Open and recently ended stocktakes. */
  stocktakes(
    query: ListQuery<"GET /stocktakes"> = {},
    options?: ReadOptions,
  ): Paginated<api.Stocktake, api.StocktakePage> {
    return this.list("GET /stocktakes", { query }, (page) => page.stocktakes, options);
  }

  /** Starts to book one count per item. A large stocktake is returned as `POSTING`: follow with `awaitStocktake`. */
  postStocktake(stocktakeId: string, body: api.StocktakePosting, options?: WriteOptions): Promise<api.Stocktake> {
    return this.write("POST /stocktakes/{stocktakeId}/post", { path: { stocktakeId }, body }, "inherent", options);
  }

  /** Waits until a stocktake is not `POSTING`. `timeoutMs` limits each poll, and the posting goes on if this call fails. */
  async awaitStocktake(stocktakeId: string, options: AwaitStocktakeOptions = {}): Promise<api.Stocktake> {
    const { maxWaitMs = Infinity, ...callOptions } = options;
    if (!(maxWaitMs >= 0)) throw new InvalidArgumentError(`maxWaitMs must be 0 or more, got ${maxWaitMs}`);
    const deadline = performance.now() + maxWaitMs;
    const scope = new Scope(this.cluster.closed, options.signal);
    try {
      for (;;) {
        const stocktake = await this.getStocktake(stocktakeId, callOptions);
        const remainingMs = deadline - performance.now();
        if (stocktake.status !== "POSTING" || remainingMs <= 0) return stocktake;
        // After an abort, the next read throws `AbortError`.
        await sleep(Math.ceil(Math.min(POLL_MS, remainingMs)), scope.signal);
      }
    } finally {
      scope.dispose();
    }
  }

  /** Discards an open stocktake. No balance changes. */
  cancelStocktake(stocktakeId: string, options?: WriteOptions): Promise<api.Stocktake> {
    return this.write("POST /stocktakes/{stocktakeId}/cancel", { path: { stocktakeId } }, "inherent", options);
  }
}
