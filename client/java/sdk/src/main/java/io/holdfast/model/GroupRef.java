// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** The group that was deleted. */
public final class GroupRef extends JsonModel {
  public GroupRef(JsonNode json) { super(json); }

  /** The group's id. */
  public String groupId() { return read("groupId", JsonNode::asText); }
}
