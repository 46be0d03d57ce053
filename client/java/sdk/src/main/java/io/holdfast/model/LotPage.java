// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Lots, by store and then by their dates. */
public final class LotPage extends JsonModel {
  public LotPage(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static LotPage fromPlain(Map<String, Object> fields) { return new LotPage(Json.tree(fields)); }

  /** The lots of which units may be left. */
  public List<StoreLot> lots() { return readList("lots", StoreLot::new); }

  /** In the chain's list, the value of <code>after</code> for the next page. A page has whole stores. May be null. */
  public String next() { return read("next", node -> node.asString("")); }

  /** The current day in the chain's time zone. */
  public String today() { return read("today", node -> node.asString("")); }
}
