"""The framing of responses, and the reuse of the asyncio client's connections."""

import asyncio
import gzip
import json
import select
import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import httpcore
import pytest
from fakes import Reply

from holdfast._core.settings import Settings
from holdfast._io.connection import AsyncConnection
from holdfast._io.runtime import Limit
from holdfast._io.transport import NETWORK_ERRORS


@asynccontextmanager
async def responding(response: bytes) -> AsyncIterator[tuple[AsyncConnection, socket.socket]]:
    """Yields a connection that has read the head of `response`, and the server's end of it."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"http://127.0.0.1:{listener.getsockname()[1]}/"
        request = httpcore.Request("GET", url, headers={"host": "node"})
        connection = AsyncConnection(request.url.origin, Settings((), None, None, None, 20, 20))
        head = asyncio.create_task(connection.send(request, Limit(20, lambda: False)))
        with (await asyncio.to_thread(listener.accept))[0] as server:
            await asyncio.to_thread(server.recv, 1000)
            server.sendall(response)
            assert (await head).status == 200
            yield connection, server
            await connection.close()


async def body_of(connection: AsyncConnection) -> bytes:
    chunk = await connection.read(Limit(20, lambda: False))
    return b"" if chunk is None else chunk + await body_of(connection)


def test_a_connection_is_reusable_until_the_node_closes_it_even_if_the_loop_is_blocked() -> None:
    async def main() -> None:
        head = b"HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n"
        async with responding(head + b"1\r\n{\r\n1\r\n}\r\n0\r\n\r\n") as (connection, server):
            assert await body_of(connection) == b"{}"
            assert connection.is_reusable()
            server.close()
            select.select([connection._socket.transport.get_extra_info("socket")], [], [], 20)
            assert not connection.is_reusable()

    asyncio.run(main())


def test_a_truncated_body_is_a_network_error() -> None:
    async def main() -> None:
        async with responding(b"HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\n{}") as (connection, server):
            server.close()
            with pytest.raises(NETWORK_ERRORS):
                await body_of(connection)

    asyncio.run(main())


def test_large_and_compressed_responses_are_read_whole(connect: Any, serve: Any) -> None:
    row = {"itemId": "A" * (4 << 20)}
    compressed = Reply(body=gzip.compress(json.dumps(row).encode()), headers={"Content-Encoding": "gzip"})
    client = connect(serve(Reply(body=row), compressed).address)
    assert [client.row("S1", "A"), client.row("S1", "A")] == [row, row]
