"""Tells a release by this process from one by another caller, which the cluster's refusal does not."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from holdfast import types


@dataclass
class ReleaseWatch:
    released_here: bool = False


# The holds whose `holding` blocks are running, by lower-case id.
_watches: dict[str, ReleaseWatch] = {}


@contextmanager
def watch_releases(hold_id: str) -> Iterator[ReleaseWatch]:
    watch = _watches.setdefault(hold_id.lower(), ReleaseWatch())
    try:
        yield watch
    finally:
        _watches.pop(hold_id.lower(), None)


def note_release(hold: types.Hold) -> types.Hold:
    """Takes and returns the response to a release. A partial release does not count."""
    watch = _watches.get(hold.get("holdId", "").lower())
    if watch is not None and hold["status"] == "RELEASED":
        watch.released_here = True
    return hold
