package io.holdfast;

/** Supplies the bearer token before every attempt and stream connection. It may block, and must be thread-safe. */
@FunctionalInterface
public interface TokenProvider {
  /** Returns the current token. {@code refresh} is true once per call after a 401, and means that a cached token was rejected. */
  String token(boolean refresh) throws Exception;
}
