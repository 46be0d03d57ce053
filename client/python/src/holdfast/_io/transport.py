"""Sends single HTTP requests. It owns the connection pool and never retries."""

import asyncio
import ssl
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from typing import Any

import httpx

from holdfast._core.attempts import Failed
from holdfast._core.calls import Call
from holdfast._core.settings import Settings
from holdfast.errors import InvalidRequestError

# Shorter than a node's 20 s, so that no request is sent on a connection that the node is closing.
_IDLE_CONNECTION_SECONDS = 10
_MAX_IDLE_CONNECTIONS = 100
# A request that has waited this long starts to check whether to move on. An election takes longer.
STALL_SECONDS = 0.25
_STALL_CHECK_SECONDS = 0.1

NETWORK_ERRORS = (httpx.RequestError, OSError)
"""OSError includes TimeoutError, and the TLS errors that httpx does not wrap."""


@asynccontextmanager
async def time_limit(seconds: float, should_abandon: Callable[[], bool]) -> AsyncIterator[None]:
    """Raises TimeoutError after `seconds`, or as soon as the block has stalled and `should_abandon` agrees.

    An interrupted request has closed its connection by then, which stops a node from applying it late.
    """
    loop = asyncio.get_running_loop()
    timer: asyncio.TimerHandle
    async with asyncio.timeout(seconds) as scope:

        def check() -> None:
            nonlocal timer
            if scope.expired():
                return
            if should_abandon():
                scope.reschedule(loop.time())
            else:
                timer = loop.call_later(_STALL_CHECK_SECONDS, check)

        timer = loop.call_later(STALL_SECONDS, check)
        try:
            yield
        finally:
            timer.cancel()


class Transport:
    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._scheme = "https" if settings.tls else "http"
        # Without a connection limit no request queues in the pool, where its deadline would go stale.
        limits = httpx.Limits(
            max_connections=None,
            max_keepalive_connections=_MAX_IDLE_CONNECTIONS,
            keepalive_expiry=_IDLE_CONNECTION_SECONDS,
        )
        # httpx.AsyncClient would add proxies from the environment, cookies and a log line for every probe.
        # A plaintext client gets a context that trusts nothing, which saves loading the system's CAs.
        tls = settings.tls or ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._pool = httpx.AsyncHTTPTransport(verify=tls, limits=limits)

    def exchange(self, node: str, call: Call, headers: Mapping[str, str], read_timeout: float) -> "Exchange":
        timeouts = {"connect": self._settings.connect_timeout, "read": read_timeout, "write": read_timeout}
        try:
            url = httpx.URL(f"{self._scheme}://{node}{call.target}")
        except httpx.InvalidURL as error:
            raise InvalidRequestError(f"cannot build the request's URL: {error}") from error
        request = httpx.Request(
            call.method, url, headers=headers, content=call.body, extensions={"timeout": timeouts}
        )
        return Exchange(self._pool, node, request)

    async def close(self) -> None:
        await self._pool.aclose()


class Exchange:
    """One request, which knows whether any of it can have reached the node."""

    def __init__(self, pool: httpx.AsyncHTTPTransport, node: str, request: httpx.Request) -> None:
        self._pool = pool
        self._node = node
        self._request = request
        self._is_connecting = False
        self._tcp_stream: Any = None
        request.extensions["trace"] = self._trace

    async def _trace(self, event: str, info: Mapping[str, Any]) -> None:
        if event == "connection.connect_tcp.complete":
            self._tcp_stream = info["return_value"]
        elif event == "connection.start_tls.failed":
            # httpcore leaves the socket open if the handshake is cancelled.
            await self._tcp_stream.aclose()
        elif event.endswith(".started") and "close" not in event:
            self._is_connecting = event.startswith("connection.")

    async def start(self) -> httpx.Response:
        """Returns once the headers have arrived. The caller must close the response."""
        return await self._pool.handle_async_request(self._request)

    async def complete(self) -> httpx.Response:
        response = await self.start()
        try:
            await response.aread()
        finally:
            await response.aclose()
        return response

    def failure(self, error: BaseException) -> Failed:
        detail = f"{self._node}: {describe(error)}"
        if self._is_connecting:
            if advice := _tls_advice(error):
                return Failed(f"{detail}: {advice}", is_tls_mismatch=True)
            return Failed(detail)
        return Failed(detail, may_have_applied=True)


def describe(error: BaseException) -> str:
    if isinstance(error, TimeoutError | httpx.TimeoutException):
        return "no response in time"
    return str(error) or "the connection was lost"


def _tls_advice(error: BaseException | None) -> str | None:
    """Names the fix if a handshake failed for a reason that a retry will not change."""
    while error is not None:
        if isinstance(error, ssl.SSLCertVerificationError):
            return "set ca (HOLDFAST_CA) to the server's CA, and connect by a name in its certificate"
        if isinstance(error, ssl.SSLError) and any(
            reason in str(error) for reason in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")
        ):
            return "this port does not use TLS; unset ca (HOLDFAST_CA), or start the server with --tls"
        error = error.__cause__ or error.__context__
    return None
