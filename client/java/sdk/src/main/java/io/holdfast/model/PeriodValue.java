// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A period in minor units of one currency. Each movement has the cost of its time, and each balance that of its date. A
 * receipt has its invoice cost, if it states one. opening + earlierPeriods + received − priceVariance + returned +
 * transferredIn − transferredOut − sold − lost + found − toSupplier + corrected + revaluation = closing. For the whole
 * chain, inTransitOpening + inTransitEarlierPeriods + transferredOut − transferredIn − lostInTransit +
 * inTransitRevaluation = inTransitClosing. */
public final class PeriodValue extends JsonModel {
  public PeriodValue(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static PeriodValue fromPlain(Map<String, Object> fields) { return new PeriodValue(Json.tree(fields)); }

  /** The stock on hand after the last day. */
  public long closing() { return at("closing").asLong(0); }

  /** Changes of the books alone: opening stock, imports, merges and other adjustments. It can be negative. */
  public long corrected() { return at("corrected").asLong(0); }

  /** The ISO 4217 code of the currency. */
  public String currency() { return read("currency", node -> node.asString("")); }

  /** The value of the entries that were dated into closed periods after their close. */
  public long earlierPeriods() { return at("earlierPeriods").asLong(0); }

  /** Stock that counts found beyond the records. */
  public long found() { return at("found").asLong(0); }

  /** The goods on their way to the store after the last day. */
  public long inTransitClosing() { return at("inTransitClosing").asLong(0); }

  /** The same for the goods in transit. */
  public long inTransitEarlierPeriods() { return at("inTransitEarlierPeriods").asLong(0); }

  /** The goods on their way to the store before the first day. */
  public long inTransitOpening() { return at("inTransitOpening").asLong(0); }

  /** The change in the value of those goods that comes from changed costs. */
  public long inTransitRevaluation() { return at("inTransitRevaluation").asLong(0); }

  /** Waste, write-offs, negative adjustments and units missing at counts. */
  public long lost() { return at("lost").asLong(0); }

  /** Goods that were sent to the store and never arrived. They are a loss, but were never part of its balance. */
  public long lostInTransit() { return at("lostInTransit").asLong(0); }

  /** The part of <code>closing</code> that comes from negative balances. */
  public long negativeClosing() { return at("negativeClosing").asLong(0); }

  /** The stock on hand before the first day. */
  public long opening() { return at("opening").asLong(0); }

  /** The part of <code>corrected</code> with which new rows began. */
  public long openingStock() { return at("openingStock").asLong(0); }

  /** How much more the invoices have charged than the items' costs. */
  public long priceVariance() { return at("priceVariance").asLong(0); }

  /** Deliveries from suppliers. */
  public long received() { return at("received").asLong(0); }

  /** Returns from customers. */
  public long returned() { return at("returned").asLong(0); }

  /** The change in the value of the stock on hand that comes from changed costs. */
  public long revaluation() { return at("revaluation").asLong(0); }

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
}
