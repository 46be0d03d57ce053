// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A row whose dates are worth checking. */
public final class DateListRow extends JsonModel {
  public DateListRow(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static DateListRow fromPlain(Map<String, Object> fields) { return new DateListRow(Json.tree(fields)); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** All lots of which units may be left, by their dates. */
  public List<StoreLot> lots() { return readList("lots", StoreLot::new); }

  /** The units on record. */
  public long onHand() { return at("onHand").asLong(0); }
}
