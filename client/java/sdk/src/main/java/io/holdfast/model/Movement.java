// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A ledger record of one change to one stock row. */
public final class Movement extends JsonModel implements LedgerRecord {
  public Movement(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Movement fromPlain(Map<String, Object> fields) { return new Movement(Json.tree(fields)); }

  /** The actor that sent the command. May be null. */
  public String actor() { return read("actor", node -> node.asString("")); }

  /** For <code>COUNTED</code>: true if this is no count, but cancels a late change that the latest count already includes. */
  public boolean alreadyCounted() { return at("alreadyCounted").asBoolean(false); }

  /** When it was committed, in RFC 3339. <code>seq</code> gives the order. */
  public String at() { return read("at", node -> node.asString("")); }

  /** The row's available quantity after the movement. */
  public long available() { return at("available").asLong(0); }

  /** The backorder limit that a policy change set. May be null. */
  public Long backorderLimit() { return read("backorderLimit", node -> node.asLong(0)); }

  /** The row's blocked quantity after the movement. Absent if it is 0. May be null. */
  public Long blocked() { return read("blocked", node -> node.asLong(0)); }

  /** For a count: true if it only restates the books, and nobody has looked at the shelf. */
  public boolean bookEntry() { return at("bookEntry").asBoolean(false); }

  /** The row's committed quantity after the movement. Absent if it is 0. May be null. */
  public Long committed() { return read("committed", node -> node.asLong(0)); }

  /** The sequence number of the movement that this one reverses or cancels. May be null. */
  public Long corrects() { return read("corrects", node -> node.asLong(0)); }

  /** For <code>RECEIVED</code>: its invoice cost. Only the ledger's pages have it, for the roles that see costs. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** For a count: the units that were counted. Absent on records from before release 0.4. May be null. */
  public Long counted() { return read("counted", node -> node.asLong(0)); }

  /** For a book entry of a negative balance: how far that is below 0. May be null. */
  public Long deficit() { return read("deficit", node -> node.asLong(0)); }

  /** The id that the store assigned to the event that caused the movement. May be null. */
  public String eventId() { return read("eventId", node -> node.asString("")); }

  /** That lot's date. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** The first record of the same command. Absent on that record, and on movements that only reserve or release. May be null. */
  public Long firstSeq() { return read("firstSeq", node -> node.asLong(0)); }

  /** The hold that caused the movement. May be null. */
  public String holdId() { return read("holdId", node -> node.asString("")); }

  /** For a movement of a transfer, what is still in transit, and to which store. May be null. */
  public IncomingTransfer incoming() { return read("incoming", IncomingTransfer::new); }

  /** The item of the row that changed. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** <code>CREATED</code>, <code>RESERVED</code>, <code>CONFIRMED</code>, <code>RELEASED</code>, <code>EXPIRED</code>,
   * <code>EXTENDED</code>, <code>SOLD</code>, <code>RECEIVED</code>, <code>ADJUSTED</code>, <code>COUNTED</code>,
   * <code>TRANSFER_OUT</code>, <code>TRANSFER_IN</code>, <code>SHORTFALL</code>, <code>POLICY</code>, <code>RETIRED</code>,
   * <code>REACTIVATED</code>, <code>COMMITTED</code>, <code>BLOCKED</code>, <code>WRITTEN_OFF</code>, <code>EXPECTED</code>
   * or <code>REVERSED</code>. */
  public String kind() { return read("kind", node -> node.asString("")); }

  /** The lot that the request or its label named, if it named exactly one. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** The units by lot, if the request named any. A <code>POLICY</code> movement with the <code>reasonCode</code>
   * <code>LOTS</code> changes nothing: it keeps the lots of a report whose goods were booked already, withdraws those of a
   * voided one, or saves the row's lots before a trim. */
  public List<LotUnits> lots() { return readList("lots", LotUnits::new); }

  /** The row's low-stock level after the movement. Absent if it has none. May be null. */
  public Long lowStockAt() { return read("lowStockAt", node -> node.asLong(0)); }

  /** When the goods moved or were counted, in UTC. Absent if the request gave no time or a future one, in which case
   * <code>at</code> applies. A reversal has the time of its original. May be null. */
  public String occurredAt() { return read("occurredAt", node -> node.asString("")); }

  /** The row's quantity on hand after the movement. */
  public long onHand() { return at("onHand").asLong(0); }

  /** The order that the hold belongs to, or that the units were returned from. May be null. */
  public String orderId() { return read("orderId", node -> node.asString("")); }

  /** The row's pre-ordered quantity after the movement. Absent if it is 0. May be null. */
  public Long preordered() { return read("preordered", node -> node.asLong(0)); }

  /** The sequence number of the row's previous movement, or 0 if this is the first. */
  public long prevSeq() { return at("prevSeq").asLong(0); }

  /** The number of units that the movement concerns. Its meaning depends on <code>kind</code>. */
  public long qty() { return at("qty").asLong(0); }

  /** A free-text reason. May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** Why Holdfast booked the movement: <code>ALREADY_COUNTED</code>, <code>HAND_OVER</code>, <code>MATCHED</code>,
   * <code>VOIDED</code>, <code>WASTE</code>, <code>STOCKTAKE</code>, <code>LINES_REPLACED</code>, <code>REROUTED</code>,
   * <code>REPAIR</code>, <code>MERGED</code> or <code>SUPPLIER_RETURN</code>. A <code>POLICY</code> movement with
   * <code>SALE_STOPPED</code> makes nothing of its row sellable until one with <code>SALE_RESUMED</code>. One with
   * <code>STORE_PAUSED</code>, <code>STORE_CLOSED</code> or <code>STORE_OPENED</code> concerns its whole store.
   * <code>TRANSFER_REQUEST</code> marks the reservation of a requested transfer, and <code>TRANSFER_CANCELLED</code> the
   * <code>TRANSFER_IN</code> that brings a cancelled transfer's goods back. Otherwise the code of one of the store view's
   * reasons, such as <code>SHORT_PICK</code> or <code>DAMAGED_ON_DELIVERY</code>. <code>NEGATIVE_BALANCE</code> marks a book
   * entry below 0, whose <code>counted</code> is 0. Later releases can add codes. May be null. */
  public String reasonCode() { return read("reasonCode", node -> node.asString("")); }

  /** For <code>RECEIVED</code>: <code>DELIVERY</code> or <code>RETURN</code>. Absent on movements booked before release 0.2.
   * May be null. */
  public String receiptKind() { return read("receiptKind", node -> node.asString("")); }

  /** An external reference, such as a document number. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** <code>TILL</code>, <code>STAFF</code> or <code>SYSTEM</code>, if the report of the goods named its reporter. Absent on
   * records from before release 0.6. May be null. */
  public String reporter() { return read("reporter", node -> node.asString("")); }

  /** The row's reserved quantity after the movement. */
  public long reserved() { return at("reserved").asLong(0); }

  /** For <code>REVERSED</code>: the kind of that movement. May be null. */
  public String reversedKind() { return read("reversedKind", node -> node.asString("")); }

  /** For <code>REVERSED</code>: the sequence number of the movement that never happened. <code>qty</code> is the change to on
   * hand. May be null. */
  public Long reversesSeq() { return read("reversesSeq", node -> node.asLong(0)); }

  /** The import or the stocktake that booked the movement. May be null. */
  public String runId() { return read("runId", node -> node.asString("")); }

  /** The safety stock that a policy change set. May be null. */
  public Long safetyStock() { return read("safetyStock", node -> node.asLong(0)); }

  /** The row's sellable quantity after the movement. Absent on movements booked before release 0.6. May be null. */
  public Long sellable() { return read("sellable", node -> node.asLong(0)); }

  /** The record's sequence number in the ledger. */
  public long seq() { return at("seq").asLong(0); }

  /** <code>SHELF</code> if the row's signals leave out its backorder limit after the movement. Absent otherwise. May be null. */
  public String signalBasis() { return read("signalBasis", node -> node.asString("")); }

  /** The thresholds that the command took the row's sellable quantity across: <code>LOW_STOCK</code>,
   * <code>OUT_OF_STOCK</code>, <code>BACK_IN_STOCK</code> or <code>LOW_STOCK_CLEARED</code>. Absent if there are none. */
  public List<String> signals() { return readList("signals", node -> node.asString("")); }

  /** The name that the person at the actor's device gave, in the header <code>Holdfast-Staff</code>. It is not authenticated.
   * May be null. */
  public String staff() { return read("staff", node -> node.asString("")); }

  /** The store of the row that changed. */
  public String storeId() { return read("storeId", node -> node.asString("")); }

  /** For a count: true if the row had a later count already, so that this one changed nothing. */
  public boolean superseded() { return at("superseded").asBoolean(false); }

  /** The transfer that caused the movement. May be null. */
  public String transferId() { return read("transferId", node -> node.asString("")); }

  /** The row's version after the movement. */
  public long version() { return at("version").asLong(0); }
}
