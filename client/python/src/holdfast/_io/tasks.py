"""The runtime of `AsyncClient`: asyncio's tasks, timers and sockets."""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Coroutine, Mapping
from contextlib import asynccontextmanager, suppress
from typing import Any, TypeVar, cast

import httpcore

from holdfast._core.settings import IDLE_CONNECTION_SECONDS, Settings
from holdfast._io.runtime import BEFORE_SEND, Limit

T = TypeVar("T")


@asynccontextmanager
async def enforce(limit: Limit) -> AsyncIterator[None]:
    loop = asyncio.get_running_loop()
    timer: asyncio.TimerHandle
    async with asyncio.timeout(None) as scope:

        def check() -> None:
            nonlocal timer
            try:
                timer = loop.call_later(limit.next_wait(), check)
            except TimeoutError:
                scope.reschedule(loop.time())

        timer = loop.call_later(limit.next_wait(), check)
        try:
            yield
        finally:
            timer.cancel()


def _before_send(request: httpcore.Request) -> None:
    if complete := request.extensions.get(BEFORE_SEND):
        complete(request)


class _Event:
    def __init__(self) -> None:
        self._event = asyncio.Event()

    def set(self) -> None:
        self._event.set()

    def is_set(self) -> bool:
        return self._event.is_set()

    async def wait(self, seconds: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._event.wait()


class _Connection:
    _response: httpcore.Response

    def __init__(self, runtime: "TaskRuntime", origin: httpcore.Origin, settings: Settings) -> None:
        self.is_connected = False
        self._runtime = runtime
        self._http = httpcore.AsyncHTTPConnection(origin, settings.tls, IDLE_CONNECTION_SECONDS)
        self._tcp_stream: Any = None
        self._chunks: AsyncGenerator[bytes, None] | None = None

    def is_reusable(self) -> bool:
        return self._http.is_idle() and not self._http.has_expired()

    async def _trace(self, event: str, info: Mapping[str, Any]) -> None:
        if event == "connection.connect_tcp.complete":
            self._tcp_stream = info["return_value"]
        elif event == "connection.start_tls.failed":
            # httpcore leaves the socket open if the handshake is cancelled.
            await self._tcp_stream.aclose()
        elif event == "http11.send_request_headers.started":
            self.is_connected = True
            _before_send(info["request"])

    async def send(self, request: httpcore.Request, limit: Limit) -> httpcore.Response:
        if self.is_connected:
            _before_send(request)
        else:
            request.extensions = {**request.extensions, "trace": self._trace}
        async with enforce(limit):
            self._response = await self._http.handle_async_request(request)
        self._chunks = cast("AsyncGenerator[bytes, None]", self._response.aiter_stream())
        return self._response

    async def read(self, limit: Limit) -> bytes | None:
        assert self._chunks is not None
        async with enforce(limit):
            chunk = await anext(self._chunks, None)
        if chunk is None:
            await self._response.aclose()
        return chunk

    async def close(self) -> None:
        await self._http.aclose()
        if self._chunks and not cast("Any", self._chunks).ag_running:
            await self._chunks.aclose()

    def close_soon(self) -> None:
        # A closed loop has no connections left.
        with suppress(RuntimeError):
            self._runtime.loop.call_soon_threadsafe(lambda: self._runtime.start_cleanup(self.close()))


class TaskRuntime:
    def __init__(self) -> None:
        self.loop = asyncio.get_running_loop()
        self.cleanups: set[asyncio.Task[Any]] = set()
        self._background: set[asyncio.Task[None]] = set()

    def event(self) -> _Event:
        return _Event()

    def connection(self, origin: httpcore.Origin, settings: Settings) -> _Connection:
        return _Connection(self, origin, settings)

    def spawn(self, work: Coroutine[Any, Any, None], name: str) -> bool:
        self.start(work, name)
        return True

    def start(self, work: Coroutine[Any, Any, None], name: str) -> "asyncio.Task[None]":
        """Starts work that closing the client cancels."""
        task = self.loop.create_task(work, name=name)
        self._background.add(task)
        task.add_done_callback(self._background.discard)
        return task

    def start_cleanup(self, work: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
        """Starts work that outlives a cancelled caller, and that closing the client waits for."""
        task = self.loop.create_task(work)
        self.cleanups.add(task)
        task.add_done_callback(self.cleanups.discard)
        return task

    async def resolve(self, value: Awaitable[str], seconds: float) -> str:
        async with asyncio.timeout(seconds):
            return await value

    async def close(self) -> None:
        for task in self._background:
            task.cancel()
        await asyncio.gather(*self._background, return_exceptions=True)
