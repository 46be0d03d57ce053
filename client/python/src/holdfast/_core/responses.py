"""Lets the lists that the HTTP API leaves out when they are empty be read as empty.

Lists whose absence means something else are not covered, such as a subscription's `signals` filter.
"""

from collections.abc import Callable
from typing import Any

from holdfast import types

EMPTY_LISTS: dict[object, tuple[str, ...]] = {
    types.ApiKey: ("limitedRoles",),
    types.CatalogItem: ("costHistory",),
    types.ItemMovements: ("otherLostValues",),
    types.LostItem: ("otherValues",),
    types.Movement: ("signals",),
    types.OffSale: ("upcoming",),
    types.Order: (
        "cancellations",
        "edits",
        "fulfillments",
        "heldRefunds",
        "ready",
        "refunds",
        "returns",
        "withdrawnPayments",
        "withdrawnRefunds",
    ),
    types.OrderEdit: ("weighed",),
    types.OrderEvent: ("lines",),
    types.StoreAvailability: ("incoming",),
    types.StoreStatus: ("agents", "silences"),
    types.WhoAmI: ("limitedRoles",),
}

# The member of a response that lists records with such lists, and the type of those records.
NESTED_RECORDS: dict[object, tuple[str, object]] = {
    types.CatalogPage: ("items", types.CatalogItem),
    types.Order: ("edits", types.OrderEdit),
    types.Report: ("lostItems", types.LostItem),
}


def _with_changed_lists(method: Callable[..., Any]) -> Any:
    """Wraps a method of dict, so that it sees the absent lists that have gained items."""

    def wrapper(*args: Any) -> Any:
        # The other side of a comparison may be a record too.
        for argument in args:
            if isinstance(argument, SparseRecord):
                argument._adopt_changed_lists()
        return method(*args)

    return wrapper


class SparseRecord(dict[str, Any]):
    """A response that has only the keys that the server sent, and whose absent lists read as empty.

    Programs for release 0.2 test for a list with `in`, and those for 0.3 read it without a test.

    An absent list that has gained items becomes a key when the record is next read. It cannot add itself
    sooner, because that takes a subclass of list, which serialisers such as `yaml.safe_dump` reject.
    """

    def __init__(self, *args: Any, **fields: Any) -> None:
        # Helpers such as dataclasses.asdict call the type of a dict as they would call dict.
        super().__init__(*args, **fields)
        self.absent: dict[str, list[Any]] = {}

    def _adopt_changed_lists(self) -> None:
        for name, items in self.absent.copy().items():
            if items:
                super().setdefault(name, items)
                self.absent.pop(name, None)

    # Overriding __iter__ also makes dict(record) and {**record} call keys() instead of copying the storage.
    __contains__ = _with_changed_lists(dict.__contains__)
    __eq__ = _with_changed_lists(dict.__eq__)
    __iter__ = _with_changed_lists(dict.__iter__)
    __len__ = _with_changed_lists(dict.__len__)
    __ne__ = _with_changed_lists(dict.__ne__)
    __repr__ = _with_changed_lists(dict.__repr__)
    __reversed__ = _with_changed_lists(dict.__reversed__)
    clear = _with_changed_lists(dict.clear)
    items = _with_changed_lists(dict.items)
    keys = _with_changed_lists(dict.keys)
    popitem = _with_changed_lists(dict.popitem)
    setdefault = _with_changed_lists(dict.setdefault)
    values = _with_changed_lists(dict.values)

    def __missing__(self, key: str) -> list[Any]:
        return self.absent[key]

    def get(self, key: str, /, *default: Any) -> Any:
        """A caller's own default takes precedence over the empty list."""
        self._adopt_changed_lists()
        return super().get(key, *(default or (self.absent.get(key),)))

    def pop(self, key: str, /, *default: Any) -> Any:
        self._adopt_changed_lists()
        empty = (self.absent.pop(key),) if key in self.absent else ()
        return super().pop(key, *(default or empty))

    def __delitem__(self, key: str) -> None:
        self.pop(key)

    def copy(self) -> "SparseRecord":
        record = SparseRecord(self)
        record.absent.update(self.absent)
        return record

    __copy__ = copy

    def __or__(self, other: Any) -> Any:
        if not isinstance(other, dict):
            return NotImplemented
        record = self.copy()
        record.update(other)
        return record


def with_empty_lists(kind: object, value: Any, plain_dicts: bool = False) -> Any:
    """Returns `value`, a response of the type `kind`, with a `SparseRecord` wherever a list is absent.

    With `plain_dicts`, the absent lists are added to `value` instead.
    """
    if not isinstance(value, dict):
        return value
    if kind is types.Record:
        kind = types.Movement if "itemId" in value else types.OrderEvent if "orderId" in value else None
    elif kind is types.Availability:
        for item in value.get("items", ()):
            for index, store in enumerate(item.get("stores", ())):
                item["stores"][index] = with_empty_lists(types.StoreAvailability, store, plain_dicts)
    elif kind is types.BatchResult:
        for outcome in value.get("outcomes", ()):
            if isinstance(body := outcome.get("body"), dict) and "payments" in body:
                outcome["body"] = with_empty_lists(types.Order, body, plain_dicts)
    elif kind in NESTED_RECORDS:
        member, nested = NESTED_RECORDS[kind]
        if isinstance(records := value.get(member), list):
            value[member] = [with_empty_lists(nested, it, plain_dicts) for it in records]
    absent: dict[str, list[Any]] = {name: [] for name in EMPTY_LISTS.get(kind, ()) if name not in value}
    if plain_dicts:
        value.update(absent)
    elif absent:
        value = SparseRecord(value)
        value.absent = absent
    return value
