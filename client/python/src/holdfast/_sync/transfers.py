# Generated from holdfast/_async/transfers.py. Do not edit: run scripts/sdk-python generate.
"""Transfers between stores, and expected deliveries."""

from collections.abc import Iterator

from holdfast import types
from holdfast._core.calls import route, write
from holdfast._sync.base import PAGE_SIZE, Base


class Transfers(Base):
    def transfer(self, body: types.NewTransfer, *, idempotency_key: str | None = None) -> types.Transfer:
        """Ships units to another store. Without `fromStoreId`, it announces a supplier's delivery."""
        call = write("POST", "/transfers", body, idempotency_key, {"transferId": "T"})
        return self._send(types.Transfer, call)

    def get_transfer(self, transfer_id: str) -> types.Transfer:
        """Returns a transfer or an expected delivery."""
        return self._send(types.Transfer, self._read(route("/transfers/{}", transfer_id)))

    def transfers(
        self,
        *,
        store_id: str | None = None,
        from_store_id: str | None = None,
        to_store_id: str | None = None,
        item_id: str | None = None,
        status: str | None = None,
        reference: str | None = None,
        expected_before: str | None = None,
        with_reference: bool = False,
        page_size: int = PAGE_SIZE,
    ) -> Iterator[types.Transfer]:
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
        return self._pages("/transfers", "transfers", query, page_size)

    def change_transfer(
        self, transfer_id: str, body: types.TransferChange, *, idempotency_key: str | None = None
    ) -> types.Transfer:
        """Changes when an open transfer is expected. None makes it undated, so it cannot be pre-ordered."""
        call = write("PATCH", route("/transfers/{}", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def receive_transfer(
        self,
        transfer_id: str,
        body: types.ReceiveTransfer | None = None,
        *,
        idempotency_key: str | None = None,
    ) -> types.Transfer:
        """Records the arrival of all units in transit, or of `qty`, which `allowExcess` lets exceed them."""
        call = write("POST", route("/transfers/{}/receive", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def close_transfer(
        self, transfer_id: str, body: types.Close, *, idempotency_key: str | None = None
    ) -> types.Transfer:
        """Records the units still in transit as a shortfall."""
        call = write("POST", route("/transfers/{}/close", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def cancel_transfer(
        self, transfer_id: str, body: types.Cancel | None = None, *, idempotency_key: str | None = None
    ) -> types.Transfer:
        """Cancels a transfer of which nothing has been received."""
        call = write("POST", route("/transfers/{}/cancel", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)
