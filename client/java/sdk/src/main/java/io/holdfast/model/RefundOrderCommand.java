// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;

/** Records that a refund has been paid. Exactly one of <code>paymentId</code> and <code>refundId</code> is required. */
public final class RefundOrderCommand extends JsonModel implements BatchCommand {
  public RefundOrderCommand(JsonNode json) { super(json); }

  /** May be null. */
  public String idempotencyKey() { return read("idempotencyKey", JsonNode::asText); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  public String orderId() { return read("orderId", JsonNode::asText); }

  /** A payment that is <code>REFUND_DUE</code> as a whole. May be null. */
  public String paymentId() { return read("paymentId", JsonNode::asText); }

  /** A refund for cancelled units. May be null. */
  public String refundId() { return read("refundId", JsonNode::asText); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "refundOrder", false); }

    public Builder idempotencyKey(String value) { set("idempotencyKey", value, true); return this; }

    public Builder orderId(String value) { set("orderId", value, false); return this; }

    /** A payment that is <code>REFUND_DUE</code> as a whole. */
    public Builder paymentId(String value) { set("paymentId", value, true); return this; }

    /** A refund for cancelled units. */
    public Builder refundId(String value) { set("refundId", value, true); return this; }

    public RefundOrderCommand build() { return new RefundOrderCommand(finish("RefundOrderCommand", "op", "orderId")); }
  }
}
