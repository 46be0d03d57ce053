"""Sends the concurrent writes of an `AsyncClient` to a node in one request.

A write that finds its lane idle goes at once, as a plain request. Others queue until a request of that lane
ends, or for `MAX_QUEUE_SECONDS`.

It carries single attempts, and neither retries nor interprets them. Each caller keeps its own `Limit`, so it
times out, hedges and fails over as it would with a request of its own.
"""

import asyncio
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import batched

import httpcore

from holdfast._core.attempts import Failed
from holdfast._core.calls import Call, timeout_header
from holdfast._core.coalescing import CALLS_PATH, MAX_CALLS, decode_answers, encode_calls, may_be_coalesced
from holdfast._io.connection import enforce
from holdfast._io.runtime import Limit
from holdfast._io.tasks import TaskRuntime
from holdfast._io.transport import NETWORK_ERRORS, Exchange, Response, Sender, Transport, describe

# A node and an Authorization header. All calls in a request have that request's credential.
type _LaneKey = tuple[str, str | None]

# The longest wait for a request in flight, so that a slow call does not hold up the queue.
MAX_QUEUE_SECONDS = 0.002
# How long a lane that may not use the route gets plain requests. Its server may be reconfigured meanwhile.
_UNSUPPORTED_SECONDS = 600.0
# These refuse one request, for its token or for a proxy's limit on its size, and say nothing about the route.
_TRANSIENT_REFUSALS = (401, 413)


@dataclass(slots=True)
class _Lane:
    """The calls that can share a request. It exists only while it has requests in flight."""

    key: _LaneKey
    queue: list[_Embedded] = field(default_factory=list)
    requests_in_flight: int = 0
    timer: asyncio.TimerHandle | None = None
    """Runs from the arrival of the first queued call."""


class Coalescer:
    def __init__(self, transport: Transport, runtime: TaskRuntime) -> None:
        self.transport = transport
        self.runtime = runtime
        self._lanes: dict[_LaneKey, _Lane] = {}
        self._waiting: set[_Embedded] = set()
        self._abandoned: set[asyncio.Task[None]] = set()
        self._unsupported_until: dict[_LaneKey, float] = {}
        self._is_closed = False

    def exchange(self, node: str, call: Call, headers: Mapping[str, str]) -> Sender:
        key = (node, headers.get("authorization"))
        if self._is_closed or not self._has_route(key) or not may_be_coalesced(call):
            return self.transport.exchange(node, call, headers)
        return _Embedded(self, key, call, headers)

    def close(self) -> None:
        self._is_closed = True
        for embedded in self._waiting:
            embedded.fail(httpcore.NetworkError("no response yet"))

    async def await_abandoned(self, seconds: float) -> None:
        """Waits for the requests that carry an abandoned write and stay open for other calls.

        Until they end, a node can still apply that write, even after one that is meant to undo it.
        """
        if self._abandoned:
            await asyncio.wait(self._abandoned, timeout=seconds)

    async def submit(self, embedded: _Embedded, limit: Limit) -> Response:
        headers = embedded.headers
        if lane := self._lanes.get(embedded.key):
            if (response := await self._enqueue(lane, embedded, limit)) is not None:
                return response
            now = time.monotonic()
            if self._is_closed or now >= limit.deadline:
                raise TimeoutError
            headers = embedded.headers_at(now)
        embedded.plain = self.transport.exchange(embedded.node, embedded.call, headers)
        lane = self._lanes.setdefault(embedded.key, _Lane(embedded.key))
        lane.requests_in_flight += 1
        try:
            return await embedded.plain.complete(limit)
        finally:
            if lane.queue:
                # This caller's next write can then join the queue first.
                self.runtime.loop.call_soon(self._release, lane)
            else:
                self._release(lane)

    async def _enqueue(self, lane: _Lane, embedded: _Embedded, limit: Limit) -> Response | None:
        """Returns the call's response, or None if it was not applied and must go as a plain request."""
        self._waiting.add(embedded)
        try:
            async with enforce(limit):
                lane.queue.append(embedded)
                lane.timer = lane.timer or self.runtime.loop.call_later(MAX_QUEUE_SECONDS, self._flush, lane)
                return await embedded.outcome
        finally:
            self._waiting.discard(embedded)
            embedded.outcome.cancel()
            if (shared := embedded.shared) and not shared.request.done():
                self._abandoned.add(shared.request)
                shared.leave()

    def _has_route(self, key: _LaneKey) -> bool:
        return time.monotonic() >= self._unsupported_until.get(key, 0)

    def _mark_unsupported(self, key: _LaneKey) -> None:
        now = time.monotonic()
        # Each new token is a new lane.
        current = {other: until for other, until in self._unsupported_until.items() if until > now}
        self._unsupported_until = {**current, key: now + _UNSUPPORTED_SECONDS}

    def _release(self, lane: _Lane) -> None:
        lane.requests_in_flight -= 1
        self._flush(lane)

    def _flush(self, lane: _Lane) -> None:
        """Sends every queued call."""
        if lane.timer:
            lane.timer.cancel()
        queue, lane.queue, lane.timer = lane.queue, [], None
        for calls in batched((it for it in queue if not it.outcome.done()), MAX_CALLS, strict=False):
            if len(calls) > 1 and self._has_route(lane.key):
                self._start_shared(lane, calls)
            else:
                for embedded in calls:
                    embedded.settle(None)
        if lane.requests_in_flight == 0:
            del self._lanes[lane.key]

    def _start_shared(self, lane: _Lane, calls: tuple[_Embedded, ...]) -> None:
        # The request's callers run before this does, so their next writes join the queue first.
        def end(request: asyncio.Task[None]) -> None:
            self._abandoned.discard(request)
            self._release(lane)

        lane.requests_in_flight += 1
        shared = _SharedRequest(self.runtime.start(self._send(lane.key, calls), "holdfast-calls"), len(calls))
        shared.request.add_done_callback(end)
        for embedded in calls:
            embedded.shared = shared

    async def _send(self, key: _LaneKey, calls: tuple[_Embedded, ...]) -> None:
        node, authorization = key
        sent: list[_Embedded] = []

        def body() -> bytes:
            now = time.monotonic()
            sent.extend(it for it in calls if not it.outcome.done() and it.deadline > now)
            for embedded in sent:
                embedded.is_sent = True
            return encode_calls([(it.call, it.headers_at(now)) for it in sent])

        headers = {"content-type": "application/octet-stream"}
        if authorization:
            headers["authorization"] = authorization
        exchange = self.transport.exchange(node, Call("POST", CALLS_PATH), headers)
        exchange.defer_body(body)
        try:
            seconds = max(it.deadline for it in calls) - time.monotonic()
            self._distribute(key, await exchange.complete(Limit(seconds, lambda: False)), sent)
        except NETWORK_ERRORS as error:
            for embedded in calls:
                embedded.fail(error, exchange.failure(error))
        except Exception as error:
            # The callers get it, as they would from requests of their own.
            for embedded in calls:
                embedded.fail(error)

    def _distribute(self, key: _LaneKey, response: Response, calls: list[_Embedded]) -> None:
        status = response.status_code
        if 200 <= status < 300:
            answers = decode_answers(response.content, len(calls))
            if answers is None:
                # A gateway may serve a page of its own for any path that it does not know.
                self._mark_unsupported(key)
                raise httpcore.RemoteProtocolError(f"the response to POST {CALLS_PATH} cannot be decoded")
            for embedded, answer in zip(calls, answers, strict=True):
                embedded.settle(answer)
        elif _applies_to_each_call(status):
            for embedded in calls:
                embedded.settle(response)
        else:
            if status not in _TRANSIENT_REFUSALS:
                self._mark_unsupported(key)
            for embedded in calls:
                embedded.is_sent = False
                embedded.settle(None)


def _applies_to_each_call(status: int) -> bool:
    """Whether each call would have got this status of a shared request by itself.

    After any other, no call was applied, and only its plain request tells its outcome: the order service,
    for one, responds with 403 or 404 to a route that it lacks.
    """
    return status in (307, 408, 429) or (status >= 500 and status != 501)


class _SharedRequest:
    """Cancels its request once all its callers have left, which stops a node from applying it late."""

    def __init__(self, request: asyncio.Task[None], callers: int) -> None:
        self.request = request
        self._callers = callers

    def leave(self) -> None:
        self._callers -= 1
        if self._callers == 0:
            self.request.cancel()


class _Embedded:
    """One attempt of one write, which takes the place of its `Exchange`."""

    deadline: float

    def __init__(self, coalescer: Coalescer, key: _LaneKey, call: Call, headers: Mapping[str, str]) -> None:
        self.key = key
        self.node = key[0]
        self.call = call
        self.headers = headers
        self.outcome: asyncio.Future[Response | None] = coalescer.runtime.loop.create_future()
        self.shared: _SharedRequest | None = None
        self.plain: Exchange | None = None
        self.is_sent = False
        self._coalescer = coalescer
        self._shared_failure: Failed | None = None

    def headers_at(self, now: float) -> Mapping[str, str]:
        """Deducts the time spent waiting, so that a node cannot apply the call after its caller has left."""
        return {**self.headers, "holdfast-timeout-ms": timeout_header(self.deadline - now)}

    def settle(self, response: Response | None) -> None:
        if not self.outcome.done():
            self.outcome.set_result(response)

    def fail(self, error: Exception, shared_failure: Failed | None = None) -> None:
        if not self.outcome.done():
            self._shared_failure = shared_failure
            self.outcome.set_exception(error)

    async def complete(self, limit: Limit) -> Response:
        self.deadline = limit.deadline
        return await self._coalescer.submit(self, limit)

    def failure(self, error: BaseException) -> Failed:
        if self.plain:
            return self.plain.failure(error)
        if self._shared_failure and self._shared_failure.is_tls_mismatch:
            return self._shared_failure
        return Failed(f"{self.node}: {describe(error)}", may_have_applied=self.is_sent)
