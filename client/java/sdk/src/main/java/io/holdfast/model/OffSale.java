// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** What is off sale whatever its stock. */
public final class OffSale extends JsonModel {
  public OffSale(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static OffSale fromPlain(Map<String, Object> fields) { return new OffSale(Json.tree(fields)); }

  /** The items under a stop-sale, with their aliases and the kits that contain them, ordered by id. */
  public List<String> itemIds() { return readList("itemIds", node -> node.asString("")); }

  /** The recalled lots. Absent if there are none. */
  public List<StoppedLot> lots() { return readList("lots", StoppedLot::new); }

  /** The sequence number of the last ledger record that the lists include. */
  public long seq() { return at("seq").asLong(0); }

  /** The caller's stores that are paused or closed now, ordered by id. */
  public List<StoreEntry> stores() { return readList("stores", StoreEntry::new); }

  /** The chain's time zone, in which a lot's last day ends. Absent until it is set, which means UTC. May be null. */
  public String timeZone() { return read("timeZone", node -> node.asString("")); }

  /** The items whose launch has yet to start, with their aliases and kits, ordered by id. Absent if there are none. */
  public List<UpcomingItem> upcoming() { return readList("upcoming", UpcomingItem::new); }
}
