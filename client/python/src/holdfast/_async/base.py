"""The request and paging helpers that the typed methods share."""

from collections.abc import AsyncIterator
from typing import Any, TypeVar, cast

from holdfast._core.calls import Call, CallOptions, Query, with_query
from holdfast._io.backends import AsyncBackend
from holdfast.errors import ProtocolError

T = TypeVar("T")

PAGE_SIZE = 1000


class AsyncBase:
    _backend: AsyncBackend
    _options: CallOptions

    def _read(self, path: str, query: Query | None = None) -> Call:
        return Call("GET", with_query(path, {**(query or {}), "consistency": self._options.consistency}))

    async def _send(self, _response_type: type[T], call: Call) -> T:
        # Responses are not validated, so fields and values that a newer server adds pass through.
        return cast("T", await self._backend.run(lambda session: session.call(call, self._options)))

    async def _pages(
        self, path: str, field: str, query: Query, page_size: int, cursor_name: str = "after"
    ) -> AsyncIterator[Any]:
        query = {**query, "limit": page_size}
        while True:
            page = await self._send(dict[str, Any], self._read(path, query))
            if field not in page:
                raise ProtocolError(f"the response to GET {path} has no {field}")
            for record in page[field]:
                yield record
            # A filtered page can be empty although more follow, and a cursor can be 0.
            if page.get("next") is None:
                return
            query = {**query, cursor_name: page["next"]}
