// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A shipment of one item from a store or a supplier to a store. received + shortfall + returned + inTransit = qty +
 * excess. */
public final class Transfer extends JsonModel {
  public Transfer(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Transfer fromPlain(Map<String, Object> fields) { return new Transfer(Json.tree(fields)); }

  /** For goods from a block, the <code>holdId</code> of the block that their latest arrival created. May be null. */
  public String blockId() { return read("blockId", node -> node.asString("")); }

  /** The cost at which a supplier's goods were ordered. Only reads have it, for the roles that see costs. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** When it was announced, requested or shipped, in RFC 3339. Only a search has it, while the ledger has that movement. May
   * be null. */
  public String createdAt() { return read("createdAt", node -> node.asString("")); }

  /** The part of <code>received</code> that arrived beyond <code>qty</code>. Absent if there is none. May be null. */
  public Long excess() { return read("excess", node -> node.asLong(0)); }

  /** When the goods are expected, in RFC 3339. May be null. */
  public String expectedAt() { return read("expectedAt", node -> node.asString("")); }

  /** The block that the goods were shipped from. They are then not incoming. May be null. */
  public String fromBlockId() { return read("fromBlockId", node -> node.asString("")); }

  /** The source store. It is empty for a supplier's delivery. */
  public String fromStoreId() { return read("fromStoreId", node -> node.asString("")); }

  /** The quantity still in transit. */
  public long inTransit() { return at("inTransit").asLong(0); }

  /** The item being transferred. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** <code>DELIVERY</code> for goods from a supplier, whose <code>fromStoreId</code> is empty, and <code>REQUEST</code> for a
   * request that has not been shipped. Absent for any other transfer between stores. May be null. */
  public String kind() { return read("kind", node -> node.asString("")); }

  /** The quantity shipped. For a request it is the quantity requested, of which nothing is in transit. */
  public long qty() { return at("qty").asLong(0); }

  /** The quantity received so far. */
  public long received() { return at("received").asLong(0); }

  /** The reference with which it was created. If that was before release 0.4, it is present only in a list with
   * <code>withReference</code>, while the ledger has it. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** The units whose arrival <code>TILL</code>, <code>STAFF</code> and <code>SYSTEM</code> have each reported. Absent if
   * there are none. */
  public Map<String, Long> reported() { return readMap("reported", node -> node.asLong(0)); }

  /** The quantity that was requested, if the transfer began as a request. May be null. */
  public Long requestedQty() { return read("requestedQty", node -> node.asLong(0)); }

  /** The quantity returned to the source store. */
  public long returned() { return at("returned").asLong(0); }

  /** When the goods left the source store, in RFC 3339. Absent if that was before model version 11. May be null. */
  public String shippedAt() { return read("shippedAt", node -> node.asString("")); }

  /** The quantity written off because it did not arrive, less what has turned up since. */
  public long shortfall() { return at("shortfall").asLong(0); }

  /** <code>SHIPPED</code>, <code>RECEIVED</code> or <code>CANCELLED</code>, or <code>REQUESTED</code> for an open request. */
  public String status() { return read("status", node -> node.asString("")); }

  /** The name of a delivery's supplier. May be null. */
  public String supplier() { return read("supplier", node -> node.asString("")); }

  /** The destination store. */
  public String toStoreId() { return read("toStoreId", node -> node.asString("")); }

  /** The id that identifies this transfer when it is received, closed or cancelled. */
  public String transferId() { return read("transferId", node -> node.asString("")); }

  /** A number that changes with the transfer, for <code>ifVersion</code>. Compare it only for equality. Absent on records
   * from before release 0.5. May be null. */
  public Long version() { return read("version", node -> node.asLong(0)); }
}
