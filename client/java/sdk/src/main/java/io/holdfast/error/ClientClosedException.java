package io.holdfast.error;

/** The client is closed, and the request was not applied. */
public class ClientClosedException extends HoldfastException {
  private static final long serialVersionUID = 1;

  public ClientClosedException(String detail) {
    super(detail, null, 0, null);
  }
}
