// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Where a lot came in and went. */
public final class LotTrace extends JsonModel {
  public LotTrace(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static LotTrace fromPlain(Map<String, Object> fields) { return new LotTrace(Json.tree(fields)); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** The time of the oldest ledger record, if older ones are trimmed. Stays that ended before it may be missing. May be null. */
  public String ledgerStartsAt() { return read("ledgerStartsAt", node -> node.asString("")); }

  /** The lot's code. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** Present while the lot is recalled. May be null. */
  public StoppedLot stopSale() { return read("stopSale", StoppedLot::new); }

  /** The stores that have had it or may have had it, ordered by id. */
  public List<LotStay> stores() { return readList("stores", LotStay::new); }
}
