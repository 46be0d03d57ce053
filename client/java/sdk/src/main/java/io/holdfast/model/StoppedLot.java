// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A lot that must not be sold in any store. */
public final class StoppedLot extends JsonModel {
  public StoppedLot(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoppedLot fromPlain(Map<String, Object> fields) { return new StoppedLot(Json.tree(fields)); }

  /** Who stopped it. May be null. */
  public String by() { return read("by", node -> node.asString("")); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** The lot's code. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** The reason that staff see. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** When the sale was stopped, in RFC 3339. */
  public String since() { return read("since", node -> node.asString("")); }
}
