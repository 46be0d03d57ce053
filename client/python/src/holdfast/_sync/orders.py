# Generated from holdfast/_async/orders.py. Do not edit: run scripts/sdk-python generate.
"""Orders, payments, picks, fulfillment and returns."""

from datetime import datetime

from holdfast import inputs, types
from holdfast._core.calls import Id, route, row_route, write
from holdfast._sync.base import PAGE_SIZE, Base
from holdfast._sync.pages import Pages


class Orders(Base):
    def place_order(self, body: inputs.PlaceOrder, *, idempotency_key: Id | None = None) -> types.Order:
        """Places an order for `lines`, or for the cart `fromHoldId`.

        Without `ttlSeconds` it never expires, unless the cluster sets a default.
        """
        prefixes = {"orderId": "O"} if body.get("fromHoldId") else {"orderId": "O", "holdId": "H"}
        return self._send(types.Order, write("POST", "/orders", body, idempotency_key, prefixes))

    def get_order(self, order_id: Id) -> types.Order:
        """Returns an order with its lines, payments, fulfillments, refunds and returns."""
        return self._send(types.Order, self._read(route("/orders/{}", order_id)))

    def orders(
        self,
        *,
        status: str | None = None,
        store_id: Id | None = None,
        item_id: Id | None = None,
        reference: Id | None = None,
        owner: Id | None = None,
        created_before: str | datetime | None = None,
        ready_before: str | datetime | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Order]:
        """Iterates over the matching orders, oldest first. A time is a datetime or in RFC 3339."""
        query = {
            "status": status,
            "storeId": store_id,
            "itemId": item_id,
            "reference": reference,
            "owner": owner,
            "createdBefore": created_before,
            "readyBefore": ready_before,
        }
        return self._pages(types.Order, "/orders", "orders", query, page_size, cursor)

    def orders_at_risk(
        self, store_id: Id, item_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.Order]:
        """Iterates over the orders that reserve units on an oversold row, oldest first."""
        return self._pages(
            types.Order, row_route(store_id, item_id, "/orders-at-risk"), "orders", {}, page_size, cursor
        )

    def replace_order_lines(
        self, order_id: Id, body: inputs.ReplaceOrderLines, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Replaces an unpaid order's lines, or moves a paid or committed order's open units to other stores.

        With an `editId`, it may also substitute, add or remove open units, and make a refund due.
        """
        call = write("PUT", route("/orders/{}/lines", order_id), body, idempotency_key, {"holdId": "H"})
        return self._send(types.Order, call)

    def extend_order(
        self, order_id: Id, ttl_seconds: int, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Moves an unpaid order's deadline to `ttl_seconds` from now, unless it is later already."""
        call = write(
            "POST", route("/orders/{}/extend", order_id), {"ttlSeconds": ttl_seconds}, idempotency_key
        )
        return self._send(types.Order, call)

    def pay_order(
        self, order_id: Id, body: inputs.PayOrder, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records a payment's result. Check its status in the response: `REFUND_DUE` sold nothing."""
        call = write("POST", route("/orders/{}/payment", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def commit_order(
        self, order_id: Id, body: inputs.CommitOrder | None = None, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Commits a deferred order without a payment, as for cash on delivery. It no longer expires."""
        call = write("POST", route("/orders/{}/commit", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def reroute_order(
        self, order_id: Id, body: inputs.RerouteOrder | None = None, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Moves the lines of an order that allows it off oversold rows, as the order service does."""
        call = write("POST", route("/orders/{}/reroute", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def pick_order(
        self, order_id: Id, body: inputs.OrderPicks | None = None, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records that all open units are set aside, or sets the picked total of each of `lines`."""
        call = write("POST", route("/orders/{}/picks", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def cancel_order(
        self, order_id: Id, body: inputs.CancelOrder | None = None, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Cancels all open units, or only `lines`. Once paid, a refund is due unless `refund` is False."""
        call = write("POST", route("/orders/{}/cancel", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def refund_order(
        self, order_id: Id, body: inputs.RefundOrder, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records that a due refund has been paid."""
        call = write("POST", route("/orders/{}/refund", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def fulfil_order(
        self, order_id: Id, body: inputs.NewFulfillment, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records that all open units of a paid or committed deferred order have left, or only `lines`."""
        call = write("POST", route("/orders/{}/fulfillments", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def return_order(
        self, order_id: Id, body: inputs.NewReturn, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Takes back units that have left with an order."""
        call = write("POST", route("/orders/{}/returns", order_id), body, idempotency_key)
        return self._send(types.Order, call)
