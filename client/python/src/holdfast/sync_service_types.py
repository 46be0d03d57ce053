# Generated from the OpenAPI document of holdfast-sync. Do not edit: run scripts/sdk-python generate.


from typing import Any, Literal, NotRequired, TypedDict, final

type Actor = str
"""The caller that requested a change."""


type Code = str
"""A barcode or other code. A GTIN is also found inside a GS1 element string or Digital Link."""


type Consistency = Literal["linearizable", "local"]


type Currency = str
"""A currency's code (ISO 4217), in either case. Responses have capitals."""


type Cursor = str
"""
A position in the change feed, directly after the record with the given sequence number (0 is before the first record). It is
written as `epoch.seq`, or as `seq` alone if the client does not need the epoch checked.
"""


@final
class DatedQuantity(TypedDict):
    """The quantity that is expected at one time."""

    expectedAt: NotRequired[str | None]
    """When they are expected, in RFC 3339. Absent if the sender stated no time."""
    qty: int
    """The number of units."""


type DeadLetterId = str
"""A dead letter."""


type Description = str
"""A human-readable description."""


type Epoch = str
"""Identifies one history of a cluster. Sequence numbers from different epochs are not comparable."""


type ErrorCode = Literal[
    "malformed",
    "idempotency_key_required",
    "unauthenticated",
    "forbidden",
    "unknown_route",
    "unknown_item",
    "unknown_hold",
    "unknown_transfer",
    "unknown_member",
    "unknown_order",
    "unknown_payment",
    "unknown_subscription",
    "unknown_dead_letter",
    "unknown_api_key",
    "not_acceptable",
    "method_not_allowed",
    "request_timeout",
    "sku_exists",
    "item_retired",
    "insufficient_stock",
    "hold_exists",
    "hold_expired",
    "hold_released",
    "hold_confirmed",
    "exceeds_hold",
    "hold_of_order",
    "order_exists",
    "order_conflict",
    "payment_exists",
    "refund_not_due",
    "too_many_payments",
    "subscription_exists",
    "api_key_exists",
    "security_off",
    "dead_letter_exists",
    "below_zero",
    "version_conflict",
    "transfer_exists",
    "over_receipt",
    "transfer_conflict",
    "not_empty",
    "event_exists",
    "event_too_old",
    "membership_busy",
    "cursor_ahead",
    "cursor_other_epoch",
    "cursor_compacted",
    "too_large",
    "dead_letter_too_large",
    "unsupported_media_type",
    "idempotency_key_reused",
    "no_lines",
    "too_many_lines",
    "too_many_stores",
    "ttl_out_of_range",
    "quantity_out_of_range",
    "seq_ahead",
    "same_store",
    "setting_out_of_range",
    "model_version",
    "rate_limited",
    "invalid_membership",
    "ledger_damaged",
    "overloaded",
    "slow_reader",
    "no_leader",
    "outcome_unknown",
    "stopped",
    "key_table_full",
    "event_table_full",
    "delivery_failed",
    "view_rebuilding",
    "no_sync",
    "sync_unavailable",
    "subscriptions_full",
    "dead_letters_full",
    "backup_base",
    "backup_failed",
    "storage_low",
    "api_keys_full",
    "ledger_rebuilding",
    "unknown_group",
    "unknown_refund",
    "hold_is_block",
    "not_a_block",
    "exceeds_order",
    "over_return",
    "totals_changed",
    "fulfillment_exists",
    "refund_exists",
    "return_exists",
    "refund_exceeds_payment",
    "order_history_full",
    "groups_full",
    "batch_aborted",
    "group_size",
    "too_many_pairs",
    "no_archive_loss",
    "stock_blocked",
    "record_changed",
    "not_reversible",
    "already_reversed",
    "edit_exists",
    "unknown_code",
    "code_in_use",
    "kit_conflict",
    "invalid_catalog_item",
    "catalog_full",
    "store_silent",
    "monitoring_full",
    "outbox_unavailable",
    "unknown_stocktake",
    "stocktake_exists",
    "stocktake_closed",
    "stocktake_limit",
    "invalid_tally",
    "invalid_enrolment",
    "unknown_run",
    "merge_conflict",
    "period_conflict",
    "period_closed",
    "unit_conflict",
    "weight_required",
    "invalid_scale_label",
    "item_merged",
    "store_not_monitored",
]
"""
A stable, machine-readable error code. It determines the HTTP status, whether a retry may succeed, and whether the
request may have taken effect.

- `malformed`: The request could not be parsed, or one of its values is invalid.
- `idempotency_key_required`: A partial confirm, release or transfer receipt was sent without an idempotency key.
- `unauthenticated`: The request has no valid credentials.
- `forbidden`: The caller lacks the required role or has no access to the store.
- `unknown_route`: No route matches the path.
- `unknown_item`: The store has no stock row for the item.
- `unknown_hold`: No hold has this id.
- `unknown_transfer`: No transfer has this id.
- `unknown_member`: No cluster member has this id.
- `unknown_order`: No order has this id.
- `unknown_payment`: The order has no payment with this id.
- `unknown_subscription`: No subscription has this id.
- `unknown_dead_letter`: No dead letter has this id.
- `unknown_api_key`: No API key has this name.
- `not_acceptable`: The route cannot respond in any media type that the client accepts.
- `method_not_allowed`: The path exists but does not support the HTTP method.
- `request_timeout`: The request body did not arrive before the timeout.
- `sku_exists`: The stock row already exists.
- `item_retired`: The row is retired and accepts no new holds.
- `insufficient_stock`: At least one row has too little stock for the request.
- `hold_exists`: A hold with this id was created with different parameters.
- `hold_expired`: The hold's deadline has passed.
- `hold_released`: The hold has already been released.
- `hold_confirmed`: The hold has already been confirmed.
- `exceeds_hold`: The request confirms or releases more than the hold still reserves.
- `hold_of_order`: The hold belongs to an order and can only be ended through that order.
- `order_exists`: An order with this id was placed with different parameters.
- `order_conflict`: The operation is not valid in the order's current state.
- `payment_exists`: The payment was already reported with a different outcome or amount.
- `refund_not_due`: The payment is not awaiting a refund.
- `too_many_payments`: The order has reached its limit of recorded payments.
- `subscription_exists`: A subscription with this id was created with different parameters.
- `api_key_exists`: Another API key has the same name or secret.
- `security_off`: The operation requires authentication to be enabled.
- `dead_letter_exists`: A dead letter with this id has a different store or body.
- `below_zero`: The adjustment would make available stock negative.
- `version_conflict`: The version of the row, order or catalog entry differs from `expectedVersion` or `ifVersion`.
- `transfer_exists`: A transfer with this id was created with different parameters.
- `over_receipt`: The receipt is for more units than are still in transit.
- `transfer_conflict`: The operation is not valid in the transfer's current state.
- `not_empty`: The row still has stock on hand, reserved or in transit.
- `event_exists`: The store already sent an event with this id and different content.
- `event_too_old`: The event is too old to be checked for duplicates.
- `membership_busy`: Another membership change has not finished yet.
- `cursor_ahead`: The cursor is past the last committed record.
- `cursor_other_epoch`: The cursor comes from a different epoch of the cluster's history.
- `cursor_compacted`: The ledger no longer contains the records that the request needs.
- `too_large`: The request exceeds a size limit.
- `dead_letter_too_large`: The dead letter's body exceeds the size limit.
- `unsupported_media_type`: The route does not support the request's `Content-Type`.
- `idempotency_key_reused`: The idempotency key was already used for a different request.
- `no_lines`: The request's list of lines is empty.
- `too_many_lines`: The request has more lines than the limit allows.
- `too_many_stores`: The API key's list of stores exceeds the limit.
- `ttl_out_of_range`: The time to live is outside the allowed range.
- `quantity_out_of_range`: A quantity, or a total that it would produce, is outside the allowed range.
- `seq_ahead`: The sequence number is past the last committed record.
- `same_store`: The transfer's source and destination are the same store.
- `setting_out_of_range`: A setting's value is outside the allowed range.
- `model_version`: The request needs a newer model version than the cluster runs, or the cluster cannot switch to the requested one.
- `rate_limited`: The caller has exceeded its rate limit.
- `invalid_membership`: The change is not valid for the cluster's current membership.
- `ledger_damaged`: The node's ledger is corrupt or unreadable.
- `overloaded`: The node is shedding load. Retry with backoff.
- `slow_reader`: The server closed a stream because the client stopped reading it for too long.
- `no_leader`: The node knows of no leader that could handle the request.
- `outcome_unknown`: The request may or may not have been applied. Retry with the same id or idempotency key.
- `stopped`: The node has stopped and no longer takes part in the cluster.
- `key_table_full`: The table of idempotency keys has reached its size limit.
- `event_table_full`: The table that deduplicates store events has reached its size limit.
- `delivery_failed`: The webhook receiver did not accept the message.
- `view_rebuilding`: The sync service is still building its view.
- `no_sync`: The node was started without the address of a sync service.
- `sync_unavailable`: The sync service did not respond.
- `subscriptions_full`: The cluster has reached its limit of subscriptions.
- `dead_letters_full`: The dead letters have reached their limit in number or total size, or the store has used its share of it.
- `backup_base`: The node cannot produce an incremental backup on top of the base backup that the request named.
- `backup_failed`: The node cannot produce a backup or a snapshot at the moment.
- `storage_low`: Free disk space is below the required minimum.
- `api_keys_full`: The cluster has reached its limit of API keys.
- `ledger_rebuilding`: The node is fetching its ledger from other members, or cannot look up an id in its archive. In that case `archive` is `CATCHING_UP`, `UNREADABLE` or `LOST`. Nothing was applied.
- `unknown_group`: The group does not exist.
- `unknown_refund`: The order has no refund with this `refundId`.
- `hold_is_block`: The hold is blocked stock. Release it or write it off under `/blocks`.
- `not_a_block`: The hold is a reservation. Confirm or release it under `/holds`.
- `exceeds_order`: A fulfillment or cancellation names more units than the order has open. `lines` lists each with the open quantity.
- `over_return`: A return names more units than have left with the order and not come back. `lines` lists each with what can still come back.
- `totals_changed`: The new lines of a paid order do not add up to its open units, or with the `cause` `LINES_CHANGED`, a checkout's basket differs from its `expectedLines`. `items` lists each item that differs.
- `fulfillment_exists`: The order has a fulfillment with this id and different lines.
- `refund_exists`: The order has a refund with this id and different lines or a different amount.
- `return_exists`: The order has a return with this id and different content.
- `refund_exceeds_payment`: The refund is in another currency than the payment, or the order's refunds could add up to more than the payment.
- `order_history_full`: The order has 10,000 lines in its fulfillments, its refunds or its returns. All open units can still be fulfilled or cancelled.
- `groups_full`: There are already 10,000 groups. Delete one first.
- `batch_aborted`: A command of an atomic batch was refused, so none had an effect. `failures` lists each refused command with its `index`.
- `group_size`: A group must have 1 to 10,000 stores.
- `too_many_pairs`: An availability read, or the group lines of one request, need too many item and store pairs. `limit` has the number.
- `no_archive_loss`: The node knows of no archived records that every member has lost.
- `stock_blocked`: A confirm or a fulfillment would take blocked units. `lines` gives the units that are not blocked.
- `record_changed`: The order, block or transfer does not match `ifHoldId` or `ifOpenQty`. Read it again.
- `not_reversible`: The ledger record cannot be reversed. The detail says what to do instead.
- `already_reversed`: The movement was already reversed, for another reason.
- `edit_exists`: The order has an edit with this `editId` and other content.
- `unknown_code`: No item in the catalog has the code.
- `code_in_use`: The code belongs to another item, which `itemId` names.
- `kit_conflict`: A kit would have a row, or would be a component.
- `invalid_catalog_item`: A catalog entry repeats a code or a component, or exceeds a limit.
- `catalog_full`: The catalog has reached its limit of 10 million items.
- `store_silent`: The request has `liveOnly`, and needs stock of a store that is silent.
- `monitoring_full`: The limit of 100,000 stores that send heartbeats has been reached.
- `outbox_unavailable`: A store's agent cannot store events, because its outbox is corrupt or unreadable. Keep them and send them again.
- `unknown_stocktake`: No stocktake has this id. One that has ended is kept for seven days.
- `stocktake_exists`: A stocktake with this id was opened with another store, scope or reference.
- `stocktake_closed`: The stocktake is posted or cancelled, so it cannot change. `state` has its status.
- `stocktake_limit`: The request would exceed a limit on open stocktakes or on tallies. `limit` has its value.
- `invalid_tally`: The tally in `tallyId` names a kit, an unknown item or one outside the scope, or is too large or too old. None of the request's tallies was stored.
- `invalid_enrolment`: The enrolment code is unknown, used or expired.
- `unknown_run`: No movement has this `runId`, or newer runs have displaced the record of it.
- `merge_conflict`: The items cannot be merged as they are, or a count predates their merge. `detail` says what to do.
- `period_conflict`: The period cannot be closed or reopened now. `detail` says why.
- `period_closed`: A cost is dated into a closed period.
- `unit_conflict`: The item has quantities whose meaning would change with its unit.
- `weight_required`: The item is weighed, and neither its label nor the event states a weight.
- `invalid_scale_label`: A scale-label rule is malformed or overlaps another, or there are too many.
- `item_merged`: The id is an alias, so it takes no row and no catalog entry.
- `store_not_monitored`: The store sends no heartbeats, so no agent would learn of the change.
"""


type EventId = str
"""The id that a store assigned to an event. Unique within the store. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


type EventStatus = Literal["APPLIED", "REPEATED", "DEAD_LETTERED", "RETRY"]
"""
The outcome of processing a store event.

- `APPLIED`: This request applied the event.
- `REPEATED`: The event is a duplicate of one already applied.
- `DEAD_LETTERED`: The event cannot be applied and was stored as a dead letter.
- `RETRY`: The event was not applied. Send it again.
"""


@final
class FeedTicket(TypedDict):
    """A feed ticket."""

    expiresInMs: int
    """Milliseconds until the ticket expires."""
    ticket: str
    """The value for a feed's `ticket` parameter. It needs no URL encoding."""


type GroupId = str
"""An ordered group of stores. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


type HoldId = str
"""A hold."""


@final
class IncomingTransfer(TypedDict):
    """The units of one transfer or expected delivery that are in transit."""

    expectedAt: NotRequired[str | None]
    """When the goods are expected, in RFC 3339."""
    qty: int
    """The quantity that is still in transit."""
    toStoreId: str
    """The destination store."""
    transferId: str
    """The transfer."""


type ItemId = str
"""An item that stores sell. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


type ItemName = str
"""The name of an item."""


@final
class ItemTotal(TypedDict):
    """An item whose total in the new lines differs from the order's."""

    itemId: str
    """The item."""
    open: int
    """The order's open units."""
    requested: int
    """The total in the new lines."""


@final
class Launch(TypedDict):
    """The terms of an item's launch."""

    limitPerOwner: NotRequired[int | None]
    """The most units that one owner may hold and have bought."""
    startsAt: NotRequired[str | None]
    """When the sale starts, in RFC 3339."""
    version: NotRequired[int | None]
    """A number that changes with the terms, for `ifVersion`."""


@final
class Letter(TypedDict):
    """A dead letter: a message that could not be delivered or an event that could not be applied."""

    at: str
    """When the letter was first stored, in RFC 3339 format."""
    body: Any
    """The failed message or event: JSON if it parses as JSON, otherwise a string."""
    cause: str | None
    """The code by which letters are grouped, such as `unknown_item`."""
    direction: str
    """`TO_STORE` for an undelivered webhook message, or `FROM_STORE` for a store event that could not be applied."""
    kind: str | None
    """`FAILURE` if the letter can be replayed, or `NOTICE` if it only asks for a decision."""
    letterId: str
    """The ID with which to replay or delete this dead letter."""
    reason: str
    """Why the message or event failed."""
    status: str
    """`DEAD` if the letter awaits an operator, or `REQUEUED` if it has been marked for replay."""
    storeId: str
    """The ID of the store that the message was for, or that sent the event."""


@final
class LetterPage(TypedDict):
    """A page of dead letters."""

    letters: list[Letter]
    """The dead letters on this page, oldest first."""
    next: int | None
    """Pass this as `after` to get the next page. Null on the last page."""


@final
class Live(TypedDict):
    """The liveness response."""

    live: bool
    """Always true: a process that can respond is alive."""


type LotCode = str
"""A maker's code for a lot. Letters match in either case. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class LotUnits(TypedDict):
    """Units of one lot. It has a `lot`, an `expiresOn`, or both."""

    expiresOn: NotRequired[str | None]
    """The last day on which the lot may be sold."""
    lot: NotRequired[LotCode | None]
    """The lot's code."""
    qty: int
    """The number of units, as the item is stocked. In a count, 0 says that the lot is gone."""


type Metadata = dict[str, str]
"""The caller's own labels: up to 16 keys of 64 bytes, with values of up to 256 bytes, without control characters."""


@final
class NewCursor(TypedDict):
    """A request to set where a sink continues."""

    cursor: str
    """Publishing continues after this cursor: `EPOCH.SEQ`, `SEQ` in the current epoch, `oldest` or `latest`."""


type OrderId = str
"""An order."""


@final
class OrderUnits(TypedDict):
    """A quantity of an item in a store, in a fulfillment, refund or return."""

    itemId: str
    """The item."""
    qty: int
    """The number of units."""
    storeId: str
    """The store that had the units."""


type QtyCounts = Literal["LABELS", "UNITS"]
"""
What the quantity beside a code counts.

- `LABELS`: Packs with this code. Each has the weight on its label, or the code's quantity in the catalog.
- `UNITS`: Whole units of the item, such as grams. The code only names the item.
"""


type Quantity = int
"""A quantity, in the item's own smallest unit."""


@final
class Ready(TypedDict):
    """The readiness response."""

    checks: NotRequired[dict[str, Any] | None]
    """The result of each check by name. Present only with `verbose`."""
    ready: bool
    """Whether all checks pass."""
    reason: NotRequired[str | None]
    """Why the cluster rejects a service's own API key. Present only while it does."""


type Reason = str
"""A human-readable reason for a change."""


type Reference = str
"""A reference to the business document behind a change."""


@final
class ReplayResult1(TypedDict):
    """The webhook message was delivered, or the subscription that the letter had disabled was enabled."""

    status: str
    """`DELIVERED` or `ENABLED`."""


type Reporter = Literal["TILL", "STAFF", "SYSTEM"]
"""
A source of reports. Two reports of one reporter are always different goods.

- `TILL`: A point of sale, or the agent that reads it.
- `STAFF`: A person in the store.
- `SYSTEM`: The web shop, the ERP or another central system.
"""


@final
class RowBody(TypedDict):
    """A stock row in the view."""

    available: int
    """Units on hand minus units reserved. May be negative."""
    backorderLimit: int
    """Units that may be sold beyond the stock on hand."""
    blocked: int
    """The part of `reserved` that is blocked."""
    committed: int
    """The part of `reserved` that paid orders have yet to fulfil."""
    incoming: int
    """Units in transit to the row, from other stores and from suppliers."""
    itemId: str
    """The ID of the item whose stock this row tracks."""
    lastSeq: int
    """The sequence number of the row's last movement. Of two copies of a row, the one with the higher number is newer."""
    lowStockAt: NotRequired[int | None]
    """The sellable quantity at or below which the row is low on stock. Absent if the row has no such level."""
    onHand: int
    """Units physically in the store, according to the recorded movements. Negative when goods are owed."""
    oversold: bool
    """Whether reservations and sales exceed the stock, the backorder limit and `preordered` together."""
    preordered: NotRequired[int | None]
    """The promised units that rest on dated deliveries. Absent if there are none."""
    reserved: int
    """Units reserved by holds."""
    retired: bool
    """Whether the row is retired and accepts no new holds."""
    safetyStock: int
    """Units kept back as a buffer, which holds may not reserve."""
    saleStopped: NotRequired[bool]
    """Whether the item's sale is stopped. Absent if not."""
    sellable: int
    """Units that a new hold could reserve. Always 0 for a retired row, and while the item's sale is stopped."""
    signalBasis: NotRequired[str | None]
    """`SHELF` if signals and the low-stock list leave out the backorder limit. Absent otherwise."""
    storeId: str
    """The ID of the store that holds this stock."""
    version: int
    """The row's version number, which increases whenever the row changes."""


@final
class RowRef(TypedDict):
    """Identifies a stock row."""

    itemId: str
    """The row's item."""
    storeId: str
    """The row's store."""


type RunId = str
"""An import or a posted stocktake."""


type Secret = str
"""The webhook signing secret: a prefix and the base64 of 24 to 64 bytes."""


@final
class ShortLine(TypedDict):
    """A line that asks for more than there is."""

    available: int
    """The quantity that the line could have had."""
    groupId: NotRequired[str]
    """The line's group, if it names one."""
    itemId: str
    """The line's item."""
    requested: int
    """The quantity that the line asks for."""
    storeId: NotRequired[str]
    """The line's store. Absent if the line names a group."""


Silence = TypedDict(
    "Silence",
    {
        "from": str,
        "to": str,
    },
)


@final
class SinkBody(TypedDict):
    """A message broker that the feed is published to."""

    cursor: Cursor | None
    """Every record up to this cursor has been published. Null until the sink has found where to start."""
    lag: int
    """The number of records that the view has applied but the broker has not acknowledged."""
    lastError: str | None
    """The latest failure. Null once a batch has been published again."""
    sinkId: str
    """Identifies the sink."""
    url: str
    """The sink's URL, without credentials, virtual host and options."""


@final
class SinkList(TypedDict):
    """The sinks of one instance of the sync service."""

    sinks: list[SinkBody]
    """The sinks, in the order in which they are configured."""


@final
class StopSale(TypedDict):
    """Why and since when an item must not be sold."""

    by: NotRequired[Actor | None]
    """Who stopped it."""
    reason: str
    """The reason that staff see."""
    since: str
    """When the sale was stopped, in RFC 3339."""
    version: NotRequired[int | None]
    """A number that changes with the stop-sale, for `ifVersion`."""


@final
class StoreAgent(TypedDict):
    """A process that has sent heartbeats for a store."""

    agentId: Reference
    """The id in its heartbeats."""
    lastHeartbeatAt: str
    """When its last heartbeat arrived, in RFC 3339."""


@final
class StoreBody(TypedDict):
    """The webhook delivery progress of one store."""

    behind: int | None
    """The number of feed records from `deliveredSeq` to the store's last movement. Null when `deliveredSeq` is null."""
    deliveredSeq: int | None
    """
    The last sequence number delivered to the store's slowest webhook receiver. Null if the store has no receiver, or while
    any of them awaits a reset.
    """
    disabled: int
    """The number of subscriptions that a 410 response has disabled. They do not count towards `deliveredSeq`."""
    failing: int
    """The number of subscriptions whose last delivery attempt failed."""
    kept: int
    """The number of movements retained in the store's outbox, delivered or not."""
    lastError: str | None
    """The error from the last delivery attempt of one of the store's failing or disabled subscriptions, or null."""
    lastSeq: int
    """The sequence number of the store's last movement, or 0 if it has had none since the view was built."""
    storeId: str
    """The ID of the store that this entry describes."""
    subscriptions: int
    """The number of webhook subscriptions that the store has."""


type StoreId = str
"""A store of the chain. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class StoresBody(TypedDict):
    """A page of stores with their webhook delivery progress."""

    cursor: str
    """The feed cursor for `seq`, which includes the epoch."""
    lagMs: int
    """How far the view is behind the cluster, in milliseconds."""
    next: str | None
    """Pass this as `after` to get the next page. Null on the last page."""
    seq: int
    """The sequence number of the last feed record applied to the view."""
    stores: list[StoreBody]
    """The stores that have movements or subscriptions, ordered by ID."""


@final
class SubscriptionBody(TypedDict):
    """A webhook subscription and its delivery status. Stored secrets are never listed."""

    circuit: str
    """The state of the circuit breaker: `CLOSED` while deliveries succeed, `OPEN` while they fail or are disabled."""
    deliveredSeq: int | None
    """The last sequence number that was delivered to the receiver or skipped by its filter. Null while it awaits a reset or is disabled."""
    description: NotRequired[str | None]
    """The free-text description that was given when the subscription was created."""
    disabled: bool
    """Whether delivery has stopped because the receiver answered 410 Gone. It resumes when the subscription is enabled."""
    failures: int
    """The number of failed attempts since the last successful delivery."""
    lastError: str | None
    """The error from the last delivery attempt, if that attempt failed."""
    orderEvents: NotRequired[bool]
    """True if order events are delivered instead of movements. Absent otherwise."""
    secret: NotRequired[str | None]
    """The signing secret. Present only in the response to the request that created or changed it."""
    signals: NotRequired[list[str]]
    """The signals of which a movement must have one to be delivered. Absent if every movement is delivered."""
    storeId: str
    """The ID of the store whose movements or order events are delivered. With `orderEvents`, `*` means all stores."""
    subscriptionId: str
    """The ID that identifies this subscription in requests to rotate its secret or delete it."""
    url: str
    """The URL that messages are posted to."""
    warning: NotRequired[str | None]
    """Why a new subscription will stay silent for now: the cluster does not know its store. Absent otherwise."""


type SubscriptionId = str
"""A webhook subscription."""


@final
class Subscriptions(TypedDict):
    """The response that lists a store's webhook subscriptions."""

    subscriptions: list[SubscriptionBody]
    """All subscriptions of the store."""


@final
class TillDifference(TypedDict):
    """An item whose stock in the till is not its balance. The quantities are decimal numbers in the till's unit."""

    holdfast: NotRequired[Reference | None]
    """The balance. Absent if the store has no row for the item."""
    itemId: Reference
    """The item, or the till's name for it."""
    till: NotRequired[Reference | None]
    """The till's stock. Absent if the till lacks the item."""


type TradingState = Literal["OPEN", "PAUSED", "CLOSED"]
"""
Whether a store takes new carts and orders. What has happened in a store is booked in every state.

- `OPEN`: It takes carts and orders.
- `PAUSED`: It takes no new carts or orders, and keeps those that it has.
- `CLOSED`: It also gives up its reroutable orders, and is left out of plans.
"""


type TransferId = str
"""A transfer between two stores."""


@final
class Unit(TypedDict):
    """How people state a quantity. With `kg` and 3 decimals, a quantity of 350 is 0.350 kg."""

    decimals: int
    """The number of decimals, from 0 to 6."""
    name: ItemName
    """The name, of up to 32 bytes. Measures on labels convert to `kg`, `g`, `lb`, `oz`, `l`, `ml`, `m` and `cm`."""


@final
class UnitConversion(TypedDict):
    """An item's change from whole numbers to a unit with decimals, as from 9 to 9.000 kg."""

    afterSeq: int
    """The last ledger record whose quantities are in whole numbers."""
    factor: int
    """The number by which those quantities are multiplied to read them in the item's unit."""


@final
class UnknownPair(TypedDict):
    """An item that a store has no row for."""

    itemId: ItemId
    """The item."""
    storeId: StoreId
    """The store."""


type WebhookUrl = str
"""The URL that webhook messages are posted to."""


type WriteBackMode = Literal["SHADOW", "LIVE", "PAUSED"]
"""
Whether an agent writes balances to its till.

- `SHADOW`: It only compares.
- `LIVE`: It writes.
- `PAUSED`: It would write, but an operator or one of its own guards has stopped it.
"""


@final
class EventWarning(TypedDict):
    """A store agent's remark on an event, which it has accepted all the same."""

    code: str
    """Such as `promised_to_order`, `sale_stopped` or `unknown_item`."""
    itemId: str
    """The item, or the barcode that no item has."""
    qty: NotRequired[int]
    """With `promised_to_order`, the units that were promised."""
    detail: str
    """A sentence to show."""


@final
class AvailabilityQuery(TypedDict):
    """
    Asks for the availability of every listed item in every listed store, up to 125,000 pairs and 10,000 ids in a list. Exactly one
    of `storeIds` and `groupId` is required. A repeated id counts once, and a kit once for each component.
    """

    acceptUntil: NotRequired[str | None]
    """If given, `sellable` and `total` include the incoming units that are due between now and this time, in RFC 3339."""
    groupId: NotRequired[GroupId | None]
    """A group whose stores are read."""
    itemIds: list[ItemId]
    """The items."""
    liveOnly: NotRequired[bool]
    """Whether nothing is sellable in a store that is silent."""
    storeIds: NotRequired[list[StoreId] | None]
    """The stores."""


@final
class CatalogCode(TypedDict):
    """A barcode of an item in the catalog."""

    code: Code
    """The code."""
    qty: Quantity
    """The number of units that one scan stands for."""


@final
class CatalogComponent(TypedDict):
    """A part of a kit in the catalog."""

    itemId: ItemId
    """The item that is stocked."""
    qty: Quantity
    """Its number of units in one kit."""


@final
class ClusterPosition(TypedDict):
    """What a store needs to know of the cluster to keep its clock and its copies current."""

    catalogDigest: str
    """An opaque value that changes whenever the catalog does."""
    epoch: Epoch
    """The feed's epoch. It changes when the cluster is restored, and events may then have to be sent again."""
    now: str
    """The responding node's wall clock, in RFC 3339."""
    seq: int
    """The sequence number of the last ledger record."""


@final
class EventLine(TypedDict):
    """Units of one item that the store handed over."""

    code: NotRequired[Code | None]
    """A barcode from the catalog, in place of `itemId`. `qty` is then multiplied by the code's quantity."""
    itemId: NotRequired[ItemId | None]
    """The item. A line needs it or `code`."""
    qty: Quantity
    storeId: NotRequired[StoreId | None]
    """If given, it must be the reporting store."""


@final
class ItemCost(TypedDict):
    """The cost of one or more pieces, or of whole units such as kilograms."""

    amountMinor: int
    """The amount in minor units, such as cents."""
    currency: Currency
    """The ISO 4217 code of the currency."""
    per: NotRequired[Quantity | None]
    """The number of pieces or whole units that the amount buys, as in 12.00 per 24. The default is 1."""


@final
class LabelLot(TypedDict):
    """The lot and the expiry date from a GS1 label."""

    expiresOn: NotRequired[str | None]
    """The last day on which it may be sold."""
    lot: NotRequired[LotCode | None]
    """The lot's code."""
    status: NotRequired[str | None]
    """`RECALLED`, `EXPIRED`, or `SHORT_DATED` within the item's `minShelfLifeDays`. Absent if the lot may be sold."""


@final
class Movement(TypedDict):
    """A ledger record of one change to one stock row."""

    actor: NotRequired[str | None]
    """The actor that sent the command."""
    alreadyCounted: NotRequired[bool]
    """For `COUNTED`: true if this is no count, but cancels a late change that the latest count already includes."""
    at: str
    """When it was committed, in RFC 3339. `seq` gives the order."""
    available: int
    """The row's available quantity after the movement."""
    backorderLimit: NotRequired[int | None]
    """The backorder limit that a policy change set."""
    blocked: NotRequired[int | None]
    """The row's blocked quantity after the movement. Absent if it is 0."""
    bookEntry: NotRequired[bool]
    """For a count: true if it only restates the books, and nobody has looked at the shelf."""
    committed: NotRequired[int | None]
    """The row's committed quantity after the movement. Absent if it is 0."""
    corrects: NotRequired[int | None]
    """The sequence number of the movement that this one reverses or cancels."""
    cost: NotRequired[ItemCost | None]
    """For `RECEIVED`: its invoice cost. Only the ledger's pages have it, for the roles that see costs."""
    counted: NotRequired[int | None]
    """For a count: the units that were counted. Absent on records from before release 0.4."""
    deficit: NotRequired[int]
    """For a book entry of a negative balance: how far that is below 0."""
    eventId: NotRequired[str | None]
    """The id that the store assigned to the event that caused the movement."""
    expiresOn: NotRequired[str | None]
    """That lot's date."""
    firstSeq: NotRequired[int | None]
    """The first record of the same command. Absent on that record, and on movements that only reserve or release."""
    holdId: NotRequired[str | None]
    """The hold that caused the movement."""
    incoming: NotRequired[IncomingTransfer | None]
    """For a movement of a transfer, what is still in transit, and to which store."""
    itemId: str
    """The item of the row that changed."""
    kind: str
    """
    `CREATED`, `RESERVED`, `CONFIRMED`, `RELEASED`, `EXPIRED`, `EXTENDED`, `SOLD`, `RECEIVED`, `ADJUSTED`, `COUNTED`,
    `TRANSFER_OUT`, `TRANSFER_IN`, `SHORTFALL`, `POLICY`, `RETIRED`, `REACTIVATED`, `COMMITTED`, `BLOCKED`,
    `WRITTEN_OFF`, `EXPECTED` or `REVERSED`.
    """
    lot: NotRequired[LotCode | None]
    """The lot that the request or its label named, if it named exactly one."""
    lots: NotRequired[list[LotUnits]]
    """
    The units by lot, if the request named any. A `POLICY` movement with the `reasonCode` `LOTS` changes nothing: it keeps the
    lots of a report whose goods were booked already, withdraws those of a voided one, or saves the row's lots before a trim.
    """
    lowStockAt: NotRequired[int | None]
    """The row's low-stock level after the movement. Absent if it has none."""
    occurredAt: NotRequired[str | None]
    """
    When the goods moved or were counted, in UTC. Absent if the request gave no time or a future one, in which case `at`
    applies. A reversal has the time of its original.
    """
    onHand: int
    """The row's quantity on hand after the movement."""
    orderId: NotRequired[str | None]
    """The order that the hold belongs to, or that the units were returned from."""
    preordered: NotRequired[int | None]
    """The row's pre-ordered quantity after the movement. Absent if it is 0."""
    prevSeq: int
    """The sequence number of the row's previous movement, or 0 if this is the first."""
    qty: int
    """The number of units that the movement concerns. Its meaning depends on `kind`."""
    reason: NotRequired[str | None]
    """A free-text reason."""
    reasonCode: NotRequired[str | None]
    """
    Why Holdfast booked the movement: `ALREADY_COUNTED`, `HAND_OVER`, `MATCHED`, `VOIDED`, `WASTE`, `STOCKTAKE`,
    `LINES_REPLACED`, `REROUTED`, `REPAIR`, `MERGED` or `SUPPLIER_RETURN`. A `POLICY` movement with `SALE_STOPPED` makes nothing
    of its row sellable until one with `SALE_RESUMED`. One with `STORE_PAUSED`, `STORE_CLOSED` or `STORE_OPENED` concerns its
    whole store. `TRANSFER_REQUEST` marks the reservation of a requested transfer, and `TRANSFER_CANCELLED` the `TRANSFER_IN` that
    brings a cancelled transfer's goods back. Otherwise the code of one of the store view's reasons, such as
    `SHORT_PICK` or `DAMAGED_ON_DELIVERY`. `NEGATIVE_BALANCE` marks a book entry below 0, whose `counted` is 0. Later releases can add codes.
    """
    receiptKind: NotRequired[str | None]
    """For `RECEIVED`: `DELIVERY` or `RETURN`. Absent on movements booked before release 0.2."""
    reference: NotRequired[str | None]
    """An external reference, such as a document number."""
    reporter: NotRequired[str | None]
    """`TILL`, `STAFF` or `SYSTEM`, if the report of the goods named its reporter. Absent on records from before release 0.6."""
    reserved: int
    """The row's reserved quantity after the movement."""
    reversedKind: NotRequired[str | None]
    """For `REVERSED`: the kind of that movement."""
    reversesSeq: NotRequired[int | None]
    """For `REVERSED`: the sequence number of the movement that never happened. `qty` is the change to on hand."""
    runId: NotRequired[str | None]
    """The import or the stocktake that booked the movement."""
    safetyStock: NotRequired[int | None]
    """The safety stock that a policy change set."""
    sellable: NotRequired[int | None]
    """The row's sellable quantity after the movement. Absent on movements booked before release 0.6."""
    seq: int
    """The record's sequence number in the ledger."""
    signalBasis: NotRequired[str | None]
    """`SHELF` if the row's signals leave out its backorder limit after the movement. Absent otherwise."""
    signals: NotRequired[list[str]]
    """
    The thresholds that the command took the row's sellable quantity across: `LOW_STOCK`, `OUT_OF_STOCK`, `BACK_IN_STOCK` or
    `LOW_STOCK_CLEARED`. Absent if there are none.
    """
    staff: NotRequired[str | None]
    """The name that the person at the actor's device gave, in the header `Holdfast-Staff`. It is not authenticated."""
    storeId: str
    """The store of the row that changed."""
    superseded: NotRequired[bool]
    """For a count: true if the row had a later count already, so that this one changed nothing."""
    transferId: NotRequired[str | None]
    """The transfer that caused the movement."""
    version: int
    """The row's version after the movement."""


@final
class MovementsBody(TypedDict):
    """A store's next movements."""

    after: str
    """The `cursor` of the previous message. Any other value means a gap."""
    cursor: str
    """The feed cursor after this message."""
    movements: list[Movement]
    """The movements, oldest first. Deduplicate them by `seq`."""
    storeId: str
    """The store whose stock moved."""


@final
class MovementsMessage(TypedDict):
    """The `stock.movements` webhook message."""

    data: MovementsBody
    timestamp: str
    """When the message was built, in RFC 3339."""
    type: Literal["stock.movements"]


@final
class NewFeedTicket(TypedDict):
    """Requests a feed ticket."""

    stores: NotRequired[list[StoreId] | None]
    """Restricts the ticket to these of the caller's stores. If absent, the ticket has the caller's scope."""
    ttlSeconds: NotRequired[int | None]
    """How long the ticket can open streams, in seconds. Defaults to 300."""


@final
class NewSubscription(TypedDict):
    """Creates a webhook subscription. If the id exists and all other fields match, the request rotates its secret."""

    description: NotRequired[Description | None]
    """A human-readable description."""
    orderEvents: NotRequired[bool]
    """Whether order events are sent instead of movements. It excludes `signals`."""
    secret: Secret
    """The secret with which webhook messages are signed."""
    signals: NotRequired[list[Literal["LOW_STOCK", "OUT_OF_STOCK", "BACK_IN_STOCK", "LOW_STOCK_CLEARED"]]]
    """If not empty, only movements with one of these signals are sent."""
    storeId: StoreId
    """The store whose movements or order events are sent. With `orderEvents`, `*` means all stores."""
    subscriptionId: NotRequired[SubscriptionId | None]
    """The caller's id for the subscription, which makes retries idempotent. Without it, one is generated."""
    url: WebhookUrl
    """The URL that webhook messages are posted to."""


@final
class OrderEvent(TypedDict):
    """A ledger record of one change to one order."""

    actor: NotRequired[str | None]
    """The actor that sent the command."""
    amountMinor: NotRequired[int | None]
    """The payment's amount in the currency's minor units."""
    at: str
    """When it was committed, in RFC 3339. `seq` gives the order."""
    currency: NotRequired[str | None]
    """The ISO 4217 code of the payment's currency, such as `EUR`."""
    editId: NotRequired[str | None]
    """The edit that the event records."""
    fulfillmentId: NotRequired[str | None]
    """The fulfillment that the event records."""
    holdId: str
    """The id of the order's hold after the event."""
    kind: str
    """
    `ORDER_PLACED`, `ORDER_LINES_REPLACED`, `ORDER_PAID`, `ORDER_PAYMENT_FAILED`, `ORDER_CANCELLED`, `ORDER_EXPIRED`,
    `ORDER_REFUND_DUE`, `ORDER_REFUNDED`, `ORDER_FULFILLED`, `ORDER_LINES_CANCELLED`, `ORDER_LINES_REFUNDED`,
    `ORDER_RETURNED`, `ORDER_REVERSED`, `ORDER_COMMITTED`, `ORDER_PARTLY_PAID`, `ORDER_EDITED`, `ORDER_PICKED`, `ORDER_READY`,
    `ORDER_CHARGED_BACK`, `ORDER_REFUND_WITHDRAWN`, `ORDER_PAYMENT_AUTHORIZED`, `ORDER_PAYMENT_REVOKED` or `ORDER_REFUND_FAILED`.
    """
    lines: NotRequired[list[OrderUnits]]
    """
    The units of that fulfillment, refund or return. An edit has the open units after it, `ORDER_PICKED` all picked units, and
    `ORDER_READY` those of the store that is ready.
    """
    orderId: str
    """The order that changed."""
    paymentId: NotRequired[str | None]
    """The payment that the event concerns, if any."""
    reason: NotRequired[str | None]
    """A free-text reason."""
    reference: NotRequired[str | None]
    """The order's external reference. It is present only on `ORDER_PLACED` events."""
    refundId: NotRequired[str | None]
    """The refund for cancelled units that the event records. The event's amount is then the refund's."""
    returnId: NotRequired[str | None]
    """The return that the event records."""
    seq: int
    """The record's sequence number in the ledger."""
    status: str
    """The order's status after the event: `PLACED`, `COMMITTED`, `PAID`, `FULFILLED`, `CANCELLED` or `EXPIRED`."""
    storeIds: NotRequired[list[str]]
    """The stores in which the order has a line, or had one before this event replaced its lines. Absent on records from before release 0.3."""


@final
class OrderEventsBody(TypedDict):
    """The next order events of a store or of the whole chain."""

    after: str
    """The `cursor` of the previous message. Any other value means that events may be missing."""
    cursor: str
    """The feed cursor after this message."""
    events: list[OrderEvent]
    """The events, oldest first. Deduplicate them by `seq` and `at`."""
    storeId: str
    """The subscription's store, or `*` for the whole chain."""


@final
class OrderEventsMessage(TypedDict):
    """The `order.events` webhook message."""

    data: OrderEventsBody
    timestamp: str
    """When the message was built, in RFC 3339."""
    type: Literal["order.events"]


@final
class Problem(TypedDict):
    """An error response, with the data that a client needs to handle it."""

    archive: NotRequired[str]
    """Why the archive cannot be read: `CATCHING_UP`, `UNREADABLE` or `LOST`."""
    available: NotRequired[int]
    """The row's available quantity."""
    capBytes: NotRequired[int]
    """The capacity of the table or queue that is full."""
    cause: NotRequired[str]
    """What the code does not tell: `SALE_STOPPED`, `STORE_PAUSED`, `STORE_CLOSED`, `UNKNOWN_STORE`, `NOT_SHIPPED`, `BEFORE_SHIPMENT`, `AMOUNT_NEEDED`, `UNPRICED_REFUND`, or for a launch `NOT_STARTED`, `OWNER_LIMIT`, `OWNER_REQUIRED` or `TOO_MANY_OWNERS`."""
    code: ErrorCode
    """The stable error code. Clients should branch on this and not on the title or detail."""
    counterIds: NotRequired[list[str]]
    """The counters that are still counting."""
    currency: NotRequired[str]
    """The ISO 4217 code of the payment's currency."""
    current: NotRequired[int]
    """The cluster's active model version."""
    currentVersion: NotRequired[int]
    """The row's version."""
    cursor: NotRequired[str]
    """The feed cursor for `seq`."""
    deadLetterId: NotRequired[str]
    """The dead letter in which the sync service stored the malformed request."""
    delta: NotRequired[int]
    """The refused adjustment."""
    detail: str
    """A human-readable explanation of this occurrence."""
    epoch: NotRequired[str]
    """The cluster's current epoch."""
    existingStoreId: NotRequired[str]
    """The store whose id differs from the unknown `storeId` only in case, accents or spaces."""
    failures: NotRequired[list[Problem]]
    """The problem of each refused command of an atomic batch."""
    groupId: NotRequired[str]
    """The group that does not exist."""
    holdId: NotRequired[str]
    """The order's current hold."""
    inTransit: NotRequired[int]
    """The row's quantity in transit."""
    index: NotRequired[int]
    """In `failures`, the command's position in the batch, from 0."""
    itemId: NotRequired[str]
    """The item that the catalog lacks, whose entry the request contradicts, whose sale is stopped, or whose launch refuses it."""
    items: NotRequired[list[ItemTotal]]
    """The items whose totals differ from the paid order's."""
    lagMs: NotRequired[int]
    """How far the sync service's view is behind the cluster."""
    lastSeq: NotRequired[int]
    """The ledger's last sequence number."""
    leader: NotRequired[str]
    """The `host:port` of the presumed leader."""
    limit: NotRequired[int]
    """The limit that was reached, as a count."""
    limitBytes: NotRequired[int]
    """The maximum size of a dead letter."""
    limitMs: NotRequired[int]
    """How long a client may leave a stream unread."""
    lines: NotRequired[list[ShortLine]]
    """The lines that ask for more than there is."""
    max: NotRequired[int]
    """The highest allowed value."""
    maxOwners: NotRequired[int]
    """The most owners that a launch counts."""
    min: NotRequired[int]
    """The lowest allowed value."""
    oldestSeq: NotRequired[int]
    """The oldest sequence number that the ledger retains."""
    omitted: NotRequired[int]
    """The number of entries left out of `lines`, `rows` or `items`."""
    onHand: NotRequired[int]
    """The row's quantity on hand."""
    openQty: NotRequired[int]
    """The open units of the order, block or transfer."""
    orderId: NotRequired[str]
    """The order that the hold belongs to."""
    perSecond: NotRequired[int]
    """The caller's rate limit, in requests per second."""
    queued: NotRequired[int]
    """The number of commands waiting on the overloaded node."""
    received: NotRequired[int]
    """The transfer's units that have arrived."""
    records: NotRequired[int]
    """The archived records that a change of settings would delete."""
    remaining: NotRequired[int]
    """The transfer's units that are still in transit, or those that a launch's owner may still add."""
    remainingMinor: NotRequired[int]
    """The amount that can still be refunded, in minor units of `currency`."""
    reserved: NotRequired[int]
    """The row's reserved quantity."""
    retryable: bool
    """Whether the same request may succeed later."""
    role: NotRequired[str]
    """The role that the caller lacks."""
    row: NotRequired[RowRef]
    """The row that is not empty, or whose total would be out of range."""
    rows: NotRequired[list[RowRef]]
    """The rows that are unknown, retired or already exist."""
    seq: NotRequired[int]
    """The sequence number of the sync service's view."""
    setting: NotRequired[str]
    """The setting that is out of range."""
    shippedAt: NotRequired[str]
    """When the transfer was shipped, in RFC 3339."""
    startsAt: NotRequired[str]
    """When the item's launch starts, in RFC 3339."""
    state: NotRequired[str]
    """The status of the hold, order, payment, transfer or stocktake."""
    status: int
    """The HTTP status."""
    storeId: NotRequired[str]
    """The store that is silent, paused, closed or unknown, or that the caller has no access to."""
    supported: NotRequired[int]
    """The highest supported model version."""
    tallyId: NotRequired[str]
    """The tally that is invalid."""
    title: str
    """A short human-readable summary of the code."""
    type: str
    """The problem type: `urn:holdfast:problem:` followed by the code."""
    windowMs: NotRequired[int]
    """How long store events are deduplicated."""


@final
class ResetBody(TypedDict):
    """One part of a reset. A reset sends all current balances to a store that has missed movements, and replaces the store's copy."""

    cursor: str
    """
    The feed cursor after which movements resume once the reset is complete. The store should skip any movement that is not
    newer than its row's `lastSeq`.
    """
    isLast: bool
    """Whether this part completes the reset."""
    part: int
    """The number of this part, starting at 1. On receiving part 1, the store should discard its copy of the balances."""
    reason: str
    """
    Why the reset is sent: `START` (there is no position to resume from), `DEAD_LETTER` (a message could not be delivered),
    `BEHIND` (the missed movements are no longer retained) or `OTHER_EPOCH` (the store's cursor belongs to another epoch of
    the feed).
    """
    rows: list[RowBody]
    """The stock rows in this part, ordered by item ID."""
    storeId: str
    """The ID of the store whose balances are being sent."""
    tradingState: NotRequired[TradingState | None]
    """`PAUSED` or `CLOSED` if the store takes no new carts or orders. Absent if it is open."""


@final
class ResetMessage(TypedDict):
    """The `stock.reset` webhook message."""

    data: ResetBody
    timestamp: str
    """When the message was built, in RFC 3339."""
    type: Literal["stock.reset"]


@final
class StateBody(TypedDict):
    """A row, with the position and lag of the view that it was read from."""

    available: int
    """Units on hand minus units reserved. May be negative."""
    backorderLimit: int
    """Units that may be sold beyond the stock on hand."""
    blocked: int
    """The part of `reserved` that is blocked."""
    committed: int
    """The part of `reserved` that paid orders have yet to fulfil."""
    cursor: str
    """The feed cursor for `seq`, which includes the epoch."""
    incoming: int
    """Units in transit to the row, from other stores and from suppliers."""
    itemId: str
    """The ID of the item whose stock this row tracks."""
    lagMs: int
    """How far the view is behind the cluster, in milliseconds."""
    lastSeq: int
    """The sequence number of the row's last movement. Of two copies of a row, the one with the higher number is newer."""
    lowStockAt: NotRequired[int | None]
    """The sellable quantity at or below which the row is low on stock. Absent if the row has no such level."""
    onHand: int
    """Units physically in the store, according to the recorded movements. Negative when goods are owed."""
    oversold: bool
    """Whether reservations and sales exceed the stock, the backorder limit and `preordered` together."""
    preordered: NotRequired[int | None]
    """The promised units that rest on dated deliveries. Absent if there are none."""
    reserved: int
    """Units reserved by holds."""
    retired: bool
    """Whether the row is retired and accepts no new holds."""
    safetyStock: int
    """Units kept back as a buffer, which holds may not reserve."""
    saleStopped: NotRequired[bool]
    """Whether the item's sale is stopped. Absent if not."""
    sellable: int
    """Units that a new hold could reserve. Always 0 for a retired row, and while the item's sale is stopped."""
    seq: int
    """The sequence number of the last feed record applied to the view."""
    signalBasis: NotRequired[str | None]
    """`SHELF` if signals and the low-stock list leave out the backorder limit. Absent otherwise."""
    storeId: str
    """The ID of the store that holds this stock."""
    tradingState: NotRequired[TradingState | None]
    """`PAUSED` or `CLOSED` if the store takes no new carts or orders. Absent if it is open."""
    version: int
    """The row's version number, which increases whenever the row changes."""


@final
class StatePage(TypedDict):
    """A consistent page of one store's rows."""

    cursor: str
    """The feed cursor for `seq`, which includes the epoch."""
    lagMs: int
    """How far the view is behind the cluster, in milliseconds."""
    next: str | None
    """Pass this as `after` to get the next page. Null on the last page."""
    rows: list[RowBody]
    """The rows, ordered by item ID."""
    seq: int
    """The sequence number of the last feed record applied to the view."""
    storeId: str
    """The ID of the store whose rows are listed."""
    tradingState: NotRequired[TradingState | None]
    """`PAUSED` or `CLOSED` if the store takes no new carts or orders. Absent if it is open."""


@final
class StoreAvailability(TypedDict):
    """The availability of an item in one store."""

    incoming: NotRequired[list[DatedQuantity]]
    """The quantities in transit to the store, earliest first and the undated one last. Absent if there are none."""
    onHand: int
    """The quantity that is physically present according to the books."""
    sellable: int
    """The quantity that a new hold could reserve. It is negative if the row is overcommitted."""
    silent: NotRequired[bool]
    """Whether the store's events are overdue, so that it may have less. Absent if not."""
    storeId: StoreId
    """The store."""
    tradingState: NotRequired[TradingState | None]
    """`PAUSED` or `CLOSED` if the store takes no new orders, so that nothing is sellable there. Absent if it is open."""


@final
class StoreEvent(TypedDict):
    """An event reported by a store."""

    asOfSeq: NotRequired[int | None]
    blockId: NotRequired[HoldId | None]
    """The block that has the units of a `WASTE`."""
    bookEntry: NotRequired[bool | None]
    """Whether a `COUNT` only restates the books."""
    code: NotRequired[Code | None]
    """A barcode from the catalog, in place of `itemId`. `qty` and `counted` are then multiplied by the code's quantity."""
    cost: NotRequired[ItemCost | None]
    """The invoice cost of a `RECEIPT`. Its `per` counts pieces or whole units, even if `code` stands for a case."""
    counted: NotRequired[int | None]
    delta: NotRequired[int | None]
    """The units that an `ADJUSTMENT` adds, or removes if it is negative. It must not be 0."""
    eventId: EventId
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    itemId: NotRequired[ItemId | None]
    """The item. Every type but `FULFILLMENT` and `VOID` needs it or `code`."""
    lastSeenSeq: NotRequired[int | None]
    """
    In place of `asOfSeq`: how far the sender of a `COUNT` had read the ledger. The count also includes goods that moved after that
    record and before `occurredAt`, but not confirms and `IMMEDIATE` payments.
    """
    lines: NotRequired[list[EventLine] | None]
    """The units that left in a `FULFILLMENT`."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. A GS1 label in `code` supplies the lot and the date, except to a `COUNT`."""
    lots: NotRequired[list[LotUnits] | None]
    """The units of a `RECEIPT` or a `COUNT` by lot. Such a count is a date check."""
    occurredAt: str
    orderId: NotRequired[OrderId | None]
    """The order of a `FULFILLMENT` or a `SUBSTITUTION`, or the order that the units of a `RETURN` left with."""
    orderReference: NotRequired[Reference | None]
    """
    The reference or id of the order whose goods a `SALE` rings up. For a `RETURN` that staff have
    taken, it stands in place of `orderId`. The units are booked once, even if others report them too.
    """
    qty: NotRequired[Quantity | None]
    qtyCounts: NotRequired[QtyCounts | None]
    """Whether the quantities of barcodes count `LABELS`, or `UNITS` of the item such as grams."""
    reason: NotRequired[Reason | None]
    reference: NotRequired[Reference | None]
    replacesItemId: NotRequired[ItemId | None]
    """The ordered item that a `SUBSTITUTION` replaces. If it is the packed item, `qty` is the real weight of its line."""
    replacesQty: NotRequired[Quantity | None]
    """The open units that a `SUBSTITUTION` replaces."""
    reporter: NotRequired[Reporter | None]
    """Who reports the event. Goods that several reporters tell of are booked once."""
    runId: NotRequired[RunId | None]
    """The import that a `COUNT` or a `RECEIPT` belongs to."""
    toSupplier: NotRequired[bool | None]
    """Whether the units of a `WASTE` went back to their supplier, which is no loss."""
    transferId: NotRequired[TransferId | None]
    """The transfer or expected delivery that a `RECEIPT` settles."""
    type: Literal[
        "SALE", "RECEIPT", "RETURN", "COUNT", "FULFILLMENT", "WASTE", "VOID", "SUBSTITUTION", "ADJUSTMENT"
    ]
    voidsEventId: NotRequired[EventId | None]
    """The event that a `VOID` takes back. It need not have arrived yet."""
    sentAt: NotRequired[str]
    """For a store's agent only: the till's clock when it sends the event, in RFC 3339. The agent corrects `occurredAt` by it."""


@final
class TillComparison(TypedDict):
    """A comparison of a till's stock with the store's balances."""

    differingRows: int
    """The number of those that differ, or of which only one side has stock."""
    largest: NotRequired[list[TillDifference]]
    """The largest differences, largest first. The cluster keeps ten."""
    rows: int
    """The number of items that either side knows."""


@final
class Wanted(TypedDict):
    """A request to create a subscription or rotate its secret."""

    description: NotRequired[Description | None]
    """An optional free-text note, returned when subscriptions are listed."""
    orderEvents: NotRequired[bool]
    """Whether order events are delivered instead of movements. The store `*` then means all stores. It excludes `signals`. Defaults to `false`."""
    secret: NotRequired[Secret | None]
    """The signing secret, generated if omitted. The previous secret stays valid alongside it."""
    signals: NotRequired[list[Literal["LOW_STOCK", "OUT_OF_STOCK", "BACK_IN_STOCK", "LOW_STOCK_CLEARED"]]]
    """If not empty, only movements with one of these signals are delivered. Resets are still sent. Defaults to `[]`."""
    subscriptionId: NotRequired[SubscriptionId | None]
    """
    The subscription's ID, generated if omitted. If the subscription already exists, the request rotates its secret and enables
    it, and the other fields must match the existing ones.
    """
    url: WebhookUrl
    """The URL that messages are posted to."""


@final
class AgentReport(TypedDict):
    """An agent's description of itself."""

    comparison: NotRequired[TillComparison | None]
    """Its last comparison of the till's stock with the balances. Absent if it has none."""
    mode: NotRequired[WriteBackMode | None]
    """Whether it writes balances to its till. Absent for an agent without write-back."""
    pauseReason: NotRequired[Reference | None]
    """Why its mode is `PAUSED`."""
    readyAfterSeconds: NotRequired[int | None]
    """How long the store must agree with its till in shadow mode before it is ready to cut over."""
    settingsHash: NotRequired[Reference | None]
    """A hash of its settings, which is equal for stores that are set up alike."""
    version: NotRequired[Reference | None]
    """The agent's release."""


DatedCost = TypedDict(
    "DatedCost",
    {
        "cost": NotRequired[ItemCost | None],
        "exactCost": NotRequired[ItemCost | None],
        "from": str,
    },
)


@final
class EventResult(TypedDict):
    """The outcome of one event that a store submitted, such as a sale or a count."""

    deadLetterId: NotRequired[str | None]
    """The ID of the dead letter that holds the event. Absent unless the event was dead-lettered or contradicts its document."""
    eventId: str | None
    """The ID that the store assigned to the event, or null if it could not be parsed."""
    problem: NotRequired[Problem | None]
    """Why the event was not applied, or how an applied event contradicts its order, transfer or block."""
    seq: NotRequired[int | None]
    """The sequence number of the last ledger record that the event wrote, or 0 if it wrote none. Absent unless it was applied."""
    status: EventStatus
    """Whether the event was applied, was a duplicate, became a dead letter or must be sent again."""
    queued: NotRequired[bool]
    """From a store's agent only. The status is then the agent's, and there is no `seq`."""
    warnings: NotRequired[list[EventWarning]]
    """From a store's agent only: what the person at the till should know. Absent if there is nothing."""


@final
class EventResults(TypedDict):
    """The response to a request that submits store events."""

    results: list[EventResult]
    """One result for each submitted event, in request order."""
    lagMs: NotRequired[int | None]
    """From a store's agent only: the age of the rows on which the warnings rest, or null if it has none yet."""
    online: NotRequired[bool]
    """From a store's agent only: whether it can reach the cluster."""


@final
class Events1(TypedDict):
    events: list[StoreEvent]


type Events = StoreEvent | list[StoreEvent] | Events1


@final
class Heartbeat(TypedDict):
    """Says that a store has delivered all of its events up to some time."""

    agent: NotRequired[AgentReport | None]
    """What the agent reports about itself and its till."""
    agentId: NotRequired[Reference | None]
    """An id of the sending process, by which the cluster notices two agents for one store."""
    backlog: NotRequired[int]
    """The number of events that the store has yet to deliver. A silent store is live again only when it is 0. Defaults to `0`."""
    checkpoint: NotRequired[Reference | None]
    """
    How far the sender has delivered its events, in its own terms. A restored cluster reports the last checkpoint in its
    history, so only later events need to be sent again.
    """
    closedNotices: NotRequired[list[DeadLetterId]]
    """The store's `unexplained_stock` and `write_back_paused` notices whose cause is over."""
    completeThrough: str
    """That time, in RFC 3339. A time in the future counts as now."""
    silentAfterSeconds: NotRequired[int | None]
    """The age of `completeThrough` at which the store becomes silent. The default is 180."""
    warning: NotRequired[Reference | None]
    """What needs an operator in the store, such as an export that has stopped."""


@final
class ItemAvailability(TypedDict):
    """The availability of one item."""

    itemId: ItemId
    """The item."""
    saleStopped: NotRequired[bool]
    """Whether the item's sale is stopped, so that nothing is sellable. Absent if not."""
    startsAt: NotRequired[str | None]
    """When the item's launch starts, in RFC 3339. Until then carts and orders are refused, whatever is `sellable`. Absent afterwards."""
    stores: list[StoreAvailability]
    """The stores that have a row for the item, in request or group order."""
    total: int
    """The sum of `sellable` over the stores where it is positive."""


type ReplayResult = EventResult | ReplayResult1
"""The result of replaying a dead letter."""


@final
class Replayed(TypedDict):
    """A dead letter that was replayed successfully and removed."""

    letterId: str
    """The ID of the dead letter that was replayed."""
    result: ReplayResult
    """The result of applying the letter's event or delivering its webhook message."""


@final
class StoreStatus(TypedDict):
    """A store's record, and what the cluster knows from its heartbeats."""

    agent: NotRequired[AgentReport | None]
    """In reads only: what its agent reported about itself and its till in the last heartbeat."""
    agents: NotRequired[list[StoreAgent]]
    """The last four processes that sent heartbeats, oldest first. Absent if there are none."""
    agreesSince: NotRequired[str | None]
    """In reads only: since when the till's stock has equalled the balances, in RFC 3339. Absent unless it does now."""
    backlog: NotRequired[int | None]
    """The number of undelivered events in its last heartbeat. Absent unless it is monitored."""
    checkpoint: NotRequired[Reference | None]
    """In `GET /stores/{storeId}` only: the last checkpoint that a heartbeat has stated."""
    cluster: NotRequired[ClusterPosition | None]
    """In `GET /stores/{storeId}` only: the state of the cluster at the time of the read."""
    completeThrough: NotRequired[str | None]
    """The time up to which all of its events have been delivered, in RFC 3339. Absent unless it is monitored."""
    duplicateAgents: bool
    """Whether the heartbeats of several agents alternate."""
    lastHeartbeatAt: NotRequired[str | None]
    """When its last heartbeat arrived, in RFC 3339. Absent unless it is monitored."""
    monitored: bool
    """Whether the store sends heartbeats. One that does not is never silent."""
    name: NotRequired[ItemName | None]
    """In reads only: the name that people know it by."""
    pausedFrom: NotRequired[str | None]
    """In reads only: the start of its current or next pause, in RFC 3339."""
    pausedUntil: NotRequired[str | None]
    """In reads only: the end of that pause, in RFC 3339."""
    readyToCutOver: NotRequired[bool]
    """
    In reads only: true if the store has agreed in shadow mode for its agent's `readyAfterSeconds`, and has no silence,
    warning, second agent or dead letter.
    """
    silences: NotRequired[list[Silence]]
    """The last ten silences that are over, oldest first. Absent if there are none."""
    silent: bool
    """Whether the store's events are overdue, so that it may have less stock than the cluster believes."""
    silentAfterSeconds: NotRequired[int | None]
    """The limit in its last heartbeat. Absent unless it is monitored."""
    silentSince: NotRequired[str | None]
    """When the store became silent, in RFC 3339. Absent while it is live."""
    storeId: StoreId
    """The store."""
    tradingState: NotRequired[TradingState | None]
    """In reads only: the state that it is in now. Absent if it has no record, in which case it is open."""
    version: NotRequired[int | None]
    """In reads only: a number that changes with its record, for `ifVersion`. Absent if it has none."""
    warning: NotRequired[Reference | None]
    """In reads only: the warning in its last heartbeat. The store may lack events even though it is live."""
    writeBackPaused: NotRequired[bool]
    """In reads only: true if an operator has paused its write-back. `agent.mode` shows whether the agent has complied."""


@final
class Availability(TypedDict):
    """The availability of items in stores, all at one sequence number."""

    items: list[ItemAvailability]
    """The items, in request order."""
    lagMs: NotRequired[int | None]
    """From the sync service only: an upper bound on how far its view is behind the cluster, in milliseconds."""
    seq: int
    """The sequence number of the last movement that the quantities include."""
    unknown: list[UnknownPair]
    """The pairs that have no row."""


@final
class CatalogItem(TypedDict):
    """An item's catalog entry."""

    attributes: NotRequired[Metadata | None]
    """Pairs such as size and colour."""
    category: NotRequired[Reference | None]
    """The group of goods that it belongs to."""
    codes: list[CatalogCode]
    """The barcodes, as they were put."""
    components: list[CatalogComponent]
    """The contents of a kit. It is empty for an item that is stocked itself."""
    cost: NotRequired[ItemCost | None]
    """The current cost of one, rounded to a minor unit. A role without costs and a store's copy do not get it."""
    costHistory: NotRequired[list[DatedCost]]
    """Up to 400 costs, oldest first, ending with the current one. Absent if the only cost has no date, and wherever `cost` is hidden."""
    exactCost: NotRequired[ItemCost | None]
    """The same without rounding, if it is stated for more than one or is a closed period's average."""
    itemId: ItemId
    """The item."""
    launch: NotRequired[Launch | None]
    """Present while the item has a launch of its own."""
    mergedInto: NotRequired[ItemId | None]
    """If the id is an alias, the item into which it was merged."""
    minShelfLifeDays: NotRequired[int]
    """How many days before their date the item's lots go off sale. Absent if it is 0."""
    name: ItemName | None
    """The name, or null if it has none."""
    onHand: NotRequired[int | None]
    """
    In a list with `withOnHand=true`: the units on hand in the caller's stores, or for a kit the whole kits that their components
    make. Untracked and merged items have none.
    """
    stopSale: NotRequired[StopSale | None]
    """Present while the item must not be sold. A kit has it only if the kit itself is stopped, and not for a component."""
    supplier: NotRequired[Reference | None]
    """Who supplies it."""
    tracked: NotRequired[bool]
    """False if the item's events move nothing, and otherwise absent."""
    uncataloged: NotRequired[bool]
    """True if the item has rows but no entry, and otherwise absent. Only a list with `uncataloged=true` has such items."""
    unit: NotRequired[Unit | None]
    """How files, tills and pages state the item's quantities, if not as whole pieces."""
    unitConversion: NotRequired[UnitConversion | None]
    """Present if the item's quantities have been converted from whole numbers."""
    version: NotRequired[int | None]
    """The value for `ifVersion`. It changes with the entry's content, in no order. A store's copy leaves it out."""


@final
class CatalogPage(TypedDict):
    """One page of catalog entries."""

    codeQty: NotRequired[Quantity | None]
    """If an item was found by `code`, the number of its units that one scan of that code stands for."""
    items: list[CatalogItem]
    """The entries, in the order in which they were first put."""
    label: NotRequired[LabelLot | None]
    """If an item was found by a `code` that is a GS1 label with a lot or a date, those, and whether the lot may be sold."""
    next: int | None
    """The value of `after` for the next page, or null on the last page."""
    rowlessDigest: NotRequired[str | None]
    """With `rowless=true`, a hash of all such entries. Poll it to notice a change, because the feed has no record of the catalog."""
    weightRequired: NotRequired[bool]
    """True, in place of `codeQty`, if the code is the label of a weighed item and does not state its weight."""
