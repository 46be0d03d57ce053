// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** The subscription that was created or deleted. */
public final class SubscriptionRef extends JsonModel {
  public SubscriptionRef(JsonNode json) { super(json); }

  /** The subscription's id. */
  public String subscriptionId() { return read("subscriptionId", JsonNode::asText); }
}
