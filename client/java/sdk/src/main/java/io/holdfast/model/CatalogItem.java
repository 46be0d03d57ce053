// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** An item's catalog entry. */
public final class CatalogItem extends JsonModel {
  public CatalogItem(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static CatalogItem fromPlain(Map<String, Object> fields) { return new CatalogItem(Json.tree(fields)); }

  /** Pairs such as size and colour. */
  public Map<String, String> attributes() { return readMap("attributes", node -> node.asString("")); }

  /** The group of goods that it belongs to. May be null. */
  public String category() { return read("category", node -> node.asString("")); }

  /** The barcodes, as they were put. */
  public List<CatalogCode> codes() { return readList("codes", CatalogCode::new); }

  /** The contents of a kit. It is empty for an item that is stocked itself. */
  public List<CatalogComponent> components() { return readList("components", CatalogComponent::new); }

  /** The current cost of one, rounded to a minor unit. A role without costs and a store's copy do not get it. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** Up to 400 costs, oldest first, ending with the current one. Absent if the only cost has no date, and wherever
   * <code>cost</code> is hidden. */
  public List<DatedCost> costHistory() { return readList("costHistory", DatedCost::new); }

  /** The same without rounding, if it is stated for more than one or is a closed period's average. May be null. */
  public ItemCost exactCost() { return read("exactCost", ItemCost::new); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** Present while the item has a launch of its own. May be null. */
  public Launch launch() { return read("launch", Launch::new); }

  /** If the id is an alias, the item into which it was merged. May be null. */
  public String mergedInto() { return read("mergedInto", node -> node.asString("")); }

  /** How many days before their date the item's lots go off sale. Absent if it is 0. May be null. */
  public Long minShelfLifeDays() { return read("minShelfLifeDays", node -> node.asLong(0)); }

  /** The name, or null if it has none. May be null. */
  public String name() { return read("name", node -> node.asString("")); }

  /** In a list with <code>withOnHand=true</code>: the units on hand in the caller's stores, or for a kit the whole kits that
   * their components make. Untracked and merged items have none. May be null. */
  public Long onHand() { return read("onHand", node -> node.asLong(0)); }

  /** Present while the item must not be sold. A kit has it only if the kit itself is stopped, and not for a component. May be
   * null. */
  public StopSale stopSale() { return read("stopSale", StopSale::new); }

  /** Who supplies it. May be null. */
  public String supplier() { return read("supplier", node -> node.asString("")); }

  /** False if the item's events move nothing, and otherwise absent. */
  public boolean tracked() { return at("tracked").asBoolean(false); }

  /** True if the item has rows but no entry, and otherwise absent. Only a list with <code>uncataloged=true</code> has such
   * items. */
  public boolean uncataloged() { return at("uncataloged").asBoolean(false); }

  /** How files, tills and pages state the item's quantities, if not as whole pieces. May be null. */
  public Unit unit() { return read("unit", Unit::new); }

  /** Present if the item's quantities have been converted from whole numbers. May be null. */
  public UnitConversion unitConversion() { return read("unitConversion", UnitConversion::new); }

  /** The value for <code>ifVersion</code>. It changes with the entry's content, in no order. A store's copy leaves it out.
   * May be null. */
  public Long version() { return read("version", node -> node.asLong(0)); }
}
