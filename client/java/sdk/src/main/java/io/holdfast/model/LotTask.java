// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A block that the leader has created for a lot. Staff write off what they find of the lot, and release the rest. */
public final class LotTask extends JsonModel {
  public LotTask(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static LotTask fromPlain(Map<String, Object> fields) { return new LotTask(Json.tree(fields)); }

  /** <code>RECALLED</code> or <code>EXPIRED</code>. */
  public String cause() { return read("cause", node -> node.asString("")); }

  /** The lot's date, or null if that is unknown. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** The block. */
  public String holdId() { return read("holdId", node -> node.asString("")); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** The lot's code, or null if only its date is known. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** The units that are still blocked. */
  public long qty() { return at("qty").asLong(0); }

  /** The reason of the recall. May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }
}
