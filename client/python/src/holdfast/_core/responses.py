"""Adds the lists that the HTTP API leaves out of a response when they are empty.

Lists whose absence means something else are not covered, such as a subscription's `signals` filter.
"""

from typing import Any

from holdfast import types

EMPTY_LISTS: dict[object, tuple[str, ...]] = {
    types.ApiKey: ("limitedRoles",),
    types.CatalogItem: ("costHistory",),
    types.ItemMovements: ("otherLostValues",),
    types.LostItem: ("otherValues",),
    types.Movement: ("lots", "signals"),
    types.OffSale: ("lots", "upcoming"),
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

# The type of a batch outcome's body, by a member that only this type has.
BATCH_BODIES: dict[str, object] = {
    "components": types.CatalogItem,
    "monitored": types.StoreStatus,
    "payments": types.Order,
}


def with_empty_lists(kind: object, value: Any) -> Any:
    """Adds the absent lists to `value`, a response of the type `kind`, and returns it."""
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
            if isinstance(body := outcome.get("body"), dict):
                with_empty_lists(next((BATCH_BODIES[it] for it in BATCH_BODIES if it in body), None), body)
    elif kind in NESTED_RECORDS:
        member, nested = NESTED_RECORDS[kind]
        for record in value.get(member) or ():
            with_empty_lists(nested, record)
    for name in EMPTY_LISTS.get(kind, ()):
        value.setdefault(name, [])
    return value
