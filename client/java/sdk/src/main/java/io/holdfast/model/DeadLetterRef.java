// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;

/** The dead letter that was stored, requeued or deleted. */
public final class DeadLetterRef extends JsonModel {
  public DeadLetterRef(JsonNode json) { super(json); }

  /** The dead letter's id. */
  public String deadLetterId() { return read("deadLetterId", JsonNode::asText); }
}
