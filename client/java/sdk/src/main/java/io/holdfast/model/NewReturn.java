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

/** Takes back units that have left with an order. */
public final class NewReturn extends JsonModel {
  public NewReturn(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static NewReturn fromPlain(Map<String, Object> fields) { return new NewReturn(Json.tree(fields)); }

  /** Whether the units are not sellable. They then arrive in a new block. */
  public boolean blocked() { return at("blocked").asBoolean(false); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** If given, the request is refused unless this is still the order's <code>version</code>. May be null. */
  public Long ifVersion() { return read("ifVersion", node -> node.asLong(0)); }

  /** The returned units, each under the store that it left from. */
  public List<LineBody> lines() { return readList("lines", LineBody::new); }

  /** The goods' lot. The lines must then be of one item. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** When the units came back, in RFC 3339. May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  /** A free-text reason, which is also the reason of the block. May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** The reporting system. Goods that several of them report count once. May be null. */
  public String reporter() { return read("reporter", node -> node.asString("")); }

  /** The caller's id for the return, which makes retries idempotent. */
  public String returnId() { return read("returnId", node -> node.asString("")); }

  /** The store that receives the units. Without it, each goes back to the store that it left from. May be null. */
  public String toStoreId() { return read("toStoreId", node -> node.asString("")); }

  public enum Reporter { TILL, STAFF, SYSTEM }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** Whether the units are not sellable. They then arrive in a new block. */
    public Builder blocked(boolean value) { set("blocked", value, false); return this; }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    /** If given, the request is refused unless this is still the order's <code>version</code>. */
    public Builder ifVersion(long value) { set("ifVersion", value, true); return this; }

    /** If given, the request is refused unless this is still the order's <code>version</code>. */
    public Builder ifVersion(Long value) { set("ifVersion", value, true); return this; }

    /** The returned units, each under the store that it left from. */
    public Builder lines(List<LineBody> value) { set("lines", value, false); return this; }

    /** The returned units, each under the store that it left from. */
    public Builder lines(LineBody... values) { return lines(Arrays.asList(values)); }

    /** The goods' lot. The lines must then be of one item. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** When the units came back, in RFC 3339. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** A free-text reason, which is also the reason of the block. */
    public Builder reason(String value) { set("reason", value, true); return this; }

    /** The reporting system. Goods that several of them report count once. */
    public Builder reporter(Reporter value) { set("reporter", value, true); return this; }

    /** The caller's id for the return, which makes retries idempotent. */
    public Builder returnId(String value) { set("returnId", value, false); return this; }

    /** The store that receives the units. Without it, each goes back to the store that it left from. */
    public Builder toStoreId(String value) { set("toStoreId", value, true); return this; }

    public NewReturn build() { return new NewReturn(finish("NewReturn", "returnId", "lines")); }
  }
}
