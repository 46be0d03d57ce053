// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Takes units off sale until they are released or written off. It is never refused for lack of stock. */
public final class BlockCommand extends JsonModel implements BatchCommand {
  public BlockCommand(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static BlockCommand fromPlain(Map<String, Object> fields) { return new BlockCommand(Json.tree(fields)); }

  /** The last day on which the goods may be sold. May be null. */
  public String expiresOn() { return read("expiresOn", node -> node.asString("")); }

  /** The caller's id for the block, which makes retries idempotent. Without it, one is generated. May be null. */
  public String holdId() { return read("holdId", node -> node.asString("")); }

  /** May be null. */
  public String idempotencyKey() { return read("idempotencyKey", node -> node.asString("")); }

  /** The units to block. */
  public List<LineBody> lines() { return readList("lines", LineBody::new); }

  /** The goods' lot. The lines must then be of one item. May be null. */
  public String lot() { return read("lot", node -> node.asString("")); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  /** Why the units must not be sold, such as "damaged", "quarantined" or "recalled". */
  public String reason() { return read("reason", node -> node.asString("")); }

  /** The business document behind the block, such as a recall notice. May be null. */
  public String reference() { return read("reference", node -> node.asString("")); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "block", false); }

    /** The last day on which the goods may be sold. */
    public Builder expiresOn(String value) { set("expiresOn", value, true); return this; }

    /** The caller's id for the block, which makes retries idempotent. Without it, one is generated. */
    public Builder holdId(String value) { set("holdId", value, true); return this; }

    public Builder idempotencyKey(String value) { set("idempotencyKey", value, true); return this; }

    /** The units to block. */
    public Builder lines(List<LineBody> value) { set("lines", value, false); return this; }

    /** The units to block. */
    public Builder lines(LineBody... values) { return lines(Arrays.asList(values)); }

    /** The goods' lot. The lines must then be of one item. */
    public Builder lot(String value) { set("lot", value, true); return this; }

    /** Why the units must not be sold, such as "damaged", "quarantined" or "recalled". */
    public Builder reason(String value) { set("reason", value, false); return this; }

    /** The business document behind the block, such as a recall notice. */
    public Builder reference(String value) { set("reference", value, true); return this; }

    public BlockCommand build() { return new BlockCommand(finish("BlockCommand", "lines", "reason", "op")); }
  }
}
