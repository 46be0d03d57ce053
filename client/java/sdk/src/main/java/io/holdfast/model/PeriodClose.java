// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Closes the days since the last close, for the whole chain. */
public final class PeriodClose extends JsonModel {
  public PeriodClose(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static PeriodClose fromPlain(Map<String, Object> fields) { return new PeriodClose(Json.tree(fields)); }

  /** Whether to close although the ledger is trimmed into the period. The trimmed movements then count as
   * <code>earlierPeriods</code>. */
  public boolean acceptDataLoss() { return at("acceptDataLoss").asBoolean(false); }

  /** The last day, such as <code>2026-12-31</code>. It must have ended in the chain's time zone. */
  public String through() { return read("through", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Whether to close although the ledger is trimmed into the period. The trimmed movements then count as
     * <code>earlierPeriods</code>. */
    public Builder acceptDataLoss(boolean value) { set("acceptDataLoss", value, false); return this; }

    /** The last day, such as <code>2026-12-31</code>. It must have ended in the chain's time zone. */
    public Builder through(String value) { set("through", value, false); return this; }

    public PeriodClose build() { return new PeriodClose(finish("PeriodClose", "through")); }
  }
}
