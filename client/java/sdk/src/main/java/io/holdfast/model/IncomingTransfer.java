// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** The units of one transfer or expected delivery that are in transit. */
public final class IncomingTransfer extends JsonModel {
  public IncomingTransfer(JsonNode json) { super(json); }

  /** When the goods are expected, in RFC 3339. May be null. */
  public String expectedAt() { return read("expectedAt", JsonNode::asText); }

  /** The quantity that is still in transit. */
  public long qty() { return at("qty").asLong(); }

  /** The destination store. */
  public String toStoreId() { return read("toStoreId", JsonNode::asText); }

  /** The transfer. */
  public String transferId() { return read("transferId", JsonNode::asText); }
}
