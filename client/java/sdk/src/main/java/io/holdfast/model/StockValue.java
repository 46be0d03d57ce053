// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The stock on hand of some rows, at the costs of the report's time. */
public final class StockValue extends JsonModel {
  public StockValue(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StockValue fromPlain(Map<String, Object> fields) { return new StockValue(Json.tree(fields)); }

  /** The rows whose balance is not 0. */
  public long items() { return at("items").asLong(0); }

  /** Those of them that have no cost, and so are missing from <code>value</code>. */
  public long itemsWithoutCost() { return at("itemsWithoutCost").asLong(0); }

  /** Those of them whose balance is negative, which lowers <code>value</code>. */
  public long negativeItems() { return at("negativeItems").asLong(0); }

  /** The part of <code>value</code> that comes from those rows. Absent if there is none. */
  public List<Money> negativeValue() { return readList("negativeValue", Money::new); }

  /** The quantities by unit. */
  public List<UnitTotal> onHand() { return readList("onHand", UnitTotal::new); }

  /** The value by currency. */
  public List<Money> value() { return readList("value", Money::new); }
}
