// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;
import java.util.List;

/** The money that is owed for units that were cancelled after payment. The payment itself stays <code>ACCEPTED</code>. */
public final class Refund extends JsonModel {
  public Refund(JsonNode json) { super(json); }

  /** The amount in minor units. Without it, the recipient of the refund prices the lines. May be null. */
  public Long amountMinor() { return read("amountMinor", JsonNode::asLong); }

  /** The currency of the amount. May be null. */
  public String currency() { return read("currency", JsonNode::asText); }

  /** The key by which the payment provider must deduplicate the refund. Absent if that is the <code>refundId</code>. May be
   * null. */
  public String idempotencyKey() { return read("idempotencyKey", JsonNode::asText); }

  /** The cancelled units. */
  public List<OrderUnits> lines() { return readList("lines", OrderUnits::new); }

  /** The payment from which the money is refunded. */
  public String paymentId() { return read("paymentId", JsonNode::asText); }

  /** The refund's id, which is unique within its order. */
  public String refundId() { return read("refundId", JsonNode::asText); }

  /** The sequence number of the order event that recorded the cancellation. */
  public long seq() { return at("seq").asLong(); }

  /** <code>REFUND_DUE</code> or <code>REFUNDED</code>. */
  public String status() { return read("status", JsonNode::asText); }
}
