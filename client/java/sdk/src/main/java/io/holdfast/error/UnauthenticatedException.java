package io.holdfast.error;

import io.holdfast.model.Problem;

/** 401: the credentials are missing, wrong, expired or revoked. */
public class UnauthenticatedException extends RefusedException {
  private static final long serialVersionUID = 1;

  public UnauthenticatedException(Problem problem) {
    super(problem);
  }
}
