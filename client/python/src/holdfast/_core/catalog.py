"""The result of a barcode look-up, which the blocking and the asyncio client share."""

from dataclasses import dataclass, field

from holdfast import types


@dataclass(frozen=True)
class CodeMatch:
    """The item that a barcode belongs to. One scan stands for `qty` of its units."""

    item: types.CatalogItem
    qty: int
    label: types.LabelLot | None = field(default=None, compare=False)
    """The lot and date of a GS1 label. It has a `status` if that lot must not be sold."""
