"""Transfers between stores, and expected deliveries."""

from datetime import datetime

from holdfast import inputs, types
from holdfast._async.base import PAGE_SIZE, AsyncBase
from holdfast._async.pages import AsyncPages
from holdfast._core.calls import Id, route, write


class AsyncTransfers(AsyncBase):
    async def transfer(
        self, body: inputs.NewTransfer, *, idempotency_key: Id | None = None
    ) -> types.Transfer:
        """Ships units to another store. Without `fromStoreId`, it announces a supplier's delivery."""
        call = write("POST", "/transfers", body, idempotency_key, {"transferId": "T"})
        return await self._send(types.Transfer, call)

    async def get_transfer(self, transfer_id: Id) -> types.Transfer:
        """Returns a transfer or an expected delivery."""
        return await self._send(types.Transfer, self._read(route("/transfers/{}", transfer_id)))

    def transfers(
        self,
        *,
        store_id: Id | None = None,
        from_store_id: Id | None = None,
        to_store_id: Id | None = None,
        item_id: Id | None = None,
        status: str | None = None,
        reference: Id | None = None,
        expected_before: str | datetime | None = None,
        with_reference: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> AsyncPages[types.Transfer]:
        """Iterates over the matching transfers, oldest first. `store_id` matches either side.

        With `status="SHIPPED"`, `expected_before` (RFC 3339) selects overdue deliveries. `with_reference`
        adds `reference` to each transfer that has one.
        """
        query = {
            "storeId": store_id,
            "fromStoreId": from_store_id,
            "toStoreId": to_store_id,
            "itemId": item_id,
            "status": status,
            "reference": reference,
            "expectedBefore": expected_before,
            "withReference": with_reference or None,
        }
        return self._pages(types.Transfer, "/transfers", "transfers", query, page_size, cursor)

    async def change_transfer(
        self, transfer_id: Id, body: inputs.TransferChange, *, idempotency_key: Id | None = None
    ) -> types.Transfer:
        """Changes when an open transfer is expected. None makes it undated, so it cannot be pre-ordered."""
        call = write("PATCH", route("/transfers/{}", transfer_id), body, idempotency_key)
        return await self._send(types.Transfer, call)

    async def receive_transfer(
        self,
        transfer_id: Id,
        body: inputs.ReceiveTransfer | None = None,
        *,
        idempotency_key: Id | None = None,
    ) -> types.Transfer:
        """Records the arrival of all units in transit, or of `qty`, which `allowExcess` lets exceed them."""
        call = write("POST", route("/transfers/{}/receive", transfer_id), body, idempotency_key)
        return await self._send(types.Transfer, call)

    async def close_transfer(
        self, transfer_id: Id, body: types.Close, *, idempotency_key: Id | None = None
    ) -> types.Transfer:
        """Records the units still in transit as a shortfall."""
        call = write("POST", route("/transfers/{}/close", transfer_id), body, idempotency_key)
        return await self._send(types.Transfer, call)

    async def cancel_transfer(
        self, transfer_id: Id, body: inputs.Cancel | None = None, *, idempotency_key: Id | None = None
    ) -> types.Transfer:
        """Cancels a transfer of which nothing has been received."""
        call = write("POST", route("/transfers/{}/cancel", transfer_id), body, idempotency_key)
        return await self._send(types.Transfer, call)
