package io.holdfast.error;

import io.holdfast.model.Problem;

/** 403: the credentials lack the role or the store. */
public class ForbiddenException extends RefusedException {
  private static final long serialVersionUID = 1;

  public ForbiddenException(Problem problem) {
    super(problem);
  }
}
