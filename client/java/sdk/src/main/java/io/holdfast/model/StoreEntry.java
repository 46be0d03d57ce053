// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A store and its record. */
public final class StoreEntry extends JsonModel {
  public StoreEntry(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoreEntry fromPlain(Map<String, Object> fields) { return new StoreEntry(Json.tree(fields)); }

  /** The name that people know it by, if it has one. May be null. */
  public String name() { return read("name", JsonNode::asText); }

  /** The start of its current or next pause, in RFC 3339. May be null. */
  public String pausedFrom() { return read("pausedFrom", JsonNode::asText); }

  /** The end of that pause, in RFC 3339. May be null. */
  public String pausedUntil() { return read("pausedUntil", JsonNode::asText); }

  /** The store. */
  public String storeId() { return read("storeId", JsonNode::asText); }

  /** The state that it is in now. */
  public String tradingState() { return read("tradingState", JsonNode::asText); }
}
