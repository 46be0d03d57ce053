package io.holdfast;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.error.RefusedException;
import io.holdfast.json.Json;
import io.holdfast.json.JsonModel;
import io.holdfast.model.Problem;
import java.util.Map;
import java.util.function.Function;

/** The result of one command of a batch. */
public final class BatchOutcome extends JsonModel {
  public BatchOutcome(JsonNode json) {
    super(json);
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private static BatchOutcome fromPlain(Map<String, Object> fields) {
    return new BatchOutcome(Json.tree(fields));
  }

  public int status() {
    return at("status").asInt();
  }

  public long seq() {
    return at("seq").asLong();
  }

  public boolean replayed() {
    return at("replayed").asBoolean();
  }

  public boolean ok() {
    return status() < 400;
  }

  /** The command's refusal, or null if it was applied. */
  public RefusedException error() {
    return ok() ? null : RefusedException.of(read("body", Problem::new));
  }

  /** Returns the command's response, as in {@code body(Row::new)}, or throws its refusal. */
  public <T> T body(Function<JsonNode, T> type) {
    if (!ok()) {
      throw error();
    }
    return read("body", type);
  }
}
