"""Every typed method against the real cluster."""

import os
from typing import Any

import pytest
from fakes import Reply, eventually

import holdfast


def lines(store: str, qty: int) -> list[Any]:
    return [{"storeId": store, "itemId": "A", "qty": qty}]


def test_ids_stay_text_in_paths_and_queries(connect: Any, store: str) -> None:
    client, odd_store = connect(), f"{store}/Köln +1"
    items = ["TEE/RED/M", "../A", "...", "MILK3%", "%2F", "a+b&c?d#e\\f", "{0}", "茶 🍵"]
    client.batch({"op": "createSku", "storeId": odd_store, "itemId": it, "available": 1} for it in items)
    for item in items:
        assert client.row(odd_store, item)["itemId"] == item
        assert [it["itemId"] for it in client.movements(store_id=odd_store, item_id=item)] == [item]
    assert [row["itemId"] for row in client.rows_of_store(odd_store, page_size=3)] == items


def test_rows_and_facts(connect: Any, store: str) -> None:
    client = connect()
    created = client.row(store, "A")
    assert client.sale(store, "A", {"qty": 1})["onHand"] == 9
    assert client.receive(store, "A", {"qty": 3})["onHand"] == 12
    assert client.count(store, "A", {"counted": 4})["onHand"] == 4
    with pytest.raises(holdfast.VersionConflictError) as caught:
        client.adjust(store, "A", {"delta": -1, "reason": "broken", "expectedVersion": 1})
    assert caught.value.current_version == 4
    assert client.row_at(store, "A", created["lastSeq"])["onHand"] == 10
    assert [it["kind"] for it in client.history(store, "A", page_size=3)][2:] == ["SOLD", "CREATED"]
    assert len(list(client.movements(after=created["lastSeq"], store_id=store, page_size=2))) == 3
    client.set_policy(store, "A", {"lowStockAt": 5})
    assert len(list(client.rows_of_store(store, low_stock=True))) == 1
    assert "lowStockAt" not in client.set_policy(store, "A", {"lowStockAt": None})

    client.create_sku({"storeId": store, "itemId": store, "available": 0})
    assert [row["storeId"] for row in client.rows_of_item(store)] == [store]
    assert client.retire(store, store)["retired"]
    assert not client.reactivate(store, store)["retired"]
    client.remove_sku(store, store)
    with pytest.raises(holdfast.NotFoundError, match="unknown_item"):
        client.row(store, store)
    assert "admin" in client.who_am_i()["roles"]


def test_groups_holds_and_blocks(connect: Any, store: str) -> None:
    client = connect()
    assert client.set_group(store, [store]) == client.group(store)
    assert store in [group["groupId"] for group in client.groups(page_size=1)]
    assert client.availability({"itemIds": ["A"], "groupId": store})["items"][0]["total"] == 10
    hold_id = client.hold({"lines": [{"groupId": store, "itemId": "A", "qty": 1}], "ttlSeconds": 60})[
        "holdId"
    ]
    assert client.delete_group(store) == {"groupId": store}
    client.replace_hold_lines(hold_id, {"lines": lines(store, 4)})
    assert client.extend(hold_id, 600)["expiresInMs"] > 60_000
    client.confirm_line(store, "A", {"holdId": hold_id, "qty": 1})
    client.release_line(store, "A", {"holdId": hold_id, "qty": 1})
    [line] = client.confirm(hold_id, {"lines": lines(store, 1)})["lines"]
    assert (line["reserved"], line["confirmed"], line["released"]) == (1, 2, 1)

    block_id = client.block({"lines": lines(store, 3), "reason": "damp"})["holdId"]
    assert [it["holdId"] for it in client.holds(store_id=store, page_size=1)] == [hold_id, block_id]
    client.release_block(block_id, {"lines": lines(store, 1)})
    assert client.write_off(block_id)["lines"][0]["writtenOff"] == 2


def test_orders(connect: Any, store: str) -> None:
    client = connect()
    order_id = client.place_order({"lines": lines(store, 1), "reference": store, "ttlSeconds": 60})["orderId"]
    hold_id = client.replace_order_lines(order_id, {"lines": lines(store, 3)})["holdId"]
    assert client.extend_order(order_id, 600)["expiresInMs"] > 60_000
    payment = {"paymentId": "p1", "outcome": "SUCCEEDED", "holdId": hold_id}
    assert client.pay_order(order_id, payment)["status"] == "PAID"
    client.sale(store, "A", {"qty": 8})
    assert [it["orderId"] for it in client.orders_at_risk(store, "A")] == [order_id]
    client.fulfil_order(order_id, {"fulfillmentId": "f1", "lines": lines(store, 2)})
    [refund] = client.cancel_order(order_id, {"lines": lines(store, 1)})["refunds"]
    assert not client.refund_order(order_id, {"refundId": refund["refundId"]})["refundDue"]
    client.return_order(order_id, {"returnId": "r1", "lines": lines(store, 1)})
    assert client.get_order(order_id)["lines"][0]["returned"] == 1
    assert [it["status"] for it in client.orders(reference=store)] == ["FULFILLED"]


def test_the_order_service_is_not_bypassed(connect: Any, admin: holdfast.Client, store: str) -> None:
    client = connect(endpoints=os.environ["HOLDFAST_ORDER"])
    # Without the cluster's default, only the service gives an order a deadline.
    default = admin.request("GET", "/config")["defaultOrderTtlMs"]
    admin.request("PUT", "/config", {"defaultOrderTtlMs": 0})
    try:
        assert all(client.place_order({"lines": lines(store, 1)})["expiresAt"] for _ in range(3))
    finally:
        admin.request("PUT", "/config", {"defaultOrderTtlMs": default})


def test_transfers(connect: Any, store: str) -> None:
    client = connect()
    delivery = {"itemId": "A", "toStoreId": store, "qty": 5, "supplier": "Acme"}
    first, second = (client.transfer(delivery)["transferId"] for _ in range(2))
    client.receive_transfer(first, {"qty": 3})
    client.close_transfer(first, {"reason": "lost"})
    assert client.get_transfer(first)["shortfall"] == 2
    client.cancel_transfer(second)
    assert [it["status"] for it in client.transfers(to_store_id=store, page_size=1)] == [
        "RECEIVED",
        "CANCELLED",
    ]


def test_batches(connect: Any, store: str) -> None:
    client = connect()
    commands = [{"op": "reserve", "lines": lines(store, 6)}] * 2
    with pytest.raises(holdfast.BatchAbortedError) as caught:
        client.batch(commands, atomic=True)
    assert {index: error.lines[0]["available"] for index, error in caught.value.failures.items()} == {1: 4}
    first, second = client.batch(commands)
    assert first["status"] == 201
    assert isinstance(holdfast.refusal(second["body"]), holdfast.InsufficientStockError)


def test_dead_letters(connect: Any, store: str) -> None:
    client = connect()
    letter = {"storeId": store, "direction": "FROM_STORE", "reason": "not JSON", "bodyBase64": "e29vcHM="}
    first, second = (client.keep_dead_letter(letter)["deadLetterId"] for _ in range(2))
    assert client.get_dead_letter(first)["reason"] == "not JSON"
    assert [it["deadLetterId"] for it in client.dead_letters(store_id=store, page_size=1)] == [first, second]
    client.remove_dead_letter(first)
    assert client.requeue_dead_letter(second) == {"deadLetterId": second}
    assert [it["deadLetterId"] for it in client.dead_letters(store_id=store)] == [second]


def test_a_real_webhook_verifies_and_an_altered_one_does_not(connect: Any, serve: Any, store: str) -> None:
    client, receiver, secret = connect(), serve(Reply()), holdfast.new_webhook_secret()
    created = client.add_subscription(
        {"storeId": store, "url": f"http://{receiver.address}/", "secret": secret}
    )
    assert client.get_subscription(created["subscriptionId"], with_secrets=True)["secrets"] == [secret]
    assert [it["subscriptionId"] for it in client.subscriptions(store_id=store)] == [
        created["subscriptionId"]
    ]
    delivery = eventually(lambda: receiver.requests)[0]
    assert client.remove_subscription(created["subscriptionId"]) == created

    message = holdfast.verify_webhook(delivery.body, delivery.headers, secret)
    assert (message["type"], message["data"]["storeId"]) == ("stock.reset", store)
    for body, headers, key in [
        (delivery.body + b" ", delivery.headers, secret),
        (b"\xff", delivery.headers, secret),
        (delivery.body, delivery.headers, holdfast.new_webhook_secret()),
        (delivery.body, {}, secret),
        (delivery.body, {**delivery.headers, "webhook-timestamp": "1"}, secret),
        (delivery.body, {**delivery.headers, "webhook-signature": "garbage"}, secret),
    ]:
        with pytest.raises(holdfast.WebhookVerificationError):
            holdfast.verify_webhook(body, headers, key)
    with pytest.raises(holdfast.InvalidRequestError, match="secret"):
        holdfast.verify_webhook(delivery.body, delivery.headers, "")


def test_an_order_event_arrives_by_webhook(connect: Any, serve: Any, store: str) -> None:
    client, receiver, secret = connect(), serve(Reply()), holdfast.new_webhook_secret()
    url = f"http://{receiver.address}/"
    created = client.add_subscription({"storeId": store, "url": url, "secret": secret, "orderEvents": True})
    client.create_sku({"storeId": store, "itemId": "LAMP", "available": 1})
    order = client.place_order({"lines": [{"storeId": store, "itemId": "LAMP", "qty": 1}]})
    delivery = eventually(lambda: receiver.requests)[0]
    client.remove_subscription(created["subscriptionId"])

    event = holdfast.verify_order_webhook(delivery.body, delivery.headers, secret)["data"]["events"][0]
    assert (event["kind"], event["orderId"]) == ("ORDER_PLACED", order["orderId"])
    with pytest.raises(holdfast.WebhookVerificationError):
        holdfast.verify_order_webhook(delivery.body + b" ", delivery.headers, secret)
