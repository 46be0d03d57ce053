// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A period in which a store was silent. */
public final class Silence extends JsonModel {
  public Silence(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Silence fromPlain(Map<String, Object> fields) { return new Silence(Json.tree(fields)); }

  /** When it became silent, in RFC 3339. */
  public String from() { return read("from", JsonNode::asText); }

  /** When it was live again, in RFC 3339. */
  public String to() { return read("to", JsonNode::asText); }
}
