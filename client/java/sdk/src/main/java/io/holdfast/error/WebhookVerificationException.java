package io.holdfast.error;

/** A webhook is unsigned, forged, altered or too old. */
public class WebhookVerificationException extends HoldfastException {
  private static final long serialVersionUID = 1;

  public WebhookVerificationException(String detail) {
    super(detail, null, 0, null);
  }
}
