package io.holdfast.error;

import io.holdfast.model.Problem;

/** 409: the current state does not allow the request. */
public class ConflictException extends RefusedException {
  private static final long serialVersionUID = 1;

  public ConflictException(Problem problem) {
    super(problem);
  }
}
