package io.holdfast.internal;

import io.holdfast.error.HoldfastException;
import io.holdfast.error.OutcomeUnknownException;
import io.holdfast.error.RefusedException;
import io.holdfast.error.UnavailableException;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** The deadline, the backoff and the failures so far of one call. */
final class Retries {
  private static final long FIRST_BACKOFF_MS = 10;
  /** Short, because an election takes less than a second. */
  private static final long MAX_BACKOFF_MS = 250;
  /** An attempt with less time could hardly succeed, but could turn "not applied" into "unknown". */
  private static final long MIN_ATTEMPT_MS = 50;
  /** The statuses of the state machine's refusals. */
  private static final Set<Integer> VERDICT_STATUSES = Set.of(404, 409, 422);
  /** These have such a status, but a node can return them without looking up the idempotency key. */
  private static final Set<String> PRECHECK_CODES =
      Set.of("invalid_membership", "model_version", "no_sync", "security_off", "setting_out_of_range", "unknown_member", "unknown_route");

  private final Call call;
  private final long deadline;
  private long backoffMs = FIRST_BACKOFF_MS;
  private Failure last = Failure.of("no node responded in time", false);
  private Failure lastResponse = last;
  private Failure unknown;

  Retries(Call call, long timeoutMs) {
    this.call = call;
    deadline = Session.nowMs() + timeoutMs;
  }

  long leftMs() {
    return deadline - Session.nowMs();
  }

  void note(Failure failure) {
    last = failure;
    if (failure.status() != 0) {
      lastResponse = failure;
    }
    if (failure.mayHaveApplied() && call.isWrite()) {
      unknown = failure;
    }
  }

  /** Records a failure. Returns the time until the next attempt, or -1 if there is none. */
  long delayMsAfter(Failure failure) {
    note(failure);
    // Full jitter keeps clients that failed together from retrying together.
    long delayMs = failure.minDelayMs() + ThreadLocalRandom.current().nextLong(backoffMs + 1);
    backoffMs = Math.min(backoffMs * 2, MAX_BACKOFF_MS);
    return (unknown == null || call.canRetry()) && delayMs + MIN_ATTEMPT_MS < leftMs() ? delayMs : -1;
  }

  UnavailableException exhausted() {
    return new UnavailableException(last.detail(), lastResponse.problem(), lastResponse.status(), lastResponse.retryAfter());
  }

  /** Whether the error shows that no other attempt of the same write was applied either. */
  static boolean isVerdict(HoldfastException error) {
    return error instanceof RefusedException && VERDICT_STATUSES.contains(error.status()) && !PRECHECK_CODES.contains(error.code());
  }

  /** The error to throw. Only the cluster's verdict on a write settles an earlier unknown outcome. */
  HoldfastException conclude(HoldfastException error) {
    HoldfastException result = error;
    if (unknown != null && !isVerdict(error)) {
      result = new OutcomeUnknownException(unknown.detail(), error.problem(), error.status(), error.retryAfter());
      result.initCause(error);
    }
    return result.identify(call.key(), call.ids());
  }
}
