package io.holdfast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.error.InsufficientStockException;
import io.holdfast.error.UnauthenticatedException;
import io.holdfast.internal.Caller;
import io.holdfast.model.NewSku;
import io.holdfast.model.PlaceOrder;
import io.holdfast.model.Receive;
import io.holdfast.model.Reserve;
import io.holdfast.model.SourcedLineBody;
import io.holdfast.tools.FakeNode;
import io.holdfast.tools.FakeNode.Reply;
import io.holdfast.tools.Programs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CoalescingTest {
  private static final String ITEM = "TEE/RÖD +M";
  private static final int CALLERS = 4;
  private static final Reserve ONE = Reserve.builder().qty(1).build();

  private final String store = "S-" + UUID.randomUUID();

  @Test
  void concurrentReservationsEachGetTheirOwnOutcome() {
    try (var client = cluster().build()) {
      client.createSku(NewSku.builder().storeId(store).itemId(ITEM).available(150).build());
      var calls = IntStream.range(0, 150)
          .mapToObj(n -> client.async().reserve(store, ITEM, Reserve.builder().qty(1).owner("Jörg " + n).build())).toList();
      IntStream.range(0, 150).forEach(n -> assertEquals("Jörg " + n, calls.get(n).join().owner()));
      assertThrows(InsufficientStockException.class, () -> client.reserve(store, ITEM, ONE));
    }
  }

  @Test
  void concurrentWritesGetTheResultsAndCausesOfSingleRequests() {
    try (var client = cluster().build(); var single = cluster().coalesce(false).build()) {
      client.createSku(NewSku.builder().storeId(store).itemId(ITEM).available(0).build());
      var refusal = assertThrows(InsufficientStockException.class, () -> single.reserve(store, ITEM, ONE)).problem();
      for (var call : concurrently(() -> client.async().reserve(store, ITEM, ONE))) {
        assertEquals(refusal, assertThrows(InsufficientStockException.class, () -> Caller.join(call)).problem());
      }
      var receipt = Receive.builder().qty(3).build();
      var row = single.receive(store, ITEM, receipt, store);
      concurrently(() -> client.async().receive(store, ITEM, receipt, store)).forEach(it -> assertEquals(row, it.join()));
      assertEquals(3, client.withConsistency(Consistency.LINEARIZABLE).row(store, ITEM).onHand());
    }
  }

  @Test
  void aKeyForOneStoreWorksAtANodeAndAtTheOrderService() {
    try (var admin = cluster().build()) {
      admin.createSku(NewSku.builder().storeId(store).itemId(ITEM).available(2 * CALLERS).build());
      var key = Map.of("name", "coalescing-till", "roles", List.of("sell"), "stores", List.of(store));
      String secret = admin.request("POST", "/keys", key).get("secret").asString();
      var order = PlaceOrder.builder().lines(SourcedLineBody.builder().storeId(store).itemId(ITEM).qty(1).build()).build();
      for (String server : List.of("HOLDFAST_NODE", "HOLDFAST_ORDER")) {
        try (var till = cluster().endpoints(System.getenv(server)).apiKey(secret).build()) {
          concurrently(() -> till.async().placeOrder(order)).forEach(CompletableFuture::join);
        }
      }
      assertEquals(0, admin.withConsistency(Consistency.LINEARIZABLE).row(store, ITEM).available());
      admin.revokeKey("coalescing-till");
    }
  }

  @Test
  void aWrongKeyIsRefused() {
    try (var client = cluster().apiKey("wrong").build()) {
      // A write with a key would abandon a slow follower for the leader, which leaves its outcome unknown.
      concurrently(() -> client.async().request("POST", "/holds", Map.of()))
          .forEach(it -> assertThrows(UnauthenticatedException.class, () -> Caller.join(it)));
    }
  }

  @Test
  void aClientCoalescesUnlessItOptsOut() throws IOException {
    assertTrue(triesToCoalesce(it -> it));
    assertTrue(triesToCoalesce(it -> it.coalesce(true)));
    assertFalse(triesToCoalesce(it -> it.coalesce(false)));
  }

  /** On a busy machine, a new JVM can need more than the default second for the TLS handshakes of a burst of calls. */
  private static ClientBuilder cluster() {
    return Programs.cluster().connectTimeout(Duration.ofSeconds(30));
  }

  private static boolean triesToCoalesce(UnaryOperator<ClientBuilder> settings) throws IOException {
    try (var node = FakeNode.responding(it -> it.target().equals("/calls") ? new Reply(404, "") : Reply.ok("{}"));
        var client = settings.apply(node.asMember()).build()) {
      // Calls wait for the first probe, and are then released together.
      var probe = new CompletableFuture<Reply>();
      node.onProbe(probe::join);
      var calls = concurrently(() -> client.async().reserve("S", "A", ONE));
      probe.complete(Reply.ok("{}"));
      calls.forEach(CompletableFuture::join);
      return node.requests.stream().anyMatch(it -> it.target().equals("/calls"));
    }
  }

  private static <T> List<T> concurrently(Supplier<T> call) {
    return Stream.generate(call).limit(CALLERS).toList();
  }
}
