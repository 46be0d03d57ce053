"""A stocktake's tallies and summary, and waiting until it is posted."""

import math
import time
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any, cast

from holdfast import inputs, types
from holdfast._async.methods import AsyncMethods
from holdfast._core.calls import Call, Id, encode, route, with_query, write
from holdfast.errors import InvalidRequestError

_POLL_SECONDS = 0.25


class AsyncStocktakes(AsyncMethods):
    async def add_tallies(
        self, stocktake_id: Id, tallies: Iterable[inputs.NewTally], *, idempotency_key: Id | None = None
    ) -> types.Stocktake:
        """Adds 1 to 1,000 tallies, all or none.

        A tally replaces the one with its `tallyId`, unless its `revision` is lower.
        """
        if isinstance(tallies, Mapping):
            raise InvalidRequestError("tallies must be a list of dicts, got one dict")
        call = write("POST", route("/stocktakes/{}/tallies", stocktake_id), None, idempotency_key)
        return await self._send(types.Stocktake, replace(call, body=encode(list(tallies))))

    async def get_stocktake(self, stocktake_id: Id) -> types.Stocktake:
        """Returns a stocktake's status and totals, without its lines."""
        return await self._summary(self._read(_summary_path(stocktake_id)))

    async def await_stocktake(self, stocktake_id: Id, *, max_wait: float = math.inf) -> types.Stocktake:
        """Waits until a stocktake is not `POSTING`, or for about `max_wait` seconds, and returns it.

        The client's timeout limits each poll. The posting goes on if this call fails.
        """
        if not max_wait >= 0:
            raise InvalidRequestError(f"max_wait must be 0 or more seconds, got {max_wait!r}")
        deadline = time.monotonic() + max_wait
        # It ignores `consistency`, because a stale read could still say `OPEN` after the posting has begun.
        call = Call("GET", _summary_path(stocktake_id))
        while True:
            stocktake = await self._summary(call)
            if stocktake["status"] != "POSTING" or time.monotonic() >= deadline:
                return stocktake
            await self._backend.run(
                lambda session: session.pause(min(_POLL_SECONDS, deadline - time.monotonic()))
            )

    async def _summary(self, call: Call) -> types.Stocktake:
        page = await self._send(dict[str, Any], call)
        return cast("types.Stocktake", {name: page[name] for name in page if name not in ("lines", "next")})


def _summary_path(stocktake_id: Id) -> str:
    return with_query(route("/stocktakes/{}", stocktake_id), {"limit": 1})
