package io.holdfast.internal;

import io.holdfast.error.InvalidRequestException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Validated settings. {@code tls} and {@code tokens} may be null. The argument of {@code tokens} asks for a fresh token. */
public record Settings(
    List<String> seeds, SSLContext tls, Function<Boolean, String> tokens, boolean canRefresh,
    long attemptTimeoutMs, long connectTimeoutMs, boolean coalesces) {
  /** Keeps deadlines from overflowing. */
  private static final Duration FOREVER = Duration.ofDays(36_500);
  private static final Map<String, Integer> DEFAULT_PORTS = Map.of("http", 80, "https", 443, "bare", -1);

  /** Normalises an endpoint to {@code host:port}, or returns null if it is not one. */
  public static String address(String endpoint) {
    String text = endpoint.strip().toLowerCase(Locale.ROOT);
    try {
      URI uri = URI.create(text.contains("://") ? text : "bare://" + text);
      if (!text.matches("(https?://)?[^/@?#]+/?") || uri.getHost() == null) {
        return null;
      }
      int port = uri.getPort() < 0 ? DEFAULT_PORTS.get(uri.getScheme()) : uri.getPort();
      return port > 0 && port <= 65535 ? uri.getHost() + ":" + port : null;
    } catch (IllegalArgumentException error) {
      return null;
    }
  }

  public static SSLContext trusting(Path pemFile) {
    try (InputStream input = Files.newInputStream(pemFile)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(input)) {
        store.setCertificateEntry("ca" + store.size(), certificate);
      }
      if (store.size() == 0) {
        throw new CertificateException("the file has no certificate");
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException error) {
      throw new InvalidRequestException("cannot load the CA certificates in " + pemFile + ": " + error);
    }
  }

  public static long positiveMs(String name, Duration value) {
    if (value == null || value.isNegative() || value.isZero()) {
      throw new InvalidRequestException(name + " must be positive, got " + value);
    }
    return Math.max(1, (value.compareTo(FOREVER) > 0 ? FOREVER : value).toMillis());
  }

  public static String token(String text) {
    if (text == null || !text.strip().matches("[ -~]+")) {
      throw new InvalidRequestException("an API key or token must be printable ASCII, and not empty");
    }
    return text.strip();
  }
}
