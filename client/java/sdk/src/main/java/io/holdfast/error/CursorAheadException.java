package io.holdfast.error;

import io.holdfast.model.Problem;

/** The cursor is past the end of the ledger. */
public class CursorAheadException extends CursorException {
  private static final long serialVersionUID = 1;

  public CursorAheadException(Problem problem) {
    super(problem);
  }

  public long lastSeq() {
    return problem().lastSeq();
  }
}
