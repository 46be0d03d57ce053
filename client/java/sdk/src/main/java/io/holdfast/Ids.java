package io.holdfast;

import io.holdfast.internal.Call;
import io.holdfast.internal.Keys;
import java.util.HexFormat;

/** Generates ids, secrets and idempotency keys, for callers that store one before they send the request. */
public final class Ids {
  private Ids() {}

  public static String newHoldId() {
    return Keys.newId("holdId");
  }

  public static String newOrderId() {
    return Keys.newId("orderId");
  }

  public static String newTransferId() {
    return Keys.newId("transferId");
  }

  public static String newStocktakeId() {
    return Keys.newId("stocktakeId");
  }

  public static String newIdempotencyKey() {
    return Keys.newKey();
  }

  /** Returns a secret for {@code redeemEnrolment}, which makes it the device's API key. */
  public static String newDeviceSecret() {
    return "hfk_" + HexFormat.of().formatHex(Keys.randomBytes(32));
  }

  /** Percent-encodes an id for the path of {@code request}. */
  public static String pathSegment(String id) {
    return Call.path("{id}", id);
  }
}
