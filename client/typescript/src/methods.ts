// @generated from client/codegen/methods.toml and the OpenAPI documents. Do not edit: run scripts/sdk-typescript generate.
import { BaseClient, type ListQuery, keyUnless } from "./base-client.js";
import type * as api from "./generated.js";
import * as ids from "./ids.js";
import type { CallOptions, ReadOptions, WriteOptions } from "./options.js";
import type { Paginated } from "./pages.js";

/** The methods that map to one route each. */
export class Methods extends BaseClient {
  /** Creates a stock row: one item in one store. */
  createSku(body: api.NewSku, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /admin/newSKU", { body }, "key", options);
  }

  /** Returns the balances of one item in one store. */
  row(storeId: string, itemId: string, options?: ReadOptions): Promise<api.Row> {
    return this.read("GET /inventory/{storeId}/items/{itemId}", { path: { storeId, itemId } }, options) as Promise<api.Row>;
  }

  /** Iterates over a store's rows in creation order. `prefix` applies to the item id. */
  rowsOfStore(storeId: string, query: ListQuery<"GET /inventory/{storeId}/items"> = {}, options?: ReadOptions): Paginated<api.Row, api.RowPage> {
    return this.list("GET /inventory/{storeId}/items", { path: { storeId }, query }, (page) => page.rows, options);
  }

  /** Iterates over an item's rows in all stores. */
  rowsOfItem(itemId: string, query: ListQuery<"GET /items/{itemId}"> = {}, options?: ReadOptions): Paginated<api.Row, api.RowPage> {
    return this.list("GET /items/{itemId}", { path: { itemId }, query }, (page) => page.rows, options);
  }

  /** Iterates by id over the caller's stores that have rows or a record. */
  stockedStores(query: ListQuery<"GET /inventory"> = {}, options?: ReadOptions): Paginated<api.StockedStore, api.StockedStorePage> {
    return this.list("GET /inventory", { query }, (page) => page.stores, options);
  }

  /** Iterates over the oversold rows in all of the caller's stores. */
  oversoldRows(query: ListQuery<"GET /oversold"> = {}, options?: ReadOptions): Paginated<api.Row, api.RowPage> {
    return this.list("GET /oversold", { query }, (page) => page.rows, options);
  }

  /** Adds `delta` to a row's available quantity. */
  adjust(storeId: string, itemId: string, body: api.Adjust, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/adjust", { path: { storeId, itemId }, body }, "key", options);
  }

  /** Records a physical stock count. */
  count(storeId: string, itemId: string, body: api.Count, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/count", { path: { storeId, itemId }, body }, keyUnless(body.eventId != null), options);
  }

  /** Records a sale that has already happened. It is never refused for lack of stock. */
  sale(storeId: string, itemId: string, body: api.Sale, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/sale", { path: { storeId, itemId }, body }, keyUnless(body.eventId != null), options);
  }

  /** Records a delivery or a return that has arrived. */
  receive(storeId: string, itemId: string, body: api.Receive, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/receive", { path: { storeId, itemId }, body }, keyUnless(body.eventId != null), options);
  }

  /**
   * Sets a row's safety stock, backorder limit, low-stock level, signal basis and ranking buffer. An absent field
   * stays unchanged.
   */
  setPolicy(storeId: string, itemId: string, body: api.Policy, options?: WriteOptions): Promise<api.Row> {
    return this.write("PUT /inventory/{storeId}/items/{itemId}/policy", { path: { storeId, itemId }, body }, "key", options);
  }

  /** Stops a row from accepting new holds. */
  retire(storeId: string, itemId: string, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/retire", { path: { storeId, itemId } }, "key", options);
  }

  /** Lets a retired row accept holds again. */
  reactivate(storeId: string, itemId: string, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/reactivate", { path: { storeId, itemId } }, "key", options);
  }

  /** Removes an empty row. */
  removeSku(storeId: string, itemId: string, options?: WriteOptions): Promise<api.Row> {
    return this.write("DELETE /inventory/{storeId}/items/{itemId}", { path: { storeId, itemId } }, "key", options);
  }

  /** Reads many items in many stores, all at one sequence number. */
  availability(body: api.AvailabilityQuery, options?: ReadOptions): Promise<api.Availability> {
    return this.read("POST /availability", { body }, options);
  }

  /** Creates or replaces a group, with its stores in order of preference. An absent `strategy` stays unchanged. */
  setGroup(groupId: string, storeIds: readonly string[], options?: WriteOptions & { ifVersion?: number | null | undefined; strategy?: "ORDERED" | "DEEPEST" | null | undefined }): Promise<api.Group> {
    return this.write("PUT /groups/{groupId}", { path: { groupId }, body: { storeIds: storeIds as string[], ...(options?.ifVersion != null && { ifVersion: options.ifVersion }), ...(options?.strategy != null && { strategy: options.strategy }) } }, "key", options);
  }

  /** Returns a group's stores in order of preference. */
  group(groupId: string, options?: ReadOptions): Promise<api.Group> {
    return this.read("GET /groups/{groupId}", { path: { groupId } }, options);
  }

  /** Iterates over all groups, ordered by id. */
  groups(query: ListQuery<"GET /groups"> = {}, options?: ReadOptions): Paginated<api.Group, api.GroupPage> {
    return this.list("GET /groups", { query }, (page) => page.groups, options, { pageSize: 100 });
  }

  /** Deletes a group. Holds and orders that were sourced from it keep their stores. */
  deleteGroup(groupId: string, options?: WriteOptions & { ifVersion?: number | null | undefined }): Promise<api.GroupRef> {
    return this.write("DELETE /groups/{groupId}", { path: { groupId }, query: { ...(options?.ifVersion != null && { ifVersion: options.ifVersion }) } }, "key", options);
  }

  /**
   * Creates or replaces an item's name, barcodes and components, which are removed if `body` leaves them out. An
   * absent `category`, `supplier`, `attributes` or `cost` stays unchanged, and null removes it.
   */
  putCatalogItem(itemId: string, body: api.CatalogEntry, options?: WriteOptions): Promise<api.CatalogItem> {
    return this.write("PUT /catalog/{itemId}", { path: { itemId }, body }, "key", options);
  }

  /** Returns an item's catalog entry. */
  catalogItem(itemId: string, options?: ReadOptions): Promise<api.CatalogItem> {
    return this.read("GET /catalog/{itemId}", { path: { itemId } }, options);
  }

  /** Returns the rules by which scale labels are read. */
  scaleLabels(options?: ReadOptions): Promise<api.ScaleLabels> {
    return this.read("GET /scale-labels", {}, options);
  }

  /** Replaces the rules by which scale labels are read. */
  setScaleLabels(body: api.NewScaleLabels, options?: WriteOptions): Promise<api.ScaleLabels> {
    return this.write("PUT /scale-labels", { body }, "key", options);
  }

  /**
   * Renames an item or merges it into another, and returns the target's entry. Calling it again resumes an
   * interrupted merge.
   */
  mergeItem(itemId: string, body: api.ItemMerge, options?: WriteOptions): Promise<api.CatalogItem> {
    return this.write("POST /catalog/{itemId}/merge", { path: { itemId }, body }, "key", options);
  }

  /** Returns the balances that merging an item into the item `into` would leave in each store. */
  mergePreview(itemId: string, query: { into: string }, options?: ReadOptions): Promise<api.MergePreview> {
    return this.read("GET /catalog/{itemId}/merge-preview", { path: { itemId }, query }, options);
  }

  /**
   * Changes the fields of an item's catalog entry that `body` names, and creates the entry if there is none. Null
   * removes a field, and `addCodes` keeps the other barcodes.
   */
  patchCatalogItem(itemId: string, body: api.CatalogPatch, options?: WriteOptions): Promise<api.CatalogItem> {
    return this.write("PATCH /catalog/{itemId}", { path: { itemId }, body }, "key", options);
  }

  /**
   * Deletes an item's catalog entry, and keeps its rows. With `correction`, late events do not use the entry
   * either.
   */
  deleteCatalogItem(itemId: string, options?: WriteOptions & { correction?: boolean | null | undefined; ifVersion?: number | null | undefined }): Promise<api.CatalogItemRef> {
    return this.write("DELETE /catalog/{itemId}", { path: { itemId }, query: { ...(options?.correction != null && { correction: options.correction }), ...(options?.ifVersion != null && { ifVersion: options.ifVersion }) } }, "key", options);
  }

  /** Returns the catalog's categories, each with its number of items. */
  categories(options?: ReadOptions): Promise<api.CategoryList> {
    return this.read("GET /categories", {}, options);
  }

  /** Gives an item a start time and a limit per owner. It replaces both, and keeps the owners' counts. */
  setLaunch(itemId: string, body: api.NewLaunch, options?: WriteOptions): Promise<api.CatalogItem> {
    return this.write("PUT /catalog/{itemId}/launch", { path: { itemId }, body }, "key", options);
  }

  /** Returns an item's launch and its number of owners, and with `owner` that owner's units. */
  launch(itemId: string, query: { owner?: string } = {}, options?: ReadOptions): Promise<api.LaunchStatus> {
    return this.read("GET /catalog/{itemId}/launch", { path: { itemId }, query }, options);
  }

  /** Ends an item's launch, and discards the owners' counts. */
  endLaunch(itemId: string, options?: WriteOptions & { ifVersion?: number | null | undefined }): Promise<api.CatalogItem> {
    return this.write("DELETE /catalog/{itemId}/launch", { path: { itemId }, query: { ...(options?.ifVersion != null && { ifVersion: options.ifVersion }) } }, "key", options);
  }

  /** Stops the sale of an item and its kits in every store, including units that arrive later. */
  stopSale(itemId: string, body: api.NewStopSale, options?: WriteOptions): Promise<api.CatalogItem> {
    return this.write("PUT /catalog/{itemId}/stop-sale", { path: { itemId }, body }, "key", options);
  }

  /** Ends an item's stop-sale. */
  resumeSale(itemId: string, options?: WriteOptions & { ifVersion?: number | null | undefined }): Promise<api.CatalogItem> {
    return this.write("DELETE /catalog/{itemId}/stop-sale", { path: { itemId }, query: { ...(options?.ifVersion != null && { ifVersion: options.ifVersion }) } }, "key", options);
  }

  /** Returns the stopped items with their aliases and kits, and the caller's stores that are not open. */
  offSale(options?: ReadOptions): Promise<api.OffSale> {
    return this.read("GET /off-sale", {}, options);
  }

  /**
   * Iterates over an item's open orders, or with the `stage` `SHIPPED` over those whose units have left. An order
   * that left in parts can be on several pages.
   */
  itemOrders(itemId: string, query: ListQuery<"GET /catalog/{itemId}/orders"> = {}, options?: ReadOptions): Paginated<api.ItemOrder, api.ItemOrderPage> {
    return this.list("GET /catalog/{itemId}/orders", { path: { itemId }, query }, (page) => page.orders, options);
  }

  /** Returns the lots that a store may have, each with its likely and its largest possible quantity. */
  storeLots(storeId: string, query: { itemId?: string; expiresBy?: string } = {}, options?: ReadOptions): Promise<api.LotPage> {
    return this.read("GET /stores/{storeId}/lots", { path: { storeId }, query }, options);
  }

  /** Iterates over the lots of all stores, by store and date. */
  lots(query: ListQuery<"GET /lots"> = {}, options?: ReadOptions): Paginated<api.StoreLot, api.LotPage> {
    return this.list("GET /lots", { query }, (page) => page.lots, options);
  }

  /** Returns the rows whose dates a store should check today, and its blocked lots. */
  dateList(storeId: string, query: { limit?: number } = {}, options?: ReadOptions): Promise<api.DateList> {
    return this.read("GET /stores/{storeId}/date-list", { path: { storeId }, query }, options);
  }

  /** Returns where a lot came in and went. `itemOrders()` with its `lot` lists the orders that may have had it. */
  lotTrace(itemId: string, lot: string, options?: ReadOptions): Promise<api.LotTrace> {
    return this.read("GET /catalog/{itemId}/lots/{lot}", { path: { itemId, lot } }, options);
  }

  /** Blocks what may be left of a lot in every store, and what arrives later. */
  stopLotSale(itemId: string, lot: string, body: api.NewLotStopSale, options?: WriteOptions): Promise<api.StoppedLots> {
    return this.write("PUT /catalog/{itemId}/lots/{lot}/stop-sale", { path: { itemId, lot }, body }, "key", options);
  }

  /** Ends the recall of a lot, and releases its open blocks. */
  resumeLotSale(itemId: string, lot: string, options?: WriteOptions): Promise<api.StoppedLots> {
    return this.write("DELETE /catalog/{itemId}/lots/{lot}/stop-sale", { path: { itemId, lot } }, "key", options);
  }

  /**
   * Reserves all lines or none. A line names a store or a group. The hold gets the cluster's default deadline,
   * unless it has `ttlSeconds` or `expires` is false.
   */
  hold(body: api.NewHold, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /holds", { body }, { holdId: ids.newHoldId }, options);
  }

  /** Creates a hold with one line. */
  reserve(storeId: string, itemId: string, body: api.Reserve, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/reserve", { path: { storeId, itemId }, body }, { holdId: ids.newHoldId }, options);
  }

  /** Returns a hold or a block, open or ended. */
  getHold(holdId: string, options?: ReadOptions): Promise<api.Hold> {
    return this.read("GET /holds/{holdId}", { path: { holdId } }, options);
  }

  /** Iterates over holds and blocks. Without `status`, it lists the open ones by deadline. */
  holds(query: ListQuery<"GET /holds"> = {}, options?: ReadOptions): Paginated<api.Hold, api.HoldList> {
    return this.list("GET /holds", { query }, (page) => page.holds, options);
  }

  /**
   * Sells a whole hold, or only the given lines. It is refused if the goods are gone, unless it has `occurredAt` or
   * `force`.
   */
  confirm(holdId: string, body: api.ConfirmHold = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /holds/{holdId}/confirm", { path: { holdId }, body }, keyUnless(body.lines == null), options);
  }

  /** Puts the whole hold back on sale, or only `lines`. */
  release(holdId: string, body: api.ReleaseHold = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /holds/{holdId}/release", { path: { holdId }, body }, keyUnless(body.lines == null), options);
  }

  /** Sells a whole hold, or `qty` units of its line on this row. */
  confirmLine(storeId: string, itemId: string, body: api.Confirm, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/confirm", { path: { storeId, itemId }, body }, keyUnless(body.qty == null), options);
  }

  /** Releases a whole hold, or `qty` units of its line on this row. */
  releaseLine(storeId: string, itemId: string, body: api.Release, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/release", { path: { storeId, itemId }, body }, keyUnless(body.qty == null), options);
  }

  /** Moves a hold's deadline to `ttlSeconds` from now, unless it is later already. */
  extend(holdId: string, ttlSeconds: number, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /holds/{holdId}/extend", { path: { holdId }, body: { ttlSeconds } }, "key", options);
  }

  /**
   * Replaces the lines of an open hold, all or nothing. The hold keeps its id and deadline. With no lines, it stays
   * open and reserves nothing.
   */
  replaceHoldLines(holdId: string, body: api.NewHoldLines, options?: WriteOptions): Promise<api.Hold> {
    return this.write("PUT /holds/{holdId}/lines", { path: { holdId }, body }, "key", options);
  }

  /** Takes units off sale until they are released or written off. */
  block(body: api.NewBlock, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /blocks", { body }, { holdId: ids.newHoldId }, options);
  }

  /** Puts a whole block back on sale, or only the given lines. */
  releaseBlock(holdId: string, body: api.EndBlock = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /blocks/{holdId}/release", { path: { holdId }, body }, keyUnless(body.lines == null), options);
  }

  /** Removes a whole block from the on-hand quantity, or only the given lines. */
  writeOff(holdId: string, body: api.EndBlock = {}, options?: WriteOptions): Promise<api.Hold> {
    return this.write("POST /blocks/{holdId}/write-off", { path: { holdId }, body }, keyUnless(body.lines == null), options);
  }

  /** Returns an order with its lines, payments, fulfillments, refunds and returns. */
  getOrder(orderId: string, options?: ReadOptions): Promise<api.Order> {
    return this.read("GET /orders/{orderId}", { path: { orderId } }, options);
  }

  /**
   * Iterates over the matching orders, oldest first by default. `contains`, `order`, `since` and `until` also find
   * archived ones.
   */
  orders(query: ListQuery<"GET /orders"> = {}, options?: ReadOptions): Paginated<api.Order, api.OrderPage> {
    return this.list("GET /orders", { query }, (page) => page.orders, options);
  }

  /**
   * Iterates over the orders that reserve units on an oversold row, oldest first. Each page has the row's
   * `shortBy`.
   */
  ordersAtRisk(storeId: string, itemId: string, query: ListQuery<"GET /inventory/{storeId}/items/{itemId}/orders-at-risk"> = {}, options?: ReadOptions): Paginated<api.Order, api.OrdersAtRisk> {
    return this.list("GET /inventory/{storeId}/items/{itemId}/orders-at-risk", { path: { storeId, itemId }, query }, (page) => page.orders, options);
  }

  /**
   * Replaces an unpaid order's lines, or moves the open units of a paid or committed deferred order to other
   * stores. With an `editId`, it may also substitute, add or remove open units, and make a refund due. An edit
   * needs `ifVersion` after a cancellation, a fulfillment or another edit.
   */
  replaceOrderLines(orderId: string, body: api.ReplaceOrderLines, options?: WriteOptions): Promise<api.Order> {
    return this.write("PUT /orders/{orderId}/lines", { path: { orderId }, body }, { holdId: ids.newHoldId }, options);
  }

  /** Moves an unpaid order's deadline to `ttlSeconds` from now, unless it is later already. */
  extendOrder(orderId: string, ttlSeconds: number, options?: WriteOptions & { ifVersion?: number | null | undefined }): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/extend", { path: { orderId }, body: { ttlSeconds, ...(options?.ifVersion != null && { ifVersion: options.ifVersion }) } }, "key", options);
  }

  /**
   * Passes on a payment provider's report, in any order. Check the payment's status in the response: `REFUND_DUE`
   * means that it bought nothing, so refund it, or void it if `captured` is false.
   */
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

  /** Makes a refund of `amountMinor` due, in any state of the order. No goods move. */
  requestRefund(orderId: string, body: api.NewRefund, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/refunds", { path: { orderId }, body }, "key", options);
  }

  /**
   * Records that a due refund has been paid, or with `failed` that it is due again under a new key. For one without
   * an amount, `amountMinor` says how much, up to its `maxAmountMinor`.
   */
  refundOrder(orderId: string, body: api.RefundOrder, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/refund", { path: { orderId }, body }, "inherent", options);
  }

  /** Records that the buyer's bank has taken a payment back, and withdraws the refunds that are due from it. */
  recordChargeback(orderId: string, body: api.NewChargeback, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/chargebacks", { path: { orderId }, body }, "key", options);
  }

  /** Records that a dispute was won, which makes the withdrawn refunds due again. */
  reverseChargeback(orderId: string, body: api.ChargebackReversal, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/chargebacks/reverse", { path: { orderId }, body }, "key", options);
  }

  /** Makes a held or dismissed refund due, or `amountMinor` in its place. */
  releaseRefund(orderId: string, body: api.RefundRelease, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/held-refunds/release", { path: { orderId }, body }, "key", options);
  }

  /** Withdraws a refund that is held or due, because it is not owed. */
  dismissRefund(orderId: string, body: api.RefundDismissal, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/held-refunds/dismiss", { path: { orderId }, body }, "key", options);
  }

  /** Records that all open units of a paid or committed deferred order have left, or only `lines`. */
  fulfilOrder(orderId: string, body: api.NewFulfillment, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/fulfillments", { path: { orderId }, body }, "inherent", options);
  }

  /** Takes back units that have left with an order. */
  returnOrder(orderId: string, body: api.NewReturn, options?: WriteOptions): Promise<api.Order> {
    return this.write("POST /orders/{orderId}/returns", { path: { orderId }, body }, "inherent", options);
  }

  /**
   * Ships units to another store. Without `fromStoreId`, it announces a supplier's delivery. With `requested`, it
   * reserves the units until `shipTransfer()`.
   */
  transfer(body: api.NewTransfer, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers", { body }, { transferId: ids.newTransferId }, options);
  }

  /** Ships all units of a requested transfer, or `qty` and frees the rest. */
  shipTransfer(transferId: string, body: api.RequestShipment = {}, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers/{transferId}/ship", { path: { transferId }, body }, "key", options);
  }

  /** Returns a transfer or an expected delivery. */
  getTransfer(transferId: string, options?: ReadOptions): Promise<api.Transfer> {
    return this.read("GET /transfers/{transferId}", { path: { transferId } }, options);
  }

  /**
   * Iterates over the matching transfers and expected deliveries, oldest first by default. `contains`, `order`,
   * `since` and `until` also find archived ones. `storeId` matches either side. With the status `SHIPPED`,
   * `expectedBefore` (RFC 3339) selects overdue deliveries. `withReference` adds `reference` to each transfer that
   * has one. Only the status `REQUESTED` lists requests.
   */
  transfers(query: ListQuery<"GET /transfers"> = {}, options?: ReadOptions): Paginated<api.Transfer, api.TransferPage> {
    return this.list("GET /transfers", { query }, (page) => page.transfers, options);
  }

  /**
   * Changes when an open transfer or delivery is expected, or a delivery's `qty`. A null time makes it undated, so
   * it cannot be pre-ordered.
   */
  changeTransfer(transferId: string, body: api.TransferChange, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("PATCH /transfers/{transferId}", { path: { transferId }, body }, "key", options);
  }

  /** Records the arrival of all units in transit, or of `qty`, which may exceed them with `allowExcess`. */
  receiveTransfer(transferId: string, body: api.ReceiveTransfer = {}, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers/{transferId}/receive", { path: { transferId }, body }, keyUnless(body.qty == null), options);
  }

  /** Records the units still in transit as a shortfall. */
  closeTransfer(transferId: string, body: api.Close, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers/{transferId}/close", { path: { transferId }, body }, "inherent", options);
  }

  /** Cancels a transfer of which nothing has been received. */
  cancelTransfer(transferId: string, body: api.Cancel = {}, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers/{transferId}/cancel", { path: { transferId }, body }, "inherent", options);
  }

  /** Opens a stocktake of a whole store, or of its `itemIds`, `prefix` or `category`. */
  openStocktake(body: api.NewStocktake, options?: WriteOptions): Promise<api.Stocktake> {
    return this.write("POST /stocktakes", { body }, { stocktakeId: ids.newStocktakeId }, options);
  }

  /** Iterates over a stocktake's counted items by id, then over its uncounted rows. */
  stocktakeLines(stocktakeId: string, query: ListQuery<"GET /stocktakes/{stocktakeId}"> = {}, options?: ReadOptions): Paginated<api.StocktakeLine, api.StocktakeReport> {
    return this.list("GET /stocktakes/{stocktakeId}", { path: { stocktakeId }, query }, (page) => page.lines, options);
  }

  /** Iterates over open and recently ended stocktakes. */
  stocktakes(query: ListQuery<"GET /stocktakes"> = {}, options?: ReadOptions): Paginated<api.Stocktake, api.StocktakePage> {
    return this.list("GET /stocktakes", { query }, (page) => page.stocktakes, options);
  }

  /** Starts to book one count per item. A large stocktake is returned as `POSTING`: follow with `awaitStocktake()`. */
  postStocktake(stocktakeId: string, body: api.StocktakePosting, options?: WriteOptions): Promise<api.Stocktake> {
    return this.write("POST /stocktakes/{stocktakeId}/post", { path: { stocktakeId }, body }, "inherent", options);
  }

  /** Says that a device or a person is counting, has finished, or submits the stocktake. */
  reportCounter(stocktakeId: string, body: api.CounterReport, options?: WriteOptions): Promise<api.Stocktake> {
    return this.write("POST /stocktakes/{stocktakeId}/counters", { path: { stocktakeId }, body }, "key", options);
  }

  /** Starts to book the held items of a posted stocktake: follow with `awaitStocktake()`. */
  postLateTallies(stocktakeId: string, options?: WriteOptions & { ifVersion?: number | null | undefined }): Promise<api.Stocktake> {
    return this.write("POST /stocktakes/{stocktakeId}/post-late", { path: { stocktakeId }, body: { ...(options?.ifVersion != null && { ifVersion: options.ifVersion }) } }, "key", options);
  }

  /** Discards an open stocktake. No balance changes. */
  cancelStocktake(stocktakeId: string, options?: WriteOptions): Promise<api.Stocktake> {
    return this.write("POST /stocktakes/{stocktakeId}/cancel", { path: { stocktakeId } }, "inherent", options);
  }

  /** Creates, names, pauses, closes or opens a store. An absent field stays unchanged, and null removes it. */
  putStore(storeId: string, body: api.StoreChange, options?: WriteOptions): Promise<api.StoreStatus> {
    return this.write("PUT /stores/{storeId}", { path: { storeId }, body }, "key", options);
  }

  /** Deletes a store's record. Its rows stay, and it is open. */
  deleteStore(storeId: string, options?: WriteOptions & { ifVersion?: number | null | undefined }): Promise<api.StoreStatus> {
    return this.write("DELETE /stores/{storeId}", { path: { storeId }, query: { ...(options?.ifVersion != null && { ifVersion: options.ifVersion }) } }, "key", options);
  }

  /** Iterates by id over all stores of the chain, even for a key that is limited to some. */
  storeDirectory(query: ListQuery<"GET /store-directory"> = {}, options?: ReadOptions): Paginated<api.StoreEntry, api.StoreDirectory> {
    return this.list("GET /store-directory", { query }, (page) => page.stores, options);
  }

  /**
   * Iterates over a store's open orders, oldest first. If it is closed, each has the `reason` why it is still
   * there.
   */
  storeOrders(storeId: string, query: ListQuery<"GET /stores/{storeId}/open-orders"> = {}, options?: ReadOptions): Paginated<api.StoreOrder, api.StoreOrderPage> {
    return this.list("GET /stores/{storeId}/open-orders", { path: { storeId }, query }, (page) => page.orders, options);
  }

  /** Reports how far a store's events have been delivered. From then on it becomes silent unless it reports again. */
  heartbeat(storeId: string, body: api.Heartbeat, options?: WriteOptions): Promise<api.StoreStatus> {
    return this.write("POST /stores/{storeId}/heartbeat", { path: { storeId }, body }, "inherent", options);
  }

  /** Stops expecting heartbeats from a store, until it sends another one. */
  stopMonitoring(storeId: string, options?: WriteOptions): Promise<api.StoreStatus> {
    return this.write("DELETE /stores/{storeId}/heartbeat", { path: { storeId } }, "key", options);
  }

  /** Pauses or resumes the write-back of a store's agent, which complies at its next heartbeat. */
  changeWriteBack(storeId: string, body: api.WriteBackChange, options?: WriteOptions): Promise<api.StoreStatus> {
    return this.write("PUT /stores/{storeId}/write-back", { path: { storeId }, body }, "key", options);
  }

  /** Returns a store's record, and what the cluster knows from its heartbeats. One that sends none is not monitored. */
  storeStatus(storeId: string, options?: ReadOptions): Promise<api.StoreStatus> {
    return this.read("GET /stores/{storeId}", { path: { storeId } }, options);
  }

  /** Iterates by id over the caller's stores that send heartbeats, or over only the silent ones. */
  storeStatuses(query: ListQuery<"GET /heartbeats"> = {}, options?: ReadOptions): Paginated<api.StoreStatus, api.StoreStatusPage> {
    return this.list("GET /heartbeats", { query }, (page) => page.stores, options);
  }

  /** Returns a code that one device can redeem within 15 minutes. It replaces an unredeemed one of that name. */
  createEnrolment(body: api.NewEnrolment, options?: CallOptions): Promise<api.EnrolmentCode> {
    return this.write("POST /enrolments", { body }, "inherent", options);
  }

  /**
   * Makes `secret` an API key with the enrolment's role and store. It needs no credentials. Get the secret from
   * `newDeviceSecret()`, and store it first. The same pair can be sent again.
   */
  redeemEnrolment(code: string, secret: string, options?: CallOptions): Promise<api.EnrolledDevice> {
    return this.write("POST /enrolments/redeem", { body: { code, secret } }, "inherent", options);
  }

  /** Revokes an enrolment, an enrolled device or any other API key. */
  revokeKey(name: string, options?: WriteOptions): Promise<api.MadeApiKey> {
    return this.write("DELETE /keys/{name}", { path: { name } }, "key", options);
  }

  /**
   * Gives an API key a new secret, and its old ones an expiry. Generate and store the secret first, and send its
   * SHA-256 as `secretHash`.
   */
  rotateKey(name: string, body: api.KeyRotation, options?: WriteOptions): Promise<api.KeySecrets> {
    return this.write("POST /keys/{name}/rotate", { path: { name }, body }, "key", options);
  }

  /** Ends an API key's old secrets now, or only the one with `number`. The newest stays valid. */
  expireSecrets(name: string, body: api.SecretExpiry = {}, options?: WriteOptions): Promise<api.KeySecrets> {
    return this.write("POST /keys/{name}/expire", { path: { name }, body }, "key", options);
  }

  /** Returns the name, roles and stores of this client's API key. */
  whoAmI(options?: CallOptions): Promise<api.WhoAmI> {
    return this.read("GET /whoami", {}, options);
  }

  /** Iterates over the ledger records, oldest first, up to the ledger's current end. */
  movements(query: ListQuery<"GET /movements"> = {}, options?: ReadOptions): Paginated<api.LedgerRecord, api.MovementPage> {
    return this.list("GET /movements", { query }, (page) => page.movements, options);
  }

  /** Iterates over a row's movements, newest first. */
  history(storeId: string, itemId: string, query: ListQuery<"GET /inventory/{storeId}/items/{itemId}/movements"> = {}, options?: ReadOptions): Paginated<api.LedgerRecord, api.MovementPage> {
    return this.list("GET /inventory/{storeId}/items/{itemId}/movements", { path: { storeId, itemId }, query }, (page) => page.movements, options, { positionName: "before" });
  }

  /** Iterates over an order's events and movements, newest first. */
  orderHistory(orderId: string, query: ListQuery<"GET /orders/{orderId}/movements"> = {}, options?: ReadOptions): Paginated<api.LedgerRecord, api.MovementPage> {
    return this.list("GET /orders/{orderId}/movements", { path: { orderId }, query }, (page) => page.movements, options, { positionName: "before" });
  }

  /**
   * Says that the movement `seq` never happened, and reopens its order, transfer or block. The `seq` of a
   * fulfillment or a return reverses all of its movements. Returns the row of the last one.
   */
  reverseMovement(seq: number, body: api.NewReversal, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /movements/{seq}/reverse", { path: { seq }, body }, "key", options);
  }

  /** Records the book entries that agree with the records, without a movement. Send the others as counts. */
  recordAgreement(runId: string, body: api.BookEntries, options?: WriteOptions): Promise<api.AgreementResult> {
    return this.write("POST /runs/{runId}/agreements", { path: { runId }, body }, "inherent", options);
  }

  /** Withdraws book entries that have agreed, unless their rows have been counted since. */
  withdrawAgreement(runId: string, body: api.AgreementWithdrawal, options?: WriteOptions): Promise<api.AgreementResult> {
    return this.write("POST /runs/{runId}/agreements/withdraw", { path: { runId }, body }, "inherent", options);
  }

  /** Returns the agreements of a run or a store. */
  agreements(query: { runId?: string; storeId?: string; itemId?: string } = {}, options?: ReadOptions): Promise<api.AgreementList> {
    return this.read("GET /agreements", { query }, options);
  }

  /** Iterates over a store's rows that have agreed with a run. */
  agreedRows(runId: string, query: ListQuery<"GET /runs/{runId}/agreements"> & { storeId: string }, options?: ReadOptions): Paginated<api.AgreedRow, api.AgreedRowPage> {
    return this.list("GET /runs/{runId}/agreements", { path: { runId }, query }, (page) => page.rows, options);
  }

  /** Iterates over what a run has changed besides stock: the settings of rows, and catalog entries. */
  runChanges(runId: string, query: ListQuery<"GET /runs/{runId}/changes"> = {}, options?: ReadOptions): Paginated<api.RunChange, api.RunChangePage> {
    return this.list("GET /runs/{runId}/changes", { path: { runId }, query }, (page) => page.changes, options);
  }

  /** Returns the first and the last `seq` of an import or a posted stocktake. */
  getRun(runId: string, options?: ReadOptions): Promise<api.Run> {
    return this.read("GET /runs/{runId}", { path: { runId } }, options);
  }

  /** Reports promises, counts and losses by store and day. Repeat the call until the report is `complete`. */
  report(query: { storeId?: string; from?: string; to?: string; timeZone?: string } = {}, options?: ReadOptions): Promise<api.Report> {
    return this.read("GET /report", { query }, options);
  }

  /**
   * Iterates by id over the caller's stores, with the value of their stock by category. `at` is a past time in RFC
   * 3339, or a date for the end of that day.
   */
  stockValue(query: ListQuery<"GET /report/stock-value"> = {}, options?: ReadOptions): Paginated<api.StoreValue, api.StockValueReport> {
    return this.list("GET /report/stock-value", { query }, (page) => page.stores, options);
  }

  /**
   * Iterates by id over the caller's stores, with their opening values, movements, revaluation and closing values
   * in a period. State both days, or midnight can move the period between two pages.
   */
  periodReport(query: ListQuery<"GET /report/period"> = {}, options?: ReadOptions): Paginated<api.StorePeriod, api.PeriodReport> {
    return this.list("GET /report/period", { query }, (page) => page.stores, options);
  }

  /**
   * Returns the rows that a store should count first, each with its reasons. Repeat the call until the list is
   * `complete`.
   */
  countList(storeId: string, query: { limit?: number; rankBy?: "UNITS" | "VALUE" } = {}, options?: ReadOptions): Promise<api.CountList> {
    return this.read("GET /stores/{storeId}/count-list", { path: { storeId }, query }, options);
  }

  /**
   * Iterates over a store's items, with their opening balances, movements and closing balances in a period. State
   * both days, or midnight can move the period between two pages.
   */
  itemReport(query: ListQuery<"GET /report/items"> & { storeId: string }, options?: ReadOptions): Paginated<api.ItemMovements, api.ItemReport> {
    return this.list("GET /report/items", { query }, (page) => page.items, options);
  }

  /** Returns the chain's time zone, which is null until it is set. Dates are then in UTC. */
  timeZone(options?: ReadOptions): Promise<api.ChainTimeZone> {
    return this.read("GET /time-zone", {}, options);
  }

  /** Sets the chain's time zone, by its IANA name. Closed periods keep theirs. */
  setTimeZone(body: api.NewTimeZone, options?: WriteOptions): Promise<api.ChainTimeZone> {
    return this.write("PUT /time-zone", { body }, "key", options);
  }

  /** Returns the closed periods, oldest first, with the progress of one that is being closed or reopened. */
  periods(options?: ReadOptions): Promise<api.PeriodList> {
    return this.read("GET /periods", {}, options);
  }

  /**
   * Starts to close the days since the last close, for the whole chain. Call `periods()` until the last one is
   * `CLOSED`.
   */
  closePeriod(body: api.PeriodClose, options?: WriteOptions): Promise<api.PeriodList> {
    return this.write("POST /periods/close", { body }, "key", options);
  }

  /**
   * Starts to reopen the last period, which `through` names. It is `REOPENING` until it leaves the list of
   * `periods()`.
   */
  reopenPeriod(body: api.PeriodReopening, options?: WriteOptions): Promise<api.PeriodList> {
    return this.write("POST /periods/reopen", { body }, "key", options);
  }

  /** Subscribes a URL to a store's movements or to order events, or rotates the secret of `subscriptionId`. */
  addSubscription(body: api.NewSubscription, options?: WriteOptions): Promise<api.SubscriptionRef> {
    return this.write("POST /subscriptions", { body }, { subscriptionId: ids.newSubscriptionId }, options);
  }

  /** Returns a subscription. `secrets: "1"` includes its signing secrets. */
  getSubscription(subscriptionId: string, query: { secrets?: "0" | "1" } = {}, options?: ReadOptions): Promise<api.Subscription> {
    return this.read("GET /subscriptions/{subscriptionId}", { path: { subscriptionId }, query }, options);
  }

  /** Iterates over the subscriptions of one store, or of all. */
  subscriptions(query: ListQuery<"GET /subscriptions"> = {}, options?: ReadOptions): Paginated<api.Subscription, api.SubscriptionPage> {
    return this.list("GET /subscriptions", { query }, (page) => page.subscriptions, options);
  }

  /** Removes a subscription and its secrets. */
  removeSubscription(subscriptionId: string, options?: WriteOptions): Promise<api.SubscriptionRef> {
    return this.write("DELETE /subscriptions/{subscriptionId}", { path: { subscriptionId } }, "key", options);
  }

  /** Stores a message that could not be delivered or applied. */
  keepDeadLetter(body: api.NewDeadLetter, options?: WriteOptions): Promise<api.DeadLetterRef> {
    return this.write("POST /dead-letters", { body }, { deadLetterId: ids.newDeadLetterId }, options);
  }

  /** Returns a dead letter with its original message. */
  getDeadLetter(deadLetterId: string, options?: ReadOptions): Promise<api.DeadLetter> {
    return this.read("GET /dead-letters/{deadLetterId}", { path: { deadLetterId } }, options);
  }

  /** Iterates over the matching dead letters, oldest first. */
  deadLetters(query: ListQuery<"GET /dead-letters"> = {}, options?: ReadOptions): Paginated<api.DeadLetter, api.DeadLetterPage> {
    return this.list("GET /dead-letters", { query }, (page) => page.deadLetters, options, { pageSize: 20 });
  }

  /** Counts dead letters by cause and item, largest group first. */
  deadLetterGroups(query: { storeId?: string; cause?: string; itemId?: string; code?: string; letters?: number; limit?: number } = {}, options?: ReadOptions): Promise<api.DeadLetterGroups> {
    return this.read("GET /dead-letter-groups", { query }, options);
  }

  /** Marks a dead letter for replay by the sync service. */
  requeueDeadLetter(deadLetterId: string, options?: WriteOptions): Promise<api.DeadLetterRef> {
    return this.write("POST /dead-letters/{deadLetterId}/requeue", { path: { deadLetterId } }, "key", options);
  }

  /** Discards a dead letter. */
  removeDeadLetter(deadLetterId: string, options?: WriteOptions): Promise<api.DeadLetterRef> {
    return this.write("DELETE /dead-letters/{deadLetterId}", { path: { deadLetterId } }, "key", options);
  }
}
