// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Recalls one lot in every store. */
public final class NewLotStopSale extends JsonModel {
  public NewLotStopSale(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static NewLotStopSale fromPlain(Map<String, Object> fields) { return new NewLotStopSale(Json.tree(fields)); }

  /** The reason that staff see, such as the number of a recall. */
  public String reason() { return read("reason", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The reason that staff see, such as the number of a recall. */
    public Builder reason(String value) { set("reason", value, false); return this; }

    public NewLotStopSale build() { return new NewLotStopSale(finish("NewLotStopSale", "reason")); }
  }
}
