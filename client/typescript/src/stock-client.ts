// The typed methods for rows, facts, availability, the catalog, heartbeats and transfers. Each write declares what makes
// it safe to retry.
import { BaseClient, type ListQuery, keyUnless } from "./base-client.js";
import { InvalidArgumentError } from "./errors.js";
import type * as api from "./generated.js";
import { newTransferId } from "./ids.js";
import type { ReadOptions, WriteOptions } from "./options.js";
import type { Paginated } from "./pages.js";

/** A group may have 1,000 stores. */
const GROUP_PAGE_SIZE = 100;

/** The item that a barcode belongs to. One scan stands for `qty` of its units. */
export interface CodeMatch {
  item: api.CatalogItem;
  qty: number;
}

export class StockClient extends BaseClient {
  // Rows and facts

  /** Creates a stock row: one item in one store. */
  createSku(body: api.NewSku, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /admin/newSKU", { body }, "key", options);
  }

  row(storeId: string, itemId: string, options?: ReadOptions): Promise<api.Row> {
    return this.read(
      "GET /inventory/{storeId}/items/{itemId}",
      { path: { storeId, itemId } },
      options,
    ) as Promise<api.Row>;
  }

  /** A row's balances as they were right after the ledger record `atSeq`. */
  rowAt(storeId: string, itemId: string, atSeq: number, options?: ReadOptions): Promise<api.RowAt> {
    const args = { path: { storeId, itemId }, query: { atSeq } };
    return this.read("GET /inventory/{storeId}/items/{itemId}", args, options) as Promise<api.RowAt>;
  }

  /** A store's rows, in creation order. */
  rowsOfStore(
    storeId: string,
    query: ListQuery<"GET /inventory/{storeId}/items"> = {},
    options?: ReadOptions,
  ): Paginated<api.Row, api.RowPage> {
    return this.list("GET /inventory/{storeId}/items", { path: { storeId }, query }, (page) => page.rows, options);
  }

  /** An item's rows in all stores. */
  rowsOfItem(
    itemId: string,
    query: ListQuery<"GET /items/{itemId}"> = {},
    options?: ReadOptions,
  ): Paginated<api.Row, api.RowPage> {
    return this.list("GET /items/{itemId}", { path: { itemId }, query }, (page) => page.rows, options);
  }

  /** The oversold rows in all of the caller's stores. */
  oversoldRows(query: ListQuery<"GET /oversold"> = {}, options?: ReadOptions): Paginated<api.Row, api.RowPage> {
    return this.list("GET /oversold", { query }, (page) => page.rows, options);
  }

  /** Adds `delta` to a row's available quantity. */
  adjust(storeId: string, itemId: string, body: api.Adjust, options?: WriteOptions): Promise<api.Row> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/adjust",
      { path: { storeId, itemId }, body },
      "key",
      options,
    );
  }

  /** Records a physical stock count. */
  count(storeId: string, itemId: string, body: api.Count, options?: WriteOptions): Promise<api.Row> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/count",
      { path: { storeId, itemId }, body },
      keyUnless(body.eventId != null),
      options,
    );
  }

  /** Records a sale that has already happened. It is never refused for lack of stock. */
  sale(storeId: string, itemId: string, body: api.Sale, options?: WriteOptions): Promise<api.Row> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/sale",
      { path: { storeId, itemId }, body },
      keyUnless(body.eventId != null),
      options,
    );
  }

  /** Records a delivery or a return that has arrived. */
  receive(storeId: string, itemId: string, body: api.Receive, options?: WriteOptions): Promise<api.Row> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/receive",
      { path: { storeId, itemId }, body },
      keyUnless(body.eventId != null),
      options,
    );
  }

  /** Sets a row's safety stock, backorder limit, low-stock level and signal basis. An absent field stays unchanged. */
  setPolicy(storeId: string, itemId: string, body: api.Policy, options?: WriteOptions): Promise<api.Row> {
    return this.write(
      "PUT /inventory/{storeId}/items/{itemId}/policy",
      { path: { storeId, itemId }, body },
      "key",
      options,
    );
  }

  /** Stops a row from taking new holds. */
  retire(storeId: string, itemId: string, options?: WriteOptions): Promise<api.Row> {
    return this.write("POST /inventory/{storeId}/items/{itemId}/retire", { path: { storeId, itemId } }, "key", options);
  }

  /** Lets a retired row take holds again. */
  reactivate(storeId: string, itemId: string, options?: WriteOptions): Promise<api.Row> {
    return this.write(
      "POST /inventory/{storeId}/items/{itemId}/reactivate",
      { path: { storeId, itemId } },
      "key",
      options,
    );
  }

  /** Removes an empty row. */
  removeSku(storeId: string, itemId: string, options?: WriteOptions): Promise<api.Row> {
    return this.write("DELETE /inventory/{storeId}/items/{itemId}", { path: { storeId, itemId } }, "key", options);
  }

  // Availability and groups

  /** Reads many items in many stores, all at one sequence number. */
  availability(body: api.AvailabilityQuery, options?: ReadOptions): Promise<api.Availability> {
    return this.read("POST /availability", { body }, options);
  }

  /** Creates or replaces a group, with its stores in order of preference. */
  setGroup(groupId: string, storeIds: readonly string[], options?: WriteOptions): Promise<api.Group> {
    return this.write(
      "PUT /groups/{groupId}",
      { path: { groupId }, body: { storeIds: storeIds as string[] } },
      "key",
      options,
    );
  }

  group(groupId: string, options?: ReadOptions): Promise<api.Group> {
    return this.read("GET /groups/{groupId}", { path: { groupId } }, options);
  }

  /** All groups, ordered by id. */
  groups(query: ListQuery<"GET /groups"> = {}, options?: ReadOptions): Paginated<api.Group, api.GroupPage> {
    return this.list("GET /groups", { query }, (page) => page.groups, options, { pageSize: GROUP_PAGE_SIZE });
  }

  deleteGroup(groupId: string, options?: WriteOptions): Promise<api.GroupRef> {
    return this.write("DELETE /groups/{groupId}", { path: { groupId } }, "key", options);
  }

  // The catalog

  /** Creates or replaces an item's name, barcodes and components. What `body` leaves out is removed. */
  putCatalogItem(itemId: string, body: api.CatalogEntry, options?: WriteOptions): Promise<api.CatalogItem> {
    return this.write("PUT /catalog/{itemId}", { path: { itemId }, body }, "key", options);
  }

  catalogItem(itemId: string, options?: ReadOptions): Promise<api.CatalogItem> {
    return this.read("GET /catalog/{itemId}", { path: { itemId } }, options);
  }

  /** Looks up a scanned barcode. Returns undefined if no item has it. */
  async itemWithCode(code: string, options?: ReadOptions): Promise<CodeMatch | undefined> {
    // An absent parameter would list the whole catalog, and its first entry would pass for the match.
    if (typeof code !== "string") throw new InvalidArgumentError(`code must be a string, got ${typeof code}`);
    const { items, codeQty } = await this.read("GET /catalog", { query: { code } }, options);
    return items[0] && { item: items[0], qty: codeQty ?? 1 };
  }

  /** Catalog entries, in the order in which they were first put. `q` searches their names. `storeId` lists a store's. */
  catalog(query: ListQuery<"GET /catalog"> = {}, options?: ReadOptions): Paginated<api.CatalogItem, api.CatalogPage> {
    // An empty search box matches everything, but the cluster refuses an empty `q`.
    const q = query.q === "" ? undefined : query.q;
    return this.list("GET /catalog", { query: { ...query, q } }, (page) => page.items, options);
  }

  /** Deletes an item's catalog entry, and keeps its rows. */
  deleteCatalogItem(itemId: string, options?: WriteOptions): Promise<api.CatalogItemRef> {
    return this.write("DELETE /catalog/{itemId}", { path: { itemId } }, "key", options);
  }

  // Heartbeats

  /** Reports how far a store's events have been delivered. From then on it becomes silent unless it reports again. */
  heartbeat(storeId: string, body: api.Heartbeat, options?: WriteOptions): Promise<api.StoreStatus> {
    // A repeated heartbeat is harmless, and the cluster would have to store a key for each one.
    return this.write("POST /stores/{storeId}/heartbeat", { path: { storeId }, body }, "inherent", options);
  }

  /** Stops expecting heartbeats from a store, until it sends another one. */
  stopMonitoring(storeId: string, options?: WriteOptions): Promise<api.StoreStatus> {
    return this.write("DELETE /stores/{storeId}/heartbeat", { path: { storeId } }, "key", options);
  }

  /** What the cluster knows from a store's heartbeats. A store that sends none is not `monitored`. */
  storeStatus(storeId: string, options?: ReadOptions): Promise<api.StoreStatus> {
    return this.read("GET /stores/{storeId}", { path: { storeId } }, options);
  }

  /** The caller's stores that send heartbeats, ordered by id. */
  storeStatuses(
    query: ListQuery<"GET /heartbeats"> = {},
    options?: ReadOptions,
  ): Paginated<api.StoreStatus, api.StoreStatusPage> {
    return this.list("GET /heartbeats", { query }, (page) => page.stores, options);
  }

  // Transfers

  /** Ships units to another store. Without `fromStoreId`, it announces a supplier's delivery. */
  transfer(body: api.NewTransfer, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers", { body }, { transferId: newTransferId }, options);
  }

  getTransfer(transferId: string, options?: ReadOptions): Promise<api.Transfer> {
    return this.read("GET /transfers/{transferId}", { path: { transferId } }, options);
  }

  /** Transfers and expected deliveries, oldest first. */
  transfers(query: ListQuery<"GET /transfers"> = {}, options?: ReadOptions): Paginated<api.Transfer, api.TransferPage> {
    return this.list("GET /transfers", { query }, (page) => page.transfers, options);
  }

  /** Changes when an open transfer or delivery is expected. Null makes it undated, so it cannot be pre-ordered. */
  changeTransfer(transferId: string, body: api.TransferChange, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("PATCH /transfers/{transferId}", { path: { transferId }, body }, "key", options);
  }

  /** Records the arrival of all units in transit, or of `qty`, which may exceed them with `allowExcess`. */
  receiveTransfer(transferId: string, body: api.ReceiveTransfer = {}, options?: WriteOptions): Promise<api.Transfer> {
    return this.write(
      "POST /transfers/{transferId}/receive",
      { path: { transferId }, body },
      keyUnless(body.qty == null),
      options,
    );
  }

  /** Records the units still in transit as a shortfall. */
  closeTransfer(transferId: string, body: api.Close, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers/{transferId}/close", { path: { transferId }, body }, "inherent", options);
  }

  /** Cancels a transfer of which nothing has been received. */
  cancelTransfer(transferId: string, body: api.Cancel = {}, options?: WriteOptions): Promise<api.Transfer> {
    return this.write("POST /transfers/{transferId}/cancel", { path: { transferId }, body }, "inherent", options);
  }
}
