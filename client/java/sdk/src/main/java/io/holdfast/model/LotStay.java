// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A lot's time in one store. */
public final class LotStay extends JsonModel {
  public LotStay(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static LotStay fromPlain(Map<String, Object> fields) { return new LotStay(Json.tree(fields)); }

  /** The units that are in blocks for this lot. During a recall, the store has yet to check its shelf for them. */
  public long blockedQty() { return at("blockedQty").asLong(0); }

  /** True if the units were received with this lot's date and no code, so that they may be of it. */
  public boolean byDate() { return at("byDate").asBoolean(false); }

  /** The lot's date, or null if that is unknown. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** When the first units arrived or were counted, in RFC 3339. */
  public String from() { return read("from", node -> node.asString("")); }

  /** As in a list of lots. */
  public long likelyQty() { return at("likelyQty").asLong(0); }

  /** As in a list of lots. */
  public long maxQty() { return at("maxQty").asLong(0); }

  /** The units that were received, returned or first counted with the lot. */
  public long receivedQty() { return at("receivedQty").asLong(0); }

  /** The reference of the first arrival, such as its delivery note. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** The units that were sold with the lot named. Others may have been sold without it. */
  public long soldQty() { return at("soldQty").asLong(0); }

  /** The store. */
  public String storeId() { return read("storeId", node -> node.asString("")); }

  /** The most units that can have come from other stores. */
  public long transferredInQty() { return at("transferredInQty").asLong(0); }

  /** The most units that can have gone to other stores. */
  public long transferredOutQty() { return at("transferredOutQty").asLong(0); }

  /** A time by which the last unit had left. Absent while any may be left. May be null. */
  public String until() { return read("until", node -> node.asString("")); }

  /** The units that were written off or sent back with the lot named. */
  public long writtenOffQty() { return at("writtenOffQty").asLong(0); }
}
