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

/** Records the receipt of a transfer at its destination. */
public final class ReceiveTransferCommand extends JsonModel implements BatchCommand {
  public ReceiveTransferCommand(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static ReceiveTransferCommand fromPlain(Map<String, Object> fields) { return new ReceiveTransferCommand(Json.tree(fields)); }

  /** Whether <code>qty</code> may exceed what is in transit or, between stores, was lost there. All of it is booked. */
  public boolean allowExcess() { return at("allowExcess").asBoolean(false); }

  /** The invoice cost of a supplier's goods. Defaults to the delivery's. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** May be null. */
  public String idempotencyKey() { return read("idempotencyKey", node -> node.asString("")); }

  /** If given, the request is refused unless this many units are in transit. With a <code>reporter</code>, it may also be the
   * units that this reporter has yet to report. May be null. */
  public Long ifOpenQty() { return read("ifOpenQty", node -> node.asLong(0)); }

  /** If given, the request is refused unless this is still the transfer's <code>version</code>. May be null. */
  public Long ifVersion() { return read("ifVersion", node -> node.asLong(0)); }

  /** The goods' lot. Defaults to the lots that were shipped or announced. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
   * lot. */
  public List<LotUnits> lots() { return readList("lots", LotUnits::new); }

  /** When the goods arrived, in RFC 3339. A time before <code>shippedAt</code> is refused. May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  /** The quantity received. Defaults to everything still in transit. May be null. */
  public Long qty() { return read("qty", node -> node.asLong(0)); }

  /** The reporting system. Goods that several of them report count once. May be null. */
  public String reporter() { return read("reporter", node -> node.asString("")); }

  public String transferId() { return read("transferId", node -> node.asString("")); }

  public enum Reporter { TILL, STAFF, SYSTEM }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "receiveTransfer", false); }

    /** Whether <code>qty</code> may exceed what is in transit or, between stores, was lost there. All of it is booked. */
    public Builder allowExcess(boolean value) { set("allowExcess", value, false); return this; }

    /** The invoice cost of a supplier's goods. Defaults to the delivery's. */
    public Builder cost(ItemCost value) { set("cost", value, true); return this; }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    public Builder idempotencyKey(String value) { set("idempotencyKey", value, true); return this; }

    /** If given, the request is refused unless this many units are in transit. With a <code>reporter</code>, it may also be the
     * units that this reporter has yet to report. */
    public Builder ifOpenQty(long value) { set("ifOpenQty", value, true); return this; }

    /** If given, the request is refused unless this many units are in transit. With a <code>reporter</code>, it may also be the
     * units that this reporter has yet to report. */
    public Builder ifOpenQty(Long value) { set("ifOpenQty", value, true); return this; }

    /** If given, the request is refused unless this is still the transfer's <code>version</code>. */
    public Builder ifVersion(long value) { set("ifVersion", value, true); return this; }

    /** If given, the request is refused unless this is still the transfer's <code>version</code>. */
    public Builder ifVersion(Long value) { set("ifVersion", value, true); return this; }

    /** The goods' lot. Defaults to the lots that were shipped or announced. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(List<LotUnits> value) { set("lots", value, false); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(LotUnits... values) { return lots(Arrays.asList(values)); }

    /** When the goods arrived, in RFC 3339. A time before <code>shippedAt</code> is refused. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** The quantity received. Defaults to everything still in transit. */
    public Builder qty(long value) { set("qty", value, true); return this; }

    /** The quantity received. Defaults to everything still in transit. */
    public Builder qty(Long value) { set("qty", value, true); return this; }

    /** The reporting system. Goods that several of them report count once. */
    public Builder reporter(Reporter value) { set("reporter", value, true); return this; }

    public Builder transferId(String value) { set("transferId", value, false); return this; }

    public ReceiveTransferCommand build() { return new ReceiveTransferCommand(finish("ReceiveTransferCommand", "op", "transferId")); }
  }
}
