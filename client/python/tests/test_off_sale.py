"""Store records, stop-sales, lots, transfer requests and costs, against the real cluster."""

import uuid
from datetime import UTC, date, datetime, timedelta
from typing import Any

import pytest

import holdfast


def test_a_record_keeps_absent_fields_and_a_closed_store_lists_its_orders(connect: Any, store: str) -> None:
    client, basket = connect(), {"lines": [{"storeId": store, "itemId": "A", "qty": 2}]}
    order_id = client.place_order(basket)["orderId"]
    paused = client.put_store(store, {"name": "Leeds", "pausedUntil": datetime.now(UTC) + timedelta(days=3)})
    assert paused["tradingState"] == "PAUSED"
    assert client.put_store(store, {"tradingState": "CLOSED"})["name"] == "Leeds"
    client.put_store(store, {"name": None})
    assert {"storeId": store, "tradingState": "CLOSED"} in list(client.store_directory())

    with pytest.raises(holdfast.InsufficientStockError) as caught:
        client.hold(basket)
    assert caught.value.problem["cause"] == "STORE_CLOSED"
    assert [(it["orderId"], it["reason"]) for it in client.store_orders(store)] == [
        (order_id, "NOT_REROUTABLE")
    ]
    assert "tradingState" not in client.delete_store(store)


def test_a_stop_sale_lists_open_and_shipped_orders(connect: Any, store: str) -> None:
    client, item = connect(), uuid.uuid4().hex
    client.create_sku({"storeId": store, "itemId": item, "available": 5})
    basket = {"lines": [{"storeId": store, "itemId": item, "qty": 1}]}
    shipped, *waiting = (client.place_order(basket)["orderId"] for _ in range(3))
    client.pay_order(shipped, {"paymentId": "p1", "outcome": "SUCCEEDED"})
    client.fulfil_order(shipped, {"fulfillmentId": "f1"})
    assert client.stop_sale(item, {"reason": "recall"})["stopSale"]["reason"] == "recall"

    assert item in client.off_sale()["itemIds"]
    assert item in [it["itemId"] for it in client.catalog(stopped=True)]
    assert [it["orderId"] for it in client.item_orders(item, page_size=1)] == waiting
    since = datetime.now(UTC) - timedelta(days=1)
    assert [it["orderId"] for it in client.item_orders(item, stage="SHIPPED", since=since)] == [shipped]
    assert "stopSale" not in client.resume_sale(item)


def test_a_recall_blocks_one_lot_and_its_label_says_so(connect: Any, store: str) -> None:
    client, item, last_day = connect(), uuid.uuid4().hex, date(2099, 1, 31)
    client.create_sku({"storeId": store, "itemId": item, "available": 0})
    client.put_catalog_item(item, {"codes": [{"code": "5012345678900"}]})
    client.receive(store, item, {"qty": 4, "lot": "A/1", "expiresOn": last_day})
    client.receive(store, item, {"qty": 6, "lot": "B", "expiresOn": "2099-02-28"})
    [early] = client.lots(item_id=item, expires_by=last_day)
    assert (early["lot"], early["likelyQty"]) == ("A/1", 4)
    assert len(client.store_lots(store)["lots"]) == 2

    client.stop_lot_sale(item, "A/1", {"reason": "recall"})
    assert client.lot_trace(item, "A/1")["stores"][0]["blockedQty"] == 4
    assert client.date_list(store)["tasks"][0]["cause"] == "RECALLED"
    assert client.item_with_code("010501234567890010A/1").label["status"] == "RECALLED"
    assert client.resume_lot_sale(item, "A/1")["lots"] == []
    # The other client's run needs the barcode.
    client.put_catalog_item(item, {"codes": []})


def test_an_item_keeps_its_cost_and_is_reported_at_it(connect: Any, store: str) -> None:
    client, item, category = connect(), uuid.uuid4().hex, uuid.uuid4().hex
    cost, attributes = {"amountMinor": 250, "currency": "EUR"}, {"size": "M", "fit": "a=b&c"}
    client.put_catalog_item(
        item, {"category": category, "supplier": "Acme", "attributes": attributes, "cost": cost}
    )
    entry = client.put_catalog_item(item, {"supplier": None})
    assert (entry.get("supplier"), entry["cost"]) == (None, cost)
    assert list(client.catalog(category=category, attributes=attributes)) == [entry]
    assert list(client.catalog(category=category, attributes={"size": "L"})) == []
    assert list(client.catalog(category=category, supplier="Acme")) == []
    assert {"name": category, "items": 1} in client.categories()["categories"]

    client.create_sku({"storeId": store, "itemId": item, "available": 10})
    client.adjust(store, item, {"delta": -2, "reason": "faulty", "toSupplier": True})
    [line] = client.item_report(store_id=store, category=category, page_size=1)
    assert (line["toSupplier"], line["lost"], line["closing"]) == (2, 0, 8)
    [value] = client.stock_value(store_id=store)
    assert value["value"] == [{"amountMinor": 2000, "currency": "EUR"}]
    [period] = client.period_report(store_id=store)
    assert [(it["toSupplier"], it["closing"]) for it in period["values"]] == [(500, 2000)]
