"""What a session needs in order to wait: `tasks.py` provides it for asyncio, and `threads.py` by blocking.

Retries, failover and streams are written once, as coroutines that await nothing but these interfaces. The
blocking implementations never suspend, so `Client` runs such a coroutine like a function, without a loop.
"""

import time
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, Protocol

import httpcore

from holdfast._core.settings import Settings

# A request that has waited this long starts to check whether to move on. An election takes longer.
STALL_SECONDS = 0.25
CHECK_SECONDS = 0.05
# A request extension: a function that completes the request between the handshakes and its first byte.
BEFORE_SEND = "holdfast.before_send"


class Limit:
    """Ends a wait after `seconds`, or as soon as it has stalled and `should_abandon` agrees."""

    def __init__(self, seconds: float, should_abandon: Callable[[], bool]) -> None:
        now = time.monotonic()
        self.deadline = now + seconds
        self._check_at = now + STALL_SECONDS
        self._should_abandon = should_abandon

    def next_wait(self) -> float:
        """Returns the seconds to wait before asking again, or raises TimeoutError."""
        now = time.monotonic()
        if now >= self.deadline:
            raise TimeoutError
        if now >= self._check_at:
            self._check_at = now + CHECK_SECONDS
            if self._should_abandon():
                raise TimeoutError
        return min(self.deadline, self._check_at) - now


class Event(Protocol):
    def set(self) -> None: ...

    def is_set(self) -> bool: ...

    async def wait(self, seconds: float) -> None:
        """Returns once the event is set, or after `seconds`."""


class Connection(Protocol):
    """One HTTP/1.1 connection, which has one user at a time and connects at its first request."""

    is_connected: bool
    """Whether the handshakes have succeeded. Until then, no request can have reached the node."""

    def is_reusable(self) -> bool: ...

    async def send(self, request: httpcore.Request, limit: Limit) -> httpcore.Response:
        """Returns once the headers have arrived."""

    async def read(self, limit: Limit) -> bytes | None:
        """Returns the next part of the body, or None at its end."""

    async def close(self) -> None: ...

    def close_soon(self) -> None:
        """Closes the connection from the garbage collector, which may run on any thread."""


class Runtime(Protocol):
    def event(self) -> Event: ...

    def connection(self, origin: httpcore.Origin, settings: Settings) -> Connection: ...

    def spawn(self, work: Coroutine[Any, Any, None], name: str) -> bool:
        """Starts optional work in the background, and returns whether that was possible."""

    async def resolve(self, value: Awaitable[str], seconds: float) -> str:
        """Awaits the result of an application's token provider."""

    async def close(self) -> None:
        """Ends the background work of a closed session."""
