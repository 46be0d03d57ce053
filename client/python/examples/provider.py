"""A stand-in payment provider, which keeps its payments in memory and moves no real money.

The functions at the top are its client library, which the shop imports. Run the file to start its server.
"""

import hmac
import json
import logging
import os
import threading
import time
import uuid
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any
from urllib import request as http
from urllib.parse import urlencode

import web

PORT = int(os.environ.get("PROVIDER_PORT", "8001"))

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


def create_payment(key: str, amount: int, shop_url: str, metadata: Message) -> str:
    """Returns the URL of the page on which the buyer pays. Every report of the payment has `metadata`."""
    message = {"key": key, "amount": amount, "shop": shop_url, "metadata": metadata}
    return post(f"http://127.0.0.1:{PORT}/api/payments", message)


def refund(key: str, payment_id: str, amount: int | None) -> int:
    """Pays back `amount` once for each key, and returns what it paid.

    That is never more than the rest of the payment, and all of the rest if `amount` is None.
    """
    message = {"key": key, "id": payment_id, "amount": amount}
    return int(post(f"http://127.0.0.1:{PORT}/api/refunds", message))


@dataclass
class Payment:
    id: str
    amount: int
    shop: str
    metadata: Message
    charged: int = 0
    refunds: dict[str, int] = field(default_factory=dict)

    @property
    def rest(self) -> int:
        return self.charged - sum(self.refunds.values())

    def report(self, outcome: str) -> Message:
        return {"id": self.id, "outcome": outcome, "metadata": self.metadata}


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
        self.lock = threading.Lock()
        self.routes = {
            "POST /api/payments": self.create,
            "POST /api/refunds": self.refund_for_shop,
            "GET /pay": self.payment_page,
            "POST /pay": self.pay,
            "GET /": self.dashboard,
            "POST /refund": self.refund_for_staff,
        }

    def find(self, payment_id: str) -> Payment:
        if payment_id not in self.payments:
            raise web.HttpError(404, f"There is no payment {payment_id}.")
        return self.payments[payment_id]

    def create(self, request: web.Request) -> web.Response:
        new = verify(request.body, request.headers.get("signature", ""))
        payment_id = f"pi_{uuid.uuid5(uuid.NAMESPACE_URL, new['key']).hex}"
        self.payments.setdefault(payment_id, Payment(payment_id, new["amount"], new["shop"], new["metadata"]))
        return web.Response(f"{self.url}/pay?id={payment_id}")

    def payment_page(self, request: web.Request) -> web.Response:
        payment = self.find(request.fields["id"])
        pay = web.button("Pay", "/pay", {"id": payment.id})
        decline = web.button("Use a card that is declined", "/pay", {"id": payment.id, "decline": 1})
        return web.page("<h1>Pay £{}</h1>{}{}", f"{payment.amount / 100:.2f}", pay, decline)

    def pay(self, request: web.Request) -> web.Response:
        """Reports a success twice: by webhook, and without the amount through the buyer's browser."""
        payment = self.find(request.fields["id"])
        if "decline" not in request.fields:
            payment.charged = payment.amount
        report = payment.report("SUCCEEDED" if payment.charged else "FAILED")
        self.send_webhook(f"{payment.shop}/webhook", {**report, "amount": payment.amount})
        if not payment.charged:
            return web.page('<p>The card was declined.</p><a href="/pay?id={}">Try again</a>', payment.id)
        text = json.dumps(report)
        query = urlencode({"report": text, "signature": sign(text.encode())})
        return web.redirect(f"{payment.shop}/return?{query}")

    def pay_back(self, payment: Payment, key: str, amount: int | None, by: str) -> int:
        with self.lock:
            if key not in payment.refunds:
                paid = payment.refunds[key] = payment.rest if amount is None else min(amount, payment.rest)
                if paid:
                    details = {"amount": payment.amount, "refund": {"id": key, "amount": paid, "by": by}}
                    self.send_webhook(f"{payment.shop}/webhook", payment.report("SUCCEEDED") | details)
            return payment.refunds[key]

    def refund_for_shop(self, request: web.Request) -> web.Response:
        new = verify(request.body, request.headers.get("signature", ""))
        return web.Response(str(self.pay_back(self.find(new["id"]), new["key"], new["amount"], "api")))

    def dashboard(self, request: web.Request) -> web.Response:
        form = (
            '<form method="post" action="/refund?id={0}">{0}: {1} charged, {2} kept '
            '<label>Pence <input name="amount" type="number" min="1"></label> <button>Refund</button></form>'
        )
        rows = [(payment.id, payment.charged, payment.rest) for payment in list(self.payments.values())]
        return web.page("<h1>Payments, in pence</h1>\n{}", web.each(form, rows))

    def refund_for_staff(self, request: web.Request) -> web.Response:
        payment, amount = self.find(request.fields["id"]), request.fields.number("amount")
        self.pay_back(payment, f"re_{uuid.uuid4().hex}", amount, "staff")
        return web.redirect("/")


if __name__ == "__main__":
    Provider(PORT).run()
