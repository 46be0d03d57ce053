"""Prints the longest call through a load balancer while the leader is paused: scripts/sdk-python stall."""

import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from balancers import admin_key, balancer
from test_failover import paused

CALLERS = 4
PAUSE_SECONDS = 8


@pytest.mark.parametrize("per_request", [False, True])
def test_stall(
    connect: Any, admin: Any, store: str, per_request: bool, request: pytest.FixtureRequest
) -> None:
    def call_until(end: float) -> list[float]:
        seconds = []
        while (start := time.monotonic()) < end:
            client.receive(store, "A", {"qty": 1})
            written = time.monotonic()
            client.row(store, "A")
            seconds += [written - start, time.monotonic() - written]
            time.sleep(0.05)
        return seconds

    with balancer(admin, per_request=per_request) as address, ThreadPoolExecutor(CALLERS) as pool:
        client = connect(address, api_key=admin_key(), timeout=60)
        # Imports and discovery are not part of the stall.
        client.row(store, "A")
        # The calls start a second before the pause, and end a second after it.
        results = pool.map(call_until, [time.monotonic() + PAUSE_SECONDS + 2] * CALLERS)
        time.sleep(1)
        with paused(admin.request("GET", "/cluster")["leader"]["id"]):
            time.sleep(PAUSE_SECONDS)
        seconds = [it for result in results for it in result]
    kind, unit = request.node.callspec.params["connect"], "request" if per_request else "connection"
    print(f"\n{kind}, balanced per {unit}: the longest of {len(seconds)} calls took {max(seconds):.2f} s")
    assert admin.row(store, "A")["onHand"] == 10 + len(seconds) // 2
