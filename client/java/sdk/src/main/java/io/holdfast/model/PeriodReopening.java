// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Reopens the last period. */
public final class PeriodReopening extends JsonModel {
  public PeriodReopening(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static PeriodReopening fromPlain(Map<String, Object> fields) { return new PeriodReopening(Json.tree(fields)); }

  /** Its last day, such as <code>2026-12-31</code>. */
  public String through() { return read("through", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Its last day, such as <code>2026-12-31</code>. */
    public Builder through(String value) { set("through", value, false); return this; }

    public PeriodReopening build() { return new PeriodReopening(finish("PeriodReopening", "through")); }
  }
}
