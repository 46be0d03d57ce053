// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The cost of one or more pieces, or of whole units such as kilograms. */
public final class ItemCost extends JsonModel {
  public ItemCost(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static ItemCost fromPlain(Map<String, Object> fields) { return new ItemCost(Json.tree(fields)); }

  /** The amount in minor units, such as cents. */
  public long amountMinor() { return at("amountMinor").asLong(0); }

  /** The ISO 4217 code of the currency. */
  public String currency() { return read("currency", node -> node.asString("")); }

  /** The number of pieces or whole units that the amount buys, as in 12.00 per 24. The default is 1. May be null. */
  public Long per() { return read("per", node -> node.asLong(0)); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The amount in minor units, such as cents. */
    public Builder amountMinor(long value) { set("amountMinor", value, false); return this; }

    /** The ISO 4217 code of the currency. */
    public Builder currency(String value) { set("currency", value, false); return this; }

    /** The number of pieces or whole units that the amount buys, as in 12.00 per 24. The default is 1. */
    public Builder per(long value) { set("per", value, true); return this; }

    /** The number of pieces or whole units that the amount buys, as in 12.00 per 24. The default is 1. */
    public Builder per(Long value) { set("per", value, true); return this; }

    public ItemCost build() { return new ItemCost(finish("ItemCost", "amountMinor", "currency")); }
  }
}
