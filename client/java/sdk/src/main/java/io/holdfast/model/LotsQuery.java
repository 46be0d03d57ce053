// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

public final class LotsQuery extends JsonModel {
  public LotsQuery(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static LotsQuery fromPlain(Map<String, Object> fields) { return new LotsQuery(Json.tree(fields)); }

  /** Only the lots of this item. May be null. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** Only the lots whose date is this one or earlier. May be null. */
  public String expiresBy() { return read("expiresBy", node -> node.asString("")); }

  /** The <code>next</code> value of the previous page. May be null. */
  public String after() { return read("after", node -> node.asString("")); }

  /** The maximum page size. Defaults to 100. May be null. */
  public Long limit() { return read("limit", node -> node.asLong(0)); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Only the lots of this item. */
    public Builder itemId(String value) { set("itemId", value, false); return this; }

    /** Only the lots whose date is this one or earlier. */
    public Builder expiresBy(String value) { set("expiresBy", value, false); return this; }

    /** The <code>next</code> value of the previous page. */
    public Builder after(String value) { set("after", value, false); return this; }

    /** The maximum page size. Defaults to 100. */
    public Builder limit(long value) { set("limit", value, false); return this; }

    public LotsQuery build() { return new LotsQuery(finish("LotsQuery")); }
  }
}
