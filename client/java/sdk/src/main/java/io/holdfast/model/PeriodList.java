// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The chain's periods. */
public final class PeriodList extends JsonModel {
  public PeriodList(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static PeriodList fromPlain(Map<String, Object> fields) { return new PeriodList(Json.tree(fields)); }

  /** The periods, oldest first. All but the last are closed. */
  public List<Period> periods() { return readList("periods", Period::new); }

  /** The chain's time zone, or null until it is set. May be null. */
  public String timeZone() { return read("timeZone", node -> node.asString("")); }
}
