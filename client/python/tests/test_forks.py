"""A client in a process that forks. Each scenario runs in a new process, which has no other threads."""

import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import pytest
from fakes import Reply, Request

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

# A lock stands in for those of OpenSSL and the resolver. One probe holds it until well into the fork.
PROBE_HOLDS_A_LOCK = """
import os, socket, ssl, sys, threading, time, holdfast
owner, name = eval(sys.argv[1]), sys.argv[2]
native, lock = getattr(owner, name), threading.Lock()
chosen, is_held, is_forking = threading.Lock(), threading.Event(), threading.Event()

def locked(*arguments, **options):
    if threading.current_thread().name == "holdfast-probe" and chosen.acquire(blocking=False):
        with lock:
            is_held.set()
            is_forking.wait()
            time.sleep(0.2)
            return native(*arguments, **options)
    return native(*arguments, **options)

setattr(owner, name, locked)
"""

# A thread-local value is freed as its thread exits, like OpenSSL's state.
EXITING_PROBE_HOLDS_A_LOCK = """
import os, socket, threading, time, holdfast
native, local, lock = socket.getaddrinfo, threading.local(), threading.Lock()
chosen, is_held, is_forking = threading.Lock(), threading.Event(), threading.Event()

class State:
    def __del__(self):
        with lock:
            is_held.set()
            is_forking.wait()
            time.sleep(0.2)

def with_state(*arguments, **options):
    if threading.current_thread().name == "holdfast-probe" and chosen.acquire(blocking=False):
        local.state = State()
    return native(*arguments, **options)

socket.getaddrinfo = with_state
"""

FORK_WHILE_IT_IS_HELD = """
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

# Greenlets survive a fork, in the middle of their calls. The parent reads only after the child has exited.
GEVENT_FORKS_DURING_A_CALL = """
from gevent import monkey
monkey.patch_all()
import gevent, os, posix, sys, holdfast
client = holdfast.Client(sys.argv[1], attempt_timeout=60, timeout=60)
def read(item):
    try:
        return client.row("S1", item)
    except holdfast.HoldfastError as error:
        return type(error).__name__
call = gevent.spawn(read, "SLOW")
read("AFTER-SLOW")
if child := os.fork():
    # gevent does not patch this one, so no greenlet runs meanwhile.
    assert posix.waitpid(child, 0)[1] == 0
    print("parent", call.get())
else:
    print("child", read("RELEASE"), call.get(), flush=True)
    # The parent's membership tracker wakes once a second, and then ends here.
    gevent.sleep(1.5)
    os._exit(0)
"""

INHERITED_FEED = """
import os, sys, holdfast
client = holdfast.Client.from_env()
with client.subscribe(stores=sys.argv[1]) as feed:
    child = os.fork()
    if child:
        assert os.waitpid(child, 0)[1] == 0
    else:
        client.receive(sys.argv[1], "A", {"qty": 1})
    print(next(it.record["onHand"] for it in feed if it.record))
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
    assert output_of(PROBE_HOLDS_A_LOCK + FORK_WHILE_IT_IS_HELD, owner, name) == "free\n"


@pytest.mark.usefixtures("admin")
def test_a_child_inherits_no_lock_that_an_exiting_probe_holds() -> None:
    assert output_of(EXITING_PROBE_HOLDS_A_LOCK + FORK_WHILE_IT_IS_HELD) == "free\n"


@pytest.mark.usefixtures("admin")
def test_children_that_are_forked_during_handshakes_can_connect() -> None:
    assert output_of(FORKS_DURING_HANDSHAKES) == "120\n"


def test_a_call_that_a_gevent_child_inherits_leaves_the_response_to_the_parent(serve: Any) -> None:
    has_arrived, is_released = threading.Event(), threading.Event()

    def respond(request: Request) -> Reply:
        item = request.target.split("?")[0].rsplit("/", 1)[1]
        if item == "SLOW":
            has_arrived.set()
        elif item == "RELEASE":
            is_released.set()
        assert (is_released if item == "SLOW" else has_arrived).wait(60)
        return Reply(body={"itemId": item})

    node = serve(respond)
    assert output_of(GEVENT_FORKS_DURING_A_CALL, node.address).splitlines() == [
        "child {'itemId': 'RELEASE'} ClientClosedError",
        "parent {'itemId': 'SLOW'}",
    ]
    assert len(node.requests) == 3


def test_a_child_and_its_parent_each_read_all_of_an_open_feed(store: str) -> None:
    assert output_of(INHERITED_FEED, store) == "11\n11\n"
