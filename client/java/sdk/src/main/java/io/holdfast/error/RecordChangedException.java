package io.holdfast.error;

import io.holdfast.model.Problem;

/** The order, block or transfer does not match {@code ifHoldId} or {@code ifOpenQty}. */
public class RecordChangedException extends ConflictException {
  private static final long serialVersionUID = 1;

  public RecordChangedException(Problem problem) {
    super(problem);
  }

  public String holdId() {
    return problem().holdId();
  }

  public Long openQty() {
    return problem().openQty();
  }
}
