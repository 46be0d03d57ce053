// The typed methods for holds, orders, batches, the ledger, webhooks and devices. Each write declares what makes it safe
// to retry.
import { platform } from "#platform";
import { type ListQuery, keyUnless } from "./base-client.js";
import { type Outcomes, outcomesOf } from "./batch.js";
import { buildPath } from "./encoding.js";
import { Feed, type FeedOptions, type FeedQuery } from "./feed.js";
import type * as api from "./generated.js";
import { newDeadLetterId, newHoldId, newOrderId, newRefundId, newSubscriptionId } from "./ids.js";
import {
  type CallOptions,
  type ClientOptions,
  type ReadOptions,
  type WriteOptions,
  optionsFromEnv,
} from "./options.js";
import type { Paginated } from "./pages.js";
import { type Snapshot, type SnapshotQuery, openSnapshot } from "./snapshot.js";
import { StocktakeClient } from "./stocktake-client.js";
import { type WithHoldOptions, withHold } from "./with-hold.js";

/** A dead letter may have 256 KiB. */
const DEAD_LETTER_PAGE_SIZE = 20;

/** A client for one cluster. Create one and share it: it keeps the connections and knows the leader. */
export class Client extends StocktakeClient {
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

  // Holds and blocks

  /** Creates a hold on one row. */
  reserve(storeId: string, itemId: string, body: api.Reserve, options?: WriteOptions): Promise<api.Hold> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/reserve",
      { path: { storeId, itemId }, body },
      { holdId: newHoldId },
      options,
    );
  }

  /** Creates a hold on all its lines or on none. A line names a store or a group. */
  hold(body: api.NewHold, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /holds", { body }, { holdId: newHoldId }, options);
  }

  /**
   * Holds stock while `block` runs, and returns the block's result. If the block throws, the hold is released and the
   * block's error is rethrown. Otherwise the hold is confirmed, unless the block has confirmed it or handed it to an
   * order. If it has expired or was released, nothing was sold, and that refusal is thrown.
   */
  withHold<Result>(
    request: api.NewHold,
    block: (hold: api.Hold) => Result | PromiseLike<Result>,
    options: WithHoldOptions = {},
  ): Promise<Result> {
    return withHold(this, request, block, options);
  }

  /** Reads a hold or a block. */
  getHold(holdId: string, options?: ReadOptions): Promise<api.Hold> {
    return this.read("GET /holds/{holdId}", { path: { holdId } }, options);
  }

  /** Holds and blocks. Without a `status`, only open ones. */
  holds(query: ListQuery<"GET /holds"> = {}, options?: ReadOptions): Paginated<api.Hold, api.HoldList> {
    return this.list("GET /holds", { query }, (page) => page.holds, options);
  }

  /** Sells a whole hold, or only the given lines. */
  confirm(holdId: string, body: api.ConfirmHold = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write(
      "POST /holds/{holdId}/confirm",
      { path: { holdId }, body },
      keyUnless(body.lines == null),
      options,
    );
  }

  /** Releases a whole hold, or only the given lines. */
  release(holdId: string, body: api.ReleaseHold = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write(
      "POST /holds/{holdId}/release",
      { path: { holdId }, body },
      keyUnless(body.lines == null),
      options,
    );
  }

  /** Sells a whole hold, or `qty` units of its line on this row. */
  confirmLine(storeId: string, itemId: string, body: api.Confirm, options?: WriteOptions): Promise<api.Hold> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/confirm",
      { path: { storeId, itemId }, body },
      keyUnless(body.qty == null),
      options,
    );
  }

  /** Releases a whole hold, or `qty` units of its line on this row. */
  releaseLine(storeId: string, itemId: string, body: api.Release, options?: WriteOptions): Promise<api.Hold> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/release",
      { path: { storeId, itemId }, body },
      keyUnless(body.qty == null),
      options,
    );
  }

  /** Moves a hold's deadline to `ttlSeconds` from now, unless it is later already. */
  extend(holdId: string, ttlSeconds: number, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /holds/{holdId}/extend", { path: { holdId }, body: { ttlSeconds } }, "key", options);
  }

  /** Replaces the lines of an open hold, all or nothing. With no lines, it stays open and reserves nothing. */
  replaceHoldLines(holdId: string, body: api.NewHoldLines, options?: WriteOptions): Promise<api.Hold> {
    return this.write("PUT /holds/{holdId}/lines", { path: { holdId }, body }, "key", options);
  }

  /** Takes units off sale until they are released or written off. */
  block(body: api.NewBlock, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /blocks", { body }, { holdId: newHoldId }, options);
  }

  /** Puts a whole block back on sale, or only the given lines. */
  releaseBlock(holdId: string, body: api.EndBlock = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write(
      "POST /blocks/{holdId}/release",
      { path: { holdId }, body },
      keyUnless(body.lines == null),
      options,
    );
  }

  /** Removes a whole block from the on-hand quantity, or only the given lines. */
  writeOff(holdId: string, body: api.EndBlock = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write(
      "POST /blocks/{holdId}/write-off",
      { path: { holdId }, body },
      keyUnless(body.lines == null),
      options,
    );
  }

  // Orders

  /** Places an order for `lines`, or for the cart `fromHoldId`. */
  placeOrder(body: api.PlaceOrder, options?: WriteOptions): Promise<api.Order> {
    const ids = { orderId: newOrderId, ...(body.fromHoldId == null && { holdId: newHoldId }) };
    return this.write("POST /orders", { body }, ids, options);
  }

  getOrder(orderId: string, options?: ReadOptions): Promise<api.Order> {
    return this.read("GET /orders/{orderId}", { path: { orderId } }, options);
  }

  /** Orders, oldest first. */
  orders(query: ListQuery<"GET /orders"> = {}, options?: ReadOptions): Paginated<api.Order, api.OrderPage> {
    return this.list("GET /orders", { query }, (page) => page.orders, options);
  }

  /** The orders that compete for an oversold row, oldest first. Each page has the row's `shortBy`. */
  ordersAtRisk(
    storeId: string,
    itemId: string,
    query: ListQuery<"GET /inventory/{storeId}/items/{itemId}/orders-at-risk"> = {},
    options?: ReadOptions,
  ): Paginated<api.Order, api.OrdersAtRisk> {
    return this.list(
      "GET /inventory/{storeId}/items/{itemId}/orders-at-risk",
      { path: { storeId, itemId }, query },
      (page) => page.orders,
      options,
    );
  }

  /**
   * Replaces an unpaid order's lines, or moves the open units of a paid or committed deferred order to other stores.
   * With an `editId`, it may also substitute, add or remove open units, and make a refund due.
   */
  replaceOrderLines(orderId: string, body: api.ReplaceOrderLines, options?: WriteOptions): Promise<api.Order> {
    return this.write("PUT /orders/{orderId}/lines", { path: { orderId }, body }, { holdId: newHoldId }, options);
  }

  /** Moves an unpaid order's deadline to `ttlSeconds` from now, unless it is later already. */
  extendOrder(orderId: string, ttlSeconds: number, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/extend", { path: { orderId }, body: { ttlSeconds } }, "key", options);
  }

  /** Reports a payment's result. Check its status in the response: `REFUND_DUE` means that nothing was sold for it. */
  payOrder(orderId: string, body: api.PayOrder, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/payment", { path: { orderId }, body }, "inherent", options);
  }

  /** Commits a deferred order without a payment, as for cash on delivery. It no longer expires. */
  commitOrder(orderId: string, body: api.CommitOrder = {}, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/commit", { path: { orderId }, body }, "key", options);
  }

  /** Moves the lines of an order that allows it off oversold rows, as the order service does by itself. */
  rerouteOrder(orderId: string, body: api.RerouteOrder = {}, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/reroute", { path: { orderId }, body }, "key", options);
  }

  /** Records that all open units are set aside, or sets the picked total of each given line. No balance changes. */
  pickOrder(orderId: string, body: api.OrderPicks = {}, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/picks", { path: { orderId }, body }, "key", options);
  }

  /** Records that all open units of a paid or committed order have left their stores, or only the given lines. */
  fulfilOrder(orderId: string, body: api.NewFulfillment, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/fulfillments", { path: { orderId }, body }, "inherent", options);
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

  /** Records that a refund that was due has been paid. */
  refundOrder(orderId: string, body: api.RefundOrder, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/refund", { path: { orderId }, body }, "inherent", options);
  }

  /** Takes back units that have left with an order. */
  returnOrder(orderId: string, body: api.NewReturn, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/returns", { path: { orderId }, body }, "inherent", options);
  }

  // Batches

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

  // The ledger

  /** Ledger records, oldest first, up to the ledger's current end. */
  movements(
    query: ListQuery<"GET /movements"> = {},
    options?: ReadOptions,
  ): Paginated<api.LedgerRecord, api.MovementPage> {
    return this.list("GET /movements", { query }, (page) => page.movements, options);
  }

  /** A row's movements, newest first. */
  history(
    storeId: string,
    itemId: string,
    query: ListQuery<"GET /inventory/{storeId}/items/{itemId}/movements"> = {},
    options?: ReadOptions,
  ): Paginated<api.LedgerRecord, api.MovementPage> {
    return this.list(
      "GET /inventory/{storeId}/items/{itemId}/movements",
      { path: { storeId, itemId }, query },
      (page) => page.movements,
      options,
      { positionName: "before" },
    );
  }

  /**
   * Says that the movement `seq` never happened, and reopens its order, transfer or block. The `seq` of a fulfillment or
   * a return reverses all of its movements. Returns the row of the last one.
   */
  reverseMovement(seq: number, body: api.NewReversal, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /movements/{seq}/reverse", { path: { seq }, body }, "key", options);
  }

  /** Reports promises, counts and losses by store and day. Repeat the call until the report is `complete`. */
  report(query: { storeId?: string; from?: string; to?: string } = {}, options?: ReadOptions): Promise<api.Report> {
    return this.read("GET /report", { query }, options);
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

  // Webhook subscriptions and dead letters

  /** Subscribes a URL to a store's movements, or rotates the secret of an existing subscription. */
  addSubscription(body: api.NewSubscription, options?: WriteOptions): Promise<api.SubscriptionRef> {
    return this.write("POST /subscriptions", { body }, { subscriptionId: newSubscriptionId }, options);
  }

  /** With `secrets: "1"`, the subscription includes its signing secrets. */
  getSubscription(
    subscriptionId: string,
    query: { secrets?: "0" | "1" } = {},
    options?: ReadOptions,
  ): Promise<api.Subscription> {
    return this.read("GET /subscriptions/{subscriptionId}", { path: { subscriptionId }, query }, options);
  }

  subscriptions(
    query: ListQuery<"GET /subscriptions"> = {},
    options?: ReadOptions,
  ): Paginated<api.Subscription, api.SubscriptionPage> {
    return this.list("GET /subscriptions", { query }, (page) => page.subscriptions, options);
  }

  removeSubscription(subscriptionId: string, options?: WriteOptions): Promise<api.SubscriptionRef> {
    return this.write("DELETE /subscriptions/{subscriptionId}", { path: { subscriptionId } }, "key", options);
  }

  /** Stores a message that could not be delivered or applied. */
  keepDeadLetter(body: api.NewDeadLetter, options?: WriteOptions): Promise<api.DeadLetterRef> {
    return this.write("POST /dead-letters", { body }, { deadLetterId: newDeadLetterId }, options);
  }

  getDeadLetter(deadLetterId: string, options?: ReadOptions): Promise<api.DeadLetter> {
    return this.read("GET /dead-letters/{deadLetterId}", { path: { deadLetterId } }, options);
  }

  /** Dead letters, oldest first. */
  deadLetters(
    query: ListQuery<"GET /dead-letters"> = {},
    options?: ReadOptions,
  ): Paginated<api.DeadLetter, api.DeadLetterPage> {
    return this.list("GET /dead-letters", { query }, (page) => page.deadLetters, options, {
      pageSize: DEAD_LETTER_PAGE_SIZE,
    });
  }

  /** Marks a dead letter for replay by the sync service. */
  requeueDeadLetter(deadLetterId: string, options?: WriteOptions): Promise<api.DeadLetterRef> {
    return this.write("POST /dead-letters/{deadLetterId}/requeue", { path: { deadLetterId } }, "key", options);
  }

  removeDeadLetter(deadLetterId: string, options?: WriteOptions): Promise<api.DeadLetterRef> {
    return this.write("DELETE /dead-letters/{deadLetterId}", { path: { deadLetterId } }, "key", options);
  }

  // Devices and keys

  /** Returns a code that one device can redeem within 15 minutes. It replaces an unredeemed one of that name. */
  createEnrolment(body: api.NewEnrolment, options?: CallOptions): Promise<api.EnrolmentCode> {
    // The cluster keeps only the code's hash, so a retry must create a code and not replay the response.
    return this.write("POST /enrolments", { body }, "inherent", options);
  }

  /** The enrolments that are not redeemed, including expired ones. */
  async enrolments(options?: ReadOptions): Promise<api.Enrolment[]> {
    return (await this.read("GET /enrolments", {}, options)).enrolments;
  }

  /**
   * Makes `secret` an API key with the `stock` role in the code's store. It needs no credentials. Get the secret from
   * `newDeviceSecret`, and store it first. The same pair can be sent again.
   */
  redeemEnrolment(code: string, secret: string, options?: CallOptions): Promise<api.EnrolledDevice> {
    return this.write("POST /enrolments/redeem", { body: { code, secret } }, "inherent", options);
  }

  /** Revokes an enrolment, an enrolled device or any other API key. */
  revokeKey(name: string, options?: WriteOptions): Promise<api.MadeApiKey> {
    return this.write("DELETE /keys/{name}", { path: { name } }, "key", options);
  }

  /** The name, roles and stores that the cluster grants to this client's key. */
  whoAmI(options?: CallOptions): Promise<api.WhoAmI> {
    return this.read("GET /whoami", {}, options);
  }
}
