# Generated from holdfast/_async/ledger.py. Do not edit: run scripts/sdk-python generate.
"""The ledger: movements, snapshots and the change feed."""

from collections.abc import Iterable

from holdfast import types
from holdfast._core.calls import Id, as_list
from holdfast._io.readers import FeedReader, SnapshotReader
from holdfast._sync.base import PAGE_SIZE
from holdfast._sync.methods import Methods
from holdfast._sync.pages import Pages
from holdfast._sync.streams import Feed, Snapshot


class Ledger(Methods):
    def movements(
        self,
        *,
        after: int = 0,
        store_id: Id | None = None,
        item_id: Id | None = None,
        reference: Id | None = None,
        document_number: Id | None = None,
        run_id: Id | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Record]:
        """Iterates over the ledger records after the sequence number `after`, and stops at the last.

        `document_number` is a reference in any case, with any separators and leading zeros.
        """
        query = {
            "after": after,
            "storeId": store_id,
            "itemId": item_id,
            "reference": reference,
            "documentNumber": document_number,
            "runId": run_id,
        }
        return self._pages(types.Record, "/movements", "movements", query, page_size, cursor)

    def subscribe(
        self,
        after: str | int | None = None,
        *,
        stores: Id | Iterable[Id] = (),
        items: Id | Iterable[Id] = (),
        kinds: str | Iterable[str] = (),
        signals: str | Iterable[str] = (),
    ) -> Feed:
        """Follows the change feed after a cursor. Without one, it starts when the feed is opened.

        Each record arrives once and in order, even when nodes fail. An empty filter matches everything.
        With `stores`, the order events of those stores arrive only if `kinds` names them.
        """
        filters = {"storeId": stores, "itemId": items, "kind": kinds, "signal": signals}
        reader = FeedReader(
            after,
            {name: as_list(it) for name, it in filters.items()},
            self._options,
            self._backend.new_lock(),
        )
        return Feed(self._backend, reader)

    def snapshot(self, store_id: Id | None = None) -> Snapshot[types.Row]:
        """Streams the rows of one store, or of all, as of one sequence number."""
        query = {"storeId": store_id, "consistency": self._options.consistency}
        return Snapshot(self._backend, SnapshotReader("row", query, self._options, self._backend.new_lock()))

    def open_holds(self, store_id: Id | None = None) -> Snapshot[types.Hold]:
        """Streams the open holds as of one sequence number, each with the lines that still reserve stock."""
        query = {"of": "holds", "storeId": store_id, "consistency": self._options.consistency}
        return Snapshot(self._backend, SnapshotReader("hold", query, self._options, self._backend.new_lock()))
