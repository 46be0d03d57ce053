"""Stocktakes against the real cluster, and the wait for a posting against a scripted server."""

import math
import uuid
from collections.abc import Callable
from typing import Any

import pytest
from fakes import DROP, Reply, Request

import holdfast


def test_tallies_add_up_are_corrected_and_are_posted_as_one_count_per_item(connect: Any, store: str) -> None:
    client, item_id, code = connect(), uuid.uuid4().hex, uuid.uuid4().hex
    for item in (item_id, "UNSEEN"):
        client.create_sku({"storeId": store, "itemId": item, "available": 12})
    client.put_catalog_item(item_id, {"name": "Cola", "codes": [{"code": code, "qty": 6}]})
    stocktake_id = client.open_stocktake({"storeId": store, "reference": "Aisle 4"})["stocktakeId"]
    shelf = {"tallyId": "shelf", "itemId": "A", "qty": 40, "place": "SALES_FLOOR"}
    back = {"tallyId": "back", "itemId": "A", "qty": 20, "place": "BACK_ROOM"}
    client.add_tallies(stocktake_id, iter([shelf, back, {"tallyId": "cases", "code": code, "qty": 2}]))
    corrected = client.add_tallies(stocktake_id, [{**shelf, "qty": 4, "revision": 1}])
    assert (corrected["tallies"], corrected["countedItems"]) == (3, 2)
    read = client.get_stocktake(stocktake_id)
    assert read == {**corrected, "version": read["version"]}
    with pytest.raises(holdfast.RefusedError, match="invalid_tally") as caught:
        client.add_tallies(stocktake_id, [{"tallyId": "stray", "code": uuid.uuid4().hex, "qty": 1}])
    assert caught.value.problem["tallyId"] == "stray"
    with pytest.raises(holdfast.InvalidRequestError, match="list of dicts"):
        client.add_tallies(stocktake_id, shelf)

    lines = client.stocktake_lines(stocktake_id, page_size=1)
    assert {it["itemId"]: it["counted"] for it in lines} == {"A": 24, item_id: 12, "UNSEEN": None}
    assert [it["itemId"] for it in client.stocktake_lines(stocktake_id, filter="uncounted")] == ["UNSEEN"]
    assert [it["variance"] for it in client.stocktake_lines(stocktake_id, item_id="A")] == [14]

    client.post_stocktake(stocktake_id, {"uncounted": "ZERO"})
    assert client.await_stocktake(stocktake_id)["status"] == "POSTED"
    assert [row["onHand"] for row in client.rows_of_store(store)] == [24, 12, 0]
    with pytest.raises(holdfast.ConflictError, match="stocktake_closed"):
        client.cancel_stocktake(stocktake_id)


def test_stocktakes_are_listed_and_cancelled(connect: Any, store: str) -> None:
    client, stocktake_id = connect(), holdfast.new_stocktake_id()
    with pytest.raises(holdfast.NotFoundError, match="unknown_stocktake"):
        client.get_stocktake(stocktake_id)
    client.open_stocktake({"stocktakeId": stocktake_id, "storeId": store, "itemIds": ["A"]})
    other = client.open_stocktake({"storeId": store, "prefix": "A"})
    assert client.cancel_stocktake(stocktake_id)["status"] == "CANCELLED"
    assert [it["storeId"] for it in client.stocktakes(store_id=store, page_size=1)] == [store, store]
    version = client.get_stocktake(other["stocktakeId"])["version"]
    assert list(client.stocktakes(store_id=store, status="OPEN")) == [{**other, "version": version}]


def test_a_retry_neither_opens_a_second_stocktake_nor_undoes_a_correction(
    connect: Any, serve: Any, forward: Any, admin: holdfast.Client, store: str
) -> None:
    def lossy(before_retry: Callable[[], object]) -> Any:
        def lose_response(request: Request) -> str:
            forward(request)
            before_retry()
            return DROP

        return connect(serve(lose_response, forward).address)

    stocktake_id = lossy(lambda: None).open_stocktake({"storeId": store})["stocktakeId"]
    assert [it["stocktakeId"] for it in admin.stocktakes(store_id=store)] == [stocktake_id]
    tally: holdfast.types.NewTally = {"tallyId": "shelf", "itemId": "A", "qty": 7}
    lossy(lambda: admin.add_tallies(stocktake_id, [tally])).add_tallies(stocktake_id, [{**tally, "qty": 70}])
    assert [it["counted"] for it in admin.stocktake_lines(stocktake_id)] == [7]


def test_the_wait_for_a_posting_ends_with_the_posting_or_its_limit(connect: Any, serve: Any) -> None:
    posting, posted = (Reply(200, {"status": it, "lines": [], "next": None}) for it in ("POSTING", "POSTED"))
    assert connect(serve(posting, posting, posted).address).await_stocktake("ST-1") == {"status": "POSTED"}
    stuck = connect(serve(posting).address)
    assert stuck.await_stocktake("ST-1", max_wait=0.05) == {"status": "POSTING"}
    with pytest.raises(holdfast.InvalidRequestError, match="max_wait"):
        stuck.await_stocktake("ST-1", max_wait=math.nan)
