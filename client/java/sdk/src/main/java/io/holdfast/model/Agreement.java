// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Map;

/** The book entries of one run, in one store, that have agreed with the records. */
public final class Agreement extends JsonModel {
  public Agreement(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Agreement fromPlain(Map<String, Object> fields) { return new Agreement(Json.tree(fields)); }

  /** When the run's quantities were true. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asText())); }

  /** When the first of the entries was committed. */
  public Instant recordedAt() { return read("recordedAt", node -> Instant.parse(node.asText())); }

  /** The entries that stand and have no movement. */
  public long rows() { return at("rows").asLong(); }

  /** The run. */
  public String runId() { return read("runId", JsonNode::asText); }

  /** The store. */
  public String storeId() { return read("storeId", JsonNode::asText); }

  /** The entries that have been withdrawn. */
  public long withdrawnRows() { return at("withdrawnRows").asLong(); }
}
