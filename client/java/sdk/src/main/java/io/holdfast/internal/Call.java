package io.holdfast.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.error.InvalidRequestException;
import io.holdfast.json.Json;
import io.holdfast.json.JsonValue;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A request. Everything that identifies a write is fixed here, so every attempt sends the same bytes. */
public record Call(String method, String path, ObjectNode query, String body, boolean isIdempotent, String key, Map<String, String> ids) {
  private static final Pattern HEADER_VALUE = Pattern.compile("[!-~]([ -~]{0,253}[!-~])?");
  private static final Set<String> DOT_SEGMENTS = Set.of("", ".", "..");
  private static final Set<String> READ_METHODS = Set.of("GET", "HEAD", "OPTIONS");
  private static final Set<String> WRITE_METHODS = Set.of("POST", "PUT", "PATCH", "DELETE");

  /** Encoding would silently replace half of a surrogate pair with a question mark. */
  public Call {
    if (body != null && !isValidUnicode(body)) {
      throw new InvalidRequestException("the request has text that is not valid Unicode: half of a surrogate pair");
    }
  }

  public static Call read(String path) {
    return unkeyed("GET", path, null);
  }

  public static Call unkeyed(String method, String path, Object body) {
    return untyped(method, path, body, null, true);
  }

  /** Not every route honours a key, so none is generated. */
  public static Call untyped(String method, String path, Object body, String key, boolean isIdempotent) {
    if (method == null || !READ_METHODS.contains(method) && !WRITE_METHODS.contains(method)) {
      throw new InvalidRequestException("method must be an HTTP method, such as POST, got " + method);
    }
    if (path == null || !path.replaceAll("%\\p{XDigit}{2}", "_").matches("/[\\w.~!$&'()*+,;=:@/?-]*")) {
      throw new InvalidRequestException("path must start with / and be percent-encoded, got " + path);
    }
    return new Call(method, path, fields(), body == null ? null : Json.tree(body).toString(), isIdempotent || key != null,
        key == null ? null : headerValue("idempotencyKey", key), Map.of());
  }

  /** A write with an id needs a key too: an id does not remember a refusal, so a delayed copy could succeed after one. */
  public static Call write(String method, String path, Object body, String givenKey, String... idFields) {
    String key = givenKey == null ? Keys.newKey() : headerValue("idempotencyKey", givenKey);
    JsonNode json = body == null ? fields() : Json.tree(body);
    Map<String, String> ids = Keys.idsFor(key, idFields);
    // An order from a cart keeps the cart's hold, and the cluster derives its id from that.
    ids.keySet().removeIf(it -> json.hasNonNull(it) || json.hasNonNull("fromHoldId"));
    ids.forEach((field, id) -> ((ObjectNode) json).put(field, id));
    return new Call(method, path, fields(), json.toString(), true, key, ids);
  }

  public static ObjectNode fields(Object... namesAndValues) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    for (int n = 0; n < namesAndValues.length; n += 2) {
      json.set((String) namesAndValues[n], Json.tree(namesAndValues[n + 1]));
    }
    return json;
  }

  public static String path(String template, Object... ids) {
    String path = template;
    for (Object id : ids) {
      // URL normalisation would drop these segments, and the request would reach another route.
      if (id == null || DOT_SEGMENTS.contains(id.toString())) {
        throw new InvalidRequestException("an id in " + template + " must not be null, empty, '.' or '..'");
      }
      path = path.substring(0, path.indexOf('{')) + escape(id.toString()) + path.substring(path.indexOf('}') + 1);
    }
    return path;
  }

  public static String headerValue(String name, String value) {
    if (value == null || !HEADER_VALUE.matcher(value).matches()) {
      throw new InvalidRequestException(name + " must have 1 to 255 printable ASCII characters, with no space at either end");
    }
    return value;
  }

  public Call with(JsonValue parameters) {
    return parameters == null ? this : merge((ObjectNode) parameters.json());
  }

  /** Sets a query parameter, unless the value is null. */
  public Call with(String name, Object value) {
    return value == null ? this : merge(fields(name, value));
  }

  /** The path without a query that the caller has written into it. */
  String route() {
    int end = path.indexOf('?');
    return end < 0 ? path : path.substring(0, end);
  }

  boolean isWrite() {
    return WRITE_METHODS.contains(method) && !route().equals("/availability");
  }

  boolean canRetry() {
    return isIdempotent || !isWrite();
  }

  /** Each copy of an enrolment replaces the code, so the first response could have a code that is already void. */
  boolean canHedge() {
    return canRetry() && !(isWrite() && path.equals("/enrolments"));
  }

  String target() {
    if (query.isEmpty()) {
      return path;
    }
    StringJoiner target = new StringJoiner("&", path + (path.contains("?") ? "&" : "?"), "").setEmptyValue(path);
    for (var parameter : query.properties()) {
      Iterable<JsonNode> values = parameter.getValue().isArray() ? parameter.getValue() : List.of(parameter.getValue());
      for (JsonNode value : values) {
        // Unlike the other flags, this one is 0 or 1.
        String text = parameter.getKey().equals("secrets") ? (value.asBoolean(false) ? "1" : "0") : escape(value.asString(""));
        target.add(parameter.getKey() + "=" + text);
      }
    }
    return target.toString();
  }

  private Call merge(ObjectNode parameters) {
    return new Call(method, path, query.deepCopy().setAll(parameters), body, isIdempotent, key, ids);
  }

  private static boolean isValidUnicode(String text) {
    return new String(text.getBytes(UTF_8), UTF_8).equals(text);
  }

  private static String escape(String text) {
    if (!isValidUnicode(text)) {
      throw new InvalidRequestException(text + " is not valid Unicode");
    }
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
