// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** One lot in one store. */
public final class StoreLot extends JsonModel {
  public StoreLot(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoreLot fromPlain(Map<String, Object> fields) { return new StoreLot(Json.tree(fields)); }

  /** The units that are in blocks for this lot. Absent if there are none. May be null. */
  public Long blockedQty() { return read("blockedQty", node -> node.asLong(0)); }

  /** The last day on which it may be sold, or null if that is unknown. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** The units that are left if those that were sold without a lot left in the order of their expiry. */
  public long likelyQty() { return at("likelyQty").asLong(0); }

  /** The cost of <code>likelyQty</code>, for the roles that see costs. May be null. */
  public Money likelyValue() { return read("likelyValue", Money::new); }

  /** The lot's code, or null if only its date is known. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** The most units that can be left, whichever were sold. */
  public long maxQty() { return at("maxQty").asLong(0); }

  /** The cost of <code>maxQty</code>, for the roles that see costs. May be null. */
  public Money maxValue() { return read("maxValue", Money::new); }

  /** <code>RECALLED</code>, <code>EXPIRED</code>, or <code>SHORT_DATED</code> within the item's
   * <code>minShelfLifeDays</code>. Absent while the lot may be sold. May be null. */
  public String status() { return read("status", node -> node.asString("")); }

  /** The store. */
  public String storeId() { return read("storeId", node -> node.asString("")); }
}
