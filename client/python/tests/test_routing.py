"""Redirects, discovery and failover between fake nodes."""

from typing import Any

import pytest
from fakes import DROP, HANG, Reply, Request, eventually, problem

import holdfast

TLS_REQUIRED = problem(400, "malformed")


def redirect_to(address: str) -> Reply:
    return Reply(307, headers={"location": f"http://{address}/anywhere"})


def test_a_redirect_is_followed_and_remembered(connect: Any, serve: Any) -> None:
    leader = serve(Reply())
    follower = serve(redirect_to(leader.address))
    client = connect(follower.address, api_key="secret")
    client.retire("S1", "A")
    client.retire("S1", "B")
    assert (len(follower.requests), len(leader.requests)) == (1, 2)
    assert leader.requests[0].headers["authorization"] == "Bearer secret"
    assert "authorization" not in follower.probes[0].headers


def test_members_are_known_before_the_first_call_returns(connect: Any, serve: Any) -> None:
    def respond_and_die(_: Request) -> Reply:
        seed.probe_step = DROP
        return Reply(body={"from": "seed"})

    seed, member = serve(respond_and_die, DROP), serve(Reply(body={"from": "member"}))
    seed.announce(1, 1, [seed.address, member.address])
    member.announce(2, 2, [seed.address, member.address], term=2)
    client = connect(seed.address)
    assert [client.retire("S1", "A")["from"] for _ in range(2)] == ["seed", "member"]


def test_a_balancer_forwards_when_members_are_unreachable(connect: Any, serve: Any, closed_port: str) -> None:
    def route(request: Request) -> Reply:
        is_forwarded = request.headers["holdfast-redirect"] == "0"
        return Reply(headers={"holdfast-leader": closed_port}) if is_forwarded else redirect_to(closed_port)

    balancer = serve(route)
    balancer.announce(2, 1, [closed_port, closed_port])
    client = connect(balancer.address)
    client.retire("S1", "A")
    balancer.requests.clear()
    client.retire("S1", "B")
    assert [it.headers["holdfast-redirect"] for it in balancer.requests] == ["0"]


def test_circular_redirects_end_in_forwarding(connect: Any, serve: Any) -> None:
    def pass_to(other: Any) -> Any:
        return lambda it: Reply() if it.headers["holdfast-redirect"] == "0" else redirect_to(other.address)

    first, second = serve(), serve()
    first.steps, second.steps = [pass_to(second)], [pass_to(first)]
    assert connect(first.address).retire("S1", "A") == {}


def test_a_stalled_request_moves_to_a_new_leader(connect: Any, serve: Any) -> None:
    def pause(_: Request) -> str:
        old.probe_step = HANG
        new.announce(2, 2, members, term=2)
        return HANG

    old, new = serve(pause), serve(Reply())
    members = [old.address, new.address]
    old.announce(1, 1, members)
    new.announce(2, 1, members)
    connect(old.address, attempt_timeout=60).retire("S1", "A")
    assert new.requests[0].at - old.requests[0].at < 2
    eventually(lambda: old.requests[0].is_abandoned)


def test_a_slow_leader_is_not_abandoned(connect: Any, serve: Any) -> None:
    def respond_after_some_probes(_: Request) -> Reply:
        eventually(lambda: len(follower.probes) >= 4)
        return Reply()

    leader, follower = serve(respond_after_some_probes), serve(Reply())
    leader.announce(1, 1, [leader.address, follower.address])
    follower.announce(2, 1, [leader.address, follower.address])
    connect(leader.address).retire("S1", "A")
    assert (len(leader.requests), len(follower.requests)) == (1, 0)


def test_another_cluster_at_a_members_address_gets_no_request(connect: Any, serve: Any) -> None:
    seed, stranger = serve(DROP, DROP, DROP, Reply()), serve(Reply())
    seed.announce(1, 1, [seed.address, stranger.address])
    stranger.announce(1, 1, [stranger.address], term=9, epoch="other")
    connect(seed.address).retire("S1", "A")
    assert stranger.probes
    assert not stranger.requests


def test_a_silent_seed_does_not_delay_the_first_call(connect: Any, serve: Any) -> None:
    silent, healthy = serve(HANG), serve(Reply())
    silent.probe_step = HANG
    connect([silent.address, healthy.address], connect_timeout=30).retire("S1", "A")
    assert (len(silent.requests), len(healthy.requests)) == (0, 1)


@pytest.mark.parametrize(
    ("reply", "is_seed"), [(TLS_REQUIRED, False), (TLS_REQUIRED, True), (Reply(400, b"<html>"), False)]
)
def test_a_member_that_rejects_probes_gets_no_request(
    connect: Any, serve: Any, reply: Reply, is_seed: bool
) -> None:
    def drop_after_a_probe(_: Request) -> str:
        eventually(lambda: len(member.probes) > 1)
        return DROP

    member = serve(reply)
    member.probe_step = reply
    proxy = serve(drop_after_a_probe, DROP, Reply(headers={"holdfast-leader": member.address}))
    proxy.announce(1, 1, [member.address])
    client = connect([proxy.address, member.address] if is_seed else proxy.address)
    assert [client.retire("S1", item) for item in "AB"] == [{}, {}]
    assert not member.requests


def test_a_named_leader_that_rejects_the_scheme_is_left(connect: Any, serve: Any) -> None:
    leader = serve(TLS_REQUIRED)
    client = connect(serve(Reply(headers={"holdfast-leader": leader.address})).address)
    assert [client.retire("S1", item) for item in "ABC"] == [{}, {}, {}]
    assert len(leader.requests) == 1


def test_a_seed_that_requires_tls_gets_no_plain_request(connect: Any, serve: Any) -> None:
    seed = serve(TLS_REQUIRED)
    seed.probe_step = TLS_REQUIRED
    client = connect(seed.address, connect_timeout=30)
    for call in (lambda: client.retire("S1", "A"), lambda: next(client.subscribe())):
        with pytest.raises(holdfast.RefusedError) as caught:
            call()
        assert (caught.value.code, caught.value.status) == ("malformed", 400)
    assert not seed.requests
