package io.holdfast.error;

/** An argument or setting cannot be used. */
public class InvalidRequestException extends HoldfastException {
  private static final long serialVersionUID = 1;

  public InvalidRequestException(String detail) {
    super(detail, null, 0, null);
  }
}
