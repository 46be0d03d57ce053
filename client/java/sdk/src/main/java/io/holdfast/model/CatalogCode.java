// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** A barcode of an item in the catalog. */
public final class CatalogCode extends JsonModel {
  public CatalogCode(JsonNode json) { super(json); }

  /** The code. */
  public String code() { return read("code", JsonNode::asText); }

  /** The number of units that one scan stands for. */
  public long qty() { return at("qty").asLong(); }
}
