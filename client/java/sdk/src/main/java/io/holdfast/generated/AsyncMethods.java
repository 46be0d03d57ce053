// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.generated;

import io.holdfast.internal.Call;
import io.holdfast.internal.Caller;
import io.holdfast.model.*;
import io.holdfast.stream.AsyncPages;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The methods that map to one route each. */
public abstract class AsyncMethods {
  protected final Caller caller;

  protected AsyncMethods(Caller caller) { this.caller = caller; }

  /** Create a row: <code>POST /admin/newSKU</code>. */
  public CompletableFuture<Row> createSku(NewSku body) {
    return createSku(body, null);
  }

  /** Create a row: <code>POST /admin/newSKU</code>. */
  public CompletableFuture<Row> createSku(NewSku body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/admin/newSKU", body, idempotencyKey), Row::new);
  }

  /** Get a row, now or at a past sequence number: <code>GET /inventory/{storeId}/items/{itemId}</code>. */
  public CompletableFuture<Row> row(String storeId, String itemId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/inventory/{storeId}/items/{itemId}", storeId, itemId))), Row::new);
  }

  /** List a store's rows: <code>GET /inventory/{storeId}/items</code>. */
  public AsyncPages<Row> rowsOfStore(String storeId) {
    return rowsOfStore(storeId, null);
  }

  /** List a store's rows: <code>GET /inventory/{storeId}/items</code>. */
  public AsyncPages<Row> rowsOfStore(String storeId, RowsOfStoreQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/inventory/{storeId}/items", storeId)).with(query)), "rows", "after", 1000, Row::new);
  }

  /** List an item's rows across stores: <code>GET /items/{itemId}</code>. */
  public AsyncPages<Row> rowsOfItem(String itemId) {
    return rowsOfItem(itemId, null);
  }

  /** List an item's rows across stores: <code>GET /items/{itemId}</code>. */
  public AsyncPages<Row> rowsOfItem(String itemId, RowsOfItemQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/items/{itemId}", itemId)).with(query)), "rows", "after", 1000, Row::new);
  }

  /** List the caller's stores that have rows: <code>GET /inventory</code>. */
  public AsyncPages<StockedStore> stockedStores() {
    return stockedStores(null);
  }

  /** List the caller's stores that have rows: <code>GET /inventory</code>. */
  public AsyncPages<StockedStore> stockedStores(StockedStoresQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/inventory").with(query)), "stores", "after", 1000, StockedStore::new);
  }

  /** List the oversold rows of all of the caller's stores: <code>GET /oversold</code>. */
  public AsyncPages<Row> oversoldRows() {
    return oversoldRows(null);
  }

  /** List the oversold rows of all of the caller's stores: <code>GET /oversold</code>. */
  public AsyncPages<Row> oversoldRows(OversoldRowsQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/oversold").with(query)), "rows", "after", 1000, Row::new);
  }

  /** Adjust the available quantity: <code>POST /inventory/{storeId}/items/{itemId}/adjust</code>. */
  public CompletableFuture<Row> adjust(String storeId, String itemId, Adjust body) {
    return adjust(storeId, itemId, body, null);
  }

  /** Adjust the available quantity: <code>POST /inventory/{storeId}/items/{itemId}/adjust</code>. */
  public CompletableFuture<Row> adjust(String storeId, String itemId, Adjust body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/adjust", storeId, itemId), body, idempotencyKey), Row::new);
  }

  /** Record a stocktake: <code>POST /inventory/{storeId}/items/{itemId}/count</code>. */
  public CompletableFuture<Row> count(String storeId, String itemId, Count body) {
    return count(storeId, itemId, body, null);
  }

  /** Record a stocktake: <code>POST /inventory/{storeId}/items/{itemId}/count</code>. */
  public CompletableFuture<Row> count(String storeId, String itemId, Count body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/count", storeId, itemId), body, idempotencyKey), Row::new);
  }

  /** Record a completed sale: <code>POST /inventory/{storeId}/items/{itemId}/sale</code>. */
  public CompletableFuture<Row> sale(String storeId, String itemId, Sale body) {
    return sale(storeId, itemId, body, null);
  }

  /** Record a completed sale: <code>POST /inventory/{storeId}/items/{itemId}/sale</code>. */
  public CompletableFuture<Row> sale(String storeId, String itemId, Sale body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/sale", storeId, itemId), body, idempotencyKey), Row::new);
  }

  /** Record a delivery: <code>POST /inventory/{storeId}/items/{itemId}/receive</code>. */
  public CompletableFuture<Row> receive(String storeId, String itemId, Receive body) {
    return receive(storeId, itemId, body, null);
  }

  /** Record a delivery: <code>POST /inventory/{storeId}/items/{itemId}/receive</code>. */
  public CompletableFuture<Row> receive(String storeId, String itemId, Receive body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/receive", storeId, itemId), body, idempotencyKey), Row::new);
  }

  /** Set a row's selling policy and low-stock level: <code>PUT /inventory/{storeId}/items/{itemId}/policy</code>. */
  public CompletableFuture<Row> setPolicy(String storeId, String itemId) {
    return setPolicy(storeId, itemId, null);
  }

  /** Set a row's selling policy and low-stock level: <code>PUT /inventory/{storeId}/items/{itemId}/policy</code>. */
  public CompletableFuture<Row> setPolicy(String storeId, String itemId, Policy body) {
    return setPolicy(storeId, itemId, body, null);
  }

  /** Set a row's selling policy and low-stock level: <code>PUT /inventory/{storeId}/items/{itemId}/policy</code>. */
  public CompletableFuture<Row> setPolicy(String storeId, String itemId, Policy body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/inventory/{storeId}/items/{itemId}/policy", storeId, itemId), body, idempotencyKey), Row::new);
  }

  /** Retire a row, so that it accepts no new holds: <code>POST /inventory/{storeId}/items/{itemId}/retire</code>. */
  public CompletableFuture<Row> retire(String storeId, String itemId) {
    return retire(storeId, itemId, null);
  }

  /** Retire a row, so that it accepts no new holds: <code>POST /inventory/{storeId}/items/{itemId}/retire</code>. */
  public CompletableFuture<Row> retire(String storeId, String itemId, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/retire", storeId, itemId), Call.fields(), idempotencyKey), Row::new);
  }

  /** Reactivate a retired row: <code>POST /inventory/{storeId}/items/{itemId}/reactivate</code>. */
  public CompletableFuture<Row> reactivate(String storeId, String itemId) {
    return reactivate(storeId, itemId, null);
  }

  /** Reactivate a retired row: <code>POST /inventory/{storeId}/items/{itemId}/reactivate</code>. */
  public CompletableFuture<Row> reactivate(String storeId, String itemId, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/reactivate", storeId, itemId), Call.fields(), idempotencyKey), Row::new);
  }

  /** Delete an empty row: <code>DELETE /inventory/{storeId}/items/{itemId}</code>. */
  public CompletableFuture<Row> removeSku(String storeId, String itemId) {
    return removeSku(storeId, itemId, null);
  }

  /** Delete an empty row: <code>DELETE /inventory/{storeId}/items/{itemId}</code>. */
  public CompletableFuture<Row> removeSku(String storeId, String itemId, String idempotencyKey) {
    return caller.send(() -> Call.write("DELETE", Call.path("/inventory/{storeId}/items/{itemId}", storeId, itemId), null, idempotencyKey), Row::new);
  }

  /** Read the availability of many items in many stores: <code>POST /availability</code>. */
  public CompletableFuture<Availability> availability(AvailabilityQuery body) {
    return caller.send(() -> caller.consistent(Call.unkeyed("POST", "/availability", body)), Availability::new);
  }

  /** Create or replace a store group: <code>PUT /groups/{groupId}</code>. */
  public CompletableFuture<Group> setGroup(String groupId, List<String> storeIds) {
    return setGroup(groupId, storeIds, null);
  }

  /** Create or replace a store group: <code>PUT /groups/{groupId}</code>. */
  public CompletableFuture<Group> setGroup(String groupId, List<String> storeIds, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/groups/{groupId}", groupId), Call.fields("storeIds", storeIds), idempotencyKey), Group::new);
  }

  /** Create or replace a store group: <code>PUT /groups/{groupId}</code>. */
  public CompletableFuture<Group> setGroup(String groupId, GroupStores body) {
    return setGroup(groupId, body, null);
  }

  /** Create or replace a store group: <code>PUT /groups/{groupId}</code>. */
  public CompletableFuture<Group> setGroup(String groupId, GroupStores body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/groups/{groupId}", groupId), body, idempotencyKey), Group::new);
  }

  /** Get a store group: <code>GET /groups/{groupId}</code>. */
  public CompletableFuture<Group> group(String groupId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/groups/{groupId}", groupId))), Group::new);
  }

  /** List store groups: <code>GET /groups</code>. */
  public AsyncPages<Group> groups() {
    return groups(null);
  }

  /** List store groups: <code>GET /groups</code>. */
  public AsyncPages<Group> groups(GroupsQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/groups").with(query)), "groups", "after", 100, Group::new);
  }

  /** Delete a store group: <code>DELETE /groups/{groupId}</code>. */
  public CompletableFuture<GroupRef> deleteGroup(String groupId) {
    return deleteGroup(groupId, null);
  }

  /** Delete a store group: <code>DELETE /groups/{groupId}</code>. */
  public CompletableFuture<GroupRef> deleteGroup(String groupId, String idempotencyKey) {
    return deleteGroup(groupId, idempotencyKey, null);
  }

  /** Delete a store group: <code>DELETE /groups/{groupId}</code>. */
  public CompletableFuture<GroupRef> deleteGroup(String groupId, String idempotencyKey, DeleteGroupQuery query) {
    return caller.send(() -> Call.write("DELETE", Call.path("/groups/{groupId}", groupId), null, idempotencyKey).with(query), GroupRef::new);
  }

  /** Create or replace an item's catalog entry: <code>PUT /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItem> putCatalogItem(String itemId, CatalogEntry body) {
    return putCatalogItem(itemId, body, null);
  }

  /** Create or replace an item's catalog entry: <code>PUT /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItem> putCatalogItem(String itemId, CatalogEntry body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/catalog/{itemId}", itemId), body, idempotencyKey), CatalogItem::new);
  }

  /** Get an item's catalog entry: <code>GET /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItem> catalogItem(String itemId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/catalog/{itemId}", itemId))), CatalogItem::new);
  }

  /** Find catalog entries by barcode or by name: <code>GET /catalog</code>. */
  public AsyncPages<CatalogItem> catalog() {
    return catalog(null);
  }

  /** Find catalog entries by barcode or by name: <code>GET /catalog</code>. */
  public AsyncPages<CatalogItem> catalog(CatalogQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/catalog").with(query)), "items", "after", 1000, CatalogItem::new);
  }

  /** Get the rules by which scale labels are read: <code>GET /scale-labels</code>. */
  public CompletableFuture<ScaleLabels> scaleLabels() {
    return caller.send(() -> caller.consistent(Call.read("/scale-labels")), ScaleLabels::new);
  }

  /** Replace the rules by which scale labels are read: <code>PUT /scale-labels</code>. */
  public CompletableFuture<ScaleLabels> setScaleLabels(NewScaleLabels body) {
    return setScaleLabels(body, null);
  }

  /** Replace the rules by which scale labels are read: <code>PUT /scale-labels</code>. */
  public CompletableFuture<ScaleLabels> setScaleLabels(NewScaleLabels body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", "/scale-labels", body, idempotencyKey), ScaleLabels::new);
  }

  /** Rename an item, or merge it into another: <code>POST /catalog/{itemId}/merge</code>. */
  public CompletableFuture<CatalogItem> mergeItem(String itemId, ItemMerge body) {
    return mergeItem(itemId, body, null);
  }

  /** Rename an item, or merge it into another: <code>POST /catalog/{itemId}/merge</code>. */
  public CompletableFuture<CatalogItem> mergeItem(String itemId, ItemMerge body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/catalog/{itemId}/merge", itemId), body, idempotencyKey), CatalogItem::new);
  }

  /** Show each store's balance after a merge: <code>GET /catalog/{itemId}/merge-preview</code>. */
  public CompletableFuture<MergePreview> mergePreview(String itemId, MergePreviewQuery query) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/catalog/{itemId}/merge-preview", itemId)).with(query)), MergePreview::new);
  }

  /** Change some fields of an item's catalog entry: <code>PATCH /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItem> patchCatalogItem(String itemId, CatalogPatch body) {
    return patchCatalogItem(itemId, body, null);
  }

  /** Change some fields of an item's catalog entry: <code>PATCH /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItem> patchCatalogItem(String itemId, CatalogPatch body, String idempotencyKey) {
    return caller.send(() -> Call.write("PATCH", Call.path("/catalog/{itemId}", itemId), body, idempotencyKey), CatalogItem::new);
  }

  /** Delete an item's catalog entry, and keep its rows: <code>DELETE /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItemRef> deleteCatalogItem(String itemId) {
    return deleteCatalogItem(itemId, null);
  }

  /** Delete an item's catalog entry, and keep its rows: <code>DELETE /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItemRef> deleteCatalogItem(String itemId, String idempotencyKey) {
    return deleteCatalogItem(itemId, idempotencyKey, null);
  }

  /** Delete an item's catalog entry, and keep its rows: <code>DELETE /catalog/{itemId}</code>. */
  public CompletableFuture<CatalogItemRef> deleteCatalogItem(String itemId, String idempotencyKey, DeleteCatalogItemQuery query) {
    return caller.send(() -> Call.write("DELETE", Call.path("/catalog/{itemId}", itemId), null, idempotencyKey).with(query), CatalogItemRef::new);
  }

  /** List the catalog's categories: <code>GET /categories</code>. */
  public CompletableFuture<CategoryList> categories() {
    return caller.send(() -> caller.consistent(Call.read("/categories")), CategoryList::new);
  }

  /** Give an item a timed start and a limit per owner: <code>PUT /catalog/{itemId}/launch</code>. */
  public CompletableFuture<CatalogItem> setLaunch(String itemId, NewLaunch body) {
    return setLaunch(itemId, body, null);
  }

  /** Give an item a timed start and a limit per owner: <code>PUT /catalog/{itemId}/launch</code>. */
  public CompletableFuture<CatalogItem> setLaunch(String itemId, NewLaunch body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/catalog/{itemId}/launch", itemId), body, idempotencyKey), CatalogItem::new);
  }

  /** Get an item's launch, and what an owner may still add: <code>GET /catalog/{itemId}/launch</code>. */
  public CompletableFuture<LaunchStatus> launch(String itemId) {
    return launch(itemId, null);
  }

  /** Get an item's launch, and what an owner may still add: <code>GET /catalog/{itemId}/launch</code>. */
  public CompletableFuture<LaunchStatus> launch(String itemId, LaunchQuery query) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/catalog/{itemId}/launch", itemId)).with(query)), LaunchStatus::new);
  }

  /** End an item's launch and its counters: <code>DELETE /catalog/{itemId}/launch</code>. */
  public CompletableFuture<CatalogItem> endLaunch(String itemId) {
    return endLaunch(itemId, null);
  }

  /** End an item's launch and its counters: <code>DELETE /catalog/{itemId}/launch</code>. */
  public CompletableFuture<CatalogItem> endLaunch(String itemId, String idempotencyKey) {
    return endLaunch(itemId, idempotencyKey, null);
  }

  /** End an item's launch and its counters: <code>DELETE /catalog/{itemId}/launch</code>. */
  public CompletableFuture<CatalogItem> endLaunch(String itemId, String idempotencyKey, EndLaunchQuery query) {
    return caller.send(() -> Call.write("DELETE", Call.path("/catalog/{itemId}/launch", itemId), null, idempotencyKey).with(query), CatalogItem::new);
  }

  /** Stop the sale of an item and its kits in every store: <code>PUT /catalog/{itemId}/stop-sale</code>. */
  public CompletableFuture<CatalogItem> stopSale(String itemId, NewStopSale body) {
    return stopSale(itemId, body, null);
  }

  /** Stop the sale of an item and its kits in every store: <code>PUT /catalog/{itemId}/stop-sale</code>. */
  public CompletableFuture<CatalogItem> stopSale(String itemId, NewStopSale body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/catalog/{itemId}/stop-sale", itemId), body, idempotencyKey), CatalogItem::new);
  }

  /** End an item's stop-sale: <code>DELETE /catalog/{itemId}/stop-sale</code>. */
  public CompletableFuture<CatalogItem> resumeSale(String itemId) {
    return resumeSale(itemId, null);
  }

  /** End an item's stop-sale: <code>DELETE /catalog/{itemId}/stop-sale</code>. */
  public CompletableFuture<CatalogItem> resumeSale(String itemId, String idempotencyKey) {
    return resumeSale(itemId, idempotencyKey, null);
  }

  /** End an item's stop-sale: <code>DELETE /catalog/{itemId}/stop-sale</code>. */
  public CompletableFuture<CatalogItem> resumeSale(String itemId, String idempotencyKey, ResumeSaleQuery query) {
    return caller.send(() -> Call.write("DELETE", Call.path("/catalog/{itemId}/stop-sale", itemId), null, idempotencyKey).with(query), CatalogItem::new);
  }

  /** List the stopped items, and the stores that are not open: <code>GET /off-sale</code>. */
  public CompletableFuture<OffSale> offSale() {
    return caller.send(() -> caller.consistent(Call.read("/off-sale")), OffSale::new);
  }

  /** List the open or the shipped orders of an item: <code>GET /catalog/{itemId}/orders</code>. */
  public AsyncPages<ItemOrder> itemOrders(String itemId) {
    return itemOrders(itemId, null);
  }

  /** List the open or the shipped orders of an item: <code>GET /catalog/{itemId}/orders</code>. */
  public AsyncPages<ItemOrder> itemOrders(String itemId, ItemOrdersQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/catalog/{itemId}/orders", itemId)).with(query)), "orders", "after", 1000, ItemOrder::new);
  }

  /** List the lots that a store may have: <code>GET /stores/{storeId}/lots</code>. */
  public CompletableFuture<LotPage> storeLots(String storeId) {
    return storeLots(storeId, null);
  }

  /** List the lots that a store may have: <code>GET /stores/{storeId}/lots</code>. */
  public CompletableFuture<LotPage> storeLots(String storeId, StoreLotsQuery query) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/stores/{storeId}/lots", storeId)).with(query)), LotPage::new);
  }

  /** List the lots of all stores: <code>GET /lots</code>. */
  public AsyncPages<StoreLot> lots() {
    return lots(null);
  }

  /** List the lots of all stores: <code>GET /lots</code>. */
  public AsyncPages<StoreLot> lots(LotsQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/lots").with(query)), "lots", "after", 1000, StoreLot::new);
  }

  /** List the rows whose dates a store should check, and its blocked lots: <code>GET /stores/{storeId}/date-list</code>. */
  public CompletableFuture<DateList> dateList(String storeId) {
    return dateList(storeId, null);
  }

  /** List the rows whose dates a store should check, and its blocked lots: <code>GET /stores/{storeId}/date-list</code>. */
  public CompletableFuture<DateList> dateList(String storeId, DateListQuery query) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/stores/{storeId}/date-list", storeId)).with(query)), DateList::new);
  }

  /** Show where a lot came in and went: <code>GET /catalog/{itemId}/lots/{lot}</code>. */
  public CompletableFuture<LotTrace> lotTrace(String itemId, String lot) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/catalog/{itemId}/lots/{lot}", itemId, lot))), LotTrace::new);
  }

  /** Block what may be left of a lot in every store, and what arrives later: <code>PUT /catalog/{itemId}/lots/{lot}/stop-
   * sale</code>. */
  public CompletableFuture<StoppedLots> stopLotSale(String itemId, String lot, NewLotStopSale body) {
    return stopLotSale(itemId, lot, body, null);
  }

  /** Block what may be left of a lot in every store, and what arrives later: <code>PUT /catalog/{itemId}/lots/{lot}/stop-
   * sale</code>. */
  public CompletableFuture<StoppedLots> stopLotSale(String itemId, String lot, NewLotStopSale body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/catalog/{itemId}/lots/{lot}/stop-sale", itemId, lot), body, idempotencyKey), StoppedLots::new);
  }

  /** End the recall of a lot, and release its open blocks: <code>DELETE /catalog/{itemId}/lots/{lot}/stop-sale</code>. */
  public CompletableFuture<StoppedLots> resumeLotSale(String itemId, String lot) {
    return resumeLotSale(itemId, lot, null);
  }

  /** End the recall of a lot, and release its open blocks: <code>DELETE /catalog/{itemId}/lots/{lot}/stop-sale</code>. */
  public CompletableFuture<StoppedLots> resumeLotSale(String itemId, String lot, String idempotencyKey) {
    return caller.send(() -> Call.write("DELETE", Call.path("/catalog/{itemId}/lots/{lot}/stop-sale", itemId, lot), null, idempotencyKey), StoppedLots::new);
  }

  /** Create a multi-line hold atomically: <code>POST /holds</code>. */
  public CompletableFuture<Hold> hold(NewHold body) {
    return hold(body, null);
  }

  /** Create a multi-line hold atomically: <code>POST /holds</code>. */
  public CompletableFuture<Hold> hold(NewHold body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/holds", body, idempotencyKey, "holdId"), Hold::new);
  }

  /** Reserve stock with a single-line hold: <code>POST /inventory/{storeId}/items/{itemId}/reserve</code>. */
  public CompletableFuture<Hold> reserve(String storeId, String itemId, Reserve body) {
    return reserve(storeId, itemId, body, null);
  }

  /** Reserve stock with a single-line hold: <code>POST /inventory/{storeId}/items/{itemId}/reserve</code>. */
  public CompletableFuture<Hold> reserve(String storeId, String itemId, Reserve body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/reserve", storeId, itemId), body, idempotencyKey, "holdId"), Hold::new);
  }

  /** Get a hold: <code>GET /holds/{holdId}</code>. */
  public CompletableFuture<Hold> getHold(String holdId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/holds/{holdId}", holdId))), Hold::new);
  }

  /** List holds, by default the open ones by earliest expiry: <code>GET /holds</code>. */
  public AsyncPages<Hold> holds() {
    return holds(null);
  }

  /** List holds, by default the open ones by earliest expiry: <code>GET /holds</code>. */
  public AsyncPages<Hold> holds(HoldsQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/holds").with(query)), "holds", "after", 1000, Hold::new);
  }

  /** Confirm a hold as sold, fully or partially: <code>POST /holds/{holdId}/confirm</code>. */
  public CompletableFuture<Hold> confirm(String holdId) {
    return confirm(holdId, null);
  }

  /** Confirm a hold as sold, fully or partially: <code>POST /holds/{holdId}/confirm</code>. */
  public CompletableFuture<Hold> confirm(String holdId, ConfirmHold body) {
    return confirm(holdId, body, null);
  }

  /** Confirm a hold as sold, fully or partially: <code>POST /holds/{holdId}/confirm</code>. */
  public CompletableFuture<Hold> confirm(String holdId, ConfirmHold body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/holds/{holdId}/confirm", holdId), body, idempotencyKey), Hold::new);
  }

  /** Release a hold, fully or partially: <code>POST /holds/{holdId}/release</code>. */
  public CompletableFuture<Hold> release(String holdId) {
    return release(holdId, null);
  }

  /** Release a hold, fully or partially: <code>POST /holds/{holdId}/release</code>. */
  public CompletableFuture<Hold> release(String holdId, ReleaseHold body) {
    return release(holdId, body, null);
  }

  /** Release a hold, fully or partially: <code>POST /holds/{holdId}/release</code>. */
  public CompletableFuture<Hold> release(String holdId, ReleaseHold body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/holds/{holdId}/release", holdId), body, idempotencyKey), Hold::new);
  }

  /** Confirm a hold on this row, fully or partially: <code>POST /inventory/{storeId}/items/{itemId}/confirm</code>. */
  public CompletableFuture<Hold> confirmLine(String storeId, String itemId, Confirm body) {
    return confirmLine(storeId, itemId, body, null);
  }

  /** Confirm a hold on this row, fully or partially: <code>POST /inventory/{storeId}/items/{itemId}/confirm</code>. */
  public CompletableFuture<Hold> confirmLine(String storeId, String itemId, Confirm body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/confirm", storeId, itemId), body, idempotencyKey), Hold::new);
  }

  /** Release a hold on this row, fully or partially: <code>POST /inventory/{storeId}/items/{itemId}/release</code>. */
  public CompletableFuture<Hold> releaseLine(String storeId, String itemId, Release body) {
    return releaseLine(storeId, itemId, body, null);
  }

  /** Release a hold on this row, fully or partially: <code>POST /inventory/{storeId}/items/{itemId}/release</code>. */
  public CompletableFuture<Hold> releaseLine(String storeId, String itemId, Release body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/inventory/{storeId}/items/{itemId}/release", storeId, itemId), body, idempotencyKey), Hold::new);
  }

  /** Extend a hold: <code>POST /holds/{holdId}/extend</code>. */
  public CompletableFuture<Hold> extend(String holdId, long ttlSeconds) {
    return extend(holdId, ttlSeconds, null);
  }

  /** Extend a hold: <code>POST /holds/{holdId}/extend</code>. */
  public CompletableFuture<Hold> extend(String holdId, long ttlSeconds, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/holds/{holdId}/extend", holdId), Call.fields("ttlSeconds", ttlSeconds), idempotencyKey), Hold::new);
  }

  /** Replace an open hold's lines atomically: <code>PUT /holds/{holdId}/lines</code>. */
  public CompletableFuture<Hold> replaceHoldLines(String holdId, NewHoldLines body) {
    return replaceHoldLines(holdId, body, null);
  }

  /** Replace an open hold's lines atomically: <code>PUT /holds/{holdId}/lines</code>. */
  public CompletableFuture<Hold> replaceHoldLines(String holdId, NewHoldLines body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/holds/{holdId}/lines", holdId), body, idempotencyKey), Hold::new);
  }

  /** Take units off sale: <code>POST /blocks</code>. */
  public CompletableFuture<Hold> block(NewBlock body) {
    return block(body, null);
  }

  /** Take units off sale: <code>POST /blocks</code>. */
  public CompletableFuture<Hold> block(NewBlock body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/blocks", body, idempotencyKey, "holdId"), Hold::new);
  }

  /** Make blocked units sellable again: <code>POST /blocks/{holdId}/release</code>. */
  public CompletableFuture<Hold> releaseBlock(String holdId) {
    return releaseBlock(holdId, null);
  }

  /** Make blocked units sellable again: <code>POST /blocks/{holdId}/release</code>. */
  public CompletableFuture<Hold> releaseBlock(String holdId, EndBlock body) {
    return releaseBlock(holdId, body, null);
  }

  /** Make blocked units sellable again: <code>POST /blocks/{holdId}/release</code>. */
  public CompletableFuture<Hold> releaseBlock(String holdId, EndBlock body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/blocks/{holdId}/release", holdId), body, idempotencyKey), Hold::new);
  }

  /** Remove blocked units from the stock on hand: <code>POST /blocks/{holdId}/write-off</code>. */
  public CompletableFuture<Hold> writeOff(String holdId) {
    return writeOff(holdId, null);
  }

  /** Remove blocked units from the stock on hand: <code>POST /blocks/{holdId}/write-off</code>. */
  public CompletableFuture<Hold> writeOff(String holdId, EndBlock body) {
    return writeOff(holdId, body, null);
  }

  /** Remove blocked units from the stock on hand: <code>POST /blocks/{holdId}/write-off</code>. */
  public CompletableFuture<Hold> writeOff(String holdId, EndBlock body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/blocks/{holdId}/write-off", holdId), body, idempotencyKey), Hold::new);
  }

  /** Place an order, from lines or from an open hold: <code>POST /orders</code>. */
  public CompletableFuture<Order> placeOrder(PlaceOrder body) {
    return placeOrder(body, null);
  }

  /** Place an order, from lines or from an open hold: <code>POST /orders</code>. */
  public CompletableFuture<Order> placeOrder(PlaceOrder body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/orders", body, idempotencyKey, "orderId", "holdId"), Order::new);
  }

  /** Get an order: <code>GET /orders/{orderId}</code>. */
  public CompletableFuture<Order> getOrder(String orderId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/orders/{orderId}", orderId))), Order::new);
  }

  /** List orders: <code>GET /orders</code>. */
  public AsyncPages<Order> orders() {
    return orders(null);
  }

  /** List orders: <code>GET /orders</code>. */
  public AsyncPages<Order> orders(OrdersQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/orders").with(query)), "orders", "after", 1000, Order::new);
  }

  /** List the open orders on an oversold row: <code>GET /inventory/{storeId}/items/{itemId}/orders-at-risk</code>. */
  public AsyncPages<Order> ordersAtRisk(String storeId, String itemId) {
    return ordersAtRisk(storeId, itemId, null);
  }

  /** List the open orders on an oversold row: <code>GET /inventory/{storeId}/items/{itemId}/orders-at-risk</code>. */
  public AsyncPages<Order> ordersAtRisk(String storeId, String itemId, OrdersAtRiskQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/inventory/{storeId}/items/{itemId}/orders-at-risk", storeId, itemId)).with(query)), "orders", "after", 1000, Order::new);
  }

  /** Replace an order's lines, or edit a paid order: <code>PUT /orders/{orderId}/lines</code>. */
  public CompletableFuture<Order> replaceOrderLines(String orderId, ReplaceOrderLines body) {
    return replaceOrderLines(orderId, body, null);
  }

  /** Replace an order's lines, or edit a paid order: <code>PUT /orders/{orderId}/lines</code>. */
  public CompletableFuture<Order> replaceOrderLines(String orderId, ReplaceOrderLines body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/orders/{orderId}/lines", orderId), body, idempotencyKey, "holdId"), Order::new);
  }

  /** Extend an unpaid order's deadline: <code>POST /orders/{orderId}/extend</code>. */
  public CompletableFuture<Order> extendOrder(String orderId, long ttlSeconds) {
    return extendOrder(orderId, ttlSeconds, null);
  }

  /** Extend an unpaid order's deadline: <code>POST /orders/{orderId}/extend</code>. */
  public CompletableFuture<Order> extendOrder(String orderId, long ttlSeconds, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/extend", orderId), Call.fields("ttlSeconds", ttlSeconds), idempotencyKey), Order::new);
  }

  /** Extend an unpaid order's deadline: <code>POST /orders/{orderId}/extend</code>. */
  public CompletableFuture<Order> extendOrder(String orderId, ExtendOrder body) {
    return extendOrder(orderId, body, null);
  }

  /** Extend an unpaid order's deadline: <code>POST /orders/{orderId}/extend</code>. */
  public CompletableFuture<Order> extendOrder(String orderId, ExtendOrder body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/extend", orderId), body, idempotencyKey), Order::new);
  }

  /** Record the outcome of a payment: <code>POST /orders/{orderId}/payment</code>. */
  public CompletableFuture<Order> payOrder(String orderId, PayOrder body) {
    return payOrder(orderId, body, null);
  }

  /** Record the outcome of a payment: <code>POST /orders/{orderId}/payment</code>. */
  public CompletableFuture<Order> payOrder(String orderId, PayOrder body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/payment", orderId), body, idempotencyKey), Order::new);
  }

  /** Commit a deferred order without a payment: <code>POST /orders/{orderId}/commit</code>. */
  public CompletableFuture<Order> commitOrder(String orderId) {
    return commitOrder(orderId, null);
  }

  /** Commit a deferred order without a payment: <code>POST /orders/{orderId}/commit</code>. */
  public CompletableFuture<Order> commitOrder(String orderId, CommitOrder body) {
    return commitOrder(orderId, body, null);
  }

  /** Commit a deferred order without a payment: <code>POST /orders/{orderId}/commit</code>. */
  public CompletableFuture<Order> commitOrder(String orderId, CommitOrder body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/commit", orderId), body, idempotencyKey), Order::new);
  }

  /** Move an order's lines off oversold rows: <code>POST /orders/{orderId}/reroute</code>. */
  public CompletableFuture<Order> rerouteOrder(String orderId) {
    return rerouteOrder(orderId, null);
  }

  /** Move an order's lines off oversold rows: <code>POST /orders/{orderId}/reroute</code>. */
  public CompletableFuture<Order> rerouteOrder(String orderId, RerouteOrder body) {
    return rerouteOrder(orderId, body, null);
  }

  /** Move an order's lines off oversold rows: <code>POST /orders/{orderId}/reroute</code>. */
  public CompletableFuture<Order> rerouteOrder(String orderId, RerouteOrder body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/reroute", orderId), body, idempotencyKey), Order::new);
  }

  /** Record which open units of an order are set aside: <code>POST /orders/{orderId}/picks</code>. */
  public CompletableFuture<Order> pickOrder(String orderId) {
    return pickOrder(orderId, null);
  }

  /** Record which open units of an order are set aside: <code>POST /orders/{orderId}/picks</code>. */
  public CompletableFuture<Order> pickOrder(String orderId, OrderPicks body) {
    return pickOrder(orderId, body, null);
  }

  /** Record which open units of an order are set aside: <code>POST /orders/{orderId}/picks</code>. */
  public CompletableFuture<Order> pickOrder(String orderId, OrderPicks body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/picks", orderId), body, idempotencyKey), Order::new);
  }

  /** Cancel an unpaid order, or open units of a paid one: <code>POST /orders/{orderId}/cancel</code>. */
  public CompletableFuture<Order> cancelOrder(String orderId) {
    return cancelOrder(orderId, null);
  }

  /** Cancel an unpaid order, or open units of a paid one: <code>POST /orders/{orderId}/cancel</code>. */
  public CompletableFuture<Order> cancelOrder(String orderId, CancelOrder body) {
    return cancelOrder(orderId, body, null);
  }

  /** Cancel an unpaid order, or open units of a paid one: <code>POST /orders/{orderId}/cancel</code>. */
  public CompletableFuture<Order> cancelOrder(String orderId, CancelOrder body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/cancel", orderId), body, idempotencyKey), Order::new);
  }

  /** Make a refund due, in any state of the order: <code>POST /orders/{orderId}/refunds</code>. */
  public CompletableFuture<Order> requestRefund(String orderId, NewRefund body) {
    return requestRefund(orderId, body, null);
  }

  /** Make a refund due, in any state of the order: <code>POST /orders/{orderId}/refunds</code>. */
  public CompletableFuture<Order> requestRefund(String orderId, NewRefund body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/refunds", orderId), body, idempotencyKey), Order::new);
  }

  /** Record that a refund was paid, or has failed: <code>POST /orders/{orderId}/refund</code>. */
  public CompletableFuture<Order> refundOrder(String orderId, RefundOrder body) {
    return refundOrder(orderId, body, null);
  }

  /** Record that a refund was paid, or has failed: <code>POST /orders/{orderId}/refund</code>. */
  public CompletableFuture<Order> refundOrder(String orderId, RefundOrder body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/refund", orderId), body, idempotencyKey), Order::new);
  }

  /** Record that a payment was charged back: <code>POST /orders/{orderId}/chargebacks</code>. */
  public CompletableFuture<Order> recordChargeback(String orderId, NewChargeback body) {
    return recordChargeback(orderId, body, null);
  }

  /** Record that a payment was charged back: <code>POST /orders/{orderId}/chargebacks</code>. */
  public CompletableFuture<Order> recordChargeback(String orderId, NewChargeback body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/chargebacks", orderId), body, idempotencyKey), Order::new);
  }

  /** Record that a dispute was won: <code>POST /orders/{orderId}/chargebacks/reverse</code>. */
  public CompletableFuture<Order> reverseChargeback(String orderId, ChargebackReversal body) {
    return reverseChargeback(orderId, body, null);
  }

  /** Record that a dispute was won: <code>POST /orders/{orderId}/chargebacks/reverse</code>. */
  public CompletableFuture<Order> reverseChargeback(String orderId, ChargebackReversal body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/chargebacks/reverse", orderId), body, idempotencyKey), Order::new);
  }

  /** Make a held refund due: <code>POST /orders/{orderId}/held-refunds/release</code>. */
  public CompletableFuture<Order> releaseRefund(String orderId, RefundRelease body) {
    return releaseRefund(orderId, body, null);
  }

  /** Make a held refund due: <code>POST /orders/{orderId}/held-refunds/release</code>. */
  public CompletableFuture<Order> releaseRefund(String orderId, RefundRelease body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/held-refunds/release", orderId), body, idempotencyKey), Order::new);
  }

  /** Withdraw a refund that is held or due: <code>POST /orders/{orderId}/held-refunds/dismiss</code>. */
  public CompletableFuture<Order> dismissRefund(String orderId, RefundDismissal body) {
    return dismissRefund(orderId, body, null);
  }

  /** Withdraw a refund that is held or due: <code>POST /orders/{orderId}/held-refunds/dismiss</code>. */
  public CompletableFuture<Order> dismissRefund(String orderId, RefundDismissal body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/held-refunds/dismiss", orderId), body, idempotencyKey), Order::new);
  }

  /** Record that units of a paid order left their stores: <code>POST /orders/{orderId}/fulfillments</code>. */
  public CompletableFuture<Order> fulfilOrder(String orderId, NewFulfillment body) {
    return fulfilOrder(orderId, body, null);
  }

  /** Record that units of a paid order left their stores: <code>POST /orders/{orderId}/fulfillments</code>. */
  public CompletableFuture<Order> fulfilOrder(String orderId, NewFulfillment body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/fulfillments", orderId), body, idempotencyKey), Order::new);
  }

  /** Take back units that left with an order: <code>POST /orders/{orderId}/returns</code>. */
  public CompletableFuture<Order> returnOrder(String orderId, NewReturn body) {
    return returnOrder(orderId, body, null);
  }

  /** Take back units that left with an order: <code>POST /orders/{orderId}/returns</code>. */
  public CompletableFuture<Order> returnOrder(String orderId, NewReturn body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/orders/{orderId}/returns", orderId), body, idempotencyKey), Order::new);
  }

  /** Transfer stock between stores, request a transfer, or announce a delivery: <code>POST /transfers</code>. */
  public CompletableFuture<Transfer> transfer(NewTransfer body) {
    return transfer(body, null);
  }

  /** Transfer stock between stores, request a transfer, or announce a delivery: <code>POST /transfers</code>. */
  public CompletableFuture<Transfer> transfer(NewTransfer body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/transfers", body, idempotencyKey, "transferId"), Transfer::new);
  }

  /** Ship a requested transfer, fully or partially: <code>POST /transfers/{transferId}/ship</code>. */
  public CompletableFuture<Transfer> shipTransfer(String transferId) {
    return shipTransfer(transferId, null);
  }

  /** Ship a requested transfer, fully or partially: <code>POST /transfers/{transferId}/ship</code>. */
  public CompletableFuture<Transfer> shipTransfer(String transferId, RequestShipment body) {
    return shipTransfer(transferId, body, null);
  }

  /** Ship a requested transfer, fully or partially: <code>POST /transfers/{transferId}/ship</code>. */
  public CompletableFuture<Transfer> shipTransfer(String transferId, RequestShipment body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/transfers/{transferId}/ship", transferId), body, idempotencyKey), Transfer::new);
  }

  /** Get a transfer: <code>GET /transfers/{transferId}</code>. */
  public CompletableFuture<Transfer> getTransfer(String transferId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/transfers/{transferId}", transferId))), Transfer::new);
  }

  /** List transfers and expected deliveries: <code>GET /transfers</code>. */
  public AsyncPages<Transfer> transfers() {
    return transfers(null);
  }

  /** List transfers and expected deliveries: <code>GET /transfers</code>. */
  public AsyncPages<Transfer> transfers(TransfersQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/transfers").with(query)), "transfers", "after", 1000, Transfer::new);
  }

  /** Change when goods are expected, or a delivery's quantity or cost: <code>PATCH /transfers/{transferId}</code>. */
  public CompletableFuture<Transfer> changeTransfer(String transferId, TransferChange body) {
    return changeTransfer(transferId, body, null);
  }

  /** Change when goods are expected, or a delivery's quantity or cost: <code>PATCH /transfers/{transferId}</code>. */
  public CompletableFuture<Transfer> changeTransfer(String transferId, TransferChange body, String idempotencyKey) {
    return caller.send(() -> Call.write("PATCH", Call.path("/transfers/{transferId}", transferId), body, idempotencyKey), Transfer::new);
  }

  /** Receive a transfer, fully or partially: <code>POST /transfers/{transferId}/receive</code>. */
  public CompletableFuture<Transfer> receiveTransfer(String transferId) {
    return receiveTransfer(transferId, null);
  }

  /** Receive a transfer, fully or partially: <code>POST /transfers/{transferId}/receive</code>. */
  public CompletableFuture<Transfer> receiveTransfer(String transferId, ReceiveTransfer body) {
    return receiveTransfer(transferId, body, null);
  }

  /** Receive a transfer, fully or partially: <code>POST /transfers/{transferId}/receive</code>. */
  public CompletableFuture<Transfer> receiveTransfer(String transferId, ReceiveTransfer body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/transfers/{transferId}/receive", transferId), body, idempotencyKey), Transfer::new);
  }

  /** Close a transfer whose remainder will not arrive: <code>POST /transfers/{transferId}/close</code>. */
  public CompletableFuture<Transfer> closeTransfer(String transferId, Close body) {
    return closeTransfer(transferId, body, null);
  }

  /** Close a transfer whose remainder will not arrive: <code>POST /transfers/{transferId}/close</code>. */
  public CompletableFuture<Transfer> closeTransfer(String transferId, Close body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/transfers/{transferId}/close", transferId), body, idempotencyKey), Transfer::new);
  }

  /** Cancel a transfer: <code>POST /transfers/{transferId}/cancel</code>. */
  public CompletableFuture<Transfer> cancelTransfer(String transferId) {
    return cancelTransfer(transferId, null);
  }

  /** Cancel a transfer: <code>POST /transfers/{transferId}/cancel</code>. */
  public CompletableFuture<Transfer> cancelTransfer(String transferId, Cancel body) {
    return cancelTransfer(transferId, body, null);
  }

  /** Cancel a transfer: <code>POST /transfers/{transferId}/cancel</code>. */
  public CompletableFuture<Transfer> cancelTransfer(String transferId, Cancel body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/transfers/{transferId}/cancel", transferId), body, idempotencyKey), Transfer::new);
  }

  /** Open a stocktake: <code>POST /stocktakes</code>. */
  public CompletableFuture<Stocktake> openStocktake(NewStocktake body) {
    return openStocktake(body, null);
  }

  /** Open a stocktake: <code>POST /stocktakes</code>. */
  public CompletableFuture<Stocktake> openStocktake(NewStocktake body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/stocktakes", body, idempotencyKey, "stocktakeId"), Stocktake::new);
  }

  /** Add, correct or withdraw 1 to 1,000 tallies, all or nothing: <code>POST /stocktakes/{stocktakeId}/tallies</code>. */
  public CompletableFuture<Stocktake> addTallies(String stocktakeId, List<NewTally> body) {
    return addTallies(stocktakeId, body, null);
  }

  /** Add, correct or withdraw 1 to 1,000 tallies, all or nothing: <code>POST /stocktakes/{stocktakeId}/tallies</code>. */
  public CompletableFuture<Stocktake> addTallies(String stocktakeId, List<NewTally> body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/stocktakes/{stocktakeId}/tallies", stocktakeId), body, idempotencyKey), Stocktake::new);
  }

  /** Get a stocktake with a page of its lines: <code>GET /stocktakes/{stocktakeId}</code>. */
  public AsyncPages<StocktakeLine> stocktakeLines(String stocktakeId) {
    return stocktakeLines(stocktakeId, null);
  }

  /** Get a stocktake with a page of its lines: <code>GET /stocktakes/{stocktakeId}</code>. */
  public AsyncPages<StocktakeLine> stocktakeLines(String stocktakeId, StocktakeLinesQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/stocktakes/{stocktakeId}", stocktakeId)).with(query)), "lines", "after", 1000, StocktakeLine::new);
  }

  /** List open and recent stocktakes: <code>GET /stocktakes</code>. */
  public AsyncPages<Stocktake> stocktakes() {
    return stocktakes(null);
  }

  /** List open and recent stocktakes: <code>GET /stocktakes</code>. */
  public AsyncPages<Stocktake> stocktakes(StocktakesQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/stocktakes").with(query)), "stocktakes", "after", 1000, Stocktake::new);
  }

  /** Book one dated count for each item of a stocktake: <code>POST /stocktakes/{stocktakeId}/post</code>. */
  public CompletableFuture<Stocktake> postStocktake(String stocktakeId, StocktakePosting body) {
    return postStocktake(stocktakeId, body, null);
  }

  /** Book one dated count for each item of a stocktake: <code>POST /stocktakes/{stocktakeId}/post</code>. */
  public CompletableFuture<Stocktake> postStocktake(String stocktakeId, StocktakePosting body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/stocktakes/{stocktakeId}/post", stocktakeId), body, idempotencyKey), Stocktake::new);
  }

  /** Join, finish or submit an open stocktake: <code>POST /stocktakes/{stocktakeId}/counters</code>. */
  public CompletableFuture<Stocktake> reportCounter(String stocktakeId, CounterReport body) {
    return reportCounter(stocktakeId, body, null);
  }

  /** Join, finish or submit an open stocktake: <code>POST /stocktakes/{stocktakeId}/counters</code>. */
  public CompletableFuture<Stocktake> reportCounter(String stocktakeId, CounterReport body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/stocktakes/{stocktakeId}/counters", stocktakeId), body, idempotencyKey), Stocktake::new);
  }

  /** Book the held items of a posted stocktake: <code>POST /stocktakes/{stocktakeId}/post-late</code>. */
  public CompletableFuture<Stocktake> postLateTallies(String stocktakeId) {
    return postLateTallies(stocktakeId, null);
  }

  /** Book the held items of a posted stocktake: <code>POST /stocktakes/{stocktakeId}/post-late</code>. */
  public CompletableFuture<Stocktake> postLateTallies(String stocktakeId, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/stocktakes/{stocktakeId}/post-late", stocktakeId), Call.fields(), idempotencyKey), Stocktake::new);
  }

  /** Book the held items of a posted stocktake: <code>POST /stocktakes/{stocktakeId}/post-late</code>. */
  public CompletableFuture<Stocktake> postLateTallies(String stocktakeId, LatePosting body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/stocktakes/{stocktakeId}/post-late", stocktakeId), body, idempotencyKey), Stocktake::new);
  }

  /** End an open stocktake without changing any stock: <code>POST /stocktakes/{stocktakeId}/cancel</code>. */
  public CompletableFuture<Stocktake> cancelStocktake(String stocktakeId) {
    return cancelStocktake(stocktakeId, null);
  }

  /** End an open stocktake without changing any stock: <code>POST /stocktakes/{stocktakeId}/cancel</code>. */
  public CompletableFuture<Stocktake> cancelStocktake(String stocktakeId, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/stocktakes/{stocktakeId}/cancel", stocktakeId), null, idempotencyKey), Stocktake::new);
  }

  /** Create, name, pause, close or open a store: <code>PUT /stores/{storeId}</code>. */
  public CompletableFuture<StoreStatus> putStore(String storeId) {
    return putStore(storeId, null);
  }

  /** Create, name, pause, close or open a store: <code>PUT /stores/{storeId}</code>. */
  public CompletableFuture<StoreStatus> putStore(String storeId, StoreChange body) {
    return putStore(storeId, body, null);
  }

  /** Create, name, pause, close or open a store: <code>PUT /stores/{storeId}</code>. */
  public CompletableFuture<StoreStatus> putStore(String storeId, StoreChange body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/stores/{storeId}", storeId), body, idempotencyKey), StoreStatus::new);
  }

  /** Delete a store's record, which leaves it open with its rows: <code>DELETE /stores/{storeId}</code>. */
  public CompletableFuture<StoreStatus> deleteStore(String storeId) {
    return deleteStore(storeId, null);
  }

  /** Delete a store's record, which leaves it open with its rows: <code>DELETE /stores/{storeId}</code>. */
  public CompletableFuture<StoreStatus> deleteStore(String storeId, String idempotencyKey) {
    return deleteStore(storeId, idempotencyKey, null);
  }

  /** Delete a store's record, which leaves it open with its rows: <code>DELETE /stores/{storeId}</code>. */
  public CompletableFuture<StoreStatus> deleteStore(String storeId, String idempotencyKey, DeleteStoreQuery query) {
    return caller.send(() -> Call.write("DELETE", Call.path("/stores/{storeId}", storeId), null, idempotencyKey).with(query), StoreStatus::new);
  }

  /** List the ids, names and states of all stores: <code>GET /store-directory</code>. */
  public AsyncPages<StoreEntry> storeDirectory() {
    return storeDirectory(null);
  }

  /** List the ids, names and states of all stores: <code>GET /store-directory</code>. */
  public AsyncPages<StoreEntry> storeDirectory(StoreDirectoryQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/store-directory").with(query)), "stores", "after", 1000, StoreEntry::new);
  }

  /** List a store's open orders, and why a closed store still has them: <code>GET /stores/{storeId}/open-orders</code>. */
  public AsyncPages<StoreOrder> storeOrders(String storeId) {
    return storeOrders(storeId, null);
  }

  /** List a store's open orders, and why a closed store still has them: <code>GET /stores/{storeId}/open-orders</code>. */
  public AsyncPages<StoreOrder> storeOrders(String storeId, StoreOrdersQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/stores/{storeId}/open-orders", storeId)).with(query)), "orders", "after", 1000, StoreOrder::new);
  }

  /** Report how far a store's events have been delivered: <code>POST /stores/{storeId}/heartbeat</code>. */
  public CompletableFuture<StoreStatus> heartbeat(String storeId, Heartbeat body) {
    return caller.send(() -> Call.unkeyed("POST", Call.path("/stores/{storeId}/heartbeat", storeId), body), StoreStatus::new);
  }

  /** Stop expecting heartbeats from a store until its next one: <code>DELETE /stores/{storeId}/heartbeat</code>. */
  public CompletableFuture<StoreStatus> stopMonitoring(String storeId) {
    return stopMonitoring(storeId, null);
  }

  /** Stop expecting heartbeats from a store until its next one: <code>DELETE /stores/{storeId}/heartbeat</code>. */
  public CompletableFuture<StoreStatus> stopMonitoring(String storeId, String idempotencyKey) {
    return caller.send(() -> Call.write("DELETE", Call.path("/stores/{storeId}/heartbeat", storeId), null, idempotencyKey), StoreStatus::new);
  }

  /** Pause or resume the write-back of a store's agent: <code>PUT /stores/{storeId}/write-back</code>. */
  public CompletableFuture<StoreStatus> changeWriteBack(String storeId, WriteBackChange body) {
    return changeWriteBack(storeId, body, null);
  }

  /** Pause or resume the write-back of a store's agent: <code>PUT /stores/{storeId}/write-back</code>. */
  public CompletableFuture<StoreStatus> changeWriteBack(String storeId, WriteBackChange body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", Call.path("/stores/{storeId}/write-back", storeId), body, idempotencyKey), StoreStatus::new);
  }

  /** Get a store's record, and tell whether it is live or silent: <code>GET /stores/{storeId}</code>. */
  public CompletableFuture<StoreStatus> storeStatus(String storeId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/stores/{storeId}", storeId))), StoreStatus::new);
  }

  /** List the stores that send heartbeats: <code>GET /heartbeats</code>. */
  public AsyncPages<StoreStatus> storeStatuses() {
    return storeStatuses(null);
  }

  /** List the stores that send heartbeats: <code>GET /heartbeats</code>. */
  public AsyncPages<StoreStatus> storeStatuses(StoreStatusesQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/heartbeats").with(query)), "stores", "after", 1000, StoreStatus::new);
  }

  /** Create a code that enrols one device of a store: <code>POST /enrolments</code>. */
  public CompletableFuture<EnrolmentCode> createEnrolment(NewEnrolment body) {
    return caller.send(() -> Call.unkeyed("POST", "/enrolments", body), EnrolmentCode::new);
  }

  /** Exchange an enrolment code for an API key: <code>POST /enrolments/redeem</code>. */
  public CompletableFuture<EnrolledDevice> redeemEnrolment(String code, String secret) {
    return caller.send(() -> Call.unkeyed("POST", "/enrolments/redeem", Call.fields("code", code, "secret", secret)), EnrolledDevice::new);
  }

  /** Revoke an API key: <code>DELETE /keys/{name}</code>. */
  public CompletableFuture<MadeApiKey> revokeKey(String name) {
    return revokeKey(name, null);
  }

  /** Revoke an API key: <code>DELETE /keys/{name}</code>. */
  public CompletableFuture<MadeApiKey> revokeKey(String name, String idempotencyKey) {
    return caller.send(() -> Call.write("DELETE", Call.path("/keys/{name}", name), null, idempotencyKey), MadeApiKey::new);
  }

  /** Give an API key a new secret: <code>POST /keys/{name}/rotate</code>. */
  public CompletableFuture<KeySecrets> rotateKey(String name) {
    return rotateKey(name, null);
  }

  /** Give an API key a new secret: <code>POST /keys/{name}/rotate</code>. */
  public CompletableFuture<KeySecrets> rotateKey(String name, KeyRotation body) {
    return rotateKey(name, body, null);
  }

  /** Give an API key a new secret: <code>POST /keys/{name}/rotate</code>. */
  public CompletableFuture<KeySecrets> rotateKey(String name, KeyRotation body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/keys/{name}/rotate", name), body, idempotencyKey), KeySecrets::new);
  }

  /** End old secrets of an API key now: <code>POST /keys/{name}/expire</code>. */
  public CompletableFuture<KeySecrets> expireSecrets(String name) {
    return expireSecrets(name, null);
  }

  /** End old secrets of an API key now: <code>POST /keys/{name}/expire</code>. */
  public CompletableFuture<KeySecrets> expireSecrets(String name, SecretExpiry body) {
    return expireSecrets(name, body, null);
  }

  /** End old secrets of an API key now: <code>POST /keys/{name}/expire</code>. */
  public CompletableFuture<KeySecrets> expireSecrets(String name, SecretExpiry body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/keys/{name}/expire", name), body, idempotencyKey), KeySecrets::new);
  }

  /** Get the authenticated caller: <code>GET /whoami</code>. */
  public CompletableFuture<WhoAmI> whoAmI() {
    return caller.send(() -> Call.read("/whoami"), WhoAmI::new);
  }

  /** List ledger records, oldest first: <code>GET /movements</code>. */
  public AsyncPages<LedgerRecord> movements() {
    return movements(null);
  }

  /** List ledger records, oldest first: <code>GET /movements</code>. */
  public AsyncPages<LedgerRecord> movements(MovementsQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/movements").with(query)), "movements", "after", 1000, LedgerRecord::of);
  }

  /** List a row's movements, newest first: <code>GET /inventory/{storeId}/items/{itemId}/movements</code>. */
  public AsyncPages<Movement> history(String storeId, String itemId) {
    return history(storeId, itemId, null);
  }

  /** List a row's movements, newest first: <code>GET /inventory/{storeId}/items/{itemId}/movements</code>. */
  public AsyncPages<Movement> history(String storeId, String itemId, HistoryQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/inventory/{storeId}/items/{itemId}/movements", storeId, itemId)).with(query)), "movements", "before", 1000, Movement::new);
  }

  /** List an order's events and movements, newest first: <code>GET /orders/{orderId}/movements</code>. */
  public AsyncPages<LedgerRecord> orderHistory(String orderId) {
    return orderHistory(orderId, null);
  }

  /** List an order's events and movements, newest first: <code>GET /orders/{orderId}/movements</code>. */
  public AsyncPages<LedgerRecord> orderHistory(String orderId, OrderHistoryQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/orders/{orderId}/movements", orderId)).with(query)), "movements", "before", 1000, LedgerRecord::of);
  }

  /** Reverse a movement, a fulfillment or a return that never happened: <code>POST /movements/{seq}/reverse</code>. */
  public CompletableFuture<Row> reverseMovement(long seq, NewReversal body) {
    return reverseMovement(seq, body, null);
  }

  /** Reverse a movement, a fulfillment or a return that never happened: <code>POST /movements/{seq}/reverse</code>. */
  public CompletableFuture<Row> reverseMovement(long seq, NewReversal body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/movements/{seq}/reverse", seq), body, idempotencyKey), Row::new);
  }

  /** Record the book entries that agree with the records: <code>POST /runs/{runId}/agreements</code>. */
  public CompletableFuture<AgreementResult> recordAgreement(String runId, BookEntries body) {
    return caller.send(() -> Call.unkeyed("POST", Call.path("/runs/{runId}/agreements", runId), body), AgreementResult::new);
  }

  /** Withdraw book entries that have agreed: <code>POST /runs/{runId}/agreements/withdraw</code>. */
  public CompletableFuture<AgreementResult> withdrawAgreement(String runId, AgreementWithdrawal body) {
    return caller.send(() -> Call.unkeyed("POST", Call.path("/runs/{runId}/agreements/withdraw", runId), body), AgreementResult::new);
  }

  /** List the agreements of a run or a store: <code>GET /agreements</code>. */
  public CompletableFuture<AgreementList> agreements() {
    return agreements(null);
  }

  /** List the agreements of a run or a store: <code>GET /agreements</code>. */
  public CompletableFuture<AgreementList> agreements(AgreementsQuery query) {
    return caller.send(() -> caller.consistent(Call.read("/agreements").with(query)), AgreementList::new);
  }

  /** List a store's rows that have agreed with a run: <code>GET /runs/{runId}/agreements</code>. */
  public AsyncPages<AgreedRow> agreedRows(String runId, AgreedRowsQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/runs/{runId}/agreements", runId)).with(query)), "rows", "after", 1000, AgreedRow::new);
  }

  /** List what a run has changed besides stock: <code>GET /runs/{runId}/changes</code>. */
  public AsyncPages<RunChange> runChanges(String runId) {
    return runChanges(runId, null);
  }

  /** List what a run has changed besides stock: <code>GET /runs/{runId}/changes</code>. */
  public AsyncPages<RunChange> runChanges(String runId, RunChangesQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read(Call.path("/runs/{runId}/changes", runId)).with(query)), "changes", "after", 1000, RunChange::new);
  }

  /** Find the movements of an import or a posted stocktake: <code>GET /runs/{runId}</code>. */
  public CompletableFuture<Run> getRun(String runId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/runs/{runId}", runId))), Run::new);
  }

  /** Report promises kept and broken, count accuracy and losses: <code>GET /report</code>. */
  public CompletableFuture<Report> report() {
    return report(null);
  }

  /** Report promises kept and broken, count accuracy and losses: <code>GET /report</code>. */
  public CompletableFuture<Report> report(ReportQuery query) {
    return caller.send(() -> caller.consistent(Call.read("/report").with(query)), Report::new);
  }

  /** Report the value of the stock by store and category: <code>GET /report/stock-value</code>. */
  public AsyncPages<StoreValue> stockValue() {
    return stockValue(null);
  }

  /** Report the value of the stock by store and category: <code>GET /report/stock-value</code>. */
  public AsyncPages<StoreValue> stockValue(StockValueQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/report/stock-value").with(query)), "stores", "after", 1000, StoreValue::new);
  }

  /** Report each store's opening value, movements, revaluation and closing value: <code>GET /report/period</code>. */
  public AsyncPages<StorePeriod> periodReport() {
    return periodReport(null);
  }

  /** Report each store's opening value, movements, revaluation and closing value: <code>GET /report/period</code>. */
  public AsyncPages<StorePeriod> periodReport(PeriodReportQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/report/period").with(query)), "stores", "after", 1000, StorePeriod::new);
  }

  /** List the rows that a store should count first: <code>GET /stores/{storeId}/count-list</code>. */
  public CompletableFuture<CountList> countList(String storeId) {
    return countList(storeId, null);
  }

  /** List the rows that a store should count first: <code>GET /stores/{storeId}/count-list</code>. */
  public CompletableFuture<CountList> countList(String storeId, CountListQuery query) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/stores/{storeId}/count-list", storeId)).with(query)), CountList::new);
  }

  /** Report each item's opening balance, movements and closing balance: <code>GET /report/items</code>. */
  public AsyncPages<ItemMovements> itemReport(ItemReportQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/report/items").with(query)), "items", "after", 1000, ItemMovements::new);
  }

  /** Get the chain's time zone: <code>GET /time-zone</code>. */
  public CompletableFuture<ChainTimeZone> timeZone() {
    return caller.send(() -> caller.consistent(Call.read("/time-zone")), ChainTimeZone::new);
  }

  /** Set the chain's time zone: <code>PUT /time-zone</code>. */
  public CompletableFuture<ChainTimeZone> setTimeZone(NewTimeZone body) {
    return setTimeZone(body, null);
  }

  /** Set the chain's time zone: <code>PUT /time-zone</code>. */
  public CompletableFuture<ChainTimeZone> setTimeZone(NewTimeZone body, String idempotencyKey) {
    return caller.send(() -> Call.write("PUT", "/time-zone", body, idempotencyKey), ChainTimeZone::new);
  }

  /** List the closed periods, and the progress of a close: <code>GET /periods</code>. */
  public CompletableFuture<PeriodList> periods() {
    return caller.send(() -> caller.consistent(Call.read("/periods")), PeriodList::new);
  }

  /** Close the days since the last close, in the background: <code>POST /periods/close</code>. */
  public CompletableFuture<PeriodList> closePeriod(PeriodClose body) {
    return closePeriod(body, null);
  }

  /** Close the days since the last close, in the background: <code>POST /periods/close</code>. */
  public CompletableFuture<PeriodList> closePeriod(PeriodClose body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/periods/close", body, idempotencyKey), PeriodList::new);
  }

  /** Reopen the last period, in the background: <code>POST /periods/reopen</code>. */
  public CompletableFuture<PeriodList> reopenPeriod(PeriodReopening body) {
    return reopenPeriod(body, null);
  }

  /** Reopen the last period, in the background: <code>POST /periods/reopen</code>. */
  public CompletableFuture<PeriodList> reopenPeriod(PeriodReopening body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/periods/reopen", body, idempotencyKey), PeriodList::new);
  }

  /** Create a subscription or rotate its secret: <code>POST /subscriptions</code>. */
  public CompletableFuture<SubscriptionRef> addSubscription(NewSubscription body) {
    return addSubscription(body, null);
  }

  /** Create a subscription or rotate its secret: <code>POST /subscriptions</code>. */
  public CompletableFuture<SubscriptionRef> addSubscription(NewSubscription body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/subscriptions", body, idempotencyKey, "subscriptionId"), SubscriptionRef::new);
  }

  /** Get a subscription: <code>GET /subscriptions/{subscriptionId}</code>. */
  public CompletableFuture<Subscription> getSubscription(String subscriptionId) {
    return getSubscription(subscriptionId, null);
  }

  /** Get a subscription: <code>GET /subscriptions/{subscriptionId}</code>. */
  public CompletableFuture<Subscription> getSubscription(String subscriptionId, SubscriptionQuery query) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/subscriptions/{subscriptionId}", subscriptionId)).with(query)), Subscription::new);
  }

  /** List subscriptions: <code>GET /subscriptions</code>. */
  public AsyncPages<Subscription> subscriptions() {
    return subscriptions(null);
  }

  /** List subscriptions: <code>GET /subscriptions</code>. */
  public AsyncPages<Subscription> subscriptions(SubscriptionsQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/subscriptions").with(query)), "subscriptions", "after", 1000, Subscription::new);
  }

  /** Delete a subscription: <code>DELETE /subscriptions/{subscriptionId}</code>. */
  public CompletableFuture<SubscriptionRef> removeSubscription(String subscriptionId) {
    return removeSubscription(subscriptionId, null);
  }

  /** Delete a subscription: <code>DELETE /subscriptions/{subscriptionId}</code>. */
  public CompletableFuture<SubscriptionRef> removeSubscription(String subscriptionId, String idempotencyKey) {
    return caller.send(() -> Call.write("DELETE", Call.path("/subscriptions/{subscriptionId}", subscriptionId), null, idempotencyKey), SubscriptionRef::new);
  }

  /** Store a dead letter: <code>POST /dead-letters</code>. */
  public CompletableFuture<DeadLetterRef> keepDeadLetter(NewDeadLetter body) {
    return keepDeadLetter(body, null);
  }

  /** Store a dead letter: <code>POST /dead-letters</code>. */
  public CompletableFuture<DeadLetterRef> keepDeadLetter(NewDeadLetter body, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", "/dead-letters", body, idempotencyKey, "deadLetterId"), DeadLetterRef::new);
  }

  /** Get a dead letter: <code>GET /dead-letters/{deadLetterId}</code>. */
  public CompletableFuture<DeadLetter> getDeadLetter(String deadLetterId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/dead-letters/{deadLetterId}", deadLetterId))), DeadLetter::new);
  }

  /** List dead letters: <code>GET /dead-letters</code>. */
  public AsyncPages<DeadLetter> deadLetters() {
    return deadLetters(null);
  }

  /** List dead letters: <code>GET /dead-letters</code>. */
  public AsyncPages<DeadLetter> deadLetters(DeadLettersQuery query) {
    return new AsyncPages<>(caller, caller.consistent(Call.read("/dead-letters").with(query)), "deadLetters", "after", 20, DeadLetter::new);
  }

  /** Count dead letters by cause and item: <code>GET /dead-letter-groups</code>. */
  public CompletableFuture<DeadLetterGroups> deadLetterGroups() {
    return deadLetterGroups(null);
  }

  /** Count dead letters by cause and item: <code>GET /dead-letter-groups</code>. */
  public CompletableFuture<DeadLetterGroups> deadLetterGroups(DeadLetterGroupsQuery query) {
    return caller.send(() -> caller.consistent(Call.read("/dead-letter-groups").with(query)), DeadLetterGroups::new);
  }

  /** Mark a dead letter for retry: <code>POST /dead-letters/{deadLetterId}/requeue</code>. */
  public CompletableFuture<DeadLetterRef> requeueDeadLetter(String deadLetterId) {
    return requeueDeadLetter(deadLetterId, null);
  }

  /** Mark a dead letter for retry: <code>POST /dead-letters/{deadLetterId}/requeue</code>. */
  public CompletableFuture<DeadLetterRef> requeueDeadLetter(String deadLetterId, String idempotencyKey) {
    return caller.send(() -> Call.write("POST", Call.path("/dead-letters/{deadLetterId}/requeue", deadLetterId), Call.fields(), idempotencyKey), DeadLetterRef::new);
  }

  /** Delete a dead letter: <code>DELETE /dead-letters/{deadLetterId}</code>. */
  public CompletableFuture<DeadLetterRef> removeDeadLetter(String deadLetterId) {
    return removeDeadLetter(deadLetterId, null);
  }

  /** Delete a dead letter: <code>DELETE /dead-letters/{deadLetterId}</code>. */
  public CompletableFuture<DeadLetterRef> removeDeadLetter(String deadLetterId, String idempotencyKey) {
    return caller.send(() -> Call.write("DELETE", Call.path("/dead-letters/{deadLetterId}", deadLetterId), null, idempotencyKey), DeadLetterRef::new);
  }
}
