"""Past balances, availability and batches."""

from collections.abc import Iterable

from holdfast import inputs, types
from holdfast._async.methods import AsyncMethods
from holdfast._core.calls import Call, Id, encode, route, with_query, write


class AsyncStock(AsyncMethods):
    async def row_at(self, store_id: Id, item_id: Id, seq: int) -> types.RowAt:
        """Returns a row's balances as they were right after the ledger record `seq`."""
        call = self._read(route("/inventory/{}/items/{}", store_id, item_id), {"atSeq": seq})
        return await self._send(types.RowAt, call)

    async def availability(self, query: inputs.AvailabilityQuery) -> types.Availability:
        """Reads many items in many stores, all at one sequence number."""
        target = with_query("/availability", {"consistency": self._options.consistency})
        return await self._send(types.Availability, Call("POST", target, encode(query)))

    async def batch(
        self,
        commands: Iterable[inputs.BatchCommand],
        *,
        atomic: bool = False,
        idempotency_key: Id | None = None,
    ) -> list[types.BatchOutcome]:
        """Applies up to 10,000 commands in one request, and returns their outcomes in order.

        A refused command has a `status` of 400 or more, and `holdfast.refusal` turns its `body` into an
        error. With `atomic`, any refusal raises `BatchAbortedError` and nothing is applied. The cluster
        derives each command's key from the batch's, and assigns missing ids.
        """
        body = {"atomic": True, "commands": list(commands)} if atomic else {"commands": list(commands)}
        result = await self._send(types.BatchResult, write("POST", "/batch", body, idempotency_key))
        return result["outcomes"]
