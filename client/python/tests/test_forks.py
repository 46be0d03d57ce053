"""A client in a process that forks. Each scenario runs in a new process, which has no other threads."""

import subprocess
import sys
from pathlib import Path

import pytest

import holdfast

SHARED_CLIENT = """
import os, sys, holdfast
client = holdfast.Client.from_env()
client.receive(sys.argv[1], "A", {"qty": 1})
child = os.fork()
client.receive(sys.argv[1], "A", {"qty": 1})
if child:
    assert os.waitpid(child, 0)[1] == 0
    print(client.row(sys.argv[1], "A")["onHand"])
"""

# A lock stands in for those of OpenSSL and the resolver. One probe holds it until the fork has begun.
PROBE_HOLDS_A_LOCK = """
import os, socket, ssl, sys, threading, holdfast
owner, name = eval(sys.argv[1]), sys.argv[2]
native, lock = getattr(owner, name), threading.Lock()
chosen, is_held, is_forking = threading.Lock(), threading.Event(), threading.Event()

def locked(*arguments, **options):
    if threading.current_thread().name == "holdfast-probe" and chosen.acquire(blocking=False):
        with lock:
            is_held.set()
            is_forking.wait()
            return native(*arguments, **options)
    return native(*arguments, **options)

setattr(owner, name, locked)
os.register_at_fork(before=is_forking.set)
client = holdfast.Client.from_env()
client.who_am_i()
is_held.wait()
if child := os.fork():
    assert os.waitpid(child, 0)[1] == 0
else:
    print("held" if lock.locked() else "free")
client.who_am_i()
"""

FORKS_DURING_HANDSHAKES = """
import os, signal, holdfast
children = 0
for _ in range(40):
    with holdfast.Client.from_env() as client:
        client._backend._state().session._probe_all()
        forked = []
        while len(forked) < 3:
            forked.append(os.fork())
            if not forked[-1]:
                signal.alarm(20)
                client.who_am_i()
                os._exit(0)
        children += sum(os.waitpid(child, 0)[1] == 0 for child in forked)
print(children)
"""


def output_of(script: str, *arguments: str) -> str:
    source = Path(holdfast.__file__).parent.parent
    command = [sys.executable, "-W", "ignore::DeprecationWarning", "-c", script, *arguments]
    result = subprocess.run(command, cwd=source, capture_output=True, text=True, timeout=120)
    assert (result.returncode, result.stderr) == (0, "")
    return result.stdout


def test_a_forked_child_and_its_parent_both_work(store: str) -> None:
    assert output_of(SHARED_CLIENT, store) == "13\n"


@pytest.mark.usefixtures("admin")
@pytest.mark.parametrize(
    ("owner", "name"),
    [
        ("socket", "getaddrinfo"),
        ("ssl.SSLContext", "wrap_socket"),
        ("ssl.SSLSocket", "do_handshake"),
        ("ssl.SSLSocket", "send"),
        ("ssl.SSLSocket", "read"),
    ],
)
def test_a_child_inherits_no_lock_that_a_probe_holds(owner: str, name: str) -> None:
    assert output_of(PROBE_HOLDS_A_LOCK, owner, name) == "free\n"


@pytest.mark.usefixtures("admin")
def test_children_that_are_forked_during_handshakes_can_connect() -> None:
    assert output_of(FORKS_DURING_HANDSHAKES) == "120\n"
