"""Lets the lists that the HTTP API leaves out when they are empty be read as empty.

Lists whose absence means something else are not covered, such as a subscription's `signals` filter.
"""

from typing import Any

from holdfast import types

EMPTY_LISTS: dict[object, tuple[str, ...]] = {
    types.ApiKey: ("limitedRoles",),
    types.Movement: ("signals",),
    types.Order: (
        "cancellations",
        "edits",
        "fulfillments",
        "ready",
        "refunds",
        "returns",
        "withdrawnPayments",
        "withdrawnRefunds",
    ),
    types.OrderEvent: ("lines",),
    types.StoreAvailability: ("incoming",),
    types.StoreStatus: ("agents", "silences"),
    types.WhoAmI: ("limitedRoles",),
}


class SparseRecord(dict[str, Any]):
    """A response that has only the keys that the server sent, and whose absent lists read as empty.

    Programs for release 0.2 test for a list with `in`, and those for 0.3 read it without a test.
    """

    def __init__(self, *args: Any, **fields: Any) -> None:
        # Helpers such as dataclasses.asdict call the type of a dict as they would call dict.
        super().__init__(*args, **fields)
        self.absent: dict[str, list[Any]] = {}

    def __missing__(self, key: str) -> list[Any]:
        return self.absent[key]

    def get(self, key: str, /, *default: Any) -> Any:
        """A caller's own default takes precedence over the empty list."""
        return super().get(key, *(default or (self.absent.get(key),)))

    def pop(self, key: str, /, *default: Any) -> Any:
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


def with_empty_lists(kind: object, value: Any) -> Any:
    """Returns `value`, a response of the type `kind`, with a `SparseRecord` wherever a list is absent."""
    if not isinstance(value, dict):
        return value
    if kind is types.Record:
        kind = types.Movement if "itemId" in value else types.OrderEvent if "orderId" in value else None
    elif kind is types.Availability:
        for item in value.get("items", ()):
            for index, store in enumerate(item.get("stores", ())):
                item["stores"][index] = with_empty_lists(types.StoreAvailability, store)
    elif kind is types.BatchResult:
        for outcome in value.get("outcomes", ()):
            if isinstance(body := outcome.get("body"), dict) and "payments" in body:
                outcome["body"] = with_empty_lists(types.Order, body)
    if absent := [name for name in EMPTY_LISTS.get(kind, ()) if name not in value]:
        value = SparseRecord(value)
        value.absent = {name: [] for name in absent}
    return value
