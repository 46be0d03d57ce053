// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

public final class StockValueQuery extends JsonModel {
  public StockValueQuery(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StockValueQuery fromPlain(Map<String, Object> fields) { return new StockValueQuery(Json.tree(fields)); }

  /** Only this store. May be null. */
  public String storeId() { return read("storeId", node -> node.asString("")); }

  /** The <code>next</code> value of the previous page. May be null. */
  public String after() { return read("after", node -> node.asString("")); }

  /** A past time in RFC 3339, or a date for the end of that day. The default is now. May be null. */
  public String at() { return read("at", node -> node.asString("")); }

  /** The IANA time zone of a date in <code>at</code>. The default is the chain's. May be null. */
  public String timeZone() { return read("timeZone", node -> node.asString("")); }

  /** The maximum page size. Defaults to 100. May be null. */
  public Long limit() { return read("limit", node -> node.asLong(0)); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Only this store. */
    public Builder storeId(String value) { set("storeId", value, false); return this; }

    /** The <code>next</code> value of the previous page. */
    public Builder after(String value) { set("after", value, false); return this; }

    /** A past time in RFC 3339, or a date for the end of that day. The default is now. */
    public Builder at(String value) { set("at", value, false); return this; }

    /** The IANA time zone of a date in <code>at</code>. The default is the chain's. */
    public Builder timeZone(String value) { set("timeZone", value, false); return this; }

    /** The maximum page size. Defaults to 100. */
    public Builder limit(long value) { set("limit", value, false); return this; }

    public StockValueQuery build() { return new StockValueQuery(finish("StockValueQuery")); }
  }
}
