package io.holdfast.error;

/** The TLS settings do not suit any endpoint, so retrying cannot help. */
public class TlsException extends UnavailableException {
  private static final long serialVersionUID = 1;

  public TlsException(String detail) {
    super(detail, null, 0, null);
  }
}
