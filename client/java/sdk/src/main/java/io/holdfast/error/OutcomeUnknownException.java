package io.holdfast.error;

import io.holdfast.model.Problem;
import java.time.Duration;

/** The write may or may not have been applied. Repeat the call with {@link #idempotencyKey} to find out. */
public class OutcomeUnknownException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private String advice;

  public OutcomeUnknownException(String detail, Problem problem, int status, Duration retryAfter) {
    super(detail, problem, status, retryAfter);
  }

  /** Replaces the message's advice for a call that must not be repeated. The SDK calls it before it throws. */
  public OutcomeUnknownException advise(String nextStep) {
    advice = nextStep;
    return this;
  }

  @Override
  public boolean mayHaveApplied() {
    return true;
  }

  @Override
  public String code() {
    return "outcome_unknown";
  }

  @Override
  public String getMessage() {
    String repeat = idempotencyKey() == null ? "" : "; repeat the call with the idempotency key " + idempotencyKey();
    return "the write may have been applied: " + super.getMessage() + (advice == null ? repeat : "; " + advice);
  }
}
