"""A stand-in payment provider, which keeps its payments in memory and moves no real money.

The functions at the top are its client library, which the shop imports. Run the file to start its server.
Its reports state Holdfast's outcomes, into which you would translate a real provider's events.
"""

import hmac
import json
import logging
import os
import threading
import time
import uuid
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field
from typing import Any
from urllib import request as http

import web

PORT = int(os.environ.get("PROVIDER_PORT", "8001"))
ID_PREFIX = "pi_"
MAX_KEY_CHARS = 64  # Adyen's limit.
METHODS = {
    "card": "Pay by card",
    "bank": "Pay by bank transfer, which needs no capture",
    "declined": "Use a card that is declined",
    "uncapturable": "Use a card whose capture will fail",
}

Message = dict[str, Any]


def sign(body: bytes) -> str:
    if not (secret := os.environ.get("PROVIDER_SECRET")):
        raise web.HttpError(503, "Set PROVIDER_SECRET to the same random text for the provider and the shop.")
    return hmac.new(secret.encode(), body, "sha256").hexdigest()


def verify(body: bytes, signature: str) -> Message:
    """Returns the message in `body`, if the holder of the secret has signed it."""
    if not hmac.compare_digest(sign(body).encode(), signature.encode()):
        raise web.HttpError(401, "The signature is wrong.")
    message: Message = json.loads(body)
    return message


def post(url: str, message: Message) -> str:
    body = json.dumps(message).encode()
    request = http.Request(url, body, {"content-type": "application/json", "signature": sign(body)})
    with http.build_opener(http.ProxyHandler({})).open(request, timeout=30) as response:
        return str(response.read().decode())


def call(path: str, **message: object) -> Any:
    return json.loads(post(f"http://127.0.0.1:{PORT}/api/{path}", message))


def create_payment(key: str, amount: int, shop_url: str, order_id: str) -> str:
    """Returns the URL of the page on which the buyer pays."""
    return str(call("payments", key=key, amount=amount, shop=shop_url, orderId=order_id)["url"])


def reports(payment_id: str) -> list[Message]:
    """Returns a report of the payment as it is now, and then one for each of its refunds, oldest first."""
    return list(call("reports", id=payment_id))


def capture(payment_id: str, amount: int) -> Message:
    """Takes `amount` of an authorization, and releases the rest. The report tells whether that worked."""
    return dict(call("captures", id=payment_id, amount=amount))


def void(payment_id: str) -> Message:
    return dict(call("voids", id=payment_id))


def refund(key: str, payment_id: str, amount: int, metadata: Mapping[str, object]) -> Message:
    """Pays back `amount`, unless that exceeds the rest of the payment. The refund keeps its `metadata`."""
    return dict(call("refunds", key=key, id=payment_id, amount=amount, metadata=metadata))


@dataclass
class Refund:
    id: str
    amount: int
    metadata: Message
    failed: bool = False


@dataclass
class Payment:
    id: str
    order_id: str
    shop: str
    amount: int
    """What the buyer is asked for, and after a capture what was taken."""
    outcome: str = "PENDING"
    fails_capture: bool = False
    refunds: list[Refund] = field(default_factory=list)

    @property
    def rest(self) -> int:
        """The money that the shop has."""
        refunded = sum(refund.amount for refund in self.refunds if not refund.failed)
        return self.amount - refunded if self.outcome == "SUCCEEDED" else 0

    def report(self, refund: Refund | None = None) -> Message:
        report = {"id": self.id, "orderId": self.order_id, "outcome": self.outcome, "amount": self.amount}
        return report | ({"refund": asdict(refund)} if refund else {})

    def expect(self, *outcomes: str) -> None:
        if self.outcome not in outcomes:
            raise web.HttpError(409, f"The payment is {self.outcome}.")


def deliver(url: str, message: Message) -> None:
    """Sends a webhook in the background, until it is accepted."""

    def retry() -> None:
        while True:
            try:
                post(url, message)
                return
            except OSError as error:
                logging.warning("the webhook to %s will be retried: %s", url, error)
                time.sleep(2)

    threading.Thread(target=retry, daemon=True).start()


class Provider(web.Server):
    def __init__(self, port: int, send_webhook: Callable[[str, Message], None] = deliver) -> None:
        super().__init__(port)
        self.send_webhook = send_webhook
        self.payments: dict[str, Payment] = {}
        self.keys: dict[str, tuple[Message, object]] = {}
        """The request and the response of each idempotency key. Real providers forget them after a while."""
        self.lock = threading.Lock()
        self.routes = {
            "POST /api/payments": self.api(self.create),
            "POST /api/reports": self.api(self.list_reports),
            "POST /api/captures": self.api(self.capture),
            "POST /api/voids": self.api(self.void),
            "POST /api/refunds": self.api(self.refund_for_shop),
            "GET /pay": self.page(self.payment_page),
            "POST /pay": self.page(self.pay),
            "GET /": self.dashboard,
            "POST /refund": self.page(self.refund_for_staff),
            "POST /fail": self.page(self.fail),
        }

    def api(self, handler: Callable[[Message], object]) -> web.Route:
        def route(request: web.Request) -> web.Response:
            message = verify(request.body, request.headers.get("signature", ""))
            with self.lock:
                if (key := message.get("key")) is None:
                    return web.Response(json.dumps(handler(message)))
                if len(key) > MAX_KEY_CHARS:
                    raise web.HttpError(400, f"A key has at most {MAX_KEY_CHARS} characters.")
                if key not in self.keys:
                    self.keys[key] = message, handler(message)
                first, response = self.keys[key]
            if first != message:
                raise web.HttpError(400, "The key was used for another request.")
            return web.Response(json.dumps(response))

        return route

    def page(self, handler: Callable[[Payment, web.Fields], web.Response]) -> web.Route:
        def route(request: web.Request) -> web.Response:
            with self.lock:
                return handler(self.find(request.fields["id"]), request.fields)

        return route

    def find(self, payment_id: str) -> Payment:
        if payment_id not in self.payments:
            raise web.HttpError(404, f"There is no payment {payment_id}.")
        return self.payments[payment_id]

    def notify(self, payment: Payment, refund: Refund | None = None) -> Message:
        self.send_webhook(f"{payment.shop}/webhook", report := payment.report(refund))
        return report

    def change(self, payment: Payment, outcome: str) -> Message:
        payment.outcome = outcome
        return self.notify(payment)

    def create(self, new: Message) -> Message:
        payment = Payment(f"{ID_PREFIX}{uuid.uuid4().hex}", new["orderId"], new["shop"], new["amount"])
        self.payments[payment.id] = payment
        return {"url": f"{self.url}/pay?id={payment.id}"}

    def list_reports(self, query: Message) -> list[Message]:
        payment = self.find(query["id"])
        return [payment.report(), *map(payment.report, payment.refunds)]

    def capture(self, new: Message) -> Message:
        payment = self.find(new["id"])
        payment.expect("AUTHORIZED")
        if not 0 < new["amount"] <= payment.amount:
            raise web.HttpError(400, f"A capture must be of 1 to {payment.amount} pence.")
        payment.amount = new["amount"]
        return self.change(payment, "REVOKED" if payment.fails_capture else "SUCCEEDED")

    def void(self, new: Message) -> Message:
        payment = self.find(new["id"])
        payment.expect("AUTHORIZED")
        return self.change(payment, "REVOKED")

    def pay_back(self, payment: Payment, amount: int, metadata: Message) -> Message:
        payment.expect("SUCCEEDED")
        if not 0 < amount <= payment.rest:
            raise web.HttpError(400, f"A refund must be above 0, and at most the {payment.rest} pence left.")
        payment.refunds.append(Refund(f"re_{uuid.uuid4().hex}", amount, metadata))
        return self.notify(payment, payment.refunds[-1])

    def refund_for_shop(self, new: Message) -> Message:
        return self.pay_back(self.find(new["id"]), new["amount"], new["metadata"])

    def payment_page(self, payment: Payment, fields: web.Fields) -> web.Response:
        buttons = [[web.button(text, "/pay", {"id": payment.id, "by": by})] for by, text in METHODS.items()]
        return web.page("<h1>Pay £{}</h1>{}", f"{payment.amount / 100:.2f}", web.each("{}", buttons))

    def pay(self, payment: Payment, fields: web.Fields) -> web.Response:
        if payment.outcome in ("PENDING", "FAILED"):
            method = fields.get("by", "card")
            self.change(payment, "PENDING")
            if method == "declined":
                self.change(payment, "FAILED")
                return web.page('<p>The card was declined.</p><a href="/pay?id={}">Try again</a>', payment.id)
            payment.fails_capture = method == "uncapturable"
            self.change(payment, "SUCCEEDED" if method == "bank" else "AUTHORIZED")
        return web.redirect(f"{payment.shop}/return?id={payment.id}")

    def dashboard(self, request: web.Request) -> web.Response:
        form = (
            '<form method="post" action="/refund?id={0}">{0}: {1} {2}, {3} kept '
            '<label>Pence <input name="amount" type="number" min="1"></label> <button>Refund</button></form>'
        )
        rows = []
        for payment in list(self.payments.values()):
            rows.append(web.html(form, payment.id, payment.amount, payment.outcome, payment.rest))
            rows.append(web.button("Let the payment fail", "/fail", {"id": payment.id}))
            for refund in (it for it in payment.refunds if not it.failed):
                fields = {"id": payment.id, "refund": refund.id}
                rows.append(web.button(f"Let the refund of {refund.amount} fail", "/fail", fields))
        return web.page("<h1>Payments, in pence</h1>\n{}", web.each("{}", zip(rows)))

    def refund_for_staff(self, payment: Payment, fields: web.Fields) -> web.Response:
        self.pay_back(payment, fields.number("amount"), {})
        return web.redirect("/")

    def fail(self, payment: Payment, fields: web.Fields) -> web.Response:
        """Stands in for the bank, which lets an authorization lapse, or rejects a capture or refund late."""
        payment.expect("AUTHORIZED", "SUCCEEDED")
        if "refund" not in fields:
            self.change(payment, "REVOKED")
        for refund in (it for it in payment.refunds if it.id == fields.get("refund")):
            refund.failed = True
            self.notify(payment, refund)
        return web.redirect("/")


if __name__ == "__main__":
    Provider(PORT).run()
