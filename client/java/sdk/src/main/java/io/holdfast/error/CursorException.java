package io.holdfast.error;

import io.holdfast.model.Problem;

/** The ledger cannot be read from this cursor. Start again from a snapshot. */
public class CursorException extends RefusedException {
  private static final long serialVersionUID = 1;

  public CursorException(Problem problem) {
    super(problem);
  }
}
