"""Generates ids, secrets and idempotency keys, for callers that store one before they send the request."""

import re
import secrets
import time
from collections.abc import Mapping
from uuid import UUID

_KEY_PREFIX = "holdfast-"
_GENERATED_KEY = re.compile(_KEY_PREFIX + r"([0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12})")


def _uuid7() -> UUID:
    # RFC 9562. The standard library has it only from Python 3.14. The cluster can tell that a time-ordered id
    # is new without a look-up in its archive.
    unix_ms = time.time_ns() // 1_000_000
    return UUID(int=unix_ms << 80 | 7 << 76 | secrets.randbits(12) << 64 | 0b10 << 62 | secrets.randbits(62))


def new_hold_id() -> str:
    """Returns an id for a hold or a block."""
    return f"H-{_uuid7()}"


def new_order_id() -> str:
    return f"O-{_uuid7()}"


def new_transfer_id() -> str:
    return f"T-{_uuid7()}"


def new_stocktake_id() -> str:
    return f"ST-{_uuid7()}"


def new_device_secret() -> str:
    """Returns a secret for `redeem_enrolment`, which makes it the device's API key."""
    return f"hfk_{secrets.token_hex(32)}"


def new_idempotency_key() -> str:
    """Returns a key for one write."""
    return f"{_KEY_PREFIX}{_uuid7()}"


def ids_for_key(key: str, prefixes: Mapping[str, str]) -> dict[str, str]:
    """Derives an id for each field of `prefixes` from a key that `new_idempotency_key` returned.

    The cluster refuses a key that comes back with another body. Deriving the ids from the key makes the
    key alone enough to repeat a call, even in another process, so the derivation must never change. For any
    other key there are no ids, and the cluster assigns them.
    """
    match = _GENERATED_KEY.fullmatch(key)
    if not match:
        return {}
    base = UUID(match[1]).int
    return {name: f"{prefix}-{UUID(int=base ^ n)}" for n, (name, prefix) in enumerate(prefixes.items())}
