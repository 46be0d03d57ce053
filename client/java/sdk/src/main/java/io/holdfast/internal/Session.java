package io.holdfast.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.error.ClientClosedException;
import io.holdfast.error.TokenProviderException;
import io.holdfast.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** The connections, threads and membership discovery that the views of one client share. */
public final class Session {
  private static final long REFRESH_MS = 1000;
  /** The first request waits this share of a probe's timeout for the members, because the only seed may die right after it. */
  private static final double DISCOVERY_SHARE = 0.3;
  /** Each call in flight may take a connection. Further calls wait, within their timeout. */
  private static final int MAX_CALLS_IN_FLIGHT = 128;
  /**
   * {@link HttpClient#sendAsync} delivers responses on the common pool. With one or two processors that has a single thread, where any
   * blocking task of the application would hold up every response.
   */
  private static final boolean HAS_PARALLEL_COMMON_POOL = ForkJoinPool.getCommonPoolParallelism() > 1;
  private static final ThreadFactory THREADS = Thread.ofPlatform().name("holdfast-client").daemon().factory();

  final Settings settings;
  final Nodes nodes;
  /** Null unless the client coalesces. */
  final Coalescer coalescer;
  /** Runs every {@link Invocation}, which therefore needs no lock. Application code never runs here. */
  final ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(1, THREADS);
  /** Runs anything that may block. */
  final ExecutorService workers = Executors.newCachedThreadPool(THREADS);
  /** Runs token providers and completes calls, on the workers. */
  final Executor callbacks = new Callbacks(workers);

  private final Set<Invocation> running = new HashSet<>();
  private final SequencedSet<Invocation> waiting = new LinkedHashSet<>();
  private final CompletableFuture<Void> discovered = new CompletableFuture<>();
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private final HttpClient http;
  private volatile boolean isClosed;
  private String leaderHeader;
  private String leaderAddress;

  public Session(Settings settings) {
    this(settings, Coalescer.MAX_WAIT_MS);
  }

  Session(Settings settings, long maxLaneWaitMs) {
    this.settings = settings;
    coalescer = settings.coalesces() ? new Coalescer(this, maxLaneWaitMs) : null;
    nodes = new Nodes(settings.seeds());
    // With HTTP/2, a hedged request would share the stalled request's connection.
    var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(workers)
        .connectTimeout(Duration.ofMillis(settings.connectTimeoutMs()));
    http = (settings.tls() == null ? builder : builder.sslContext(settings.tls())).build();
    // Idle threads end by themselves, so the executors need no shutdown and never reject a late callback.
    loop.setRemoveOnCancelPolicy(true);
    loop.setKeepAliveTime(REFRESH_MS, TimeUnit.MILLISECONDS);
    loop.allowCoreThreadTimeOut(true);
  }

  public void close() {
    isClosed = true;
    loop.execute(() -> {
      Stream.concat(waiting.stream(), running.stream()).toList().forEach(it -> it.fail(closed()));
      http.shutdownNow();
    });
  }

  boolean isClosed() {
    return isClosed;
  }

  static ClientClosedException closed() {
    return new ClientClosedException("the client is closed");
  }

  static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  Future<?> after(long delayMs, Runnable task) {
    return loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
  }

  /** Parses a {@code Holdfast-Leader} header, which nearly always repeats the last one. Runs on the loop. */
  String leaderAddress(String header) {
    if (!header.equals(leaderHeader)) {
      leaderHeader = header;
      leaderAddress = Settings.address(header);
    }
    return leaderAddress;
  }

  void admit(Invocation call) {
    if (running.size() < MAX_CALLS_IN_FLIGHT) {
      running.add(call);
      discover().thenRunAsync(call::launch, discovered.isDone() ? Runnable::run : loop);
    } else {
      waiting.add(call);
    }
  }

  void release(Invocation call) {
    waiting.remove(call);
    if (running.remove(call) && !waiting.isEmpty()) {
      Invocation next = waiting.removeFirst();
      running.add(next);
      // Not inline, where calls that fail at once would recurse through all that are waiting.
      discover().thenRunAsync(next::launch, loop);
    }
  }

  CompletableFuture<Void> discover() {
    if (!isStarted.getAndSet(true)) {
      loop.execute(this::trackMembership);
      after((long) (settings.connectTimeoutMs() * DISCOVERY_SHARE), () -> discovered.complete(null));
    }
    return discovered;
  }

  /** Yields null without credentials, and fails only with a {@link TokenProviderException}. */
  CompletableFuture<String> token(boolean mustBeFresh) {
    if (settings.tokens() == null) {
      return CompletableFuture.completedFuture(null);
    }
    if (!settings.canRefresh()) {
      // A fixed key cannot block, and a detour through the workers would scatter writes that could share a request.
      return CompletableFuture.completedFuture(settings.tokens().apply(false));
    }
    return CompletableFuture.supplyAsync(() -> Settings.token(settings.tokens().apply(mustBeFresh)), callbacks).exceptionally(error -> {
      var failure = new TokenProviderException("the token provider failed: " + Caller.unwrap(error));
      failure.initCause(Caller.unwrap(error));
      throw failure;
    });
  }

  HttpRequest.Builder request(String node, Call call, String token, String traceparent) {
    var request = HttpRequest.newBuilder(URI.create((settings.tls() == null ? "http://" : "https://") + node + call.target()));
    request.method(call.method(),
        call.body() == null ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(call.body()));
    Optional.ofNullable(call.body()).ifPresent(it -> request.header("content-type", "application/json"));
    Optional.ofNullable(call.key()).ifPresent(it -> request.header("idempotency-key", it));
    Optional.ofNullable(token).ifPresent(it -> request.header("authorization", "Bearer " + it));
    Optional.ofNullable(traceparent).ifPresent(it -> request.header("traceparent", it));
    return request;
  }

  <T> CompletableFuture<HttpResponse<T>> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> handler) {
    if (isClosed) {
      return CompletableFuture.failedFuture(new ConnectException("the client is closed"));
    }
    return HAS_PARALLEL_COMMON_POOL ? http.sendAsync(request.build(), handler) : sendOnWorker(request.build(), handler);
  }

  /** Behaves like {@link HttpClient#sendAsync}: cancelling the result closes the connection. */
  private <T> CompletableFuture<HttpResponse<T>> sendOnWorker(HttpRequest request, HttpResponse.BodyHandler<T> handler) {
    var result = new CompletableFuture<HttpResponse<T>>();
    Future<?> task = workers.submit(() -> {
      try {
        result.complete(http.send(request, handler));
      } catch (IOException | InterruptedException | RuntimeException error) {
        // The blocking method wraps the exchange's error.
        result.completeExceptionally(error.getCause() == null ? error : error.getCause());
      }
    });
    result.whenComplete((_, _) -> {
      if (result.isCancelled()) {
        task.cancel(true);
      }
    });
    return result;
  }

  void probeAll() {
    for (String node : nodes.beginProbes()) {
      probe(node, settings.connectTimeoutMs()).whenCompleteAsync((response, error) -> {
        nodes.endProbe(node);
        recordProbe(node, response, error);
      }, loop);
    }
  }

  /** Starts a survey if one is due. */
  void survey() {
    for (String seed : nodes.beginSurvey()) {
      probe(seed, Math.max(Sites.SURVEY_PROBE_TIMEOUT_MS, settings.connectTimeoutMs())).whenCompleteAsync((response, error) -> {
        // A failure says nothing about a seed that has responded to a later probe.
        if (error == null || nodes.sites.isPending(seed)) {
          recordProbe(seed, response, error);
        }
        nodes.sites.endProbe(seed);
      }, loop);
    }
  }

  private CompletableFuture<HttpResponse<byte[]>> probe(String node, long timeoutMs) {
    // Probes carry no credentials: the address may belong to something else by now.
    var exchange = send(request(node, Call.read("/livez"), null, null), HttpResponse.BodyHandlers.ofByteArray());
    Future<?> timeout = after(timeoutMs, () -> exchange.cancel(true));
    exchange.whenComplete((_, _) -> timeout.cancel(false));
    return exchange;
  }

  private void recordProbe(String node, HttpResponse<byte[]> response, Throwable error) {
    if (error != null || response.statusCode() >= 500) {
      nodes.unreachable(node, error);
      return;
    }
    if (response.statusCode() / 100 != 2) {
      var problem = Failure.ofResponse(node, response.statusCode(), response.headers(), Json.parse(response.body())).problem();
      if (problem != null && problem.code().equals("malformed")) {
        // A TLS port responds like this to plain HTTP.
        nodes.mismatched(node, problem.detail());
        if (nodes.tlsError() != null) {
          discovered.complete(null);
        }
        return;
      }
      if (!settings.seeds().contains(node)) {
        nodes.unreachable(node, null);
        return;
      }
    }
    nodes.probed(node, Json.parse(response.headers().firstValue("holdfast-topology").orElse("").getBytes(UTF_8)));
    if (discovered.complete(null)) {
      probeAll();
    }
  }

  private void trackMembership() {
    if (!isClosed()) {
      probeAll();
      after(REFRESH_MS, this::trackMembership);
    }
  }
}
