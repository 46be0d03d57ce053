"""A round-robin load balancer without health checks, and a real cluster that is reachable only through it."""

import http.client
import itertools
import os
import re
import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from fakes import FakeServer, Reply, Request


@contextmanager
def balancer(admin: Any, *, per_request: bool) -> Iterator[str]:
    """Chooses a node per request like an HTTP balancer, or per connection like a TCP one.

    It terminates TLS, and replaces the members' addresses in responses with one that refuses connections.
    """
    tls = ssl.create_default_context(cafile=os.environ["HOLDFAST_CA"])
    turns = itertools.cycle([it["http"] for it in admin.request("GET", "/cluster")["members"]])
    # The server has one thread per connection.
    connection = threading.local()

    def relay(request: Request) -> Reply:
        if per_request or not hasattr(connection, "node"):
            connection.node = next(turns)
        try:
            with closing(http.client.HTTPSConnection(connection.node, context=tls, timeout=120)) as upstream:
                upstream.request(request.method, request.target, request.body or None, request.headers)
                response = upstream.getresponse()
                names = ("holdfast-topology", "holdfast-leader", "location", "retry-after")
                headers = {name: text for name in names if (text := response.getheader(name))}
                hidden = {name: re.sub(r"127\.0\.0\.1:\d+", nowhere, text) for name, text in headers.items()}
                return Reply(response.status, response.read(), hidden)
        except (OSError, http.client.HTTPException):
            return Reply(502, b"bad gateway")

    with socket.socket() as reserved, FakeServer() as server:
        reserved.bind(("127.0.0.1", 0))
        nowhere = f"127.0.0.1:{reserved.getsockname()[1]}"
        server.step_for = relay
        try:
            yield server.address
        finally:
            server.shutdown()


def admin_key() -> str:
    return Path(os.environ["HOLDFAST_API_KEY_FILE"]).read_text()
