# Generated from holdfast/_async/catalog.py. Do not edit: run scripts/sdk-python generate.
"""Barcode look-ups and catalog searches."""

from collections.abc import Mapping

from holdfast import types
from holdfast._core.calls import Id
from holdfast._core.catalog import CodeMatch
from holdfast._sync.base import PAGE_SIZE
from holdfast._sync.methods import Methods
from holdfast._sync.pages import Pages
from holdfast.errors import InvalidRequestError


class Catalog(Methods):
    def item_with_code(self, code: str) -> CodeMatch | None:
        """Looks up a scanned barcode. Returns None if no item has it, or it lacks a weighed item's weight."""
        # An absent parameter would list the whole catalog, and its first entry would pass for the match.
        if not isinstance(code, str):
            raise InvalidRequestError(f"code must be a string, got {type(code).__name__}")
        page = self._send(types.CatalogPage, self._read("/catalog", {"code": code}))
        if not page["items"] or page.get("weightRequired"):
            return None
        return CodeMatch(page["items"][0], page.get("codeQty") or 1, page.get("label"))

    def catalog(
        self,
        *,
        q: str | None = None,
        kits: bool = False,
        store_id: Id | None = None,
        category: str | None = None,
        supplier: str | None = None,
        attributes: Mapping[str, str] | None = None,
        stopped: bool = False,
        contains: str | None = None,
        uncataloged: bool = False,
        with_on_hand: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.CatalogItem]:
        """Iterates over catalog entries in the order in which they were first put, or over a store's.

        Args:
            q: Only items with a word in their name that starts with each of these words.
            kits: Only kits.
            store_id: Only items that this store has a row for. It combines only with `contains` and
                `uncataloged`.
            category: Only items of this category, whatever its case and accents.
            supplier: Only items of this supplier, likewise.
            attributes: Only items with each of these attributes, such as `{"size": "M"}`.
            stopped: Only items under a stop-sale.
            contains: Only items with each of these words somewhere in their id, name or barcodes.
            uncataloged: Also the items that have rows in the caller's stores but no entry.
            with_on_hand: Adds `onHand` to each entry, summed over the caller's stores or for `store_id`.
            cursor: Where to resume an earlier listing.
            page_size: The number of entries in one response.
        """
        query = {
            "q": q or None,
            "kits": kits or None,
            "storeId": store_id,
            "category": category,
            "supplier": supplier,
            "attribute": [f"{name}={value}" for name, value in (attributes or {}).items()],
            "stopped": stopped or None,
            "contains": contains or None,
            "uncataloged": uncataloged or None,
            "withOnHand": with_on_hand or None,
        }
        return self._pages(types.CatalogItem, "/catalog", "items", query, page_size, cursor)
