"""Oversold rows, a store's catalog and overdue deliveries, against the real cluster."""

import uuid
from datetime import UTC, datetime
from typing import Any


def test_oversold_rows_are_listed_across_stores(connect: Any) -> None:
    client, stores = connect(), [uuid.uuid4().hex for _ in range(3)]
    for extra, store in enumerate(stores):
        client.create_sku({"storeId": store, "itemId": "A", "available": 10})
        client.sale(store, "A", {"qty": 10 + extra})
    assert [it["onHand"] for it in client.oversold_rows(page_size=1) if it["storeId"] in stores] == [-1, -2]


def test_a_stores_catalog_has_only_the_items_that_it_has_rows_for(connect: Any) -> None:
    client, store = connect(), uuid.uuid4().hex
    *stocked, _ = (client.put_catalog_item(uuid.uuid4().hex, {"name": "Mug"}) for _ in range(3))
    for item in stocked:
        client.create_sku({"storeId": store, "itemId": item["itemId"], "available": 1})
    assert list(client.catalog(store_id=store, page_size=1)) == stocked


def test_overdue_deliveries_are_listed_with_their_references(connect: Any, store: str) -> None:
    client, delivery = connect(), {"toStoreId": store, "itemId": "A", "qty": 1}
    for year in (2020, 2999):
        client.transfer({**delivery, "reference": f"PO-{year}", "expectedAt": f"{year}-01-01T00:00:00Z"})
    now = datetime.now(UTC).isoformat()
    overdue = client.transfers(to_store_id=store, status="SHIPPED", expected_before=now, with_reference=True)
    assert [it["reference"] for it in overdue] == ["PO-2020"]


def test_a_rerouted_order_is_reported_as_moved(connect: Any, store: str) -> None:
    client, other = connect(), uuid.uuid4().hex
    client.create_sku({"storeId": other, "itemId": "A", "available": 1})
    client.set_group(store, [store, other])
    lines = [{"groupId": store, "itemId": "A", "qty": 1}]
    order = client.place_order({"lines": lines, "rerouteGroupId": store})
    client.commit_order(order["orderId"])
    client.count(store, "A", {"counted": 0})
    assert client.reroute_order(order["orderId"])["lines"][0]["storeId"] == other
    reports = (client.report(store_id=store) for _ in range(100))
    assert next(it for it in reports if it["complete"])["total"]["moved"] == 1
