// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Why and since when an item must not be sold. */
public final class StopSale extends JsonModel {
  public StopSale(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StopSale fromPlain(Map<String, Object> fields) { return new StopSale(Json.tree(fields)); }

  /** Who stopped it. May be null. */
  public String by() { return read("by", node -> node.asString("")); }

  /** The reason that staff see. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** When the sale was stopped, in RFC 3339. */
  public String since() { return read("since", node -> node.asString("")); }

  /** A number that changes with the stop-sale, for <code>ifVersion</code>. May be null. */
  public Long version() { return read("version", node -> node.asLong(0)); }
}
