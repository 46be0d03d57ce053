package io.holdfast.error;

import io.holdfast.model.Problem;

/** The request would take blocked units. */
public class StockBlockedException extends ConflictException {
  private static final long serialVersionUID = 1;

  public StockBlockedException(Problem problem) {
    super(problem);
  }
}
