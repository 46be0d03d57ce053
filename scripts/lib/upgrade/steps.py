"""Tries the changelog's steps for upgrading from 0.6, with requests that 0.6's manual shows.

usage: steps.py RELEASED_NODE NODE

Each case runs on a new cluster of both programs, with and without its step. Without the step its result must
change, and with the step it must be that of 0.6 on both. A case's docstring quotes its step in CHANGELOG.md.
"""

import contextlib
import http.client
import json
import secrets
import socket
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

Json = dict[str, Any]
ADMIN_KEY = secrets.token_hex(16)
MINUTE_MS = 60_000


@dataclass
class Shop:
    """A caller with a store of its own, which has two units of an item of its own."""

    address: str
    takes_step: bool = False
    name: str = field(default_factory=lambda: secrets.token_hex(4))

    def step(self, **fields: Any) -> Json:
        return fields if self.takes_step else {}

    def send(self, method: str, path: str, key: str = ADMIN_KEY, **body: Any) -> tuple[int, Json]:
        headers = {"Authorization": f"Bearer {key}", "Content-Type": "application/json"}
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=30)) as connection:
            connection.request(method, path, None if method == "GET" else json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, json.load(response)

    def call(self, method: str, path: str, **body: Any) -> Json:
        status, response = self.send(method, path, **body)
        if status >= 300:
            raise RuntimeError(f"{method} {path} {body}: {response}")
        return response

    def result(self, method: str, path: str, **body: Any) -> str:
        """Returns the status of a request that may conflict, but must be well-formed."""
        status, response = self.send(method, path, **body)
        if status not in (200, 201, 409):
            raise RuntimeError(f"{method} {path} {body}: {response}")
        return str(status)

    @property
    def row(self) -> str:
        return f"/inventory/{self.name}/items/{self.name}"

    def lines(self, qty: int) -> list[Json]:
        return [{"storeId": self.name, "itemId": self.name, "qty": qty}]

    def hold(self, qty: int, **fields: Any) -> str:
        return str(self.call("POST", "/holds", lines=self.lines(qty), **fields)["holdId"])

    def order(self, qty: int, **fields: Any) -> str:
        order = self.call("POST", "/orders", lines=self.lines(qty), fulfillment="DEFERRED", **fields)
        return f"/orders/{order['orderId']}"

    def pay(self, order: str, **fields: Any) -> str:
        paid = self.call("POST", f"{order}/payment", paymentId=self.name, outcome="SUCCEEDED", **fields)
        return str(paid["payments"][0]["status"])

    def await_expiry(self, path: str) -> None:
        wait_until(lambda: self.call("GET", path)["status"] == "EXPIRED")

    def edit(self, order: str) -> str:
        version = self.step(ifVersion=self.call("GET", order)["version"])
        return self.result("PUT", f"{order}/lines", editId="last", lines=self.lines(1), **version)


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("the node did not reach the expected state within a minute")
        time.sleep(0.1)


def now() -> str:
    return datetime.now(UTC).isoformat()


def lifetime(record: Json) -> str:
    is_short = record["expiresInMs"] is not None and record["expiresInMs"] <= 15 * MINUTE_MS
    return "expires" if is_short else "lasts"


def fulfillment(shop: Shop) -> str:
    """Send `"fulfillment":"IMMEDIATE"`"""
    order = shop.call("POST", "/orders", lines=shop.lines(1), **shop.step(fulfillment="IMMEDIATE"))
    shop.pay(f"/orders/{order['orderId']}")
    return f"{shop.call('GET', shop.row)['onHand']} on hand"


def late_payment(shop: Shop) -> str:
    """Send `"reacquire":false`"""
    order = shop.order(1, ttlSeconds=1)
    shop.await_expiry(order)
    return shop.pay(order, **shop.step(reacquire=False))


def failure_after_success(shop: Shop) -> str:
    """Send `"merge":false`"""
    order = shop.order(1)
    shop.pay(order)
    failure = {"paymentId": shop.name, "outcome": "FAILED", **shop.step(merge=False)}
    return shop.result("POST", f"{order}/payment", **failure)


def short_confirm(shop: Shop, **step: Any) -> str:
    hold = shop.hold(2)
    shop.call("POST", f"{shop.row}/sale", qty=1)
    return shop.result("POST", f"/holds/{hold}/confirm", **shop.step(**step))


def short_confirm_dated(shop: Shop) -> str:
    """Send `occurredAt` if the goods have left"""
    return short_confirm(shop, occurredAt=now())


def short_confirm_accepted(shop: Shop) -> str:
    """or else `"ifShort":"ACCEPT"`"""
    return short_confirm(shop, ifShort="ACCEPT")


def late_commit(shop: Shop) -> str:
    """Send the order's `ifVersion`"""
    order = shop.order(1, ttlSeconds=2)
    version = shop.call("GET", order)["version"]
    shop.await_expiry(order)
    return shop.result("POST", f"{order}/commit", **shop.step(ifVersion=version))


def second_checkout(shop: Shop) -> str:
    """Send a new `orderId` with each checkout"""
    cart = shop.hold(1)
    shop.call("POST", "/orders", fromHoldId=cart, **shop.step(orderId=f"O-{uuid.uuid4()}"))
    return shop.result("POST", "/orders", fromHoldId=cart, **shop.step(orderId=f"O-{uuid.uuid4()}"))


def grown_order_by_hold(shop: Shop) -> str:
    """Send the `holdId`"""
    order = shop.order(1)
    grown = shop.call("PUT", f"{order}/lines", lines=shop.lines(2))
    return shop.pay(order, **shop.step(holdId=grown["holdId"]))


def grown_order_by_lines(shop: Shop) -> str:
    """or the `expectedLines` that the buyer saw"""
    order = shop.order(1)
    shop.call("PUT", f"{order}/lines", lines=shop.lines(2))
    return shop.pay(order, **shop.step(expectedLines=[{"itemId": shop.name, "qty": 2}]))


def edit_after_cancellation(shop: Shop) -> str:
    """Send `ifVersion` with every edit"""
    order = shop.order(2)
    shop.pay(order)
    shop.call("POST", f"{order}/cancel", refundId="first", lines=shop.lines(1))
    return shop.edit(order)


def edit_after_hand_over(shop: Shop) -> str:
    """Send `ifVersion` with every edit"""
    order = shop.order(2)
    shop.pay(order)
    shop.call("POST", f"{order}/fulfillments", fulfillmentId="first", lines=shop.lines(1))
    return shop.edit(order)


def edit_after_edit(shop: Shop) -> str:
    """Send `ifVersion` with every edit"""
    order = shop.order(1)
    shop.pay(order)
    shop.call("PUT", f"{order}/lines", editId="first", lines=shop.lines(2))
    return shop.edit(order)


def closed_store_paused(shop: Shop) -> str:
    """Pause a store that still serves its orders"""
    order = shop.order(1)
    shop.call("PUT", f"/stores/{shop.name}", tradingState="PAUSED" if shop.takes_step else "CLOSED")
    return shop.pay(order)


def closed_store_accepted(shop: Shop) -> str:
    """or send `"ifShort":"ACCEPT"`"""
    order = shop.order(1)
    shop.call("PUT", f"/stores/{shop.name}", tradingState="CLOSED")
    return shop.result("POST", f"{order}/commit", **shop.step(ifShort="ACCEPT"))


def waiting_for_a_delivery(shop: Shop) -> str:
    """Send `acceptUntil` for buyers who will wait"""
    due = "2099-03-01T00:00:00Z"
    shop.call("POST", "/transfers", itemId=shop.name, toStoreId=shop.name, qty=3, expectedAt=due)
    order = shop.order(2, **shop.step(acceptUntil=due))
    shop.order(3, acceptUntil=due)
    shop.call("POST", f"{shop.row}/sale", qty=2)
    return shop.pay(order)


def confirm_beyond_a_launch(shop: Shop) -> str:
    """Give that key the `stock` role"""
    roles = ["sell", "stock"] if shop.takes_step else ["sell"]
    key = shop.call("POST", "/keys", name=shop.name, roles=roles)["secret"]
    shop.call("PUT", f"/catalog/{shop.name}/launch", limitPerOwner=1)
    hold = shop.hold(1, owner="ann", ttlSeconds=1)
    shop.await_expiry(f"/holds/{hold}")
    shop.hold(1, owner="ann")
    return shop.result("POST", f"/holds/{hold}/confirm", key=key, occurredAt=now())


def merged_launch(shop: Shop) -> str:
    """end the merged item's launch first"""
    old = f"/catalog/{shop.name}-old"
    shop.call("PUT", old, name="Console")
    shop.call("PUT", f"{old}/launch", limitPerOwner=1)
    shop.call("PUT", f"/catalog/{shop.name}/launch", limitPerOwner=2)
    if shop.takes_step:
        shop.call("DELETE", f"{old}/launch")
    shop.call("POST", f"{old}/merge", into=shop.name)
    return shop.result("POST", "/holds", lines=shop.lines(2), owner="ann")


def deposit(shop: Shop) -> str:
    """The deposit removes the deadline. | Send `ttlSeconds`"""
    previous = shop.call("GET", "/config")["defaultOrderTtlMs"]
    shop.call("PUT", "/config", defaultOrderTtlMs=15 * MINUTE_MS)
    order = shop.order(1, **shop.step(ttlSeconds=900))
    shop.call("PUT", "/config", defaultOrderTtlMs=previous)
    shop.pay(order, partial=True)
    return lifetime(shop.call("GET", order))


def hold_deadline(shop: Shop) -> str:
    """Send a long `ttlSeconds`"""
    return lifetime(shop.call("GET", f"/holds/{shop.hold(1, **shop.step(ttlSeconds=86_400))}"))


def order_deadline(shop: Shop) -> str:
    """Send a long `ttlSeconds`"""
    return lifetime(shop.call("GET", shop.order(1, **shop.step(ttlSeconds=86_400))))


CASES: list[Callable[[Shop], str]] = [
    fulfillment,
    late_payment,
    failure_after_success,
    short_confirm_dated,
    short_confirm_accepted,
    late_commit,
    second_checkout,
    grown_order_by_hold,
    grown_order_by_lines,
    edit_after_cancellation,
    edit_after_hand_over,
    edit_after_edit,
    closed_store_paused,
    closed_store_accepted,
    waiting_for_a_delivery,
    confirm_beyond_a_launch,
    merged_launch,
    deposit,
    hold_deadline,
    order_deadline,
]


@contextlib.contextmanager
def cluster(program: str) -> Iterator[str]:
    """Runs a new cluster of one node, and yields its address."""
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        address, peer = (f"127.0.0.1:{server.getsockname()[1]}" for server in (first, second))

    def is_ready() -> bool:
        with contextlib.suppress(ConnectionError):
            return Shop(address).send("GET", "/config")[0] == 200
        return False

    with tempfile.TemporaryDirectory() as directory:
        key_file = Path(directory, "admin-key")
        key_file.touch(mode=0o600)
        key_file.write_text(ADMIN_KEY)
        command = [program, "--id=1", f"--dir={directory}/data", f"--http={address}", f"--peer={peer}"]
        command += [f"--cluster=1={peer}/{address}", f"--admin-key-file={key_file}", "--log-level=error"]
        with subprocess.Popen(command, env={}) as node:
            try:
                wait_until(is_ready)
                yield address
            finally:
                node.kill()


def run(case: Callable[[Shop], str], address: str, takes_step: bool) -> str:
    shop = Shop(address, takes_step)
    shop.call("POST", "/admin/newSKU", storeId=shop.name, itemId=shop.name, available=2)
    return case(shop)


def main(released_node: str, node: str) -> int:
    changelog = (Path(__file__).parents[3] / "CHANGELOG.md").read_text()
    steps = changelog.split("### Upgrading from 0.6")[1].split("\n## ")[0]
    failures = 0
    print("case | 0.6 | 0.6 with the step | this build | this build with the step")
    with cluster(released_node) as old, cluster(node) as new:
        for case in CASES:
            results = [run(case, address, step) for address in (old, new) for step in (False, True)]
            before, prepared, changed, kept = results
            has_passed = before == prepared == kept != changed and str(case.__doc__) in steps
            failures += not has_passed
            print(" | ".join([case.__name__, *results]))
            print(f"release example: {'passed' if has_passed else 'failed'} step:{case.__name__}")
    return 1 if failures else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    sys.exit(main(*sys.argv[1:]))
