"""`holding` against the real cluster."""

import asyncio
import os
import signal
from typing import Any

import pytest
from fakes import HANG, Reply, Request, eventually, problem

import holdfast


def cart(store: str, **fields: Any) -> Any:
    return {"lines": [{"storeId": store, "itemId": "A", "qty": 3}], **fields}


def balances(client: Any, store: str) -> tuple[int, int]:
    row = client.row(store, "A")
    return row["onHand"], row["reserved"]


def test_success_confirms_and_failure_releases(connect: Any, store: str) -> None:
    client = connect()
    with client.holding(cart(store)) as hold:
        assert balances(client, store) == (10, 3)
    assert (hold["status"], balances(client, store)) == ("CONFIRMED", (7, 0))
    with pytest.raises(KeyError), client.holding(cart(store)):
        raise KeyError
    assert balances(client, store) == (7, 0)


@pytest.mark.parametrize(("action", "expected"), [("confirm", (7, 0)), ("order", (10, 3))])
def test_a_hold_that_the_block_ended_is_left_alone(
    connect: Any, store: str, action: str, expected: Any
) -> None:
    client = connect()
    with client.holding(cart(store)) as hold:
        if action == "order":
            client.place_order({"fromHoldId": hold["holdId"]})
        else:
            getattr(client, action)(hold["holdId"])
    assert balances(client, store) == expected


def test_a_hold_whose_units_a_till_has_sold_is_refused_and_released(connect: Any, store: str) -> None:
    client = connect()
    with pytest.raises(holdfast.InsufficientStockError), client.holding(cart(store)):
        client.sale(store, "A", {"qty": 8})
    assert balances(client, store) == (2, 0)


def test_a_released_hold_does_not_pass_for_a_sale(connect: Any, store: str) -> None:
    client = connect()
    with pytest.raises(holdfast.ConflictError) as raised, client.holding(cart(store)) as hold:
        client.release(hold["holdId"])
    assert raised.value.code == "hold_released"
    assert balances(client, store) == (10, 0)


def test_an_expired_hold_is_reported(connect: Any, store: str) -> None:
    client = connect()
    with pytest.raises(holdfast.HoldExpiredError), client.holding(cart(store, ttlSeconds=1)) as hold:
        eventually(lambda: client.get_hold(hold["holdId"])["status"] == "EXPIRED")
    assert balances(client, store) == (10, 0)


def test_the_block_does_not_run_without_stock(connect: Any, store: str) -> None:
    client = connect()
    ended = client.release(client.hold(cart(store))["holdId"])
    with pytest.raises(holdfast.InvalidRequestError), client.holding(cart(store, holdId=ended["holdId"])):
        pytest.fail("nothing is held")


def test_a_failed_release_does_not_mask_the_error(connect: Any, serve: Any) -> None:
    node = serve(Reply(201, {"status": "HELD"}), problem(403, "forbidden"))
    with pytest.raises(KeyError) as caught, connect(node.address).holding(cart("S1")):
        raise KeyError
    assert "could not be released: forbidden" in caught.value.__notes__[0]


def test_keyboard_interrupt_releases(admin: holdfast.Client, store: str) -> None:
    with pytest.raises(KeyboardInterrupt), admin.holding(cart(store)):
        raise KeyboardInterrupt
    assert balances(admin, store) == (10, 0)


def test_an_interrupted_creation_is_released(serve: Any, forward: Any, admin: Any, store: str) -> None:
    def apply_and_interrupt(request: Request) -> str:
        forward(request)
        os.kill(os.getpid(), signal.SIGINT)
        return HANG

    proxy = serve(apply_and_interrupt, forward)
    # A process that a shell starts in the background ignores SIGINT.
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        with holdfast.Client(proxy.address) as client, pytest.raises(KeyboardInterrupt):
            client.holding(cart(store)).__enter__()
    finally:
        signal.signal(signal.SIGINT, previous)
    assert [it["kind"] for it in admin.history(store, "A")] == ["RELEASED", "RESERVED", "CREATED"]
    eventually(lambda: proxy.requests[0].is_abandoned)


def test_repeated_cancellation_still_releases(admin: holdfast.Client, store: str) -> None:
    async def scenario() -> None:
        is_held = asyncio.Event()

        async def buy() -> None:
            async with client.holding(cart(store)):
                is_held.set()
                await asyncio.Event().wait()

        async with holdfast.AsyncClient.from_env() as client:
            task = asyncio.create_task(buy())
            await asyncio.wait_for(is_held.wait(), 20)
            # An anyio cancel scope, as in Starlette, cancels again at every await.
            while task.cancel():  # noqa: ASYNC110
                await asyncio.sleep(0)
            assert task.cancelled()

    asyncio.run(scenario())
    assert balances(admin, store) == (10, 0)
