"""The retry loop and membership discovery. A session is used on one event loop only, so it needs no locks."""

import asyncio
import math
import time
import weakref
from collections.abc import Coroutine
from contextlib import suppress
from typing import Any, TypeVar

from holdfast._core.attempts import Attempt, Done, Failed, Redirected, Rejected, classify
from holdfast._core.calls import Call, CallOptions
from holdfast._core.nodes import Nodes, Topology
from holdfast._core.retries import Retries
from holdfast._core.settings import Settings
from holdfast._io.transport import NETWORK_ERRORS, STALL_SECONDS, Transport, time_limit
from holdfast.errors import ClientClosedError, TlsError

T = TypeVar("T")

_REFRESH_SECONDS = 1.0
# A node's own limit is far lower. This one keeps an infinite timeout out of the header.
_MAX_TIMEOUT_MS = 3_600_000
_PROBE = Call("GET", "/livez")


class Session:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.nodes = Nodes(settings.seeds)
        self.transport = Transport(settings)
        self.loop = asyncio.get_running_loop()
        self._closed = asyncio.Event()
        self._probe_ended = asyncio.Event()
        self._background: set[asyncio.Task[None]] = set()
        self._cleanups: set[asyncio.Task[Any]] = set()
        self._start_background(_track_membership(weakref.ref(self)))

    @property
    def is_closed(self) -> bool:
        return self._closed.is_set()

    async def call(self, call: Call, options: CallOptions, *, is_json: bool = True) -> Any:
        """Retries until the call succeeds, is refused or runs out of time."""
        retries = Retries(call, options.timeout)
        # Set once redirects go in a circle, as when a port mapping hides the leader behind another node.
        must_forward = False
        while True:
            await self.prepare_attempt(retries)
            node = self.nodes.target()
            timeout = min(retries.seconds_left, self.settings.attempt_timeout)
            headers = self.headers(call, options)
            if call.is_write:
                headers["holdfast-redirect"] = "0" if must_forward or self.nodes.must_forward else "1"
                headers["holdfast-timeout-ms"] = str(max(1, math.floor(min(timeout * 1000, _MAX_TIMEOUT_MS))))
            match await self._attempt(node, call, headers, timeout, is_json):
                case Done(value):
                    return value
                case Rejected(error):
                    raise retries.final(error)
                case Redirected(leader):
                    is_circling = not retries.may_follow_redirect()
                    must_forward |= is_circling or leader == node
                    if is_circling:
                        await self.back_off(retries, Failed(f"{node}: redirected to the leader {leader}"))
                case Failed() as failure:
                    await self.back_off(retries, failure)

    def headers(self, call: Call, options: CallOptions) -> dict[str, str]:
        headers = {
            "authorization": self.settings.api_key and f"Bearer {self.settings.api_key}",
            "content-type": None if call.body is None else "application/json",
            "idempotency-key": call.idempotency_key,
            "traceparent": options.traceparent,
        }
        return {name: value for name, value in headers.items() if value}

    async def prepare_attempt(self, retries: Retries) -> None:
        """Learns the members before the first request, because the only seed may die right after it."""
        if not self.nodes.has_probed and not self.is_closed:
            self._probe_all()
            with suppress(TimeoutError):
                # A seed whose probes hang may still serve requests, so they keep half of the time.
                async with asyncio.timeout(retries.seconds_left / 2):
                    while not self.nodes.has_probed and self.nodes.is_probing() and not self.is_closed:
                        self._probe_ended.clear()
                        await self._probe_ended.wait()
        if self.is_closed:
            raise retries.final(ClientClosedError("the client is closed"))
        if retries.seconds_left <= 0:
            raise retries.exhausted()

    async def back_off(self, retries: Retries, failure: Failed) -> None:
        """Waits for the next attempt, or raises the call's error if there is none."""
        delay = retries.delay_after(failure)
        if mismatch := self.nodes.tls_error():
            raise retries.final(TlsError(mismatch))
        if delay is None:
            raise retries.exhausted()
        await self.pause(delay)

    async def pause(self, seconds: float) -> None:
        """Sleeps for `seconds`, or until the session is closed."""
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._closed.wait()

    def record_unreachable(self, node: str, failure: Failed) -> None:
        self.nodes.unreachable(node, failure.detail if failure.is_tls_mismatch else None)

    async def _attempt(
        self, node: str, call: Call, headers: dict[str, str], timeout: float, is_json: bool
    ) -> Attempt:
        term, stalled_at = self.nodes.term, time.monotonic() + STALL_SECONDS

        def is_superseded() -> bool:
            # A paused or partitioned leader would keep the request waiting for the whole timeout.
            self._probe_all()
            return self.is_closed or (call.is_idempotent and self.nodes.fail_over(node, term, stalled_at))

        exchange = self.transport.exchange(node, call, headers, timeout)
        try:
            async with time_limit(timeout, is_superseded):
                response = await exchange.complete()
        except NETWORK_ERRORS as error:
            failure = exchange.failure(error)
            self.record_unreachable(node, failure)
            return failure
        attempt = classify(node, response.status_code, response.headers, response.content, is_json=is_json)
        match attempt:
            case Done() | Rejected():
                self.nodes.served(node, response.headers.get("holdfast-leader"))
            case Redirected(leader):
                self.nodes.served(node, leader)
            case Failed(may_have_applied=False):
                self.nodes.declined(node)
            case Failed():
                self.nodes.unreachable(node)
        return attempt

    def _probe_all(self) -> None:
        """Starts the probes that are due. A slow node does not delay the others."""
        if not self.is_closed:
            for node in self.nodes.begin_probes():
                self._start_background(self._probe(node))

    async def _probe(self, node: str) -> None:
        timeout = self.settings.connect_timeout
        # Probes carry no API key: the address may belong to something else by now.
        exchange = self.transport.exchange(node, _PROBE, {}, timeout)
        try:
            async with asyncio.timeout(timeout):
                response = await exchange.complete()
        except NETWORK_ERRORS as error:
            self.record_unreachable(node, exchange.failure(error))
        else:
            is_first = not self.nodes.has_probed
            if response.is_server_error:
                self.nodes.unreachable(node)
            else:
                self.nodes.probed(node, Topology.parse(response.headers.get("holdfast-topology", "")))
                if is_first:
                    self._probe_all()
        finally:
            self.nodes.end_probe(node)
            self._probe_ended.set()

    def _start_background(self, work: Coroutine[Any, Any, None]) -> None:
        task = self.loop.create_task(work)
        self._background.add(task)
        task.add_done_callback(self._background.discard)

    def start_cleanup(self, work: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
        """Starts work that outlives a cancelled caller, and that `close` waits for."""
        task = self.loop.create_task(work)
        self._cleanups.add(task)
        task.add_done_callback(self._cleanups.discard)
        return task

    async def close(self) -> None:
        try:
            if self._cleanups:
                await asyncio.wait(self._cleanups)
        finally:
            self._closed.set()
            self._probe_ended.set()
            for task in self._background:
                task.cancel()
            await asyncio.gather(*self._background, return_exceptions=True)
            await self.transport.close()


async def _track_membership(reference: "weakref.ref[Session]") -> None:
    """Probes the members for as long as the session is in use, so that an idle client follows changes."""
    while (session := reference()) and not session.is_closed:
        session._probe_all()
        del session
        await asyncio.sleep(_REFRESH_SECONDS)
