// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** An event reported by a store. */
public final class StoreEventCommand extends JsonModel implements BatchCommand {
  public StoreEventCommand(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StoreEventCommand fromPlain(Map<String, Object> fields) { return new StoreEventCommand(Json.tree(fields)); }

  /** May be null. */
  public Long asOfSeq() { return read("asOfSeq", node -> node.asLong(0)); }

  /** The block that has the units of a <code>WASTE</code>. May be null. */
  public String blockId() { return read("blockId", node -> node.asString("")); }

  /** Whether a <code>COUNT</code> only restates the books. May be null. */
  public Boolean bookEntry() { return read("bookEntry", node -> node.asBoolean(false)); }

  /** A barcode from the catalog, in place of <code>itemId</code>. <code>qty</code> and <code>counted</code> are then
   * multiplied by the code's quantity. May be null. */
  public String code() { return read("code", node -> node.asString("")); }

  /** The invoice cost of a <code>RECEIPT</code>. Its <code>per</code> counts pieces or whole units, even if <code>code</code>
   * stands for a case. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** May be null. */
  public Long counted() { return read("counted", node -> node.asLong(0)); }

  /** The units that an <code>ADJUSTMENT</code> adds, or removes if it is negative. It must not be 0. May be null. */
  public Long delta() { return read("delta", node -> node.asLong(0)); }

  public String eventId() { return read("eventId", node -> node.asString("")); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** May be null. */
  public String idempotencyKey() { return read("idempotencyKey", node -> node.asString("")); }

  /** The item. Every type but <code>FULFILLMENT</code> and <code>VOID</code> needs it or <code>code</code>. May be null. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** In place of <code>asOfSeq</code>: how far the sender of a <code>COUNT</code> had read the ledger. The count also
   * includes goods that moved after that record and before <code>occurredAt</code>, but not confirms and
   * <code>IMMEDIATE</code> payments. May be null. */
  public Long lastSeenSeq() { return read("lastSeenSeq", node -> node.asLong(0)); }

  /** The units that left in a <code>FULFILLMENT</code>. */
  public List<EventLine> lines() { return readList("lines", EventLine::new); }

  /** The goods' lot. A GS1 label in <code>code</code> supplies the lot and the date, except to a <code>COUNT</code>. May be
   * null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** The units of a <code>RECEIPT</code> or a <code>COUNT</code> by lot. Such a count is a date check. */
  public List<LotUnits> lots() { return readList("lots", LotUnits::new); }

  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  /** The order of a <code>FULFILLMENT</code> or a <code>SUBSTITUTION</code>, or the order that the units of a
   * <code>RETURN</code> left with. May be null. */
  public String orderId() { return read("orderId", node -> node.asString("")); }

  /** The reference or id of the order whose goods a <code>SALE</code> rings up. For a <code>RETURN</code> that staff have
   * taken, it stands in place of <code>orderId</code>. The units are booked once, even if others report them too. May be
   * null. */
  public String orderReference() { return read("orderReference", node -> node.asString("")); }

  /** May be null. */
  public Long qty() { return read("qty", node -> node.asLong(0)); }

  /** Whether the quantities of barcodes count <code>LABELS</code>, or <code>UNITS</code> of the item such as grams. May be
   * null. */
  public String qtyCounts() { return read("qtyCounts", node -> node.asString("")); }

  /** May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** The ordered item that a <code>SUBSTITUTION</code> replaces. If it is the packed item, <code>qty</code> is the real
   * weight of its line. May be null. */
  public String replacesItemId() { return read("replacesItemId", node -> node.asString("")); }

  /** The open units that a <code>SUBSTITUTION</code> replaces. May be null. */
  public Long replacesQty() { return read("replacesQty", node -> node.asLong(0)); }

  /** Who reports the event. Goods that several reporters tell of are booked once. May be null. */
  public String reporter() { return read("reporter", node -> node.asString("")); }

  /** The import that a <code>COUNT</code> or a <code>RECEIPT</code> belongs to. May be null. */
  public String runId() { return read("runId", node -> node.asString("")); }

  public String storeId() { return read("storeId", node -> node.asString("")); }

  /** Whether the units of a <code>WASTE</code> went back to their supplier, which is no loss. May be null. */
  public Boolean toSupplier() { return read("toSupplier", node -> node.asBoolean(false)); }

  /** The transfer or expected delivery that a <code>RECEIPT</code> settles. May be null. */
  public String transferId() { return read("transferId", node -> node.asString("")); }

  public String type() { return read("type", node -> node.asString("")); }

  /** The event that a <code>VOID</code> takes back. It need not have arrived yet. May be null. */
  public String voidsEventId() { return read("voidsEventId", node -> node.asString("")); }

  public enum QtyCounts { LABELS, UNITS }

  public enum Reporter { TILL, STAFF, SYSTEM }

  public enum Type { SALE, RECEIPT, RETURN, COUNT, FULFILLMENT, WASTE, VOID, SUBSTITUTION, ADJUSTMENT }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "storeEvent", false); }

    public Builder asOfSeq(long value) { set("asOfSeq", value, true); return this; }

    public Builder asOfSeq(Long value) { set("asOfSeq", value, true); return this; }

    /** The block that has the units of a <code>WASTE</code>. */
    public Builder blockId(String value) { set("blockId", value, true); return this; }

    /** Whether a <code>COUNT</code> only restates the books. */
    public Builder bookEntry(boolean value) { set("bookEntry", value, true); return this; }

    /** Whether a <code>COUNT</code> only restates the books. */
    public Builder bookEntry(Boolean value) { set("bookEntry", value, true); return this; }

    /** A barcode from the catalog, in place of <code>itemId</code>. <code>qty</code> and <code>counted</code> are then
     * multiplied by the code's quantity. */
    public Builder code(String value) { set("code", value, true); return this; }

    /** The invoice cost of a <code>RECEIPT</code>. Its <code>per</code> counts pieces or whole units, even if <code>code</code>
     * stands for a case. */
    public Builder cost(ItemCost value) { set("cost", value, true); return this; }

    public Builder counted(long value) { set("counted", value, true); return this; }

    public Builder counted(Long value) { set("counted", value, true); return this; }

    /** The units that an <code>ADJUSTMENT</code> adds, or removes if it is negative. It must not be 0. */
    public Builder delta(long value) { set("delta", value, true); return this; }

    /** The units that an <code>ADJUSTMENT</code> adds, or removes if it is negative. It must not be 0. */
    public Builder delta(Long value) { set("delta", value, true); return this; }

    public Builder eventId(String value) { set("eventId", value, false); return this; }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    public Builder idempotencyKey(String value) { set("idempotencyKey", value, true); return this; }

    /** The item. Every type but <code>FULFILLMENT</code> and <code>VOID</code> needs it or <code>code</code>. */
    public Builder itemId(String value) { set("itemId", value, true); return this; }

    /** In place of <code>asOfSeq</code>: how far the sender of a <code>COUNT</code> had read the ledger. The count also
     * includes goods that moved after that record and before <code>occurredAt</code>, but not confirms and
     * <code>IMMEDIATE</code> payments. */
    public Builder lastSeenSeq(long value) { set("lastSeenSeq", value, true); return this; }

    /** In place of <code>asOfSeq</code>: how far the sender of a <code>COUNT</code> had read the ledger. The count also
     * includes goods that moved after that record and before <code>occurredAt</code>, but not confirms and
     * <code>IMMEDIATE</code> payments. */
    public Builder lastSeenSeq(Long value) { set("lastSeenSeq", value, true); return this; }

    /** The units that left in a <code>FULFILLMENT</code>. */
    public Builder lines(List<EventLine> value) { set("lines", value, true); return this; }

    /** The units that left in a <code>FULFILLMENT</code>. */
    public Builder lines(EventLine... values) { return lines(Arrays.asList(values)); }

    /** The goods' lot. A GS1 label in <code>code</code> supplies the lot and the date, except to a <code>COUNT</code>. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** The units of a <code>RECEIPT</code> or a <code>COUNT</code> by lot. Such a count is a date check. */
    public Builder lots(List<LotUnits> value) { set("lots", value, true); return this; }

    /** The units of a <code>RECEIPT</code> or a <code>COUNT</code> by lot. Such a count is a date check. */
    public Builder lots(LotUnits... values) { return lots(Arrays.asList(values)); }

    public Builder occurredAt(Instant value) { set("occurredAt", value, false); return this; }

    /** The order of a <code>FULFILLMENT</code> or a <code>SUBSTITUTION</code>, or the order that the units of a
     * <code>RETURN</code> left with. */
    public Builder orderId(String value) { set("orderId", value, true); return this; }

    /** The reference or id of the order whose goods a <code>SALE</code> rings up. For a <code>RETURN</code> that staff have
     * taken, it stands in place of <code>orderId</code>. The units are booked once, even if others report them too. */
    public Builder orderReference(String value) { set("orderReference", value, true); return this; }

    public Builder qty(long value) { set("qty", value, true); return this; }

    public Builder qty(Long value) { set("qty", value, true); return this; }

    /** Whether the quantities of barcodes count <code>LABELS</code>, or <code>UNITS</code> of the item such as grams. */
    public Builder qtyCounts(QtyCounts value) { set("qtyCounts", value, true); return this; }

    public Builder reason(String value) { set("reason", value, true); return this; }

    public Builder reference(String value) { set("reference", value, true); return this; }

    /** The ordered item that a <code>SUBSTITUTION</code> replaces. If it is the packed item, <code>qty</code> is the real
     * weight of its line. */
    public Builder replacesItemId(String value) { set("replacesItemId", value, true); return this; }

    /** The open units that a <code>SUBSTITUTION</code> replaces. */
    public Builder replacesQty(long value) { set("replacesQty", value, true); return this; }

    /** The open units that a <code>SUBSTITUTION</code> replaces. */
    public Builder replacesQty(Long value) { set("replacesQty", value, true); return this; }

    /** Who reports the event. Goods that several reporters tell of are booked once. */
    public Builder reporter(Reporter value) { set("reporter", value, true); return this; }

    /** The import that a <code>COUNT</code> or a <code>RECEIPT</code> belongs to. */
    public Builder runId(String value) { set("runId", value, true); return this; }

    public Builder storeId(String value) { set("storeId", value, false); return this; }

    /** Whether the units of a <code>WASTE</code> went back to their supplier, which is no loss. */
    public Builder toSupplier(boolean value) { set("toSupplier", value, true); return this; }

    /** Whether the units of a <code>WASTE</code> went back to their supplier, which is no loss. */
    public Builder toSupplier(Boolean value) { set("toSupplier", value, true); return this; }

    /** The transfer or expected delivery that a <code>RECEIPT</code> settles. */
    public Builder transferId(String value) { set("transferId", value, true); return this; }

    public Builder type(Type value) { set("type", value, false); return this; }

    /** The event that a <code>VOID</code> takes back. It need not have arrived yet. */
    public Builder voidsEventId(String value) { set("voidsEventId", value, true); return this; }

    public StoreEventCommand build() { return new StoreEventCommand(finish("StoreEventCommand", "eventId", "occurredAt", "type", "op", "storeId")); }
  }
}
