package io.holdfast.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import io.holdfast.error.InvalidRequestException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.StreamSupport;

/** The SDK's JSON codec, which is independent of the application's Jackson settings. */
public final class Json {
  static final ObjectMapper MAPPER =
      new ObjectMapper().registerModule(new SimpleModule().addSerializer(Instant.class, new InstantSerializer()));

  private Json() {}

  public static JsonNode tree(Object value) {
    try {
      return value instanceof JsonValue model ? model.json() : MAPPER.valueToTree(value);
    } catch (IllegalArgumentException error) {
      throw new InvalidRequestException("cannot serialise the request: " + error.getMessage());
    }
  }

  /** Returns a missing node if the bytes are not JSON. */
  public static JsonNode parse(byte[] bytes) {
    try {
      return MAPPER.readTree(bytes);
    } catch (IOException error) {
      return MissingNode.getInstance();
    }
  }

  public static <T> List<T> list(JsonNode array, Function<JsonNode, T> decoder) {
    return StreamSupport.stream(array.spliterator(), false).map(decoder).toList();
  }

  /** Writes the nearest time that RFC 3339 can express in UTC. */
  private static final class InstantSerializer extends ToStringSerializerBase {
    private static final long serialVersionUID = 1;
    private static final Instant FIRST = Instant.parse("0000-01-01T00:00:00Z");
    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");

    InstantSerializer() {
      super(Instant.class);
    }

    @Override
    public String valueToString(Object value) {
      var time = (Instant) value;
      return (time.isBefore(FIRST) ? FIRST : time.isAfter(LAST) ? LAST : time).toString();
    }
  }
}
