"""The client: its settings, its lifetime, and requests to routes that have no typed method."""

import copy
from collections.abc import Iterable
from dataclasses import replace
from typing import Any, Self

from holdfast._async.catalog import AsyncCatalog
from holdfast._async.devices import AsyncDevices
from holdfast._async.holds import AsyncHolds
from holdfast._async.ledger import AsyncLedger
from holdfast._async.orders import AsyncOrders
from holdfast._async.stock import AsyncStock
from holdfast._async.stocktakes import AsyncStocktakes
from holdfast._core import settings
from holdfast._core.calls import CallOptions, Consistency, Id, Query, header_value, untyped
from holdfast._io.backends import AsyncBackend


class AsyncClient(
    AsyncStock,
    AsyncCatalog,
    AsyncStocktakes,
    AsyncDevices,
    AsyncHolds,
    AsyncOrders,
    AsyncLedger,
):
    """A client for one cluster. Create one and share it; it connects at the first request.

    Every typed write takes effect once. Its idempotency key and its missing ids are generated before the
    first attempt and kept across retries. Pass `idempotency_key` to make separate calls count as one.

    Args:
        endpoints: Nodes as `host:port`, in a list or separated by commas. The other members are discovered.
        ca: A PEM file of CA certificates, or an SSL context. It turns on TLS for all connections, as does an
            `https://` endpoint, which without `ca` trusts the system's CAs.
        api_key: The API key or bearer token.
        token_provider: Returns the current bearer token, in place of `api_key`. It is called for every
            attempt, and a call that gets a 401 is retried once.
        timeout: The seconds that a call may take, including all its retries.
        attempt_timeout: The seconds for one attempt. It should exceed a node's own request timeout.
        connect_timeout: The seconds for connecting, and for a probe.
        coalesce: Lets concurrent writes share a request. Each keeps its own retries and result.
        plain_dicts: Has no effect: every record is a plain dict.
    """

    def __init__(
        self,
        endpoints: str | Iterable[str],
        *,
        ca: settings.Ca | None = None,
        api_key: str | None = None,
        token_provider: settings.AsyncTokenProvider | None = None,
        timeout: float = settings.TIMEOUT_SECONDS,
        attempt_timeout: float = settings.ATTEMPT_TIMEOUT_SECONDS,
        connect_timeout: float = settings.CONNECT_TIMEOUT_SECONDS,
        coalesce: bool = True,
        plain_dicts: bool = True,
    ) -> None:
        self._options = CallOptions(settings.positive_seconds("timeout", timeout))
        self._backend = AsyncBackend(
            settings.make_settings(endpoints, ca, api_key, token_provider, attempt_timeout, connect_timeout),
            coalesce=coalesce,
        )

    @classmethod
    def from_env(
        cls,
        *,
        endpoints: str | Iterable[str] | None = None,
        ca: settings.Ca | None = None,
        api_key: str | None = None,
        token_provider: settings.AsyncTokenProvider | None = None,
        timeout: float = settings.TIMEOUT_SECONDS,
        attempt_timeout: float = settings.ATTEMPT_TIMEOUT_SECONDS,
        connect_timeout: float = settings.CONNECT_TIMEOUT_SECONDS,
        coalesce: bool = True,
        plain_dicts: bool = True,
    ) -> Self:
        """Reads HOLDFAST_ENDPOINTS, HOLDFAST_CA, and HOLDFAST_API_KEY or else HOLDFAST_API_KEY_FILE.

        An argument overrides its variable. The default endpoints are those of the local cluster.
        """
        return cls(
            settings.endpoints_from_env() if endpoints is None else endpoints,
            ca=settings.ca_from_env() if ca is None else ca,
            api_key=settings.api_key_from_env() if api_key is None and token_provider is None else api_key,
            token_provider=token_provider,
            timeout=timeout,
            attempt_timeout=attempt_timeout,
            connect_timeout=connect_timeout,
            coalesce=coalesce,
        )

    def with_options(
        self,
        *,
        timeout: float | None = None,
        consistency: Consistency | None = None,
        traceparent: str | None = None,
        plain_dicts: bool = True,
    ) -> Self:
        """Returns a client with other options that shares this one's connections. Closing either closes both.

        Args:
            timeout: The seconds that a call, or an outage of the feed, may take. It may be `math.inf`.
            consistency: `local` reads a node's own state, which needs no quorum but may be stale.
            traceparent: The W3C trace context to send.
            plain_dicts: Has no effect: every record is a plain dict.
        """
        client = copy.copy(self)
        if timeout is not None:
            client._options = replace(client._options, timeout=settings.positive_seconds("timeout", timeout))
        if consistency is not None:
            client._options = replace(client._options, consistency=consistency)
        if traceparent is not None:
            client._options = replace(client._options, traceparent=header_value("traceparent", traceparent))
        return client

    async def request(
        self,
        method: str,
        path: str,
        body: object = None,
        *,
        query: Query | None = None,
        idempotency_key: Id | None = None,
        idempotent: bool = False,
    ) -> Any:
        """Calls any route, with the same failover and errors. Returns the JSON response, or else its bytes.

        Encode the ids in `path` with `holdfast.path_segment`. A write that may have been applied is retried
        only if it has an `idempotency_key` or is declared `idempotent`.
        """
        call = untyped(method, path, body, query or {}, idempotency_key, idempotent)
        return await self._backend.run(lambda session: session.call(call, self._options, is_json=False))

    async def close(self) -> None:
        """Closes the connections and stops probing. Calls in flight fail, and later ones are rejected."""
        await self._backend.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_exception: object) -> None:
        await self.close()

    def __repr__(self) -> str:
        current = self._backend.settings
        return f"{type(self).__name__}(endpoints={list(current.seeds)}, tls={current.tls is not None})"
