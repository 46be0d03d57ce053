// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A store that has rows. */
public final class StockedStore extends JsonModel {
  public StockedStore(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StockedStore fromPlain(Map<String, Object> fields) { return new StockedStore(Json.tree(fields)); }

  /** Its number of rows. */
  public long rows() { return at("rows").asLong(); }

  /** The store. */
  public String storeId() { return read("storeId", JsonNode::asText); }
}
