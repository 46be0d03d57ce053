"""Pre-orders, cash on delivery, deposits, edits and picks, against the real cluster."""

import os
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from itertools import takewhile
from typing import Any

import pytest
from fakes import DROP, Request
from test_goods import lines

import holdfast


def in_days(days: int) -> str:
    return (datetime.now(UTC) + timedelta(days=days)).isoformat()


def payment(payment_id: str, amount_minor: int) -> holdfast.types.PayOrder:
    return {"paymentId": payment_id, "outcome": "SUCCEEDED", "amountMinor": amount_minor, "currency": "gbp"}


def deferred_order(client: Any, store: str, qty: int, **fields: Any) -> str:
    body = {"lines": lines(store, qty), **fields}
    return str(client.place_order(body)["orderId"])


def delivery(client: Any, store: str) -> str:
    body = {"toStoreId": store, "itemId": "A", "qty": 5, "supplier": "Acme", "expectedAt": in_days(3)}
    return str(client.transfer(body)["transferId"])


def ids_of(client: Any, **filters: str) -> list[str]:
    return [order["orderId"] for order in client.orders(**filters)]


def test_a_preorder_follows_its_delivery(connect: Any, store: str) -> None:
    client = connect()
    transfer_id = delivery(client, store)
    query = {"storeIds": [store], "itemIds": ["A"], "acceptUntil": in_days(7)}
    assert client.availability(query)["items"][0]["total"] == 15
    with pytest.raises(holdfast.InsufficientStockError):
        client.reserve(store, "A", {"qty": 12, "acceptUntil": in_days(1)})
    order_id = deferred_order(client, store, 12, acceptUntil=in_days(7))
    client.commit_order(order_id)
    assert client.row(store, "A")["preordered"] == 2

    changed = client.change_transfer(transfer_id, {"expectedAt": in_days(5)})
    [line] = client.get_order(order_id)["lines"]
    assert (line["backordered"], line["expectedAt"]) == (2, changed["expectedAt"])
    assert ids_of(client, store_id=store, status="READY_TO_PICK") == []
    client.change_transfer(transfer_id, {"expectedAt": None})
    assert [it["orderId"] for it in client.orders_at_risk(store, "A")] == [order_id]

    with pytest.raises(holdfast.ConflictError, match="over_receipt"):
        client.receive_transfer(transfer_id, {"qty": 7})
    assert client.receive_transfer(transfer_id, {"qty": 7, "allowExcess": True})["excess"] == 2
    assert ids_of(client, store_id=store, status="READY_TO_PICK") == [order_id]


@pytest.mark.parametrize("service", ["HOLDFAST_NODE", "HOLDFAST_ORDER"])
def test_an_order_is_committed_picked_fulfilled_and_then_paid(connect: Any, store: str, service: str) -> None:
    client, owner, metadata = connect(endpoints=os.environ[service]), f"auth0|{store}", {"via": "téléphone"}
    order_id = deferred_order(client, store, 2, owner=owner, metadata=metadata)
    with pytest.raises(holdfast.RecordChangedError):
        client.commit_order(order_id, {"ifHoldId": holdfast.new_hold_id()})
    committed = client.commit_order(order_id)
    assert (committed["status"], committed["metadata"]) == ("COMMITTED", metadata)
    assert ids_of(client, owner=owner, status="COMMITTED", created_before=in_days(1)) == [order_id]
    assert ids_of(client, owner=owner, created_before=in_days(-1)) == []

    assert client.pick_order(order_id, {"lines": lines(store, 1)})["lines"][0]["picked"] == 1
    assert "picked" not in client.pick_order(order_id, {"lines": lines(store, 0)})["lines"][0]
    assert client.pick_order(order_id)["ready"][0]["storeId"] == store
    assert ids_of(client, store_id=store, status="READY", ready_before=in_days(1)) == [order_id]
    assert ids_of(client, store_id=store, ready_before=in_days(-1)) == []
    client.fulfil_order(order_id, {"fulfillmentId": "f1"})
    assert client.pay_order(order_id, payment("cash", 2000))["payments"][0]["status"] == "ACCEPTED"


def test_a_gift_card_and_a_card_both_pay_and_a_chargeback_owes_nothing(connect: Any, store: str) -> None:
    client = connect()
    order_id = deferred_order(client, store, 3)
    assert client.pay_order(order_id, {**payment("gift", 500), "partial": True})["status"] == "PLACED"
    payments = client.pay_order(order_id, payment("card", 1500))["payments"]
    assert [(it["status"], it.get("partial")) for it in payments] == [("ACCEPTED", True), ("ACCEPTED", None)]
    for _ in range(2):
        order = client.cancel_order(order_id, {"lines": lines(store, 1), "refund": False})
    assert (len(order["cancellations"]), order["lines"][0]["reserved"]) == (2, 1)
    cancelled = client.cancel_order(order_id, {"refund": False})
    assert (cancelled["status"], cancelled["refundDue"]) == ("CANCELLED", False)


def test_an_edit_substitutes_an_item_once_and_only_with_an_edit_id(connect: Any, store: str) -> None:
    client = connect()
    client.create_sku({"storeId": store, "itemId": "B", "available": 1})
    order_id = deferred_order(client, store, 2)
    client.pay_order(order_id, payment("card", 2000))
    substitute = [{"storeId": store, "itemId": "B", "qty": 2, "force": True}]
    with pytest.raises(holdfast.ConflictError, match="totals_changed"):
        client.replace_order_lines(order_id, {"lines": substitute})

    edit = {"editId": "e1", "lines": substitute, "amountMinor": 300, "currency": "GBP"}
    edited = client.replace_order_lines(order_id, edit)
    assert (edited["edits"][0]["removed"], edited["refunds"][0]["amountMinor"]) == (lines(store, 2), 300)
    assert client.replace_order_lines(order_id, edit) == edited
    assert client.row(store, "B")["oversold"]
    with pytest.raises(holdfast.ConflictError, match="edit_exists"):
        client.replace_order_lines(order_id, {**edit, "amountMinor": 1})


def test_an_emptied_cart_stays_open_and_signals_can_follow_the_shelf(connect: Any, store: str) -> None:
    client = connect()
    hold_id = client.hold({"lines": lines(store, 4)})["holdId"]
    assert client.replace_hold_lines(hold_id, {"lines": []})["status"] == "HELD"
    row = client.set_policy(store, "A", {"backorderLimit": 50, "lowStockAt": 10, "signalBasis": "SHELF"})
    assert (row["reserved"], row["signalBasis"]) == (0, "SHELF")
    assert len(list(client.rows_of_store(store, low_stock=True))) == 1


def test_a_batch_commits_picks_and_redates(connect: Any, store: str) -> None:
    client = connect()
    order_id = deferred_order(client, store, 1)
    commands: list[holdfast.types.BatchCommand] = [
        {"op": "commitOrder", "orderId": order_id},
        {"op": "pickOrder", "orderId": order_id},
        {"op": "changeTransfer", "transferId": delivery(client, store), "expectedAt": None},
    ]
    committed, picked, changed = (outcome["body"] for outcome in client.batch(commands, atomic=True))
    assert (committed["status"], picked["lines"][0]["picked"]) == ("COMMITTED", 1)
    assert changed.get("expectedAt") is None


def test_a_retried_pick_or_change_of_date_does_not_undo_a_later_one(
    connect: Any, serve: Any, forward: Any, admin: holdfast.Client, store: str
) -> None:
    def overtaken_by(later_write: Callable[[], object]) -> Any:
        def lose_response(request: Request) -> str:
            assert forward(request).status == 200
            later_write()
            return DROP

        return connect(serve(lose_response, forward).address)

    order_id, transfer_id = deferred_order(admin, store, 2), delivery(admin, store)
    admin.commit_order(order_id)
    overtaken_by(lambda: admin.pick_order(order_id)).pick_order(order_id, {"lines": lines(store, 1)})
    assert admin.get_order(order_id)["lines"][0]["picked"] == 2

    later = "2099-01-02T03:04:05.678Z"
    client = overtaken_by(lambda: admin.change_transfer(transfer_id, {"expectedAt": later}))
    client.change_transfer(transfer_id, {"expectedAt": in_days(1)})
    assert admin.get_transfer(transfer_id)["expectedAt"] == later


def test_a_stores_feed_has_its_order_events_that_kinds_names(connect: Any, store: str) -> None:
    client = connect()
    other = client.create_sku({"storeId": f"{store}-2", "itemId": "A", "available": 1})
    client.commit_order(deferred_order(client, other["storeId"], 1))
    order_id = deferred_order(client, store, 1)
    client.pay_order(order_id, {**payment("gift", 500), "partial": True})
    client.commit_order(order_id)
    client.replace_order_lines(order_id, {"editId": "e1", "lines": lines(store, 2)})
    client.pick_order(order_id)
    client.pay_order(order_id, payment("card", 1500))
    last_seq = client.sale(store, "A", {"qty": 1})["lastSeq"]

    kinds = [f"ORDER_{it}" for it in ("PARTLY_PAID", "COMMITTED", "EDITED", "PICKED", "READY", "PAID")]
    with client.subscribe(other["lastSeq"], stores=store, kinds=[*kinds, "SOLD"]) as feed:
        records = takewhile(lambda it: it["seq"] < last_seq, (it.record for it in feed if it.record))
        seen = [(it["kind"], it["orderId"], it["storeIds"]) for it in records]
    assert seen == [(kind, order_id, [store]) for kind in kinds]


def test_if_version_refuses_a_stale_write(connect: Any, store: str) -> None:
    client = connect()
    order = client.place_order({"lines": lines(store, 1), "ttlSeconds": 60})
    extended = client.extend_order(order["orderId"], 600, if_version=order["version"])
    with pytest.raises(holdfast.VersionConflictError) as caught:
        client.extend_order(order["orderId"], 900, if_version=order["version"])
    assert caught.value.current_version == extended["version"]


def test_a_chargeback_withdraws_a_requested_refund(connect: Any, store: str) -> None:
    client = connect()
    order_id = deferred_order(client, store, 1)
    assert client.pay_order(order_id, payment(order_id, 500))["withdrawnRefunds"] == []
    client.request_refund(order_id, {"refundId": "dent", "amountMinor": 100, "currency": "gbp"})
    order = client.record_chargeback(order_id, {"paymentId": order_id})
    assert (order["refunds"], order["withdrawnRefunds"][0]["amountMinor"]) == ([], 100)
