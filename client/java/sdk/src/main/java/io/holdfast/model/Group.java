// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;
import java.util.List;

/** An ordered list of stores. */
public final class Group extends JsonModel {
  public Group(JsonNode json) { super(json); }

  /** The id by which lines and availability reads name the group. */
  public String groupId() { return read("groupId", JsonNode::asText); }

  /** The stores in order of preference. */
  public List<String> storeIds() { return readList("storeIds", JsonNode::asText); }
}
