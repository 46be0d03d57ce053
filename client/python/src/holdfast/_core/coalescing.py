"""Decides which writes may share a `POST /calls` request, and implements that route's wire format.

The format is a version byte and then bincode 2: an integer is a varint, and a list or a UTF-8 string starts
with its length.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from holdfast._core.calls import Call

CALLS_PATH = "/calls"
# A node's limit for one request.
MAX_CALLS = 1000
# A larger write would delay the others.
MAX_BODY_BYTES = 2 << 10
# With its body and its four headers of at most 255 bytes, a call then stays below 4 KiB, so that MAX_CALLS of
# them fit a node's limit of 4 MiB.
MAX_TARGET_BYTES = 1 << 10

# A shared response waits for its slowest call, so only routes that are known to be quick are listed.
_QUICK_ROUTE = re.compile(
    r"/(?:inventory|holds|blocks|orders|transfers|groups)(?:[/?]|$)"
    r"|/(?:admin/newSKU|stores/[^/?]+/heartbeat|stocktakes/[^/?]+/tallies)(?:\?|$)"
)
# A count waits for a look-up in the ledger.
_COUNT_ROUTE = re.compile(r"/count(?:\?|$)")
# A write that names a lot, a date or a label can wait for the node to review the item's lots.
_LOT_MEMBER = re.compile(rb'"(?:lots?|expiresOn|code)":')
# An embedded target is not normalised, as the URL of a request is.
_NEEDS_NORMALISING = re.compile(r"[^\w/%?&=:@,.~-]|/\.\.?(?:[/?]|$)", re.ASCII)
# A node takes the first from the shared request, and assumes JSON.
_SHARED_HEADERS = ("authorization", "content-type")

_FORMAT = 2
# A varint below 251 is one byte. Any other is a marker and then a little-endian integer of this many bytes.
_FIRST_MARKER = 251
_WIDTHS = {251: 2, 252: 4, 253: 8}


@dataclass(slots=True)
class Answer:
    """The response to one embedded call. Its header names are in lower case."""

    status_code: int
    headers: Mapping[str, str]
    content: bytes


def may_be_coalesced(call: Call) -> bool:
    return (
        call.is_write
        # Only closing its connection keeps any other write from being applied after its retry.
        and call.may_be_hedged
        # A quoted key costs the leader a round trip to a quorum.
        and not (call.idempotency_key or "").startswith('"')
        and call.body is not None
        and len(call.body) <= MAX_BODY_BYTES
        and len(call.target) <= MAX_TARGET_BYTES
        and _QUICK_ROUTE.match(call.target) is not None
        and _COUNT_ROUTE.search(call.target) is None
        and _NEEDS_NORMALISING.search(call.target) is None
        and _LOT_MEMBER.search(call.body) is None
    )


def encode_calls(calls: Sequence[tuple[Call, Mapping[str, str]]]) -> bytes:
    """Encodes calls, each with the headers that it would have as a request of its own."""
    output = bytearray([_FORMAT])

    def integer(value: int) -> None:
        if value < _FIRST_MARKER:
            output.append(value)
        else:
            marker, width = next(it for it in _WIDTHS.items() if value < 256 ** it[1])
            output.append(marker)
            output.extend(value.to_bytes(width, "little"))

    def string(value: bytes) -> None:
        integer(len(value))
        output.extend(value)

    integer(len(calls))
    for call, headers in calls:
        string(call.method.encode())
        string(call.target.encode())
        own = [it for it in headers.items() if it[0] not in _SHARED_HEADERS]
        integer(len(own))
        for name, value in own:
            string(name.encode())
            string(value.encode())
        string(call.body or b"")
    return bytes(output)


def decode_answers(data: bytes, count: int) -> list[Answer] | None:
    """Returns the responses to `count` calls, in their order, or None if `data` is anything else."""
    position = 1

    def integer() -> int:
        nonlocal position
        first = data[position]
        position += 1
        if first < _FIRST_MARKER:
            return first
        start, position = position, position + _WIDTHS[first]
        return int.from_bytes(data[start:position], "little")

    def string() -> bytes:
        nonlocal position
        length = integer()
        position += length
        return data[position - length : position]

    def headers() -> dict[str, str]:
        return {string().decode().lower(): string().decode() for _ in range(integer())}

    try:
        if data[0] != _FORMAT or integer() != count:
            return None
        answers = [Answer(integer(), headers(), string()) for _ in range(count)]
    except LookupError, UnicodeDecodeError:
        return None
    # A slice beyond the end raises nothing, so this also detects a truncated last string.
    return answers if position == len(data) else None
