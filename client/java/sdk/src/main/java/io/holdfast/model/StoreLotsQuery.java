// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

public final class StoreLotsQuery extends JsonModel {
  public StoreLotsQuery(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoreLotsQuery fromPlain(Map<String, Object> fields) { return new StoreLotsQuery(Json.tree(fields)); }

  /** Only the lots of this item. May be null. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** Only the lots whose date is this one or earlier. May be null. */
  public String expiresBy() { return read("expiresBy", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Only the lots of this item. */
    public Builder itemId(String value) { set("itemId", value, false); return this; }

    /** Only the lots whose date is this one or earlier. */
    public Builder expiresBy(String value) { set("expiresBy", value, false); return this; }

    public StoreLotsQuery build() { return new StoreLotsQuery(finish("StoreLotsQuery")); }
  }
}
