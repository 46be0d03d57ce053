"""Heartbeats against the real cluster, and events through a real store agent."""

import os
import socket
import subprocess
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from fakes import DROP, Request, eventually

import holdfast
from holdfast.sync_service_types import EventResults, StoreEvent

OVERDUE: holdfast.types.Heartbeat = {"completeThrough": "2020-01-01T00:00:00Z", "backlog": 7}


def current() -> holdfast.types.Heartbeat:
    return {"completeThrough": datetime.now(UTC).isoformat(), "silentAfterSeconds": 3600}


def agent_program() -> str:
    """The agent is beside the programs that scripts/cluster runs."""
    profile = os.environ.get("HOLDFAST_PROFILE") or "release"
    built = Path(os.environ.get("CARGO_TARGET_DIR") or "target", "debug" if profile == "dev" else profile)
    return str(Path(__file__).parents[3] / (os.environ.get("HOLDFAST_BIN") or built) / "holdfast-agent")


@pytest.fixture
def agent(admin: holdfast.Client, store: str, tmp_path: Path) -> Iterator[str]:
    """The address of an agent for a store in which 9 of the 10 units are reserved."""
    admin.reserve(store, "A", {"qty": 9})
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    command = [agent_program(), "--store", store, "--dir", str(tmp_path)]
    command += ["--http", address, "--api-key-file", os.environ["HOLDFAST_API_KEY_FILE"]]
    with subprocess.Popen([*command, "--stop-when-stdin-closes"], stdin=subprocess.PIPE):
        yield address


def test_a_silent_store_is_listed_refuses_a_live_only_hold_and_recovers(connect: Any, store: str) -> None:
    client, other = connect(), f"{store}/Köln"

    def listed(**filters: bool) -> list[str]:
        stores = client.store_statuses(page_size=1, **filters)
        return [it["storeId"] for it in stores if it["storeId"].startswith(store)]

    client.heartbeat(other, current())
    silent = client.heartbeat(store, OVERDUE)
    assert (silent["silent"], silent["backlog"]) == (True, 7)
    assert (listed(), listed(silent=True)) == ([store, other], [store])

    [item] = client.availability({"itemIds": ["A"], "storeIds": [store], "liveOnly": True})["items"]
    assert (item["total"], item["stores"][0]["silent"]) == (0, True)
    with pytest.raises(holdfast.ConflictError, match="store_silent") as caught:
        client.reserve(store, "A", {"qty": 1, "liveOnly": True})
    assert caught.value.problem["storeId"] == store

    client.heartbeat(store, current())
    assert client.store_status(store)["silences"][0]["from"] == silent["silentSince"]
    assert [client.stop_monitoring(it)["monitored"] for it in (store, other)] == [False, False]
    assert listed() == []


def test_a_batch_has_both_operations_and_the_sync_service_relays_both(connect: Any, store: str) -> None:
    commands: list[holdfast.types.BatchCommand] = [
        {"op": "heartbeat", "storeId": store, "completeThrough": OVERDUE["completeThrough"]},
        {"op": "stopMonitoring", "storeId": store},
    ]
    reported, stopped = connect().batch(commands)
    assert (reported["body"]["silent"], stopped["body"]["monitored"]) == (True, False)

    sync = connect(endpoints=os.environ["HOLDFAST_SYNC"])
    with pytest.raises(holdfast.RefusedError, match="completeThrough"):
        sync.heartbeat(store, {"completeThrough": "today"})
    sync.heartbeat(store, OVERDUE)
    assert sync.store_status(store)["silent"]
    assert not sync.stop_monitoring(store)["monitored"]


def test_a_heartbeat_whose_response_is_lost_is_retried_without_a_key(
    connect: Any, serve: Any, forward: Any, store: str
) -> None:
    def lose_response(request: Request) -> str:
        assert forward(request).status == 200
        return DROP

    proxy = serve(lose_response, forward)
    assert connect(proxy.address).heartbeat(store, current())["monitored"]
    assert [it.headers.get("idempotency-key") for it in proxy.requests] == [None, None]
    connect().stop_monitoring(store)


def test_a_till_sends_sent_at_to_an_agent_and_reads_warnings(connect: Any, agent: str, store: str) -> None:
    till = connect(agent, api_key=Path(os.environ["HOLDFAST_API_KEY_FILE"]).read_text().strip())
    eventually(lambda: till.request("GET", "/status")["lagMs"] is not None)
    at = "2001-01-01T00:10:00Z"
    sale: StoreEvent = {"eventId": "1", "type": "SALE", "itemId": "A", "qty": 3, "occurredAt": at}
    sale["sentAt"] = at
    response: EventResults = till.request("POST", f"/stores/{store}/events", [sale], idempotent=True)
    [result] = response["results"]
    assert (result["status"], result["queued"], result.get("seq")) == ("APPLIED", True, None)
    [warning] = result["warnings"]
    assert (warning["code"], warning["itemId"], warning["qty"]) == ("promised_to_order", "A", 2)
    assert (type(response["online"]), type(response["lagMs"])) == (bool, int)
    client = connect()
    eventually(lambda: client.row(store, "A")["onHand"] == 7)
