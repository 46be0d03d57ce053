"""Placing an order, whose generated ids depend on its body."""

from holdfast import inputs, types
from holdfast._async.methods import AsyncMethods
from holdfast._core.calls import Id, write


class AsyncOrders(AsyncMethods):
    async def place_order(self, body: inputs.PlaceOrder, *, idempotency_key: Id | None = None) -> types.Order:
        """Places an order for `lines`, or for the cart `fromHoldId`.

        A second checkout of one cart returns the same order, because the cluster derives its id.
        """
        prefixes = {} if body.get("fromHoldId") else {"orderId": "O", "holdId": "H"}
        return await self._send(types.Order, write("POST", "/orders", body, idempotency_key, prefixes))
