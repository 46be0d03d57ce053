package io.holdfast.error;

import io.holdfast.model.Problem;

/** The row has changed since {@code expectedVersion}, or the order since {@code ifVersion}. */
public class VersionConflictException extends ConflictException {
  private static final long serialVersionUID = 1;

  public VersionConflictException(Problem problem) {
    super(problem);
  }

  public long currentVersion() {
    return problem().currentVersion();
  }
}
