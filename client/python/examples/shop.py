"""A click-and-collect shop. It stores nothing itself, so any number of copies can run."""

import logging
import os
import threading
import time
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import provider
from web import HttpError, Request, Response, Server, button, each, logged_errors, page, redirect

import holdfast
from holdfast import types

STORE = os.environ.get("SHOP_STORE", "Leeds")
TTL_SECONDS = int(os.environ.get("SHOP_TTL_SECONDS", "900"))
CHANNEL = f"shop-{STORE}"
PRICES = {"KETTLE": 2500, "LAMP": 4000}
CART_ENDED = ("unknown_hold", "hold_expired", "hold_released", "hold_confirmed", "hold_of_order")
MESSAGES = {"insufficient_stock": "We cannot sell that many.", "totals_changed": "Your cart has changed."}
CAUSES = {
    "NOT_STARTED": "{itemId} goes on sale at {startsAt}.",
    "OWNER_LIMIT": "{itemId} is limited to {limit} per customer.",
}


def explain(error: Exception) -> Exception:
    if isinstance(error, holdfast.RefusedError) and error.status in (400, 404, 409):
        if message := CAUSES.get(error.problem.get("cause", "")):
            return HttpError(error.status, message.format_map(error.problem))
        return HttpError(error.status, MESSAGES.get(error.code, error.detail))
    return error


client = holdfast.Client.from_env()
app = Server(int(os.environ.get("SHOP_PORT", "8000")), explain)


def basket(request: Request) -> list[types.ExpectedLine]:
    return [{"itemId": item, "qty": qty} for item in PRICES if (qty := request.fields.number(item))]


def price(lines: Iterable[Mapping[str, Any]], quantity: str = "qty") -> int:
    return sum(PRICES[line["itemId"]] * int(line[quantity]) for line in lines)


def our_orders(status: str) -> Iterator[types.Order]:
    orders = client.orders(status=status, store_id=STORE)
    return (it for it in orders if (it.get("metadata") or {}).get("channel") == CHANNEL)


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
    if not (wanted := basket(request)):
        raise HttpError(400, "Choose at least one item.")
    lines = [types.SourcedLineBody(storeId=STORE, itemId=it["itemId"], qty=it["qty"]) for it in wanted]
    new_id = request.fields.get("new") or holdfast.new_hold_id()  # From the form: two clicks make one cart.
    buyer = request.cookies.get("buyer", new_id.replace("H-", "B-", 1))  # A real shop uses the account's id.
    try:
        cart = client.replace_hold_lines(request.cookies.get("cart", new_id), {"lines": lines})
    except holdfast.RefusedError as error:
        if error.code not in CART_ENDED:
            raise
        cart = client.hold({"holdId": new_id, "lines": lines, "ttlSeconds": TTL_SECONDS, "owner": buyer})
    shown = {line["itemId"]: line["reserved"] for line in cart["lines"]}
    label = f"Check out for £{price(cart['lines'], 'reserved') / 100:.2f}"
    response = page("{}{}", each("<p>{}: {}", shown.items()), button(label, "/checkout", shown))
    return response.with_cookie("cart", cart["holdId"]).with_cookie("buyer", buyer)


@app.route("POST /checkout")
def check_out(request: Request) -> Response:
    cart_id, lines = request.cookies["cart"], basket(request)
    order = client.place_order(
        {
            "orderId": cart_id.replace("H-", "O-", 1),  # One order for each cart, however often this runs.
            "fromHoldId": cart_id,
            "expectedLines": lines,  # What the buyer saw, and what we charge for.
            "fulfillment": "DEFERRED",
            "ttlSeconds": TTL_SECONDS,
            "metadata": {"channel": CHANNEL},
        }
    )
    if order["status"] != "PLACED":
        return redirect(f"/order?id={order['orderId']}")
    metadata = {"orderId": order["orderId"], "lines": lines}
    return redirect(provider.create_payment(order["orderId"], price(lines), app.url, metadata))


def report_payment(report: provider.Message) -> types.Order:
    order = client.pay_order(
        report["metadata"]["orderId"],
        {
            "paymentId": report["id"],
            "outcome": report["outcome"],
            "amountMinor": report.get("amount"),
            "currency": "GBP" if "amount" in report else None,
            "expectedLines": report["metadata"]["lines"],
            "merge": True,  # Reports may arrive in any order.
            "reacquire": True,  # A late payment buys the goods if they are still there.
        },
    )
    if report["outcome"] == "SUCCEEDED" and order["status"] == "PLACED":
        return client.cancel_order(order["orderId"])  # The payment bought nothing, so free what is left.
    return order


@app.route("GET /return")
def return_page(request: Request) -> Response:
    order = report_payment(provider.verify(request.fields["report"].encode(), request.fields["signature"]))
    return redirect(f"/order?id={order['orderId']}")


@app.route("POST /webhook")
def webhook(request: Request) -> Response:
    report = provider.verify(request.body, request.headers.get("signature", ""))
    order = report_payment(report)
    if (refund := report.get("refund")) and refund["by"] == "staff":
        pay_refunds(order)  # Holdfast cannot tell what is left while a refund without an amount is due.
        body: types.NewRefund = {"refundId": refund["id"], "amountMinor": refund["amount"], "currency": "GBP"}
        try:
            client.request_refund(order["orderId"], {**body, "paymentId": report["id"], "paid": True})
        except holdfast.ConflictError as error:  # Say, the whole payment is recorded as refunded already.
            logging.warning("the refund %s is not recorded: %s", refund["id"], error)
    return Response()


@app.route("GET /order")
def order_page(request: Request) -> Response:
    order = client.get_order(request.fields["id"])
    payments = each("<p>Payment {} {}", [(it["status"], it.get("cause", "")) for it in order["payments"]])
    action = button("Cancel", "/cancel", {"id": order["orderId"]}) if order["status"] == "PAID" else ""
    return page("<h1>Order {}</h1>\n{}{}", order["status"], payments, action)


@app.route("POST /cancel")
def cancel(request: Request) -> Response:
    return redirect(f"/order?id={client.cancel_order(request.fields['id'])['orderId']}")


@app.route("GET /counter")
def counter(request: Request) -> Response:
    ids = [order["orderId"] for order in our_orders("AWAITING_FULFILLMENT")]
    return page("<h1>To collect</h1>\n{}", each("{}", [[button(it, "/collect", {"id": it})] for it in ids]))


@app.route("POST /collect")
def collect(request: Request) -> Response:
    client.fulfil_order(request.fields["id"], {"fulfillmentId": "collection"})
    return redirect("/counter")


def pay_refunds(order: types.Order) -> None:
    """Pays first and records second. After a crash in between, the key stops a second payout."""
    for payment in order["payments"]:
        if payment["status"] == "REFUND_DUE":
            provider.refund(payment.get("idempotencyKey") or payment["paymentId"], payment["paymentId"], None)
            client.refund_order(order["orderId"], {"paymentId": payment["paymentId"]})
    for refund in order["refunds"]:
        if refund["status"] == "REFUND_DUE":
            stated, key = refund.get("amountMinor"), refund.get("idempotencyKey") or refund["refundId"]
            amount = price(refund["lines"]) if stated is None and refund["lines"] else stated
            paid = provider.refund(key, refund["paymentId"], amount)
            client.refund_order(
                order["orderId"],
                {"refundId": refund["refundId"], "amountMinor": stated or paid, "currency": "GBP"},
            )


def poll_refunds() -> None:
    while True:
        with logged_errors():
            for order in our_orders("REFUND_DUE"):
                with logged_errors():  # One failure must not hold up the other orders.
                    pay_refunds(order)
        time.sleep(1)


threading.Thread(target=poll_refunds, daemon=True).start()
app.run()
