// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonModel;
import java.util.List;

/** A store's next movements. */
public final class MovementsBody extends JsonModel {
  public MovementsBody(JsonNode json) { super(json); }

  /** The <code>cursor</code> of the previous message. Any other value means a gap. */
  public String after() { return read("after", JsonNode::asText); }

  /** The feed cursor after this message. */
  public String cursor() { return read("cursor", JsonNode::asText); }

  /** The movements, oldest first. Deduplicate them by <code>seq</code>. */
  public List<Movement> movements() { return readList("movements", Movement::new); }

  /** The store whose stock moved. */
  public String storeId() { return read("storeId", JsonNode::asText); }
}
