// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonBuilder;
import io.holdfast.json.JsonModel;

/** The empty body of a request without parameters, such as retiring a row. */
public final class DeleteCatalogItemCommand extends JsonModel implements BatchCommand {
  public DeleteCatalogItemCommand(JsonNode json) { super(json); }

  /** May be null. */
  public String idempotencyKey() { return read("idempotencyKey", JsonNode::asText); }

  public String itemId() { return read("itemId", JsonNode::asText); }

  public JsonNode op() { return read("op", JsonNode::deepCopy); }

  public static Builder builder() { return new Builder(); }

  public static final class Builder extends JsonBuilder {
    private Builder() { set("op", "deleteCatalogItem", false); }

    public Builder idempotencyKey(String value) { set("idempotencyKey", value, true); return this; }

    public Builder itemId(String value) { set("itemId", value, false); return this; }

    public DeleteCatalogItemCommand build() { return new DeleteCatalogItemCommand(finish("DeleteCatalogItemCommand", "op", "itemId")); }
  }
}
