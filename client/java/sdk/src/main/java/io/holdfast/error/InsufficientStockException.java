package io.holdfast.error;

import io.holdfast.model.Problem;

/** {@link #lines} lists every line that is short. */
public class InsufficientStockException extends ConflictException {
  private static final long serialVersionUID = 1;

  public InsufficientStockException(Problem problem) {
    super(problem);
  }
}
