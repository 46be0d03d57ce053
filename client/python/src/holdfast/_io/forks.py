"""Keeps the SDK's background threads out of OpenSSL and the resolver while the process forks.

Both run without the GIL and take process-wide locks. A child inherits a held lock but not the thread that
would release it, and then hangs at its first connection.
"""

import os
import threading
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar

# Only a name server that does not respond takes this long, and the resolver holds no lock while it waits.
_MAX_FORK_DELAY_SECONDS = 2.0
_POLL_SECONDS = 0.001

is_background = ContextVar("is_background", default=False)
"""Whether this thread belongs to the SDK. An application decides itself what its threads do at a fork."""


class _ForkGate:
    def __init__(self) -> None:
        self._reset()
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(before=self._close, after_in_parent=self._open, after_in_child=self._reset)

    def _reset(self) -> None:
        # Both name OS threads. Greenlets share one, and cannot fork inside each other's native calls.
        self._forking: set[int] = set()
        self._calls: dict[object, int] = {}

    def _close(self) -> None:
        thread, deadline = threading.get_native_id(), time.monotonic() + _MAX_FORK_DELAY_SECONDS
        self._forking.add(thread)
        while set(self._calls.copy().values()) - {thread} and time.monotonic() < deadline:
            time.sleep(_POLL_SECONDS)

    def _open(self) -> None:
        self._forking.discard(threading.get_native_id())

    @contextmanager
    def enter(self) -> Iterator[None]:
        call, thread = object(), threading.get_native_id()
        # Each side registers before it looks for the other, so at least one of them waits.
        self._calls[call] = thread
        try:
            while self._forking - {thread}:
                del self._calls[call]
                time.sleep(_POLL_SECONDS)
                self._calls[call] = thread
            yield
        finally:
            self._calls.pop(call, None)


_GATE = _ForkGate()


def defer_fork() -> AbstractContextManager[None]:
    """On a background thread, makes a fork wait for the end of the block, which must be short."""
    return _GATE.enter() if is_background.get() else nullcontext()
