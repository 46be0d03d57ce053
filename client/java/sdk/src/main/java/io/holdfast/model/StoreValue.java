// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The value of one store's stock. */
public final class StoreValue extends JsonModel {
  public StoreValue(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoreValue fromPlain(Map<String, Object> fields) { return new StoreValue(Json.tree(fields)); }

  /** Its categories by name, and last the items that have none. */
  public List<CategoryValue> categories() { return readList("categories", CategoryValue::new); }

  /** The goods that other stores have shipped to it, and that have not arrived. They are no part of <code>value</code>. */
  public StockValue inTransit() { return read("inTransit", StockValue::new); }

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

  /** The store. */
  public String storeId() { return read("storeId", node -> node.asString("")); }

  /** The value by currency. */
  public List<Money> value() { return readList("value", Money::new); }
}
