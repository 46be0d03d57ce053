"""A click-and-collect shop. It stores nothing itself, so any number of copies can run."""

import os
import threading
import time
from collections.abc import Iterable, Mapping
from itertools import chain
from typing import Any

import provider
from web import HttpError, Request, Response, Server, button, each, logged_errors, page, redirect

import holdfast
from holdfast import types

STORE = os.environ.get("SHOP_STORE", "Leeds")
PRICES = {"KETTLE": 2500, "LAMP": 4000}
CART_ENDED = ("unknown_hold", "hold_expired", "hold_released", "hold_confirmed", "hold_of_order")
MESSAGES = {"insufficient_stock": "We cannot sell that many.", "hold_expired": "Your cart has expired."}
CAUSES = {
    "NOT_STARTED": "{itemId} goes on sale at {startsAt}.",
    "OWNER_LIMIT": "{itemId} is limited to {limit} per customer.",
    "PAYMENT_REVOKED": "The payment has failed. Hand nothing over until the buyer has paid again.",
}


def explain(error: Exception) -> Exception:
    if isinstance(error, holdfast.RefusedError) and error.status in (400, 404, 409):
        if message := CAUSES.get(error.problem.get("cause", "")):
            return HttpError(error.status, message.format_map(error.problem))
        return HttpError(error.status, MESSAGES.get(error.code, error.detail))
    return error


client = holdfast.Client.from_env()
app = Server(int(os.environ.get("SHOP_PORT", "8000")), explain)


def price(lines: Iterable[Mapping[str, Any]], quantity: str = "qty") -> int:
    return sum(PRICES[line["itemId"]] * int(line[quantity]) for line in lines)


def our_payments(order: types.Order) -> list[types.Payment]:
    """Leaves out the payments that a till or another shop has taken."""
    return [it for it in order["payments"] if it["paymentId"].startswith(provider.ID_PREFIX)]


@app.route("GET /")
def products(request: Request) -> Response:
    stock = client.availability({"itemIds": list(PRICES), "storeIds": [STORE]})["items"]
    row = '<p><label>{0}, £{1}, {2} left <input name="{0}" type="number" min="0"></label>'
    rows = each(row, [(it["itemId"], f"{PRICES[it['itemId']] / 100:.2f}", it["total"]) for it in stock])
    starts = each("<p>{}", [[CAUSES["NOT_STARTED"].format_map(it)] for it in stock if it.get("startsAt")])
    form = '{}<form method="post" action="/cart?new={}">\n{}<button>Set my cart</button></form>'
    return page(form, starts, holdfast.new_hold_id(), rows)


@app.route("POST /cart")
def set_cart(request: Request) -> Response:
    wanted = {item: request.fields.number(item) for item in PRICES}
    lines = [types.SourcedLineBody(storeId=STORE, itemId=it, qty=qty) for it, qty in wanted.items() if qty]
    if not lines:
        raise HttpError(400, "Choose at least one item.")
    new_id = request.fields.get("new") or holdfast.new_hold_id()  # From the form: two clicks make one cart.
    buyer = request.cookies.get("buyer", new_id.replace("H-", "B-", 1))  # A real shop uses the account's id.
    try:
        cart = client.replace_hold_lines(request.cookies.get("cart", new_id), {"lines": lines})
    except holdfast.RefusedError as error:
        if error.code not in CART_ENDED:
            raise
        cart = client.hold({"holdId": new_id, "lines": lines, "owner": buyer})
    shown = each("<p>{}: {}", [(line["itemId"], line["reserved"]) for line in cart["lines"]])
    label = f"Check out for £{price(cart['lines'], 'reserved') / 100:.2f}"
    response = page("{}{}", shown, button(label, "/checkout", {}))
    return response.with_cookie("cart", cart["holdId"]).with_cookie("buyer", buyer)


@app.route("POST /checkout")
def check_out(request: Request) -> Response:
    return ask_for_payment(client.place_order({"fromHoldId": request.cookies["cart"]}))


@app.route("POST /pay")
def pay_again(request: Request) -> Response:
    return ask_for_payment(client.get_order(request.fields["id"]))


def ask_for_payment(order: types.Order) -> Response:
    if order["status"] != "PLACED":
        return redirect(f"/order?id={order['orderId']}")
    ended = sum(it["status"] != "FAILED" for it in order["payments"])
    key = f"{order['orderId']}-{ended}"  # Two clicks make one payment.
    return redirect(
        provider.create_payment(key, price(order["lines"], "reserved"), app.url, order["orderId"])
    )


def pass_on(report: provider.Message) -> types.Order:
    order_id, payment_id, outcome = report["orderId"], report["id"], report["outcome"]
    order = client.pay_order(
        order_id,
        {"paymentId": payment_id, "outcome": outcome, "amountMinor": report["amount"], "currency": "GBP"},
    )
    if not (refund := report.get("refund")):
        return order
    sent: types.RefundOrder = refund["metadata"]
    if not sent or any(it["refundId"] == refund["id"] for it in order["refunds"]):  # Staff have made it.
        new: types.NewRefund = {"refundId": refund["id"], "amountMinor": refund["amount"], "currency": "GBP"}
        try:
            order = client.request_refund(order_id, {**new, "paymentId": payment_id, "paid": True})
        except holdfast.RefusedError as error:
            if refund["failed"] and error.code == "refund_exceeds_payment":  # They have repeated it already.
                return order
            raise
        sent = {"refundId": refund["id"]}
    if refund["failed"]:
        return client.refund_order(order_id, {**sent, "failed": True, "amountMinor": None, "currency": None})
    return client.refund_order(order_id, sent) if "refundKey" in sent else order


def refresh(payment_id: str) -> types.Order:
    """Passes on all that the provider knows of a payment, without waiting for its webhooks."""
    return [pass_on(report) for report in provider.reports(payment_id)][-1]


@app.route("POST /webhook")
def webhook(request: Request) -> Response:
    pass_on(provider.verify(request.body, request.headers.get("signature", "")))
    return Response()


@app.route("GET /return")
def return_page(request: Request) -> Response:
    return redirect(f"/order?id={refresh(request.fields['id'])['orderId']}")


@app.route("GET /order")
def order_page(request: Request) -> Response:
    order = client.get_order(request.fields["id"])
    payments = each("<p>Payment {} {}", [(it["status"], it.get("cause", "")) for it in order["payments"]])
    label = {"PLACED": "Pay", "COMMITTED": "Cancel", "PAID": "Cancel"}.get(order["status"])
    action = button(label, f"/{label.lower()}", {"id": order["orderId"]}) if label else ""
    return page("<h1>Order {}</h1>\n{}{}", order["status"], payments, action)


@app.route("POST /cancel")
def cancel(request: Request) -> Response:
    return redirect(f"/order?id={client.cancel_order(request.fields['id'])['orderId']}")


@app.route("GET /counter")
def counter(request: Request) -> Response:
    orders = client.orders(status="AWAITING_FULFILLMENT", store_id=STORE)
    ids = [order["orderId"] for order in orders if our_payments(order)]
    return page("<h1>To collect</h1>\n{}", each("{}", [[button(it, "/collect", {"id": it})] for it in ids]))


@app.route("POST /collect")
def collect(request: Request) -> Response:
    for payment in our_payments(client.get_order(request.fields["id"])):
        if payment["status"] == "AUTHORIZED":
            settle(payment["paymentId"])
    client.fulfil_order(request.fields["id"], {"fulfillmentId": "collection"})
    return redirect("/counter")


def due_refunds(order: types.Order, payment_id: str) -> list[types.Refund]:
    return [it for it in order["refunds"] if (it["paymentId"], it["status"]) == (payment_id, "REFUND_DUE")]


def amount_of(refund: types.Refund) -> int:
    if (stated := refund.get("amountMinor")) is not None:
        return stated
    rest = refund.get("maxAmountMinor") or 0
    return min(price(refund["lines"]), rest) if refund["lines"] else rest


def capture_or_void(order: types.Order, payment: types.Payment) -> provider.Message:
    refunds = due_refunds(order, payment["paymentId"])
    amount = (payment.get("amountMinor") or 0) - sum(map(amount_of, refunds))
    if payment["status"] == "REFUND_DUE" or amount <= 0:
        return provider.void(payment["paymentId"])
    unpriced = [amount_of(it) for it in refunds if it.get("amountMinor") is None]
    if len(unpriced) > 1 or order["status"] == "CANCELLED":
        amount += sum(unpriced)  # A smaller capture would not settle these, so they are refunded afterwards.
    return provider.capture(payment["paymentId"], amount)


def settle(payment_id: str) -> None:
    """Captures or voids an authorization, or pays the next refund of a payment."""
    order = refresh(payment_id)  # The provider may have paid a refund that Holdfast still lists as due.
    [payment] = [it for it in order["payments"] if it["paymentId"] == payment_id]
    if payment.get("captured") is False:
        pass_on(capture_or_void(order, payment))
    elif payment["status"] == "REFUND_DUE":
        key = payment.get("idempotencyKey") or payment_id
        metadata: types.RefundOrder = {"paymentId": payment_id, "refundKey": key}
        pass_on(provider.refund(key, payment_id, payment.get("amountMinor") or 0, metadata))
    elif refund := next(iter(due_refunds(order, payment_id)), None):
        key, amount = refund.get("idempotencyKey") or refund["refundId"], amount_of(refund)
        metadata = {
            "refundId": refund["refundId"],
            "refundKey": key,
            "amountMinor": amount,
            "currency": "GBP",
        }
        if amount:
            pass_on(provider.refund(key, payment_id, amount, metadata))
        else:
            client.refund_order(order["orderId"], metadata)


def needs_settling(order: types.Order, payment: types.Payment) -> bool:
    if payment["status"] == "AUTHORIZED":  # It waits for the collection, which a store may report itself.
        return order["status"] == "CANCELLED" or bool(order.get("paymentDue"))
    return payment["status"] == "REFUND_DUE" or bool(due_refunds(order, payment["paymentId"]))


def poll() -> None:
    while True:
        with logged_errors():
            refunds = client.orders(status="REFUND_DUE", store_id=STORE)
            for order in chain(refunds, client.orders(payment_due=True, store_id=STORE)):
                for payment in (it for it in our_payments(order) if needs_settling(order, it)):
                    with logged_errors():  # One failure must not hold up the other payments.
                        settle(payment["paymentId"])
        time.sleep(1)


threading.Thread(target=poll, daemon=True).start()
app.run()
