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

/** Records a receipt of goods. */
public final class Receive extends JsonModel {
  public Receive(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Receive fromPlain(Map<String, Object> fields) { return new Receive(Json.tree(fields)); }

  /** The invoice cost of a <code>DELIVERY</code>. Defaults to that of the expected delivery that has its
   * <code>reference</code>. May be null. */
  public ItemCost cost() { return read("cost", ItemCost::new); }

  /** The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires
   * <code>occurredAt</code>. May be null. */
  public String eventId() { return read("eventId", node -> node.asString("")); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** <code>DELIVERY</code> (the default) or <code>RETURN</code>. May be null. */
  public String kind() { return read("kind", node -> node.asString("")); }

  /** The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
   * lot. */
  public List<LotUnits> lots() { return readList("lots", LotUnits::new); }

  /** When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used. May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  /** The quantity received. */
  public long qty() { return at("qty").asLong(0); }

  /** If the item is named by a barcode, whether <code>qty</code> counts <code>LABELS</code>, or <code>UNITS</code> such as
   * grams. May be null. */
  public String qtyCounts() { return read("qtyCounts", node -> node.asString("")); }

  /** A free-text reason. May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** An external reference, such as a document number. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** The reporting system. Goods that several of them report count once. May be null. */
  public String reporter() { return read("reporter", node -> node.asString("")); }

  /** The import that this request belongs to. A retry may name another. May be null. */
  public String runId() { return read("runId", node -> node.asString("")); }

  public enum Kind { DELIVERY, RETURN }

  public enum QtyCounts { LABELS, UNITS }

  public enum Reporter { TILL, STAFF, SYSTEM }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The invoice cost of a <code>DELIVERY</code>. Defaults to that of the expected delivery that has its
     * <code>reference</code>. */
    public Builder cost(ItemCost value) { set("cost", value, true); return this; }

    /** The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires
     * <code>occurredAt</code>. */
    public Builder eventId(String value) { set("eventId", value, true); return this; }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    /** <code>DELIVERY</code> (the default) or <code>RETURN</code>. */
    public Builder kind(Kind value) { set("kind", value, false); return this; }

    /** The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(List<LotUnits> value) { set("lots", value, false); return this; }

    /** In place of <code>lot</code> and <code>expiresOn</code>, for goods of several lots. Units that it leaves out have no
     * lot. */
    public Builder lots(LotUnits... values) { return lots(Arrays.asList(values)); }

    /** When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** The quantity received. */
    public Builder qty(long value) { set("qty", value, false); return this; }

    /** If the item is named by a barcode, whether <code>qty</code> counts <code>LABELS</code>, or <code>UNITS</code> such as
     * grams. */
    public Builder qtyCounts(QtyCounts value) { set("qtyCounts", value, true); return this; }

    /** A free-text reason. */
    public Builder reason(String value) { set("reason", value, true); return this; }

    /** An external reference, such as a document number. */
    public Builder reference(String value) { set("reference", value, true); return this; }

    /** The reporting system. Goods that several of them report count once. */
    public Builder reporter(Reporter value) { set("reporter", value, true); return this; }

    /** The import that this request belongs to. A retry may name another. */
    public Builder runId(String value) { set("runId", value, true); return this; }

    public Receive build() { return new Receive(finish("Receive", "qty")); }
  }
}
