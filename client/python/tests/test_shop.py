"""The example shop as real processes on the real cluster, and the checkout guide that quotes it."""

import os
import re
import subprocess
import sys
import threading
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from html import unescape
from itertools import cycle, permutations
from pathlib import Path
from typing import Any

import httpx
import provider
import pytest
from fakes import eventually
from test_failover import killed

import holdfast

PROJECT = Path(__file__).parent.parent
GUIDE = PROJECT.parent.parent / "docs" / "guides" / "checkout.md"
KETTLE_PRICE, LAMP_PRICE, GOODWILL = 2500, 4000, 300
SHORT_TTL_SECONDS = 5


@contextmanager
def running(name: str, **settings: object) -> Iterator[str]:
    """Runs an example, and yields the URL that it prints."""
    environment = os.environ | {key: str(value) for key, value in settings.items()}
    command = [sys.executable, PROJECT / "examples" / name]
    environment["PYTHONPATH"] = str(PROJECT / "src")
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            url = process.stdout.readline().strip()
            assert url, f"{name} did not start"
            yield url
        finally:
            process.kill()


@dataclass
class Purchase:
    """An order whose buyer has had one card declined and has paid with another. The shop knows neither."""

    order_id: str
    payment: provider.Payment
    decline: provider.Message
    return_url: str
    success: provider.Message


@dataclass
class Shop:
    """The shop, and a provider whose webhooks wait in `outbox`."""

    store: str
    http: httpx.Client
    provider: provider.Provider
    outbox: list[provider.Message]
    url: str = field(init=False)

    def run_copy(self, **settings: object) -> AbstractContextManager[str]:
        port = self.provider.server_port
        return running("shop.py", SHOP_PORT=0, SHOP_STORE=self.store, PROVIDER_PORT=port, **settings)

    def request(self, method: str, url: str, status: int, **options: Any) -> httpx.Response:
        response = self.http.request(method, url, **options)
        assert response.status_code == status, response.text
        return response

    def fill_cart(self, url: str, **basket: int) -> dict[str, str]:
        """Returns the headers of the buyer's next requests."""
        response = self.request("POST", f"{url}/cart", 200, data=basket, headers={"cookie": ""})
        return {"cookie": f"cart={response.cookies['cart']}"}

    def buy(self, url: str, **basket: int) -> Purchase:
        buyer = self.fill_cart(url, **basket)
        first, second = (
            self.request("POST", f"{url}/checkout", 303, data=basket, headers=buyer) for _ in "12"
        )
        page = first.headers["location"]
        assert second.headers["location"] == page, "a second click must lead to the same payment"
        self.request("POST", page, 200, data={"decline": 1})
        return_url = self.request("POST", page, 303).headers["location"]
        payment = self.provider.payments[page.partition("id=")[2]]
        success, decline = self.outbox.pop(), self.outbox.pop()
        return Purchase(payment.metadata["orderId"], payment, decline, return_url, success)

    def send_webhook(self, message: provider.Message) -> None:
        body = httpx.Request("POST", self.url, json=message).content
        self.request(
            "POST", f"{self.url}/webhook", 200, content=body, headers={"signature": provider.sign(body)}
        )

    def report(self, purchase: Purchase, *reports: str) -> None:
        for report in reports:
            if report == "return":
                self.request("GET", purchase.return_url, 303)
            else:
                self.send_webhook(getattr(purchase, report))

    def refund_at_provider(self, purchase: Purchase) -> None:
        self.request(
            "POST", f"{self.provider.url}/refund", 303, data={"id": purchase.payment.id, "amount": GOODWILL}
        )

    def press(self, action: str, purchase: Purchase) -> None:
        self.request("POST", f"{self.url}/{action}", 303, data={"id": purchase.order_id})

    def settle(self, admin: holdfast.Client) -> None:
        """Waits until no refund is due, and delivers the refunds' webhooks twice."""
        for _ in range(2):
            eventually(lambda: not list(admin.orders(status="REFUND_DUE", store_id=self.store)))
            for message in self.outbox[::-1]:
                self.send_webhook(message)


@pytest.fixture(autouse=True)
def secret(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PROVIDER_SECRET", uuid.uuid4().hex)


@pytest.fixture
def shop(admin: holdfast.Client, store: str) -> Iterator[Shop]:
    admin.create_sku({"storeId": store, "itemId": "KETTLE", "available": 1000})
    admin.create_sku({"storeId": store, "itemId": "LAMP", "available": 12})
    outbox: list[provider.Message] = []
    with ExitStack() as stack:
        stand_in = stack.enter_context(provider.Provider(0, lambda _, message: outbox.append(message)))
        threading.Thread(target=stand_in.serve_forever, daemon=True).start()
        stack.callback(stand_in.shutdown)
        shop = Shop(store, stack.enter_context(httpx.Client(trust_env=False, timeout=30)), stand_in, outbox)
        shop.url = stack.enter_context(shop.run_copy())
        yield shop


@pytest.fixture
def short_lived_url(shop: Shop) -> Iterator[str]:
    """A second copy of the shop, whose orders expire soon. It competes with the first to pay every refund."""
    with shop.run_copy(SHOP_TTL_SECONDS=SHORT_TTL_SECONDS) as url:
        yield url


def kept_by_records(order: Any) -> int:
    """The money that the shop has kept, according to Holdfast."""
    [payment] = order["payments"]
    assert not order["refundDue"]
    if payment["status"] == "REFUNDED":
        return 0
    assert payment["status"] == "ACCEPTED"
    return payment["amountMinor"] - sum(refund["amountMinor"] for refund in order["refunds"])


def test_money_and_stock_are_exact_whatever_the_order_of_reports_while_the_leader_is_killed(
    admin: Any, shop: Shop, short_lived_url: str
) -> None:
    sequences = list(permutations(["decline", "return", "success"]))
    late, late_lamps, on_time, lamps = (
        [shop.buy(url, **basket) for _ in sequences]
        for url in (short_lived_url, shop.url)
        for basket in ({"KETTLE": 2}, {"LAMP": 1})
    )
    eventually(lambda: all(admin.get_order(it.order_id)["status"] == "EXPIRED" for it in late + late_lamps))
    # The till takes the six lamps of the expired orders, and four of the six that are still reserved.
    admin.sale(shop.store, "LAMP", {"qty": 10})
    purchases = late + late_lamps + on_time + lamps
    is_over = threading.Event()

    def run_till() -> int:
        sold = 0
        while not is_over.wait(0.1):
            admin.sale(shop.store, "KETTLE", {"qty": 1})
            sold += 1
        return sold

    leader = admin.request("GET", "/cluster")["leader"]["id"]
    is_killed = threading.Event()

    def report_twice(purchase: Purchase, sequence: tuple[str, ...], delay: float) -> None:
        # The first reports are spread around the kill. The others follow it, before there is a new leader.
        is_killed.wait(delay)
        shop.report(purchase, *sequence)
        assert is_killed.wait(30)
        shop.report(purchase, *sequence)

    with ThreadPoolExecutor(len(purchases) + 1) as pool:
        till = pool.submit(run_till)
        try:
            reports = pool.map(report_twice, purchases, cycle(sequences), cycle([0, 0.1, 0.2, 0.4, 30]))
            time.sleep(0.1)
            with killed(leader):
                is_killed.set()
                list(reports)
                assert admin.request("GET", "/cluster")["leader"]["id"] != leader
                collected, cancelled, compensated = (late[n::3] + on_time[n::3] for n in range(3))
                for purchase in compensated:
                    shop.refund_at_provider(purchase)
                for purchase in collected * 2:
                    shop.press("collect", purchase)
                for purchase in cancelled * 2:
                    shop.press("cancel", purchase)
                shop.settle(admin)
        finally:
            is_over.set()

    orders = {it.order_id: admin.get_order(it.order_id) for it in purchases}
    winners = [it for it in lamps if orders[it.order_id]["status"] == "PAID"]
    losers = [it for it in lamps if it not in winners]
    assert len(winners) == 2
    for group, status, kept in [
        (collected, "FULFILLED", 2 * KETTLE_PRICE),
        (cancelled, "CANCELLED", 0),
        (compensated, "PAID", 2 * KETTLE_PRICE - GOODWILL),
        (winners, "PAID", LAMP_PRICE),
        (losers, "CANCELLED", 0),
        (late_lamps, "EXPIRED", 0),
    ]:
        for purchase in group:
            order = orders[purchase.order_id]
            assert (order["status"], purchase.payment.rest, kept_by_records(order)) == (status, kept, kept)
            assert order["payments"][0]["amountMinor"] == purchase.payment.charged
            # The provider caps refunds, so only their number shows one that was requested under two keys.
            assert len(purchase.payment.refunds) == (kept != purchase.payment.charged)
    assert {orders[it.order_id]["payments"][0]["cause"] for it in losers + late_lamps} == {
        "INSUFFICIENT_STOCK"
    }

    def balances(item: str) -> tuple[int, int, int]:
        row = admin.row(shop.store, item)
        return row["onHand"], row["committed"], row["reserved"]

    waiting = 2 * len(compensated)
    assert balances("KETTLE") == (1000 - till.result() - 2 * len(collected), waiting, waiting)
    assert balances("LAMP") == (2, 2, 2)
    # Later tests need every node.
    eventually(lambda: all(node["status"] for node in admin.request("GET", "/cluster/nodes")["nodes"]))


def test_refunds_are_exact_when_they_overtake_other_reports(admin: Any, shop: Shop) -> None:
    unpriced, overtaken, early, split = (shop.buy(shop.url, KETTLE=2) for _ in range(4))
    # These two are cancelled, in whole and in part, before any report has had the amount.
    shop.report(unpriced, "return")
    shop.press("cancel", unpriced)
    shop.report(split, "return")
    admin.cancel_order(split.order_id, {"lines": [{"storeId": shop.store, "itemId": "KETTLE", "qty": 1}]})
    # This one is cancelled before the shop hears of the staff's refund.
    shop.report(overtaken, "success")
    shop.refund_at_provider(overtaken)
    shop.press("cancel", overtaken)
    # The shop hears of this refund before it hears of the payment.
    shop.refund_at_provider(early)
    shop.settle(admin)
    for purchase, kept in [
        (unpriced, 0),
        (split, KETTLE_PRICE),
        (overtaken, 0),
        (early, 2 * KETTLE_PRICE - GOODWILL),
    ]:
        shop.report(purchase, "success", "decline")
        assert (purchase.payment.rest, kept_by_records(admin.get_order(purchase.order_id))) == (kept, kept)


def test_the_shop_refuses_changed_baskets_missing_goods_and_bad_input(admin: Any, shop: Shop) -> None:
    def post(path: str, status: int, **options: Any) -> str:
        return shop.request("POST", shop.url + path, status, **options).text

    buyer = shop.fill_cart(shop.url, LAMP=1)
    post("/cart", 200, data={"LAMP": 5}, headers=buyer)
    assert "Your cart has changed" in post("/checkout", 409, data={"LAMP": 1}, headers=buyer)
    admin.sale(shop.store, "LAMP", {"qty": 8})
    assert "cannot sell" in post("/checkout", 409, data={"LAMP": 5}, headers=buyer)

    changed = shop.buy(shop.url, KETTLE=1)
    admin.replace_order_lines(
        changed.order_id, {"lines": [{"storeId": shop.store, "itemId": "KETTLE", "qty": 5}]}
    )
    post("/webhook", 401, json=changed.success, headers={"signature": provider.sign(b"another message")})
    post("/webhook", 401, json=changed.success)
    shop.request("GET", changed.return_url.replace("SUCCEEDED", "FAILED"), 401)
    assert admin.get_order(changed.order_id)["payments"] == []
    shop.report(changed, "success")
    shop.settle(admin)
    assert changed.payment.rest == 0
    assert (
        "REFUNDED LINES_CHANGED" in shop.request("GET", f"{shop.url}/order?id={changed.order_id}", 200).text
    )

    refusal = post("/cart", 400, data={"LAMP": "<b>1</b>"})
    assert "<b>" not in refusal
    assert "<b>1</b>" in unescape(refusal)
    assert "at least one" in post("/cart", 400, data={"LAMP": 0})
    assert "has no cart" in post("/checkout", 400, headers={"cookie": ""})


def test_a_browser_that_clicks_twice_gets_one_cart_and_one_order(admin: Any, shop: Shop) -> None:
    def submit(page: httpx.Response, **typed: int) -> httpx.Response:
        [action] = re.findall(r'action="([^"]*)"', page.text)[:1]
        form = dict(re.findall(r'name="(\w+)" value="([^"]*)"', page.text.partition("</form>")[0])) | typed
        clicks = [shop.http.build_request("POST", page.url.join(action), data=form) for _ in range(2)]
        return [shop.http.send(click, follow_redirects=True) for click in clicks][-1].raise_for_status()

    # The second purchase starts with the cookie of a cart that has become an order.
    for left in (12, 10):
        products = shop.request("GET", shop.url, 200)
        assert f"LAMP, £40.00, {left} left" in products.text
        payment_page = submit(submit(products, LAMP=2))
        assert "Pay £80.00" in payment_page.text
        assert "Order PAID" in submit(payment_page).text
    assert submit(shop.request("GET", f"{shop.url}/counter", 200)).text.count("<form") == 1
    row = admin.row(shop.store, "LAMP")
    assert (row["onHand"], row["reserved"]) == (10, 2)


def test_the_shop_tells_the_buyer_of_a_launchs_start_and_limit(admin: Any, shop: Shop) -> None:
    def set_cart(lamps: int, status: int) -> str:
        return shop.request("POST", f"{shop.url}/cart", status, data={"LAMP": lamps}).text

    try:
        admin.set_launch("LAMP", {"startsAt": datetime(2999, 3, 1, 9, tzinfo=UTC)})
        for text in (shop.request("GET", shop.url, 200).text, set_cart(1, 409)):
            assert "LAMP goes on sale at 2999-03-01T09:00" in text
        admin.set_launch("LAMP", {"limitPerOwner": 2})
        set_cart(2, 200)
        shop.request("POST", f"{shop.url}/checkout", 303, data={"LAMP": 2})
        assert "LAMP is limited to 2 per customer" in set_cart(1, 409)
        assert admin.launch("LAMP", owner=shop.http.cookies["buyer"])["remaining"] == 0
        shop.fill_cart(shop.url, LAMP=2)
        assert admin.launch("LAMP")["owners"] == 2
    finally:
        admin.end_launch("LAMP")


def test_the_guide_quotes_the_whole_shop() -> None:
    quoted = re.findall(r"```python\n(.*?)```", GUIDE.read_text(), re.DOTALL)
    assert "\n\n".join(quoted) == (PROJECT / "examples" / "shop.py").read_text()


def test_the_guides_purchase_runs_as_printed(admin: Any, store: str, tmp_path: Path) -> None:
    admin.create_sku({"storeId": store, "itemId": "KETTLE", "available": 5})
    [(commands, output)] = re.findall(r"```sh\n([^`]*)```\n\n```text\n([^`]*)```", GUIDE.read_text())
    with ExitStack() as stack:
        port = stack.enter_context(running("provider.py", PROVIDER_PORT=0)).rpartition(":")[2]
        url = stack.enter_context(running("shop.py", SHOP_PORT=0, SHOP_STORE=store, PROVIDER_PORT=port))
        script = commands.replace("http://127.0.0.1:8000", url)
        environment = {"PATH": os.environ["PATH"], "HOME": str(tmp_path)}
        result = subprocess.run(
            ["bash", "-euc", script], cwd=tmp_path, env=environment, capture_output=True, text=True
        )
        assert result.stdout == output, result.stderr
        [order] = admin.orders(store_id=store)
        # Only the webhook has the amount.
        eventually(
            lambda: admin.get_order(order["orderId"])["payments"][0].get("amountMinor") == 2 * KETTLE_PRICE
        )
    assert admin.row(store, "KETTLE")["onHand"] == 3
