package io.holdfast.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.ClientBuilder;
import io.holdfast.HoldfastClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** A loopback HTTP server that records requests, and responds to the nth as a test says. */
public final class FakeNode implements AutoCloseable {
  public record Request(String target, Function<String, String> headers, byte[] bytes) {
    public String body() {
      return new String(bytes, UTF_8);
    }
  }

  public record Reply(int status, byte[] body, Map<String, String> headers) {
    public Reply(int status, byte[] body) {
      this(status, body, Map.of());
    }

    /** Single quotes become double quotes. */
    public Reply(int status, String body) {
      this(status, body.replace('\'', '"').getBytes(UTF_8));
    }

    public Reply withHeader(String name, String value) {
      return new Reply(status, body, Map.of(name, value));
    }

    public static Reply ok(String body) {
      return new Reply(200, body);
    }

    public static Reply problem(int status, String code, boolean retryable) {
      return new Reply(status, "{'code':'" + code + "','detail':'test','retryable':" + retryable + "}");
    }
  }

  public final List<Request> requests = new CopyOnWriteArrayList<>();
  public final Semaphore arrivals = new Semaphore(0);

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 512);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** A null reply leaves the request without a response. */
  public FakeNode(Function<Integer, Reply> script) throws IOException {
    this((number, request) -> script.apply(number));
  }

  private FakeNode(BiFunction<Integer, Request, Reply> script) throws IOException {
    var count = new AtomicInteger();
    server.createContext("/livez", exchange -> respond(exchange, Reply.ok("{}")));
    server.createContext("/", exchange -> {
      byte[] body = exchange.getRequestBody().readAllBytes();
      var request = new Request(exchange.getRequestURI().toString(), exchange.getRequestHeaders()::getFirst, body);
      requests.add(request);
      int number = count.getAndIncrement();
      arrivals.release();
      respond(exchange, script.apply(number, request));
    });
    server.setExecutor(threads);
    server.start();
  }

  /** A script that throws drops the connection. */
  public static FakeNode responding(Function<Request, Reply> script) throws IOException {
    return new FakeNode((number, request) -> script.apply(request));
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  /** Advertises this address as a member's, so that a test's request count does not depend on hedging. */
  public ClientBuilder asMember() {
    return announcing(this);
  }

  /** Advertises {@code member} as the cluster's only member. */
  public ClientBuilder announcing(FakeNode member) {
    server.removeContext("/livez");
    server.createContext("/livez", exchange -> {
      exchange.getResponseHeaders().add("holdfast-topology",
          ("{'epoch':'e','nodeId':1,'leaderId':1,'term':1,'members':[[1,'" + member.address() + "']]}").replace('\'', '"'));
      respond(exchange, Reply.ok("{}"));
    });
    return asBalancer().connectTimeout(Duration.ofSeconds(30));
  }

  /** Responds to probes with {@code reply}. The result gets a permit for each. */
  public Semaphore onProbe(Reply reply) {
    return onProbe(() -> reply);
  }

  public Semaphore onProbe(Supplier<Reply> reply) {
    var probes = new Semaphore(0);
    server.removeContext("/livez");
    server.createContext("/livez", exchange -> {
      respond(exchange, reply.get());
      probes.release();
    });
    return probes;
  }

  public ClientBuilder asBalancer() {
    return HoldfastClient.builder().endpoints(address());
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  private static void respond(HttpExchange exchange, Reply reply) throws IOException {
    if (reply != null) {
      reply.headers.forEach(exchange.getResponseHeaders()::add);
      exchange.sendResponseHeaders(reply.status, 0);
      exchange.getResponseBody().write(reply.body);
      exchange.close();
    }
  }
}
