"""Coalescing in `AsyncClient`. Writes that start while one is in flight share a request."""

import asyncio
import functools
import itertools
import json
import math
import os
import ssl
import struct
import threading
from collections.abc import AsyncIterator, Callable, Coroutine
from contextlib import asynccontextmanager
from io import BytesIO
from typing import Any

import pytest
from balancers import admin_key, balancer
from fakes import DROP, HANG, Reply, Request, encode, eventually, problem
from test_failover import paused

import holdfast
from holdfast._core import coalescing
from holdfast._io import coalescer
from holdfast._io.transport import Transport

PATIENT: dict[str, Any] = {"timeout": 60, "attempt_timeout": 60, "connect_timeout": 60}


def on_loop(test: Callable[..., Coroutine[Any, Any, None]]) -> Callable[..., None]:
    @functools.wraps(test)
    def run(**fixtures: Any) -> None:
        asyncio.run(asyncio.wait_for(test(**fixtures), 50))

    return run


def client_of(address: Any, **options: Any) -> holdfast.AsyncClient:
    return holdfast.AsyncClient(address, **{**PATIENT, **options})


async def until(condition: Callable[[], Any]) -> None:
    await asyncio.to_thread(eventually, condition)


def start(client: holdfast.AsyncClient, item: str) -> asyncio.Task[Any]:
    return asyncio.create_task(client.retire("S1", item))


async def together(client: holdfast.AsyncClient, items: str) -> list[Any]:
    return await asyncio.gather(*(start(client, it) for it in items), return_exceptions=True)


async def queue(client: holdfast.AsyncClient, item: str) -> asyncio.Task[Any]:
    task = start(client, item)
    await asyncio.sleep(0)
    return task


def embedded(request: Request) -> list[Request]:
    """Decodes a request independently of the SDK."""
    data = BytesIO(request.body)

    def integer() -> int:
        [first] = data.read(1)
        return struct.unpack("<H", data.read(2))[0] if first == 251 else first

    def text() -> str:
        return data.read(integer()).decode()

    assert (request.target, data.read(1)) == ("/calls", b"\x02")
    calls = [
        Request(text(), text(), {text(): text() for _ in range(integer())}, text().encode())
        for _ in range(integer())
    ]
    assert data.read() == b""
    return calls


def answers(*replies: Reply) -> Reply:
    def integer(value: int) -> bytes:
        return bytes([value]) if value < 251 else struct.pack("<BH", 251, value)

    def text(value: bytes) -> bytes:
        return integer(len(value)) + value

    parts = [b"\x02", integer(len(replies))]
    for reply in replies:
        parts += [integer(reply.status), integer(len(reply.headers))]
        parts += [text(it.encode()) for header in reply.headers.items() for it in header]
        parts.append(text(encode(reply.body)))
    return Reply(body=b"".join(parts), headers={"content-type": "application/octet-stream"})


def item_of(call: Request) -> str:
    return call.target.split("/")[4]


def items_of(server: Any) -> list[str]:
    return ["".join(map(item_of, embedded(it))) for it in server.requests if it.target == "/calls"]


def echo(request: Request) -> Reply:
    if request.target != "/calls":
        return Reply(body={"direct": request.target})
    return answers(*(Reply(body={"itemId": item_of(it)}) for it in embedded(request)))


def plain(items: str) -> list[dict[str, str]]:
    return [{"direct": f"/inventory/S1/items/{it}/retire"} for it in items]


@asynccontextmanager
async def busy_client(node: Any, **options: Any) -> AsyncIterator[holdfast.AsyncClient]:
    """A client with a write in flight that never gets a response, so that further writes queue."""
    node.steps.insert(0, HANG)
    async with client_of(node.address, **options) as client:
        first = start(client, "first")
        await until(lambda: node.requests)
        node.requests.clear()
        try:
            yield client
        finally:
            first.cancel()
            await asyncio.wait([first])


def rows(items: str) -> list[dict[str, str]]:
    return [{"itemId": it} for it in items]


class Gate:
    """A step that responds once it is opened."""

    def __init__(self) -> None:
        self.opened = threading.Event()

    def __call__(self, request: Request) -> Reply:
        assert self.opened.wait(50)
        return echo(request)


@pytest.fixture
def long_queue(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keeps writes queued until a request ends, however slow the machine is."""
    monkeypatch.setattr(coalescer, "MAX_QUEUE_SECONDS", 60)


@pytest.fixture
def targets(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The targets of the HTTP requests that any client makes."""
    seen, exchange = [], Transport.exchange

    def record(self: Transport, node: str, call: Any, *rest: Any, **options: Any) -> Any:
        seen.append(call.target)
        return exchange(self, node, call, *rest, **options)

    monkeypatch.setattr(Transport, "exchange", record)
    return seen


@on_loop
async def test_buyers_share_requests_and_get_their_own_results(store: str, targets: list[str]) -> None:
    async with holdfast.AsyncClient.from_env(**PATIENT) as client:
        await client.row(store, "A")
        owners = [f"Zoë-{n}-在庫🛒" for n in range(24)]
        buyers = (client.reserve(store, "A", {"qty": 1, "owner": it}) for it in owners)
        results = dict(zip(owners, await asyncio.gather(*buyers, return_exceptions=True), strict=True))
        assert (await client.row(store, "A"))["reserved"] == 10
    assert sum(isinstance(it, holdfast.InsufficientStockError) for it in results.values()) == 14
    assert sum(isinstance(it, dict) and it["owner"] == owner for owner, it in results.items()) == 10
    assert "/calls" in targets
    assert sum(it == "/calls" or it.endswith("/reserve") for it in targets) < 24


@on_loop
async def test_writes_pass_a_paused_leader_once(admin: Any, store: str) -> None:
    with balancer(admin, per_request=False) as address:
        async with (
            holdfast.AsyncClient.from_env(**PATIENT) as direct,
            client_of(address, api_key=admin_key(), connect_timeout=1) as balanced,
        ):
            for client in (direct, balanced):
                await client.receive(store, "A", {"qty": 1})
            with paused(admin.request("GET", "/cluster")["leader"]["id"]):
                writes = (it.receive(store, "A", {"qty": 1}) for it in [direct, balanced] * 3)
                on_hand = sorted(it["onHand"] for it in await asyncio.gather(*writes))
        eventually(lambda: all(node["status"] for node in admin.request("GET", "/cluster/nodes")["nodes"]))
    assert on_hand == [13, 14, 15, 16, 17, 18]
    assert admin.row(store, "A")["onHand"] == 18


@on_loop
async def test_the_order_service_gets_plain_requests(store: str, targets: list[str]) -> None:
    address = os.environ["HOLDFAST_ORDER"]
    async with holdfast.AsyncClient.from_env(endpoints=address, **PATIENT) as client:
        for _ in range(2):
            lines: Any = [{"storeId": store, "itemId": "A", "qty": 1}]
            orders = await asyncio.gather(*(client.place_order({"lines": lines}) for _ in range(4)))
            assert [it["status"] for it in orders] == ["PLACED"] * 4
    assert targets.count("/calls") == 1


@pytest.mark.usefixtures("admin")
@on_loop
async def test_wrong_tls_settings_are_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    # Otherwise a probe would find the mismatch before the write does.
    monkeypatch.setattr("holdfast._core.nodes.Nodes.begin_probes", lambda _: [])
    async with client_of(os.environ["HOLDFAST_NODE"], ca=ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)) as client:
        assert [type(it) for it in await together(client, "ABC")] == [holdfast.TlsError] * 3


@on_loop
async def test_coalescing_can_be_turned_off_and_is_absent_from_the_blocking_client(serve: Any) -> None:
    node = serve(echo)
    async with client_of(node.address, coalesce=False) as client:
        assert await together(client, "ABCD") == plain("ABCD")
    with pytest.raises(TypeError, match="coalesce"):
        holdfast.Client(node.address, coalesce=True)
    with pytest.raises(TypeError, match="coalesce"):
        holdfast.Client.from_env(coalesce=True)


@pytest.mark.usefixtures("long_queue")
@on_loop
async def test_a_lone_caller_sends_plain_requests_without_waiting(serve: Any) -> None:
    async with client_of(serve(echo).address) as client:
        assert [await client.retire("S1", it) for it in "AB"] == plain("AB")


@pytest.mark.usefixtures("long_queue")
@on_loop
async def test_writes_wait_only_for_the_request_in_flight(serve: Any) -> None:
    node = serve(gate := Gate(), echo)
    async with client_of(node.address, api_key="secret") as client:
        first = start(client, "A")
        await until(lambda: node.requests)
        traced = client.with_options(traceparent="00-ab-cd-01")
        rest = [await queue(traced, "B"), await queue(client, "C")]
        assert await client.row("S1", "A") == {"direct": "/inventory/S1/items/A"}
        gate.opened.set()
        assert await asyncio.gather(first, *rest) == plain("A") + rows("BC")
    assert items_of(node) == ["BC"]
    assert node.requests[-1].headers["authorization"] == "Bearer secret"
    b, c = (it.headers for it in embedded(node.requests[-1]))
    assert set(c) == {"idempotency-key", "holdfast-redirect", "holdfast-timeout-ms"}
    assert b["traceparent"] == "00-ab-cd-01"


@on_loop
async def test_each_write_gets_its_own_problem_and_headers(serve: Any) -> None:
    refused = problem(409, "insufficient_stock", cause="OWNER_LIMIT", limit=2)
    limited = problem(429, "rate_limited", retryable=True, retry_after=60)
    node = serve(answers(refused, limited, Reply(body={"itemId": "C"})))
    async with busy_client(node) as client:
        writes = start(client, "A"), start(client.with_options(timeout=4.9), "B"), start(client, "C")
        a, b, c = await asyncio.gather(*writes, return_exceptions=True)
    assert isinstance(a, holdfast.InsufficientStockError)
    assert isinstance(b, holdfast.UnavailableError)
    assert (a.problem, b.retry_after, [c]) == (refused.body, 60, rows("C"))


@pytest.mark.parametrize("kept", ["D", "DE"])
@pytest.mark.usefixtures("long_queue")
@on_loop
async def test_a_write_that_ends_in_the_queue_is_never_sent(serve: Any, kept: str) -> None:
    node = serve(gate := Gate(), echo)
    async with client_of(node.address) as client:
        first = start(client, "A")
        await until(lambda: node.requests)
        cancelled, last = await queue(client, "B"), [await queue(client, it) for it in kept]
        cancelled.cancel()
        with pytest.raises(holdfast.UnavailableError):
            await client.with_options(timeout=0.1).retire("S1", "C")
        gate.opened.set()
        await asyncio.gather(first, *last)
    [_, request] = node.requests
    calls = [request] if kept == "D" else embedded(request)
    assert "".join(map(item_of, calls)) == kept
    # D has waited for C's whole timeout.
    assert int(calls[0].headers["holdfast-timeout-ms"]) <= 59_950


@on_loop
async def test_a_write_cancelled_while_connecting_is_never_sent(serve: Any, monkeypatch: Any) -> None:
    node, connect_tcp = serve(echo), asyncio.BaseEventLoop.create_connection

    async def cancel_and_connect(*arguments: Any, **options: Any) -> Any:
        cancelled.cancel()
        return await connect_tcp(*arguments, **options)

    # Probes would leave connections in the pool.
    monkeypatch.setattr("holdfast._core.nodes.Nodes.begin_probes", lambda _: [])
    async with busy_client(node) as client:
        monkeypatch.setattr(asyncio.BaseEventLoop, "create_connection", cancel_and_connect)
        cancelled, kept = start(client, "A"), start(client, "B")
        assert await kept == {"itemId": "B"}
    assert items_of(node) == ["B"]


@on_loop
async def test_callers_that_leave_do_not_fail_the_others(serve: Any) -> None:
    node = serve(gate := Gate())
    async with busy_client(node) as client:
        cancelled, kept = start(client, "A"), start(client, "B")
        hurried = start(client.with_options(timeout=0.2), "C")
        await until(lambda: items_of(node))
        cancelled.cancel()
        [error] = await asyncio.gather(hurried, return_exceptions=True)
        gate.opened.set()
        assert await kept == {"itemId": "B"}
    # A slow machine may use up C's time before the request leaves.
    assert (items_of(node), type(error)) in [
        (["ABC"], holdfast.OutcomeUnknownError),
        (["AB"], holdfast.UnavailableError),
    ]


@on_loop
async def test_a_request_is_abandoned_with_its_last_caller(serve: Any) -> None:
    node = serve(HANG)
    async with busy_client(node, timeout=math.inf, attempt_timeout=math.inf) as client:
        writes = [start(client, it) for it in "AB"]
        await until(lambda: items_of(node))
        for write in writes:
            write.cancel()
        await until(lambda: node.requests[0].is_abandoned)


@on_loop
async def test_the_release_of_a_cancelled_block_does_not_overtake_its_hold(serve: Any) -> None:
    async def buy() -> None:
        async with client.holding({"lines": []}):
            pytest.fail("the block ran")

    def respond_when_opened(_: Request) -> Reply:
        assert opened.wait(50)
        return answers(Reply(), Reply())

    opened = threading.Event()
    node = serve(respond_when_opened, echo)
    async with busy_client(node) as client:
        cancelled, kept = asyncio.create_task(buy()), start(client, "B")
        await until(lambda: node.requests)
        cancelled.cancel()
        # A release that did not wait would go before these, or with them.
        assert [await client.retire("S1", it) for it in "CD"] == plain("CD")
        opened.set()
        await asyncio.wait([cancelled, kept])
    assert [it.target.rpartition("/")[2] for it in node.requests] == ["calls", "retire", "retire", "release"]


@on_loop
async def test_writes_go_beside_a_slow_request(serve: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    loop, delays = asyncio.get_running_loop(), []
    call_later = loop.call_later

    def record(delay: float, *rest: Any, **options: Any) -> Any:
        delays.append(delay)
        return call_later(delay, *rest, **options)

    node = serve(gate := Gate(), echo)
    async with busy_client(node) as client:
        monkeypatch.setattr(loop, "call_later", record)
        slow = asyncio.create_task(together(client, "AB"))
        await until(lambda: node.requests)
        assert await together(client, "CD") == rows("CD")
        assert await together(client, "E") == plain("E")
        gate.opened.set()
        assert await slow == rows("AB")
    assert delays.count(0.002) == 3


@on_loop
async def test_each_write_is_hedged_by_itself_behind_a_balancer(serve: Any, closed_port: str) -> None:
    def hang_unless_copy(request: Request) -> Any:
        return HANG if request.target == "/calls" or item_of(request) == "first" else echo(request)

    front = serve(hang_unless_copy)
    front.announce(2, 1, [closed_port] * 3)
    async with busy_client(front) as client:
        assert await together(client, "AB") == plain("AB")
        await until(lambda: [it.is_abandoned for it in front.requests if it.target == "/calls"] == [True])


@pytest.mark.parametrize(
    "step",
    [
        DROP,
        Reply(502, b"bad gateway"),
        Reply(body=b""),
        Reply(body=b"<html>"),
        Reply(body=b"\x02\x02\xff"),
        answers(problem(409, "insufficient_stock")),
        Reply(body=answers(problem(409, "insufficient_stock"), Reply()).body[:-1]),
        Reply(body=answers(Reply(), Reply()).body + b"\x00"),
    ],
)
@on_loop
async def test_a_lost_or_unreadable_response_leaves_every_outcome_unknown(serve: Any, step: Any) -> None:
    def forbid(request: Request) -> Reply:
        # A 403 does not settle an earlier attempt.
        refused = problem(403, "forbidden")
        return answers(refused, refused) if request.target == "/calls" else refused

    node = serve(step, forbid)
    async with busy_client(node) as client:
        assert [type(it) for it in await together(client, "AB")] == [holdfast.OutcomeUnknownError] * 2
    assert items_of(node)[0] == "AB"


@on_loop
async def test_an_unreachable_node_has_applied_nothing(closed_port: str) -> None:
    async with client_of(closed_port, timeout=0.2) as client:
        assert [type(it) for it in await together(client, "ABC")] == [holdfast.UnavailableError] * 3


def calls_of(server: Any) -> list[Request]:
    return [call for it in server.requests for call in (embedded(it) if it.target == "/calls" else [it])]


@pytest.mark.parametrize(
    "step", [DROP, problem(429, "rate_limited", retryable=True), problem(503, "overloaded", retryable=True)]
)
@on_loop
async def test_each_write_retries_a_failed_request_with_its_key(serve: Any, step: Any) -> None:
    node = serve(step, echo)
    async with busy_client(node) as client:
        assert await together(client, "AB") in (rows("AB"), plain("AB"))
    calls = [(item_of(it), it.headers["idempotency-key"]) for it in calls_of(node)]
    assert (items_of(node)[0], len(calls), len(set(calls))) == ("AB", 4, 2)


@pytest.mark.parametrize("is_embedded", [False, True])
@on_loop
async def test_a_redirect_is_followed(serve: Any, is_embedded: bool) -> None:
    leader = serve(echo)
    redirect = Reply(307, headers={"location": f"http://{leader.address}/calls"})
    follower = serve(answers(redirect, redirect) if is_embedded else redirect)
    async with busy_client(follower) as client:
        assert await together(client, "AB") == plain("AB")
    assert items_of(follower) == ["AB"]
    assert {"A", "B"} <= set(map(item_of, calls_of(leader)))


@on_loop
async def test_a_401_refreshes_the_token_and_credentials_never_share_a_request(serve: Any) -> None:
    def authenticate(request: Request) -> Reply:
        is_stale = request.headers["authorization"] == "Bearer stale"
        return problem(401, "unauthenticated") if is_stale else echo(request)

    node = serve(authenticate)
    tokens = itertools.chain(["new", "stale"] * 3, itertools.repeat("new"))
    async with client_of(node.address, token_provider=lambda: next(tokens)) as client:
        await client.row("S1", "A")
        assert [type(it) for it in await together(client, "ABCDE")] == [dict] * 5
    stale = [it for it in node.requests if it.headers["authorization"] == "Bearer stale"]
    assert [[item_of(call) for call in embedded(it)] for it in stale if it.target == "/calls"] == [["C", "E"]]


@on_loop
async def test_a_credential_that_may_not_use_the_route_does_not_affect_another(serve: Any) -> None:
    def authorize(request: Request) -> Reply:
        is_refused = request.target == "/calls" and request.headers["authorization"] == "Bearer till"
        return problem(403, "forbidden") if is_refused else echo(request)

    tokens = iter(["till"] * 4 + ["shop"] * 3)
    async with client_of(serve(authorize).address, token_provider=lambda: next(tokens)) as client:
        await client.row("S1", "A")
        assert await together(client, "ABC") == plain("ABC")
        assert await together(client, "DEF") == plain("D") + rows("EF")


@pytest.mark.parametrize("status", [200, 302, 400, 401, 403, 404, 405, 413, 415, 501])
@on_loop
async def test_a_server_that_refuses_the_route_gets_plain_requests(serve: Any, status: int) -> None:
    server = serve(lambda request: Reply(status, b"no") if request.target == "/calls" else echo(request))
    async with busy_client(server) as client:
        assert await together(client, "AB") + await together(client, "CD") == plain("ABCD")
    assert items_of(server) == (["AB", "CD"] if status in (401, 413) else ["AB"])


@pytest.mark.parametrize(
    ("method", "path", "body", "key"),
    [
        ("POST", "/availability", {}, "k"),
        ("POST", "/batch", {}, "k"),
        ("POST", "/cluster/snapshot", {}, "k"),
        ("POST", "/stocktakes/ST-1/post", {}, "k"),
        ("POST", "/inventory/S1/items/A/count", {}, "k"),
        ("PUT", "/catalog/A/stop-sale", {}, "k"),
        ("PUT", "/catalog/A", {}, "k"),
        ("POST", "/movements/1/reverse", {}, "k"),
        *(("POST", "/blocks", {"lines": [{it: "x"}]}, "k") for it in ("lot", "lots", "expiresOn", "code")),
        ("POST", "/orders", {}, '"k"'),
        ("POST", "/orders", {}, None),
        ("POST", "/orders/../batch", {}, "k"),
        ("POST", "/orders/" + "O" * 1024, {}, "k"),
        ("POST", "/orders", {"reference": "é" * 1024}, "k"),
        ("DELETE", "/groups/G", None, "k"),
    ],
    ids=lambda it: str(it)[:24],
)
@pytest.mark.usefixtures("long_queue")
@on_loop
async def test_reads_and_large_or_slow_writes_do_not_queue(
    serve: Any, method: str, path: str, body: Any, key: str | None
) -> None:
    async with busy_client(serve(echo)) as client:
        assert "direct" in await client.request(method, path, body, idempotency_key=key)


def accept_all(request: Request) -> Reply:
    return answers(*[Reply()] * len(embedded(request)))


@on_loop
async def test_holds_orders_payments_and_plain_writes_to_rows_share_a_request(serve: Any) -> None:
    node = serve(accept_all)
    async with busy_client(node) as client:
        await asyncio.gather(
            client.hold({"lines": []}),
            client.confirm("H-1"),
            client.place_order({"lines": []}),
            client.pay_order("O-1", {"paymentId": "p1", "outcome": "SUCCEEDED"}),
            client.receive("S1", "count", {"qty": 1, "reference": '"lot": 1'}),
        )
    assert [len(embedded(it)) for it in node.requests] == [5]


@on_loop
async def test_the_largest_calls_stay_within_a_nodes_limits(serve: Any) -> None:
    node = serve(accept_all)
    path = "/orders/".ljust(coalescing.MAX_TARGET_BYTES, "O")
    body = "x" * (coalescing.MAX_BODY_BYTES - 2)
    async with busy_client(node) as client:
        traced = client.with_options(traceparent="t" * 255)
        await asyncio.gather(
            *(traced.request("POST", path, body, idempotency_key="k" * 255) for _ in range(1002))
        )
    rest, full = sorted(map(embedded, node.requests), key=len)
    assert (len(full), len(rest), json.loads(rest[0].body)) == (1000, 2, body)
    assert max(len(it.body) for it in node.requests) <= 4 << 20


@pytest.mark.usefixtures("long_queue")
@on_loop
async def test_closing_settles_every_write_and_leaves_no_task(serve: Any) -> None:
    node, before = serve(gate := Gate(), HANG), asyncio.all_tasks()
    async with client_of(node.address) as client:
        first = start(client, "A")
        await until(lambda: node.requests)
        sent = [await queue(client, it) for it in "BC"]
        gate.opened.set()
        await first
        await until(lambda: items_of(node))
        queued = await queue(client, "D")
    errors = await asyncio.gather(*sent, queued, return_exceptions=True)
    assert [type(it) for it in errors] == [holdfast.OutcomeUnknownError] * 2 + [holdfast.ClientClosedError]
    assert list(map(item_of, calls_of(node))) == ["A", "B", "C"]
    assert asyncio.all_tasks() == before


@pytest.mark.parametrize("value", ["false", "", 1, None])
def test_coalesce_must_be_a_boolean(value: Any) -> None:
    with pytest.raises(holdfast.InvalidRequestError, match="coalesce must be True or False"):
        holdfast.AsyncClient.from_env(coalesce=value)
