// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** One item of a stocktake. */
public final class StocktakeLine extends JsonModel {
  public StocktakeLine(JsonNode json) { super(json); }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static StocktakeLine fromPlain(Map<String, Object> fields) { return new StocktakeLine(Json.tree(fields)); }

  /** The sum of its tallies, or null if it has none. May be null. */
  public Long counted() { return read("counted", node -> node.asLong(0)); }

  /** When its count occurs, in RFC 3339. Absent for an uncounted row, unless a tally precedes <code>openedAt</code>. May be
   * null. */
  public String countedAt() { return read("countedAt", node -> node.asString("")); }

  /** What the books had at the time of the count. Absent if the count is superseded or has failed. May be null. */
  public Long expected() { return read("expected", node -> node.asLong(0)); }

  /** Whether it has late tallies that wait to be posted. Absent if not. */
  public boolean held() { return at("held").asBoolean(false); }

  /** The item. */
  public String itemId() { return read("itemId", node -> node.asString("")); }

  /** The row's net change between its first tally and its last. Unless it is 0, units may have been missed or counted twice. */
  public long moved() { return at("moved").asLong(0); }

  /** Its name in the catalog. May be null. */
  public String name() { return read("name", node -> node.asString("")); }

  /** The units on hand now. */
  public long onHand() { return at("onHand").asLong(0); }

  /** What posting did. Before that, it is present only if posting would not book the count. May be null. */
  public String result() { return read("result", node -> node.asString("")); }

  /** The sequence number of the booked count. May be null. */
  public Long seq() { return read("seq", node -> node.asLong(0)); }

  /** Its tallies that are not withdrawn, oldest first. */
  public List<Tally> tallies() { return readList("tallies", Tally::new); }

  /** The unit of its quantities, if they are not whole pieces. May be null. */
  public Unit unit() { return read("unit", Unit::new); }

  /** What posting adds or has added to the units on hand. For an uncounted row, it is what <code>ZERO</code> does. May be
   * null. */
  public Long variance() { return read("variance", node -> node.asLong(0)); }

  /** <code>variance</code> at the item's cost when it was counted. Absent if it has none, or the caller's role sees no costs.
   * May be null. */
  public Money varianceValue() { return read("varianceValue", Money::new); }
}
