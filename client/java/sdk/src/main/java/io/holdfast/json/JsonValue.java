package io.holdfast.json;

import com.fasterxml.jackson.databind.JsonNode;

/** A request or response. */
public interface JsonValue {
  /** A copy of the JSON, including the fields that a newer server has added. */
  JsonNode json();
}
