"""Reads newline-delimited JSON from one node. It never reconnects."""

from collections.abc import Callable, Mapping

from holdfast._core.attempts import Failed, Rejected, classify_error
from holdfast._core.calls import Call
from holdfast._core.streams import BrokenStreamError, LineSplitter
from holdfast._io.runtime import Limit
from holdfast._io.session import Session
from holdfast._io.transport import NETWORK_ERRORS, Exchange, describe


class LineStream:
    def __init__(self, session: Session, node: str, exchange: Exchange, idle_timeout: float) -> None:
        self.session = session
        self.node = node
        self.exchange = exchange
        self._idle_timeout = idle_timeout
        self._splitter = LineSplitter()

    async def read(self, should_abandon: Callable[[], bool]) -> list[bytes]:
        """Returns at least one line. Every stream has its own last line, so reaching the end is an error."""
        while True:
            try:
                chunk = await self.exchange.read(Limit(self._idle_timeout, should_abandon))
            except NETWORK_ERRORS as error:
                raise BrokenStreamError(describe(error)) from error
            if chunk is None:
                raise BrokenStreamError("the stream ended early")
            if lines := self._splitter.split(chunk):
                return lines


async def open_lines(
    session: Session,
    node: str,
    call: Call,
    headers: Mapping[str, str],
    open_timeout: float,
    idle_timeout: float,
    should_abandon: Callable[[], bool],
) -> LineStream | Rejected | Failed:
    exchange = session.transport.exchange(node, call, {**headers, "accept": "application/x-ndjson"})
    limit = Limit(open_timeout, should_abandon)
    try:
        head = await exchange.start(limit)
        if 200 <= head.status < 300:
            return LineStream(session, node, exchange, idle_timeout)
        response = await exchange.finish(head, limit)
        return classify_error(node, response.status_code, response.headers, response.content)
    except NETWORK_ERRORS as error:
        failure = exchange.failure(error)
        session.record_unreachable(node, failure)
        return failure
