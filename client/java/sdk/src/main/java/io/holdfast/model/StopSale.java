// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** Why and since when an item must not be sold. */
public final class StopSale extends JsonModel {
  public StopSale(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StopSale fromPlain(Map<String, Object> fields) { return new StopSale(Json.tree(fields)); }

  /** Who stopped it. May be null. */
  public String by() { return read("by", JsonNode::asText); }

  /** What staff are told. */
  public String reason() { return read("reason", JsonNode::asText); }

  /** When the sale was stopped, in RFC 3339. */
  public String since() { return read("since", JsonNode::asText); }
}
