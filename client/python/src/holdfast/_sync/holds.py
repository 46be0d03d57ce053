# Generated from holdfast/_async/holds.py. Do not edit: run scripts/sdk-python generate.
"""A hold that lasts for a block of code."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager

from holdfast import inputs, types
from holdfast._core.calls import Id, route, write
from holdfast._core.values import id_text
from holdfast._sync.methods import Methods
from holdfast.errors import (
    ConflictError,
    HoldfastError,
    InvalidRequestError,
    OutcomeUnknownError,
    RefusedError,
)
from holdfast.ids import new_hold_id

_logger = logging.getLogger("holdfast")

_SOLD_OR_ORDERED = ("hold_confirmed", "hold_of_order")
_NOTHING_TO_RELEASE = (*_SOLD_OR_ORDERED, "hold_released", "hold_expired", "unknown_hold")


class Holds(Methods):
    @contextmanager
    def holding(self, body: inputs.NewHold) -> Iterator[types.Hold]:
        """Holds stock for a block of code: confirms the hold if the block succeeds, and releases it if not.

        A hold that the block has confirmed or handed to an order is left as it is. The block's own
        error always propagates; if the release fails too, that is added to it as a note.

        Raises:
            InsufficientStockError: The goods are gone, as when a till has sold them. The hold is released.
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
                elif isinstance(error, ConflictError) and error.code not in _NOTHING_TO_RELEASE:
                    self._release_after(error, hold_id)
                raise

    def _end_hold(self, hold_id: Id, action: str) -> types.Hold:
        call = write("POST", route("/holds/{}/{}", hold_id, action), None, None)
        hold: types.Hold = self._backend.run_shielded(
            lambda session: session.call(call, self._options, is_undo=action == "release")
        )
        return hold

    def _release_after(self, cause: BaseException, hold_id: Id) -> None:
        try:
            self._end_hold(hold_id, "release")
        except HoldfastError as error:
            if not (isinstance(error, RefusedError) and error.code in _NOTHING_TO_RELEASE):
                cause.add_note(f"The hold {hold_id} could not be released: {error}")
                # Nobody prints the notes of a cancellation.
                _logger.warning("the hold %s could not be released: %s", hold_id, error)
