// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;

/** An open order that has units in a store. */
public final class StoreOrder extends JsonModel {
  public StoreOrder(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoreOrder fromPlain(Map<String, Object> fields) { return new StoreOrder(Json.tree(fields)); }

  /** Its open units in the store. */
  public List<OpenUnits> lines() { return readList("lines", OpenUnits::new); }

  /** The order. */
  public String orderId() { return read("orderId", JsonNode::asText); }

  /** Why its units are still there, if the store is closed. May be null. */
  public String reason() { return read("reason", JsonNode::asText); }

  /** Its reference. May be null. */
  public String reference() { return read("reference", JsonNode::asText); }

  /** Its status. */
  public String status() { return read("status", JsonNode::asText); }
}
