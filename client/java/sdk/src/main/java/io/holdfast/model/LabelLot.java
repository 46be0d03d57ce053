// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The lot and the expiry date from a GS1 label. */
public final class LabelLot extends JsonModel {
  public LabelLot(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static LabelLot fromPlain(Map<String, Object> fields) { return new LabelLot(Json.tree(fields)); }

  /** The last day on which it may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** The lot's code. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** <code>RECALLED</code>, <code>EXPIRED</code>, or <code>SHORT_DATED</code> within the item's
   * <code>minShelfLifeDays</code>. Absent if the lot may be sold. May be null. */
  public String status() { return read("status", node -> node.asString("")); }
}
