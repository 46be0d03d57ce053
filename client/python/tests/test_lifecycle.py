"""Threads, cancellation and closing."""

import asyncio
import gc
import socket
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from fakes import HANG, Lines, Reply, eventually

import holdfast


def test_concurrent_buyers_share_one_client(connect: Any, store: str) -> None:
    client = connect()
    with ThreadPoolExecutor(8) as pool:
        errors = [
            it.exception() for it in [pool.submit(client.reserve, store, "A", {"qty": 1}) for _ in range(24)]
        ]
    assert errors.count(None) == client.row(store, "A")["reserved"] == 10
    assert {type(error) for error in errors if error} == {holdfast.InsufficientStockError}


def test_closing_fails_a_write_in_flight_as_unknown(connect: Any, serve: Any) -> None:
    node = serve(HANG)
    client = connect(node.address)
    with ThreadPoolExecutor() as pool:
        write = pool.submit(client.retire, "S1", "A")
        eventually(lambda: node.requests)
        client.close()
        assert isinstance(write.exception(), holdfast.OutcomeUnknownError)
    with pytest.raises(holdfast.ClientClosedError):
        client.row("S1", "A")


@pytest.mark.parametrize("is_closed", [True, False])
def test_the_background_thread_ends_with_its_client(serve: Any, is_closed: bool) -> None:
    before = set(threading.enumerate())
    client = holdfast.Client(serve(Reply()).address)
    client.row("S1", "A")
    [thread] = [it for it in set(threading.enumerate()) - before if it.name == "holdfast"]
    if is_closed:
        client.close()
    else:
        del client
        gc.collect()
    eventually(lambda: not thread.is_alive())


def test_cancellation_closes_the_connection_and_leaves_no_task(serve: Any) -> None:
    node = serve(HANG, Reply())

    async def scenario() -> None:
        async with holdfast.AsyncClient(node.address) as client:
            write = asyncio.create_task(client.retire("S1", "A"))
            await asyncio.to_thread(eventually, lambda: node.requests)
            write.cancel()
            with pytest.raises(asyncio.CancelledError):
                await write
            await asyncio.to_thread(eventually, lambda: node.requests[0].is_abandoned)
            assert await client.row("S1", "A") == {}
        assert asyncio.all_tasks() == {asyncio.current_task()}

    asyncio.run(scenario())
    assert len(node.requests) == 2


def test_a_cancelled_wait_does_not_end_the_feed(serve: Any) -> None:
    greeting, record = {"cursor": "e1.0"}, {"cursor": "e1.1", "record": {"seq": 1}}
    node = serve(Lines([greeting], stays_open=True), Lines([greeting, record]))

    async def scenario() -> None:
        async with holdfast.AsyncClient(node.address) as client, client.subscribe() as feed:
            await anext(feed)
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(anext(feed), 0.05)
            assert (await anext(feed)).record == {"seq": 1}

    asyncio.run(scenario())


def test_the_blocking_client_works_inside_an_event_loop(serve: Any) -> None:
    async def scenario() -> Any:
        with holdfast.Client(serve(Reply()).address) as client:
            return client.row("S1", "A")

    assert asyncio.run(scenario()) == {}


def test_closing_during_a_tls_handshake_closes_the_socket() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener, ThreadPoolExecutor() as pool:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        client = holdfast.Client(f"127.0.0.1:{listener.getsockname()[1]}", ca=tls, connect_timeout=30)
        write = pool.submit(client.retire, "S1", "A")
        with listener.accept()[0] as connection:
            connection.settimeout(10)
            assert connection.recv(65536)
            client.close()
            assert connection.recv(65536) == b""
        assert isinstance(write.exception(), holdfast.ClientClosedError)
