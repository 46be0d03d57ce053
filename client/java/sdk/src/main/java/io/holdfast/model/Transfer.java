// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.Map;

/** A shipment of one item from a store or a supplier to a store. received + shortfall + returned + inTransit = qty +
 * excess. */
public final class Transfer extends JsonModel {
  public Transfer(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Transfer fromPlain(Map<String, Object> fields) { return new Transfer(Json.tree(fields)); }

  /** For goods from a block, the <code>holdId</code> of the block that their latest arrival created. May be null. */
  public String blockId() { return read("blockId", JsonNode::asText); }

  /** When it was announced, requested or shipped, in RFC 3339. Only a search has it, while the ledger has that movement. May
   * be null. */
  public String createdAt() { return read("createdAt", JsonNode::asText); }

  /** The part of <code>received</code> that arrived beyond <code>qty</code>. Absent if there is none. May be null. */
  public Long excess() { return read("excess", JsonNode::asLong); }

  /** When the goods are expected, in RFC 3339. May be null. */
  public String expectedAt() { return read("expectedAt", JsonNode::asText); }

  /** The block that the goods were shipped from. They are then not incoming. May be null. */
  public String fromBlockId() { return read("fromBlockId", JsonNode::asText); }

  /** The source store. It is empty for a supplier's delivery. */
  public String fromStoreId() { return read("fromStoreId", JsonNode::asText); }

  /** The quantity still in transit. */
  public long inTransit() { return at("inTransit").asLong(); }

  /** The item being transferred. */
  public String itemId() { return read("itemId", JsonNode::asText); }

  /** <code>DELIVERY</code> for goods from a supplier, whose <code>fromStoreId</code> is empty, and <code>REQUEST</code> for a
   * request that has not been shipped. Absent for any other transfer between stores. May be null. */
  public String kind() { return read("kind", JsonNode::asText); }

  /** The quantity shipped. For a request it is the quantity requested, of which nothing is in transit. */
  public long qty() { return at("qty").asLong(); }

  /** The quantity received so far. */
  public long received() { return at("received").asLong(); }

  /** The reference with which it was created. If that was before release 0.4, it is present only in a list with
   * <code>withReference</code>, while the ledger has it. May be null. */
  public String reference() { return read("reference", JsonNode::asText); }

  /** The units whose arrival <code>TILL</code>, <code>STAFF</code> and <code>SYSTEM</code> have each reported. Absent if
   * there are none. */
  public Map<String, Long> reported() { return readMap("reported", JsonNode::asLong); }

  /** The quantity that was requested, if the transfer began as a request. May be null. */
  public Long requestedQty() { return read("requestedQty", JsonNode::asLong); }

  /** The quantity returned to the source store. */
  public long returned() { return at("returned").asLong(); }

  /** The quantity written off because it will never arrive. */
  public long shortfall() { return at("shortfall").asLong(); }

  /** <code>SHIPPED</code>, <code>RECEIVED</code> or <code>CANCELLED</code>, or <code>REQUESTED</code> for an open request. */
  public String status() { return read("status", JsonNode::asText); }

  /** The name of a delivery's supplier. May be null. */
  public String supplier() { return read("supplier", JsonNode::asText); }

  /** The destination store. */
  public String toStoreId() { return read("toStoreId", JsonNode::asText); }

  /** The id that identifies this transfer when it is received, closed or cancelled. */
  public String transferId() { return read("transferId", JsonNode::asText); }

  /** A number that changes with the transfer, for <code>ifVersion</code>. Compare it only for equality. Absent on records
   * from before release 0.5. May be null. */
  public Long version() { return read("version", JsonNode::asLong); }
}
