// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;

/** The value of one category in one store. */
public final class CategoryValue extends JsonModel {
  public CategoryValue(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static CategoryValue fromPlain(Map<String, Object> fields) { return new CategoryValue(Json.tree(fields)); }

  /** The category, or null for the items that have none. May be null. */
  public String category() { return read("category", JsonNode::asText); }

  /** The rows whose balance is not 0. */
  public long items() { return at("items").asLong(); }

  /** Those of them that have no cost, and so are missing from <code>value</code>. */
  public long itemsWithoutCost() { return at("itemsWithoutCost").asLong(); }

  /** Those of them whose balance is negative, which lowers <code>value</code>. */
  public long negativeItems() { return at("negativeItems").asLong(); }

  /** The quantities by unit. */
  public List<UnitTotal> onHand() { return readList("onHand", UnitTotal::new); }

  /** The value by currency. */
  public List<Money> value() { return readList("value", Money::new); }
}
