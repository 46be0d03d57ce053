"""Which failures are retried, what a retry sends, and which error ends a call."""

import json
import os
import pickle
import time
import uuid
from typing import Any

import pytest
from fakes import DROP, HANG, Reply, Request, eventually, problem

import holdfast

UNKNOWN = problem(503, "outcome_unknown", retryable=True)
NO_LEADER = problem(503, "no_leader", retryable=True, retry_after=1)
LINES = [{"storeId": "S1", "itemId": "A", "qty": 1}]


def test_every_attempt_has_the_same_ids_key_and_body(connect: Any, serve: Any) -> None:
    body = {"lines": [dict(LINES[0])]}

    def mutate_and_drop(_: Request) -> str:
        body["lines"][0]["qty"] = 99
        return DROP

    bad_gateway, not_json = Reply(502, b"<html>"), Reply(200, b'{"orderId":')
    node = serve(mutate_and_drop, UNKNOWN, NO_LEADER, bad_gateway, not_json, Reply(201, {"status": "PLACED"}))
    assert connect(node.address).place_order(body)["status"] == "PLACED"
    assert len(node.requests) == 6
    [(sent, _key)] = {(it.body, it.headers["idempotency-key"]) for it in node.requests}
    assert list(body) == ["lines"]
    for name, prefix in [("orderId", "O-"), ("holdId", "H-")]:
        text = json.loads(sent)[name]
        identifier = uuid.UUID(text.removeprefix(prefix))
        assert (text[:2], identifier.version) == (prefix, 7)
        assert abs((identifier.int >> 80) / 1000 - time.time()) < 60


@pytest.mark.parametrize(
    "later",
    [
        NO_LEADER,
        problem(429, "rate_limited", retryable=True),
        problem(401, "unauthenticated"),
        problem(403, "forbidden"),
        problem(500, "ledger_damaged"),
        problem(400, "malformed"),
        problem(404, "unknown_route"),
        problem(405, "method_not_allowed"),
        problem(413, "too_large"),
        problem(415, "unsupported_media_type"),
        problem(422, "model_version"),
        Reply(404, b"<html>"),
    ],
    ids=lambda reply: str(reply.status),
)
def test_an_unknown_outcome_stays_unknown(connect: Any, serve: Any, later: Reply) -> None:
    node = serve(DROP, *[later] * 2, problem(401, "unauthenticated"))
    with pytest.raises(holdfast.OutcomeUnknownError) as caught:
        connect(node.address).hold({"lines": LINES})
    error = pickle.loads(pickle.dumps(caught.value))
    assert (error.code, error.may_have_applied) == ("outcome_unknown", True)
    assert error.idempotency_key == node.requests[0].headers["idempotency-key"]
    assert error.ids == {"holdId": json.loads(node.requests[0].body)["holdId"]}


def test_an_unknown_outcome_stays_unknown_at_the_deadline(connect: Any, serve: Any) -> None:
    with pytest.raises(holdfast.OutcomeUnknownError) as caught:
        connect(
            serve(UNKNOWN, problem(429, "rate_limited", retryable=True, retry_after=60)).address, timeout=4
        ).retire("S1", "A")
    assert (caught.value.problem["code"], caught.value.retry_after) == ("rate_limited", 60)


def test_a_refusal_settles_an_unknown_outcome(connect: Any, serve: Any) -> None:
    lines = [{"storeId": "S1", "itemId": "A", "requested": 1, "available": 0}]
    with pytest.raises(holdfast.InsufficientStockError) as caught:
        connect(serve(DROP, problem(409, "insufficient_stock", lines=lines)).address).hold({"lines": LINES})
    error = pickle.loads(pickle.dumps(caught.value))
    assert type(error) is holdfast.InsufficientStockError
    assert (error.lines, error.status, error.may_have_applied) == (lines, 409, False)
    assert str(error) == "insufficient_stock: scripted"


def test_a_write_that_was_never_sent_is_not_applied(connect: Any, closed_port: str) -> None:
    with pytest.raises(holdfast.UnavailableError, match=closed_port):
        connect(closed_port, timeout=1).retire("S1", "A")


def test_a_read_is_never_unknown(connect: Any, serve: Any) -> None:
    with pytest.raises(holdfast.UnavailableError):
        connect(serve(DROP).address, timeout=0.2).availability({"itemIds": ["A"], "storeIds": ["S1"]})


@pytest.mark.parametrize(
    ("reply", "error_class", "code"),
    [
        (problem(409, "from_the_future"), holdfast.ConflictError, "from_the_future"),
        (problem(451, "from_the_future"), holdfast.RefusedError, "from_the_future"),
        (problem(409, "batch_aborted", retryable=True), holdfast.BatchAbortedError, "batch_aborted"),
        (Reply(403, b"<html>\xff"), holdfast.ProtocolError, None),
        (Reply(400, {"code": "gateway"}), holdfast.ProtocolError, None),
        (Reply(307), holdfast.ProtocolError, None),
    ],
)
def test_a_final_error_is_not_retried(
    connect: Any, serve: Any, reply: Reply, error_class: type, code: str
) -> None:
    node = serve(reply)
    with pytest.raises(holdfast.HoldfastError) as caught:
        connect(node.address).retire("S1", "A")
    assert (type(caught.value), caught.value.code, len(node.requests)) == (error_class, code, 1)


def test_retry_after_is_honoured_and_counts_towards_the_deadline(connect: Any, serve: Any) -> None:
    node = serve(problem(429, "rate_limited", retryable=True, retry_after=1), Reply())
    connect(node.address, timeout=6).retire("S1", "A")
    first, second = node.requests
    assert second.at - first.at >= 1
    before, after = (int(it.headers["holdfast-timeout-ms"]) for it in node.requests)
    assert 0 < after <= before - 999


def test_a_node_without_a_leader_is_not_waited_for(connect: Any, serve: Any) -> None:
    node = serve(problem(503, "no_leader", retryable=True, retry_after=5), Reply())
    assert connect(node.address, timeout=4).retire("S1", "A") == {}


def test_a_timed_out_attempt_closes_its_connection(connect: Any, serve: Any) -> None:
    node = serve(HANG, Reply())
    connect(node.address, attempt_timeout=1.5).retire("S1", "A")
    assert node.requests[0].headers["holdfast-timeout-ms"] == "1500"
    eventually(lambda: node.requests[0].is_abandoned)


def test_an_untyped_write_is_retried_only_if_declared_safe(connect: Any, serve: Any) -> None:
    node = serve(
        DROP, DROP, Reply(body={"ok": True}), Reply(body=b"up 1", headers={"content-type": "text/plain"})
    )
    client = connect(node.address)
    with pytest.raises(holdfast.OutcomeUnknownError):
        client.request("POST", "/cluster/leader", {})
    assert len(node.requests) == 1
    assert client.request("PUT", "/config", {}, idempotency_key="k1") == {"ok": True}
    assert client.request("GET", "/metrics") == b"up 1"


def test_an_empty_page_does_not_end_a_list(connect: Any, serve: Any) -> None:
    pages = [([], 0), ([1], "a+b"), ([], 7), ([2], None)]
    node = serve(*(Reply(body={"holds": holds, "next": cursor}) for holds, cursor in pages))
    assert list(connect(node.address).with_options(consistency="local").holds(owner="x&y", page_size=1)) == [
        1,
        2,
    ]
    assert node.requests[1].target == "/holds?owner=x%26y&limit=1&after=0&consistency=local"
    assert "after=a%2Bb" in node.requests[2].target


def test_lost_responses_have_one_effect(
    connect: Any, serve: Any, forward: Any, admin: Any, store: str
) -> None:
    def lose(request: Request) -> str:
        forward(request)
        return DROP

    client = connect(serve(lose, lose, forward, lose, forward).address)
    assert client.receive(store, "A", {"qty": 5})["onHand"] == 15
    client.batch([{"op": "reserve", "lines": [{"storeId": store, "itemId": "A", "qty": 2}]}])
    assert [it["kind"] for it in admin.history(store, "A")] == ["RESERVED", "RECEIVED", "CREATED"]


def test_a_plain_proxy_in_front_of_tls_nodes_gets_every_retry(
    connect: Any, serve: Any, forward: Any, admin: Any, store: str
) -> None:
    def lose(request: Request) -> str:
        forward(request)
        eventually(lambda: len(proxy.probes) > 2)
        return DROP

    proxy = serve(lose, lose, forward)
    proxy.announce(1, 1, os.environ["HOLDFAST_ENDPOINTS"].split(","))
    order = connect(proxy.address).place_order({"lines": [{"storeId": store, "itemId": "A", "qty": 1}]})
    assert (order["status"], admin.row(store, "A")["available"]) == ("PLACED", 9)


def test_the_errors_key_resumes_a_write(connect: Any, serve: Any, forward: Any, store: str) -> None:
    proxy = serve(lambda request: forward(request) and DROP, problem(401, "unauthenticated"))
    body = {"lines": [{"storeId": store, "itemId": "A", "qty": 3}]}
    with pytest.raises(holdfast.OutcomeUnknownError) as caught:
        connect(proxy.address).place_order(body)
    client = connect()
    order = client.place_order(body, idempotency_key=caught.value.idempotency_key)
    assert caught.value.ids == {"orderId": order["orderId"], "holdId": order["holdId"]}
    assert client.row(store, "A")["reserved"] == 3


def test_a_callers_own_key_makes_two_calls_one(connect: Any, store: str) -> None:
    client = connect()
    first, second = (client.reserve(store, "A", {"qty": 2}, idempotency_key=store) for _ in range(2))
    assert first["holdId"] == second["holdId"]
    assert client.row(store, "A")["reserved"] == 2


@pytest.mark.parametrize(
    ("before", "advice"), [([], "with a new hold"), ([Reply(body={"status": "HELD"})], "only confirm H-1")]
)
def test_holding_says_how_to_resume(connect: Any, serve: Any, before: list[Reply], advice: str) -> None:
    client = connect(serve(*before, DROP, problem(403, "forbidden")).address)
    with pytest.raises(holdfast.OutcomeUnknownError) as caught, client.holding({"holdId": "H-1"}):
        pass
    assert str(pickle.loads(pickle.dumps(caught.value))).endswith(advice)
