package io.holdfast.error;

/** The token provider failed, and the request was not applied. */
public class TokenProviderException extends HoldfastException {
  private static final long serialVersionUID = 1;

  public TokenProviderException(String detail) {
    super(detail, null, 0, null);
  }
}
