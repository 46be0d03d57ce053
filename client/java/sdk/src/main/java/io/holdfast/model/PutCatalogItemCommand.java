// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Creates or replaces an item's catalog entry. A name, codes and components that it leaves out are removed. */
public final class PutCatalogItemCommand extends JsonModel implements BatchCommand {
  public PutCatalogItemCommand(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static PutCatalogItemCommand fromPlain(Map<String, Object> fields) { return new PutCatalogItemCommand(Json.tree(fields)); }

  /** Pairs such as size and colour, which replace all earlier ones. If absent, they stay as they are. */
  public Map<String, String> attributes() { return readMap("attributes", node -> node.asString("")); }

  /** The group of goods, such as <code>Dairy</code>. If absent, it stays as it is. Null removes it. May be null. */
  public String category() { return read("category", node -> node.asString("")); }

  /** The item's barcodes, of up to 128 bytes each. A code belongs to one item. */
  public List<ItemCode> codes() { return readList("codes", ItemCode::new); }

  /** The contents of a kit. A kit has no rows, and cannot be a component. */
  public List<Component> components() { return readList("components", Component::new); }

  /** Whether this corrects a mistake, and so also applies to late events that occurred before it. */
  public boolean correction() { return at("correction").asBoolean(false); }

  /** The current cost. If absent, it stays as it is. Null removes it. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** The time from which <code>cost</code> applies until the next dated cost, in RFC 3339. It cannot be in the future or in a
   * closed period. If absent, a changed cost applies from now. May be null. */
  public Instant costFrom() { return read("costFrom", node -> Instant.parse(node.asString())); }

  /** May be null. */
  public String idempotencyKey() { return read("idempotencyKey", node -> node.asString("")); }

  /** If set, the request is refused with <code>version_conflict</code> unless the entry has this <code>version</code>, or
   * with 0 does not exist. May be null. */
  public Long ifVersion() { return read("ifVersion", node -> node.asLong(0)); }

  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg. */
  public boolean keepQuantities() { return at("keepQuantities").asBoolean(false); }

  /** How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it. May
   * be null. */
  public Long minShelfLifeDays() { return read("minShelfLifeDays", node -> node.asLong(0)); }

  /** The name that people know the item by. May be null. */
  public String name() { return read("name", node -> node.asString("")); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  /** Whether a cost with <code>costFrom</code> takes the place of all later ones. */
  public boolean replaceLaterCosts() { return at("replaceLaterCosts").asBoolean(false); }

  /** Who supplies the item. If absent, it stays as it is. Null removes it. May be null. */
  public String supplier() { return read("supplier", node -> node.asString("")); }

  /** False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked.
   * May be null. */
  public Boolean tracked() { return read("tracked", node -> node.asBoolean(false)); }

  /** How files, tills and pages state the item's quantities. If absent, it stays as it is. Null removes it. May be null. */
  public Unit unit() { return read("unit", Unit::new); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "putCatalogItem", false); }

    /** Pairs such as size and colour, which replace all earlier ones. If absent, they stay as they are. */
    public Builder attributes(Map<String, String> value) { set("attributes", value, true); return this; }

    /** The group of goods, such as <code>Dairy</code>. If absent, it stays as it is. Null removes it. */
    public Builder category(String value) { set("category", value, true); return this; }

    /** The item's barcodes, of up to 128 bytes each. A code belongs to one item. */
    public Builder codes(List<ItemCode> value) { set("codes", value, false); return this; }

    /** The item's barcodes, of up to 128 bytes each. A code belongs to one item. */
    public Builder codes(ItemCode... values) { return codes(Arrays.asList(values)); }

    /** The contents of a kit. A kit has no rows, and cannot be a component. */
    public Builder components(List<Component> value) { set("components", value, false); return this; }

    /** The contents of a kit. A kit has no rows, and cannot be a component. */
    public Builder components(Component... values) { return components(Arrays.asList(values)); }

    /** Whether this corrects a mistake, and so also applies to late events that occurred before it. */
    public Builder correction(boolean value) { set("correction", value, false); return this; }

    /** The current cost. If absent, it stays as it is. Null removes it. */
    public Builder cost(ItemCost value) { set("cost", value, true); return this; }

    /** The time from which <code>cost</code> applies until the next dated cost, in RFC 3339. It cannot be in the future or in a
     * closed period. If absent, a changed cost applies from now. */
    public Builder costFrom(Instant value) { set("costFrom", value, true); return this; }

    public Builder idempotencyKey(String value) { set("idempotencyKey", value, true); return this; }

    /** If set, the request is refused with <code>version_conflict</code> unless the entry has this <code>version</code>, or
     * with 0 does not exist. */
    public Builder ifVersion(long value) { set("ifVersion", value, true); return this; }

    /** If set, the request is refused with <code>version_conflict</code> unless the entry has this <code>version</code>, or
     * with 0 does not exist. */
    public Builder ifVersion(Long value) { set("ifVersion", value, true); return this; }

    public Builder itemId(String value) { set("itemId", value, false); return this; }

    /** Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg. */
    public Builder keepQuantities(boolean value) { set("keepQuantities", value, false); return this; }

    /** How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it. */
    public Builder minShelfLifeDays(long value) { set("minShelfLifeDays", value, true); return this; }

    /** How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it. */
    public Builder minShelfLifeDays(Long value) { set("minShelfLifeDays", value, true); return this; }

    /** The name that people know the item by. */
    public Builder name(String value) { set("name", value, true); return this; }

    /** Whether a cost with <code>costFrom</code> takes the place of all later ones. */
    public Builder replaceLaterCosts(boolean value) { set("replaceLaterCosts", value, false); return this; }

    /** Who supplies the item. If absent, it stays as it is. Null removes it. */
    public Builder supplier(String value) { set("supplier", value, true); return this; }

    /** False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked. */
    public Builder tracked(boolean value) { set("tracked", value, true); return this; }

    /** False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked. */
    public Builder tracked(Boolean value) { set("tracked", value, true); return this; }

    /** How files, tills and pages state the item's quantities. If absent, it stays as it is. Null removes it. */
    public Builder unit(Unit value) { set("unit", value, true); return this; }

    public PutCatalogItemCommand build() { return new PutCatalogItemCommand(finish("PutCatalogItemCommand", "op", "itemId")); }
  }
}
