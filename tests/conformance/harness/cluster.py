"""A three-node cluster with TLS and an API key, which the harness inspects by plain HTTP and injects faults into."""

import contextlib
import http.client
import json
import os
import random
import signal
import socket
import ssl
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from . import Failure
from .workload import Json

ROOT = Path(__file__).resolve().parents[3]
NODES = (1, 2, 3)
# These bound liveness on a busy machine. They do not measure speed.
REQUEST_TIMEOUT_SECONDS = 20
COMMAND_TIMEOUT_SECONDS = 90
# The leader must keep its lease while its followers are stopped, which the default of 200 ms is too short for.
ELECTION_TIMING = {"HOLDFAST_ELECTION_MIN_MS": "400", "HOLDFAST_ELECTION_MAX_MS": "800"}


class Unavailable(Failure):
    """A node did not respond, or cannot serve the request yet."""


class Cluster:
    def __init__(self, directory: Path, binaries: Path) -> None:
        self._directory = directory
        self._binaries = binaries
        self._base_port = _free_base_port()
        self._ca = directory / "credentials/server/ca.crt"
        self._key_file = directory / "credentials/admin-key"
        self._connections: dict[int, http.client.HTTPSConnection] = {}
        self._paused: set[int] = set()

    @staticmethod
    @contextlib.contextmanager
    def running(binaries: Path) -> Iterator["Cluster"]:
        with tempfile.TemporaryDirectory(prefix="holdfast-conformance-") as directory:
            cluster = Cluster(Path(directory), binaries)
            try:
                cluster._script("up")
                yield cluster
            finally:
                cluster._wipe()

    def client_environment(self, *seeds: int) -> dict[str, str]:
        return {
            **self._environment(),
            "HOLDFAST_ENDPOINTS": ",".join(f"127.0.0.1:{self._port(node)}" for node in seeds),
            "HOLDFAST_CA": str(self._ca),
            "HOLDFAST_API_KEY_FILE": str(self._key_file),
        }

    def request(self, node: int, path: str, body: Json | None = None) -> Json:
        """Sends a GET, or a POST if there is a body."""
        response: Json = json.loads(self._exchange(node, path, body))
        return response

    def read_all(self, node: int, path: str, field: str, after: int | None = None) -> list[Json]:
        records: list[Json] = []
        while True:
            page = self.request(node, f"{path}?limit=1000" + ("" if after is None else f"&after={after}"))
            records += page[field]
            if (after := page["next"]) is None:
                return records

    def leader(self, nodes: tuple[int, ...] = NODES) -> int | None:
        """Returns the leader if it is one of `nodes`, they all agree on it, and it can serve a linearizable read."""
        with contextlib.suppress(Unavailable):
            leaders = {(self.request(node, "/cluster")["leader"] or {}).get("id") for node in nodes}
            for node in nodes:
                if leaders == {node}:
                    self._exchange(node, "/readyz")
                    return node
        return None

    def serves_feed(self, node: int) -> bool:
        lines = self._exchange(node, "/metrics").splitlines()
        return any(float(line.split()[-1]) > 0 for line in lines if line.startswith("holdfast_feed_subscribers"))

    def kill(self, node: int) -> None:
        self._signal(node, signal.SIGKILL)
        self._disconnect(node)

    def start(self, node: int) -> None:
        self._script("start", str(node))

    def pause(self, node: int) -> None:
        self._paused.add(node)
        self._signal(node, signal.SIGSTOP)

    def resume(self, node: int) -> None:
        self._signal(node, signal.SIGCONT)
        self._paused.remove(node)

    def audit(self) -> None:
        _run([str(self._binaries / "holdfast"), "audit"], self.client_environment(*NODES))

    def _port(self, node: int) -> int:
        return self._base_port + 100 * (node - 1)

    def _environment(self) -> dict[str, str]:
        """Omits the caller's Holdfast settings, which are meant for another cluster."""
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("HOLDFAST_")}
        return {**inherited, "HOLDFAST_BIN": str(self._binaries)}

    def _script(self, *arguments: str) -> None:
        flags = ["--nodes-only", "--dir", str(self._directory), "--base-port", str(self._base_port)]
        _run([str(ROOT / "scripts/cluster"), *arguments, *flags], {**self._environment(), **ELECTION_TIMING})

    def _signal(self, node: int, number: signal.Signals) -> None:
        try:
            os.kill(int((self._directory / f"node-{node}/pid").read_text()), number)
        except ProcessLookupError:
            raise Failure(f"node {node} has exited unexpectedly") from None

    def _exchange(self, node: int, path: str, body: Json | None = None) -> str:
        if node not in self._connections:
            context = ssl.create_default_context(cafile=self._ca)
            # Python 3.13 turns this on, and then rejects a certificate that has no authority key identifier.
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            self._connections[node] = http.client.HTTPSConnection(
                "127.0.0.1", self._port(node), timeout=REQUEST_TIMEOUT_SECONDS, context=context
            )
        connection = self._connections[node]
        method, payload = ("GET", None) if body is None else ("POST", json.dumps(body).encode())
        headers = {"Authorization": f"Bearer {self._key_file.read_text().strip()}", "Content-Type": "application/json"}
        try:
            connection.request(method, path, payload, headers)
            response = connection.getresponse()
            text = response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            self._disconnect(node)
            raise Unavailable(f"{method} {path} on node {node}: {error!r}") from error
        if response.status >= 300:
            kind = Unavailable if response.status >= 500 else Failure
            raise kind(f"{method} {path} on node {node}: {response.status} {text}")
        return text

    def _disconnect(self, node: int) -> None:
        if connection := self._connections.pop(node, None):
            connection.close()

    def _wipe(self) -> None:
        for node in NODES:
            self._disconnect(node)
        # A stopped process does not act on SIGTERM.
        for node in list(self._paused):
            with contextlib.suppress(Failure):
                self.resume(node)
        self._script("wipe")


def _run(command: list[str], environment: dict[str, str]) -> None:
    try:
        result = subprocess.run(
            command,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=COMMAND_TIMEOUT_SECONDS,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Failure(str(error)) from error
    if result.returncode != 0:
        raise Failure(f"{' '.join(command)} exited with {result.returncode}:\n{result.stdout}{result.stderr}")


def _free_base_port() -> int:
    """Picks a port below the ephemeral range, so that no outgoing connection takes a killed node's port."""
    first = int(os.environ.get("HOLDFAST_FIRST_PORT", "20000"))
    for base in random.sample(range(first, first + 3000), 50):
        with contextlib.suppress(OSError), contextlib.ExitStack() as sockets:
            for offset in (0, 5, 100, 105, 200, 205):
                sockets.enter_context(socket.socket()).bind(("127.0.0.1", base + offset))
            return base
    raise Failure(f"found no free ports between {first} and {first + 3000}")
