// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A store's work on lots for today. */
public final class DateList extends JsonModel {
  public DateList(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static DateList fromPlain(Map<String, Object> fields) { return new DateList(Json.tree(fields)); }

  /** The store's items that have had an expiry date in any store. */
  public List<String> datedItemIds() { return readList("datedItemIds", node -> node.asString("")); }

  /** The rows that are most likely to have goods which expire within a week, the most urgent first. */
  public List<DateListRow> rows() { return readList("rows", DateListRow::new); }

  /** The store. */
  public String storeId() { return read("storeId", node -> node.asString("")); }

  /** The open blocks of recalled lots, and then those of expired ones. */
  public List<LotTask> tasks() { return readList("tasks", LotTask::new); }

  /** The current day in the chain's time zone. */
  public String today() { return read("today", node -> node.asString("")); }
}
