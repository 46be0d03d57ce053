package io.holdfast.tools;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.HoldfastClient;
import io.holdfast.internal.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** A round-robin load balancer without health checks, per TCP connection or per HTTP request, in front of the test cluster. */
public final class Balancer implements AutoCloseable {
  private final List<String> nodes = Stream.of(System.getenv("HOLDFAST_ENDPOINTS").split(",")).map(Settings::address).toList();
  private final AtomicInteger turn = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ServerSocket tcp = new ServerSocket(0, 512, InetAddress.getByName("127.0.0.1"));
  private final ServerSocket blackHole = new ServerSocket(0, 1, tcp.getInetAddress());
  private final HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 512);
  private final HttpClient upstream = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(trust()).build();

  public Balancer() throws Exception {
    http.createContext("/", this::forward);
    http.setExecutor(threads);
    http.start();
    threads.submit(() -> {
      while (true) {
        Socket front = tcp.accept();
        URI node = URI.create(next());
        Socket back = new Socket(node.getHost(), node.getPort());
        pipe(front, back);
        pipe(back, front);
      }
    });
  }

  /** A client for which the nodes' own addresses lead to a socket that never responds. */
  public HoldfastClient client(boolean isHttp) {
    ProxySelector original = ProxySelector.getDefault();
    ProxySelector.setDefault(new ProxySelector() {
      @Override
      public List<Proxy> select(URI uri) {
        return List.of(nodes.contains(uri.getAuthority()) ? new Proxy(Proxy.Type.HTTP, blackHole.getLocalSocketAddress()) : Proxy.NO_PROXY);
      }

      @Override
      public void connectFailed(URI uri, SocketAddress address, IOException error) {}
    });
    try {
      var builder = isHttp ? HoldfastClient.builder().apiKeyFile(Path.of(System.getenv("HOLDFAST_API_KEY_FILE"))) : Programs.cluster();
      // A call that reaches the paused node can only finish by hedging.
      return builder.endpoints("127.0.0.1:" + (isHttp ? http.getAddress().getPort() : tcp.getLocalPort()))
          .timeout(Duration.ofSeconds(60)).attemptTimeout(Duration.ofSeconds(60)).build();
    } finally {
      ProxySelector.setDefault(original);
    }
  }

  @Override
  public void close() throws IOException {
    tcp.close();
    blackHole.close();
    http.stop(0);
    threads.shutdownNow();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private String next() {
    return "https://" + nodes.get(turn.getAndIncrement() % nodes.size());
  }

  private void pipe(Socket from, Socket to) {
    sockets.add(from);
    threads.submit(() -> {
      try (from; to) {
        to.setTcpNoDelay(true);
        return from.getInputStream().transferTo(to.getOutputStream());
      }
    });
  }

  private void forward(HttpExchange exchange) throws IOException {
    var request = HttpRequest.newBuilder(URI.create(next() + exchange.getRequestURI()))
        .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    exchange.getRequestHeaders().forEach((name, values) -> {
      if (!name.matches("(?i)host|content-length|connection")) {
        request.header(name, values.get(0));
      }
    });
    try (exchange) {
      var response = upstream.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      response.headers().map().forEach(exchange.getResponseHeaders()::put);
      exchange.sendResponseHeaders(response.statusCode(), response.body().length == 0 ? -1 : response.body().length);
      exchange.getResponseBody().write(response.body());
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  private static SSLContext trust() {
    return Settings.trusting(Path.of(System.getenv("HOLDFAST_CA")));
  }
}
