// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** The item whose catalog entry was deleted. */
public final class CatalogItemRef extends JsonModel {
  public CatalogItemRef(JsonNode json) { super(json); }

  /** The item. */
  public String itemId() { return read("itemId", JsonNode::asText); }
}
