"""The client for Holdfast, the replicated inventory service. Start with `Client` or `AsyncClient`."""

from holdfast import inputs, types
from holdfast._async.client import AsyncClient
from holdfast._async.pages import AsyncPages
from holdfast._async.streams import AsyncFeed, AsyncSnapshot
from holdfast._core.calls import path_segment
from holdfast._core.catalog import CodeMatch
from holdfast._core.pages import Page
from holdfast._core.streams import FeedEvent
from holdfast._sync.client import Client
from holdfast._sync.pages import Pages
from holdfast._sync.streams import Feed, Snapshot
from holdfast.errors import (
    BatchAbortedError,
    ClientClosedError,
    ConflictError,
    CursorAheadError,
    CursorCompactedError,
    CursorError,
    CursorOtherEpochError,
    ForbiddenError,
    HoldExpiredError,
    HoldfastError,
    InsufficientStockError,
    InvalidRequestError,
    NotFoundError,
    OutcomeUnknownError,
    ProtocolError,
    RecordChangedError,
    RefusedError,
    StockBlockedError,
    TlsError,
    TokenProviderError,
    UnauthenticatedError,
    UnavailableError,
    VersionConflictError,
    WebhookVerificationError,
    refusal,
)
from holdfast.ids import (
    new_device_secret,
    new_hold_id,
    new_idempotency_key,
    new_order_id,
    new_stocktake_id,
    new_transfer_id,
)
from holdfast.webhooks import WebhookMessage, new_webhook_secret, verify_order_webhook, verify_webhook

__all__ = [
    "AsyncClient",
    "AsyncFeed",
    "AsyncPages",
    "AsyncSnapshot",
    "BatchAbortedError",
    "Client",
    "ClientClosedError",
    "CodeMatch",
    "ConflictError",
    "CursorAheadError",
    "CursorCompactedError",
    "CursorError",
    "CursorOtherEpochError",
    "Feed",
    "FeedEvent",
    "ForbiddenError",
    "HoldExpiredError",
    "HoldfastError",
    "InsufficientStockError",
    "InvalidRequestError",
    "NotFoundError",
    "OutcomeUnknownError",
    "Page",
    "Pages",
    "ProtocolError",
    "RecordChangedError",
    "RefusedError",
    "Snapshot",
    "StockBlockedError",
    "TlsError",
    "TokenProviderError",
    "UnauthenticatedError",
    "UnavailableError",
    "VersionConflictError",
    "WebhookMessage",
    "WebhookVerificationError",
    "inputs",
    "new_device_secret",
    "new_hold_id",
    "new_idempotency_key",
    "new_order_id",
    "new_stocktake_id",
    "new_transfer_id",
    "new_webhook_secret",
    "path_segment",
    "refusal",
    "types",
    "verify_order_webhook",
    "verify_webhook",
]
