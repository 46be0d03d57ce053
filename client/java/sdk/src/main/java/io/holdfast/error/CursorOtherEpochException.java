package io.holdfast.error;

import io.holdfast.model.Problem;

/** The cursor is from another cluster, or from before a restore. */
public class CursorOtherEpochException extends CursorException {
  private static final long serialVersionUID = 1;

  public CursorOtherEpochException(Problem problem) {
    super(problem);
  }

  public String epoch() {
    return problem().epoch();
  }
}
