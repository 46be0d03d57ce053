// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;

/** Records that a refund has been paid. Exactly one of <code>paymentId</code> and <code>refundId</code> is required. */
public final class RefundOrder extends JsonModel {
  public RefundOrder(JsonNode json) { super(json); }

  /** A payment that is <code>REFUND_DUE</code> as a whole. May be null. */
  public String paymentId() { return read("paymentId", JsonNode::asText); }

  /** A refund for cancelled units. May be null. */
  public String refundId() { return read("refundId", JsonNode::asText); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** A payment that is <code>REFUND_DUE</code> as a whole. */
    public Builder paymentId(String value) { set("paymentId", value, true); return this; }

    /** A refund for cancelled units. */
    public Builder refundId(String value) { set("refundId", value, true); return this; }

    public RefundOrder build() { return new RefundOrder(finish("RefundOrder")); }
  }
}
