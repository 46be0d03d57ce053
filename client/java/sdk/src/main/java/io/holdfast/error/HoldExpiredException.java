package io.holdfast.error;

import io.holdfast.model.Problem;

/** The hold's deadline has passed, and its units are on sale again. */
public class HoldExpiredException extends ConflictException {
  private static final long serialVersionUID = 1;

  public HoldExpiredException(Problem problem) {
    super(problem);
  }
}
