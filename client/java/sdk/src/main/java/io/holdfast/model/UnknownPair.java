// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** An item that a store has no row for. */
public final class UnknownPair extends JsonModel {
  public UnknownPair(JsonNode json) { super(json); }

  /** The item. */
  public String itemId() { return read("itemId", JsonNode::asText); }

  /** The store. */
  public String storeId() { return read("storeId", JsonNode::asText); }
}
