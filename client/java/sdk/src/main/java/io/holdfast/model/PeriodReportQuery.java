// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

public final class PeriodReportQuery extends JsonModel {
  public PeriodReportQuery(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static PeriodReportQuery fromPlain(Map<String, Object> fields) { return new PeriodReportQuery(Json.tree(fields)); }

  /** Only this store. May be null. */
  public String storeId() { return read("storeId", node -> node.asString("")); }

  /** The first day. Without it, the report covers four weeks, or the closed period that ends on <code>to</code>. May be null. */
  public String from() { return read("from", node -> node.asString("")); }

  /** The last day. The default is today. May be null. */
  public String to() { return read("to", node -> node.asString("")); }

  /** The IANA time zone of the days, such as <code>Europe/Madrid</code>. The default is the chain's. May be null. */
  public String timeZone() { return read("timeZone", node -> node.asString("")); }

  /** The <code>next</code> value of the previous page. May be null. */
  public String after() { return read("after", node -> node.asString("")); }

  /** The maximum page size. Defaults to 100. May be null. */
  public Long limit() { return read("limit", node -> node.asLong(0)); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Only this store. */
    public Builder storeId(String value) { set("storeId", value, false); return this; }

    /** The first day. Without it, the report covers four weeks, or the closed period that ends on <code>to</code>. */
    public Builder from(String value) { set("from", value, false); return this; }

    /** The last day. The default is today. */
    public Builder to(String value) { set("to", value, false); return this; }

    /** The IANA time zone of the days, such as <code>Europe/Madrid</code>. The default is the chain's. */
    public Builder timeZone(String value) { set("timeZone", value, false); return this; }

    /** The <code>next</code> value of the previous page. */
    public Builder after(String value) { set("after", value, false); return this; }

    /** The maximum page size. Defaults to 100. */
    public Builder limit(long value) { set("limit", value, false); return this; }

    public PeriodReportQuery build() { return new PeriodReportQuery(finish("PeriodReportQuery")); }
  }
}
