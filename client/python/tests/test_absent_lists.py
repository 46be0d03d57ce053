"""An absent list is not in its record, as in release 0.2, and reads as empty, as in release 0.3."""

import copy
import json
import pickle
from typing import Any

import pytest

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
