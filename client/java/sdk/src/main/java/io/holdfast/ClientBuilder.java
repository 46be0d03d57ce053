package io.holdfast;

import io.holdfast.error.InvalidRequestException;
import io.holdfast.internal.Caller;
import io.holdfast.internal.Session;
import io.holdfast.internal.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** The settings of a client. Of two settings for the credentials or for TLS, the later one counts. */
public final class ClientBuilder {
  private List<String> endpoints = List.of("127.0.0.1:8082", "127.0.0.1:8182", "127.0.0.1:8282");
  private Supplier<SSLContext> tls;
  private Supplier<String> apiKey;
  private TokenProvider provider;
  private long timeoutMs = 15_000;
  /** Above the 5 s after which a healthy node responds by itself. */
  private long attemptTimeoutMs = 6000;
  private long connectTimeoutMs = 1000;
  private boolean coalesces = true;

  ClientBuilder() {}

  /** Reads HOLDFAST_ENDPOINTS, HOLDFAST_CA, and HOLDFAST_API_KEY or else HOLDFAST_API_KEY_FILE. Later settings override them. */
  public ClientBuilder fromEnv() {
    variable("HOLDFAST_ENDPOINTS").ifPresent(this::endpoints);
    variable("HOLDFAST_CA").map(Path::of).ifPresent(this::ca);
    variable("HOLDFAST_API_KEY_FILE").map(Path::of).ifPresent(this::apiKeyFile);
    variable("HOLDFAST_API_KEY").ifPresent(this::apiKey);
    return this;
  }

  /** Nodes or a load balancer as {@code host:port}, also separated by commas. The other members are discovered. */
  public ClientBuilder endpoints(String... values) {
    endpoints = Stream.of(String.join(",", values).split(",")).map(String::strip).filter(it -> !it.isEmpty()).toList();
    return this;
  }

  /** Turns on TLS, and trusts the CAs in a PEM file. Without it, an {@code https://} endpoint trusts the JVM's CAs. */
  public ClientBuilder ca(Path pemFile) {
    tls = () -> Settings.trusting(pemFile);
    return this;
  }

  public ClientBuilder sslContext(SSLContext context) {
    Objects.requireNonNull(context, "context");
    tls = () -> context;
    return this;
  }

  public ClientBuilder apiKey(String key) {
    apiKey = () -> key;
    provider = null;
    return this;
  }

  /** The file is read once. For a file that is rotated, use {@link #tokenProvider}. */
  public ClientBuilder apiKeyFile(Path file) {
    apiKey = () -> {
      try {
        return Files.readString(file).replace("\uFEFF", "");
      } catch (IOException error) {
        throw new InvalidRequestException("cannot read the API key file: " + error);
      }
    };
    provider = null;
    return this;
  }

  public ClientBuilder tokenProvider(TokenProvider value) {
    provider = Objects.requireNonNull(value, "tokenProvider");
    apiKey = null;
    return this;
  }

  /** Limits a call with all its retries, and an outage of the feed. */
  public ClientBuilder timeout(Duration value) {
    timeoutMs = Settings.positiveMs("timeout", value);
    return this;
  }

  /** Limits one attempt. It should exceed a node's own request timeout. */
  public ClientBuilder attemptTimeout(Duration value) {
    attemptTimeoutMs = Settings.positiveMs("attemptTimeout", value);
    return this;
  }

  /** Limits connecting, and a probe. */
  public ClientBuilder connectTimeout(Duration value) {
    connectTimeoutMs = Settings.positiveMs("connectTimeout", value);
    return this;
  }

  /** Whether concurrent writes share HTTP requests, which is the default. Each keeps its own outcome, timeout and retries. */
  public ClientBuilder coalesce(boolean value) {
    coalesces = value;
    return this;
  }

  /** Validates the settings. The client connects at its first request. */
  public HoldfastClient build() {
    if (endpoints.isEmpty()) {
      throw new InvalidRequestException("no endpoint was given");
    }
    List<String> seeds = endpoints.stream().map(ClientBuilder::seed).distinct().toList();
    var settings = new Settings(seeds, context(), tokens(), provider != null, attemptTimeoutMs, connectTimeoutMs, coalesces);
    return new HoldfastClient(new Caller(new Session(settings), timeoutMs, null, null));
  }

  private Function<Boolean, String> tokens() {
    if (apiKey != null) {
      String key = Settings.token(apiKey.get());
      return refresh -> key;
    }
    TokenProvider source = provider;
    return source == null ? null : refresh -> {
      try {
        return source.token(refresh);
      } catch (Exception error) {
        throw new CompletionException(error);
      }
    };
  }

  /** TLS is all or nothing: no endpoint, redirect or discovered member can downgrade it. */
  private SSLContext context() {
    if (tls != null) {
      return tls.get();
    }
    try {
      return endpoints.stream().anyMatch(it -> it.matches("(?i)https://.*")) ? SSLContext.getDefault() : null;
    } catch (GeneralSecurityException error) {
      throw new InvalidRequestException("cannot load the JVM's TLS settings: " + error);
    }
  }

  private static String seed(String endpoint) {
    String address = Settings.address(endpoint);
    if (address == null) {
      String shown = endpoint.contains("@") ? "a URL with credentials" : endpoint;
      throw new InvalidRequestException("an endpoint must be host:port, such as 127.0.0.1:8082, with no underscore, got " + shown);
    }
    return address;
  }

  private static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(it -> !it.isEmpty());
  }
}
