"""The wire formats of UUID, datetime and date values."""

from collections.abc import Sequence
from datetime import UTC, date, datetime
from uuid import UUID

from holdfast.errors import InvalidRequestError

# The ids of these records are a prefix and a UUID. The keys are body fields, and collections in a path.
_PREFIXES = {
    **dict.fromkeys(("holdId", "fromHoldId", "ifHoldId", "blockId", "fromBlockId", "holds", "blocks"), "H-"),
    **dict.fromkeys(("orderId", "orders"), "O-"),
    **dict.fromkeys(("transferId", "transfers"), "T-"),
    **dict.fromkeys(("stocktakeId", "stocktakes"), "ST-"),
    **dict.fromkeys(("subscriptionId", "subscriptions"), "W-"),
    **dict.fromkeys(("deadLetterId", "dead-letters"), "D-"),
    **dict.fromkeys(("runId", "runs"), "RUN-"),
}


def id_text(value: str | UUID, name: str = "") -> str:
    return f"{_PREFIXES.get(name, '')}{value}" if isinstance(value, UUID) else value


def _nearest_utc(value: datetime) -> datetime:
    try:
        return value.astimezone(UTC)
    except OverflowError:
        # The offset takes the time beyond the years 1 to 9999. The cluster would clamp it too.
        return (datetime.min if value.year == 1 else datetime.max).replace(tzinfo=UTC)


def to_wire(value: object, name: str = "") -> object:
    """Copies the value of the field `name`, with strings for the values that JSON has no type for."""
    if isinstance(value, dict):
        # The keys of metadata and attributes are the caller's own.
        is_own = name in ("metadata", "attributes")
        return {key: to_wire(it, "" if is_own else key) for key, it in value.items()}
    if isinstance(value, Sequence) and not isinstance(value, str | bytes | bytearray | memoryview):
        return [to_wire(it) for it in value]
    if isinstance(value, UUID):
        return id_text(value, name)
    if isinstance(value, datetime):
        if value.utcoffset() is None:
            raise InvalidRequestError(f"the datetime {value} has no time zone; set tzinfo, such as UTC")
        return _nearest_utc(value).isoformat().replace("+00:00", "Z")
    return value.isoformat() if isinstance(value, date) else value
