"""The scenario: buyers compete for scarce stock through a leader kill, a restart and a leader pause."""

import contextlib
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from . import Failure
from .checks import History, violations
from .cluster import NODES, Cluster, Unavailable
from .driver import Driver
from .workload import OPENING_STOCK, Operation, Order, Receipt, Workload

BUYERS = 8
# A phase lasts until at least this many orders were paid, as many refused, and as many receipts booked.
PHASE_OUTCOMES = 10
# A correct driver needs about 50 operations for a phase.
MAX_PHASE_OPERATIONS = 2000
# This is longer than the driver's deadline, so that a stuck call is reported with the SDK's own error.
WAIT_TIMEOUT_SECONDS = 70
POLL_SECONDS = 0.02


@dataclass(frozen=True)
class Fault:
    in_flight: int
    # The writes that had committed when the fault struck, and whose responses the proxy had dropped.
    lost_responses: list[Operation]


@dataclass(frozen=True)
class Report:
    history: History
    faults: list[Fault]
    longest_stall_seconds: float
    violations: list[str]


def run(command: list[str], binaries: Path) -> Report:
    with Cluster.running(binaries) as cluster:
        seed = _await_leader(cluster, NODES)
        for row, units in OPENING_STOCK.items():
            cluster.request(seed, "/admin/newSKU", {"storeId": row.store, "itemId": row.item, "available": units})
        status = cluster.request(seed, "/cluster")
        after: int = status["appliedSeq"]
        with Driver.running(command, cluster.client_environment(seed), BUYERS, f"{status['epoch']}.{after}") as driver:
            return _Scenario(cluster, driver, after).run(seed)


class _Scenario:
    def __init__(self, cluster: Cluster, driver: Driver, after: int) -> None:
        self._cluster = cluster
        self._driver = driver
        self._after = after
        self._workload = Workload()

    def run(self, seed: int) -> Report:
        cluster, driver = self._cluster, self._driver
        self._wait("the driver to be ready", lambda: driver.is_ready)

        faults = self._kill_and_pause(seed)

        self._wait("the last operations", lambda: not driver.in_flight)
        leader = _await_leader(cluster, NODES)
        self._await_feed("at the end", leader)
        driver.finish()
        cluster.audit()
        history = self._history(leader)
        return Report(history, faults, driver.longest_stall_seconds, violations(history))

    def _kill_and_pause(self, killed: int) -> list[Fault]:
        cluster = self._cluster
        kill = self._inject(killed, cluster.kill)
        self._recover("after the kill", killed)
        cluster.start(killed)
        _await_leader(cluster, NODES)
        self._trade("after the restart")

        # Pausing the node that serves the feed also tests that the SDK gives up on a silent stream.
        paused = self._feed_server()
        pause = self._inject(paused, cluster.pause)
        self._recover("during the pause", paused)
        cluster.resume(paused)
        self._trade("after the pause")
        return [kill, pause]

    def _trade(self, phase: str) -> None:
        """Keeps every buyer busy until the phase has had enough of each outcome. Operations remain in flight."""
        driver = self._driver
        first = len(driver.operations)

        def is_complete() -> bool:
            operations = driver.operations[first:]
            outcomes = Counter(driver.outcomes.get(each.reference, {}).get("outcome") for each in operations)
            if all(outcomes[name] >= PHASE_OUTCOMES for name in ("paid", "refused", "ok")):
                return True
            if len(operations) > MAX_PHASE_OPERATIONS:
                raise Failure(f"the outcomes {phase} are implausible: {dict(outcomes)}")
            self._top_up(BUYERS)
            return False

        self._wait(f"orders and receipts {phase}", is_complete)

    def _top_up(self, in_flight: int) -> None:
        while len(self._driver.in_flight) < in_flight:
            self._driver.submit(self._workload.any_operation())

    def _inject(self, leader: int, fault: Callable[[int], None]) -> Fault:
        """Makes `leader` lead, and applies `fault` to it once chosen writes have committed and lost their responses.

        The driver must retry them on the next leader without a second effect.
        """
        driver, proxy = self._driver, self._cluster.proxy
        self._make_leader(leader)
        # This lets the SDK find the leader, and leaves the other buyers at any step of an order.
        self._trade(f"before the fault on node {leader}")
        writes = [self._workload.write_to_interrupt(kind, fault.__name__) for kind in (Receipt, Order)]
        self._wait("buyers to become free", lambda: len(driver.in_flight) <= BUYERS - len(writes))

        with proxy.dropping(write.reference for write in writes):
            for write in writes:
                driver.submit(write)
            self._top_up(BUYERS)
            self._wait(
                "the chosen writes to commit and lose their responses",
                lambda: all(
                    write.reference in proxy.dropped and self._has_committed(write, leader) for write in writes
                ),
            )
            self._top_up(BUYERS)
            fault(leader)
            driver.receive(0)
        if answered := [write.reference for write in writes if write.reference not in driver.in_flight]:
            raise Failure(f"inconclusive: the fault must lose the responses to {answered}, but those calls have ended")
        return Fault(len(driver.in_flight), writes)

    def _has_committed(self, write: Operation, node: int) -> bool:
        records = "orders" if isinstance(write, Order) else "movements"
        with contextlib.suppress(Unavailable):
            return bool(self._cluster.request(node, f"/{records}?reference={write.reference}")[records])
        return False

    def _recover(self, phase: str, failed: int) -> None:
        """Waits until the interrupted calls, new calls and the feed have all been served without `failed`."""
        interrupted = set(self._driver.in_flight)
        self._trade(phase)
        self._wait(f"the interrupted operations {phase}", lambda: interrupted.isdisjoint(self._driver.in_flight))
        self._await_feed(phase, _await_leader(self._cluster, _others(failed)))

    def _make_leader(self, node: int) -> None:
        def leads() -> bool:
            leader = self._cluster.leader()
            if leader is not None and leader != node:
                # The transfer is refused until `node` has caught up.
                with contextlib.suppress(Failure):
                    self._cluster.request(leader, "/cluster/leader", {"to": node})
            return leader == node

        self._wait(f"node {node} to lead", leads)

    def _feed_server(self) -> int:
        servers: list[int] = []

        def is_known() -> bool:
            with contextlib.suppress(Unavailable):
                servers[:] = filter(self._cluster.serves_feed, NODES)
            return len(servers) == 1

        self._wait("exactly one node to serve the feed", is_known)
        return servers[0]

    def _await_feed(self, phase: str, leader: int) -> None:
        last, feed = self._cluster.request(leader, "/cluster")["appliedSeq"], self._driver.feed
        self._wait(f"the feed to reach seq {last} {phase}", lambda: max(feed, default=0) >= last)

    def _wait(self, what: str, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + WAIT_TIMEOUT_SECONDS
        self._driver.receive(0)
        while not condition():
            for outcome in self._driver.outcomes.values():
                if outcome.get("outcome") == "error":
                    raise Failure(f"while waiting for {what}, the driver reported {outcome}")
            if time.monotonic() > deadline:
                raise Failure(f"timed out waiting for {what}; in flight: {list(self._driver.in_flight)}")
            self._driver.receive(POLL_SECONDS)

    def _history(self, node: int) -> History:
        cluster, driver = self._cluster, self._driver
        stores = {row.store for row in OPENING_STOCK}
        return History(
            opening=OPENING_STOCK,
            operations=driver.operations,
            outcomes=driver.outcomes,
            after=self._after,
            feed=driver.feed,
            orders=cluster.read_all(node, "/orders", "orders"),
            rows=[row for store in stores for row in cluster.read_all(node, f"/inventory/{store}/items", "rows")],
            ledger=cluster.read_all(node, "/movements", "movements", self._after),
        )


def _await_leader(cluster: Cluster, nodes: tuple[int, ...]) -> int:
    deadline = time.monotonic() + WAIT_TIMEOUT_SECONDS
    while (leader := cluster.leader(nodes)) is None:
        if time.monotonic() > deadline:
            raise Failure(f"timed out waiting for the nodes {nodes} to agree on a leader")
        time.sleep(POLL_SECONDS)
    return leader


def _others(node: int) -> tuple[int, ...]:
    return tuple(other for other in NODES if other != node)
