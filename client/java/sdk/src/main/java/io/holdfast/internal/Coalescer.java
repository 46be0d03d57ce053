package io.holdfast.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Sends the attempts of concurrent writes together in {@code POST /calls}. A write that finds its lane idle goes at once, and one
 * without company goes as its plain request. Later writes queue until the lane's latest request ends, or for {@link #MAX_WAIT_MS}.
 *
 * <p>It never retries, and leaves timeouts to each {@link Invocation}. Every method runs on the session's loop, and so must the
 * cancellation of a {@link Write}.
 */
final class Coalescer {
  /** Bounds the latency that a slow request adds to the writes behind it. */
  static final long MAX_WAIT_MS = 2;
  /** A larger write would delay the others. */
  private static final int MAX_BODY_BYTES = 2 << 10;
  /** Keeps a call below 4 KiB. The session's limit on calls in flight then keeps a request within the node's 1,000 calls and 4 MiB. */
  private static final int MAX_TARGET_BYTES = 1 << 10;
  /** A lane that cannot use the route tries it again after this long, because its server may have been upgraded. */
  private static final long UNSUPPORTED_MS = 300_000;
  /** Writes that wait only for their log entry. The shared response waits for its slowest call, so an unlisted route is sent alone. */
  private static final List<String> QUICK_ROUTES = List.of("/inventory", "/holds", "/blocks", "/orders", "/transfers", "/groups");
  /** These look up the ledger. */
  private static final List<String> SLOW_ROUTE_ENDINGS = List.of("/count", "/reverse");
  /** A lot, a date or a label can make the node wait too. Quotes in a JSON string are escaped, so only names match. */
  private static final List<String> SLOW_MEMBERS = List.of("\"lot\":", "\"lots\":", "\"expiresOn\":", "\"code\":");
  private static final Call CALLS = Call.unkeyed("POST", "/calls", null);

  /** One attempt, and its response. */
  static final class Write extends CompletableFuture<HttpResponse<byte[]>> {
    private final Call call;
    private final String traceparent;
    private final boolean mustForward;
    private final long deadline;
    private boolean isSent;

    Write(Call call, String traceparent, boolean mustForward, long timeoutMs) {
      this.call = call;
      this.traceparent = traceparent;
      this.mustForward = mustForward;
      deadline = Session.nowMs() + timeoutMs;
    }

    /** Whether the write may have reached a server that would apply it. */
    boolean isSent() {
      return isSent;
    }

    private boolean isWanted() {
      return !isDone() && Session.nowMs() < deadline;
    }

    /** Time in the queue is deducted, so that the node does not apply the write after its caller has given up. */
    private Map<String, String> controlHeaders() {
      return Invocation.writeHeaders(mustForward, deadline - Session.nowMs());
    }

    private WireCalls.Request embedded() {
      Map<String, String> headers = new LinkedHashMap<>(controlHeaders());
      if (call.key() != null) {
        headers.put("idempotency-key", call.key());
      }
      if (traceparent != null) {
        headers.put("traceparent", traceparent);
      }
      return new WireCalls.Request(call.method(), call.target(), headers, call.body().getBytes(UTF_8));
    }
  }

  /** The embedded calls use the credentials of the shared request. {@code token} may be null. */
  private record Lane(String node, String token) {}

  /** The writes that wait for a lane's next request. */
  private static final class Backlog {
    final List<Write> writes = new ArrayList<>();
    /** False while the flush is already on the loop. */
    boolean isBehindRequest;
    Future<?> timer;
  }

  private final Session session;
  private final long maxWaitMs;
  /** An idle lane is absent. */
  private final Map<Lane, Backlog> backlogs = new HashMap<>();
  private final Map<Lane, Long> unsupportedUntil = new HashMap<>();

  Coalescer(Session session, long maxWaitMs) {
    this.session = session;
    this.maxWaitMs = maxWaitMs;
  }

  boolean accepts(String node, String token, Call call) {
    return call.isWrite() && call.body() != null && isSmall(call) && isQuick(call) && isSupported(new Lane(node, token));
  }

  Write send(String node, String token, Write write) {
    var lane = new Lane(node, token);
    Backlog backlog = backlogs.get(lane);
    if (backlog == null) {
      backlog = new Backlog();
      backlogs.put(lane, backlog);
      // The writes that are already on the loop join this one.
      session.loop.execute(() -> flush(lane));
    } else if (backlog.isBehindRequest && backlog.timer == null) {
      backlog.timer = session.after(maxWaitMs, () -> flush(lane));
    }
    backlog.writes.add(write);
    return write;
  }

  private static boolean isSmall(Call call) {
    return call.body().length() <= MAX_BODY_BYTES && call.body().getBytes(UTF_8).length <= MAX_BODY_BYTES
        && call.target().length() <= MAX_TARGET_BYTES;
  }

  private static boolean isQuick(Call call) {
    // A quoted key costs the leader one more round trip to a quorum.
    return (call.key() == null || !call.key().startsWith("\"")) && QUICK_ROUTES.stream().anyMatch(call.path()::startsWith)
        && SLOW_ROUTE_ENDINGS.stream().noneMatch(call.route()::endsWith) && SLOW_MEMBERS.stream().noneMatch(call.body()::contains);
  }

  private boolean isSupported(Lane lane) {
    return unsupportedUntil.getOrDefault(lane, Long.MIN_VALUE) <= Session.nowMs();
  }

  private void markUnsupported(Lane lane) {
    unsupportedUntil.values().removeIf(it -> it <= Session.nowMs());
    unsupportedUntil.put(lane, Session.nowMs() + UNSUPPORTED_MS);
  }

  private void flush(Lane lane) {
    Backlog backlog = backlogs.remove(lane);
    if (backlog.timer != null) {
      backlog.timer.cancel(false);
    }
    // Closing fails every call, and one that was never sent is known to be unapplied.
    backlog.writes.removeIf(it -> !it.isWanted() || session.isClosed());
    if (backlog.writes.isEmpty()) {
      return;
    }
    if (!isSupported(lane)) {
      backlog.writes.forEach(it -> sendAlone(lane, it));
      return;
    }
    var request = backlog.writes.size() == 1 ? sendAlone(lane, backlog.writes.getFirst()) : sendTogether(lane, backlog.writes);
    var next = new Backlog();
    next.isBehindRequest = true;
    backlogs.put(lane, next);
    request.whenComplete((_, _) -> {
      // Otherwise the timer has sent a further request, which the lane now waits for.
      if (backlogs.get(lane) == next) {
        flush(lane);
      }
    });
  }

  /** The result completes on the loop, after the writes. */
  private CompletableFuture<?> sendTogether(Lane lane, List<Write> writes) {
    byte[] body = WireCalls.encode(writes.stream().map(Write::embedded).toList());
    var request = session.request(lane.node, CALLS, lane.token, null)
        .header("content-type", "application/octet-stream").POST(HttpRequest.BodyPublishers.ofByteArray(body));
    return start(request, writes).whenCompleteAsync((response, error) -> distribute(lane, writes, response, error), session.loop);
  }

  private void distribute(Lane lane, List<Write> writes, HttpResponse<byte[]> response, Throwable error) {
    if (error != null) {
      writes.forEach(it -> it.completeExceptionally(error));
    } else if (response.statusCode() / 100 == 2) {
      try {
        var responses = WireCalls.decode(response, writes.size()).iterator();
        writes.forEach(it -> it.complete(responses.next()));
      } catch (IOException undecodable) {
        // A proxy that responds to every path would fail the retries in the same way.
        markUnsupported(lane);
        writes.forEach(it -> it.completeExceptionally(undecodable));
      }
    } else if (isTransient(response.statusCode())) {
      writes.forEach(it -> it.complete(response));
    } else {
      // The server refused the route, the credential or the encoding. Only its own request can tell a caller whether that concerns it.
      markUnsupported(lane);
      writes.forEach(it -> it.isSent = false);
      writes.stream().filter(it -> it.isWanted() && !session.isClosed()).forEach(it -> sendAlone(lane, it));
    }
  }

  private static boolean isTransient(int status) {
    return status == 408 || status == 429 || status >= 500 && status != 501;
  }

  /** The result completes on the loop, after the write. */
  private CompletableFuture<?> sendAlone(Lane lane, Write write) {
    var request = session.request(lane.node, write.call, lane.token, write.traceparent);
    write.controlHeaders().forEach(request::header);
    return start(request, List.of(write)).whenCompleteAsync((response, error) -> Caller.settle(write, response, error), session.loop);
  }

  private CompletableFuture<HttpResponse<byte[]>> start(HttpRequest.Builder request, List<Write> writes) {
    writes.forEach(it -> it.isSent = true);
    var exchange = session.send(request, HttpResponse.BodyHandlers.ofByteArray());
    // Once every caller has given up, closing the connection keeps a paused node from applying what was retried elsewhere.
    CompletableFuture.allOf(writes.toArray(Write[]::new)).whenComplete((_, error) -> {
      if (!exchange.isDone()) {
        exchange.cancel(true);
      }
    });
    return exchange;
  }
}
