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

/** Ships goods between two stores, or announces a supplier's delivery. A delivery has no <code>fromStoreId</code>, and
 * needs an <code>expectedAt</code> or a <code>supplier</code>. */
public final class NewTransfer extends JsonModel {
  public NewTransfer(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static NewTransfer fromPlain(Map<String, Object> fields) { return new NewTransfer(Json.tree(fields)); }

  /** Whether the goods of a transfer between stores arrive in the same step. */
  public boolean atOnce() { return at("atOnce").asBoolean(false); }

  /** The cost at which a supplier's goods were ordered. Receipts that state none are booked at it. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** When the goods are expected, in RFC 3339. Passing this time never makes stock arrive. May be null. */
  public Instant expectedAt() { return read("expectedAt", node -> Instant.parse(node.asString())); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** A block whose units are shipped. They are not incoming, and arrive in a new block. May be null. */
  public String fromBlockId() { return read("fromBlockId", node -> node.asString("")); }

  /** The source store, whose stock the transfer takes. May be null. */
  public String fromStoreId() { return read("fromStoreId", node -> node.asString("")); }

  /** The item to send. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** The goods' lot. Without one, a store's transfer carries the lots that it may have taken. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
   * lot. */
  public List<LotUnits> lots() { return readList("lots", LotUnits::new); }

  /** When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock. May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  /** The number of units. */
  public long qty() { return at("qty").asLong(0); }

  /** A free-text reason. May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** The business document behind the transfer, such as a purchase order. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** Whether the goods have yet to be packed. The units are reserved, and stay on hand until the request is shipped. */
  public boolean requested() { return at("requested").asBoolean(false); }

  /** The name of the supplier of a delivery. May be null. */
  public String supplier() { return read("supplier", node -> node.asString("")); }

  /** The destination store. */
  public String toStoreId() { return read("toStoreId", node -> node.asString("")); }

  /** The caller's id for the transfer, which makes retries idempotent. Without it, one is generated. May be null. */
  public String transferId() { return read("transferId", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Whether the goods of a transfer between stores arrive in the same step. */
    public Builder atOnce(boolean value) { set("atOnce", value, false); return this; }

    /** The cost at which a supplier's goods were ordered. Receipts that state none are booked at it. */
    public Builder cost(ItemCost value) { set("cost", value, true); return this; }

    /** When the goods are expected, in RFC 3339. Passing this time never makes stock arrive. */
    public Builder expectedAt(Instant value) { set("expectedAt", value, true); return this; }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    /** A block whose units are shipped. They are not incoming, and arrive in a new block. */
    public Builder fromBlockId(String value) { set("fromBlockId", value, true); return this; }

    /** The source store, whose stock the transfer takes. */
    public Builder fromStoreId(String value) { set("fromStoreId", value, true); return this; }

    /** The item to send. */
    public Builder itemId(String value) { set("itemId", value, false); return this; }

    /** The goods' lot. Without one, a store's transfer carries the lots that it may have taken. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(List<LotUnits> value) { set("lots", value, false); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(LotUnits... values) { return lots(Arrays.asList(values)); }

    /** When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** The number of units. */
    public Builder qty(long value) { set("qty", value, false); return this; }

    /** A free-text reason. */
    public Builder reason(String value) { set("reason", value, true); return this; }

    /** The business document behind the transfer, such as a purchase order. */
    public Builder reference(String value) { set("reference", value, true); return this; }

    /** Whether the goods have yet to be packed. The units are reserved, and stay on hand until the request is shipped. */
    public Builder requested(boolean value) { set("requested", value, false); return this; }

    /** The name of the supplier of a delivery. */
    public Builder supplier(String value) { set("supplier", value, true); return this; }

    /** The destination store. */
    public Builder toStoreId(String value) { set("toStoreId", value, false); return this; }

    /** The caller's id for the transfer, which makes retries idempotent. Without it, one is generated. */
    public Builder transferId(String value) { set("transferId", value, true); return this; }

    public NewTransfer build() { return new NewTransfer(finish("NewTransfer", "itemId", "toStoreId", "qty")); }
  }
}
