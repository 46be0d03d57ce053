package io.holdfast.error;

import io.holdfast.model.Problem;

/** 404: there is no such row, hold, order or other record. */
public class NotFoundException extends RefusedException {
  private static final long serialVersionUID = 1;

  public NotFoundException(Problem problem) {
    super(problem);
  }
}
