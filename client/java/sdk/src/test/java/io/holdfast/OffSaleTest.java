package io.holdfast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.error.InsufficientStockException;
import io.holdfast.model.CatalogEntry;
import io.holdfast.model.CatalogItem;
import io.holdfast.model.CatalogQuery;
import io.holdfast.model.ItemCode;
import io.holdfast.model.ItemCost;
import io.holdfast.model.ItemOrder;
import io.holdfast.model.ItemOrdersQuery;
import io.holdfast.model.ItemReportQuery;
import io.holdfast.model.LotsQuery;
import io.holdfast.model.NewLaunch;
import io.holdfast.model.NewLotStopSale;
import io.holdfast.model.NewSku;
import io.holdfast.model.NewStopSale;
import io.holdfast.model.NewTransfer;
import io.holdfast.model.PlaceOrder;
import io.holdfast.model.Receive;
import io.holdfast.model.RequestShipment;
import io.holdfast.model.SourcedLineBody;
import io.holdfast.model.StockValueQuery;
import io.holdfast.model.StoreChange;
import io.holdfast.model.Transfer;
import io.holdfast.tools.Programs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Store records, stop-sales, lots, launches, transfer requests and costs, against the real cluster. */
class OffSaleTest {
  private static final HoldfastClient CLIENT = Programs.cluster().build();

  private final String store = "S-" + UUID.randomUUID();
  private final String item = "I-" + UUID.randomUUID();
  private final PlaceOrder basket =
      PlaceOrder.builder().lines(SourcedLineBody.builder().storeId(store).itemId(item).qty(1).build()).build();

  @BeforeEach
  void stock() {
    CLIENT.createSku(NewSku.builder().storeId(store).itemId(item).available(10).build());
  }

  @AfterAll
  static void close() {
    CLIENT.close();
  }

  @Test
  void aRecordKeepsAbsentFieldsAndAClosedStoreListsItsOrders() {
    CLIENT.placeOrder(basket);
    CLIENT.putStore(store, StoreChange.builder().name("Leeds").pausedUntil(Instant.now().plus(Duration.ofDays(3))).build());
    var paused = CLIENT.putStore(store, StoreChange.builder().pausedUntil(null).build());
    assertEquals(List.of("Leeds", "PAUSED"), List.of(paused.name(), paused.tradingState()));
    assertNull(paused.pausedUntil());

    CLIENT.putStore(store, StoreChange.builder().tradingState(StoreChange.TradingState.CLOSED).build());
    assertEquals("STORE_CLOSED", assertThrows(InsufficientStockException.class, () -> CLIENT.placeOrder(basket)).problem().cause());
    assertEquals("NOT_REROUTABLE", CLIENT.storeOrders(store).toList().get(0).reason());
    assertTrue(CLIENT.storeDirectory().stream().anyMatch(it -> it.storeId().equals(store) && it.tradingState().equals("CLOSED")));
    assertNull(CLIENT.deleteStore(store).tradingState());
  }

  @Test
  void aStopSaleListsItsOrdersPageByPage() {
    var orders = List.of(CLIENT.placeOrder(basket).orderId(), CLIENT.placeOrder(basket).orderId());
    assertEquals("recall", CLIENT.stopSale(item, NewStopSale.builder().reason("recall").build()).stopSale().reason());
    assertTrue(CLIENT.offSale().itemIds().contains(item));
    assertEquals(orders, CLIENT.itemOrders(item, ItemOrdersQuery.builder().limit(1).build()).stream().map(ItemOrder::orderId).toList());
    var shipped = ItemOrdersQuery.builder().stage(ItemOrdersQuery.Stage.SHIPPED).since(Instant.EPOCH).build();
    assertEquals(List.of(), CLIENT.itemOrders(item, shipped).toList());
    assertNull(CLIENT.resumeSale(item).stopSale());
  }

  @Test
  void aRecallBlocksOneLotAndItsLabelSaysSo() {
    CLIENT.putCatalogItem(item, CatalogEntry.builder().codes(ItemCode.builder().code("5012345678900").build()).build());
    CLIENT.receive(store, item, Receive.builder().qty(4).lot("A/1").expiresOn("2099-01-31").build());
    CLIENT.receive(store, item, Receive.builder().qty(6).lot("B").expiresOn("2099-02-28").build());
    var early = CLIENT.lots(LotsQuery.builder().itemId(item).expiresBy("2099-01-31").build());
    assertEquals(List.of("A/1"), early.stream().map(it -> it.lot()).toList());
    assertEquals(2, CLIENT.storeLots(store).lots().size());

    CLIENT.stopLotSale(item, "A/1", NewLotStopSale.builder().reason("recall").build());
    assertEquals(4, CLIENT.lotTrace(item, "A/1").stores().getFirst().blockedQty());
    assertEquals("RECALLED", CLIENT.dateList(store).tasks().getFirst().cause());
    assertEquals("RECALLED", CLIENT.itemWithCode("010501234567890010A/1").orElseThrow().label().status());
    assertEquals(List.of(), CLIENT.resumeLotSale(item, "A/1").lots());
  }

  @Test
  void aLaunchRefusesOrdersBeforeItsStart() {
    var start = Instant.parse("2999-03-01T09:00:00Z");
    CLIENT.setLaunch(item, NewLaunch.builder().startsAt(start).build());
    var problem = assertThrows(InsufficientStockException.class, () -> CLIENT.placeOrder(basket)).problem();
    assertEquals(List.of("NOT_STARTED", start), List.of(problem.cause(), Instant.parse(problem.startsAt())));
    assertEquals(false, CLIENT.launch(item).started());
    assertNull(CLIENT.endLaunch(item).launch());
  }

  @Test
  void anItemKeepsItsCostIsShippedInPartAndIsReportedAtThatCost() {
    var cost = ItemCost.builder().amountMinor(250).currency("EUR").build();
    CLIENT.putCatalogItem(item, CatalogEntry.builder().category(item).supplier("Acme").attributes(Map.of("size", "M")).cost(cost).build());
    CatalogItem entry = CLIENT.putCatalogItem(item, CatalogEntry.builder().supplier(null).build());
    assertNull(entry.supplier());
    assertEquals(List.of(entry), CLIENT.catalog(CatalogQuery.builder().category(item).attribute("size=M").build()).toList());
    assertTrue(CLIENT.categories().categories().stream().anyMatch(it -> it.name().equals(item)));

    CLIENT.createSku(NewSku.builder().storeId(store + "-B").itemId(item).available(0).build());
    Transfer request = CLIENT.transfer(
        NewTransfer.builder().itemId(item).fromStoreId(store).toStoreId(store + "-B").qty(6).requested(true).build());
    assertEquals("REQUESTED", request.status());
    assertEquals(4, CLIENT.shipTransfer(request.transferId(), RequestShipment.builder().qty(4).build()).inTransit());
    assertEquals(4, CLIENT.itemReport(ItemReportQuery.builder().storeId(store).build()).toList().get(0).transferredOut());
    assertEquals(1500, CLIENT.stockValue(StockValueQuery.builder().storeId(store).build()).toList().get(0).value().get(0).amountMinor());
  }
}
