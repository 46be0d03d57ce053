// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.time.Instant;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Changes an open transfer or delivery. At least one of <code>expectedAt</code>, <code>qty</code> and <code>cost</code> is
 * required. */
public final class TransferChange extends JsonModel {
  public TransferChange(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static TransferChange fromPlain(Map<String, Object> fields) { return new TransferChange(Json.tree(fields)); }

  /** The new cost of a supplier's delivery. The units that have arrived keep theirs. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** When the goods are now expected, in RFC 3339. Null makes them undated, so that they cannot be pre-ordered. May be null. */
  public Instant expectedAt() { return read("expectedAt", node -> Instant.parse(node.asString())); }

  /** If given, the request is refused unless this is still the transfer's <code>version</code>. May be null. */
  public Long ifVersion() { return read("ifVersion", node -> node.asLong(0)); }

  /** The new total of a supplier's delivery, which includes the units that have arrived. May be null. */
  public Long qty() { return read("qty", node -> node.asLong(0)); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The new cost of a supplier's delivery. The units that have arrived keep theirs. */
    public Builder cost(ItemCost value) { set("cost", value, true); return this; }

    /** When the goods are now expected, in RFC 3339. Null makes them undated, so that they cannot be pre-ordered. */
    public Builder expectedAt(Instant value) { set("expectedAt", value, true); return this; }

    /** If given, the request is refused unless this is still the transfer's <code>version</code>. */
    public Builder ifVersion(long value) { set("ifVersion", value, true); return this; }

    /** If given, the request is refused unless this is still the transfer's <code>version</code>. */
    public Builder ifVersion(Long value) { set("ifVersion", value, true); return this; }

    /** The new total of a supplier's delivery, which includes the units that have arrived. */
    public Builder qty(long value) { set("qty", value, true); return this; }

    /** The new total of a supplier's delivery, which includes the units that have arrived. */
    public Builder qty(Long value) { set("qty", value, true); return this; }

    public TransferChange build() { return new TransferChange(finish("TransferChange")); }
  }
}
