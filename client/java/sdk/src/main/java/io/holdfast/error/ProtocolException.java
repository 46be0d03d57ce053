package io.holdfast.error;

/** The response is not from the Holdfast API, such as a proxy's 404 page. */
public class ProtocolException extends HoldfastException {
  private static final long serialVersionUID = 1;

  public ProtocolException(String detail, int status) {
    super(detail, null, status, null);
  }
}
