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

/** Ships the goods of a requested transfer. */
public final class ShipTransferCommand extends JsonModel implements BatchCommand {
  public ShipTransferCommand(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static ShipTransferCommand fromPlain(Map<String, Object> fields) { return new ShipTransferCommand(Json.tree(fields)); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** May be null. */
  public String idempotencyKey() { return read("idempotencyKey", node -> node.asString("")); }

  /** If given, the request is refused unless this is still the transfer's <code>version</code>. May be null. */
  public Long ifVersion() { return read("ifVersion", node -> node.asLong(0)); }

  /** The goods' lot. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
   * lot. */
  public List<LotUnits> lots() { return readList("lots", LotUnits::new); }

  /** When the goods left, in RFC 3339. With it, they are booked whatever the stock, and even if the request was cancelled.
   * May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  /** The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request. May be
   * null. */
  public Long qty() { return read("qty", node -> node.asLong(0)); }

  public String transferId() { return read("transferId", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "shipTransfer", false); }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    public Builder idempotencyKey(String value) { set("idempotencyKey", value, true); return this; }

    /** If given, the request is refused unless this is still the transfer's <code>version</code>. */
    public Builder ifVersion(long value) { set("ifVersion", value, true); return this; }

    /** If given, the request is refused unless this is still the transfer's <code>version</code>. */
    public Builder ifVersion(Long value) { set("ifVersion", value, true); return this; }

    /** The goods' lot. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(List<LotUnits> value) { set("lots", value, false); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(LotUnits... values) { return lots(Arrays.asList(values)); }

    /** When the goods left, in RFC 3339. With it, they are booked whatever the stock, and even if the request was cancelled. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request. */
    public Builder qty(long value) { set("qty", value, true); return this; }

    /** The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request. */
    public Builder qty(Long value) { set("qty", value, true); return this; }

    public Builder transferId(String value) { set("transferId", value, false); return this; }

    public ShipTransferCommand build() { return new ShipTransferCommand(finish("ShipTransferCommand", "op", "transferId")); }
  }
}
