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
# How long a thread is assumed to take to exit, on a system that does not list threads in /proc.
_EXIT_SECONDS = 0.05

is_background = ContextVar("is_background", default=False)
"""Whether this thread belongs to the SDK. An application decides itself what its threads do at a fork."""


class _ForkGate:
    def __init__(self) -> None:
        self._reset()
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(before=self._close, after_in_parent=self._open, after_in_child=self._reset)

    def _reset(self) -> None:
        # These name OS threads. Greenlets share one, and cannot fork inside each other's native calls.
        self._forking: set[int] = set()
        self._calls: dict[object, int] = {}
        self._exiting_since: dict[int, float] = {}

    def _close(self) -> None:
        thread, deadline = threading.get_native_id(), time.monotonic() + _MAX_FORK_DELAY_SECONDS
        self._forking.add(thread)
        while self._busy_threads() - {thread} and time.monotonic() < deadline:
            time.sleep(_POLL_SECONDS)

    def _busy_threads(self) -> set[int]:
        calling, exiting = set(self._calls.copy().values()), self._exiting_since.copy()
        if os.path.exists(f"/proc/self/task/{threading.get_native_id()}"):
            return calling | {it for it in exiting if os.path.exists(f"/proc/self/task/{it}")}
        return calling | {it for it, since in exiting.items() if time.monotonic() < since + _EXIT_SECONDS}

    def begin_exit(self) -> None:
        with self.enter():
            now = time.monotonic()
            for thread, since in self._exiting_since.copy().items():
                if now > since + _MAX_FORK_DELAY_SECONDS:
                    self._exiting_since.pop(thread, None)
            self._exiting_since[threading.get_native_id()] = now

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


def defer_fork_until_exit() -> None:
    """Makes a fork wait until this thread is gone. OpenSSL takes a lock to free an exiting thread's state."""
    _GATE.begin_exit()
