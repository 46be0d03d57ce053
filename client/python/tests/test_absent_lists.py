"""An absent list is not in its record, as in release 0.2, and reads as empty, as in release 0.3."""

import copy
import heapq
import json
import operator
import pickle
from typing import Any

import pytest
import yaml

from holdfast import types
from holdfast._core.responses import EMPTY_LISTS, with_empty_lists


def order() -> Any:
    return with_empty_lists(types.Order, {"orderId": "O-1", "returns": [1]})


@pytest.mark.parametrize("kind", EMPTY_LISTS)
def test_reading_an_absent_list_does_not_add_it(kind: object) -> None:
    record = with_empty_lists(kind, {"seq": 1})
    for name in EMPTY_LISTS[kind]:
        assert record[name] == record.get(name) == []
        assert record.get(name, "mine") == "mine"
        assert name not in record
    assert (record, list(record), json.dumps(record)) == ({"seq": 1}, ["seq"], '{"seq": 1}')


def test_an_absent_list_of_a_nested_record_reads_as_empty() -> None:
    [edit] = with_empty_lists(types.Order, {"edits": [{"editId": "e"}]})["edits"]
    assert (edit["weighed"], edit) == ([], {"editId": "e"})


def test_other_keys_behave_as_in_a_dict() -> None:
    record = order()
    assert "returns" in record
    assert record["returns"] == record.get("returns") == record.pop("returns") == [1]
    assert record.get("paidAt") is record.pop("paidAt", None) is None
    for read in (record.__getitem__, record.pop, record.__delitem__):
        with pytest.raises(KeyError, match="paidAt"):
            read("paidAt")


def test_copies_keep_both_properties() -> None:
    record = order()
    pickled = pickle.loads(pickle.dumps(record))
    for other in (record.copy(), copy.copy(record), copy.deepcopy(record), record | {"note": 1}, pickled):
        assert "refunds" not in other
        assert other["refunds"] == other.pop("refunds") == record["refunds"] == []


def test_an_absent_list_can_be_changed_and_removed() -> None:
    record = order()
    record["refunds"].append(1)
    record["edits"] += [2]
    del record["ready"]
    assert (record["refunds"], record["edits"], record.get("ready")) == ([1], [2], None)
    assert order()["refunds"] == []


@pytest.mark.parametrize(
    "change",
    [
        lambda it: it.append(1),
        lambda it: it.extend([1]),
        lambda it: it.insert(0, 1),
        lambda it: operator.iadd(it, [1]),
        lambda it: operator.setitem(it, slice(None), [1]),
        lambda it: heapq.heappush(it, 1),
    ],
)
def test_a_changed_list_is_part_of_its_record(change: Any) -> None:
    expected = {**order(), "refunds": [1]}
    for read in [
        *(dict, list, len, repr, json.dumps, copy.copy, copy.deepcopy),
        lambda it: {**it},
        lambda it: ({} | it, it | {}),
        lambda it: "refunds" in it,
        lambda it: expected == it,
        lambda it: it != expected,
        lambda it: order() == it,
        lambda it: list(it.values()),
        lambda it: list(reversed(it)),
        lambda it: it.get("refunds", "mine"),
        lambda it: it.pop("refunds", "mine"),
        lambda it: it.setdefault("refunds", []),
        lambda it: (it.popitem(), it.get("refunds")),
        lambda it: (it.clear(), len(it)),
        lambda it: pickle.loads(pickle.dumps(it)),
        lambda it: yaml.safe_dump(dict(it)),
    ]:
        for access in (operator.getitem, lambda it, name: it.get(name)):
            record = order()
            change(access(record, "refunds"))
            assert read(record) == read(expected.copy())


def test_a_replaced_or_removed_list_does_not_come_back() -> None:
    record = order()
    refunds, edits = record["refunds"], record["edits"]
    record["refunds"] = [2]
    del record["edits"]
    refunds.append(1)
    edits.append(1)
    assert record == {**order(), "refunds": [2]}


def responses(client: Any, store: str) -> list[tuple[Any, Any, str]]:
    """A response of each shape, with a record in it and a list that the server has left out of that."""
    body = {"lines": [{"storeId": store, "itemId": "A", "qty": 1}]}
    with client.subscribe(stores=store) as feed:
        placed = client.place_order(body)
        movement = next(it.record for it in feed if it.record)
    page = client.orders(store_id=store).next_page().items
    batch = client.batch([{"op": "placeOrder", **body}])
    availability = client.availability({"itemIds": ["A"], "storeIds": [store]})
    return [
        (placed, placed, "refunds"),
        (movement, movement, "signals"),
        (page, page[0], "refunds"),
        (batch, batch[0]["body"], "refunds"),
        (availability, availability["items"][0]["stores"][0], "incoming"),
    ]


def test_an_append_is_kept_in_every_kind_of_response(connect: Any, store: str) -> None:
    for response, record, name in responses(connect(), store):
        assert name not in record
        record[name].append("mine")
        assert f'"{name}": ["mine"]' in json.dumps(response)


def test_plain_dicts_contain_their_empty_lists(connect: Any, store: str) -> None:
    for client in (connect(plain_dicts=True), connect().with_options(plain_dicts=True)):
        for response, record, name in responses(client.with_options(timeout=30), store):
            assert {**record}[name] == []
            assert yaml.safe_load(yaml.safe_dump(response)) == response
