// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** One item of an item report. It includes the items that had been merged into it by the last day. */
public final class ItemMovements extends JsonModel {
  public ItemMovements(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static ItemMovements fromPlain(Map<String, Object> fields) { return new ItemMovements(Json.tree(fields)); }

  /** Its category. May be null. */
  public String category() { return read("category", node -> node.asString("")); }

  /** The stock on hand after the last day. */
  public long closing() { return at("closing").asLong(0); }

  /** <code>closing</code> at the cost of the last day's end. Absent if the item has none, or the caller's role sees no costs.
   * May be null. */
  public Money closingValue() { return read("closingValue", Money::new); }

  /** Changes of the books alone: opening stock, imports, merges and other adjustments. It can be negative. */
  public long corrected() { return at("corrected").asLong(0); }

  /** Stock that counts found beyond the records. */
  public long found() { return at("found").asLong(0); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** Waste, write-offs, negative adjustments and units missing at counts. */
  public long lost() { return at("lost").asLong(0); }

  /** Goods that were sent to the store and never arrived. They are a loss, but were never part of its balance. */
  public long lostInTransit() { return at("lostInTransit").asLong(0); }

  /** <code>lost</code> and <code>lostInTransit</code>, each loss at the cost of its time. Absent in the same cases. May be
   * null. */
  public Money lostValue() { return read("lostValue", Money::new); }

  /** Its name in the catalog. May be null. */
  public String name() { return read("name", node -> node.asString("")); }

  /** The stock on hand before the first day. */
  public long opening() { return at("opening").asLong(0); }

  /** The part of <code>corrected</code> with which new rows began. */
  public long openingStock() { return at("openingStock").asLong(0); }

  /** The losses of a time when the cost had another currency than <code>lostValue</code>. Absent if there are none. */
  public List<Money> otherLostValues() { return readList("otherLostValues", Money::new); }

  /** Deliveries from suppliers. */
  public long received() { return at("received").asLong(0); }

  /** Returns from customers. */
  public long returned() { return at("returned").asLong(0); }

  /** Sales and hand-overs. */
  public long sold() { return at("sold").asLong(0); }

  /** Returns to suppliers. */
  public long toSupplier() { return at("toSupplier").asLong(0); }

  /** The part of <code>transferredIn</code> that came back from the store's own cancelled transfers. */
  public long transferCancelled() { return at("transferCancelled").asLong(0); }

  /** Arrivals from other stores, and cancelled transfers. */
  public long transferredIn() { return at("transferredIn").asLong(0); }

  /** Shipments to other stores. */
  public long transferredOut() { return at("transferredOut").asLong(0); }

  /** The unit of its quantities, if they are not whole pieces. May be null. */
  public Unit unit() { return read("unit", Unit::new); }
}
