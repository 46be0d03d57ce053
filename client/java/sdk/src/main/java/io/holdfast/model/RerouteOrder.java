// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;

/** Moves the lines of an order with a <code>rerouteGroupId</code> off oversold rows. If none may or can move, the order
 * stays as it is. */
public final class RerouteOrder extends JsonModel {
  public RerouteOrder(JsonNode json) { super(json); }

  /** The id of the replacement hold, which makes retries idempotent. Without it, one is generated. May be null. */
  public String holdId() { return read("holdId", JsonNode::asText); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The id of the replacement hold, which makes retries idempotent. Without it, one is generated. */
    public Builder holdId(String value) { set("holdId", value, true); return this; }

    public RerouteOrder build() { return new RerouteOrder(finish("RerouteOrder")); }
  }
}
