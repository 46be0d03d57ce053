// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Sets the chain's time zone. */
public final class NewTimeZone extends JsonModel {
  public NewTimeZone(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static NewTimeZone fromPlain(Map<String, Object> fields) { return new NewTimeZone(Json.tree(fields)); }

  /** An IANA name, such as <code>Europe/Madrid</code>. */
  public String timeZone() { return read("timeZone", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** An IANA name, such as <code>Europe/Madrid</code>. */
    public Builder timeZone(String value) { set("timeZone", value, false); return this; }

    public NewTimeZone build() { return new NewTimeZone(finish("NewTimeZone", "timeZone")); }
  }
}
