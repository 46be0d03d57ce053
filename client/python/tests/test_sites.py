"""After a site failover, the old site may restart without knowing that it has been replaced."""

import math
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from fakes import DROP, HANG, FakeServer, Reply, Request, eventually
from test_routing import redirect_to

import holdfast
from holdfast._core import sites


class TwoSites:
    def __init__(self, serve: Any) -> None:
        self.old: FakeServer = serve()
        self.standby: FakeServer = serve(Reply())
        self.endpoints = [self.old.address, self.standby.address]
        self.old.steps = [Reply(headers={"holdfast-leader": self.old.address})]
        self.old.announce(1, 1, self.endpoints, learners=[2])
        self.standby.announce(2, 1, self.endpoints, learners=[2])

    def promote(self, wait: Callable[[], object] = lambda: time.sleep(0.1)) -> None:
        """The successor is the slower site to respond."""
        self.standby.announce(1, 1, [self.standby.address], epoch="e2", replaces=["e1"], learners=[])
        reply = self.standby.probe_step

        def respond(_: Request) -> Any:
            wait()
            return reply

        self.standby.probe_step = respond


@pytest.fixture
def both(serve: Any) -> TwoSites:
    return TwoSites(serve)


def test_concurrent_first_writes_go_to_the_successor(connect: Any, both: TwoSites) -> None:
    both.promote()
    client = connect(both.endpoints)
    with ThreadPoolExecutor(15) as threads:
        list(threads.map(lambda _: client.retire("S1", "A"), range(15)))
    # The fake has no POST /calls, so writes that share one are sent again as plain requests.
    writes = [it for it in both.standby.requests if it.target != "/calls"]
    assert (len(both.old.requests), len(writes)) == (0, 15)
    assert len(both.standby.probes) < 15


def test_nothing_leads_to_the_old_site_or_an_unknown_epoch(connect: Any, serve: Any, both: TwoSites) -> None:
    unknown = serve(Reply())
    unknown.probe_step = HANG
    both.promote()
    both.standby.steps = both.old.steps
    client = connect([unknown.address, *both.endpoints])
    client.retire("S1", "A")
    for step in (redirect_to(both.old.address), redirect_to(unknown.address), DROP):
        both.standby.steps = [step]
        with pytest.raises(holdfast.HoldfastError):
            client.with_options(timeout=0.3).retire("S1", "A")
    assert both.old.requests == unknown.requests == []


def test_the_wait_is_bounded_and_a_late_response_counts(connect: Any, both: TwoSites) -> None:
    may_respond = threading.Event()
    both.promote(lambda: may_respond.wait(20))
    client = connect(both.endpoints)
    client.with_options(timeout=1).retire("S1", "A")
    client.retire("S1", "A")
    assert len(both.old.requests) == 2
    may_respond.set()
    eventually(lambda: client.retire("S1", "A") == {} and both.standby.requests)


def test_a_lost_connection_causes_a_new_survey(connect: Any, serve: Any, both: TwoSites) -> None:
    def fail_over(_: Request) -> str:
        both.promote()
        return DROP

    follower = serve(Reply())
    follower.announce(3, 1, [*both.endpoints, follower.address], learners=[2])
    both.old.steps.append(fail_over)
    client = connect([*both.endpoints, follower.address])
    for _ in range(4):
        client.retire("S1", "A")
    assert (len(both.old.requests), len(follower.requests)) == (2, 0)


def test_a_running_client_leaves_the_old_site_and_returns_to_its_address(
    connect: Any, both: TwoSites
) -> None:
    client = connect(both.endpoints)
    client.retire("S1", "A")
    both.promote()
    eventually(lambda: client.retire("S1", "A") == {} and both.standby.requests)
    both.old.requests.clear()
    both.old.announce(1, 1, [both.old.address], term=2, epoch="e2", learners=[])
    both.standby.steps, both.standby.probe_step = [DROP], DROP
    client.retire("S1", "A")
    assert len(both.old.requests) == 1


def test_without_a_standby_a_silent_seed_is_not_waited_for(
    connect: Any, serve: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sites, "_SURVEY_WAIT_SECONDS", 60)
    silent, healthy = serve(HANG), serve(Reply())
    silent.probe_step = HANG
    healthy.announce(2, 2, [silent.address, healthy.address], learners=[])
    connect([silent.address, healthy.address], timeout=math.inf, connect_timeout=20).retire("S1", "A")
    assert not silent.requests
    # A wait would have lasted until the probe's timeout, through a round of probes for each second.
    assert len(healthy.probes) < 10
