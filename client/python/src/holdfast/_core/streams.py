"""Parses newline-delimited JSON, and keeps the feed free of gaps and duplicates across connections."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from holdfast import types
from holdfast._core.responses import with_empty_lists
from holdfast.errors import InvalidRequestError

# Admits an order event with 10,000 lines, and a snapshot row with about 4 million open transfers.
_MAX_LINE_BYTES = 512 << 20
_CURSOR = re.compile(r"(?:([0-9A-Za-z]+)\.)?([0-9]{1,20})")


class BrokenStreamError(Exception):
    """This connection is unusable. Another node may do better."""


@dataclass(frozen=True)
class FeedEvent:
    """A ledger record or, if `record` is None, a bookmark. Subscribe after `cursor` to resume."""

    cursor: str
    record: types.Record | None


class LineSplitter:
    """Splits bytes at line feeds only. Text such as a reason may contain U+2028 or U+0085."""

    def __init__(self) -> None:
        self._partial = bytearray()

    def split(self, chunk: bytes) -> list[bytes]:
        *lines, rest = chunk.split(b"\n")
        if lines:
            lines[0] = bytes(self._partial) + lines[0]
            self._partial.clear()
        self._partial += rest
        if len(self._partial) > _MAX_LINE_BYTES:
            raise BrokenStreamError("a line of the stream is too long")
        return [line for line in lines if line.strip()]


def _parse_cursor(cursor: object) -> tuple[str | None, int] | None:
    match = _CURSOR.fullmatch(str(cursor))
    return (match[1], int(match[2])) if match else None


class FeedPosition:
    """The cursor up to which a feed has been received."""

    def __init__(self, after: str | int | None, *, is_filtered: bool) -> None:
        self._is_filtered = is_filtered
        self._position = _parse_cursor(after)
        if after is not None and self._position is None:
            raise InvalidRequestError(f"after must be a cursor (EPOCH.SEQ) or a sequence, got {after!r}")

    @property
    def cursor(self) -> str | None:
        if self._position is None:
            return None
        epoch, seq = self._position
        return f"{epoch}.{seq}" if epoch else str(seq)

    def advance(self, line: Mapping[str, Any]) -> FeedEvent | None:
        """Returns the line's event, or None if it was already delivered."""
        cursor, record = line.get("cursor"), line.get("record")
        position = _parse_cursor(cursor)
        if position is None:
            raise BrokenStreamError("a feed line has no cursor")
        epoch, seq = position
        if record is not None and not (isinstance(record, dict) and record.get("seq") == seq):
            raise BrokenStreamError(f"the record at {cursor} has a different sequence number")
        if self._position:
            last_epoch, last_seq = self._position
            if last_epoch not in (None, epoch):
                raise BrokenStreamError(f"{cursor} is from another epoch than {self.cursor}")
            expected = last_seq if record is None else last_seq + 1
            if seq < expected:
                # Adopting the epoch of a bare sequence makes a later change of epoch detectable.
                self._position = (epoch, last_seq)
                return None
            if seq > expected and not self._is_filtered:
                raise BrokenStreamError(f"the records between {self.cursor} and {cursor} are missing")
        self._position = position
        return FeedEvent(str(cursor), with_empty_lists(types.Record, record))
