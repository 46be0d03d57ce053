package io.holdfast.error;

import io.holdfast.model.Problem;

/** The records after the cursor were trimmed. */
public class CursorCompactedException extends CursorException {
  private static final long serialVersionUID = 1;

  public CursorCompactedException(Problem problem) {
    super(problem);
  }

  public long oldestSeq() {
    return problem().oldestSeq();
  }
}
