// The client, and its methods that have logic of their own. It inherits the rest from the generated methods.ts.
import { platform } from "#platform";
import type { ListQuery } from "./base-client.js";
import { type Outcomes, outcomesOf } from "./batch.js";
import { buildPath } from "./encoding.js";
import { InvalidArgumentError } from "./errors.js";
import { Feed, type FeedOptions, type FeedQuery } from "./feed.js";
import type * as api from "./generated.js";
import { newHoldId, newOrderId, newRefundId } from "./ids.js";
import { Methods } from "./methods.js";
import {
  type CallOptions,
  type ClientOptions,
  type ReadOptions,
  type WriteOptions,
  optionsFromEnv,
} from "./options.js";
import type { Paginated } from "./pages.js";
import { type Snapshot, type SnapshotQuery, openSnapshot } from "./snapshot.js";
import { Scope, sleep } from "./timing.js";
import { type WithHoldOptions, withHold } from "./with-hold.js";

/** The interval at which `awaitStocktake` polls. */
const POLL_MS = 250;

export interface AwaitStocktakeOptions extends CallOptions {
  /** Returns after about this long even if the stocktake is still `POSTING`. The default is no limit. */
  maxWaitMs?: number | undefined;
}

/** The item that a barcode belongs to. One scan stands for `qty` of its units. */
export interface CodeMatch {
  item: api.CatalogItem;
  qty: number;
  /** Present if the code is a GS1 label with a lot or a date. It has a `status` if that lot must not be sold. */
  label?: api.LabelLot;
}

/** A client for one cluster. Create one and share it: it keeps the connections and knows the leader. */
export class Client extends Methods {
  /**
   * Creates a client from `HOLDFAST_ENDPOINTS`, `HOLDFAST_CA`, and `HOLDFAST_API_KEY` or else `HOLDFAST_API_KEY_FILE`.
   * `overrides` take precedence.
   */
  static fromEnv(
    overrides: Partial<ClientOptions> = {},
    env: Record<string, string | undefined> = platform.env(),
  ): Client {
    return new Client(optionsFromEnv(overrides, env));
  }

  /**
   * Holds stock while `block` runs, and returns the block's result. If the block throws, the hold is released and the
   * block's error is rethrown. Otherwise the hold is confirmed, unless the block has confirmed it or handed it to an
   * order. If its goods are gone, or it has expired or was released, nothing is sold or stays reserved, and that refusal
   * is thrown.
   */
  withHold<Result>(
    request: api.NewHold,
    block: (hold: api.Hold) => Result | PromiseLike<Result>,
    options: WithHoldOptions = {},
  ): Promise<Result> {
    return withHold(this, this.cluster.coalescer, request, block, options);
  }

  /** Places an order for `lines`, or for the cart `fromHoldId`. A second checkout of one cart returns the same order. */
  placeOrder(body: api.PlaceOrder, options?: WriteOptions): Promise<api.Order> {
    // The cluster derives the order's id from its cart.
    const ids = body.fromHoldId == null ? { orderId: newOrderId, holdId: newHoldId } : { orderId: () => undefined };
    return this.write("POST /orders", { body }, ids, options);
  }

  /** Cancels all open units, or only the given lines. After payment, a refund is due unless `refund` is false. */
  cancelOrder(orderId: string, body: api.CancelOrder = {}, options?: WriteOptions): Promise<api.Order> {
    return this.write(
      "POST /orders/{orderId}/cancel",
      { path: { orderId }, body },
      // An ended order refuses a new refund id, so generating one would make a repeated cancellation fail.
      body.lines == null ? "inherent" : { refundId: newRefundId },
      options,
    );
  }

  /** Applies up to 10,000 commands, each of which succeeds or fails on its own. The outcomes are in their order. */
  async batch<Commands extends readonly api.BatchCommand[]>(
    commands: readonly [...Commands],
    options?: WriteOptions,
  ): Promise<Outcomes<Commands>> {
    const result = await this.write("POST /batch", { body: { commands: [...commands] } }, "key", options);
    return outcomesOf(result) as Outcomes<Commands>;
  }

  /** Applies all commands, or throws `BatchAbortedError` and applies none. */
  async batchAtomic<Commands extends readonly api.BatchCommand[]>(
    commands: readonly [...Commands],
    options?: WriteOptions,
  ): Promise<Outcomes<Commands, never>> {
    const result = await this.write("POST /batch", { body: { atomic: true, commands: [...commands] } }, "key", options);
    return outcomesOf(result) as Outcomes<Commands, never>;
  }

  /** Streams the rows of one store, or of all, as of one sequence number. */
  async snapshot(query: SnapshotQuery = {}, options: ReadOptions = {}): Promise<Snapshot<api.Row>> {
    const path = buildPath("/snapshot", {}, { ...query, consistency: options.consistency });
    return openSnapshot(this.cluster, "row", path, options);
  }

  /** Streams the open holds as of one sequence number, each with the lines that still reserve stock. */
  async openHolds(query: SnapshotQuery = {}, options: ReadOptions = {}): Promise<Snapshot<api.Hold>> {
    const path = buildPath("/snapshot", {}, { ...query, of: "holds", consistency: options.consistency });
    return openSnapshot(this.cluster, "hold", path, options);
  }

  /** Follows the change feed through node failures. It throws `CursorError` if it cannot continue without a gap. */
  subscribe(query: FeedQuery = {}, options: FeedOptions = {}): Feed {
    return new Feed(this.cluster, query, options);
  }

  /** The enrolments that are not redeemed, including expired ones. */
  async enrolments(options?: ReadOptions): Promise<api.Enrolment[]> {
    return (await this.read("GET /enrolments", {}, options)).enrolments;
  }

  /** A row's balances as they were right after the ledger record `atSeq`. */
  rowAt(storeId: string, itemId: string, atSeq: number, options?: ReadOptions): Promise<api.RowAt> {
    const args = { path: { storeId, itemId }, query: { atSeq } };
    return this.read("GET /inventory/{storeId}/items/{itemId}", args, options) as Promise<api.RowAt>;
  }

  /** Looks up a scanned barcode. Returns undefined if no item has it, or it lacks a weighed item's weight. */
  async itemWithCode(code: string, options?: ReadOptions): Promise<CodeMatch | undefined> {
    // An absent parameter would list the whole catalog, and its first entry would pass for the match.
    if (typeof code !== "string") throw new InvalidArgumentError(`code must be a string, got ${typeof code}`);
    const { items, codeQty, weightRequired, label } = await this.read("GET /catalog", { query: { code } }, options);
    if (weightRequired === true) return undefined;
    return items[0] && { item: items[0], qty: codeQty ?? 1, ...(label && { label }) };
  }

  /** Catalog entries, in the order in which they were first put. `q` searches their names. `storeId` lists a store's. */
  catalog(query: ListQuery<"GET /catalog"> = {}, options?: ReadOptions): Paginated<api.CatalogItem, api.CatalogPage> {
    // An empty search box matches everything, but the cluster refuses an empty `q` or `contains`.
    const q = query.q === "" ? undefined : query.q;
    const contains = query.contains === "" ? undefined : query.contains;
    return this.list("GET /catalog", { query: { ...query, q, contains } }, (page) => page.items, options);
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
}
