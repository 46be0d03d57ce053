// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** A period in which a store was silent. */
public final class Silence extends JsonModel {
  public Silence(JsonNode json) { super(json); }

  /** When it became silent, in RFC 3339. */
  public String from() { return read("from", JsonNode::asText); }

  /** When it was live again, in RFC 3339. */
  public String to() { return read("to", JsonNode::asText); }
}
