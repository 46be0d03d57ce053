package io.holdfast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.holdfast.error.HoldfastException;
import io.holdfast.internal.Settings;
import io.holdfast.tools.FakeNode.Reply;
import io.holdfast.tools.FakeNode;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class TlsTest {
  private static final Path CA = Path.of(System.getenv("HOLDFAST_CA"));
  private static final Reply OK = Reply.ok("{}");

  @Test
  void httpsDefaultsToPort443() {
    assertEquals("stock.example:443", Settings.address("HTTPS://stock.example"));
  }

  @Test
  void httpsMeansTlsWithoutACa() throws Exception {
    try (var plain = new FakeNode(n -> OK);
        var client = HoldfastClient.builder().endpoints("https://" + plain.address()).timeout(Duration.ofSeconds(1)).build()) {
      var probes = plain.onProbe(OK);
      assertThrows(HoldfastException.class, () -> client.retire("S1", "A"));
      assertEquals(0, plain.requests.size() + probes.availablePermits());
    }
  }

  @Test
  void withACaNeitherASchemeNorARedirectNorAHintTurnsTlsOff() throws Exception {
    var secure = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    try (var plain = new FakeNode(n -> OK);
        var client = HoldfastClient.builder().endpoints("http://127.0.0.1:" + secure.getAddress().getPort()).ca(CA).build()) {
      var probes = plain.onProbe(OK);
      secure.setHttpsConfigurator(new HttpsConfigurator(serverContext()));
      secure.createContext("/", exchange -> {
        exchange.getRequestBody().readAllBytes();
        exchange.getResponseHeaders().add("location", "http://" + plain.address());
        exchange.getResponseHeaders().add("holdfast-leader", "http://" + plain.address());
        exchange.sendResponseHeaders("1".equals(exchange.getRequestHeaders().getFirst("holdfast-redirect")) ? 307 : 200, 0);
        exchange.getResponseBody().write(OK.body());
        exchange.close();
      });
      secure.start();
      client.retire("S1", "A");
      client.retire("S1", "B");
      assertEquals(0, plain.requests.size() + probes.availablePermits());
    } finally {
      secure.stop(0);
    }
  }

  /** Has the certificate of the test cluster's nodes. */
  private static SSLContext serverContext() throws Exception {
    byte[] der = Base64.getMimeDecoder().decode(Files.readString(CA.resolveSibling("tls.key")).replaceAll("-----.*-----", ""));
    char[] password = "test".toCharArray();
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (var input = Files.newInputStream(CA.resolveSibling("tls.crt"))) {
      Certificate[] chain = CertificateFactory.getInstance("X.509").generateCertificates(input).toArray(Certificate[]::new);
      var factory = KeyFactory.getInstance(chain[0].getPublicKey().getAlgorithm());
      store.setKeyEntry("node", factory.generatePrivate(new PKCS8EncodedKeySpec(der)), password, chain);
    }
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }
}
