// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;

/** An API key's secrets after a change. */
public final class KeySecrets extends JsonModel {
  public KeySecrets(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static KeySecrets fromPlain(Map<String, Object> fields) { return new KeySecrets(Json.tree(fields)); }

  /** The key's name. */
  public String name() { return read("name", JsonNode::asText); }

  /** The new secret, if the node generated it. It is never returned again. May be null. */
  public String secret() { return read("secret", JsonNode::asText); }

  /** The key's secrets, oldest first. It is empty if the key has never been rotated. */
  public List<ListedSecret> secrets() { return readList("secrets", ListedSecret::new); }
}
