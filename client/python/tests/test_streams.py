"""The feed and snapshots on connections that break."""

from concurrent.futures import ThreadPoolExecutor
from itertools import islice
from typing import Any

import pytest
from fakes import HANG, Lines, eventually, problem

import holdfast
from holdfast._core.streams import LineSplitter

HEAD = {"snapshot": {"cursor": "e1.7", "seq": 7}}


def bookmark(seq: int) -> dict[str, Any]:
    return {"cursor": f"e1.{seq}"}


def record(seq: int, **fields: str) -> dict[str, Any]:
    return {**bookmark(seq), "record": {"seq": seq, **fields}}


def seqs(feed: Any, count: int) -> list[int]:
    return list(islice((event.record["seq"] for event in feed if event.record), count))


def test_lines_end_only_at_line_feeds() -> None:
    text = "a\u2028b\u0085c\x0bd".encode()
    splitter = LineSplitter()
    assert [line for byte in (text + b"\n") * 2 for line in splitter.split(bytes([byte]))] == [text, text]


def test_the_feed_resumes_without_gap_or_duplicate(connect: Any, serve: Any) -> None:
    node = serve(
        Lines([bookmark(0), record(1, reason="a\u2028b"), b'{"cursor":"e1.2","rec']),
        problem(503, "no_leader", retryable=True),
        Lines([bookmark(1), record(1), record(2), record(4)]),
        Lines([bookmark(2), {"cursor": "e2.3", "record": {"seq": 3}}]),
        Lines([bookmark(2), record(3), {"error": problem(500, "ledger_damaged").body}]),
        Lines([bookmark(3), record(4), bookmark(4)], stays_open=True),
    )
    with connect(node.address).subscribe() as feed:
        assert feed.cursor == "e1.0"
        assert seqs(feed, 4) == [1, 2, 3, 4]
        assert next(feed) == holdfast.FeedEvent("e1.4", None)
        assert feed.cursor == "e1.4"
    assert [it.target.partition("=")[2] for it in node.requests] == [
        "",
        "e1.1",
        "e1.1",
        "e1.2",
        "e1.2",
        "e1.3",
    ]
    eventually(lambda: node.requests[-1].is_abandoned)


def test_a_filtered_feed_may_skip_and_resumes_at_its_bookmark(connect: Any, serve: Any) -> None:
    node = serve(Lines([bookmark(0), record(3), bookmark(8)]), Lines([bookmark(8), record(12)]))
    assert seqs(connect(node.address).subscribe(0, stores="S+1", items=["a", "b"]), 2) == [3, 12]
    assert node.requests[1].target == "/feed?after=e1.8&storeId=S%2B1&itemId=a&itemId=b"


def test_a_silent_connection_is_replaced(connect: Any, serve: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("holdfast._io.readers.FeedReader._idle_timeout", 0.2)
    node = serve(Lines([bookmark(0), record(1)], stays_open=True), Lines([bookmark(1), record(2)]))
    assert seqs(connect(node.address).subscribe(), 2) == [1, 2]


def test_a_cursor_error_follows_the_records_before_it(connect: Any, serve: Any) -> None:
    compacted = problem(410, "cursor_compacted", oldestSeq=9).body
    feed = connect(serve(Lines([bookmark(0), record(1), {"error": compacted}])).address).subscribe(0)
    assert seqs(feed, 1) == [1]
    with pytest.raises(holdfast.CursorCompactedError) as caught:
        next(feed)
    assert caught.value.oldest_seq == 9


def test_an_outage_is_reported_and_the_feed_can_continue(connect: Any, serve: Any) -> None:
    node = serve(Lines([bookmark(0), record(1)]), Lines([bookmark(1)]))
    feed = connect(node.address, timeout=1).subscribe(0)
    assert seqs(feed, 1) == [1]
    with pytest.raises(holdfast.UnavailableError):
        next(feed)
    node.steps = [Lines([bookmark(1), record(2)])]
    assert seqs(feed, 1) == [2]


@pytest.mark.parametrize("step", [HANG, Lines([], stays_open=True)], ids=["opening", "reading"])
def test_closing_ends_a_waiting_iteration(connect: Any, serve: Any, step: Any) -> None:
    node = serve(step)
    feed = connect(node.address).subscribe()
    with ThreadPoolExecutor() as pool:
        events = pool.submit(list, feed)
        eventually(lambda: node.requests)
        feed.close()
        assert events.result() == []


def test_an_abandoned_feed_closes_its_connection(connect: Any, serve: Any) -> None:
    node = serve(Lines([bookmark(0)], stays_open=True))
    assert next(connect(node.address).subscribe()).cursor == "e1.0"
    eventually(lambda: node.requests[0].is_abandoned)


@pytest.mark.parametrize(
    ("ending", "error_class"),
    [([], holdfast.UnavailableError), ([{"end": {"rows": 2}}], holdfast.ProtocolError)],
)
def test_an_incomplete_snapshot_fails(connect: Any, serve: Any, ending: list[Any], error_class: type) -> None:
    node = serve(Lines([]), Lines([HEAD, {"row": {"itemId": "A"}}, *ending]))
    with connect(node.address).snapshot() as snapshot:
        assert (snapshot.cursor, next(snapshot)) == ("e1.7", {"itemId": "A"})
        with pytest.raises(error_class):
            next(snapshot)
    assert len(node.requests) == 2


def test_a_real_feed_continues_a_snapshot(connect: Any, store: str) -> None:
    client = connect()
    hold = client.reserve(store, "A", {"qty": 1})
    assert [it["holdId"] for it in client.open_holds(store)] == [hold["holdId"]]
    with client.snapshot(store) as snapshot:
        assert [row["available"] for row in snapshot] == [9]
    client.adjust(store, "A", {"delta": -1, "reason": "Köln"})
    client.sale(store, "A", {"qty": 8})
    with client.subscribe(snapshot.cursor, stores=store, kinds="SOLD", signals="OUT_OF_STOCK") as feed:
        assert seqs(feed, 1) == [snapshot.head["seq"] + 2]
    with pytest.raises(holdfast.CursorAheadError) as ahead:
        next(client.subscribe(10**9))
    assert ahead.value.last_seq >= snapshot.head["seq"]
    with pytest.raises(holdfast.CursorOtherEpochError) as other:
        next(client.subscribe("0000abcd.1"))
    assert other.value.epoch == snapshot.head["epoch"]
