"""Fixtures. The real cluster is the one that scripts/lib/with-cluster names in the environment."""

import asyncio
import os
import socket
import ssl
import threading
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import httpx
import pytest
from blocking import Blocking
from fakes import FakeServer, Reply, Request

import holdfast


@pytest.fixture(scope="session")
def loop() -> Iterator[asyncio.AbstractEventLoop]:
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever, daemon=True)
    thread.start()
    yield loop
    loop.call_soon_threadsafe(loop.stop)
    thread.join()
    loop.close()


@pytest.fixture(params=["sync", "async"])
def connect(request: pytest.FixtureRequest, loop: asyncio.AbstractEventLoop) -> Iterator[Callable[..., Any]]:
    """Creates clients of either kind: for a fake's address, or without one for the real cluster."""
    with ExitStack() as clients:

        def connect(address: Any = None, **options: Any) -> Any:
            kind = holdfast.Client if request.param == "sync" else holdfast.AsyncClient
            client = kind.from_env(**options) if address is None else kind(address, **options)
            return clients.enter_context(client if request.param == "sync" else Blocking(client, loop))

        yield connect


@pytest.fixture
def serve() -> Iterator[Callable[..., FakeServer]]:
    with ExitStack() as servers:

        def serve(*steps: Any, tls: ssl.SSLContext | None = None) -> FakeServer:
            server = servers.enter_context(FakeServer(*steps, tls=tls))
            servers.callback(server.shutdown)
            return server

        yield serve


@pytest.fixture
def closed_port() -> Iterator[str]:
    """An address that refuses connections, and that nothing else can take meanwhile."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{reserved.getsockname()[1]}"


@pytest.fixture(scope="session")
def admin() -> Iterator[holdfast.Client]:
    if "HOLDFAST_NODE" not in os.environ:
        pytest.fail("this test needs a cluster: run scripts/sdk-python test")
    with holdfast.Client.from_env() as client:
        yield client


@pytest.fixture
def store(admin: holdfast.Client) -> str:
    """A new store with ten units of the item A."""
    store_id = f"S-{uuid.uuid4().hex}"
    admin.create_sku({"storeId": store_id, "itemId": "A", "available": 10})
    return store_id


@pytest.fixture(scope="session")
def forward(admin: holdfast.Client) -> Iterator[Callable[[Request], Reply]]:
    """A step that makes a fake server a proxy for the real cluster."""
    tls = ssl.create_default_context(cafile=os.environ["HOLDFAST_CA"])
    key = Path(os.environ["HOLDFAST_API_KEY_FILE"]).read_text().strip()
    with httpx.Client(base_url=os.environ["HOLDFAST_NODE"], verify=tls, trust_env=False, timeout=15) as http:

        def forward(request: Request) -> Reply:
            headers = {**request.headers, "authorization": f"Bearer {key}", "holdfast-redirect": "0"}
            response = http.request(request.method, request.target, headers=headers, content=request.body)
            return Reply(response.status_code, response.content)

        yield forward
