package io.holdfast.internal;

import io.holdfast.error.HoldfastException;
import io.holdfast.error.ProtocolException;
import io.holdfast.error.TlsException;
import io.holdfast.json.Json;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import tools.jackson.databind.JsonNode;

/**
 * One call's attempts: retries, redirects, failover and hedging. Every method runs on the session's loop.
 *
 * <p>A load balancer hides which node has a silent request, so a copy is sent while the original stays in flight. The first verdict
 * wins: a stuck node costs little, a slow request still finishes, and the idempotency key makes the copies count once.
 */
final class Invocation {
  /** Far above a healthy request's latency, and just above an election's duration. */
  private static final long STALL_MS = 250;
  private static final long CHECK_INTERVAL_MS = 100;
  private static final long SURVEY_POLL_MS = 5;
  /** Without evidence of a stuck node, copies would only add load to a slow cluster. */
  private static final int MAX_COPIES = 2;
  /** With one stuck node in three, all of these reach it in about one call of 60,000. */
  private static final int MAX_COPIES_WHEN_DEGRADED = 10;
  /** Nodes that disagree about the leader would otherwise keep a client in a tight loop. */
  private static final int MAX_REDIRECTS = 3;
  /** A node's own limit is far lower. */
  private static final long MAX_HEADER_TIMEOUT_MS = 3_600_000;

  private record Attempt(String node, long sentAt, boolean followsRefresh, CompletableFuture<HttpResponse<byte[]>> exchange) {}

  final CompletableFuture<JsonNode> result = new CompletableFuture<>();

  private final Session session;
  private final Nodes nodes;
  private final Call call;
  private final String traceparent;
  private final boolean needsJson;
  private final Retries retries;
  private final List<Attempt> inFlight = new ArrayList<>();
  private Future<?> timer;
  /** Whether the next attempt is waiting for its backoff or its token, or must never start. */
  private boolean isHeldBack;
  private boolean awaitsToken;
  private boolean mustForward;
  private boolean needsFreshToken;
  private boolean hasRefreshed;
  private int redirects;
  /** A refusal that is not a verdict. The write is known to be unapplied only once its copies have been refused too. */
  private HoldfastException pendingRefusal;

  Invocation(Caller caller, Call call, boolean needsJson) {
    session = caller.session();
    nodes = session.nodes;
    traceparent = caller.traceparent();
    this.call = call;
    this.needsJson = needsJson;
    retries = new Retries(call, caller.timeoutMs());
  }

  void start() {
    timer = session.after(Math.min(STALL_MS, retries.leftMs()), this::check);
    if (session.isClosed()) {
      fail(Session.closed());
      return;
    }
    if (call.isWrite()) {
      // Before the first discovery, which then shares the survey's probes.
      session.survey();
    }
    session.admit(this);
  }

  void launch() {
    if (call.isWrite() && !result.isDone()) {
      session.survey();
    }
    launchAfterSurvey(Session.nowMs() + retries.leftMs() / 2);
  }

  private void launchAfterSurvey(long deadline) {
    if (result.isDone() || pendingRefusal != null) {
      return;
    }
    isHeldBack = true;
    if (call.isWrite() && nodes.sites.isSurveying() && Session.nowMs() < deadline) {
      session.after(SURVEY_POLL_MS, () -> launchAfterSurvey(deadline));
      return;
    }
    String tlsError = nodes.tlsError();
    if (tlsError != null) {
      fail(new TlsException(tlsError));
      return;
    }
    boolean isRefresh = needsFreshToken && !hasRefreshed;
    hasRefreshed |= isRefresh;
    awaitsToken = session.settings.canRefresh();
    // A fixed key is ready at once, on the loop.
    session.token(isRefresh).whenCompleteAsync((token, error) -> {
      isHeldBack = false;
      awaitsToken = false;
      if (error != null) {
        fail((HoldfastException) Caller.unwrap(error));
      } else if (!result.isDone()) {
        send(token);
      }
    }, session.settings.canRefresh() ? session.loop : Runnable::run);
  }

  void fail(HoldfastException error) {
    if (!result.isDone()) {
      inFlight.forEach(it -> retries.note(silence(it)));
      finish();
      result.completeExceptionally(retries.conclude(error));
    }
  }

  private void send(String token) {
    String node = nodes.target();
    if (!nodes.sites.allows(node)) {
      backOff(Failure.noSuccessor(node));
      return;
    }
    var attempt = new Attempt(node, Session.nowMs(), hasRefreshed, exchange(node, token));
    inFlight.add(attempt);
    // The coalescer completes its writes on the loop.
    attempt.exchange.whenCompleteAsync((response, error) -> {
      if (!inFlight.remove(attempt)) {
        return;
      }
      if (error == null) {
        receive(attempt, response);
      } else {
        nodes.unreachable(node, error);
        backOff(Failure.ofNetwork(node, error));
      }
    }, attempt.exchange instanceof Coalescer.Write ? Runnable::run : session.loop);
  }

  private CompletableFuture<HttpResponse<byte[]>> exchange(String node, String token) {
    long timeoutMs = Math.min(retries.leftMs(), session.settings.attemptTimeoutMs());
    boolean forwards = mustForward || nodes.mustForward();
    // A hedged copy needs a request of its own, which a load balancer can give to another node.
    if (session.coalescer != null && inFlight.isEmpty() && session.coalescer.accepts(node, token, call)) {
      return session.coalescer.send(node, token, new Coalescer.Write(call, traceparent, forwards, timeoutMs));
    }
    var request = session.request(node, call, token, traceparent);
    if (call.isWrite()) {
      writeHeaders(forwards, timeoutMs).forEach(request::header);
    }
    return session.send(request, HttpResponse.BodyHandlers.ofByteArray());
  }

  static Map<String, String> writeHeaders(boolean mustForward, long timeoutMs) {
    return Map.of("holdfast-redirect", mustForward ? "0" : "1",
        "holdfast-timeout-ms", Long.toString(Math.max(1, Math.min(timeoutMs, MAX_HEADER_TIMEOUT_MS))));
  }

  private void receive(Attempt attempt, HttpResponse<byte[]> response) {
    String node = attempt.node;
    int status = response.statusCode();
    String leader = response.headers().firstValue("holdfast-leader").map(session::leaderAddress).orElse(null);
    JsonNode body = Json.parse(response.body());
    if (status == 307) {
      redirect(node, response.headers().firstValue("location").orElse(""));
    } else if (status / 100 != 2) {
      refused(attempt, leader, Failure.ofResponse(node, status, response.headers(), body));
    } else if (needsJson && !body.isObject()) {
      nodes.unreachable(node, null);
      backOff(Failure.of(node + ": status " + status + " without a JSON object", true));
    } else {
      if (!inFlight.isEmpty() && Session.nowMs() - attempt.sentAt < STALL_MS) {
        // A copy was fast where the original is silent.
        nodes.markDegraded();
      }
      nodes.served(node, leader);
      finish();
      boolean isJson = needsJson || response.headers().firstValue("content-type").orElse("").startsWith("application/json");
      result.complete(isJson ? body : Json.tree(response.body()));
    }
  }

  private void refused(Attempt attempt, String leader, Failure failure) {
    if (failure.status() == 401 && session.settings.canRefresh() && !attempt.followsRefresh) {
      needsFreshToken = true;
      retries.note(failure);
      launchAfter(0);
    } else if (failure.rejection() != null) {
      nodes.served(attempt.node, leader);
      boolean awaitsCopies = !inFlight.isEmpty() && (pendingRefusal != null || attempt.sentAt <= inFlight.getFirst().sentAt);
      if (awaitsCopies && call.isWrite() && !Retries.isVerdict(failure.rejection())) {
        pendingRefusal = failure.rejection();
      } else {
        fail(failure.rejection());
      }
    } else {
      if (failure.mayHaveApplied()) {
        nodes.unreachable(attempt.node, null);
      } else {
        nodes.declined(attempt.node);
      }
      // A node that resumes sheds its backlog, while the others have room.
      boolean isBacklog = failure.isOverload() && nodes.mayBeBalancer(attempt.node) && nodes.isDegraded(attempt.node);
      backOff(isBacklog ? failure.withRetryAfterMs(CHECK_INTERVAL_MS) : failure);
    }
  }

  private void redirect(String node, String location) {
    String leader = Settings.address(location.replaceFirst("(://[^/]*)/.*", "$1"));
    if (leader == null) {
      fail(new ProtocolException(node + ": the redirect has no valid Location header", 307));
      return;
    }
    nodes.served(node, leader);
    mustForward |= ++redirects > MAX_REDIRECTS || leader.equals(node);
    if (redirects > MAX_REDIRECTS) {
      backOff(Failure.of(node + ": redirected to the leader " + leader, false));
    } else {
      launchAfter(0);
    }
  }

  private void backOff(Failure failure) {
    if (failure.problem() == null) {
      nodes.sites.suspectFailover();
    }
    long delayMs = retries.delayMsAfter(failure);
    String tlsError = nodes.tlsError();
    redirects = 0;
    if (tlsError != null) {
      fail(new TlsException(tlsError));
    } else if (delayMs >= 0) {
      launchAfter(delayMs);
    } else if (inFlight.isEmpty()) {
      fail(retries.exhausted());
    } else {
      isHeldBack = true;
    }
  }

  private void launchAfter(long delayMs) {
    if (!isHeldBack) {
      isHeldBack = true;
      session.after(delayMs, this::launch);
    }
  }

  private void check() {
    if (pendingRefusal != null && inFlight.isEmpty()) {
      fail(pendingRefusal);
      return;
    }
    if (retries.leftMs() <= 0) {
      if (awaitsToken) {
        retries.note(Failure.NO_TOKEN);
      }
      fail(retries.exhausted());
      return;
    }
    timer = session.after(Math.min(CHECK_INTERVAL_MS, retries.leftMs()), this::check);
    if (inFlight.isEmpty() || Session.nowMs() - inFlight.getFirst().sentAt < STALL_MS) {
      return;
    }
    session.probeAll();
    Attempt oldest = inFlight.getFirst();
    boolean isTimedOut = Session.nowMs() - oldest.sentAt >= session.settings.attemptTimeoutMs();
    if (isTimedOut || call.canRetry() && nodes.failOver(oldest.node, oldest.sentAt + STALL_MS)) {
      inFlight.remove(0).exchange.cancel(true);
      nodes.unreachable(oldest.node, null);
      backOff(silence(oldest));
    } else if (call.canHedge() && nodes.mayBeBalancer(oldest.node)
        && inFlight.size() < (nodes.isDegraded(oldest.node) ? MAX_COPIES_WHEN_DEGRADED : MAX_COPIES)) {
      nodes.declined(oldest.node);
      launchAfter(0);
    }
  }

  private void finish() {
    timer.cancel(false);
    // Cancelling can run the attempt's callback, which must find it removed.
    while (!inFlight.isEmpty()) {
      inFlight.removeFirst().exchange.cancel(true);
    }
    session.release(this);
  }

  private static Failure silence(Attempt attempt) {
    boolean isUnsent = attempt.exchange instanceof Coalescer.Write write && !write.isSent();
    return Failure.of(attempt.node + (isUnsent ? ": the write was still queued" : ": no response"), !isUnsent);
  }
}
