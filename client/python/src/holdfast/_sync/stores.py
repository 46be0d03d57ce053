# Generated from holdfast/_async/stores.py. Do not edit: run scripts/sdk-python generate.
"""Heartbeats, and whether stores are silent."""

from holdfast import inputs, types
from holdfast._core.calls import Call, Id, encode, route, write
from holdfast._sync.base import PAGE_SIZE, Base
from holdfast._sync.pages import Pages


class Stores(Base):
    def heartbeat(self, store_id: Id, body: inputs.Heartbeat) -> types.StoreStatus:
        """Reports how far a store's events are delivered. It then becomes silent unless it reports again."""
        # A repeated heartbeat is harmless, and the cluster would have to store a key for each one.
        call = Call(
            "POST", route("/stores/{}/heartbeat", store_id), encode(body), is_write=True, is_repeatable=True
        )
        return self._send(types.StoreStatus, call)

    def stop_monitoring(self, store_id: Id, *, idempotency_key: Id | None = None) -> types.StoreStatus:
        """Stops expecting heartbeats from a store, until it sends another one."""
        call = write("DELETE", route("/stores/{}/heartbeat", store_id), None, idempotency_key)
        return self._send(types.StoreStatus, call)

    def store_status(self, store_id: Id) -> types.StoreStatus:
        """Returns what the cluster knows from a store's heartbeats. One that sends none is not monitored."""
        return self._send(types.StoreStatus, self._read(route("/stores/{}", store_id)))

    def store_statuses(
        self, *, silent: bool = False, cursor: str | int | None = None, page_size: int = PAGE_SIZE
    ) -> Pages[types.StoreStatus]:
        """Iterates by id over the caller's stores that send heartbeats, or over only the silent ones."""
        return self._pages(
            types.StoreStatus, "/heartbeats", "stores", {"silent": silent or None}, page_size, cursor
        )
