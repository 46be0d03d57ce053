// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Adjusts a row's available stock. */
public final class Adjust extends JsonModel {
  public Adjust(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Adjust fromPlain(Map<String, Object> fields) { return new Adjust(Json.tree(fields)); }

  /** The number of units to add, or to remove if negative. It must not be 0. */
  public long delta() { return at("delta").asLong(0); }

  /** If given, the request is refused unless the row is at this version. May be null. */
  public Long expectedVersion() { return read("expectedVersion", node -> node.asLong(0)); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** The goods' lot. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero. May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  /** A free-text reason. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** An external reference, such as a document number. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** The import that this request belongs to. A retry may name another. May be null. */
  public String runId() { return read("runId", node -> node.asString("")); }

  /** Whether the units went back to their supplier, which is no loss. <code>delta</code> must be negative. The reason is
   * recorded after <code>supplier return: </code>, up to its usual length. */
  public boolean toSupplier() { return at("toSupplier").asBoolean(false); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The number of units to add, or to remove if negative. It must not be 0. */
    public Builder delta(long value) { set("delta", value, false); return this; }

    /** If given, the request is refused unless the row is at this version. */
    public Builder expectedVersion(long value) { set("expectedVersion", value, true); return this; }

    /** If given, the request is refused unless the row is at this version. */
    public Builder expectedVersion(Long value) { set("expectedVersion", value, true); return this; }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    /** The goods' lot. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** A free-text reason. */
    public Builder reason(String value) { set("reason", value, false); return this; }

    /** An external reference, such as a document number. */
    public Builder reference(String value) { set("reference", value, true); return this; }

    /** The import that this request belongs to. A retry may name another. */
    public Builder runId(String value) { set("runId", value, true); return this; }

    /** Whether the units went back to their supplier, which is no loss. <code>delta</code> must be negative. The reason is
     * recorded after <code>supplier return: </code>, up to its usual length. */
    public Builder toSupplier(boolean value) { set("toSupplier", value, false); return this; }

    public Adjust build() { return new Adjust(finish("Adjust", "delta", "reason")); }
  }
}
