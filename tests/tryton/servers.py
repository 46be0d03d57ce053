"""Runs PostgreSQL, a Holdfast node and a store agent on free loopback ports. An ExitStack stops each of them."""

import json
import os
import signal
import socket
import subprocess
import tempfile
import time
from pathlib import Path

STORE = "S1"
# The user and group nobody. PostgreSQL refuses to run as root.
UNPRIVILEGED_ID = 65_534
TIMEOUT_SECONDS = 60


def free_port():
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return listener.getsockname()[1]


def wait_for(expected, observe):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while (observed := observe()) != expected:
        if time.monotonic() > deadline:
            raise AssertionError(f"after {TIMEOUT_SECONDS} s\nexpected {expected}\nobserved {observed}")
        time.sleep(0.2)


def run(*command, **options):
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, **options)
    if result.returncode != 0:
        raise AssertionError(f"{command} exited with {result.returncode}:\n{result.stdout}{result.stderr}")
    return result


def temporary_directory(stack):
    return Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="holdfast-tryton-")))


class Server:
    """A process that is ready once `is_ready` returns true, and that shuts down on SIGINT."""

    def __init__(self, stack, command, log, is_ready, **options):
        with log.open("a") as output:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options)
        stack.callback(self.stop)
        wait_for(True, lambda: self.process.poll() is not None or is_ready())
        assert self.process.poll() is None, f"{command[0]} has exited:\n{log.read_text()}"

    def stop(self):
        self.process.send_signal(signal.SIGINT)
        try:
            self.process.wait(TIMEOUT_SECONDS)
        finally:
            self.process.kill()


class Postgres:
    def __init__(self, stack):
        directory = temporary_directory(stack)
        self.port = free_port()
        self.options = ["--host=127.0.0.1", f"--port={self.port}", "--username=postgres"]
        owner = {"cwd": directory, "env": {"PATH": os.environ["PATH"], "LC_ALL": "C"}}
        if os.geteuid() == 0:
            os.chown(directory, UNPRIVILEGED_ID, UNPRIVILEGED_ID)
            owner |= {"user": UNPRIVILEGED_ID, "group": UNPRIVILEGED_ID, "extra_groups": []}
        run("initdb", "--no-sync", "--auth=trust", "--username=postgres", "--encoding=UTF8", "data", **owner)
        # The server's time zone is not UTC, so a query that depends on it misdates its rows.
        settings = ["--listen_addresses=127.0.0.1", "--unix_socket_directories=", "--timezone=Asia/Tokyo", "-F"]
        command = ["postgres", "-D", "data", f"--port={self.port}", *settings]
        self.server = Server(stack, command, directory / "log", self.is_ready, **owner)
        run("createdb", *self.options, "tryton")

    def is_ready(self):
        return subprocess.run(["pg_isready", "--quiet", *self.options]).returncode == 0

    def url(self, user):
        return f"postgresql://{user}@127.0.0.1:{self.port}/"

    def execute(self, sql):
        run("psql", *self.options, "--no-psqlrc", "--command", sql, "tryton")

    def dump(self, path):
        run("pg_dump", *self.options, "--format=custom", "--file", path, "tryton")

    def restore(self, path):
        """Replaces the database, and disconnects its clients."""
        run("createdb", *self.options, "restored")
        run("pg_restore", *self.options, "--single-transaction", "--dbname=restored", path)
        run("dropdb", *self.options, "--force", "tryton")
        run("psql", *self.options, "--no-psqlrc", "--command", "ALTER DATABASE restored RENAME TO tryton", "postgres")


class Holdfast:
    """A cluster of one node, and the agent of one store."""

    def __init__(self, stack):
        self.stack = stack
        self.directory = temporary_directory(stack)
        self.programs = Path(os.environ["HOLDFAST_BIN"])
        self.agent = None
        self.agent_address = f"127.0.0.1:{free_port()}"
        self.address = f"127.0.0.1:{free_port()}"
        # The settings of another cluster must not reach this one.
        self.options = {"cwd": self.directory, "env": {"HOLDFAST_ENDPOINTS": self.address}}
        peer = f"127.0.0.1:{free_port()}"
        command = [self.programs / "holdfast-node", "--id=1", "--dir=node", "--http", self.address, "--peer", peer]
        command += ["--cluster", f"1={peer}/{self.address}"]
        Server(stack, command, self.directory / "node.log", lambda: is_listening(self.address), **self.options)

    def cli(self, *arguments):
        return json.loads(run(self.programs / "holdfast", "--output=json", *arguments, **self.options).stdout)

    def agent_command(self, *arguments):
        settings = ["--store", STORE, "--dir=agent", "--sources=sources.toml", "--heartbeat-ms=300"]
        return [self.programs / "holdfast-agent", *settings, "--http", self.agent_address, *arguments]

    def configure_agent(self, sources):
        (self.directory / "sources.toml").write_text(sources)

    def run_agent(self, *arguments):
        return run(*self.agent_command(*arguments), **self.options)

    def start_agent(self):
        log = self.directory / "agent.log"
        self.agent = Server(
            self.stack, self.agent_command(), log, lambda: is_listening(self.agent_address), **self.options
        )


def is_listening(address):
    host, port = address.split(":")
    with socket.socket() as client:
        return client.connect_ex((host, int(port))) == 0
