"""The token provider."""

import asyncio
import itertools
from typing import Any

import pytest
from balancers import admin_key
from fakes import DROP, Lines, Reply, problem
from test_streams import bookmark, record, seqs

import holdfast

EXPIRED = problem(401, "unauthenticated")


def numbered() -> Any:
    return map(str, itertools.count(1)).__next__


def tokens(node: Any) -> list[str]:
    return [it.headers["authorization"].removeprefix("Bearer ") for it in node.requests]


def test_every_attempt_gets_a_token_and_a_401_is_retried_once(connect: Any, serve: Any) -> None:
    node = serve(DROP, EXPIRED, Reply(), EXPIRED)
    client = connect(node.address, token_provider=numbered())
    client.retire("S1", "A")
    assert len({it.headers["idempotency-key"] for it in node.requests}) == 1
    with pytest.raises(holdfast.UnauthenticatedError):
        client.retire("S1", "A")
    assert tokens(node) == ["1", "2", "3", "4", "5"]


def test_a_feed_outlives_its_tokens(connect: Any, serve: Any) -> None:
    node = serve(*(Lines([bookmark(n), record(n + 1), {"error": EXPIRED.body}]) for n in range(3)), EXPIRED)
    feed = connect(node.address, token_provider=numbered()).subscribe(0)
    assert seqs(feed, 3) == [1, 2, 3]
    assert tokens(node) == ["1", "2", "3"]
    with pytest.raises(holdfast.UnauthenticatedError):
        next(feed)


def test_a_provider_overrides_the_environment(connect: Any, store: str) -> None:
    remaining = ["stale", admin_key()]
    client = connect(token_provider=lambda: remaining.pop(0) if len(remaining) > 1 else remaining[0])
    assert client.receive(store, "A", {"qty": 1})["onHand"] == 11
    assert "stale" not in remaining


@pytest.mark.parametrize("provider", [[].pop, lambda: None, lambda: "secret\nvalue"])
def test_a_failed_provider_sends_nothing(connect: Any, serve: Any, provider: Any) -> None:
    node = serve(Reply())
    with pytest.raises(holdfast.TokenProviderError) as caught:
        connect(node.address, token_provider=provider).retire("S1", "A")
    assert "secret" not in str(caught.value)
    assert not node.requests


def test_a_failed_provider_does_not_hide_an_unknown_outcome(connect: Any, serve: Any) -> None:
    with pytest.raises(holdfast.OutcomeUnknownError, match="token provider"):
        connect(serve(DROP).address, token_provider=["only"].pop).retire("S1", "A")


def test_only_the_async_client_awaits_a_provider(serve: Any) -> None:
    node = serve(Reply())

    async def scenario() -> None:
        async with holdfast.AsyncClient(node.address, token_provider=lambda: asyncio.sleep(0, "t")) as client:
            await client.who_am_i()

    asyncio.run(scenario())
    client = holdfast.Client(node.address, token_provider=lambda: asyncio.sleep(0, "t"))
    with client, pytest.raises(holdfast.TokenProviderError, match="AsyncClient"):
        client.who_am_i()
    assert tokens(node) == ["t"]
