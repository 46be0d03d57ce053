package io.holdfast.error;

import io.holdfast.model.Problem;
import java.time.Duration;

/** No node accepted the request in time, or the caller was interrupted. This call applied nothing. */
public class UnavailableException extends HoldfastException {
  private static final long serialVersionUID = 1;

  public UnavailableException(String detail, Problem problem, int status, Duration retryAfter) {
    super(detail, problem, status, retryAfter);
  }
}
