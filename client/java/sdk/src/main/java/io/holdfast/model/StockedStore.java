// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A store that has rows or a record. */
public final class StockedStore extends JsonModel {
  public StockedStore(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StockedStore fromPlain(Map<String, Object> fields) { return new StockedStore(Json.tree(fields)); }

  /** The number of rows that its list has with <code>lowOrSoldOut=true</code>. Only a list with
   * <code>withLowOrSoldOut=true</code> has it. May be null. */
  public Long lowOrSoldOut() { return read("lowOrSoldOut", JsonNode::asLong); }

  /** The name that people know it by. May be null. */
  public String name() { return read("name", JsonNode::asText); }

  /** The start of its current or next pause, in RFC 3339. May be null. */
  public String pausedFrom() { return read("pausedFrom", JsonNode::asText); }

  /** The end of that pause, in RFC 3339. May be null. */
  public String pausedUntil() { return read("pausedUntil", JsonNode::asText); }

  /** Its number of rows. */
  public long rows() { return at("rows").asLong(); }

  /** The store. */
  public String storeId() { return read("storeId", JsonNode::asText); }

  /** The state that it is in now. Absent if it has no record, in which case it is open. May be null. */
  public String tradingState() { return read("tradingState", JsonNode::asText); }
}
