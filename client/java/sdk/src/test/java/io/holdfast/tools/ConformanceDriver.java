package io.holdfast.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.HoldfastClient;
import io.holdfast.error.InsufficientStockException;
import io.holdfast.json.Json;
import io.holdfast.model.Order;
import io.holdfast.model.PayOrder;
import io.holdfast.model.PlaceOrder;
import io.holdfast.model.Receive;
import io.holdfast.model.SourcedLineBody;
import io.holdfast.stream.Feed;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import tools.jackson.databind.JsonNode;

/** The Java side of scripts/conformance. It has no retry loop: every fault is the SDK's to handle. */
public final class ConformanceDriver {
  private ConformanceDriver() {}

  public static void main(String[] arguments) throws Exception {
    boolean isAsync = List.of(arguments).contains("--async");
    boolean coalesces = List.of(arguments).contains("--coalesce");
    var builder = HoldfastClient.builder().fromEnv().timeout(Duration.ofSeconds(60));
    var client = (coalesces ? builder : builder.coalesce(false)).build();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().map(it -> Json.parse(it.getBytes(UTF_8))).iterator();
    JsonNode start = input.next();
    int buyers = start.get("buyers").asInt();
    var slots = new Semaphore(buyers);
    ExecutorService threads = Executors.newFixedThreadPool(buyers);
    Feed feed = client.subscribe(start.get("after").asString());
    print(Map.of("event", "ready"));
    var following = feed.forEachAsync(event -> {
      if (event.record() != null) {
        print(Map.of("event", "feed", "seq", event.record().seq()));
      }
    }).exceptionally(error -> {
      error.printStackTrace();
      System.exit(1);
      return null;
    });
    while (input.hasNext()) {
      var operation = new Operation(client, input.next());
      slots.acquire();
      (isAsync ? operation.runAsync() : CompletableFuture.supplyAsync(operation::run, threads))
          .exceptionally(ConformanceDriver::failure).thenAccept(operation::report).thenRun(slots::release);
    }
    slots.acquire(buyers);
    threads.shutdown();
    feed.close();
    following.join();
    client.close();
  }

  private record Operation(HoldfastClient client, JsonNode json) {
    Map<String, String> run() {
      if (text("op").equals("order")) {
        return paid(client.payOrder(client.placeOrder(order()).orderId(), payment()));
      }
      client.receive(text("storeId"), text("itemId"), receipt());
      return Map.of("outcome", "ok");
    }

    CompletableFuture<Map<String, String>> runAsync() {
      var async = client.async();
      return text("op").equals("order")
          ? async.placeOrder(order()).thenCompose(it -> async.payOrder(it.orderId(), payment())).thenApply(ConformanceDriver::paid)
          : async.receive(text("storeId"), text("itemId"), receipt()).thenApply(it -> Map.of("outcome", "ok"));
    }

    PlaceOrder order() {
      return PlaceOrder.builder().reference(text("reference")).lines(Json.list(json.get("lines"), SourcedLineBody::new)).build();
    }

    PayOrder payment() {
      return PayOrder.builder().paymentId("pay-" + text("reference")).outcome(PayOrder.Outcome.SUCCEEDED).build();
    }

    Receive receipt() {
      return Receive.builder().qty(json.get("qty").asLong()).kind(Receive.Kind.DELIVERY).reference(text("reference")).build();
    }

    void report(Map<String, String> outcome) {
      var event = new HashMap<>(outcome);
      event.putAll(Map.of("event", text("op"), "reference", text("reference")));
      print(event);
    }

    String text(String field) {
      return json.get(field).asString();
    }
  }

  private static Map<String, String> paid(Order order) {
    if (!order.status().equals("PAID")) {
      throw new IllegalStateException("not paid after its payment: " + order);
    }
    return Map.of("outcome", "paid", "orderId", order.orderId());
  }

  private static Map<String, String> failure(Throwable error) {
    return error.getCause() instanceof InsufficientStockException refused
        ? Map.of("outcome", "refused", "code", refused.code()) : Map.of("outcome", "error", "detail", error.toString());
  }

  private static void print(Map<String, ?> event) {
    System.out.println(Json.tree(event));
  }
}
