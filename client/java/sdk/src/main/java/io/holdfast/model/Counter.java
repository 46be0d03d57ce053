// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A device or a person that counts in a stocktake. */
public final class Counter extends JsonModel {
  public Counter(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Counter fromPlain(Map<String, Object> fields) { return new Counter(Json.tree(fields)); }

  /** When that report arrived, in RFC 3339. */
  public String at() { return read("at", JsonNode::asText); }

  /** Who sent its latest report. May be null. */
  public String by() { return read("by", JsonNode::asText); }

  /** The caller's id. */
  public String counterId() { return read("counterId", JsonNode::asText); }

  /** The name by which colleagues know it. May be null. */
  public String name() { return read("name", JsonNode::asText); }

  /** How far it is. */
  public String status() { return read("status", JsonNode::asText); }
}
