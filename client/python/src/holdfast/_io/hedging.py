"""Sends copies of a stalled request through a load balancer, which may have given it to a paused node.

The original stays in flight, so a request that is merely slow still finishes. Copies have its idempotency
key, and each takes a new connection, because a TCP balancer ties a pooled one to its node.
"""

import math
import time
from collections.abc import Awaitable, Callable

from holdfast._core.attempts import Attempt, Done, Failed, Rejected
from holdfast._core.calls import Call
from holdfast._io.runtime import Limit, Runtime

# The seconds between copies, and their number. With one of three nodes silent, a third of the copies are lost
# too. Without a sign of that, the cluster may be overloaded, and many copies would make it worse.
# Each interval is rounded up to a multiple of CHECK_SECONDS.
_EAGER = (0.09, 12)
_CAUTIOUS = (0.45, 2)
# A larger request is a bulk load, which is slow by itself and expensive to copy.
_MAX_EAGER_BYTES = 64 << 10


class Hedges:
    """The copies of one attempt."""

    def __init__(
        self, runtime: Runtime, call: Call, timeout: float, send: Callable[[Limit], Awaitable[Attempt]]
    ) -> None:
        self.result: Done | Rejected | None = None
        self._runtime = runtime
        self._send = send
        self._is_small = len(call.body or b"") <= _MAX_EAGER_BYTES
        self._deadline = time.monotonic() + timeout
        self._sent = 0
        self._sent_at = -math.inf
        self._unapplied: list[Attempt] = []
        self._finished: list[Attempt] = []
        self._is_over = False

    @property
    def is_pending(self) -> bool:
        """Whether a copy in flight can still change the outcome."""
        is_in_flight = self._sent > len(self._finished) and time.monotonic() < self._deadline
        return is_in_flight and not isinstance(self.result, Done)

    @property
    def may_have_applied(self) -> bool:
        return self._sent > len(self._unapplied)

    def send_if_due(self, *, is_node_silent: bool) -> None:
        interval, count = _EAGER if is_node_silent and self._is_small else _CAUTIOUS
        now = time.monotonic()
        if self._sent < count and now - self._sent_at >= interval:
            self._sent_at = now
            self._sent += self._runtime.spawn(self._run(), "holdfast-hedge")

    def abandon(self) -> None:
        self._is_over = True

    async def _run(self) -> None:
        attempt = await self._send(Limit(self._deadline - time.monotonic(), lambda: self._is_over))
        if not (isinstance(attempt, Done) or (isinstance(attempt, Failed) and attempt.may_have_applied)):
            self._unapplied.append(attempt)
        if isinstance(attempt, Done) or (isinstance(attempt, Rejected) and self.result is None):
            self.result = attempt
        self._finished.append(attempt)
