# Generated from holdfast/_async/holds.py. Do not edit: run scripts/sdk-python generate.
"""Holds and blocks."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager

from holdfast import inputs, types
from holdfast._core.calls import Id, route, row_route, write
from holdfast._core.values import id_text
from holdfast._sync.base import PAGE_SIZE, Base
from holdfast._sync.pages import Pages
from holdfast.errors import HoldfastError, InvalidRequestError, OutcomeUnknownError, RefusedError
from holdfast.ids import new_hold_id

_logger = logging.getLogger("holdfast")

_SOLD_OR_ORDERED = ("hold_confirmed", "hold_of_order")
_NOTHING_TO_RELEASE = (*_SOLD_OR_ORDERED, "hold_released", "hold_expired", "unknown_hold")


class Holds(Base):
    def hold(self, body: inputs.NewHold, *, idempotency_key: Id | None = None) -> types.Hold:
        """Reserves all lines or none. Without `ttlSeconds` the hold never expires."""
        call = write("POST", "/holds", body, idempotency_key, {"holdId": "H"})
        return self._send(types.Hold, call)

    @contextmanager
    def holding(self, body: inputs.NewHold) -> Iterator[types.Hold]:
        """Holds stock for a block of code: confirms the hold if the block succeeds, and releases it if not.

        A hold that the block has confirmed or handed to an order is left as it is. The block's own
        error always propagates; if the release fails too, that is added to it as a note. Set `ttlSeconds`, so
        that the units return even if this process dies.

        Raises:
            HoldExpiredError: The hold expired before the block ended, so its units were not sold.
            ConflictError: The hold was released (`hold_released`), so its units were not sold.
        """
        hold_id = id_text(body.get("holdId") or new_hold_id(), "holdId")
        try:
            hold = self.hold({**body, "holdId": hold_id})
        except BaseException as error:
            if isinstance(error, OutcomeUnknownError):
                error._advice = "the block has not run, so start again with a new hold"
            # After an interruption or an unknown outcome, the hold may exist.
            if not isinstance(error, HoldfastError) or error.may_have_applied:
                self._release_after(error, hold_id)
            raise
        if hold["status"] != "HELD":
            raise InvalidRequestError(f"{hold_id} is already {hold['status']}; use a new holdId")
        try:
            yield hold
        except BaseException as error:
            self._release_after(error, hold_id)
            raise
        try:
            hold.update(self._end_hold(hold_id, "confirm"))
        except HoldfastError as error:
            if not (isinstance(error, RefusedError) and error.code in _SOLD_OR_ORDERED):
                error.ids = {"holdId": hold_id}
                if isinstance(error, OutcomeUnknownError):
                    error._advice = f"the block has run, so only confirm {hold_id}"
                raise

    def _end_hold(self, hold_id: Id, action: str) -> types.Hold:
        call = write("POST", route("/holds/{}/{}", hold_id, action), None, None)
        hold: types.Hold = self._backend.run_shielded(lambda session: session.call(call, self._options))
        return hold

    def _release_after(self, cause: BaseException, hold_id: Id) -> None:
        try:
            self._end_hold(hold_id, "release")
        except HoldfastError as error:
            if not (isinstance(error, RefusedError) and error.code in _NOTHING_TO_RELEASE):
                cause.add_note(f"The hold {hold_id} could not be released: {error}")
                # Nobody prints the notes of a cancellation.
                _logger.warning("the hold %s could not be released: %s", hold_id, error)

    def reserve(
        self, store_id: Id, item_id: Id, body: inputs.Reserve, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Creates a hold with one line."""
        call = write("POST", row_route(store_id, item_id, "/reserve"), body, idempotency_key, {"holdId": "H"})
        return self._send(types.Hold, call)

    def get_hold(self, hold_id: Id) -> types.Hold:
        """Returns a hold or a block, open or ended."""
        return self._send(types.Hold, self._read(route("/holds/{}", hold_id)))

    def holds(
        self,
        *,
        store_id: Id | None = None,
        item_id: Id | None = None,
        status: str | None = None,
        kind: str | None = None,
        owner: Id | None = None,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> Pages[types.Hold]:
        """Iterates over holds and blocks. Without `status`, it lists the open ones by deadline."""
        query = {"storeId": store_id, "itemId": item_id, "status": status, "kind": kind, "owner": owner}
        return self._pages(types.Hold, "/holds", "holds", query, page_size, cursor)

    def confirm(
        self, hold_id: Id, body: inputs.ConfirmHold | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Sells the whole hold, or only `lines`."""
        call = write("POST", route("/holds/{}/confirm", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def release(
        self, hold_id: Id, body: inputs.ReleaseHold | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Puts the whole hold back on sale, or only `lines`."""
        call = write("POST", route("/holds/{}/release", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def confirm_line(
        self, store_id: Id, item_id: Id, body: inputs.Confirm, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Sells `qty` units of a hold's line on this row, or the whole hold."""
        call = write("POST", row_route(store_id, item_id, "/confirm"), body, idempotency_key)
        return self._send(types.Hold, call)

    def release_line(
        self, store_id: Id, item_id: Id, body: inputs.Release, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Releases `qty` units of a hold's line on this row, or the whole hold."""
        call = write("POST", row_route(store_id, item_id, "/release"), body, idempotency_key)
        return self._send(types.Hold, call)

    def extend(self, hold_id: Id, ttl_seconds: int, *, idempotency_key: Id | None = None) -> types.Hold:
        """Moves a hold's deadline to `ttl_seconds` from now, unless it is later already."""
        call = write("POST", route("/holds/{}/extend", hold_id), {"ttlSeconds": ttl_seconds}, idempotency_key)
        return self._send(types.Hold, call)

    def replace_hold_lines(
        self, hold_id: Id, body: inputs.NewHoldLines, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Replaces a cart's lines, all or nothing. The hold keeps its id and deadline, even with no lines."""
        call = write("PUT", route("/holds/{}/lines", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def block(self, body: inputs.NewBlock, *, idempotency_key: Id | None = None) -> types.Hold:
        """Takes units off sale until they are released or written off."""
        call = write("POST", "/blocks", body, idempotency_key, {"holdId": "H"})
        return self._send(types.Hold, call)

    def release_block(
        self, hold_id: Id, body: inputs.EndBlock | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Puts a block's units back on sale, or only `lines`."""
        call = write("POST", route("/blocks/{}/release", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)

    def write_off(
        self, hold_id: Id, body: inputs.EndBlock | None = None, *, idempotency_key: Id | None = None
    ) -> types.Hold:
        """Removes a block's units from the on-hand quantity, or only `lines`."""
        call = write("POST", route("/blocks/{}/write-off", hold_id), body, idempotency_key)
        return self._send(types.Hold, call)
