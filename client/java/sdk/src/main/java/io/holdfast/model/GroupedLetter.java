// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A dead letter without its body. */
public final class GroupedLetter extends JsonModel {
  public GroupedLetter(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static GroupedLetter fromPlain(Map<String, Object> fields) { return new GroupedLetter(Json.tree(fields)); }

  /** When it was first stored, in RFC 3339. */
  public String at() { return read("at", JsonNode::asText); }

  /** The letter's id. */
  public String deadLetterId() { return read("deadLetterId", JsonNode::asText); }

  /** The most recent reason why it failed. */
  public String reason() { return read("reason", JsonNode::asText); }

  /** The store that the message was addressed to or came from. */
  public String storeId() { return read("storeId", JsonNode::asText); }
}
