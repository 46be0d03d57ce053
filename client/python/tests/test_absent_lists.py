"""A response is a plain dict that has the lists which the server left out because they are empty."""

from typing import Any

import pytest
import yaml

from holdfast import types
from holdfast._core.responses import EMPTY_LISTS, with_empty_lists


@pytest.mark.parametrize("kind", EMPTY_LISTS)
def test_only_absent_lists_are_added(kind: object) -> None:
    sent, *absent = EMPTY_LISTS[kind]
    assert with_empty_lists(kind, {sent: [1]}) == {sent: [1]} | {name: [] for name in absent}
    assert with_empty_lists(kind, {})[sent] == []


def test_a_nested_record_gets_its_lists() -> None:
    [edit] = with_empty_lists(types.Order, {"edits": [{"editId": "e"}]})["edits"]
    assert edit == {"editId": "e", "weighed": []}


def test_records_do_not_share_a_list() -> None:
    with_empty_lists(types.Order, {})["refunds"].append(1)
    assert with_empty_lists(types.Order, {})["refunds"] == []


def responses(client: Any, store: str) -> list[tuple[Any, Any, str]]:
    """A response of each shape, with a record in it and a list that the server has left out of that."""
    body = {"lines": [{"storeId": store, "itemId": "A", "qty": 1}]}
    with client.subscribe(stores=store) as feed:
        placed = client.place_order(body)
        movement = next(it.record for it in feed if it.record)
    page = client.orders(store_id=store).next_page().items
    batch = client.batch([{"op": "placeOrder", **body}, {"op": "stopMonitoring", "storeId": store}])
    availability = client.availability({"itemIds": ["A"], "storeIds": [store]})
    return [
        (placed, placed, "refunds"),
        (movement, movement, "signals"),
        (page, page[0], "refunds"),
        (batch, batch[0]["body"], "refunds"),
        (batch, batch[1]["body"], "silences"),
        (availability, availability["items"][0]["stores"][0], "incoming"),
    ]


def test_every_kind_of_response_is_plain_and_has_its_empty_lists(connect: Any, store: str) -> None:
    for client in (connect(), connect(plain_dicts=True), connect().with_options(plain_dicts=True)):
        for response, record, name in responses(client, store):
            assert {**record}[name] == []
            # safe_dump refuses a subclass of dict.
            assert yaml.safe_load(yaml.safe_dump(response)) == response
