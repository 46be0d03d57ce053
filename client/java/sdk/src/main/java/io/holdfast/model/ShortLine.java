// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A line that asks for more than there is. */
public final class ShortLine extends JsonModel {
  public ShortLine(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static ShortLine fromPlain(Map<String, Object> fields) { return new ShortLine(Json.tree(fields)); }

  /** The quantity that the line could have had. */
  public long available() { return at("available").asLong(); }

  /** The line's group, if it names one. May be null. */
  public String groupId() { return read("groupId", JsonNode::asText); }

  /** The line's item. */
  public String itemId() { return read("itemId", JsonNode::asText); }

  /** The quantity that the line asks for. */
  public long requested() { return at("requested").asLong(); }

  /** The line's store. Absent if the line names a group. May be null. */
  public String storeId() { return read("storeId", JsonNode::asText); }
}
