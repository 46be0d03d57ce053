// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** An item's change from whole numbers to a unit with decimals, as from 9 to 9.000 kg. */
public final class UnitConversion extends JsonModel {
  public UnitConversion(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static UnitConversion fromPlain(Map<String, Object> fields) { return new UnitConversion(Json.tree(fields)); }

  /** The last ledger record whose quantities are in whole numbers. */
  public long afterSeq() { return at("afterSeq").asLong(0); }

  /** The number by which those quantities are multiplied to read them in the item's unit. */
  public long factor() { return at("factor").asLong(0); }
}
