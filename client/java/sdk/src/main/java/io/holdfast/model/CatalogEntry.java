// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Arrays;
import java.util.List;

/** Creates or replaces an item's catalog entry. What it leaves out is removed. */
public final class CatalogEntry extends JsonModel {
  public CatalogEntry(JsonNode json) { super(json); }

  /** The item's barcodes, of up to 128 bytes each. A code belongs to one item. */
  public List<ItemCode> codes() { return readList("codes", ItemCode::new); }

  /** The contents of a kit. A kit has no rows, and cannot be a component. */
  public List<Component> components() { return readList("components", Component::new); }

  /** The name that people know the item by. May be null. */
  public String name() { return read("name", JsonNode::asText); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The item's barcodes, of up to 128 bytes each. A code belongs to one item. */
    public Builder codes(List<ItemCode> value) { set("codes", value, false); return this; }

    /** The item's barcodes, of up to 128 bytes each. A code belongs to one item. */
    public Builder codes(ItemCode... values) { return codes(Arrays.asList(values)); }

    /** The contents of a kit. A kit has no rows, and cannot be a component. */
    public Builder components(List<Component> value) { set("components", value, false); return this; }

    /** The contents of a kit. A kit has no rows, and cannot be a component. */
    public Builder components(Component... values) { return components(Arrays.asList(values)); }

    /** The name that people know the item by. */
    public Builder name(String value) { set("name", value, true); return this; }

    public CatalogEntry build() { return new CatalogEntry(finish("CatalogEntry")); }
  }
}
