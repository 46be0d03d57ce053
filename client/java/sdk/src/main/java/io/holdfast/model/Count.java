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

/** Records a physical stock count. */
public final class Count extends JsonModel {
  public Count(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static Count fromPlain(Map<String, Object> fields) { return new Count(Json.tree(fields)); }

  /** The sequence number of the last movement that the count reflects. Later movements without their own
   * <code>occurredAt</code> are treated as happening after the count. May be null. */
  public Long asOfSeq() { return read("asOfSeq", node -> node.asLong(0)); }

  /** Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf. */
  public boolean bookEntry() { return at("bookEntry").asBoolean(false); }

  /** The quantity that was counted. */
  public long counted() { return at("counted").asLong(0); }

  /** How far the books are below 0, so that 40 states an on hand of -40. It needs <code>bookEntry</code>, a
   * <code>counted</code> of 0 and no <code>eventId</code>. May be null. */
  public Long deficit() { return read("deficit", node -> node.asLong(0)); }

  /** The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires
   * <code>occurredAt</code>. May be null. */
  public String eventId() { return read("eventId", node -> node.asString("")); }

  /** In place of <code>asOfSeq</code>: how far the sender had read the ledger. The count also includes goods that moved after
   * that record and before <code>occurredAt</code>, but not confirms and <code>IMMEDIATE</code> payments, whose goods may
   * still be on the shelf. May be null. */
  public Long lastSeenSeq() { return read("lastSeenSeq", node -> node.asLong(0)); }

  /** The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots. */
  public List<LotUnits> lots() { return readList("lots", LotUnits::new); }

  /** When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used. May be null. */
  public Instant occurredAt() { return read("occurredAt", node -> Instant.parse(node.asString())); }

  /** A free-text reason. May be null. */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** An external reference, such as a document number. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  /** The import that this request belongs to. A retry may name another. May be null. */
  public String runId() { return read("runId", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { }

    /** The sequence number of the last movement that the count reflects. Later movements without their own
     * <code>occurredAt</code> are treated as happening after the count. */
    public Builder asOfSeq(long value) { set("asOfSeq", value, true); return this; }

    /** The sequence number of the last movement that the count reflects. Later movements without their own
     * <code>occurredAt</code> are treated as happening after the count. */
    public Builder asOfSeq(Long value) { set("asOfSeq", value, true); return this; }

    /** Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf. */
    public Builder bookEntry(boolean value) { set("bookEntry", value, false); return this; }

    /** The quantity that was counted. */
    public Builder counted(long value) { set("counted", value, false); return this; }

    /** How far the books are below 0, so that 40 states an on hand of -40. It needs <code>bookEntry</code>, a
     * <code>counted</code> of 0 and no <code>eventId</code>. */
    public Builder deficit(long value) { set("deficit", value, false); return this; }

    /** The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires
     * <code>occurredAt</code>. */
    public Builder eventId(String value) { set("eventId", value, true); return this; }

    /** In place of <code>asOfSeq</code>: how far the sender had read the ledger. The count also includes goods that moved after
     * that record and before <code>occurredAt</code>, but not confirms and <code>IMMEDIATE</code> payments, whose goods may
     * still be on the shelf. */
    public Builder lastSeenSeq(long value) { set("lastSeenSeq", value, true); return this; }

    /** In place of <code>asOfSeq</code>: how far the sender had read the ledger. The count also includes goods that moved after
     * that record and before <code>occurredAt</code>, but not confirms and <code>IMMEDIATE</code> payments, whose goods may
     * still be on the shelf. */
    public Builder lastSeenSeq(Long value) { set("lastSeenSeq", value, true); return this; }

    /** The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots. */
    public Builder lots(List<LotUnits> value) { set("lots", value, false); return this; }

    /** The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots. */
    public Builder lots(LotUnits... values) { return lots(Arrays.asList(values)); }

    /** When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used. */
    public Builder occurredAt(Instant value) { set("occurredAt", value, true); return this; }

    /** A free-text reason. */
    public Builder reason(String value) { set("reason", value, true); return this; }

    /** An external reference, such as a document number. */
    public Builder reference(String value) { set("reference", value, true); return this; }

    /** The import that this request belongs to. A retry may name another. */
    public Builder runId(String value) { set("runId", value, true); return this; }

    public Count build() { return new Count(finish("Count", "counted")); }
  }
}
