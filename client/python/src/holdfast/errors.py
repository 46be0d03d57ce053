"""The errors that the SDK raises. The class says whether a failed write may have been applied."""

from collections.abc import Mapping
from typing import Any, ClassVar, cast

from holdfast import types


class HoldfastError(Exception):
    """The base class of all SDK errors.

    Attributes:
        detail: A description for people. Branch on the class or on `code` instead.
        problem: The last problem document that a node returned, or an empty mapping.
        status: The HTTP status of the last response, if there was one.
        retry_after: The seconds that the last response asked the client to wait, if any.
        idempotency_key: The key of the failed write. Repeat the call with it to resume the write.
        ids: The ids that the SDK generated for the failed write, such as `{"holdId": "H-..."}`.
    """

    may_have_applied: ClassVar[bool] = False

    # Only `detail` is positional, and the rest is in `__dict__`, so the default pickling restores everything.
    def __init__(
        self,
        detail: str,
        *,
        problem: Mapping[str, Any] | None = None,
        status: int | None = None,
        retry_after: float | None = None,
    ) -> None:
        super().__init__(detail)
        self.detail = detail
        self.problem: Mapping[str, Any] = problem or {}
        self.status = status
        self.retry_after = retry_after
        self.idempotency_key: str | None = None
        self.ids: Mapping[str, str] = {}

    @property
    def code(self) -> str | None:
        """The stable error code of `problem`. A newer server may send one that this SDK does not know."""
        return self.problem.get("code")


class InvalidRequestError(HoldfastError, ValueError):
    """An argument or setting cannot be used."""


class ClientClosedError(HoldfastError, RuntimeError):
    """The client is closed, and the request was not applied."""


class UnavailableError(HoldfastError):
    """No node accepted the request in time. This call applied nothing."""


class TlsError(UnavailableError):
    """The TLS settings do not suit any endpoint, so retrying cannot help."""


class TokenProviderError(HoldfastError):
    """The token provider failed, or returned no usable token. This call applied nothing."""


class ProtocolError(HoldfastError):
    """The response is not from the Holdfast API, such as a proxy's 404 page. This call applied nothing."""


class OutcomeUnknownError(HoldfastError):
    """The write may or may not have been applied. Repeat the call with `idempotency_key` to find out."""

    may_have_applied = True
    _advice: str | None = None

    @property
    def code(self) -> str:
        """Always `outcome_unknown`. A later attempt's error, such as a 401, is in `problem`."""
        return "outcome_unknown"

    def __str__(self) -> str:
        if self._advice:
            return f"the write may have been applied: {self.detail}; {self._advice}"
        advice = f"; repeat the call with idempotency_key={self.idempotency_key!r}"
        return f"the write may have been applied: {self.detail}{advice if self.idempotency_key else ''}"


class WebhookVerificationError(HoldfastError):
    """A webhook is unsigned, forged, altered or too old."""


class RefusedError(HoldfastError):
    """The cluster refused the request and applied nothing. A retry would be refused too."""

    @property
    def code(self) -> str:
        """The stable error code. A newer server may send one that this SDK does not know."""
        return str(self.problem["code"])

    @property
    def lines(self) -> list[types.ShortLine]:
        """The lines that asked for too much, with what is available. Empty for most codes."""
        return cast("list[types.ShortLine]", self.problem.get("lines") or [])

    def __str__(self) -> str:
        return f"{self.problem.get('code')}: {self.detail}"


class UnauthenticatedError(RefusedError):
    """401: the API key is missing, wrong or revoked."""


class ForbiddenError(RefusedError):
    """403: the API key lacks the role or the store."""


class NotFoundError(RefusedError):
    """404: there is no such row, hold, order or other record."""


class ConflictError(RefusedError):
    """409: the current state does not allow the request."""


class InsufficientStockError(ConflictError):
    """`insufficient_stock`: `lines` lists every line that is short."""


class HoldExpiredError(ConflictError):
    """`hold_expired`: the hold's deadline has passed, and its units are on sale again."""


class VersionConflictError(ConflictError):
    """`version_conflict`: the row has changed since `expectedVersion`, or the order since `ifVersion`."""

    @property
    def current_version(self) -> int:
        return int(self.problem["currentVersion"])


class StockBlockedError(ConflictError):
    """`stock_blocked`: the request would take blocked units. `lines` has the units that are not blocked."""


class RecordChangedError(ConflictError):
    """`record_changed`: the order, block or transfer does not match `ifHoldId` or `ifOpenQty`."""

    @property
    def hold_id(self) -> str | None:
        """The order's current hold, if `ifHoldId` did not match."""
        return self.problem.get("holdId")

    @property
    def open_qty(self) -> int | None:
        """The units that are open now, if `ifOpenQty` did not match."""
        return self.problem.get("openQty")


class BatchAbortedError(ConflictError):
    """`batch_aborted`: an atomic batch was not applied."""

    @property
    def failures(self) -> dict[int, RefusedError]:
        """The error of each refused command, by its index in the batch."""
        return {failure["index"]: refusal(failure) for failure in self.problem.get("failures") or []}


class CursorError(RefusedError):
    """The ledger cannot be read from this cursor. Start again from a snapshot."""


class CursorCompactedError(CursorError):
    """`cursor_compacted`: the records after the cursor were trimmed."""

    @property
    def oldest_seq(self) -> int:
        return int(self.problem["oldestSeq"])


class CursorAheadError(CursorError):
    """`cursor_ahead`: the cursor is past the end of the ledger."""

    @property
    def last_seq(self) -> int:
        return int(self.problem["lastSeq"])


class CursorOtherEpochError(CursorError):
    """`cursor_other_epoch`: the cursor is from another cluster, or from before a restore."""

    @property
    def epoch(self) -> str:
        """The cluster's current epoch."""
        return str(self.problem["epoch"])


_BY_CODE: dict[str, type[RefusedError]] = {
    "insufficient_stock": InsufficientStockError,
    "hold_expired": HoldExpiredError,
    "version_conflict": VersionConflictError,
    "stock_blocked": StockBlockedError,
    "record_changed": RecordChangedError,
    "batch_aborted": BatchAbortedError,
    "cursor_compacted": CursorCompactedError,
    "cursor_ahead": CursorAheadError,
    "cursor_other_epoch": CursorOtherEpochError,
}
_BY_STATUS: dict[int | None, type[RefusedError]] = {
    401: UnauthenticatedError,
    403: ForbiddenError,
    404: NotFoundError,
    409: ConflictError,
}


def refusal(problem: Mapping[str, Any], status: int | None = None) -> RefusedError:
    """Builds the typed error for a problem document, such as the body of a refused command in a batch."""
    status = status or problem.get("status")
    error_class = _BY_CODE.get(problem["code"]) or _BY_STATUS.get(status, RefusedError)
    return error_class(str(problem.get("detail", "")), problem=problem, status=status)
