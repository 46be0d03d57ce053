"""Rows, facts, availability, groups and batches."""

from collections.abc import Iterable

from holdfast import inputs, types
from holdfast._async.base import PAGE_SIZE, AsyncBase
from holdfast._async.pages import AsyncPages
from holdfast._core.calls import Call, Id, as_list, encode, route, row_route, with_query, write

# A group may have 1,000 stores.
_GROUP_PAGE_SIZE = 100


class AsyncStock(AsyncBase):
    async def create_sku(self, body: inputs.NewSku, *, idempotency_key: Id | None = None) -> types.Row:
        """Creates the row of one item in one store."""
        call = write("POST", "/admin/newSKU", body, idempotency_key)
        return await self._send(types.Row, call)

    async def row(self, store_id: Id, item_id: Id) -> types.Row:
        """Returns the balances of one item in one store."""
        return await self._send(types.Row, self._read(row_route(store_id, item_id)))

    async def row_at(self, store_id: Id, item_id: Id, seq: int) -> types.RowAt:
        """Returns a row's balances as they were right after the ledger record `seq`."""
        return await self._send(types.RowAt, self._read(row_route(store_id, item_id), {"atSeq": seq}))

    def rows_of_store(
        self,
        store_id: Id,
        *,
        prefix: str | None = None,
        low_stock: bool = False,
        oversold: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> AsyncPages[types.Row]:
        """Iterates over a store's rows in creation order. `prefix` applies to the item id."""
        query = {"prefix": prefix or None, "lowStock": low_stock or None, "oversold": oversold or None}
        return self._pages(
            types.Row, route("/inventory/{}/items", store_id), "rows", query, page_size, cursor
        )

    def rows_of_item(
        self, item_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> AsyncPages[types.Row]:
        """Iterates over an item's rows in all stores."""
        return self._pages(types.Row, route("/items/{}", item_id), "rows", {}, page_size, cursor)

    def oversold_rows(
        self, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> AsyncPages[types.Row]:
        """Iterates over the oversold rows in all of the caller's stores."""
        return self._pages(types.Row, "/oversold", "rows", {}, page_size, cursor)

    async def adjust(
        self, store_id: Id, item_id: Id, body: inputs.Adjust, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Adds `delta` to the available quantity."""
        call = write("POST", row_route(store_id, item_id, "/adjust"), body, idempotency_key)
        return await self._send(types.Row, call)

    async def count(
        self, store_id: Id, item_id: Id, body: inputs.Count, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Records a physical stock count."""
        call = write("POST", row_route(store_id, item_id, "/count"), body, idempotency_key)
        return await self._send(types.Row, call)

    async def sale(
        self, store_id: Id, item_id: Id, body: inputs.Sale, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Records a sale that has already happened. It is never refused for lack of stock."""
        call = write("POST", row_route(store_id, item_id, "/sale"), body, idempotency_key)
        return await self._send(types.Row, call)

    async def receive(
        self, store_id: Id, item_id: Id, body: inputs.Receive, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Records goods that have arrived."""
        call = write("POST", row_route(store_id, item_id, "/receive"), body, idempotency_key)
        return await self._send(types.Row, call)

    async def set_policy(
        self, store_id: Id, item_id: Id, body: types.Policy, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Sets the safety stock, backorder limit, low-stock level or signal basis. Absent fields are kept."""
        call = write("PUT", row_route(store_id, item_id, "/policy"), body, idempotency_key)
        return await self._send(types.Row, call)

    async def retire(self, store_id: Id, item_id: Id, *, idempotency_key: Id | None = None) -> types.Row:
        """Stops a row from accepting new holds."""
        call = write("POST", row_route(store_id, item_id, "/retire"), None, idempotency_key)
        return await self._send(types.Row, call)

    async def reactivate(self, store_id: Id, item_id: Id, *, idempotency_key: Id | None = None) -> types.Row:
        """Lets a retired row accept holds again."""
        call = write("POST", row_route(store_id, item_id, "/reactivate"), None, idempotency_key)
        return await self._send(types.Row, call)

    async def remove_sku(self, store_id: Id, item_id: Id, *, idempotency_key: Id | None = None) -> types.Row:
        """Removes an empty row."""
        call = write("DELETE", row_route(store_id, item_id), None, idempotency_key)
        return await self._send(types.Row, call)

    async def availability(self, query: inputs.AvailabilityQuery) -> types.Availability:
        """Reads many items in many stores, all at one sequence number."""
        target = with_query("/availability", {"consistency": self._options.consistency})
        return await self._send(types.Availability, Call("POST", target, encode(query)))

    async def set_group(
        self, group_id: Id, store_ids: Id | Iterable[Id], *, idempotency_key: Id | None = None
    ) -> types.Group:
        """Creates or replaces a group, with its stores in order of preference."""
        call = write("PUT", route("/groups/{}", group_id), {"storeIds": as_list(store_ids)}, idempotency_key)
        return await self._send(types.Group, call)

    async def group(self, group_id: Id) -> types.Group:
        """Returns a group's stores in order of preference."""
        return await self._send(types.Group, self._read(route("/groups/{}", group_id)))

    def groups(
        self, *, cursor: str | int | None = None, page_size: int = _GROUP_PAGE_SIZE
    ) -> AsyncPages[types.Group]:
        """Iterates over all groups, ordered by id."""
        return self._pages(types.Group, "/groups", "groups", {}, page_size, cursor)

    async def delete_group(self, group_id: Id, *, idempotency_key: Id | None = None) -> types.GroupRef:
        """Deletes a group. Holds and orders that were sourced from it keep their stores."""
        call = write("DELETE", route("/groups/{}", group_id), None, idempotency_key)
        return await self._send(types.GroupRef, call)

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
