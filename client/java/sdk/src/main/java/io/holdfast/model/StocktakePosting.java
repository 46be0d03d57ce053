// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** Posts a stocktake. */
public final class StocktakePosting extends JsonModel {
  public StocktakePosting(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StocktakePosting fromPlain(Map<String, Object> fields) { return new StocktakePosting(Json.tree(fields)); }

  /** What happens to the rows that nobody has tallied. */
  public String uncounted() { return read("uncounted", JsonNode::asText); }

  public enum Uncounted { KEEP, ZERO }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** What happens to the rows that nobody has tallied. */
    public Builder uncounted(Uncounted value) { set("uncounted", value, false); return this; }

    public StocktakePosting build() { return new StocktakePosting(finish("StocktakePosting", "uncounted")); }
  }
}
