package io.holdfast.internal;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates idempotency keys, and derives ids from them. */
public final class Keys {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Pattern GENERATED = Pattern.compile("holdfast-([0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12})");
  private static final Map<String, String> PREFIXES =
      Map.of("holdId", "H-", "orderId", "O-", "transferId", "T-", "stocktakeId", "ST-", "subscriptionId", "W-", "deadLetterId", "D-");

  private Keys() {}

  public static String newKey() {
    return "holdfast-" + uuid7();
  }

  public static String newId(String field) {
    return PREFIXES.get(field) + uuid7();
  }

  public static byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /**
   * The cluster refuses a key that comes back with another body. Deriving the ids makes the key alone enough to repeat a call, so
   * the derivation must never change. A key in another format yields no ids, and the cluster assigns them.
   */
  static Map<String, String> idsFor(String key, String... fields) {
    Map<String, String> ids = new LinkedHashMap<>();
    Matcher match = GENERATED.matcher(key);
    if (match.matches()) {
      UUID base = UUID.fromString(match.group(1));
      for (int n = 0; n < fields.length; n++) {
        ids.put(fields[n], PREFIXES.get(fields[n]) + new UUID(base.getMostSignificantBits(), base.getLeastSignificantBits() ^ n));
      }
    }
    return ids;
  }

  /** RFC 9562. The cluster can tell that a time-ordered id is new without a look-up in its archive. */
  private static UUID uuid7() {
    ByteBuffer random = ByteBuffer.wrap(randomBytes(10));
    return new UUID(System.currentTimeMillis() << 16 | 0x7000 | random.getShort() & 0xfff, Long.MIN_VALUE | random.getLong() >>> 2);
  }
}
