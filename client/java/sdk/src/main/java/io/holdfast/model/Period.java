// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The days between two closes. */
public final class Period extends JsonModel {
  public Period(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Period fromPlain(Map<String, Object> fields) { return new Period(Json.tree(fields)); }

  /** When its close began. */
  public Instant closedAt() { return read("closedAt", node -> Instant.parse(node.asString())); }

  /** The actor that closed it. May be null. */
  public String closedBy() { return read("closedBy", node -> node.asString("")); }

  /** The first day. Absent for the first period, which has no start. May be null. */
  public String from() { return read("from", node -> node.asString("")); }

  /** The time of the ledger's oldest record, in RFC 3339, if the period's earlier ones were trimmed before its close. May be
   * null. */
  public String ledgerStartsAt() { return read("ledgerStartsAt", node -> node.asString("")); }

  /** How much of its close is done, from 0 to 100. */
  public long progressPercent() { return at("progressPercent").asLong(0); }

  /** The last ledger record that its totals include. */
  public long seq() { return at("seq").asLong(0); }

  /** How far it is closed. */
  public String status() { return read("status", node -> node.asString("")); }

  /** The last day. */
  public String through() { return read("through", node -> node.asString("")); }

  /** The chain's time zone when the period was closed. */
  public String timeZone() { return read("timeZone", node -> node.asString("")); }
}
