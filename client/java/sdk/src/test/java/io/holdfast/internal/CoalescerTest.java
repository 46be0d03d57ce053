package io.holdfast.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.error.ClientClosedException;
import io.holdfast.error.HoldfastException;
import io.holdfast.error.NotFoundException;
import io.holdfast.error.OutcomeUnknownException;
import io.holdfast.error.UnavailableException;
import io.holdfast.tools.FakeNode;
import io.holdfast.tools.FakeNode.Reply;
import io.holdfast.tools.FakeNode.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Each test responds to the node's requests one by one, so it decides which calls wait for which. */
class CoalescerTest {
  private static final long LONG_MS = 600_000;
  private static final String DONE = "\310\0\2{}";

  private record Embedded(String method, String target, Map<String, String> headers, String body) {}

  private record Arrival(Request request, CompletableFuture<Reply> reply) {
    List<Embedded> calls() {
      assertEquals("/calls", request.target());
      ByteBuffer input = ByteBuffer.wrap(request.bytes()).order(ByteOrder.LITTLE_ENDIAN);
      assertEquals(2, input.get());
      List<Embedded> calls = new ArrayList<>();
      for (int left = input.get(); left > 0; left--) {
        String method = text(input);
        String target = text(input);
        Map<String, String> headers = new HashMap<>();
        for (int count = input.get(); count > 0; count--) {
          headers.put(text(input), text(input));
        }
        calls.add(new Embedded(method, target, headers, text(input)));
      }
      assertEquals(0, input.remaining());
      return calls;
    }

    /** The key of a plain request. */
    String key() {
      assertEquals("/holds", request.target());
      return request.headers().apply("idempotency-key");
    }

    List<String> keys() {
      return calls().stream().map(it -> it.headers.get("idempotency-key")).toList();
    }

    void succeed() {
      reply.complete(request.target().equals("/calls") ? wire("\2" + (char) keys().size() + DONE.repeat(keys().size())) : Reply.ok("{}"));
    }

    private static String text(ByteBuffer input) {
      int length = Byte.toUnsignedInt(input.get());
      byte[] bytes = new byte[length == 251 ? input.getShort() : length];
      input.get(bytes);
      return new String(bytes, UTF_8);
    }
  }

  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private FakeNode node;
  private Session session;

  @AfterEach
  void close() {
    session.close();
    node.close();
  }

  @Test
  void aLoneWriteGoesAtOnceAsItsPlainRequest() throws Exception {
    start(true, LONG_MS, null);
    for (String key : List.of("a", "b")) {
      var call = new Caller(session, LONG_MS, null, "trace").send(() -> keyed(key), it -> it);
      Arrival lone = arrivals.take();
      assertEquals(key, lone.key());
      assertEquals(List.of("Bearer key", "application/json", "trace", "1"),
          Stream.of("authorization", "content-type", "traceparent", "holdfast-redirect").map(lone.request.headers()).toList());
      assertTrue(Long.parseLong(lone.request.headers().apply("holdfast-timeout-ms")) <= LONG_MS);
      assertEquals("{}", lone.request.body());
      lone.succeed();
      call.join();
    }
  }

  @Test
  void waitingWritesShareARequestAndGetTheirOwnResponses() throws Exception {
    Arrival first = occupyLane();
    var body = Map.of("note", "größe 🧦".repeat(40));
    var traced = new Caller(session, LONG_MS, null, "trace").send(() -> Call.write("PUT", "/holds/a/lines", body, "a"), it -> it);
    var missing = write("b");
    Arrival shared = release(first);
    assertEquals(List.of("a", "b"), shared.keys());
    assertEquals("Bearer key", shared.request.headers().apply("authorization"));
    Embedded call = shared.calls().get(0);
    assertNotNull(call.headers.remove("holdfast-timeout-ms"));
    assertEquals(new Embedded("PUT", "/holds/a/lines", Map.of("idempotency-key", "a", "traceparent", "trace", "holdfast-redirect", "1"),
        "{\"note\":\"" + body.get("note") + "\"}"), call);
    String problem = "{\"code\":\"unknown_hold\",\"detail\":\"test\",\"retryable\":false}";
    shared.reply.complete(wire("\2\2\310\0\12{\"a\":\"\303\266\"}" + "\373\224\1\0" + (char) problem.length() + problem));
    assertEquals("ö", traced.join().get("a").asString());
    assertFails(NotFoundException.class, missing);
  }

  @Test
  void cancelledAndExpiredWritesAreNeverSentAndQueueTimeIsDeducted() throws Exception {
    Arrival first = occupyLane();
    var cancelled = write("cancelled");
    var kept = List.of(write("a"), write("b"));
    awaitQueued();
    cancelled.cancel(true);
    assertFails(UnavailableException.class, new Caller(session, 50, null, null).send(() -> keyed("expired"), it -> it));
    Arrival shared = release(first);
    assertEquals(List.of("a", "b"), shared.keys());
    assertTrue(Long.parseLong(shared.calls().get(0).headers.get("holdfast-timeout-ms")) <= LONG_MS - 50);
    shared.succeed();
    kept.forEach(CompletableFuture::join);
  }

  @Test
  void aTimeoutInASharedRequestAffectsNoOtherCall() throws Exception {
    start(true, LONG_MS, null);
    awaitQueued();
    var calls = together(() -> List.of(new Caller(session, 1000, null, null).send(() -> keyed("hasty"), it -> it), write("patient")));
    Arrival shared = arrivals.take();
    assertEquals(List.of(true, false),
        shared.calls().stream().map(it -> Long.parseLong(it.headers.get("holdfast-timeout-ms")) <= 1000).toList());
    assertFails(OutcomeUnknownException.class, calls.getFirst());
    shared.succeed();
    calls.getLast().join();
  }

  @Test
  void eachCallFollowsTheHeadersOfItsOwnResponse() throws Exception {
    Arrival first = occupyLane();
    var limited = new Caller(session, 4000, null, null).send(() -> keyed("limited"), it -> it);
    var redirected = write("redirected");
    String problem = "{\"code\":\"rate_limited\",\"detail\":\"test\",\"retryable\":true}";
    String location = "http://" + node.address() + "/holds";
    release(first).reply.complete(wire("\2\2\373\255\1\1\13retry-after\00260" + (char) problem.length() + problem
        + "\373\63\1\1\10location" + (char) location.length() + location + "\0"));
    assertEquals(Duration.ofSeconds(60), assertThrows(UnavailableException.class, () -> Caller.join(limited)).retryAfter());
    // A node that redirects to itself is asked to forward.
    Arrival retry = arrivals.take();
    assertEquals("redirected", retry.key());
    assertEquals("0", retry.request.headers().apply("holdfast-redirect"));
    retry.succeed();
    redirected.join();
  }

  @Test
  void aCallbackThatBlocksHoldsUpNoOtherCallOfItsRequest() throws Exception {
    Arrival first = occupyLane();
    var allRunning = new Phaser(3);
    var callbacks = Stream.of("a", "b", "c").map(key -> write(key).thenRun(allRunning::arriveAndAwaitAdvance)).toList();
    release(first).succeed();
    callbacks.forEach(CompletableFuture::join);
    assertEquals(1, allRunning.getPhase());
  }

  @Test
  void aSharedRequestIsAbandonedOnlyWhenAllItsCallersHaveGivenUp() throws Exception {
    Arrival first = occupyLane();
    var cancelled = write("a");
    var kept = send(unrepeatable());
    Arrival shared = release(first);
    cancelled.cancel(true);
    awaitQueued();
    shared.succeed();
    kept.join();

    var abandoned = together(() -> List.of(write("b"), write("c")));
    assertEquals(List.of("b", "c"), arrivals.take().keys());
    write("d");
    abandoned.forEach(it -> it.cancel(true));
    assertEquals("d", arrivals.take().key());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "\3\2" + DONE + DONE, "\2\1" + DONE, "\2\2" + DONE, "\2\2" + DONE + DONE + "!",
      "\2\2" + DONE + "\310\0\374\377\377\377\177", "\2\2" + DONE + "\310\1\0\0\0", "\2\2" + DONE + "\0\0\0"})
  void anUndecodableResponseLeavesEveryOutcomeUnknown(String body) throws Exception {
    Arrival first = occupyLane();
    var unrepeatable = send(unrepeatable());
    var repeatable = write("a");
    release(first).reply.complete(wire(body));
    assertFails(OutcomeUnknownException.class, unrepeatable);
    Arrival retry = arrivals.take();
    assertEquals("a", retry.key());
    retry.succeed();
    repeatable.join();
    requirePlainRequests();
  }

  @Test
  void aLostRequestLeavesEveryOutcomeUnknown() throws Exception {
    Arrival first = occupyLane();
    var calls = List.of(send(unrepeatable()), send(unrepeatable()));
    release(first).reply.completeExceptionally(new IOException("drops the connection"));
    calls.forEach(it -> assertFails(OutcomeUnknownException.class, it));
  }

  @Test
  void eachCallRetriesAfterARefusalOfTheWholeRequest() throws Exception {
    Arrival first = occupyLane();
    var calls = List.of(send(unrepeatable()), send(unrepeatable()));
    release(first).reply.complete(Reply.problem(429, "rate_limited", true));
    for (int retried = 0; retried < calls.size();) {
      Arrival retry = arrivals.take();
      retried += retry.request.target().equals("/calls") ? retry.calls().size() : 1;
      retry.succeed();
    }
    calls.forEach(CompletableFuture::join);
    together(() -> List.of(write("a"), write("b")));
    assertEquals(List.of("a", "b"), arrivals.take().keys());
  }

  @Test
  void aRefreshedTokenHasItsOwnLane() throws Exception {
    start(true, LONG_MS, refresh -> refresh ? "fresh" : "stale");
    var call = write("a");
    arrivals.take().reply.complete(Reply.problem(401, "unauthenticated", false));
    Arrival fresh = arrivals.take();
    assertEquals("Bearer fresh", fresh.request.headers().apply("authorization"));
    write("b");
    assertEquals("Bearer stale", arrivals.take().request.headers().apply("authorization"));
    fresh.succeed();
    call.join();
  }

  @ParameterizedTest
  @ValueSource(ints = {308, 401, 403, 404, 405, 413, 501})
  void aServerThatRefusesTheRouteGetsPlainRequestsFromThenOn(int status) throws Exception {
    Arrival first = occupyLane();
    var calls = List.of(write("a"), write("b"));
    Arrival shared = release(first);
    write("queued");
    awaitQueued();
    shared.reply.complete(new Reply(status, ""));
    List<Arrival> plain = List.of(arrivals.take(), arrivals.take(), arrivals.take());
    assertEquals(List.of("a", "b", "queued"), plain.stream().map(Arrival::key).sorted().toList());
    plain.forEach(Arrival::succeed);
    calls.forEach(CompletableFuture::join);
    requirePlainRequests();
  }

  @Test
  void readsAndLargeOrSlowWritesDoNotWaitForTheLane() throws Exception {
    occupyLane();
    Stream<Call> routes = Stream.of("/availability", "/batch", "/stocktakes/a/post", "/cluster/snapshot", "/enrolments/redeem",
        "/inventory/S/items/A/count", "/inventory/S/items/A/count?a=b", "/catalog/A", "/catalog/A/stop-sale", "/movements/1/reverse",
        "/holds/" + "a".repeat(1024)).map(path -> Call.write("POST", path, null, null));
    Stream<Call> members = Stream.of("lot", "lots", "expiresOn", "code")
        .map(name -> Call.write("POST", "/transfers", Map.of("lines", List.of(Map.of(name, "a"))), null));
    Call large = Call.write("POST", "/holds", Map.of("note", "ö".repeat(1024)), null);
    for (Call call : Stream.of(routes, members, Stream.of(large, keyed("\"k\""), Call.read("/holds"))).flatMap(it -> it).toList()) {
      send(call);
      assertEquals(call.path(), arrivals.take().request.target());
    }
  }

  @Test
  void holdsOrdersPaymentsAndPlainWritesToRowsShareARequest() throws Exception {
    Arrival first = occupyLane();
    var paths = List.of("/holds", "/orders", "/orders/a/payment", "/inventory/S/items/count/sale");
    paths.forEach(path -> send(Call.write("POST", path, Map.of("note", "\"lot\":", "owner", "code"), null)));
    assertEquals(paths, release(first).calls().stream().map(Embedded::target).toList());
  }

  @Test
  void closingFailsQueuedWritesAsUnappliedAndSentOnesAsUnknown() throws Exception {
    start(true, LONG_MS, null);
    var sent = write("sent");
    arrivals.take();
    var queued = write("queued");
    awaitQueued();
    session.close();
    assertFails(OutcomeUnknownException.class, sent);
    assertFails(ClientClosedException.class, queued);
  }

  @Test
  void writesBehindASlowRequestShareAFurtherOne() throws Exception {
    start(true, Coalescer.MAX_WAIT_MS, null);
    var slow = send(unrepeatable());
    Arrival silent = arrivals.take();
    var next = together(() -> List.of(write("a"), write("b")));
    Arrival further = arrivals.take();
    assertEquals(List.of("a", "b"), further.keys());
    further.succeed();
    next.forEach(CompletableFuture::join);
    silent.succeed();
    slow.join();
  }

  @Test
  void aHedgedCopyBypassesTheLane() throws Exception {
    start(false, LONG_MS, null);
    send(unrepeatable());
    arrivals.take();
    var call = write("a");
    Arrival copy = arrivals.take();
    assertEquals("/holds", copy.request.target());
    copy.succeed();
    call.join();
  }

  private void start(boolean isMember, long maxWaitMs, Function<Boolean, String> provider) throws IOException {
    node = FakeNode.responding(request -> {
      if (request.target().equals("/whoami")) {
        return Reply.ok("{}");
      }
      var arrival = new Arrival(request, new CompletableFuture<>());
      arrivals.add(arrival);
      try {
        return arrival.reply.get();
      } catch (InterruptedException | ExecutionException error) {
        throw new IllegalStateException(error);
      }
    });
    if (isMember) {
      node.asMember();
    }
    Function<Boolean, String> tokens = provider == null ? refresh -> "key" : provider;
    session = new Session(new Settings(List.of(node.address()), null, tokens, provider != null, LONG_MS, LONG_MS, true), maxWaitMs);
  }

  private Arrival occupyLane() throws Exception {
    start(true, LONG_MS, null);
    write("first");
    return arrivals.take();
  }

  /** Responds to the request in flight, and returns the next one. */
  private Arrival release(Arrival first) throws InterruptedException {
    awaitQueued();
    first.succeed();
    return arrivals.take();
  }

  /** Keeps the loop busy while the calls are made, so that they reach their lane together. */
  private <T> T together(Supplier<T> calls) {
    var made = new CompletableFuture<T>();
    session.loop.execute(made::join);
    made.complete(calls.get());
    return made.join();
  }

  private void requirePlainRequests() throws InterruptedException {
    together(() -> List.of(write("x"), write("y")));
    assertEquals(Set.of("x", "y"), Set.of(arrivals.take().key(), arrivals.take().key()));
  }

  /** With a fixed key, calls pass through the loop in order, so the earlier ones are queued when a read returns. */
  private void awaitQueued() {
    send(Call.read("/whoami")).join();
  }

  private CompletableFuture<JsonNode> write(String key) {
    return send(keyed(key));
  }

  private CompletableFuture<JsonNode> send(Call call) {
    return new Caller(session, LONG_MS, null, null).send(() -> call, it -> it);
  }

  private static Call keyed(String key) {
    return Call.write("POST", "/holds", null, key);
  }

  private static Call unrepeatable() {
    return Call.untyped("POST", "/holds", Map.of(), null, false);
  }

  /** Each character is one byte. */
  private static Reply wire(String bytes) {
    return new Reply(200, bytes.getBytes(ISO_8859_1));
  }

  private static void assertFails(Class<? extends HoldfastException> type, CompletableFuture<?> call) {
    assertThrows(type, () -> Caller.join(call));
  }
}
