"""Dated commands, conditions, blocked goods, reversals and refund keys, against the real cluster."""

import os
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

import holdfast
from holdfast.sync_service_types import StoreEvent


def lines(store: str, qty: int) -> list[Any]:
    return [{"storeId": store, "itemId": "A", "qty": qty}]


def minutes_ago(minutes: int) -> str:
    return (datetime.now(UTC) - timedelta(minutes=minutes)).isoformat()


def paid_order(client: Any, store: str, qty: int) -> str:
    order_id: str = client.place_order({"lines": lines(store, qty)})["orderId"]
    client.pay_order(order_id, {"paymentId": "p1", "outcome": "SUCCEEDED"})
    return order_id


@pytest.fixture
def other_store(admin: holdfast.Client, store: str) -> str:
    return admin.create_sku({"storeId": f"{store}-2", "itemId": "A", "available": 10})["storeId"]


def test_a_later_count_absorbs_every_dated_command(connect: Any, store: str, other_store: str) -> None:
    client = connect()
    order_id = paid_order(client, store, 1)
    hold_id = client.reserve(store, "A", {"qty": 2})["holdId"]
    block_id = client.block({"reason": "wet", "lines": lines(store, 1)})["holdId"]
    delivery = {"toStoreId": store, "itemId": "A", "qty": 12, "supplier": "Acme"}
    delivery_id = client.transfer(delivery)["transferId"]
    client.count(store, "A", {"counted": 7})

    late = {"occurredAt": minutes_ago(5)}
    shipment = {"fromStoreId": store, "toStoreId": other_store, "itemId": "A", "qty": 1, **late}
    reports: list[Callable[[], object]] = [
        lambda: client.confirm_line(store, "A", {"holdId": hold_id, "qty": 1, **late}),
        lambda: client.confirm(hold_id, late),
        lambda: client.fulfil_order(order_id, {"fulfillmentId": "f1", **late}),
        lambda: client.return_order(order_id, {"returnId": "r1", "lines": lines(store, 1), **late}),
        lambda: client.write_off(block_id, late),
        lambda: client.receive_transfer(delivery_id, late),
        lambda: client.adjust(store, "A", {"delta": -1, "reason": "broken", **late}),
        lambda: client.transfer(shipment),
        lambda: client.cancel_transfer(client.transfer(shipment)["transferId"], late),
    ]
    for number, report in enumerate(reports):
        report()
        assert client.row(store, "A")["onHand"] == 7, number
    assert next(iter(client.history(store, "A")))["alreadyCounted"]


def test_a_failed_condition_reports_the_current_state(connect: Any, store: str, other_store: str) -> None:
    client = connect()
    order_id = paid_order(client, store, 2)
    seen = {"ifHoldId": client.get_order(order_id)["holdId"]}
    moved = client.replace_order_lines(order_id, {"lines": lines(other_store, 2), **seen})
    with pytest.raises(holdfast.RecordChangedError) as caught:
        client.fulfil_order(order_id, {"fulfillmentId": "f1", **seen})
    assert (caught.value.hold_id, caught.value.open_qty) == (moved["holdId"], None)

    block_id = client.block({"reason": "wet", "lines": lines(store, 2)})["holdId"]
    delivery = {"toStoreId": store, "itemId": "A", "qty": 2, "supplier": "Acme"}
    delivery_id = client.transfer(delivery)["transferId"]
    for method, record_id in [
        (client.cancel_order, order_id),
        (client.release_block, block_id),
        (client.write_off, block_id),
        (client.receive_transfer, delivery_id),
    ]:
        with pytest.raises(holdfast.RecordChangedError) as caught:
            method(record_id, {"ifOpenQty": 3})
        assert (caught.value.hold_id, caught.value.open_qty) == (None, 2)


def test_blocked_units_need_force_and_travel_blocked(connect: Any, store: str, other_store: str) -> None:
    client = connect()
    order_id = paid_order(client, store, 2)
    block_id = client.block({"reason": "recall", "lines": lines(store, 10)})["holdId"]
    with pytest.raises(holdfast.StockBlockedError) as caught:
        client.fulfil_order(order_id, {"fulfillmentId": "f1"})
    assert caught.value.lines[0]["available"] == 0
    assert client.fulfil_order(order_id, {"fulfillmentId": "f1", "force": True})["status"] == "FULFILLED"
    with pytest.raises(holdfast.ConflictError, match="below_zero"):
        client.write_off(block_id)

    sent = client.transfer(
        {"fromStoreId": store, "toStoreId": other_store, "itemId": "A", "qty": 3, "fromBlockId": block_id}
    )
    arrived = client.receive_transfer(sent["transferId"])
    assert arrived["fromBlockId"] == block_id
    assert client.get_hold(arrived["blockId"])["lines"][0]["reserved"] == 3


def test_a_movement_is_reversed_once(connect: Any, store: str) -> None:
    client, mistake = connect(), {"reason": "rung twice"}
    seq = client.sale(store, "A", {"qty": 3})["lastSeq"]
    assert [client.reverse_movement(seq, mistake)["onHand"] for _ in range(2)] == [10, 10]
    with pytest.raises(holdfast.ConflictError, match="already_reversed"):
        client.reverse_movement(seq, {"reason": "other"})
    reversal = next(iter(client.history(store, "A")))
    assert (reversal["qty"], reversal["reversesSeq"], reversal["reversedKind"]) == (3, seq, "SOLD")
    with pytest.raises(holdfast.ConflictError, match="not_reversible"):
        client.reverse_movement(reversal["seq"], mistake)


def test_a_whole_order_can_be_cancelled_twice(connect: Any, store: str) -> None:
    client = connect()
    order_id = paid_order(client, store, 1)
    assert client.cancel_order(order_id) == client.cancel_order(order_id)
    with pytest.raises(holdfast.ConflictError, match="order_conflict"):
        client.cancel_order(order_id, {"refundId": "R1"})


def test_equal_refund_ids_get_different_keys(connect: Any, store: str) -> None:
    client = connect()
    orders = [client.cancel_order(paid_order(client, store, 1), {"refundId": "R1"}) for _ in range(2)]
    assert len({order["refunds"][0]["idempotencyKey"] for order in orders}) == 2


def test_store_events_hand_over_an_order_and_void_a_sale(connect: Any, store: str) -> None:
    client = connect()
    order_id = paid_order(client, store, 2)
    events: list[StoreEvent] = [
        {
            "eventId": "1",
            "occurredAt": minutes_ago(3),
            "type": "FULFILLMENT",
            "orderId": order_id,
            "lines": [{"itemId": "A", "qty": 2}],
        },
        {"eventId": "2", "occurredAt": minutes_ago(2), "type": "SALE", "itemId": "A", "qty": 1},
        {"eventId": "3", "occurredAt": minutes_ago(1), "type": "VOID", "voidsEventId": "2"},
    ]
    sync = connect(endpoints=os.environ["HOLDFAST_SYNC"])
    response = sync.request("POST", f"/stores/{store}/events", events, idempotent=True)
    assert [result["status"] for result in response["results"]] == ["APPLIED"] * 3
    assert (client.get_order(order_id)["status"], client.row(store, "A")["onHand"]) == ("FULFILLED", 8)
