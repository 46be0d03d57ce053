package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.AsyncHoldfastClient;
import io.holdfast.TokenProvider;
import io.holdfast.error.ClientClosedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class AutoConfigurationTest {
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}

  @Configuration(proxyBeanMethods = false)
  static class WithTokens {
    @Bean
    TokenProvider tokens() {
      return refresh -> refresh ? Files.readString(Path.of(System.getenv("HOLDFAST_API_KEY_FILE"))) : "expired";
    }
  }

  private static ConfigurableApplicationContext start(Class<?> source, String... arguments) {
    assertNotNull(System.getenv("HOLDFAST_CURL"), "run the tests with scripts/sdk-java test");
    return new SpringApplicationBuilder(Application.class, source)
        .properties("spring.main.banner-mode=off", "logging.level.root=error", "holdfast.health-timeout=60s").run(arguments);
  }

  private static String health(Class<?> source, String... arguments) {
    try (var context = start(source, arguments)) {
      return context.getBean("holdfastHealthIndicator", HealthIndicator.class).health().getStatus().getCode();
    }
  }

  @Test
  void healthIsUpOnlyWithValidCredentials() {
    assertEquals("UP", health(Application.class));
    assertEquals("DOWN", health(Application.class, "--holdfast.api-key=wrong"));
  }

  @Test
  void aTokenProviderBeanOverridesTheApiKey() {
    assertEquals("UP", health(WithTokens.class, "--holdfast.api-key=wrong"));
  }

  @Test
  void theApplicationStartsWhileTheClusterIsDown() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertEquals("DOWN",
          health(Application.class, "--holdfast.endpoints=127.0.0.1:" + silent.getLocalPort(), "--holdfast.health-timeout=1s"));
    }
  }

  @Test
  void theClientCoalescesUnlessAPropertyTurnsItOff() throws IOException {
    assertTrue(triesToCoalesce());
    assertFalse(triesToCoalesce("--holdfast.coalesce=false"));
  }

  private static boolean triesToCoalesce(String... properties) throws IOException {
    Set<String> paths = ConcurrentHashMap.newKeySet();
    var called = new CompletableFuture<Void>();
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", exchange -> {
      // Calls wait for the first probe, and are then released together.
      called.join();
      String path = exchange.getRequestURI().getPath();
      paths.add(path);
      exchange.sendResponseHeaders(path.equals("/calls") ? 404 : 204, -1);
      exchange.close();
    });
    server.start();
    var arguments = Stream.concat(Stream.of(properties), Stream.of("--holdfast.ca=", "--holdfast.api-key=key",
        "--holdfast.connect-timeout=60s", "--holdfast.endpoints=127.0.0.1:" + server.getAddress().getPort()));
    try (var context = start(Application.class, arguments.toArray(String[]::new))) {
      var client = context.getBean(AsyncHoldfastClient.class);
      var calls = Stream.generate(() -> client.request("POST", "/holds", Map.of())).limit(10).toList();
      called.complete(null);
      calls.forEach(CompletableFuture::join);
      return paths.contains("/calls");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void theIndicatorIsOptionalAndTheClientClosesWithTheContext() {
    AsyncHoldfastClient client;
    try (var context = start(Application.class, "--management.health.holdfast.enabled=false")) {
      assertFalse(context.containsBean("holdfastHealthIndicator"));
      client = context.getBean(AsyncHoldfastClient.class);
    }
    assertThrows(ClientClosedException.class, client.blocking()::whoAmI);
  }
}
