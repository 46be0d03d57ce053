// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Units of one lot. It has a <code>lot</code>, an <code>expiresOn</code>, or both. */
public final class LotUnits extends JsonModel {
  public LotUnits(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static LotUnits fromPlain(Map<String, Object> fields) { return new LotUnits(Json.tree(fields)); }

  /** The last day on which the lot may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** The lot's code. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** The number of units, as the item is stocked. In a count, 0 says that the lot is gone. */
  public long qty() { return at("qty").asLong(0); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The last day on which the lot may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    /** The lot's code. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** The number of units, as the item is stocked. In a count, 0 says that the lot is gone. */
    public Builder qty(long value) { set("qty", value, false); return this; }

    public LotUnits build() { return new LotUnits(finish("LotUnits", "qty")); }
  }
}
