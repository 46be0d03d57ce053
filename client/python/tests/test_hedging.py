"""Calls through a load balancer. With these timeouts, only a copy can save a call that a silent node has."""

import time
from typing import Any

import pytest
from balancers import admin_key, balancer
from fakes import HANG, Lines, Reply, Request, eventually, problem
from test_failover import paused

import holdfast
from holdfast._core.nodes import Nodes
from holdfast._io.hedging import Hedges
from holdfast._io.session import Session

PATIENT = {"timeout": 60, "attempt_timeout": 60}


@pytest.fixture
def front(serve: Any, closed_port: str) -> Any:
    server = serve()
    server.announce(2, 1, [closed_port] * 3)
    return server


@pytest.mark.parametrize("per_request", [False, True])
def test_writes_pass_a_paused_leader_once(connect: Any, admin: Any, store: str, per_request: bool) -> None:
    with balancer(admin, per_request=per_request) as address:
        old, new = (connect(address, api_key=admin_key(), **PATIENT) for _ in range(2))
        old.row(store, "A")
        with paused(admin.request("GET", "/cluster")["leader"]["id"]):
            on_hand = [client.receive(store, "A", {"qty": 1})["onHand"] for client in [old, new] * 3]
        eventually(lambda: all(node["status"] for node in admin.request("GET", "/cluster/nodes")["nodes"]))
    assert on_hand == [11, 12, 13, 14, 15, 16]
    assert admin.row(store, "A")["onHand"] == 16


def test_a_copy_overtakes_with_the_same_key_and_body(connect: Any, front: Any) -> None:
    front.steps = [HANG, HANG, Reply(body={"status": "HELD"})]
    assert connect(front.address, **PATIENT).reserve("S1", "A", {"qty": 1}) == {"status": "HELD"}
    assert len({(it.body, it.headers["idempotency-key"]) for it in front.requests}) == 1
    eventually(lambda: all(it.is_abandoned for it in front.requests[:2]))


def test_a_slow_original_still_finishes(connect: Any, front: Any) -> None:
    def outlast_two_copies(_: Request) -> Reply:
        eventually(lambda: len(front.requests) >= 3)
        return Reply(body={"from": "original"})

    front.steps = [outlast_two_copies, HANG]
    assert connect(front.address, **PATIENT).retire("S1", "A") == {"from": "original"}


@pytest.mark.parametrize(
    ("code", "is_silent", "waits"),
    [("overloaded", True, False), ("overloaded", False, True), ("rate_limited", True, True)],
)
def test_only_a_resumed_nodes_retry_after_is_cut_short(
    connect: Any, front: Any, monkeypatch: pytest.MonkeyPatch, code: str, is_silent: bool, waits: bool
) -> None:
    delays = []

    async def pause(_: Session, seconds: float) -> None:
        delays.append(seconds)

    monkeypatch.setattr(Session, "pause", pause)
    monkeypatch.setattr(Nodes, "has_silent_member", is_silent)
    monkeypatch.setattr(Hedges, "send_if_due", lambda *_, **__: None)
    front.steps = [problem(503, code, retryable=True, retry_after=3), Reply()]
    connect(front.address, connect_timeout=30, **PATIENT).retire("S1", "A")
    assert [delay >= 3 for delay in delays] == [waits]


def test_an_unauthorized_copy_leaves_the_outcome_unknown(connect: Any, front: Any) -> None:
    front.steps = [HANG, problem(403, "forbidden")]
    with pytest.raises(holdfast.OutcomeUnknownError):
        connect(front.address, **PATIENT).retire("S1", "A")


def test_a_refused_original_waits_for_its_copies(connect: Any, front: Any) -> None:
    def refuse_once_copied(_: Request) -> Reply:
        eventually(lambda: len(front.requests) > 1)
        return problem(400, "malformed")

    def succeed_later(_: Request) -> Reply:
        time.sleep(0.5)
        return Reply()

    front.steps = [refuse_once_copied, succeed_later]
    assert connect(front.address, **PATIENT).retire("S1", "A") == {}


def test_a_write_without_a_key_is_not_copied(connect: Any, front: Any) -> None:
    front.steps = [HANG]
    with pytest.raises(holdfast.OutcomeUnknownError):
        connect(front.address, attempt_timeout=1).request("POST", "/cluster/leader", {})
    assert len(eventually(lambda: front.requests)) == 1


def test_a_feed_opens_past_a_silent_node(connect: Any, front: Any) -> None:
    front.steps = [HANG, Lines([{"cursor": "e1.4"}], stays_open=True)]
    assert next(connect(front.address, **PATIENT).subscribe()).cursor == "e1.4"
