"""Connects a client to its session: directly for `AsyncClient`, and through a thread for `Client`.

A blocking socket cannot be abandoned when another node takes over, nor probed around. So the blocking client
runs the same asyncio session on a private event loop, and the calling thread waits for the result.
"""

import asyncio
import os
import threading
import weakref
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import Any, TypeAlias, TypeVar

from holdfast._core.settings import Settings
from holdfast._io.session import Session
from holdfast.errors import ClientClosedError

T = TypeVar("T")
Work: TypeAlias = Callable[[Session], Coroutine[Any, Any, T]]


class AsyncBackend:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self._is_closed = False
        self._session: Session | None = None

    def _current_session(self) -> Session:
        if self._is_closed:
            raise ClientClosedError("the client is closed")
        if self._session is None or self._session.loop.is_closed():
            self._session = Session(self.settings)
        elif self._session.loop is not asyncio.get_running_loop():
            raise RuntimeError("this AsyncClient is in use on another event loop; create one for each loop")
        return self._session

    async def run(self, work: Work[T]) -> T:
        return await work(self._current_session())

    async def run_shielded(self, work: Work[T]) -> T:
        """Runs `work` to its end even if the caller is cancelled."""
        session = self._current_session()
        return await asyncio.shield(session.start_cleanup(work(session)))

    async def close(self) -> None:
        session, self._session, self._is_closed = self._session, None, True
        if session and not session.loop.is_closed():
            await session.close()


class _LoopThread:
    """An `AsyncBackend` on its own event loop and thread."""

    def __init__(self, settings: Settings) -> None:
        self.backend = AsyncBackend(settings)
        self._loop = asyncio.new_event_loop()
        self._stop = asyncio.Event()
        self._pid = os.getpid()
        self.thread = threading.Thread(target=self._run, name="holdfast", daemon=True)
        self.thread.start()

    def _run(self) -> None:
        with asyncio.Runner(loop_factory=lambda: self._loop) as runner:
            runner.run(self._serve())

    async def _serve(self) -> None:
        await self._stop.wait()
        await self.backend.close()
        # Calls in flight notice the closed session and raise their own errors, which say what was applied.
        if calls := asyncio.all_tasks() - {asyncio.current_task()}:
            await asyncio.wait(calls)

    def submit(self, work: Coroutine[Any, Any, T]) -> "Future[T]":
        return asyncio.run_coroutine_threadsafe(work, self._loop)

    def stop(self) -> None:
        if self._pid == os.getpid():
            self._loop.call_soon_threadsafe(self._stop.set)


class SyncBackend:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self._is_closed = False
        # Reentrant, because a signal handler may call `close`.
        self._lock = threading.RLock()
        self._worker: _LoopThread | None = None
        self._stop_worker: Callable[[], object] = lambda: None
        _backends.add(self)

    def _wait_for(self, start: Callable[[AsyncBackend], Coroutine[Any, Any, T]]) -> T:
        with self._lock:
            if self._is_closed:
                raise ClientClosedError("the client is closed")
            if self._worker is None:
                self._worker = _LoopThread(self.settings)
                finalizer = weakref.finalize(self, self._worker.stop)
                # An application's own exit handlers may still use the client.
                finalizer.atexit = False
                self._stop_worker = finalizer
            future = self._worker.submit(start(self._worker.backend))
        try:
            return future.result()
        finally:
            # After KeyboardInterrupt, the request must not go on behind the caller's back.
            future.cancel()

    def run(self, work: Work[T]) -> T:
        return self._wait_for(lambda backend: backend.run(work))

    def run_shielded(self, work: Work[T]) -> T:
        """Runs `work` to its end even if the caller is interrupted."""
        return self._wait_for(lambda backend: backend.run_shielded(work))

    def close(self) -> None:
        with self._lock:
            self._is_closed = True
        self._stop_worker()
        if self._worker:
            self._worker.thread.join()

    def forget_parent(self) -> None:
        """Starts afresh in a forked child, which has the parent's sockets but not its thread."""
        # Finalising the parent's loop here would unregister its sockets from the selector that both share.
        _inherited.append(self._worker)
        self._lock, self._worker = threading.RLock(), None


_backends: "weakref.WeakSet[SyncBackend]" = weakref.WeakSet()
_inherited: list[_LoopThread | None] = []


def _after_fork() -> None:
    for backend in _backends:
        backend.forget_parent()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
