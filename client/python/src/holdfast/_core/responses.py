"""Adds the lists that the HTTP API leaves out when they are empty.

Lists whose absence means something else stay absent, such as a subscription's `signals` filter.
"""

from typing import Any

from holdfast import types

EMPTY_LISTS: dict[object, tuple[str, ...]] = {
    types.Movement: ("signals",),
    types.Order: ("cancellations", "edits", "fulfillments", "ready", "refunds", "returns"),
    types.OrderEvent: ("lines",),
    types.StoreAvailability: ("incoming",),
    types.StoreStatus: ("agents", "silences"),
}


def with_empty_lists(kind: object, value: Any) -> Any:
    """Completes `value`, a response of the type `kind`, in place."""
    if not isinstance(value, dict):
        return value
    if kind is types.Record:
        kind = types.Movement if "itemId" in value else types.OrderEvent if "orderId" in value else None
    elif kind is types.Availability:
        for item in value.get("items", ()):
            for store in item.get("stores", ()):
                with_empty_lists(types.StoreAvailability, store)
    elif kind is types.BatchResult:
        for outcome in value.get("outcomes", ()):
            if isinstance(body := outcome.get("body"), dict) and "payments" in body:
                with_empty_lists(types.Order, body)
    for name in EMPTY_LISTS.get(kind, ()):
        value.setdefault(name, [])
    return value
