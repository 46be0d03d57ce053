// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** One of an item's costs, which applied until the next. */
public final class DatedCost extends JsonModel {
  public DatedCost(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static DatedCost fromPlain(Map<String, Object> fields) { return new DatedCost(Json.tree(fields)); }

  /** The rounded cost of one. Absent if it was removed at that time. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** The cost as it was stated, if that is for more than one. May be null. */
  public ItemCost exactCost() { return read("exactCost", ItemCost::new); }

  /** The time from which it applied, in UTC. The first cost also covers the time before, and may have the start of 1970. */
  public Instant from() { return read("from", node -> Instant.parse(node.asString())); }
}
