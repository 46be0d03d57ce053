// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The time zone in which the chain's days begin and end. */
public final class ChainTimeZone extends JsonModel {
  public ChainTimeZone(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static ChainTimeZone fromPlain(Map<String, Object> fields) { return new ChainTimeZone(Json.tree(fields)); }

  /** Its IANA name, or null until it is set. May be null. */
  public String timeZone() { return read("timeZone", node -> node.asString("")); }
}
