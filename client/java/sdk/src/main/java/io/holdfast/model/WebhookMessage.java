// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import io.holdfast.json.JsonValue;

/** One of {@link MovementsMessage}, {@link ResetMessage}. */
public interface WebhookMessage extends JsonValue {
  String timestamp();

  String type();
}
