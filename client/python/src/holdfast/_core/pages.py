"""One page of a list."""

from dataclasses import dataclass
from typing import Generic, TypeVar

T = TypeVar("T")


@dataclass(frozen=True)
class Page(Generic[T]):
    """Pass `next` as `cursor`, with the same filters, for the following page. It is None after the last."""

    items: list[T]
    next: str | None
