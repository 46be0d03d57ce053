// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** An item's recalled lots. */
public final class StoppedLots extends JsonModel {
  public StoppedLots(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoppedLots fromPlain(Map<String, Object> fields) { return new StoppedLots(Json.tree(fields)); }

  /** The lots, in the order in which they were stopped. */
  public List<StoppedLot> lots() { return readList("lots", StoppedLot::new); }
}
