"""Decides when a call is retried, and which error ends it."""

import random
import time

from holdfast._core.attempts import Failed
from holdfast._core.calls import Call
from holdfast.errors import HoldfastError, OutcomeUnknownError, RefusedError, UnavailableError

_FIRST_BACKOFF_SECONDS = 0.01
# Short, because an election takes less than a second.
_MAX_BACKOFF_SECONDS = 0.4
# An attempt with less time could hardly succeed, but could turn "not applied" into "unknown".
_MIN_ATTEMPT_SECONDS = 0.05
# Nodes that disagree about the leader would otherwise keep a client in a tight loop.
_MAX_REDIRECTS = 3
# The statuses of the state machine's refusals.
_VERDICT_STATUSES = (404, 409, 422)
# These have such a status, but a node can return them without looking up the idempotency key.
_PRECHECK_CODES = (
    "invalid_membership",
    "model_version",
    "no_sync",
    "security_off",
    "setting_out_of_range",
    "unknown_member",
    "unknown_route",
)


def is_verdict(error: HoldfastError) -> bool:
    """Whether the error shows that no other attempt of the same write was applied either."""
    is_refusal = isinstance(error, RefusedError)
    return is_refusal and error.status in _VERDICT_STATUSES and error.code not in _PRECHECK_CODES


class Retries:
    """The deadline, the backoff and the failures so far of one call."""

    def __init__(self, call: Call, timeout: float) -> None:
        self._call = call
        self._deadline = time.monotonic() + timeout
        self._backoff = _FIRST_BACKOFF_SECONDS
        self._redirects = 0
        self._refreshes = 0
        self.failures = 0
        self._last = Failed("no node responded in time")
        self._last_response: Failed | None = None
        self._unknown: Failed | None = None

    @property
    def seconds_left(self) -> float:
        return self._deadline - time.monotonic()

    def may_follow_redirect(self) -> bool:
        self._redirects += 1
        return self._redirects <= _MAX_REDIRECTS

    def may_refresh_token(self) -> bool:
        self._refreshes += 1
        return self._refreshes == 1

    def record(self, failure: Failed) -> None:
        self.failures += 1
        self._last = failure
        if failure.status is not None:
            self._last_response = failure
        if failure.may_have_applied and self._call.is_write:
            self._unknown = failure

    def delay_after(self, failure: Failed) -> float | None:
        """Records a failure. Returns the seconds until the next attempt, or None if there is none."""
        self.record(failure)
        if self._unknown and not self._call.is_idempotent:
            return None
        # Full jitter keeps clients that failed together from retrying together.
        delay = failure.min_delay + random.uniform(0, self._backoff)
        self._backoff = min(self._backoff * 2, _MAX_BACKOFF_SECONDS)
        self._redirects = 0
        return delay if delay + _MIN_ATTEMPT_SECONDS < self.seconds_left else None

    def exhausted(self) -> HoldfastError:
        """The error for a call that has no attempt left."""
        seen = self._last_response or self._last
        return self.final(
            UnavailableError(
                self._last.detail, problem=seen.problem, status=seen.status, retry_after=seen.retry_after
            )
        )

    def final(self, error: HoldfastError) -> HoldfastError:
        """The error to raise. Only the cluster's verdict on a write settles an earlier unknown outcome."""
        if self._unknown and not is_verdict(error):
            detail = "; then ".join(dict.fromkeys([self._unknown.detail, error.detail]))
            error = OutcomeUnknownError(
                detail, problem=error.problem, status=error.status, retry_after=error.retry_after
            )
        error.idempotency_key, error.ids = self._call.idempotency_key, self._call.ids
        return error
