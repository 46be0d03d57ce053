"""Reads newline-delimited JSON from one node. It never reconnects."""

from collections.abc import AsyncGenerator, Callable
from typing import cast

import httpx

from holdfast._core.attempts import Failed, Rejected, classify_error
from holdfast._core.calls import Call, CallOptions
from holdfast._core.streams import BrokenStreamError, LineSplitter
from holdfast._io.session import Session
from holdfast._io.transport import NETWORK_ERRORS, describe, time_limit


class LineStream:
    def __init__(self, session: Session, node: str, response: httpx.Response, idle_timeout: float) -> None:
        self.session = session
        self.node = node
        self._response = response
        self._idle_timeout = idle_timeout
        self._chunks = cast("AsyncGenerator[bytes, None]", response.aiter_bytes())
        self._splitter = LineSplitter()

    async def read(self, should_abandon: Callable[[], bool]) -> list[bytes]:
        """Returns at least one line. Every stream has its own last line, so reaching the end is an error."""
        while True:
            try:
                async with time_limit(self._idle_timeout, should_abandon):
                    chunk = await anext(self._chunks, None)
            except NETWORK_ERRORS as error:
                raise BrokenStreamError(describe(error)) from error
            if chunk is None:
                raise BrokenStreamError("the stream ended early")
            if lines := self._splitter.split(chunk):
                return lines

    async def close(self) -> None:
        await self._response.aclose()
        await self._chunks.aclose()


async def open_lines(
    session: Session,
    node: str,
    call: Call,
    options: CallOptions,
    open_timeout: float,
    idle_timeout: float,
    should_abandon: Callable[[], bool],
) -> LineStream | Rejected | Failed:
    headers = {**session.headers(call, options), "accept": "application/x-ndjson"}
    exchange = session.transport.exchange(node, call, headers, max(open_timeout, idle_timeout))
    try:
        async with time_limit(open_timeout, should_abandon):
            response = await exchange.start()
            if response.is_success:
                return LineStream(session, node, response, idle_timeout)
            return classify_error(node, response.status_code, response.headers, await response.aread())
    except NETWORK_ERRORS as error:
        failure = exchange.failure(error)
        session.record_unreachable(node, failure)
        return failure
