# Generated from holdfast/_async/methods.py. Do not edit: run scripts/sdk-python generate.
"""The methods that map to one route each."""

from collections.abc import Iterable
from datetime import date, datetime
from typing import Literal

from holdfast import inputs, types
from holdfast._core.calls import Call, Id, as_list, encode, route, with_query, write
from holdfast._sync.base import PAGE_SIZE, Base
from holdfast._sync.pages import Pages


class Methods(Base):
    def create_sku(self, body: inputs.NewSku, *, idempotency_key: Id | None = None) -> types.Row:
        """Creates a stock row: one item in one store."""
        call = write("POST", "/admin/newSKU", body, idempotency_key)
        return self._send(types.Row, call)

    def row(self, store_id: Id, item_id: Id) -> types.Row:
        """Returns the balances of one item in one store."""
        call = self._read(route("/inventory/{}/items/{}", store_id, item_id))
        return self._send(types.Row, call)

    def rows_of_store(
        self,
        store_id: Id,
        *,
        prefix: str | None = None,
        contains: Id | None = None,
        low_stock: bool = False,
        low_or_sold_out: bool = False,
        oversold: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Row]:
        """Iterates over a store's rows in creation order. `prefix` applies to the item id."""
        return self._pages(
            types.Row,
            route("/inventory/{}/items", store_id),
            "rows",
            {
                "prefix": prefix or None,
                "contains": contains,
                "lowStock": low_stock or None,
                "lowOrSoldOut": low_or_sold_out or None,
                "oversold": oversold or None,
            },
            page_size,
            cursor,
        )

    def rows_of_item(
        self, item_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.Row]:
        """Iterates over an item's rows in all stores."""
        return self._pages(types.Row, route("/items/{}", item_id), "rows", {}, page_size, cursor)

    def stocked_stores(
        self,
        *,
        with_low_or_sold_out: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.StockedStore]:
        """Iterates by id over the caller's stores that have rows or a record."""
        return self._pages(
            types.StockedStore,
            "/inventory",
            "stores",
            {"withLowOrSoldOut": with_low_or_sold_out or None},
            page_size,
            cursor,
        )

    def oversold_rows(
        self, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.Row]:
        """Iterates over the oversold rows in all of the caller's stores."""
        return self._pages(types.Row, "/oversold", "rows", {}, page_size, cursor)

    def adjust(
        self, store_id: Id, item_id: Id, body: inputs.Adjust, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Adds `delta` to a row's available quantity."""
        call = write("POST", route("/inventory/{}/items/{}/adjust", store_id, item_id), body, idempotency_key)
        return self._send(types.Row, call)

    def count(
        self, store_id: Id, item_id: Id, body: inputs.Count, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Records a physical stock count."""
        call = write("POST", route("/inventory/{}/items/{}/count", store_id, item_id), body, idempotency_key)
        return self._send(types.Row, call)

    def sale(
        self, store_id: Id, item_id: Id, body: inputs.Sale, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Records a sale that has already happened. It is never refused for lack of stock."""
        call = write("POST", route("/inventory/{}/items/{}/sale", store_id, item_id), body, idempotency_key)
        return self._send(types.Row, call)

    def receive(
        self, store_id: Id, item_id: Id, body: inputs.Receive, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Records a delivery or a return that has arrived."""
        call = write(
            "POST", route("/inventory/{}/items/{}/receive", store_id, item_id), body, idempotency_key
        )
        return self._send(types.Row, call)

    def set_policy(
        self, store_id: Id, item_id: Id, body: types.Policy, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Sets a row's safety stock, backorder limit, low-stock level, signal basis and ranking buffer.

        An absent field stays unchanged.
        """
        call = write("PUT", route("/inventory/{}/items/{}/policy", store_id, item_id), body, idempotency_key)
        return self._send(types.Row, call)

    def retire(self, store_id: Id, item_id: Id, *, idempotency_key: Id | None = None) -> types.Row:
        """Stops a row from accepting new holds."""
        call = write("POST", route("/inventory/{}/items/{}/retire", store_id, item_id), None, idempotency_key)
        return self._send(types.Row, call)

    def reactivate(self, store_id: Id, item_id: Id, *, idempotency_key: Id | None = None) -> types.Row:
        """Lets a retired row accept holds again."""
        call = write(
            "POST", route("/inventory/{}/items/{}/reactivate", store_id, item_id), None, idempotency_key
        )
        return self._send(types.Row, call)

    def remove_sku(self, store_id: Id, item_id: Id, *, idempotency_key: Id | None = None) -> types.Row:
        """Removes an empty row."""
        call = write("DELETE", route("/inventory/{}/items/{}", store_id, item_id), None, idempotency_key)
        return self._send(types.Row, call)

    def set_group(
        self,
        group_id: Id,
        store_ids: Id | Iterable[Id],
        *,
        if_version: int | None = None,
        strategy: Literal["ORDERED", "DEEPEST"] | None = None,
        idempotency_key: Id | None = None,
    ) -> types.Group:
        """Creates or replaces a group, with its stores in order of preference.

        An absent `strategy` stays unchanged.
        """
        call = write(
            "PUT",
            route("/groups/{}", group_id),
            {"storeIds": as_list(store_ids)}
            | ({} if if_version is None else {"ifVersion": if_version})
            | ({} if strategy is None else {"strategy": strategy}),
            idempotency_key,
        )
        return self._send(types.Group, call)

    def group(self, group_id: Id) -> types.Group:
        """Returns a group's stores in order of preference."""
        call = self._read(route("/groups/{}", group_id))
        return self._send(types.Group, call)

    def groups(self, *, cursor: str | int | None = None, page_size: int = 100) -> Pages[types.Group]:
        """Iterates over all groups, ordered by id."""
        return self._pages(types.Group, "/groups", "groups", {}, page_size, cursor)

    def delete_group(
        self, group_id: Id, *, if_version: int | None = None, idempotency_key: Id | None = None
    ) -> types.GroupRef:
        """Deletes a group. Holds and orders that were sourced from it keep their stores."""
        call = write(
            "DELETE",
            with_query(route("/groups/{}", group_id), {"ifVersion": if_version}),
            None,
            idempotency_key,
        )
        return self._send(types.GroupRef, call)

    def put_catalog_item(
        self, item_id: Id, body: inputs.CatalogEntry, *, idempotency_key: Id | None = None
    ) -> types.CatalogItem:
        """Creates or replaces an item's name, barcodes and components, which are removed if `body` leaves
        them out.

        An absent `category`, `supplier`, `attributes` or `cost` stays unchanged, and null removes it.
        """
        call = write("PUT", route("/catalog/{}", item_id), body, idempotency_key)
        return self._send(types.CatalogItem, call)

    def catalog_item(self, item_id: Id) -> types.CatalogItem:
        """Returns an item's catalog entry."""
        call = self._read(route("/catalog/{}", item_id))
        return self._send(types.CatalogItem, call)

    def scale_labels(self) -> types.ScaleLabels:
        """Returns the rules by which scale labels are read."""
        call = self._read("/scale-labels")
        return self._send(types.ScaleLabels, call)

    def set_scale_labels(
        self, body: types.NewScaleLabels, *, idempotency_key: Id | None = None
    ) -> types.ScaleLabels:
        """Replaces the rules by which scale labels are read."""
        call = write("PUT", "/scale-labels", body, idempotency_key)
        return self._send(types.ScaleLabels, call)

    def merge_item(
        self, item_id: Id, body: inputs.ItemMerge, *, idempotency_key: Id | None = None
    ) -> types.CatalogItem:
        """Renames an item or merges it into another, and returns the target's entry.

        Calling it again resumes an interrupted merge.
        """
        call = write("POST", route("/catalog/{}/merge", item_id), body, idempotency_key)
        return self._send(types.CatalogItem, call)

    def merge_preview(self, item_id: Id, *, into: Id) -> types.MergePreview:
        """Returns the balances that merging an item into the item `into` would leave in each store."""
        call = self._read(route("/catalog/{}/merge-preview", item_id), {"into": into})
        return self._send(types.MergePreview, call)

    def patch_catalog_item(
        self, item_id: Id, body: inputs.CatalogPatch, *, idempotency_key: Id | None = None
    ) -> types.CatalogItem:
        """Changes the fields of an item's catalog entry that `body` names, and creates the entry if there
        is none.

        Null removes a field, and `addCodes` keeps the other barcodes.
        """
        call = write("PATCH", route("/catalog/{}", item_id), body, idempotency_key)
        return self._send(types.CatalogItem, call)

    def delete_catalog_item(
        self,
        item_id: Id,
        *,
        correction: bool = False,
        if_version: int | None = None,
        idempotency_key: Id | None = None,
    ) -> types.CatalogItemRef:
        """Deletes an item's catalog entry, and keeps its rows.

        With `correction`, late events do not use the entry either.
        """
        call = write(
            "DELETE",
            with_query(
                route("/catalog/{}", item_id), {"correction": correction or None, "ifVersion": if_version}
            ),
            None,
            idempotency_key,
        )
        return self._send(types.CatalogItemRef, call)

    def categories(self) -> types.CategoryList:
        """Returns the catalog's categories, each with its number of items."""
        call = self._read("/categories")
        return self._send(types.CategoryList, call)

    def set_launch(
        self, item_id: Id, body: inputs.NewLaunch, *, idempotency_key: Id | None = None
    ) -> types.CatalogItem:
        """Gives an item a start time and a limit per owner.

        It replaces both, and keeps the owners' counts.
        """
        call = write("PUT", route("/catalog/{}/launch", item_id), body, idempotency_key)
        return self._send(types.CatalogItem, call)

    def launch(self, item_id: Id, *, owner: Id | None = None) -> types.LaunchStatus:
        """Returns an item's launch and its number of owners, and with `owner` that owner's units."""
        call = self._read(route("/catalog/{}/launch", item_id), {"owner": owner})
        return self._send(types.LaunchStatus, call)

    def end_launch(
        self, item_id: Id, *, if_version: int | None = None, idempotency_key: Id | None = None
    ) -> types.CatalogItem:
        """Ends an item's launch, and discards the owners' counts."""
        call = write(
            "DELETE",
            with_query(route("/catalog/{}/launch", item_id), {"ifVersion": if_version}),
            None,
            idempotency_key,
        )
        return self._send(types.CatalogItem, call)

    def stop_sale(
        self, item_id: Id, body: inputs.NewStopSale, *, idempotency_key: Id | None = None
    ) -> types.CatalogItem:
        """Stops the sale of an item and its kits in every store, including units that arrive later."""
        call = write("PUT", route("/catalog/{}/stop-sale", item_id), body, idempotency_key)
        return self._send(types.CatalogItem, call)

    def resume_sale(
        self, item_id: Id, *, if_version: int | None = None, idempotency_key: Id | None = None
    ) -> types.CatalogItem:
        """Ends an item's stop-sale."""
        call = write(
            "DELETE",
            with_query(route("/catalog/{}/stop-sale", item_id), {"ifVersion": if_version}),
            None,
            idempotency_key,
        )
        return self._send(types.CatalogItem, call)

    def off_sale(self) -> types.OffSale:
        """Returns the stopped items with their aliases and kits, and the caller's stores that are not
        open.
        """
        call = self._read("/off-sale")
        return self._send(types.OffSale, call)

    def item_orders(
        self,
        item_id: Id,
        *,
        stage: Literal["OPEN", "SHIPPED"] | None = None,
        lot: Id | None = None,
        since: str | datetime | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.ItemOrder]:
        """Iterates over an item's open orders, or with the `stage` `SHIPPED` over those whose units have
        left.

        An order that left in parts can be on several pages.
        """
        return self._pages(
            types.ItemOrder,
            route("/catalog/{}/orders", item_id),
            "orders",
            {"stage": stage, "lot": lot, "since": since},
            page_size,
            cursor,
        )

    def store_lots(
        self, store_id: Id, *, item_id: Id | None = None, expires_by: str | date | None = None
    ) -> types.LotPage:
        """Returns the lots that a store may have, each with its likely and its largest possible quantity."""
        call = self._read(route("/stores/{}/lots", store_id), {"itemId": item_id, "expiresBy": expires_by})
        return self._send(types.LotPage, call)

    def lots(
        self,
        *,
        item_id: Id | None = None,
        expires_by: str | date | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.StoreLot]:
        """Iterates over the lots of all stores, by store and date."""
        return self._pages(
            types.StoreLot, "/lots", "lots", {"itemId": item_id, "expiresBy": expires_by}, page_size, cursor
        )

    def date_list(self, store_id: Id, *, limit: int | None = None) -> types.DateList:
        """Returns the rows whose dates a store should check today, and its blocked lots."""
        call = self._read(route("/stores/{}/date-list", store_id), {"limit": limit})
        return self._send(types.DateList, call)

    def lot_trace(self, item_id: Id, lot: Id) -> types.LotTrace:
        """Returns where a lot came in and went.

        `item_orders()` with its `lot` lists the orders that may have had it.
        """
        call = self._read(route("/catalog/{}/lots/{}", item_id, lot))
        return self._send(types.LotTrace, call)

    def stop_lot_sale(
        self, item_id: Id, lot: Id, body: types.NewLotStopSale, *, idempotency_key: Id | None = None
    ) -> types.StoppedLots:
        """Blocks what may be left of a lot in every store, and what arrives later."""
        call = write("PUT", route("/catalog/{}/lots/{}/stop-sale", item_id, lot), body, idempotency_key)
        return self._send(types.StoppedLots, call)

    def resume_lot_sale(
        self, item_id: Id, lot: Id, *, idempotency_key: Id | None = None
    ) -> types.StoppedLots:
        """Ends the recall of a lot, and releases its open blocks."""
        call = write("DELETE", route("/catalog/{}/lots/{}/stop-sale", item_id, lot), None, idempotency_key)
        return self._send(types.StoppedLots, call)

    def hold(self, body: inputs.NewHold, *, idempotency_key: Id | None = None) -> types.Hold:
        """Reserves all lines or none.

        A line names a store or a group. The hold gets the cluster's default deadline, unless it has
        `ttlSeconds` or `expires` is false.
        """
        call = write("POST", "/holds", body, idempotency_key, {"holdId": "H"})
        return self._send(types.Hold, call)

    def reserve(
        self, store_id: Id, item_id: Id, body: inputs.Reserve, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Creates a hold with one line."""
        call = write(
            "POST",
            route("/inventory/{}/items/{}/reserve", store_id, item_id),
            body,
            idempotency_key,
            {"holdId": "H"},
        )
        return self._send(types.Hold, call)

    def get_hold(self, hold_id: Id) -> types.Hold:
        """Returns a hold or a block, open or ended."""
        call = self._read(route("/holds/{}", hold_id))
        return self._send(types.Hold, call)

    def holds(
        self,
        *,
        store_id: Id | None = None,
        item_id: Id | None = None,
        status: str | None = None,
        kind: str | None = None,
        owner: Id | None = None,
        ignore_case: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Hold]:
        """Iterates over holds and blocks. Without `status`, it lists the open ones by deadline."""
        return self._pages(
            types.Hold,
            "/holds",
            "holds",
            {
                "storeId": store_id,
                "itemId": item_id,
                "status": status,
                "kind": kind,
                "owner": owner,
                "ignoreCase": ignore_case or None,
            },
            page_size,
            cursor,
        )

    def confirm(
        self, hold_id: Id, body: inputs.ConfirmHold | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Sells a whole hold, or only the given lines.

        It is refused if the goods are gone, unless it has `occurredAt` or `force`.
        """
        call = write("POST", route("/holds/{}/confirm", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def release(
        self, hold_id: Id, body: inputs.ReleaseHold | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Puts the whole hold back on sale, or only `lines`."""
        call = write("POST", route("/holds/{}/release", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def confirm_line(
        self, store_id: Id, item_id: Id, body: inputs.Confirm, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Sells a whole hold, or `qty` units of its line on this row."""
        call = write(
            "POST", route("/inventory/{}/items/{}/confirm", store_id, item_id), body, idempotency_key
        )
        return self._send(types.Hold, call)

    def release_line(
        self, store_id: Id, item_id: Id, body: inputs.Release, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Releases a whole hold, or `qty` units of its line on this row."""
        call = write(
            "POST", route("/inventory/{}/items/{}/release", store_id, item_id), body, idempotency_key
        )
        return self._send(types.Hold, call)

    def extend(self, hold_id: Id, ttl_seconds: int, *, idempotency_key: Id | None = None) -> types.Hold:
        """Moves a hold's deadline to `ttl_seconds` from now, unless it is later already."""
        call = write("POST", route("/holds/{}/extend", hold_id), {"ttlSeconds": ttl_seconds}, idempotency_key)
        return self._send(types.Hold, call)

    def replace_hold_lines(
        self, hold_id: Id, body: inputs.NewHoldLines, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Replaces the lines of an open hold, all or nothing.

        The hold keeps its id and deadline. With no lines, it stays open and reserves nothing.
        """
        call = write("PUT", route("/holds/{}/lines", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def block(self, body: inputs.NewBlock, *, idempotency_key: Id | None = None) -> types.Hold:
        """Takes units off sale until they are released or written off."""
        call = write("POST", "/blocks", body, idempotency_key, {"holdId": "H"})
        return self._send(types.Hold, call)

    def release_block(
        self, hold_id: Id, body: inputs.EndBlock | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Puts a whole block back on sale, or only the given lines."""
        call = write("POST", route("/blocks/{}/release", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def write_off(
        self, hold_id: Id, body: inputs.EndBlock | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Removes a whole block from the on-hand quantity, or only the given lines."""
        call = write("POST", route("/blocks/{}/write-off", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def get_order(self, order_id: Id) -> types.Order:
        """Returns an order with its lines, payments, fulfillments, refunds and returns."""
        call = self._read(route("/orders/{}", order_id))
        return self._send(types.Order, call)

    def orders(
        self,
        *,
        status: str | None = None,
        store_id: Id | None = None,
        store_closed: bool = False,
        item_id: Id | None = None,
        reference: Id | None = None,
        owner: Id | None = None,
        payment_id: Id | None = None,
        ignore_case: bool = False,
        created_before: str | datetime | None = None,
        ready_before: str | datetime | None = None,
        payment_due: bool = False,
        contains: Id | None = None,
        order: Literal["oldest", "newest"] | None = None,
        since: str | datetime | None = None,
        until: str | datetime | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Order]:
        """Iterates over the matching orders, oldest first by default.

        `contains`, `order`, `since` and `until` also find archived ones. A time is a datetime or in RFC
        3339.
        """
        return self._pages(
            types.Order,
            "/orders",
            "orders",
            {
                "status": status,
                "storeId": store_id,
                "storeClosed": store_closed or None,
                "itemId": item_id,
                "reference": reference,
                "owner": owner,
                "paymentId": payment_id,
                "ignoreCase": ignore_case or None,
                "createdBefore": created_before,
                "readyBefore": ready_before,
                "paymentDue": payment_due or None,
                "contains": contains,
                "order": order,
                "since": since,
                "until": until,
            },
            page_size,
            cursor,
        )

    def orders_at_risk(
        self, store_id: Id, item_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.Order]:
        """Iterates over the orders that reserve units on an oversold row, oldest first."""
        return self._pages(
            types.Order,
            route("/inventory/{}/items/{}/orders-at-risk", store_id, item_id),
            "orders",
            {},
            page_size,
            cursor,
        )

    def replace_order_lines(
        self, order_id: Id, body: inputs.ReplaceOrderLines, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Replaces an unpaid order's lines, or moves the open units of a paid or committed deferred order
        to other stores.

        With an `editId`, it may also substitute, add or remove open units, and make a refund due. An
        edit needs `ifVersion` after a cancellation, a fulfillment or another edit.
        """
        call = write("PUT", route("/orders/{}/lines", order_id), body, idempotency_key, {"holdId": "H"})
        return self._send(types.Order, call)

    def extend_order(
        self,
        order_id: Id,
        ttl_seconds: int,
        *,
        if_version: int | None = None,
        idempotency_key: Id | None = None,
    ) -> types.Order:
        """Moves an unpaid order's deadline to `ttl_seconds` from now, unless it is later already."""
        call = write(
            "POST",
            route("/orders/{}/extend", order_id),
            {"ttlSeconds": ttl_seconds} | ({} if if_version is None else {"ifVersion": if_version}),
            idempotency_key,
        )
        return self._send(types.Order, call)

    def pay_order(
        self, order_id: Id, body: inputs.PayOrder, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Passes on a payment provider's report, in any order.

        Check the payment's status in the response: `REFUND_DUE` means that it bought nothing, so refund
        it, or void it if `captured` is false.
        """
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
        """Moves the lines of an order that allows it off oversold rows, as the order service does by
        itself.
        """
        call = write("POST", route("/orders/{}/reroute", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def pick_order(
        self, order_id: Id, body: inputs.OrderPicks | None = None, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records that all open units are set aside, or sets the picked total of each given line.

        No balance changes.
        """
        call = write("POST", route("/orders/{}/picks", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def cancel_order(
        self, order_id: Id, body: inputs.CancelOrder | None = None, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Cancels all open units, or only `lines`. Once paid, a refund is due unless `refund` is False."""
        call = write("POST", route("/orders/{}/cancel", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def request_refund(
        self, order_id: Id, body: inputs.NewRefund, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Makes a refund of `amountMinor` due, in any state of the order. No goods move."""
        call = write("POST", route("/orders/{}/refunds", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def refund_order(
        self, order_id: Id, body: inputs.RefundOrder, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records that a due refund has been paid, or with `failed` that it is due again under a new key.

        For one without an amount, `amountMinor` says how much, up to its `maxAmountMinor`.
        """
        call = write("POST", route("/orders/{}/refund", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def record_chargeback(
        self, order_id: Id, body: inputs.NewChargeback, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records that the buyer's bank has taken a payment back, and withdraws the refunds that are due
        from it.
        """
        call = write("POST", route("/orders/{}/chargebacks", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def reverse_chargeback(
        self, order_id: Id, body: inputs.ChargebackReversal, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Records that a dispute was won, which makes the withdrawn refunds due again."""
        call = write("POST", route("/orders/{}/chargebacks/reverse", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def release_refund(
        self, order_id: Id, body: inputs.RefundRelease, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Makes a held or dismissed refund due, or `amountMinor` in its place."""
        call = write("POST", route("/orders/{}/held-refunds/release", order_id), body, idempotency_key)
        return self._send(types.Order, call)

    def dismiss_refund(
        self, order_id: Id, body: inputs.RefundDismissal, *, idempotency_key: Id | None = None
    ) -> types.Order:
        """Withdraws a refund that is held or due, because it is not owed."""
        call = write("POST", route("/orders/{}/held-refunds/dismiss", order_id), body, idempotency_key)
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

    def transfer(self, body: inputs.NewTransfer, *, idempotency_key: Id | None = None) -> types.Transfer:
        """Ships units to another store.

        Without `fromStoreId`, it announces a supplier's delivery. With `requested`, it reserves the
        units until `ship_transfer()`.
        """
        call = write("POST", "/transfers", body, idempotency_key, {"transferId": "T"})
        return self._send(types.Transfer, call)

    def ship_transfer(
        self,
        transfer_id: Id,
        body: inputs.RequestShipment | None = None,
        *,
        idempotency_key: Id | None = None,
    ) -> types.Transfer:
        """Ships all units of a requested transfer, or `qty` and frees the rest."""
        call = write("POST", route("/transfers/{}/ship", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def get_transfer(self, transfer_id: Id) -> types.Transfer:
        """Returns a transfer or an expected delivery."""
        call = self._read(route("/transfers/{}", transfer_id))
        return self._send(types.Transfer, call)

    def transfers(
        self,
        *,
        store_id: Id | None = None,
        from_store_id: Id | None = None,
        to_store_id: Id | None = None,
        source: Literal["SUPPLIER", "STORE"] | None = None,
        item_id: Id | None = None,
        status: str | None = None,
        reference: Id | None = None,
        expected_before: str | datetime | None = None,
        with_reference: bool = False,
        contains: Id | None = None,
        order: Literal["oldest", "newest"] | None = None,
        since: str | datetime | None = None,
        until: str | datetime | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Transfer]:
        """Iterates over the matching transfers and expected deliveries, oldest first by default.

        `contains`, `order`, `since` and `until` also find archived ones. `store_id` matches either
        side. With the status `SHIPPED`, `expected_before` (RFC 3339) selects overdue deliveries.
        `with_reference` adds `reference` to each transfer that has one. Only the status `REQUESTED`
        lists requests.
        """
        return self._pages(
            types.Transfer,
            "/transfers",
            "transfers",
            {
                "storeId": store_id,
                "fromStoreId": from_store_id,
                "toStoreId": to_store_id,
                "source": source,
                "itemId": item_id,
                "status": status,
                "reference": reference,
                "expectedBefore": expected_before,
                "withReference": with_reference or None,
                "contains": contains,
                "order": order,
                "since": since,
                "until": until,
            },
            page_size,
            cursor,
        )

    def change_transfer(
        self, transfer_id: Id, body: inputs.TransferChange, *, idempotency_key: Id | None = None
    ) -> types.Transfer:
        """Changes when an open transfer or delivery is expected, or a delivery's `qty`.

        A null time makes it undated, so it cannot be pre-ordered.
        """
        call = write("PATCH", route("/transfers/{}", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def receive_transfer(
        self,
        transfer_id: Id,
        body: inputs.ReceiveTransfer | None = None,
        *,
        idempotency_key: Id | None = None,
    ) -> types.Transfer:
        """Records the arrival of all units in transit, or of `qty`, which may exceed them with
        `allowExcess`.
        """
        call = write("POST", route("/transfers/{}/receive", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def close_transfer(
        self, transfer_id: Id, body: inputs.Close, *, idempotency_key: Id | None = None
    ) -> types.Transfer:
        """Records the units still in transit as a shortfall."""
        call = write("POST", route("/transfers/{}/close", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def cancel_transfer(
        self, transfer_id: Id, body: inputs.Cancel | None = None, *, idempotency_key: Id | None = None
    ) -> types.Transfer:
        """Cancels a transfer of which nothing has been received."""
        call = write("POST", route("/transfers/{}/cancel", transfer_id), body, idempotency_key)
        return self._send(types.Transfer, call)

    def open_stocktake(
        self, body: inputs.NewStocktake, *, idempotency_key: Id | None = None
    ) -> types.Stocktake:
        """Opens a stocktake of a whole store, or of its `itemIds`, `prefix` or `category`."""
        call = write("POST", "/stocktakes", body, idempotency_key, {"stocktakeId": "ST"})
        return self._send(types.Stocktake, call)

    def stocktake_lines(
        self,
        stocktake_id: Id,
        *,
        filter: Literal["counted", "uncounted", "variance", "moved", "failed", "superseded"] | None = None,
        item_id: Id | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.StocktakeLine]:
        """Iterates over a stocktake's counted items by id, then over its uncounted rows."""
        return self._pages(
            types.StocktakeLine,
            route("/stocktakes/{}", stocktake_id),
            "lines",
            {"filter": filter, "itemId": item_id},
            page_size,
            cursor,
        )

    def stocktakes(
        self,
        *,
        store_id: Id | None = None,
        status: str | None = None,
        submitted: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Stocktake]:
        """Iterates over open and recently ended stocktakes."""
        return self._pages(
            types.Stocktake,
            "/stocktakes",
            "stocktakes",
            {"storeId": store_id, "status": status, "submitted": submitted or None},
            page_size,
            cursor,
        )

    def post_stocktake(
        self, stocktake_id: Id, body: types.StocktakePosting, *, idempotency_key: Id | None = None
    ) -> types.Stocktake:
        """Starts to book one count per item.

        A large stocktake is returned as `POSTING`: follow with `await_stocktake()`.
        """
        call = write("POST", route("/stocktakes/{}/post", stocktake_id), body, idempotency_key)
        return self._send(types.Stocktake, call)

    def report_counter(
        self, stocktake_id: Id, body: inputs.CounterReport, *, idempotency_key: Id | None = None
    ) -> types.Stocktake:
        """Says that a device or a person is counting, has finished, or submits the stocktake."""
        call = write("POST", route("/stocktakes/{}/counters", stocktake_id), body, idempotency_key)
        return self._send(types.Stocktake, call)

    def post_late_tallies(
        self, stocktake_id: Id, *, if_version: int | None = None, idempotency_key: Id | None = None
    ) -> types.Stocktake:
        """Starts to book the held items of a posted stocktake: follow with `await_stocktake()`."""
        call = write(
            "POST",
            route("/stocktakes/{}/post-late", stocktake_id),
            ({} if if_version is None else {"ifVersion": if_version}),
            idempotency_key,
        )
        return self._send(types.Stocktake, call)

    def cancel_stocktake(self, stocktake_id: Id, *, idempotency_key: Id | None = None) -> types.Stocktake:
        """Discards an open stocktake. No balance changes."""
        call = write("POST", route("/stocktakes/{}/cancel", stocktake_id), None, idempotency_key)
        return self._send(types.Stocktake, call)

    def put_store(
        self, store_id: Id, body: inputs.StoreChange, *, idempotency_key: Id | None = None
    ) -> types.StoreStatus:
        """Creates, names, pauses, closes or opens a store.

        An absent field stays unchanged, and null removes it.
        """
        call = write("PUT", route("/stores/{}", store_id), body, idempotency_key)
        return self._send(types.StoreStatus, call)

    def delete_store(
        self, store_id: Id, *, if_version: int | None = None, idempotency_key: Id | None = None
    ) -> types.StoreStatus:
        """Deletes a store's record. Its rows stay, and it is open."""
        call = write(
            "DELETE",
            with_query(route("/stores/{}", store_id), {"ifVersion": if_version}),
            None,
            idempotency_key,
        )
        return self._send(types.StoreStatus, call)

    def store_directory(
        self, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.StoreEntry]:
        """Iterates by id over all stores of the chain, even for a key that is limited to some."""
        return self._pages(types.StoreEntry, "/store-directory", "stores", {}, page_size, cursor)

    def store_orders(
        self, store_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.StoreOrder]:
        """Iterates over a store's open orders, oldest first.

        If it is closed, each has the `reason` why it is still there.
        """
        return self._pages(
            types.StoreOrder, route("/stores/{}/open-orders", store_id), "orders", {}, page_size, cursor
        )

    def heartbeat(self, store_id: Id, body: inputs.Heartbeat) -> types.StoreStatus:
        """Reports how far a store's events have been delivered.

        From then on it becomes silent unless it reports again.
        """
        call = Call(
            "POST", route("/stores/{}/heartbeat", store_id), encode(body), is_write=True, is_repeatable=True
        )
        return self._send(types.StoreStatus, call)

    def stop_monitoring(self, store_id: Id, *, idempotency_key: Id | None = None) -> types.StoreStatus:
        """Stops expecting heartbeats from a store, until it sends another one."""
        call = write("DELETE", route("/stores/{}/heartbeat", store_id), None, idempotency_key)
        return self._send(types.StoreStatus, call)

    def change_write_back(
        self, store_id: Id, body: types.WriteBackChange, *, idempotency_key: Id | None = None
    ) -> types.StoreStatus:
        """Pauses or resumes the write-back of a store's agent, which complies at its next heartbeat."""
        call = write("PUT", route("/stores/{}/write-back", store_id), body, idempotency_key)
        return self._send(types.StoreStatus, call)

    def store_status(self, store_id: Id) -> types.StoreStatus:
        """Returns a store's record, and what the cluster knows from its heartbeats.

        One that sends none is not monitored.
        """
        call = self._read(route("/stores/{}", store_id))
        return self._send(types.StoreStatus, call)

    def store_statuses(
        self, *, silent: bool = False, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.StoreStatus]:
        """Iterates by id over the caller's stores that send heartbeats, or over only the silent ones."""
        return self._pages(
            types.StoreStatus, "/heartbeats", "stores", {"silent": silent or None}, page_size, cursor
        )

    def create_enrolment(self, body: inputs.NewEnrolment) -> types.EnrolmentCode:
        """Returns a code that one device can redeem within 15 minutes.

        It replaces an unredeemed one of that name.
        """
        call = Call("POST", "/enrolments", encode(body), is_write=True)
        return self._send(types.EnrolmentCode, call)

    def redeem_enrolment(self, code: str, secret: str) -> types.EnrolledDevice:
        """Makes `secret` an API key with the enrolment's role and store.

        It needs no credentials. Get the secret from `new_device_secret()`, and store it first. The same
        pair can be sent again.
        """
        call = Call("POST", "/enrolments/redeem", encode({"code": code, "secret": secret}), is_write=True)
        return self._send(types.EnrolledDevice, call)

    def revoke_key(self, name: str, *, idempotency_key: Id | None = None) -> types.MadeApiKey:
        """Revokes an enrolment, an enrolled device or any other API key."""
        call = write("DELETE", route("/keys/{}", name), None, idempotency_key)
        return self._send(types.MadeApiKey, call)

    def rotate_key(
        self, name: str, body: types.KeyRotation, *, idempotency_key: Id | None = None
    ) -> types.KeySecrets:
        """Gives an API key a new secret, and its old ones an expiry.

        Generate and store the secret first, and send its SHA-256 as `secretHash`.
        """
        call = write("POST", route("/keys/{}/rotate", name), body, idempotency_key)
        return self._send(types.KeySecrets, call)

    def expire_secrets(
        self, name: str, body: types.SecretExpiry | None = None, *, idempotency_key: Id | None = None
    ) -> types.KeySecrets:
        """Ends an API key's old secrets now, or only the one with `number`. The newest stays valid."""
        call = write("POST", route("/keys/{}/expire", name), body, idempotency_key)
        return self._send(types.KeySecrets, call)

    def who_am_i(self) -> types.WhoAmI:
        """Returns the name, roles and stores of this client's API key."""
        call = Call("GET", "/whoami")
        return self._send(types.WhoAmI, call)

    def history(
        self, store_id: Id, item_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.Movement]:
        """Iterates over a row's movements, newest first."""
        return self._pages(
            types.Movement,
            route("/inventory/{}/items/{}/movements", store_id, item_id),
            "movements",
            {},
            page_size,
            cursor,
            "before",
        )

    def order_history(
        self, order_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.Record]:
        """Iterates over an order's events and movements, newest first."""
        return self._pages(
            types.Record,
            route("/orders/{}/movements", order_id),
            "movements",
            {},
            page_size,
            cursor,
            "before",
        )

    def reverse_movement(
        self, seq: int, body: types.NewReversal, *, idempotency_key: Id | None = None
    ) -> types.Row:
        """Says that the movement `seq` never happened, and reopens its order, transfer or block.

        The `seq` of a fulfillment or a return reverses all of its movements. Returns the row of the
        last one.
        """
        call = write("POST", route("/movements/{}/reverse", str(seq)), body, idempotency_key)
        return self._send(types.Row, call)

    def record_agreement(self, run_id: Id, body: inputs.BookEntries) -> types.AgreementResult:
        """Records the book entries that agree with the records, without a movement.

        Send the others as counts.
        """
        call = Call(
            "POST", route("/runs/{}/agreements", run_id), encode(body), is_write=True, is_repeatable=True
        )
        return self._send(types.AgreementResult, call)

    def withdraw_agreement(self, run_id: Id, body: inputs.AgreementWithdrawal) -> types.AgreementResult:
        """Withdraws book entries that have agreed, unless their rows have been counted since."""
        call = Call(
            "POST",
            route("/runs/{}/agreements/withdraw", run_id),
            encode(body),
            is_write=True,
            is_repeatable=True,
        )
        return self._send(types.AgreementResult, call)

    def agreements(
        self, *, run_id: Id | None = None, store_id: Id | None = None, item_id: Id | None = None
    ) -> types.AgreementList:
        """Returns the agreements of a run or a store."""
        call = self._read("/agreements", {"runId": run_id, "storeId": store_id, "itemId": item_id})
        return self._send(types.AgreementList, call)

    def agreed_rows(
        self, run_id: Id, *, store_id: str, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.AgreedRow]:
        """Iterates over a store's rows that have agreed with a run."""
        return self._pages(
            types.AgreedRow,
            route("/runs/{}/agreements", run_id),
            "rows",
            {"storeId": store_id},
            page_size,
            cursor,
        )

    def run_changes(
        self, run_id: Id, *, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.RunChange]:
        """Iterates over what a run has changed besides stock: the settings of rows, and catalog entries."""
        return self._pages(
            types.RunChange, route("/runs/{}/changes", run_id), "changes", {}, page_size, cursor
        )

    def get_run(self, run_id: Id) -> types.Run:
        """Returns the first and the last `seq` of an import or a posted stocktake."""
        call = self._read(route("/runs/{}", run_id))
        return self._send(types.Run, call)

    def report(
        self,
        *,
        store_id: Id | None = None,
        first_day: str | date | None = None,
        last_day: str | date | None = None,
        time_zone: str | None = None,
    ) -> types.Report:
        """Reports promises, counts and losses by store and day.

        Repeat the call until the report is `complete`.
        """
        call = self._read(
            "/report", {"storeId": store_id, "from": first_day, "to": last_day, "timeZone": time_zone}
        )
        return self._send(types.Report, call)

    def stock_value(
        self,
        *,
        store_id: Id | None = None,
        at: str | None = None,
        time_zone: str | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.StoreValue]:
        """Iterates by id over the caller's stores, with the value of their stock by category.

        `at` is a past time in RFC 3339, or a date for the end of that day.
        """
        return self._pages(
            types.StoreValue,
            "/report/stock-value",
            "stores",
            {"storeId": store_id, "at": at, "timeZone": time_zone},
            page_size,
            cursor,
        )

    def period_report(
        self,
        *,
        store_id: Id | None = None,
        first_day: str | date | None = None,
        last_day: str | date | None = None,
        time_zone: str | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.StorePeriod]:
        """Iterates by id over the caller's stores, with their opening values, movements, revaluation and
        closing values in a period.

        State both days, or midnight can move the period between two pages.
        """
        return self._pages(
            types.StorePeriod,
            "/report/period",
            "stores",
            {"storeId": store_id, "from": first_day, "to": last_day, "timeZone": time_zone},
            page_size,
            cursor,
        )

    def count_list(
        self, store_id: Id, *, limit: int | None = None, rank_by: Literal["UNITS", "VALUE"] | None = None
    ) -> types.CountList:
        """Returns the rows that a store should count first, each with its reasons.

        Repeat the call until the list is `complete`.
        """
        call = self._read(route("/stores/{}/count-list", store_id), {"limit": limit, "rankBy": rank_by})
        return self._send(types.CountList, call)

    def item_report(
        self,
        *,
        store_id: Id,
        first_day: str | date | None = None,
        last_day: str | date | None = None,
        time_zone: str | None = None,
        category: Id | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.ItemMovements]:
        """Iterates over a store's items, with their opening balances, movements and closing balances in a
        period.

        State both days, or midnight can move the period between two pages.
        """
        return self._pages(
            types.ItemMovements,
            "/report/items",
            "items",
            {
                "storeId": store_id,
                "from": first_day,
                "to": last_day,
                "timeZone": time_zone,
                "category": category,
            },
            page_size,
            cursor,
        )

    def time_zone(self) -> types.ChainTimeZone:
        """Returns the chain's time zone, which is null until it is set. Dates are then in UTC."""
        call = self._read("/time-zone")
        return self._send(types.ChainTimeZone, call)

    def set_time_zone(
        self, body: inputs.NewTimeZone, *, idempotency_key: Id | None = None
    ) -> types.ChainTimeZone:
        """Sets the chain's time zone, by its IANA name. Closed periods keep theirs."""
        call = write("PUT", "/time-zone", body, idempotency_key)
        return self._send(types.ChainTimeZone, call)

    def periods(self) -> types.PeriodList:
        """Returns the closed periods, oldest first, with the progress of one that is being closed or
        reopened.
        """
        call = self._read("/periods")
        return self._send(types.PeriodList, call)

    def close_period(self, body: types.PeriodClose, *, idempotency_key: Id | None = None) -> types.PeriodList:
        """Starts to close the days since the last close, for the whole chain.

        Call `periods()` until the last one is `CLOSED`.
        """
        call = write("POST", "/periods/close", body, idempotency_key)
        return self._send(types.PeriodList, call)

    def reopen_period(
        self, body: types.PeriodReopening, *, idempotency_key: Id | None = None
    ) -> types.PeriodList:
        """Starts to reopen the last period, which `through` names.

        It is `REOPENING` until it leaves the list of `periods()`.
        """
        call = write("POST", "/periods/reopen", body, idempotency_key)
        return self._send(types.PeriodList, call)

    def add_subscription(
        self, body: inputs.NewSubscription, *, idempotency_key: Id | None = None
    ) -> types.SubscriptionRef:
        """Subscribes a URL to a store's movements or to order events, or rotates the secret of
        `subscriptionId`.
        """
        call = write("POST", "/subscriptions", body, idempotency_key, {"subscriptionId": "W"})
        return self._send(types.SubscriptionRef, call)

    def get_subscription(self, subscription_id: Id, *, with_secrets: bool = False) -> types.Subscription:
        """Returns a subscription. `with_secrets` includes its signing secrets."""
        call = self._read(
            route("/subscriptions/{}", subscription_id), {"secrets": 1 if with_secrets else None}
        )
        return self._send(types.Subscription, call)

    def subscriptions(
        self,
        *,
        store_id: Id | None = None,
        with_secrets: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Subscription]:
        """Iterates over the subscriptions of one store, or of all."""
        return self._pages(
            types.Subscription,
            "/subscriptions",
            "subscriptions",
            {"storeId": store_id, "secrets": 1 if with_secrets else None},
            page_size,
            cursor,
        )

    def remove_subscription(
        self, subscription_id: Id, *, idempotency_key: Id | None = None
    ) -> types.SubscriptionRef:
        """Removes a subscription and its secrets."""
        call = write("DELETE", route("/subscriptions/{}", subscription_id), None, idempotency_key)
        return self._send(types.SubscriptionRef, call)

    def keep_dead_letter(
        self, body: inputs.NewDeadLetter, *, idempotency_key: Id | None = None
    ) -> types.DeadLetterRef:
        """Stores a message that could not be delivered or applied."""
        call = write("POST", "/dead-letters", body, idempotency_key, {"deadLetterId": "D"})
        return self._send(types.DeadLetterRef, call)

    def get_dead_letter(self, dead_letter_id: Id) -> types.DeadLetter:
        """Returns a dead letter with its original message."""
        call = self._read(route("/dead-letters/{}", dead_letter_id))
        return self._send(types.DeadLetter, call)

    def dead_letters(
        self,
        *,
        store_id: Id | None = None,
        status: str | None = None,
        cursor: str | int | None = None,
        page_size: int = 20,
    ) -> Pages[types.DeadLetter]:
        """Iterates over the matching dead letters, oldest first."""
        return self._pages(
            types.DeadLetter,
            "/dead-letters",
            "deadLetters",
            {"storeId": store_id, "status": status},
            page_size,
            cursor,
        )

    def dead_letter_groups(
        self,
        *,
        store_id: Id | None = None,
        cause: str | None = None,
        item_id: Id | None = None,
        code: Id | None = None,
        letters: int | None = None,
        limit: int | None = None,
    ) -> types.DeadLetterGroups:
        """Counts dead letters by cause and item, largest group first."""
        call = self._read(
            "/dead-letter-groups",
            {
                "storeId": store_id,
                "cause": cause,
                "itemId": item_id,
                "code": code,
                "letters": letters,
                "limit": limit,
            },
        )
        return self._send(types.DeadLetterGroups, call)

    def requeue_dead_letter(
        self, dead_letter_id: Id, *, idempotency_key: Id | None = None
    ) -> types.DeadLetterRef:
        """Marks a dead letter for replay by the sync service."""
        call = write("POST", route("/dead-letters/{}/requeue", dead_letter_id), None, idempotency_key)
        return self._send(types.DeadLetterRef, call)

    def remove_dead_letter(
        self, dead_letter_id: Id, *, idempotency_key: Id | None = None
    ) -> types.DeadLetterRef:
        """Discards a dead letter."""
        call = write("DELETE", route("/dead-letters/{}", dead_letter_id), None, idempotency_key)
        return self._send(types.DeadLetterRef, call)
