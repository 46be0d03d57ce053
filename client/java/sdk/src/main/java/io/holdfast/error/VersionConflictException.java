package io.holdfast.error;

import io.holdfast.model.Problem;

/** The row has changed since {@code expectedVersion}. */
public class VersionConflictException extends ConflictException {
  private static final long serialVersionUID = 1;

  public VersionConflictException(Problem problem) {
    super(problem);
  }

  public long currentVersion() {
    return problem().currentVersion();
  }
}
