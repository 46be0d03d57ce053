"""Both clients, each with the leader as its only seed, while that real node is paused or killed."""

import asyncio
import os
import signal
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from itertools import islice
from pathlib import Path
from typing import Any

import pytest
from blocking import Blocking
from fakes import eventually

import holdfast

CLUSTER_SCRIPT = Path(__file__).parents[3] / "scripts" / "cluster"


def cluster_directory() -> Path:
    return Path(os.environ["HOLDFAST_CURL"]).parent


@contextmanager
def paused(node_id: int) -> Iterator[None]:
    pid = int((cluster_directory() / f"node-{node_id}" / "pid").read_text())
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


@contextmanager
def killed(node_id: int) -> Iterator[None]:
    subprocess.run([CLUSTER_SCRIPT, "kill", str(node_id), "--dir", cluster_directory()], check=True)
    try:
        yield
    finally:
        subprocess.run([CLUSTER_SCRIPT, "start", str(node_id), "--dir", cluster_directory()], check=True)


@pytest.mark.parametrize("fault", [paused, killed])
def test_writes_and_feeds_survive_the_seed(
    fault: Any, admin: Any, store: str, loop: asyncio.AbstractEventLoop
) -> None:
    def receive(client: Any) -> None:
        client.receive(store, "A", {"qty": 1})

    created = admin.row(store, "A")["lastSeq"]
    leader = admin.request("GET", "/cluster")["leader"]
    # With this attempt timeout, only noticing the new leader can save a call.
    options: Any = {"endpoints": leader["http"], "attempt_timeout": 60}
    with ExitStack() as stack:
        clients = [
            stack.enter_context(holdfast.Client.from_env(**options)),
            stack.enter_context(Blocking(holdfast.AsyncClient.from_env(**options), loop)),
        ]
        feeds = [stack.enter_context(client.subscribe(created, stores=store)) for client in clients]
        for client in clients:
            receive(client)
        with fault(leader["id"]), ThreadPoolExecutor() as pool:
            list(pool.map(receive, clients))
            for feed in feeds:
                on_hand = (event.record["onHand"] for event in feed if event.record)
                assert list(islice(on_hand, 4)) == [11, 12, 13, 14]
    assert admin.row(store, "A")["onHand"] == 14
    # Later tests need every node.
    eventually(lambda: all(node["status"] for node in admin.request("GET", "/cluster/nodes")["nodes"]))
