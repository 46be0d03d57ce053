// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Map;
import tools.jackson.databind.JsonNode;

public final class ItemOrdersQuery extends JsonModel {
  public ItemOrdersQuery(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static ItemOrdersQuery fromPlain(Map<String, Object> fields) { return new ItemOrdersQuery(Json.tree(fields)); }

  /** Which orders to list. The default is <code>OPEN</code>. May be null. */
  public String stage() { return read("stage", node -> node.asString("")); }

  /** Only the orders that may have units of this lot. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** With <code>SHIPPED</code>, only units that were booked from this time on. May be null. */
  public Instant since() { return read("since", node -> Instant.parse(node.asString())); }

  /** The <code>next</code> value of the previous page. May be null. */
  public Long after() { return read("after", node -> node.asLong(0)); }

  /** The maximum page size. Defaults to 100. May be null. */
  public Long limit() { return read("limit", node -> node.asLong(0)); }

  public enum Stage { OPEN, SHIPPED }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Which orders to list. The default is <code>OPEN</code>. */
    public Builder stage(Stage value) { set("stage", value, false); return this; }

    /** Only the orders that may have units of this lot. */
    public Builder lot(String value) { set("lot", value, false); return this; }

    /** With <code>SHIPPED</code>, only units that were booked from this time on. */
    public Builder since(Instant value) { set("since", value, false); return this; }

    /** The <code>next</code> value of the previous page. */
    public Builder after(long value) { set("after", value, false); return this; }

    /** The maximum page size. Defaults to 100. */
    public Builder limit(long value) { set("limit", value, false); return this; }

    public ItemOrdersQuery build() { return new ItemOrdersQuery(finish("ItemOrdersQuery")); }
  }
}
