// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

public final class DateListQuery extends JsonModel {
  public DateListQuery(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static DateListQuery fromPlain(Map<String, Object> fields) { return new DateListQuery(Json.tree(fields)); }

  /** The maximum number of rows. Defaults to 1 % of the store's rows, and to at least 10. May be null. */
  public Long limit() { return read("limit", node -> node.asLong(0)); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The maximum number of rows. Defaults to 1 % of the store's rows, and to at least 10. */
    public Builder limit(long value) { set("limit", value, false); return this; }

    public DateListQuery build() { return new DateListQuery(finish("DateListQuery")); }
  }
}
