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

/** Releases or writes off blocked units. */
public final class EndBlock extends JsonModel {
  public EndBlock(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static EndBlock fromPlain(Map<String, Object> fields) { return new EndBlock(Json.tree(fields)); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** If given, the request is refused unless this many units are open: on the rows of <code>lines</code>, or else in all. May
   * be null. */
  public Long ifOpenQty() { return read("ifOpenQty", node -> node.asLong(0)); }

  /** The units to end, which requires an <code>Idempotency-Key</code>. Without it, all that are still blocked. */
  public List<LineBody> lines() { return readList("lines", LineBody::new); }

  /** The lot of written-off goods. Defaults to that of the block. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods,
   * and ignores it. May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  /** A free-text reason. Without it, a write-off repeats the reason of the block. May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** The business document behind the change. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** Whether written-off units went back to their supplier, which is no loss. A release ignores it. */
  public boolean toSupplier() { return at("toSupplier").asBoolean(false); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    /** If given, the request is refused unless this many units are open: on the rows of <code>lines</code>, or else in all. */
    public Builder ifOpenQty(long value) { set("ifOpenQty", value, true); return this; }

    /** If given, the request is refused unless this many units are open: on the rows of <code>lines</code>, or else in all. */
    public Builder ifOpenQty(Long value) { set("ifOpenQty", value, true); return this; }

    /** The units to end, which requires an <code>Idempotency-Key</code>. Without it, all that are still blocked. */
    public Builder lines(List<LineBody> value) { set("lines", value, true); return this; }

    /** The units to end, which requires an <code>Idempotency-Key</code>. Without it, all that are still blocked. */
    public Builder lines(LineBody... values) { return lines(Arrays.asList(values)); }

    /** The lot of written-off goods. Defaults to that of the block. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods,
     * and ignores it. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** A free-text reason. Without it, a write-off repeats the reason of the block. */
    public Builder reason(String value) { set("reason", value, true); return this; }

    /** The business document behind the change. */
    public Builder reference(String value) { set("reference", value, true); return this; }

    /** Whether written-off units went back to their supplier, which is no loss. A release ignores it. */
    public Builder toSupplier(boolean value) { set("toSupplier", value, false); return this; }

    public EndBlock build() { return new EndBlock(finish("EndBlock")); }
  }
}
