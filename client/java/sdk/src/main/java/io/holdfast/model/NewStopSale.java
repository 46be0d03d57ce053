// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Stops the sale of an item and its kits in every store. */
public final class NewStopSale extends JsonModel {
  public NewStopSale(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static NewStopSale fromPlain(Map<String, Object> fields) { return new NewStopSale(Json.tree(fields)); }

  /** If set, the request is refused with <code>version_conflict</code> unless the stop-sale has this <code>version</code>, or
   * with 0 does not exist. May be null. */
  public Long ifVersion() { return read("ifVersion", node -> node.asLong(0)); }

  /** The reason that staff see, such as the number of a recall. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** The import that this request belongs to. Its undo resumes the sale. May be null. */
  public String runId() { return read("runId", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** If set, the request is refused with <code>version_conflict</code> unless the stop-sale has this <code>version</code>, or
     * with 0 does not exist. */
    public Builder ifVersion(long value) { set("ifVersion", value, true); return this; }

    /** If set, the request is refused with <code>version_conflict</code> unless the stop-sale has this <code>version</code>, or
     * with 0 does not exist. */
    public Builder ifVersion(Long value) { set("ifVersion", value, true); return this; }

    /** The reason that staff see, such as the number of a recall. */
    public Builder reason(String value) { set("reason", value, false); return this; }

    /** The import that this request belongs to. Its undo resumes the sale. */
    public Builder runId(String value) { set("runId", value, true); return this; }

    public NewStopSale build() { return new NewStopSale(finish("NewStopSale", "reason")); }
  }
}
