"""The example shop as real processes on the real cluster, and the checkout guide that quotes it."""

import os
import re
import socket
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
from urllib.error import HTTPError

import httpx
import provider
import pytest
from fakes import eventually
from test_failover import cluster_directory, killed

import holdfast

PROJECT = Path(__file__).parent.parent
GUIDE = PROJECT.parent.parent / "docs" / "guides" / "checkout.md"
KETTLE_PRICE, LAMP_PRICE, GOODWILL = 2500, 4000, 1000
SHORT_TTL_MS = 5000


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


def programs_path() -> str:
    """A search path that starts with the programs of the running cluster."""
    pid = (cluster_directory() / "node-1" / "pid").read_text().strip()
    return f"{Path(f'/proc/{pid}/exe').readlink().parent}:{os.environ['PATH']}"


def run_holdfast(*arguments: str | Path) -> bytes:
    return subprocess.check_output(["holdfast", *arguments], env=os.environ | {"PATH": programs_path()})


@dataclass
class Purchase:
    """An order whose buyer has had one card declined and has paid with another. The shop knows neither."""

    order_id: str
    payment: provider.Payment
    decline: provider.Message
    return_url: str
    success: provider.Message

    def refunds(self) -> list[int]:
        """The amounts that have reached the buyer."""
        return [refund.amount for refund in self.payment.refunds if not refund.failed]


@dataclass
class Shop:
    """The shop, and a provider whose webhooks wait in `outbox`."""

    store: str
    key_file: Path
    http: httpx.Client
    provider: provider.Provider
    outbox: list[provider.Message]
    url: str = field(init=False)

    def run_copy(self) -> AbstractContextManager[str]:
        settings = {"PROVIDER_PORT": self.provider.server_port, "HOLDFAST_API_KEY_FILE": self.key_file}
        return running("shop.py", SHOP_PORT=0, SHOP_STORE=self.store, **settings)

    def request(self, method: str, url: str, status: int, **options: Any) -> httpx.Response:
        response = self.http.request(method, url, **options)
        assert response.status_code == status, response.text
        return response

    def fill_cart(self, **basket: int) -> dict[str, str]:
        """Returns the headers of the buyer's next requests."""
        response = self.request("POST", f"{self.url}/cart", 200, data=basket, headers={"cookie": ""})
        return {"cookie": f"cart={response.cookies['cart']}"}

    def buy(self, by: str, **basket: int) -> Purchase:
        buyer = self.fill_cart(**basket)
        first, second = (self.request("POST", f"{self.url}/checkout", 303, headers=buyer) for _ in "12")
        page = first.headers["location"]
        assert second.headers["location"] == page, "a second click must lead to the same payment"
        return self.pay(page, by)

    def pay(self, page: str, by: str) -> Purchase:
        self.request("POST", page, 200, data={"by": "declined"})
        return_url = self.request("POST", page, 303, data={"by": by}).headers["location"]
        payment = self.provider.payments[page.partition("id=")[2]]
        _, decline, _, success = (it for it in self.outbox if it["id"] == payment.id)
        return Purchase(payment.order_id, payment, decline, return_url, success)

    def paid(self, by: str, kettles: int = 2) -> Purchase:
        purchase = self.buy(by, KETTLE=kettles)
        self.report(purchase, "success")
        return purchase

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

    def at_dashboard(self, action: str, purchase: Purchase, **fields: object) -> None:
        self.request("POST", f"{self.provider.url}/{action}", 303, data={"id": purchase.payment.id, **fields})

    def press(self, action: str, purchase: Purchase, status: int = 303) -> httpx.Response:
        return self.request("POST", f"{self.url}/{action}", status, data={"id": purchase.order_id})

    def cancel_kettle(self, admin: Any, purchase: Purchase, refund_id: str, amount: int | None = None) -> Any:
        body = {"refundId": refund_id, "lines": [{"storeId": self.store, "itemId": "KETTLE", "qty": 1}]}
        price = {} if amount is None else {"amountMinor": amount, "currency": "GBP"}
        return admin.cancel_order(purchase.order_id, body | price)

    def await_refunds(self, admin: holdfast.Client) -> None:
        eventually(lambda: not list(admin.orders(status="REFUND_DUE", store_id=self.store)))

    def settle(self, admin: holdfast.Client) -> None:
        """Waits until no refund is due, and delivers every webhook twice, the newest first."""
        for _ in range(2):
            self.await_refunds(admin)
            for message in self.outbox[::-1]:
                self.send_webhook(message)
        self.await_refunds(admin)


@pytest.fixture(autouse=True)
def secret(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PROVIDER_SECRET", uuid.uuid4().hex)


@pytest.fixture(scope="module")
def sell_key(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("shop") / "key"
    path.write_bytes(run_holdfast("key", "create", "reference-shop", "--role", "sell"))
    return path


@pytest.fixture
def shop(admin: holdfast.Client, store: str, sell_key: Path) -> Iterator[Shop]:
    admin.create_sku({"storeId": store, "itemId": "KETTLE", "available": 1000})
    admin.create_sku({"storeId": store, "itemId": "LAMP", "available": 12})
    outbox: list[provider.Message] = []
    with ExitStack() as stack:
        stand_in = stack.enter_context(provider.Provider(0, lambda _, message: outbox.append(message)))
        threading.Thread(target=stand_in.serve_forever, daemon=True).start()
        stack.callback(stand_in.shutdown)
        http = stack.enter_context(httpx.Client(trust_env=False, timeout=30))
        shop = Shop(store, sell_key, http, stand_in, outbox)
        shop.url = stack.enter_context(shop.run_copy())
        yield shop


@pytest.fixture
def second_copy(shop: Shop) -> Iterator[None]:
    """Competes with the first copy of the shop to settle every payment."""
    with shop.run_copy():
        yield


@contextmanager
def short_lived_carts(admin: Any) -> Iterator[None]:
    usual = admin.request("GET", "/config")["defaultHoldTtlMs"]
    admin.request("PUT", "/config", {"defaultHoldTtlMs": SHORT_TTL_MS})
    try:
        yield
    finally:
        admin.request("PUT", "/config", {"defaultHoldTtlMs": usual})


def outcome(admin: Any, purchase: Purchase) -> tuple[str, int]:
    """The order's status, and the money that the shop has kept, on which Holdfast and the provider agree."""
    order = admin.get_order(purchase.order_id)
    [payment] = [it for it in order["payments"] if it["paymentId"] == purchase.payment.id]
    assert not order["refundDue"]
    refunded = sum(it["amountMinor"] for it in order["refunds"] if it["paymentId"] == purchase.payment.id)
    kept = payment["amountMinor"] - refunded if payment["status"] == "ACCEPTED" else 0
    assert kept == purchase.payment.rest
    return order["status"], kept


@pytest.mark.usefixtures("second_copy")
def test_money_and_stock_are_exact_whatever_the_order_of_reports_while_the_leader_is_killed(
    admin: Any, shop: Shop
) -> None:
    sequences = list(permutations(["decline", "return", "success"]))

    def buy_six(**basket: int) -> list[Purchase]:
        return [shop.buy(by, **basket) for by in ("card", "bank", "bank", "bank", "card", "bank")]

    with short_lived_carts(admin):
        late, late_lamps = buy_six(KETTLE=2), buy_six(LAMP=1)
    on_time, lamps = buy_six(KETTLE=2), buy_six(LAMP=1)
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
                    shop.at_dashboard("refund", purchase, amount=GOODWILL)
                for purchase in collected * 2:
                    shop.press("collect", purchase)
                for purchase in cancelled * 2:
                    shop.press("cancel", purchase)
                shop.settle(admin)
        finally:
            is_over.set()

    losers = [it for it in lamps if admin.get_order(it.order_id)["status"] == "PLACED"]
    assert len(losers) == 4
    for group, status, kept in [
        (collected, "FULFILLED", 2 * KETTLE_PRICE),
        (cancelled, "CANCELLED", 0),
        (compensated, "PAID", 2 * KETTLE_PRICE - GOODWILL),
        (losers, "PLACED", 0),
        (late_lamps, "EXPIRED", 0),
    ]:
        for purchase in group:
            assert outcome(admin, purchase) == (status, kept)
            assert purchase.payment.outcome != "AUTHORIZED"
    for winner in (it for it in lamps if it not in losers):
        is_captured = winner.payment.outcome == "SUCCEEDED"
        assert outcome(admin, winner) == (("PAID", LAMP_PRICE) if is_captured else ("COMMITTED", 0))
    for refunded in (it for it in losers + late_lamps if it.refunds()):
        assert admin.get_order(refunded.order_id)["payments"][0]["cause"] == "INSUFFICIENT_STOCK"

    def balances(item: str) -> tuple[int, int, int]:
        row = admin.row(shop.store, item)
        return row["onHand"], row["committed"], row["reserved"]

    waiting = 2 * len(compensated)
    assert balances("KETTLE") == (1000 - till.result() - 2 * len(collected), waiting, waiting)
    assert balances("LAMP") == (2, 2, 6)
    # Later tests need every node.
    eventually(lambda: all(node["status"] for node in admin.request("GET", "/cluster/nodes")["nodes"]))


def test_a_card_is_captured_at_collection_less_what_was_cancelled(admin: Any, shop: Shop) -> None:
    whole, priced, unpriced, twice, in_store = (shop.paid("card", kettles=3) for _ in range(5))
    shop.cancel_kettle(admin, priced, "a", 2000)
    shop.cancel_kettle(admin, unpriced, "a")
    shop.cancel_kettle(admin, twice, "a")
    shop.cancel_kettle(admin, twice, "b")
    # The shop captures an order that the store has handed over. That poll has passed the others by.
    admin.fulfil_order(in_store.order_id, {"fulfillmentId": "till"})
    eventually(lambda: in_store.payment.outcome == "SUCCEEDED")
    for purchase in (whole, priced, unpriced, twice):
        assert (purchase.payment.outcome, purchase.refunds()) == ("AUTHORIZED", [])
        shop.press("collect", purchase)
    shop.settle(admin)
    for purchase, captured, refunds in [
        (whole, 7500, []),
        (priced, 5500, []),
        (unpriced, 5000, []),
        (twice, 7500, [2500, 2500]),
        (in_store, 7500, []),
    ]:
        assert (purchase.payment.amount, purchase.refunds()) == (captured, refunds)
        assert outcome(admin, purchase) == ("FULFILLED", captured - sum(refunds))


def test_an_authorization_is_voided_if_nothing_of_it_is_owed(admin: Any, shop: Shop) -> None:
    too_late = shop.buy("card", LAMP=1)
    admin.sale(shop.store, "LAMP", {"qty": 12})
    shop.report(too_late, "success")
    cancelled, piecemeal, with_fee = (shop.paid("card") for _ in range(3))
    shop.press("cancel", cancelled)
    shop.cancel_kettle(admin, piecemeal, "a")
    shop.press("cancel", piecemeal)
    admin.cancel_order(with_fee.order_id, {"amountMinor": 4500, "currency": "GBP"})
    shop.settle(admin)
    for purchase, status in [(too_late, "PLACED"), (cancelled, "CANCELLED"), (piecemeal, "CANCELLED")]:
        assert (purchase.payment.outcome, outcome(admin, purchase)) == ("REVOKED", (status, 0))
    assert (with_fee.refunds(), outcome(admin, with_fee)) == ([], ("CANCELLED", 500))


def test_no_goods_leave_after_a_failed_capture_until_the_buyer_pays_again(admin: Any, shop: Shop) -> None:
    refused, lapsed, rejected_late = shop.paid("uncapturable"), shop.paid("card"), shop.paid("bank")
    shop.at_dashboard("fail", lapsed)
    shop.at_dashboard("fail", rejected_late)
    shop.send_webhook(shop.outbox[-1])
    for purchase in (refused, lapsed, rejected_late):
        assert "Hand nothing over" in shop.press("collect", purchase, 409).text
    shop.settle(admin)
    assert admin.row(shop.store, "KETTLE")["onHand"] == 1000
    for purchase in (refused, lapsed, rejected_late):
        assert outcome(admin, purchase) == ("PLACED", 0)
        again = shop.pay(shop.press("pay", purchase).headers["location"], "card")
        shop.report(again, "return")
        shop.press("collect", again)
        assert outcome(admin, again) == ("FULFILLED", 2 * KETTLE_PRICE)


def test_a_capture_that_fails_after_the_collection_leaves_a_payment_due(admin: Any, shop: Shop) -> None:
    purchase = shop.paid("card")
    shop.press("collect", purchase)
    shop.at_dashboard("fail", purchase)
    shop.settle(admin)
    [order] = admin.orders(payment_due=True, store_id=shop.store)
    assert (order["orderId"], order["payments"][0]["status"]) == (purchase.order_id, "REVOKED")


@pytest.mark.parametrize("is_racing", [False, True])
def test_a_buyer_who_cancels_before_the_webhook_of_a_staff_refund_gets_the_rest(
    admin: Any, shop: Shop, is_racing: bool
) -> None:
    purchase = shop.paid("bank")
    requested: list[int] = []

    def refund(new: provider.Message) -> provider.Message:
        if is_racing and not requested:  # The shop has just looked, and so asks for all 50.
            shop.provider.pay_back(purchase.payment, GOODWILL, {})
        requested.append(new["amount"])
        return shop.provider.refund_for_shop(new)

    shop.provider.routes["POST /api/refunds"] = shop.provider.api(refund)
    if not is_racing:
        shop.at_dashboard("refund", purchase, amount=GOODWILL)
    shop.press("cancel", purchase)
    shop.settle(admin)
    assert requested == ([5000, 4000] if is_racing else [4000])
    assert (purchase.refunds(), outcome(admin, purchase)) == ([1000, 4000], ("CANCELLED", 0))


def test_a_staff_refund_may_overtake_the_report_of_its_payment(admin: Any, shop: Shop) -> None:
    bought, too_late = shop.buy("bank", KETTLE=2), shop.buy("bank", LAMP=1)
    admin.sale(shop.store, "LAMP", {"qty": 12})
    for purchase in (bought, too_late):
        shop.at_dashboard("refund", purchase, amount=GOODWILL)
    shop.settle(admin)
    assert outcome(admin, bought) == ("PAID", 4000)
    assert (too_late.refunds(), outcome(admin, too_late)) == ([1000, 3000], ("PLACED", 0))


@pytest.mark.usefixtures("second_copy")
def test_a_refund_that_fails_is_paid_again_once(admin: Any, shop: Shop) -> None:
    cancelled, unpriced, by_staff = (shop.paid("bank") for _ in range(3))
    too_late = shop.buy("bank", LAMP=1)
    admin.sale(shop.store, "LAMP", {"qty": 12})
    shop.press("cancel", cancelled)
    shop.cancel_kettle(admin, unpriced, "a")
    shop.at_dashboard("refund", by_staff, amount=GOODWILL)
    shop.settle(admin)
    cases = [(cancelled, 5000), (unpriced, 2500), (by_staff, 1000), (too_late, 4000)]
    for failures in (1, 2):
        for purchase, _ in cases:
            shop.at_dashboard("fail", purchase, refund=purchase.payment.refunds[-1].id)
        shop.settle(admin)
        for purchase, amount in cases:
            assert (len(purchase.payment.refunds), purchase.refunds()) == (failures + 1, [amount])
            assert outcome(admin, purchase)[1] == purchase.payment.amount - amount


def test_a_mistyped_refund_that_is_withdrawn_is_not_deducted(admin: Any, shop: Shop) -> None:
    purchase = shop.paid("card")
    for refund_id, amount in [("typo", 3000), ("meant", 300)]:
        admin.request_refund(
            purchase.order_id, {"refundId": refund_id, "amountMinor": amount, "currency": "GBP"}
        )
    admin.dismiss_refund(purchase.order_id, {"refundId": "typo"})
    shop.press("collect", purchase)
    shop.settle(admin)
    assert (purchase.refunds(), outcome(admin, purchase)) == ([], ("FULFILLED", 4700))


def test_a_refund_of_nothing_is_recorded_and_not_sent(admin: Any, shop: Shop) -> None:
    purchase = shop.paid("bank")
    shop.cancel_kettle(admin, purchase, "a", 0)
    shop.settle(admin)
    assert (purchase.refunds(), outcome(admin, purchase)) == ([], ("PAID", 5000))


@contextmanager
def restored(backup: Path) -> Iterator[dict[str, str]]:
    """Runs a node from a backup, as in a rehearsal. Yields the environment of its clients."""
    with socket.socket() as first, socket.socket() as second:
        for reserved in (first, second):
            reserved.bind(("127.0.0.1", 0))
        http, peer = (f"127.0.0.1:{it.getsockname()[1]}" for it in (first, second))
    directory = backup.parent / "rehearsal"
    run_holdfast("setup", "init", "--dir", directory, http)
    run_holdfast("restore", backup, "--into", directory, "--cluster", f"1={peer}/{http}")
    [run_node] = directory.glob("hosts/*/run-node")
    with subprocess.Popen([run_node, "--dir", directory / "node-1"], env={"PATH": programs_path()}) as node:
        try:
            script = ["bash", "-c", '. "$0" && env', str(directory / "env")]
            lines = subprocess.check_output(script, env={"PATH": programs_path()}, text=True).splitlines()
            yield dict(line.split("=", 1) for line in lines if line.startswith("HOLDFAST_"))
        finally:
            node.kill()


def test_no_refund_is_paid_twice_after_a_restore_although_the_provider_has_forgotten_its_keys(
    admin: Any, shop: Shop, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    repeated, changed = shop.paid("bank", kettles=4), shop.paid("bank", kettles=4)
    run_holdfast("backup", tmp_path / "backup")
    for purchase in (repeated, changed):
        shop.cancel_kettle(admin, purchase, "a")
    shop.settle(admin)
    shop.provider.keys.clear()
    lookups: list[str] = []

    def list_reports(query: provider.Message) -> object:
        lookups.append(query["id"])
        return shop.provider.list_reports(query)

    shop.provider.routes["POST /api/reports"] = shop.provider.api(list_reports)
    with restored(tmp_path / "backup") as environment:
        for name, value in environment.items():
            monkeypatch.setenv(name, value)
        with holdfast.Client.from_env(timeout=60) as new, shop.run_copy():
            assert new.get_order(repeated.order_id)["refunds"] == []
            shop.cancel_kettle(new, repeated, "a")
            # This one has another key, so the shop must wait for a person.
            shop.cancel_kettle(new, changed, "b")
            eventually(lambda: lookups.count(changed.payment.id) > 1)
            assert (changed.refunds(), new.get_order(changed.order_id)["refundDue"]) == ([2500], True)
            [lost] = changed.payment.refunds
            new.dismiss_refund(changed.order_id, {"refundId": "b"})
            paid: Any = {"refundId": lost.id, "amountMinor": lost.amount, "currency": "GBP", "paid": True}
            new.request_refund(changed.order_id, paid | {"paymentId": changed.payment.id})
            shop.cancel_kettle(new, changed, "c")
            shop.await_refunds(new)
            assert (repeated.refunds(), outcome(new, repeated)) == ([2500], ("PAID", 7500))
            assert (changed.refunds(), outcome(new, changed)) == ([2500, 2500], ("PAID", 5000))


def test_the_provider_refuses_what_real_ones_refuse(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    def refusal(call: Any, *arguments: object) -> str:
        with pytest.raises(HTTPError) as error:
            call(*arguments)
        with error.value as response:
            return response.read().decode()

    monkeypatch.setattr(provider, "PORT", shop.provider.server_port)
    payment = shop.buy("card", KETTLE=2).payment
    assert "is AUTHORIZED" in refusal(provider.refund, "k", payment.id, 1, {})
    assert "1 to 5000" in refusal(provider.capture, payment.id, 5001)
    provider.capture(payment.id, 4000)
    assert "is SUCCEEDED" in refusal(provider.void, payment.id)
    assert "4000 pence left" in refusal(provider.refund, "k", payment.id, 4001, {})
    assert "at most 64" in refusal(provider.refund, "k" * 65, payment.id, 1, {})
    assert provider.refund("k" * 64, payment.id, 1, {}) == provider.refund("k" * 64, payment.id, 1, {})
    assert "another request" in refusal(provider.refund, "k" * 64, payment.id, 2, {})
    shop.provider.keys.clear()
    provider.refund("k" * 64, payment.id, 1, {})
    assert payment.rest == 3998


def test_the_shop_refuses_changed_baskets_missing_goods_and_bad_input(admin: Any, shop: Shop) -> None:
    def post(path: str, status: int, **options: Any) -> str:
        return shop.request("POST", shop.url + path, status, **options).text

    buyer = shop.fill_cart(LAMP=1)
    post("/cart", 200, data={"LAMP": 5}, headers=buyer)
    checkout = shop.request("POST", f"{shop.url}/checkout", 200, headers=buyer, follow_redirects=True)
    assert "Pay £200.00" in checkout.text, "the price is that of the order, whatever the page showed"
    buyer = shop.fill_cart(LAMP=5)
    admin.sale(shop.store, "LAMP", {"qty": 8})
    assert "cannot sell" in post("/checkout", 409, headers=buyer)

    changed = shop.buy("bank", KETTLE=1)
    admin.replace_order_lines(
        changed.order_id, {"lines": [{"storeId": shop.store, "itemId": "KETTLE", "qty": 5}]}
    )
    post("/webhook", 401, json=changed.success, headers={"signature": provider.sign(b"another message")})
    post("/webhook", 401, json=changed.success)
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
        assert "Order COMMITTED" in submit(payment_page).text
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
        shop.request("POST", f"{shop.url}/checkout", 303)
        assert "LAMP is limited to 2 per customer" in set_cart(1, 409)
        assert admin.launch("LAMP", owner=shop.http.cookies["buyer"])["remaining"] == 0
        shop.fill_cart(LAMP=2)
        assert admin.launch("LAMP")["owners"] == 2
    finally:
        admin.end_launch("LAMP")


def test_the_guides_first_checkout_runs_as_printed(admin: Any, store: str) -> None:
    admin.create_sku({"storeId": store, "itemId": "KETTLE", "available": 5})
    [(source, output)] = re.findall(r"```python\n([^`]*)```\n\n```text\n([^`]*)```", GUIDE.read_text())
    environment = os.environ | {"PYTHONPATH": str(PROJECT / "src")}
    command = [sys.executable, "-c", source.replace("Leeds", store)]
    assert subprocess.check_output(command, env=environment, text=True) == output
    assert admin.row(store, "KETTLE")["onHand"] == 3


def test_the_guides_other_code_is_the_shops() -> None:
    _, *quoted = re.findall(r"```python\n(.*?)```", GUIDE.read_text(), re.DOTALL)
    assert quoted
    for block in quoted:
        assert block in (PROJECT / "examples" / "shop.py").read_text()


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
    assert admin.row(store, "KETTLE")["onHand"] == 3
