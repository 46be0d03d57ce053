// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;

/** An ordered list of stores. */
public final class Group extends JsonModel {
  public Group(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Group fromPlain(Map<String, Object> fields) { return new Group(Json.tree(fields)); }

  /** The id by which lines and availability reads name the group. */
  public String groupId() { return read("groupId", JsonNode::asText); }

  /** The stores in order of preference. */
  public List<String> storeIds() { return readList("storeIds", JsonNode::asText); }

  /** <code>DEEPEST</code> if ties between stores go to the deepest stock. Absent for <code>ORDERED</code>. May be null. */
  public String strategy() { return read("strategy", JsonNode::asText); }
}
