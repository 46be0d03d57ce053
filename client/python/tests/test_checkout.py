"""The checkout without options, and a payment's life cycle, against the real cluster."""

from typing import Any

from fakes import DROP, Request
from test_goods import lines

import holdfast


def test_a_cart_becomes_one_order_through_a_lost_response_and_a_second_checkout(
    connect: Any, serve: Any, forward: Any, store: str
) -> None:
    def lose_response(request: Request) -> str:
        assert forward(request).status == 201
        return DROP

    client = connect()
    cart = client.hold({"lines": lines(store, 2)})
    assert cart["expiresInMs"] == 900_000
    checkout = {"fromHoldId": cart["holdId"]}
    order_id = connect(serve(lose_response, forward).address).place_order(checkout)["orderId"]
    assert client.place_order(checkout)["orderId"] == order_id
    assert client.pay_order(order_id, {"paymentId": "p1", "outcome": "SUCCEEDED"})["status"] == "PAID"
    row = client.row(store, "A")
    assert (row["onHand"], row["reserved"]) == (10, 2)


def test_a_hold_and_an_order_can_do_without_a_deadline(admin: holdfast.Client, store: str) -> None:
    assert admin.hold({"lines": lines(store, 1), "expires": False})["expiresAt"] is None
    assert admin.place_order({"lines": lines(store, 1), "expires": False})["expiresAt"] is None


def test_a_payment_is_authorized_and_revoked(admin: holdfast.Client, store: str) -> None:
    order_id = admin.place_order({"lines": lines(store, 1)})["orderId"]
    assert admin.pay_order(order_id, {"paymentId": "p1", "outcome": "PENDING"})["payments"] == []
    order = admin.pay_order(order_id, {"paymentId": "p1", "outcome": "AUTHORIZED"})
    assert (order["status"], order["payments"][0]["captured"]) == ("COMMITTED", False)
    order = admin.pay_order(order_id, {"paymentId": "p1", "outcome": "REVOKED"})
    assert (order["status"], order["payments"][0]["status"]) == ("PLACED", "REVOKED")


def test_a_failed_refund_is_due_again_under_a_new_key(admin: holdfast.Client, store: str) -> None:
    order_id = admin.place_order({"lines": lines(store, 1)})["orderId"]
    admin.pay_order(order_id, {"paymentId": "p1", "outcome": "SUCCEEDED"})
    [due] = admin.cancel_order(order_id)["refunds"]
    key = due.get("idempotencyKey") or due["refundId"]
    sent: holdfast.types.RefundOrder = {"refundId": due["refundId"], "refundKey": key}
    assert not admin.refund_order(order_id, sent)["refundDue"]
    [again] = admin.refund_order(order_id, {**sent, "failed": True})["refunds"]
    assert again["status"] == "REFUND_DUE"
    assert again["idempotencyKey"] != key
