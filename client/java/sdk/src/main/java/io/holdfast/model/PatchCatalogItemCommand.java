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

/** Changes the fields of a catalog entry that it names, and creates the entry if there is none. Null removes a field. */
public final class PatchCatalogItemCommand extends JsonModel implements BatchCommand {
  public PatchCatalogItemCommand(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static PatchCatalogItemCommand fromPlain(Map<String, Object> fields) { return new PatchCatalogItemCommand(Json.tree(fields)); }

  /** Barcodes to add to the others. One that the item has already keeps its <code>qty</code> unless that is stated. */
  public List<ItemCode> addCodes() { return readList("addCodes", ItemCode::new); }

  /** Pairs such as size and colour. A null value removes its key, and keys that are not named stay. */
  public Map<String, String> attributes() { return readMap("attributes", node -> node.asString("")); }

  /** The group of goods, such as <code>Dairy</code>. May be null. */
  public String category() { return read("category", node -> node.asString("")); }

  /** All of the item's barcodes, in place of those that it has. One that it has already keeps its <code>qty</code> unless
   * that is stated. */
  public List<ItemCode> codes() { return readList("codes", ItemCode::new); }

  /** All of the contents of a kit, in place of those that it has. */
  public List<Component> components() { return readList("components", Component::new); }

  /** Whether this corrects a mistake, and so also applies to late events that occurred before it. */
  public boolean correction() { return at("correction").asBoolean(false); }

  /** The current cost. May be null. */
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

  /** How many days before their date the item's lots go off sale, up to 3650. 0 removes it. May be null. */
  public Long minShelfLifeDays() { return read("minShelfLifeDays", node -> node.asLong(0)); }

  /** The name that people know the item by. May be null. */
  public String name() { return read("name", node -> node.asString("")); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  /** Barcodes to remove, if the item has them, before any are added. */
  public List<String> removeCodes() { return readList("removeCodes", node -> node.asString("")); }

  /** Whether a cost with <code>costFrom</code> takes the place of all later ones. */
  public boolean replaceLaterCosts() { return at("replaceLaterCosts").asBoolean(false); }

  /** Who supplies the item. May be null. */
  public String supplier() { return read("supplier", node -> node.asString("")); }

  /** False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked. May be null. */
  public Boolean tracked() { return read("tracked", node -> node.asBoolean(false)); }

  /** How files, tills and pages state the item's quantities. May be null. */
  public Unit unit() { return read("unit", Unit::new); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "patchCatalogItem", false); }

    /** Barcodes to add to the others. One that the item has already keeps its <code>qty</code> unless that is stated. */
    public Builder addCodes(List<ItemCode> value) { set("addCodes", value, false); return this; }

    /** Barcodes to add to the others. One that the item has already keeps its <code>qty</code> unless that is stated. */
    public Builder addCodes(ItemCode... values) { return addCodes(Arrays.asList(values)); }

    /** Pairs such as size and colour. A null value removes its key, and keys that are not named stay. */
    public Builder attributes(Map<String, String> value) { set("attributes", value, true); return this; }

    /** The group of goods, such as <code>Dairy</code>. */
    public Builder category(String value) { set("category", value, true); return this; }

    /** All of the item's barcodes, in place of those that it has. One that it has already keeps its <code>qty</code> unless
     * that is stated. */
    public Builder codes(List<ItemCode> value) { set("codes", value, true); return this; }

    /** All of the item's barcodes, in place of those that it has. One that it has already keeps its <code>qty</code> unless
     * that is stated. */
    public Builder codes(ItemCode... values) { return codes(Arrays.asList(values)); }

    /** All of the contents of a kit, in place of those that it has. */
    public Builder components(List<Component> value) { set("components", value, true); return this; }

    /** All of the contents of a kit, in place of those that it has. */
    public Builder components(Component... values) { return components(Arrays.asList(values)); }

    /** Whether this corrects a mistake, and so also applies to late events that occurred before it. */
    public Builder correction(boolean value) { set("correction", value, false); return this; }

    /** The current cost. */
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

    /** How many days before their date the item's lots go off sale, up to 3650. 0 removes it. */
    public Builder minShelfLifeDays(long value) { set("minShelfLifeDays", value, true); return this; }

    /** How many days before their date the item's lots go off sale, up to 3650. 0 removes it. */
    public Builder minShelfLifeDays(Long value) { set("minShelfLifeDays", value, true); return this; }

    /** The name that people know the item by. */
    public Builder name(String value) { set("name", value, true); return this; }

    /** Barcodes to remove, if the item has them, before any are added. */
    public Builder removeCodes(List<String> value) { set("removeCodes", value, false); return this; }

    /** Barcodes to remove, if the item has them, before any are added. */
    public Builder removeCodes(String... values) { return removeCodes(Arrays.asList(values)); }

    /** Whether a cost with <code>costFrom</code> takes the place of all later ones. */
    public Builder replaceLaterCosts(boolean value) { set("replaceLaterCosts", value, false); return this; }

    /** Who supplies the item. */
    public Builder supplier(String value) { set("supplier", value, true); return this; }

    /** False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked. */
    public Builder tracked(boolean value) { set("tracked", value, true); return this; }

    /** False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked. */
    public Builder tracked(Boolean value) { set("tracked", value, true); return this; }

    /** How files, tills and pages state the item's quantities. */
    public Builder unit(Unit value) { set("unit", value, true); return this; }

    public PatchCatalogItemCommand build() { return new PatchCatalogItemCommand(finish("PatchCatalogItemCommand", "op", "itemId")); }
  }
}
