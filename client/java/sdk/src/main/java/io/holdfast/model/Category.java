// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A category of the catalog. */
public final class Category extends JsonModel {
  public Category(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Category fromPlain(Map<String, Object> fields) { return new Category(Json.tree(fields)); }

  /** Its number of items. */
  public long items() { return at("items").asLong(); }

  /** Its name, as its first item spells it. */
  public String name() { return read("name", JsonNode::asText); }
}
