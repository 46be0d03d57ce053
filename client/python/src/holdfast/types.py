# Generated from the OpenAPI document of holdfast-node. Do not edit: run scripts/sdk-python generate.


from typing import Any, Literal, NotRequired, TypedDict, final

type Actor = str
"""The caller that requested a change."""


@final
class AddMember(TypedDict):
    """Adds a member to the cluster."""

    http: str
    """The `host:port` for HTTP requests from clients."""
    id: int
    """The member's id, which must never have been used before."""
    peer: str
    """The `host:port` for Raft traffic from peers."""
    voter: NotRequired[bool]
    """Promote the member to voter once it has caught up. Defaults to `true`."""


@final
class ArchiveRange(TypedDict):
    """Consecutive records of the archive."""

    first: int
    """The position of the first record."""
    last: int
    """The position of the last record."""


@final
class ArchiveStatus(TypedDict):
    """One member's copy of the archive."""

    covered: int
    """The position up to which records are on disk only. Later ones are also still in memory."""
    gap: ArchiveRange | None
    """The records that this member lacks and is fetching from the others, or null."""
    indexSizeBytes: int
    """The size of the index on disk, in bytes."""
    indexed: int
    """The position up to which this member can look up ids."""
    last: int
    """The position of the newest record, or 0 if nothing has been archived."""
    lost: ArchiveRange | None
    """The records that no member has, or null. Look-ups fail until they are restored or their loss is accepted."""
    sizeBytes: int
    """The size of the records on disk, in bytes."""
    start: int
    """The position of the oldest retained record."""


type AttributeChanges = dict[str, str | None]
"""The attributes that a [`CatalogPatch`] changes. In JSON it is one object, in which a removed key is null."""


@final
class AuditProgress(TypedDict):
    """The progress of an audit."""

    done: int
    """The number of archive and ledger records read so far."""
    phase: str
    """`QUEUED` behind another audit of this node, then reading the `ARCHIVE`, replaying the `LEDGER` and checking the `STATE`."""
    total: int
    """The number of records to read. It changes with concurrent writes and trims."""


@final
class BatchOutcome(TypedDict):
    """The outcome of one command in a batch."""

    body: Any
    """The body that the command would have returned on its own: a row, hold, transfer, order or problem."""
    replayed: bool
    """Whether the command was a retry whose earlier outcome was replayed."""
    seq: int
    """The sequence number of the command's last movement, or 0 if it caused none."""
    status: int
    """The HTTP status that the command would have returned on its own."""


@final
class BatchResult(TypedDict):
    """The response to a batch. Clients decode each body as arbitrary JSON, and the server encodes it from a [`ResponseBody`]."""

    outcomes: list[BatchOutcome]
    """One outcome for each command, in order."""


@final
class ChainTimeZone(TypedDict):
    """The time zone in which the chain's days begin and end."""

    timeZone: str | None
    """Its IANA name, or null until it is set."""


@final
class CheckedNode(TypedDict):
    """A node that has run its health checks."""

    epoch: str
    """The epoch of its cluster. Empty if it has none yet."""
    id: int
    """The node's id."""


type Code = str
"""A barcode or other code. A GTIN is also found inside a GS1 element string or Digital Link."""


type Consistency = Literal["linearizable", "local"]


@final
class CountListReason(TypedDict):
    """One reason to count a row. Quantities are as the item is stocked."""

    at: NotRequired[str | None]
    """The time of the event that the reason refers to."""
    code: str
    """The kind of evidence, such as `UNUSUAL_RECEIPT` or `SALES_STOPPED`. Later releases can add codes."""
    qty: NotRequired[int | None]
    """The quantity that is in doubt."""
    usualQty: NotRequired[int | None]
    """The quantity that was to be expected."""


@final
class CountListResults(TypedDict):
    """The outcome of the recent counts whose `reason` is `count list`."""

    counts: int
    """The number of such counts."""
    days: int
    """The length of the period, which ends now."""
    errorsFound: int
    """Those of them that changed the balance."""


type CounterId = str
"""The caller's id for a device or a person that counts. Unique within the stocktake. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


type CounterStatus = Literal["COUNTING", "FINISHED", "SUBMITTED"]
"""
How far a counter is.

- `COUNTING`: It may have tallies that it has not sent.
- `FINISHED`: It has sent all of its tallies.
- `SUBMITTED`: It has finished, and asks a supervisor to post the stocktake.
"""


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


@final
class DeadLetterCounts(TypedDict):
    """The numbers of dead letters in all stores."""

    failures: int
    """The events that were not booked, and the webhook messages that were not delivered."""
    notices: int
    """The notices."""
    receiptNotices: int
    """The notices that only ask for a count, because a delivery may have been booked twice or lost. `notices` includes them."""


type DeadLetterId = str
"""A dead letter."""


@final
class DeadLetterRef(TypedDict):
    """The dead letter that was stored, requeued or deleted."""

    deadLetterId: DeadLetterId
    """The dead letter's id."""


type Description = str
"""A human-readable description."""


@final
class Digest(TypedDict):
    """A digest of the replicated state. Members at the same applied index have equal digests."""

    config: str
    """The digest of the clock and the settings."""
    holds: str
    """The digest of the holds."""
    keys: str
    """The digest of the idempotency keys and the deduplicated store events."""
    orders: str
    """The digest of the orders."""
    registry: str
    """The digest of the subscriptions and dead letters."""
    stock: str
    """The digest of the stock rows."""
    total: str
    """The digest of all parts together."""
    transfers: str
    """The digest of the transfers."""


type EditId = str
"""The caller's id for an edit. Unique within the order. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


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


@final
class Extend(TypedDict):
    """Extends a hold's deadline."""

    ttlSeconds: int
    """The new deadline, in seconds from now. It has no effect if the current deadline is later."""


@final
class ExtendOrder(TypedDict):
    """Extends an unpaid order's deadline."""

    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    ttlSeconds: int
    """The new deadline, in seconds from now. It has no effect if the current deadline is later."""


@final
class FeedTicket(TypedDict):
    """A feed ticket."""

    expiresInMs: int
    """Milliseconds until the ticket expires."""
    ticket: str
    """The value for a feed's `ticket` parameter. It needs no URL encoding."""


type FulfillmentId = str
"""The caller's id for a shipment or a pick-up. Unique within the order. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


type GroupId = str
"""An ordered group of stores. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class GroupRef(TypedDict):
    """The group that was deleted."""

    groupId: GroupId
    """The group's id."""


type HealthLevel = Literal["OK", "WARNING", "FAILURE"]
"""
How serious a finding is.

- `OK`: Nothing was found.
- `WARNING`: The cluster works, and something needs attention.
- `FAILURE`: A part of the cluster does not work, or data is being lost or is exposed.
"""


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
class ItemOrder(TypedDict):
    """Units of an item that a buyer is waiting for or has got."""

    holdId: str
    """The hold of the units."""
    itemId: str
    """The item as the order names it. For a kit, it is one of the components."""
    orderId: NotRequired[str | None]
    """The order. Absent for a hold that was confirmed without one."""
    owner: NotRequired[str | None]
    """The owner of the hold."""
    qty: int
    """The units that are open, or that have left."""
    reference: NotRequired[str | None]
    """The order's reference."""
    returned: NotRequired[int | None]
    """The part of the units that have left which has come back. Absent if none has."""
    shippedAt: NotRequired[str | None]
    """When units last left, in RFC 3339. Absent for open ones."""
    status: NotRequired[str | None]
    """The order's status now. Absent if the order is no longer retained."""
    storeId: str
    """The store that supplies the units."""


@final
class ItemOrderPage(TypedDict):
    """One page of an item's orders."""

    ledgerStartsAt: NotRequired[str | None]
    """For shipped orders, the time of the oldest ledger record, if older ones are trimmed. Earlier orders are then missing."""
    next: int | None
    """The value of `after` for the next page, or null on the last page."""
    orders: list[ItemOrder]
    """The orders. A page can be short or empty, and still have a `next`."""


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
class KeyRotation(TypedDict):
    """Gives an API key a new secret."""

    overlapSeconds: NotRequired[int | None]
    """How long the old secrets stay valid, unless they expire sooner. Defaults to a day, and 0 ends them at once."""
    secretHash: NotRequired[str | None]
    """
    The hex-encoded SHA-256 of a secret that the client generated. If absent, the node generates a secret and returns it
    once. A request with an idempotency key needs it.
    """


@final
class LatePosting(TypedDict):
    """Books the held items of a posted stocktake."""

    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the stocktake's `version`."""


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
class LaunchStatus(TypedDict):
    """An item's launch, and what owners have of it."""

    itemId: ItemId
    """The item, or the one that it was merged into."""
    launch: NotRequired[Launch | None]
    """The terms. Absent if the item has no launch."""
    ownerQty: NotRequired[int | None]
    """The counted units of the `owner` that the request names."""
    owners: int
    """The number of owners that have counted units."""
    remaining: NotRequired[int | None]
    """The units that this owner may still add. Absent if there is no limit."""
    started: bool
    """False while `startsAt` is in the future."""


@final
class LedgerStart(TypedDict):
    """The start of the retained ledger."""

    oldestSeq: int
    """The oldest retained sequence number."""


type LineResult = Literal["BOOKED", "SUPERSEDED", "FAILED"]
"""
What posting did with an item.

- `BOOKED`: Its count is in the ledger.
- `SUPERSEDED`: Its row has a later count, which stands.
- `FAILED`: The ledger no longer reaches back to its count, or it has become a kit. Count it again.
"""


@final
class ListedSecret(TypedDict):
    """The lifetime of one of an API key's secrets."""

    createdAt: str
    """When the key got the secret, in RFC 3339."""
    expired: bool
    """Whether the secret no longer authenticates."""
    expiresAt: str | None
    """When the secret stops authenticating, in RFC 3339. Null for the newest."""
    lastUsedAt: NotRequired[str | None]
    """When the responding node last accepted the secret, in RFC 3339. Only the list of keys has it."""
    number: int
    """1 for the key's first secret, and one more for each rotation."""


@final
class Live(TypedDict):
    """The liveness response."""

    live: bool
    """Always true: a process that can respond is alive."""


type LotCode = str
"""A maker's code for a lot. Letters match in either case. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class LotTask(TypedDict):
    """A block that the leader has created for a lot. Staff write off what they find of the lot, and release the rest."""

    cause: str
    """`RECALLED` or `EXPIRED`."""
    expiresOn: str | None
    """The lot's date, or null if that is unknown."""
    holdId: HoldId
    """The block."""
    itemId: ItemId
    """The item."""
    lot: LotCode | None
    """The lot's code, or null if only its date is known."""
    qty: int
    """The units that are still blocked."""
    reason: NotRequired[str | None]
    """The reason of the recall."""


@final
class LotUnits(TypedDict):
    """Units of one lot. It has a `lot`, an `expiresOn`, or both."""

    expiresOn: NotRequired[str | None]
    """The last day on which the lot may be sold."""
    lot: NotRequired[LotCode | None]
    """The lot's code."""
    qty: int
    """The number of units, as the item is stocked. In a count, 0 says that the lot is gone."""


@final
class MadeApiKey(TypedDict):
    """The response to creating an API key."""

    name: Actor
    """The name of the key that the request concerned."""
    secret: NotRequired[str | None]
    """The secret, if the node generated it. It is never returned again."""


@final
class MemberState(TypedDict):
    """A cluster member, as seen by the responding node."""

    http: str
    """The `host:port` for HTTP requests from clients."""
    id: int
    """The member's id."""
    matchedIndex: int | None
    """The last log index known to be durable on the member. Only the leader reports it."""
    peer: str
    """The `host:port` for Raft traffic from peers."""
    voter: bool
    """Whether the member counts towards the quorum."""


@final
class MemberVersion(TypedDict):
    """The model versions that a member supports."""

    error: str | None
    """Why it did not respond, or null if it did."""
    highest: int | None
    """The highest version that it supports, or null if it did not respond."""
    id: int
    """The member's id."""
    supportsTarget: bool
    """Whether it is known to support the target."""


type MergeBalances = Literal["ADD", "KEEP"]
"""What a store with rows of both items has after a merge: their sum, or the target's balance."""


type Metadata = dict[str, str]
"""The caller's own labels: up to 16 keys of 64 bytes, with values of up to 256 bytes, without control characters."""


@final
class Money(TypedDict):
    """A value at cost."""

    amountMinor: int
    """The amount in minor units, such as cents. It can be negative."""
    currency: Currency
    """The ISO 4217 code of the currency."""


type NoticeDetails = dict[str, str]
"""The texts of a notice, by name."""


@final
class OpenUnits(TypedDict):
    """The open units of one item."""

    itemId: ItemId
    """The item."""
    qty: int
    """The units."""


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


type Owner = str
"""The owner of a hold, as named by the caller. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class Payment(TypedDict):
    """A payment of an order."""

    amountMinor: NotRequired[int | None]
    """The amount in the currency's minor units."""
    captured: NotRequired[bool | None]
    """False while it is only authorized. If it is `REFUND_DUE`, void it instead of refunding it. Otherwise absent."""
    cause: NotRequired[str | None]
    """
    Why the payment became `REFUND_DUE`: `INSUFFICIENT_STOCK`, `SALE_STOPPED`, `LINES_CHANGED`, `ORDER_EXPIRED`, `ORDER_CANCELLED`,
    `ALREADY_PAID`, or that of a launch, such as `NOT_STARTED` or `OWNER_LIMIT`. Later releases can add causes. Absent on records
    from before release 0.6.
    """
    chargedBack: NotRequired[bool]
    """Whether the buyer's bank has taken it back. Absent if not."""
    currency: NotRequired[str | None]
    """The ISO 4217 code of the payment's currency, such as `EUR`."""
    idempotencyKey: NotRequired[str | None]
    """The key by which the payment provider must deduplicate the refund of this payment. Absent if that is the `paymentId`."""
    partial: NotRequired[bool]
    """Whether it is a deposit or a gift card that covers only part of the price. Absent if not."""
    paymentId: str
    """The payment provider's id for the payment."""
    status: str
    """`FAILED`, `AUTHORIZED`, `ACCEPTED`, `REFUND_DUE`, `REFUNDED` or `REVOKED`."""


type PaymentId = str
"""The payment provider's id for a payment. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class PeriodClose(TypedDict):
    """Closes the days since the last close, for the whole chain."""

    acceptDataLoss: NotRequired[bool]
    """Whether to close although the ledger is trimmed into the period. The trimmed movements then count as `earlierPeriods`."""
    through: str
    """The last day, such as `2026-12-31`. It must have ended in the chain's time zone."""


@final
class PeriodReopening(TypedDict):
    """Reopens the last period."""

    through: str
    """Its last day, such as `2026-12-31`."""


type PeriodStatus = Literal["CLOSING", "CLOSED", "REOPENING"]
"""
How far a period is closed.

- `CLOSING`: The leader is computing its totals.
- `CLOSED`: Its report never changes.
- `REOPENING`: It is about to leave the list.
"""


@final
class PeriodValue(TypedDict):
    """
    A period in minor units of one currency. Each movement has the cost of its time, and each balance that of its date. A receipt
    has its invoice cost, if it states one. opening + earlierPeriods + received − priceVariance + returned + transferredIn −
    transferredOut − sold − lost + found − toSupplier + corrected + revaluation = closing. For the whole chain, inTransitOpening +
    inTransitEarlierPeriods + transferredOut − transferredIn − lostInTransit + inTransitRevaluation = inTransitClosing.
    """

    closing: int
    """The stock on hand after the last day."""
    corrected: int
    """Changes of the books alone: opening stock, imports, merges and other adjustments. It can be negative."""
    currency: Currency
    """The ISO 4217 code of the currency."""
    earlierPeriods: int
    """The value of the entries that were dated into closed periods after their close."""
    found: int
    """Stock that counts found beyond the records."""
    inTransitClosing: int
    """The goods on their way to the store after the last day."""
    inTransitEarlierPeriods: int
    """The same for the goods in transit."""
    inTransitOpening: int
    """The goods on their way to the store before the first day."""
    inTransitRevaluation: int
    """The change in the value of those goods that comes from changed costs."""
    lost: int
    """Waste, write-offs, negative adjustments and units missing at counts."""
    lostInTransit: int
    """Goods that were sent to the store and never arrived. They are a loss, but were never part of its balance."""
    negativeClosing: int
    """The part of `closing` that comes from negative balances."""
    opening: int
    """The stock on hand before the first day."""
    openingStock: int
    """The part of `corrected` with which new rows began."""
    priceVariance: int
    """How much more the invoices have charged than the items' costs."""
    received: int
    """Deliveries from suppliers."""
    returned: int
    """Returns from customers."""
    revaluation: int
    """The change in the value of the stock on hand that comes from changed costs."""
    sold: int
    """Sales and hand-overs."""
    toSupplier: int
    """Returns to suppliers."""
    transferCancelled: int
    """The part of `transferredIn` that came back from the store's own cancelled transfers."""
    transferredIn: int
    """Arrivals from other stores, and cancelled transfers."""
    transferredOut: int
    """Shipments to other stores."""


type Place = str
"""Where in the store the units were found. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


type QtyCounts = Literal["LABELS", "UNITS"]
"""
What the quantity beside a code counts.

- `LABELS`: Packs with this code. Each has the weight on its label, or the code's quantity in the catalog.
- `UNITS`: Whole units of the item, such as grams. The code only names the item.
"""


type Quantity = int
"""A quantity, in the item's own smallest unit."""


@final
class RaiseModelVersion(TypedDict):
    """Raises the cluster's model version, which selects the rules that the state machine applies."""

    to: NotRequired[int | None]
    """The new version. Defaults to the highest that the leader supports."""


@final
class Ready(TypedDict):
    """The readiness response."""

    checks: NotRequired[dict[str, Any] | None]
    """The result of each check by name. Present only with `verbose`."""
    ready: bool
    """Whether all checks pass."""
    reason: NotRequired[str | None]
    """Why the cluster rejects a service's own API key. Present only while it does."""


@final
class ReadyStore(TypedDict):
    """A store that has picked all of its open units of an order."""

    readyAt: str
    """Since when, in RFC 3339."""
    storeId: str
    """The store."""


type Reason = str
"""A human-readable reason for a change."""


@final
class Redemption(TypedDict):
    """Redeems an enrolment. A retry with the same secret succeeds."""

    code: str
    """The enrolment's code."""
    secret: str
    """The device's API key from now on: `hfk_` and 64 hexadecimal digits, which the device draws at random and stores first."""


type Redirect = Literal["0", "1"]


type Reference = str
"""A reference to the business document behind a change."""


@final
class Refund(TypedDict):
    """The money that is owed for cancelled units, for an edit or on request. The payment itself stays `ACCEPTED`."""

    amountMinor: NotRequired[int | None]
    """
    The amount in minor units. Without it, the recipient of the refund prices the lines. If there are no lines
    either, it refunds the rest of the payment.
    """
    captured: NotRequired[bool | None]
    """
    False while its payment is only authorized. Do not send it then: capture that much less, or void the authorization.
    Otherwise absent.
    """
    currency: NotRequired[str | None]
    """The currency of `amountMinor` or `maxAmountMinor`."""
    idempotencyKey: NotRequired[str | None]
    """The key by which the payment provider must deduplicate the refund. Absent if that is the `refundId`."""
    lines: list[OrderUnits]
    """The cancelled units."""
    maxAmountMinor: NotRequired[int | None]
    """For a refund without an amount, the most that all such refunds of its payment may add up to, in minor units."""
    paymentId: str
    """The payment from which the money is refunded."""
    refundId: str
    """The refund's id, which is unique within its order."""
    replaced: NotRequired[bool]
    """True if it is withdrawn because another refund has taken its place. Otherwise absent."""
    replacedBy: NotRequired[str | None]
    """The `refundId` of that refund, if this one was released with another amount. Absent if `hasOtherStores` is true."""
    seq: int
    """The sequence number of the order event that recorded the cancellation."""
    status: str
    """`REFUND_DUE` or `REFUNDED`, and in `withdrawnRefunds`, `WITHDRAWN`."""


type RefundId = str
"""The id of a refund for cancelled units. It is the refund's idempotency key. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class RefundOrder(TypedDict):
    """Records that a refund has been paid, or has failed. Exactly one of `paymentId` and `refundId` is required."""

    amountMinor: NotRequired[int | None]
    """What was paid for a refund without an amount, in minor units. It requires `refundId` and `currency`, and may follow later."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    failed: NotRequired[bool]
    """Whether the refund has failed at the payment provider. It is then due again, under a new key."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: NotRequired[PaymentId | None]
    """A payment that is `REFUND_DUE` as a whole."""
    refundId: NotRequired[RefundId | None]
    """One of the order's `refunds` or `withdrawnRefunds`."""
    refundKey: NotRequired[RefundId | None]
    """
    The idempotency key under which the refund was sent. Without it, a failure is that of the refund's first key, and a
    payout that of its current one.
    """


@final
class RefundRelease(TypedDict):
    """Makes a held or dismissed refund due. Exactly one of `refundId` and `paymentId` is required."""

    amountMinor: NotRequired[int | None]
    """The amount to refund in its place, in minor units. It requires `currency`."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: NotRequired[PaymentId | None]
    """A deposit that is held as a whole, and so has no `refundId`."""
    refundId: NotRequired[RefundId | None]
    """One of the order's `heldRefunds`."""


@final
class RefusedCode(TypedDict):
    """The refusal count for one error code."""

    code: ErrorCode
    """The error code that the commands were refused with."""
    count: int
    """The number of commands refused with this code."""


@final
class RefusedRow(TypedDict):
    """A row that caused refusals for insufficient stock."""

    count: int
    """The number of refusals. It may be an overestimate, but never an underestimate."""
    itemId: str
    """The item of the row that lacked stock."""
    storeId: str
    """The store of the row that lacked stock."""


@final
class Release(TypedDict):
    """Releases a hold's line. The store and item are in the path."""

    holdId: HoldId
    """The hold to release."""
    qty: NotRequired[Quantity | None]
    """The quantity to release. If absent, the whole hold is released."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""


@final
class ReportFigures(TypedDict):
    """The promises, counts and losses of some stores on some days. A promise is a line of a paid or committed deferred order."""

    broken: int
    """The lines of which units were cancelled or substituted for lack of goods."""
    counts: int
    """The counts of rows."""
    exactCounts: int
    """The counts that agreed with the records."""
    foundUnits: int
    """The units that counts found beyond the records."""
    kept: int
    """The lines that were fulfilled without a shortage."""
    lostUnits: int
    """
    The units that were wasted, written off, adjusted away, lost in transit or missing at a count. It adds grams to pieces, which
    `lostByUnit` keeps apart.
    """
    moved: int
    """The lines that went, in whole or in part, to another store for lack of goods. They are kept or broken there."""
    soldItems: int
    """The pieces that were sold or handed over. A line of a weighed or measured item counts as one."""
    substituted: int
    """The part of `broken` for which the buyer got another item."""


type Reporter = Literal["TILL", "STAFF", "SYSTEM"]
"""
A source of reports. Two reports of one reporter are always different goods.

- `TILL`: A point of sale, or the agent that reads it.
- `STAFF`: A person in the store.
- `SYSTEM`: The web shop, the ERP or another central system.
"""


@final
class RequestShipment(TypedDict):
    """Ships the goods of a requested transfer."""

    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: NotRequired[LotCode | None]
    """The goods' lot."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods left, in RFC 3339. With it, they are booked whatever the stock, and even if the request was cancelled."""
    qty: NotRequired[int | None]
    """The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request."""


@final
class RerouteOrder(TypedDict):
    """Moves the unpicked units of an order with a `rerouteGroupId` off oversold rows. If none may or can move, the order stays as it is."""

    holdId: NotRequired[HoldId | None]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""


@final
class Reserve(TypedDict):
    """Creates a single-line hold. The store and item are in the path."""

    acceptUntil: NotRequired[str | None]
    """If given, the hold may also take incoming units that are due by this time, in RFC 3339."""
    allowPartial: NotRequired[bool]
    """If stock is insufficient, reserve what is available instead of refusing. Defaults to `false`."""
    expires: NotRequired[bool | None]
    """With `false`, the hold has no deadline."""
    force: NotRequired[bool]
    """Whether to reserve the units even beyond what is sellable, because they are in the caller's hand. It needs the `stock` role."""
    holdId: NotRequired[HoldId | None]
    """The hold id. Generated if absent."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    owner: NotRequired[Owner | None]
    """The owner that the stock is reserved for."""
    qty: Quantity
    """The number of units to reserve."""
    ttlSeconds: NotRequired[int | None]
    """The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies."""


@final
class Retire(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""


@final
class Return(TypedDict):
    """Units of an order that came back together."""

    blockId: NotRequired[str | None]
    """The `holdId` of the block that has the units, if they came back blocked."""
    lines: list[OrderUnits]
    """The returned units, each under the store that it left from. A reversal removes its lines."""
    returnId: str
    """The caller's id for the return."""
    seq: int
    """The sequence number of the order event that recorded it."""
    toStoreId: NotRequired[str | None]
    """The store that received the units, if the request named one."""


type ReturnId = str
"""The caller's id for a return. Unique within the order. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


type Role = Literal["read", "sell", "stock", "admin"]
"""
A set of permissions. Every role includes read access, but `sell` sees no costs.

- `read`: Read stock, holds, orders, movements and costs.
- `sell`: Create and change holds and orders, and read everything but costs.
- `stock`: Manage rows and transfers, and record deliveries, completed sales and stocktakes.
- `admin`: Full access, including API keys and cluster membership.
"""


type RoleName = Literal["read", "sell", "stock", "admin", "browse", "till", "floor"]
"""
Any role, including the limited roles `browse`, `till` and `floor`.

- `read`: Read stock, holds, orders, movements and costs.
- `sell`: Create and change holds and orders, and read everything but costs.
- `stock`: Manage rows and transfers, and record deliveries, completed sales and stocktakes.
- `admin`: Full access, including API keys and cluster membership.
- `browse`: Read availability and the catalog.
- `till`: Look up stock, send heartbeats, report sales and returns, and void its own events.
- `floor`: Do a store's daily tasks, but not post a stocktake or undo another caller's movement.
"""


@final
class RowRef(TypedDict):
    """Identifies a stock row."""

    itemId: str
    """The row's item."""
    storeId: str
    """The row's store."""


@final
class RowSettings(TypedDict):
    """The parts of a row that a person sets."""

    backorderLimit: int
    """The backorder limit."""
    lowStockAt: NotRequired[int | None]
    """The low-stock level."""
    plannedBuffer: int
    """What planning has added to it."""
    retired: bool
    """Whether the row is retired."""
    safetyStock: int
    """The safety stock that was set directly."""


type RunId = str
"""An import or a posted stocktake."""


@final
class Sale(TypedDict):
    """Records a sale that has already happened."""

    eventId: NotRequired[EventId | None]
    """The id that the store assigned to this sale. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    occurredAt: NotRequired[str | None]
    """When the sale happened, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    orderReference: NotRequired[Reference | None]
    """The reference or id of the order whose goods were rung up. It need not exist yet."""
    qty: Quantity
    """The quantity sold."""
    qtyCounts: NotRequired[QtyCounts | None]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: NotRequired[Reason | None]
    """A free-text note, such as why or where the sale happened."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""


type Secret = str
"""The webhook signing secret: a prefix and the base64 of 24 to 64 bytes."""


@final
class SecretExpiry(TypedDict):
    """Ends old secrets of an API key now."""

    number: NotRequired[int | None]
    """The number of the secret to end. Defaults to all but the newest."""


@final
class ServiceProblem(TypedDict):
    """A fault that a service has found."""

    code: str
    """The code of a health check, such as `backup_failing`. A node ignores one that is not for services to report."""
    message: str
    """What is wrong, in at most 600 bytes."""


@final
class ServiceReceipt(TypedDict):
    """The result of reporting or forgetting an instance."""

    recorded: bool
    """Whether the node has a record of the instance."""


@final
class ServiceRecord(TypedDict):
    """What a node knows of one instance of a service."""

    firstSeenMs: int
    """The Unix time of its first report, in milliseconds."""
    forgotten: bool
    """Whether it was retired or replaced. It then has no findings until it reports again."""
    intervalMs: int
    """Milliseconds between its reports."""
    key: str | None
    """The name of the API key that it reported with, if any."""
    kind: str
    """`order`, `sync` or `backup`."""
    name: str
    """The instance."""
    problems: list[ServiceProblem]
    """What failed at the time of its last report."""
    replacement: bool
    """Whether it has taken the place of an instance that fell silent."""
    secretNumber: int | None
    """The number of that key's secret."""
    stopping: bool
    """Whether it was shut down on request."""
    updatedMs: int
    """The Unix time of its last report, or of when it was forgotten, in milliseconds."""


@final
class ServiceReport(TypedDict):
    """A service's sign of life. It replaces the instance's previous report."""

    intervalMs: int
    """Milliseconds until the next report."""
    kind: str
    """`order`, `sync` or `backup`."""
    name: str
    """The instance. Its name is the same after a restart."""
    problems: NotRequired[list[ServiceProblem]]
    """What fails at present. At most 8."""
    stopping: NotRequired[bool]
    """Whether the instance is shutting down on request."""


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


type SignalBasis = Literal["SELLABLE", "SHELF"]
"""The quantity that a row's signals follow."""


Silence = TypedDict(
    "Silence",
    {
        "from": str,
        "to": str,
    },
)


@final
class SnapshotEnd(TypedDict):
    """The end marker of a complete snapshot."""

    holds: NotRequired[int | None]
    """The number of holds that the snapshot contained, if it is a snapshot of open holds."""
    rows: int
    """The number of stock rows that the snapshot contained, so that a client can check that it read them all."""


@final
class SnapshotHead(TypedDict):
    """The header of a snapshot."""

    at: str
    """The time of the snapshot in RFC 3339."""
    cursor: Cursor
    """The cursor from which to follow the feed after this snapshot."""
    epoch: Epoch
    """The epoch that the snapshot belongs to."""
    seq: int
    """The sequence number of the last record that the snapshot reflects."""
    storeId: NotRequired[str | None]
    """The store that the snapshot is limited to. Absent if it covers all stores."""


@final
class SnapshotLine1(TypedDict):
    """The header, which is the first line."""

    snapshot: SnapshotHead


@final
class SnapshotLine4(TypedDict):
    """The end marker, which is the last line of a complete snapshot."""

    end: SnapshotEnd


@final
class SnapshotTaken(TypedDict):
    """The response to a request that makes a node take a Raft snapshot."""

    snapshotIndex: int
    """The last log index that the snapshot covers."""


@final
class Status(TypedDict):
    """The status of a node and its cluster."""

    appliedIndex: int
    """The index of the last Raft log entry that this node has applied."""
    appliedSeq: int
    """The sequence number of the last movement applied."""
    clusterId: str | None
    """The cluster id, or null if the node is not part of a cluster yet."""
    deadLetters: int
    """The number of dead letters."""
    digest: Digest
    """The state's digest at `appliedIndex`."""
    epoch: str
    """The current epoch, which precedes the sequence number in a feed cursor."""
    holdsDue: int
    """The number of open holds that are past their deadline but have not been expired yet."""
    holdsOpen: int
    """The number of holds that still reserve stock."""
    keys: int
    """The number of stored idempotency keys."""
    lastLogIndex: int
    """The index of the last entry in this node's Raft log."""
    leader: MemberState | None
    """The leader, or null if none is known."""
    ledgerSizeBytes: int
    """The size of the ledger in bytes."""
    logSizeBytes: int
    """The size of the Raft log in bytes."""
    members: list[MemberState]
    """All members of the cluster."""
    modelVersion: int
    """The cluster's active model version, which selects the rules that the state machine applies."""
    nodeId: int
    """This node's id."""
    ordersPlaced: int
    """The number of orders awaiting payment."""
    purgedIndex: int
    """The index up to which the log has been compacted. A member that is further behind is sent a snapshot."""
    queued: int
    """The number of commands waiting to be proposed."""
    refundsDue: int
    """The number of orders with a refund due."""
    role: str
    """`LEADER`, `FOLLOWER`, `LEARNER`, `CANDIDATE`, `WAITING` or `STOPPED`."""
    rows: int
    """The number of stock rows."""
    snapshotIndex: int
    """The last Raft log index that this node's newest snapshot covers."""
    snapshotSizeBytes: int
    """The size of the newest snapshot in bytes."""
    stopped: str | None
    """Why the node has stopped, or null while it is running."""
    subscriptions: int
    """The number of webhook subscriptions."""
    term: int
    """The current Raft term."""


type StayReason = Literal[
    "AWAITING_REROUTE", "NOT_REROUTABLE", "UNPAID", "PICKED", "SALE_STOPPED", "NO_STOCK"
]
"""
Why an open order still has units in a store that has closed.

- `AWAITING_REROUTE`: Another store can supply it, and the next reroute moves it.
- `NOT_REROUTABLE`: It was placed without permission to move, as for a collection.
- `UNPAID`: It is not paid yet, and moves once it is.
- `PICKED`: The store has picked its units.
- `SALE_STOPPED`: The sale of one of its items is stopped.
- `NO_STOCK`: No open store of its group has the goods.
"""


type StocktakeId = str
"""A stocktake."""


type StocktakeStatus = Literal["OPEN", "POSTING", "POSTED", "CANCELLED"]
"""
The progress of a stocktake.

- `OPEN`: It takes tallies.
- `POSTING`: The leader is booking its counts.
- `POSTED`: Every item has its result.
- `CANCELLED`: It ended without changing any stock.
"""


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
class StoppedLot(TypedDict):
    """A lot that must not be sold in any store."""

    by: NotRequired[Actor | None]
    """Who stopped it."""
    itemId: ItemId
    """The item."""
    lot: LotCode
    """The lot's code."""
    reason: str
    """The reason that staff see."""
    since: str
    """When the sale was stopped, in RFC 3339."""


@final
class StoppedLots(TypedDict):
    """An item's recalled lots."""

    lots: list[StoppedLot]
    """The lots, in the order in which they were stopped."""


@final
class StoppedUnits(TypedDict):
    """The units of an order's line that a stop-sale affects. A stopped kit affects only its share of a component's line."""

    itemId: str
    """The stopped item: the line's own, or a kit."""
    reserved: int
    """The part of `reserved` that cannot be handed over."""
    withBuyer: int
    """The part of `confirmed` that has not come back."""


@final
class StoreAgent(TypedDict):
    """A process that has sent heartbeats for a store."""

    agentId: Reference
    """The id in its heartbeats."""
    lastHeartbeatAt: str
    """When its last heartbeat arrived, in RFC 3339."""


type StoreId = str
"""A store of the chain. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


@final
class StoreLot(TypedDict):
    """One lot in one store."""

    blockedQty: NotRequired[int]
    """The units that are in blocks for this lot. Absent if there are none."""
    expiresOn: str | None
    """The last day on which it may be sold, or null if that is unknown."""
    itemId: ItemId
    """The item."""
    likelyQty: int
    """The units that are left if those that were sold without a lot left in the order of their expiry."""
    likelyValue: NotRequired[Money | None]
    """The cost of `likelyQty`, for the roles that see costs."""
    lot: LotCode | None
    """The lot's code, or null if only its date is known."""
    maxQty: int
    """The most units that can be left, whichever were sold."""
    maxValue: NotRequired[Money | None]
    """The cost of `maxQty`, for the roles that see costs."""
    status: NotRequired[str | None]
    """`RECALLED`, `EXPIRED`, or `SHORT_DATED` within the item's `minShelfLifeDays`. Absent while the lot may be sold."""
    storeId: StoreId
    """The store."""


@final
class StoreOrder(TypedDict):
    """An open order that has units in a store."""

    lines: list[OpenUnits]
    """Its open units in the store."""
    orderId: str
    """The order."""
    reason: NotRequired[StayReason | None]
    """Why its units are still there, if the store is closed."""
    reference: NotRequired[str | None]
    """Its reference."""
    status: str
    """Its status."""


@final
class StoreOrderPage(TypedDict):
    """One page of a store's open orders."""

    next: int | None
    """The value of `after` for the next page, or null on the last page."""
    orders: list[StoreOrder]
    """The orders, oldest first."""


@final
class StorePeriod(TypedDict):
    """One store's period in money."""

    itemsWithoutCost: int
    """The items that have stock or movements without a cost, which are missing from `values`."""
    storeId: StoreId
    """The store."""
    values: list[PeriodValue]
    """The figures, in the order of their currencies' codes."""


@final
class StoreRow(TypedDict):
    """A row in a store's copy. It has no lifetime totals, and balances of 0 and false flags are absent."""

    available: NotRequired[int]
    """The units on hand minus the units reserved."""
    backorderLimit: NotRequired[int]
    """The units that may be sold beyond the stock on hand."""
    blocked: NotRequired[int]
    """The part of `reserved` that is blocked."""
    committed: NotRequired[int]
    """The part of `reserved` that paid orders have yet to fulfil."""
    incoming: NotRequired[int]
    """The quantity in transit to the row."""
    itemId: str
    """The item that this row counts."""
    lastSeq: int
    """The sequence number of the row's last movement."""
    lowStockAt: NotRequired[int | None]
    """The sellable quantity at or below which the row is low on stock, if one is set."""
    onHand: NotRequired[int]
    """The units physically present according to the records."""
    oversold: NotRequired[bool]
    """Whether more is promised than the row can supply."""
    plannedBuffer: NotRequired[int | None]
    """The part of `safetyStock` that planning has added."""
    preordered: NotRequired[int | None]
    """The promised units that rest on dated deliveries."""
    reserved: NotRequired[int]
    """The units reserved by open holds."""
    retired: NotRequired[bool]
    """Whether the row is retired."""
    safetyStock: NotRequired[int]
    """The units that holds can never reserve."""
    sellable: NotRequired[int]
    """The units that a new hold could reserve now."""
    signalBasis: NotRequired[str | None]
    """`SHELF` if signals and the low-stock list leave out the backorder limit."""
    version: int
    """The row's version, which increases with every change."""


type Strategy = Literal["ORDERED", "DEEPEST"]
"""How a group chooses among stores that can supply equally many lines."""


@final
class Subscription(TypedDict):
    """A webhook subscription, which has movements or order events posted to a URL."""

    description: str | None
    """A human-readable description."""
    orderEvents: NotRequired[bool]
    """True if order events are sent instead of movements. Absent otherwise."""
    secrets: NotRequired[list[Secret] | None]
    """The webhook signing secrets, current one first. Present only if the request asked for them."""
    signals: NotRequired[list[str]]
    """If present, only movements with one of these signals are sent."""
    storeId: str
    """The store whose movements or order events are sent. With `orderEvents`, `*` means all stores."""
    subscriptionId: str
    """The id that identifies this subscription in request paths."""
    url: str
    """The URL that webhooks are posted to."""


type SubscriptionId = str
"""A webhook subscription."""


@final
class SubscriptionPage(TypedDict):
    """A page of subscriptions."""

    next: int | None
    """The `after` value for the next page, or null on the last page."""
    subscriptions: list[Subscription]
    """The subscriptions, in creation order."""


@final
class SubscriptionRef(TypedDict):
    """The subscription that was created or deleted."""

    subscriptionId: SubscriptionId
    """The subscription's id."""
    warning: NotRequired[str | None]
    """Why a new subscription will stay silent for now: the cluster does not know its store. Absent otherwise."""


type TallyId = str
"""The caller's id for a tally. Unique within the stocktake. Printable Unicode, normalized to NFC, of at most 128 bytes in UTF-8."""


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
class TransferLeadership(TypedDict):
    """Transfers leadership to another member."""

    to: NotRequired[int | None]
    """The new leader's id. Defaults to the most up-to-date voter that can accept writes."""


@final
class TrimLedger(TypedDict):
    """Deletes the oldest records of the ledger."""

    before: int
    """The oldest sequence number to keep."""


type Uncounted = Literal["KEEP", "ZERO"]
"""
What posting does with the rows that nobody has tallied.

- `KEEP`: Their balances stay.
- `ZERO`: They are counted as empty at the opening, or at the first tally if that is earlier. Goods that have arrived since then stay.
"""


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
class UnitTotal(TypedDict):
    """The total quantity of the items that share a unit."""

    qty: int
    """The quantity as it is stocked: 1500 for 1.5 kg with three decimals."""
    unit: NotRequired[Unit | None]
    """The unit. Absent for whole pieces."""


@final
class UnknownPair(TypedDict):
    """An item that a store has no row for."""

    itemId: ItemId
    """The item."""
    storeId: StoreId
    """The store."""


@final
class UpcomingItem(TypedDict):
    """An item that cannot be reserved yet."""

    itemId: ItemId
    """The item under a launch, or an alias or a kit of it."""
    startsAt: str
    """When its sale starts, in RFC 3339."""


@final
class VersionChange(TypedDict):
    """What one model version changes."""

    results: NotRequired[list[str]]
    """Every changed result to prepare for, as the changelog lists them. Absent if there is none."""
    summary: str
    """Its main changes."""
    version: int
    """The model version."""


@final
class Violation(TypedDict):
    """A violation of an invariant, found by an audit."""

    detail: str
    """Where and how the invariant is violated."""
    invariant: int
    """
    The number of the violated invariant: 1 row totals, 2 reserved quantities, 3 how holds end, 4 the ledger, 5 keys,
    6 orders, 0 the digest.
    """


type WebhookUrl = str
"""The URL that webhook messages are posted to."""


@final
class WhoAmI(TypedDict):
    """The caller's authenticated identity."""

    expiresInMs: NotRequired[int | None]
    """Milliseconds until the caller's token or secret expires. Absent for an API key's newest secret, which does not."""
    limitedRoles: NotRequired[list[RoleName]]
    """The roles among `browse`, `till` and `floor`. Empty if there are none."""
    name: Actor | None
    """The caller's name, or null if authentication is disabled."""
    roles: list[Role]
    """The roles among `read`, `sell`, `stock` and `admin`."""
    stores: list[StoreId] | None
    """The stores that the caller is restricted to, or null for all stores."""


@final
class WriteBackChange(TypedDict):
    """Pauses or resumes the write-back of a store's agent."""

    paused: bool
    """Whether the agent must stop writing balances to its till. It goes on booking and comparing."""


type WriteBackMode = Literal["SHADOW", "LIVE", "PAUSED"]
"""
Whether an agent writes balances to its till.

- `SHADOW`: It only compares.
- `LIVE`: It writes.
- `PAUSED`: It would write, but an operator or one of its own guards has stopped it.
"""


@final
class Adjust(TypedDict):
    """Adjusts a row's available stock."""

    delta: int
    """The number of units to add, or to remove if negative. It must not be 0."""
    expectedVersion: NotRequired[int | None]
    """If given, the request is refused unless the row is at this version."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    lot: NotRequired[LotCode | None]
    """The goods' lot."""
    occurredAt: NotRequired[str | None]
    """When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero."""
    reason: Reason
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""
    toSupplier: NotRequired[bool]
    """
    Whether the units went back to their supplier, which is no loss. `delta` must be negative. The reason is recorded after
    `supplier return: `, up to its usual length.
    """


@final
class AgreedRow(TypedDict):
    """A row that has agreed with a run."""

    countedSince: bool
    """Whether the row has a later count, so that the entry cannot be withdrawn."""
    itemId: ItemId
    """The item."""
    onHand: int
    """The units on hand now."""


@final
class AgreedRowPage(TypedDict):
    """One page of the rows that have agreed with a run. It can be short or empty and still have a `next`."""

    next: int | None
    """The `after` of the next page, or null on the last."""
    rows: list[AgreedRow]
    """The rows."""


@final
class Agreement(TypedDict):
    """The book entries of one run, in one store, that have agreed with the records."""

    occurredAt: str
    """When the run's quantities were true."""
    recordedAt: str
    """When the first of the entries was committed."""
    rows: int
    """The entries that stand and have no movement."""
    runId: RunId
    """The run."""
    storeId: StoreId
    """The store."""
    withdrawnRows: int
    """The entries that have been withdrawn."""


@final
class AgreementList(TypedDict):
    """The agreements that were asked for."""

    agreements: list[Agreement]
    """Each store's oldest comes first."""


@final
class AgreementResult(TypedDict):
    """The result of recording or withdrawing agreeing book entries."""

    skippedItemIds: list[ItemId]
    """
    The items that were left as they are. An entry that was not recorded must be sent as a count. One that was not withdrawn
    has a later count.
    """


@final
class AgreementWithdrawal(TypedDict):
    """The rows whose agreeing book entries are withdrawn."""

    itemIds: list[ItemId]
    """At most 5,000 items."""
    storeId: StoreId
    """The store."""


@final
class ApiKey(TypedDict):
    """An API key's name and permissions, without its secret."""

    at: str
    """The creation time in RFC 3339."""
    lastUsedAt: NotRequired[str | None]
    """When the responding node last accepted any of the key's secrets, in RFC 3339. Absent if it has not since `usesSince`."""
    limitedRoles: NotRequired[list[RoleName]]
    """The roles among `browse`, `till` and `floor`. Empty if there are none."""
    name: Actor
    """The key's name, which is recorded as the actor of every command sent with it."""
    roles: list[Role]
    """The roles among `read`, `sell`, `stock` and `admin`."""
    secrets: NotRequired[list[ListedSecret]]
    """The key's secrets, oldest first. Absent if it has never been rotated, and so has one that does not expire."""
    stores: list[StoreId] | None
    """The stores that the key is restricted to, or null for all stores."""


@final
class ApiKeyList(TypedDict):
    """All API keys."""

    keys: list[ApiKey]
    """The keys, sorted by name."""
    usesSince: NotRequired[str | None]
    """When the responding node started to record the use of keys, in RFC 3339."""


@final
class Audit(TypedDict):
    """The result of an audit."""

    digest: Digest
    """The digest of the state that was audited."""
    holds: int
    """The number of holds checked."""
    movements: int
    """The number of ledger records that the audit replayed. It replays every record that the ledger retains."""
    orders: int
    """The number of orders checked."""
    rows: int
    """The number of rows checked."""
    seq: int
    """The sequence number at which the state was audited."""
    violations: list[Violation]
    """The violations found. Empty if the audit passed."""


@final
class AuditLine1(TypedDict):
    """How far the audit has come."""

    progress: AuditProgress


@final
class AuditLine2(TypedDict):
    """The report. No line follows it."""

    audit: Audit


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
class BatchCommandExtend(TypedDict):
    """Extends a hold's deadline."""

    holdId: HoldId
    idempotencyKey: NotRequired[str | None]
    op: Literal["extend"]
    ttlSeconds: int
    """The new deadline, in seconds from now. It has no effect if the current deadline is later."""


@final
class BatchCommandCreateSku(TypedDict):
    """Creates a stock row."""

    available: int
    """The opening quantity on hand, 0 or more."""
    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    """The item that the new row counts."""
    op: Literal["createSku"]
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""
    storeId: StoreId
    """The store in which to create the row."""


@final
class BatchCommandAdjust(TypedDict):
    """Adjusts a row's available stock."""

    delta: int
    """The number of units to add, or to remove if negative. It must not be 0."""
    expectedVersion: NotRequired[int | None]
    """If given, the request is refused unless the row is at this version."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    lot: NotRequired[LotCode | None]
    """The goods' lot."""
    occurredAt: NotRequired[str | None]
    """When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero."""
    op: Literal["adjust"]
    reason: Reason
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""
    storeId: StoreId
    toSupplier: NotRequired[bool]
    """
    Whether the units went back to their supplier, which is no loss. `delta` must be negative. The reason is recorded after
    `supplier return: `, up to its usual length.
    """


@final
class BatchCommandCount(TypedDict):
    """Records a physical stock count."""

    asOfSeq: NotRequired[int | None]
    """
    The sequence number of the last movement that the count reflects. Later movements without their own `occurredAt` are
    treated as happening after the count.
    """
    bookEntry: NotRequired[bool]
    """Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf."""
    counted: int
    """The quantity that was counted."""
    deficit: NotRequired[int]
    """How far the books are below 0, so that 40 states an on hand of -40. It needs `bookEntry`, a `counted` of 0 and no `eventId`."""
    eventId: NotRequired[EventId | None]
    """The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    lastSeenSeq: NotRequired[int | None]
    """
    In place of `asOfSeq`: how far the sender had read the ledger. The count also includes goods that moved after that record
    and before `occurredAt`, but not confirms and `IMMEDIATE` payments, whose goods may still be on the shelf.
    """
    lots: NotRequired[list[LotUnits]]
    """The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots."""
    occurredAt: NotRequired[str | None]
    """When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    op: Literal["count"]
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""
    storeId: StoreId


@final
class BatchCommandSale(TypedDict):
    """Records a sale that has already happened."""

    eventId: NotRequired[EventId | None]
    """The id that the store assigned to this sale. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    lot: NotRequired[LotCode | None]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    occurredAt: NotRequired[str | None]
    """When the sale happened, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    op: Literal["sale"]
    orderReference: NotRequired[Reference | None]
    """The reference or id of the order whose goods were rung up. It need not exist yet."""
    qty: Quantity
    """The quantity sold."""
    qtyCounts: NotRequired[QtyCounts | None]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: NotRequired[Reason | None]
    """A free-text note, such as why or where the sale happened."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""
    storeId: StoreId


@final
class BatchCommandPolicy(TypedDict):
    """Changes a row's policy. An absent member stays unchanged."""

    backorderLimit: NotRequired[int | None]
    """The number of units that may be sold before they are in stock."""
    expectedVersion: NotRequired[int | None]
    """If set, the request is refused unless the row has this version."""
    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    lowStockAt: NotRequired[int | None]
    """The sellable quantity at or below which the row is low on stock. Null removes the level."""
    op: Literal["policy"]
    plannedSafetyStock: NotRequired[int | None]
    """Sets the safety stock to this or to the last `safetyStock` that was set, whichever is larger. It is for planning jobs."""
    rankingBuffer: NotRequired[int | None]
    """
    The units, including the safety stock, that sourcing treats as doubtful when it ranks stores. It changes nothing that is
    sellable.
    """
    safetyStock: NotRequired[int | None]
    """The number of units that holds may not reserve."""
    signalBasis: NotRequired[SignalBasis | None]
    """What signals and the low-stock list follow: `SELLABLE` (the default), or `SHELF`, which leaves out the backorder limit."""
    storeId: StoreId


@final
class BatchCommandRetire(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    op: Literal["retire"]
    storeId: StoreId


@final
class BatchCommandReactivate(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    op: Literal["reactivate"]
    storeId: StoreId


@final
class BatchCommandRemove(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    op: Literal["remove"]
    storeId: StoreId


@final
class BatchCommandSetGroup(TypedDict):
    """Creates or replaces a group."""

    groupId: GroupId
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the group has this `version`, or with 0 does not exist."""
    op: Literal["setGroup"]
    storeIds: list[StoreId]
    """The stores in order of preference. A repeated store keeps its first position."""
    strategy: NotRequired[Strategy | None]
    """
    How the group chooses among stores that can supply equally many lines. If absent, a new group is `ORDERED` and an existing
    one keeps its strategy.
    """


@final
class BatchCommandDeleteGroup(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    groupId: GroupId
    idempotencyKey: NotRequired[str | None]
    op: Literal["deleteGroup"]


@final
class BatchCommandRefundOrder(TypedDict):
    """Records that a refund has been paid, or has failed. Exactly one of `paymentId` and `refundId` is required."""

    amountMinor: NotRequired[int | None]
    """What was paid for a refund without an amount, in minor units. It requires `refundId` and `currency`, and may follow later."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    failed: NotRequired[bool]
    """Whether the refund has failed at the payment provider. It is then due again, under a new key."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["refundOrder"]
    orderId: OrderId
    paymentId: NotRequired[PaymentId | None]
    """A payment that is `REFUND_DUE` as a whole."""
    refundId: NotRequired[RefundId | None]
    """One of the order's `refunds` or `withdrawnRefunds`."""
    refundKey: NotRequired[RefundId | None]
    """
    The idempotency key under which the refund was sent. Without it, a failure is that of the refund's first key, and a
    payout that of its current one.
    """


@final
class BatchCommandExtendOrder(TypedDict):
    """Extends an unpaid order's deadline."""

    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["extendOrder"]
    orderId: OrderId
    ttlSeconds: int
    """The new deadline, in seconds from now. It has no effect if the current deadline is later."""


@final
class BatchCommandCommitOrder(TypedDict):
    """Commits a deferred order without a payment, as for cash on delivery or an invoice."""

    idempotencyKey: NotRequired[str | None]
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` commits."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["commitOrder"]
    orderId: OrderId
    reacquire: NotRequired[bool | None]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


@final
class BatchCommandRerouteOrder(TypedDict):
    """Moves the unpicked units of an order with a `rerouteGroupId` off oversold rows. If none may or can move, the order stays as it is."""

    holdId: NotRequired[HoldId | None]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["rerouteOrder"]
    orderId: OrderId


@final
class BatchCommandRequestRefund(TypedDict):
    """Makes a refund due, or records one that was paid already, in any state of the order."""

    amountMinor: int
    """The amount to refund, in minor units."""
    currency: Currency
    """The currency of the amount."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["requestRefund"]
    orderId: OrderId
    paid: NotRequired[bool]
    """Whether the payment provider has paid the refund already. It is then never due."""
    paymentId: NotRequired[PaymentId | None]
    """The payment to refund. Without it, the order's payments share the amount."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    refundId: RefundId
    """The refund's id, unique within the order, which makes retries idempotent."""


@final
class BatchCommandRecordChargeback(TypedDict):
    """Records that the buyer's bank has taken a payment back. The refunds that are due from it are withdrawn."""

    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["recordChargeback"]
    orderId: OrderId
    paymentId: PaymentId
    """The payment provider's id for the payment."""


@final
class BatchCommandReverseChargeback(TypedDict):
    """Records that a dispute was won. The refunds that its chargeback withdrew become due again."""

    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["reverseChargeback"]
    orderId: OrderId
    paymentId: PaymentId
    """The payment that was charged back."""


@final
class BatchCommandReleaseRefund(TypedDict):
    """Makes a held or dismissed refund due. Exactly one of `refundId` and `paymentId` is required."""

    amountMinor: NotRequired[int | None]
    """The amount to refund in its place, in minor units. It requires `currency`."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["releaseRefund"]
    orderId: OrderId
    paymentId: NotRequired[PaymentId | None]
    """A deposit that is held as a whole, and so has no `refundId`."""
    refundId: NotRequired[RefundId | None]
    """One of the order's `heldRefunds`."""


@final
class BatchCommandDismissRefund(TypedDict):
    """Withdraws a refund that is held or due, because it is not owed. Exactly one of `refundId` and `paymentId` is required."""

    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    op: Literal["dismissRefund"]
    orderId: OrderId
    paymentId: NotRequired[PaymentId | None]
    """A payment that is held or due as a whole, and so has no `refundId`."""
    refundId: NotRequired[RefundId | None]
    """One of the order's `heldRefunds` or `refunds`."""


@final
class BatchCommandShipTransfer(TypedDict):
    """Ships the goods of a requested transfer."""

    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: NotRequired[LotCode | None]
    """The goods' lot."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods left, in RFC 3339. With it, they are booked whatever the stock, and even if the request was cancelled."""
    op: Literal["shipTransfer"]
    qty: NotRequired[int | None]
    """The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request."""
    transferId: TransferId


@final
class BatchCommandCloseTransfer(TypedDict):
    """Closes a transfer whose remaining units will not arrive."""

    idempotencyKey: NotRequired[str | None]
    ifOpenQty: NotRequired[int | None]
    """If given, the request is refused unless this many units are in transit."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: NotRequired[str | None]
    """When the units were found to be missing, in RFC 3339. It dates the loss."""
    op: Literal["closeTransfer"]
    reason: Reason
    """The reason for the shortfall."""
    transferId: TransferId


@final
class BatchCommandCancelTransfer(TypedDict):
    """Cancels a transfer."""

    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: NotRequired[str | None]
    """When the goods were back in the source store, in RFC 3339."""
    op: Literal["cancelTransfer"]
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    transferId: TransferId


@final
class BatchCommandReverse(TypedDict):
    """Says that a movement never happened."""

    idempotencyKey: NotRequired[str | None]
    op: Literal["reverse"]
    reason: Reason
    """Why the movement is reversed. A request that repeats the reason is a retry."""
    seq: int
    withdrawCount: NotRequired[bool]
    """Whether the movement may be its row's last count. The row is then as if that count had never been taken."""


@final
class BatchCommandSubscribe(TypedDict):
    """Creates a webhook subscription. If the id exists and all other fields match, the request rotates its secret."""

    description: NotRequired[Description | None]
    """A human-readable description."""
    idempotencyKey: NotRequired[str | None]
    op: Literal["subscribe"]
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
class BatchCommandUnsubscribe(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: NotRequired[str | None]
    op: Literal["unsubscribe"]
    subscriptionId: SubscriptionId


@final
class BatchCommandDeadLetter(TypedDict):
    """Stores an undeliverable message as a dead letter."""

    bodyBase64: str
    """The message as base64. It may contain arbitrary bytes."""
    deadLetterId: NotRequired[DeadLetterId | None]
    """The dead letter id. Generated if absent."""
    direction: Literal["TO_STORE", "FROM_STORE"]
    """`TO_STORE` or `FROM_STORE`."""
    idempotencyKey: NotRequired[str | None]
    op: Literal["deadLetter"]
    reason: Reason
    """Why the message could not be delivered."""
    storeId: StoreId
    """The store that the message was addressed to or came from."""


@final
class BatchCommandRequeueDeadLetter(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    deadLetterId: DeadLetterId
    idempotencyKey: NotRequired[str | None]
    op: Literal["requeueDeadLetter"]


@final
class BatchCommandRemoveDeadLetter(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    deadLetterId: DeadLetterId
    idempotencyKey: NotRequired[str | None]
    op: Literal["removeDeadLetter"]


@final
class BatchCommandDeleteCatalogItem(TypedDict):
    """Deletes an item's catalog entry."""

    correction: NotRequired[bool]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`."""
    itemId: ItemId
    op: Literal["deleteCatalogItem"]


@final
class BatchCommandStopMonitoring(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: NotRequired[str | None]
    op: Literal["stopMonitoring"]
    storeId: StoreId


@final
class BatchCommandNotice(TypedDict):
    """A notice about a store's event. It is stored as a dead letter, and closes by itself if the event settles or is voided."""

    cause: NotRequired[str | None]
    """
    The cause by which the notice is grouped and translated, such as `over_receipt`. Without it, the
    cause is the code in `reason`.
    """
    details: NotRequired[NoticeDetails]
    """Further members of the letter's body, such as `itemId` and `orderId`. Defaults to `{}`."""
    eventId: EventId
    """The event, which need not have been booked. It has at most one notice."""
    idempotencyKey: NotRequired[str | None]
    op: Literal["notice"]
    reason: Reason
    """An error code, a colon and a space, and then what to check."""
    storeId: StoreId


@final
class BookEntry(TypedDict):
    """The quantity that another system's books had of one item."""

    counted: int
    """The units on hand."""
    deficit: NotRequired[int]
    """How far the books are below 0. `counted` must then be 0."""
    itemId: ItemId
    """The item."""


@final
class Cancel(TypedDict):
    """Cancels a transfer."""

    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: NotRequired[str | None]
    """When the goods were back in the source store, in RFC 3339."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""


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
class CatalogItemRef(TypedDict):
    """The item whose catalog entry was deleted."""

    itemId: ItemId
    """The item."""


@final
class Category(TypedDict):
    """A category of the catalog."""

    items: int
    """Its number of items."""
    name: Reference
    """Its name, as its first item spells it."""


@final
class CategoryList(TypedDict):
    """The categories of the catalog."""

    categories: list[Category]
    """The categories by name. Those that differ only in case or accents count as one."""


@final
class CategoryValue(TypedDict):
    """The value of one category in one store."""

    category: Reference | None
    """The category, or null for the items that have none."""
    items: int
    """The rows whose balance is not 0."""
    itemsWithoutCost: int
    """Those of them that have no cost, and so are missing from `value`."""
    negativeItems: int
    """Those of them whose balance is negative, which lowers `value`."""
    negativeValue: NotRequired[list[Money]]
    """The part of `value` that comes from those rows. Absent if there is none."""
    onHand: list[UnitTotal]
    """The quantities by unit."""
    value: list[Money]
    """The value by currency."""


@final
class ChargebackReversal(TypedDict):
    """Records that a dispute was won. The refunds that its chargeback withdrew become due again."""

    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: PaymentId
    """The payment that was charged back."""


@final
class Close(TypedDict):
    """Closes a transfer whose remaining units will not arrive."""

    ifOpenQty: NotRequired[int | None]
    """If given, the request is refused unless this many units are in transit."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: NotRequired[str | None]
    """When the units were found to be missing, in RFC 3339. It dates the loss."""
    reason: Reason
    """The reason for the shortfall."""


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
class CommitOrder(TypedDict):
    """Commits a deferred order without a payment, as for cash on delivery or an invoice."""

    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` commits."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    reacquire: NotRequired[bool | None]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


@final
class Component(TypedDict):
    """A part of a kit."""

    itemId: ItemId
    """The item that is stocked."""
    qty: Quantity
    """Its number of units in one kit."""


@final
class Confirm(TypedDict):
    """Confirms a hold's line as sold. The store and item are in the path."""

    force: NotRequired[bool]
    """Whether the sale may take blocked units."""
    holdId: HoldId
    """The hold to confirm."""
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
    `occurredAt` or `force`, they are always sold.
    """
    occurredAt: NotRequired[str | None]
    """When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired."""
    qty: NotRequired[Quantity | None]
    """The quantity to confirm. If absent, the whole hold is confirmed."""
    reacquire: NotRequired[bool]
    """If the hold has expired, try to reserve its stock again. Defaults to `false`."""


@final
class Count(TypedDict):
    """Records a physical stock count."""

    asOfSeq: NotRequired[int | None]
    """
    The sequence number of the last movement that the count reflects. Later movements without their own `occurredAt` are
    treated as happening after the count.
    """
    bookEntry: NotRequired[bool]
    """Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf."""
    counted: int
    """The quantity that was counted."""
    deficit: NotRequired[int]
    """How far the books are below 0, so that 40 states an on hand of -40. It needs `bookEntry`, a `counted` of 0 and no `eventId`."""
    eventId: NotRequired[EventId | None]
    """The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    lastSeenSeq: NotRequired[int | None]
    """
    In place of `asOfSeq`: how far the sender had read the ledger. The count also includes goods that moved after that record
    and before `occurredAt`, but not confirms and `IMMEDIATE` payments, whose goods may still be on the shelf.
    """
    lots: NotRequired[list[LotUnits]]
    """The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots."""
    occurredAt: NotRequired[str | None]
    """When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""


@final
class CountListRow(TypedDict):
    """A row to count."""

    itemId: ItemId
    """The item."""
    lastCountedAt: NotRequired[str | None]
    """The time of the row's last count, if one is known."""
    likelyErrorQty: int
    """An estimate of the units by which the records are wrong, in either direction."""
    onHand: int
    """The units on record."""
    reasons: list[CountListReason]
    """Why the row is listed: at least one reason, with the strongest first."""
    uncountedDays: int
    """The whole days since its last count, or since its history begins."""


@final
class Counter(TypedDict):
    """A device or a person that counts in a stocktake."""

    at: str
    """When that report arrived, in RFC 3339."""
    by: NotRequired[Actor | None]
    """Who sent its latest report."""
    counterId: CounterId
    """The caller's id."""
    name: NotRequired[Reference | None]
    """The name by which colleagues know it."""
    status: CounterStatus
    """How far it is."""


@final
class CounterReport(TypedDict):
    """Says how far a device or a person is with counting."""

    counterId: CounterId
    """The caller's id. A known id replaces that counter's report."""
    name: NotRequired[Reference | None]
    """The name by which colleagues know it."""
    status: CounterStatus
    """How far it is."""


@final
class DateListRow(TypedDict):
    """A row whose dates are worth checking."""

    itemId: ItemId
    """The item."""
    lots: list[StoreLot]
    """All lots of which units may be left, by their dates."""
    onHand: int
    """The units on record."""


@final
class DeadLetter(TypedDict):
    """A message that could not be delivered."""

    at: str
    """When the dead letter was first stored, in RFC 3339."""
    bodyBase64: str
    """The message as base64."""
    cause: NotRequired[str | None]
    """A code such as `unknown_item`."""
    code: NotRequired[Code | None]
    """The barcode that it is about."""
    deadLetterId: str
    """The id that identifies this dead letter when it is read, requeued or deleted."""
    direction: str
    """`TO_STORE` or `FROM_STORE`."""
    eventId: NotRequired[EventId | None]
    """The event that the letter is about."""
    itemId: NotRequired[ItemId | None]
    """The item that it is about."""
    kind: NotRequired[str | None]
    """`FAILURE` if nothing was booked or delivered, or `NOTICE` if a person must make a decision."""
    reason: str
    """The most recent reason why delivery failed."""
    status: str
    """`DEAD` or `REQUEUED`."""
    storeId: str
    """The store that the message was addressed to or came from."""


@final
class DeadLetterPage(TypedDict):
    """A page of dead letters."""

    deadLetters: list[DeadLetter]
    """The dead letters, in creation order."""
    next: int | None
    """The value of `after` for the next page, or null on the last page."""


@final
class EnrolledDevice(TypedDict):
    """A device that has redeemed its enrolment."""

    limitedRoles: NotRequired[list[RoleName]]
    """Its role if that is `browse`, `till` or `floor`. Absent for `stock`."""
    name: Actor
    """The name of its key."""
    storeId: StoreId
    """Its store."""


@final
class Enrolment(TypedDict):
    """An enrolment that is not yet redeemed."""

    expired: bool
    """Whether that time has passed."""
    expiresAt: str
    """When its code expires, in RFC 3339."""
    name: Actor
    """The name of the device's key."""
    storeId: StoreId
    """The device's store."""


@final
class EnrolmentCode(TypedDict):
    """The response to creating an enrolment."""

    code: str
    """The code, which works once. It is never returned again."""
    expiresAt: str
    """When the code expires, in RFC 3339."""
    name: Actor
    """The name of the device's key."""
    storeId: StoreId
    """The device's store."""


@final
class EnrolmentList(TypedDict):
    """All enrolments that are not yet redeemed."""

    enrolments: list[Enrolment]
    """The enrolments, sorted by name."""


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
class ExpectedLine(TypedDict):
    """A line of the basket that was priced, whatever its store."""

    itemId: ItemId
    """The item or the kit, as it was ordered."""
    qty: Quantity
    """The number of units."""


@final
class Fulfillment(TypedDict):
    """Units of an order that left their stores together."""

    fulfillmentId: str
    """The caller's id for the fulfillment."""
    lines: list[OrderUnits]
    """The units that left. The list is empty after a reversal, or if another report has booked them."""
    seq: int
    """The sequence number of the order event that recorded it."""


@final
class Group(TypedDict):
    """An ordered list of stores."""

    groupId: GroupId
    """The id by which lines and availability reads name the group."""
    storeIds: list[StoreId]
    """The stores in order of preference."""
    strategy: NotRequired[str | None]
    """`DEEPEST` if ties between stores go to the deepest stock. Absent for `ORDERED`."""
    version: NotRequired[int | None]
    """A number that changes with the group, for `ifVersion`."""


@final
class GroupPage(TypedDict):
    """One page of groups."""

    groups: list[Group]
    """The groups, ordered by id."""
    next: GroupId | None
    """The value of `after` for the next page, or null on the last page."""


@final
class GroupStores(TypedDict):
    """Creates or replaces a group."""

    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the group has this `version`, or with 0 does not exist."""
    storeIds: list[StoreId]
    """The stores in order of preference. A repeated store keeps its first position."""
    strategy: NotRequired[Strategy | None]
    """
    How the group chooses among stores that can supply equally many lines. If absent, a new group is `ORDERED` and an existing
    one keeps its strategy.
    """


@final
class GroupedLetter(TypedDict):
    """A dead letter without its body."""

    at: str
    """When it was first stored, in RFC 3339."""
    deadLetterId: str
    """The letter's id."""
    reason: str
    """The most recent reason why it failed."""
    storeId: StoreId
    """The store that the message was addressed to or came from."""


@final
class HealthFinding(TypedDict):
    """A fault that a health check has found."""

    code: str
    """The stable code of the check, such as `no_quorum`. Later releases add codes."""
    level: HealthLevel
    """How serious the fault is."""
    message: str
    """What is wrong."""
    remedy: str
    """What to do about it."""
    subject: str
    """What has the fault, such as `cluster`, `node 2`, `link 1-2`, `store S1` or `service sync/host:8083`."""


@final
class HealthReport(TypedDict):
    """The result of the health checks."""

    deadLetters: NotRequired[DeadLetterCounts | None]
    """The open dead letters. Absent if no node with a quorum has reported them."""
    findings: list[HealthFinding]
    """The findings, failures first."""
    level: HealthLevel
    """The level of the most serious finding."""
    nodes: list[CheckedNode]
    """The nodes whose findings are included."""


@final
class HeldRefund(TypedDict):
    """A refund that is not due until a person releases it."""

    amountMinor: NotRequired[int | None]
    """The amount in minor units, if it is known."""
    cause: str
    """`GOODS_LEFT` if the buyer has the goods, or `AMOUNT_NEEDED` if the cancellation stated no amount and needs one."""
    currency: NotRequired[str | None]
    """The currency of the amount."""
    lines: list[OrderUnits]
    """The cancelled units."""
    paymentId: str
    """The payment from which the money would be refunded."""
    refundId: NotRequired[str | None]
    """The refund's id. Absent if a deposit is held as a whole."""


@final
class HoldLine(TypedDict):
    """The part of a hold that concerns one stock row. reserved + confirmed + released + expired = granted."""

    backordered: NotRequired[int | None]
    """For an order, the part of `reserved` for which there are no goods yet. Absent if there are goods for all of it."""
    confirmed: int
    """The quantity confirmed as sold."""
    expectedAt: NotRequired[str | None]
    """When the delivery that brings the last backordered unit is expected, in RFC 3339. Absent unless dated deliveries cover them."""
    expired: int
    """The quantity freed when the hold expired."""
    granted: int
    """The quantity that was actually reserved. It is less than `requested` if the hold was only partly filled."""
    itemId: str
    """The item that this line reserves."""
    picked: NotRequired[int | None]
    """For an order, the part of `reserved` that is set aside. Absent if none is."""
    released: int
    """The quantity released."""
    reported: NotRequired[dict[str, int]]
    """For an order, the units whose hand-over `TILL`, `STAFF` and `SYSTEM` have each reported. Absent if there are none."""
    requested: int
    """The quantity that the client asked to reserve."""
    reserved: int
    """The quantity still reserved."""
    returned: NotRequired[int | None]
    """For an order, the part of `confirmed` that has come back. Absent if none has."""
    stopped: NotRequired[StoppedUnits | None]
    """For an order, the units whose sale is stopped. Absent if there are none."""
    storeId: str
    """The store in which this line reserves stock."""
    writtenOff: NotRequired[int | None]
    """For a block, the quantity that was written off."""


@final
class ItemCode(TypedDict):
    """A barcode of an item."""

    code: Code
    """The code. The forms of one GTIN, such as UPC-A and EAN-13, are the same code."""
    qty: NotRequired[Quantity | None]
    """The number of units that one scan stands for, such as 12 for a case. The default is 1."""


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
class ItemMerge(TypedDict):
    """Renames an item, or merges it into another. The old id stays an alias."""

    balances: NotRequired[MergeBalances | None]
    """Whether to add the balances, or keep the target's. Required if any store has rows of both items."""
    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the merged item's entry has this `version`, or with 0 does not exist."""
    into: ItemId
    """The item that takes over its stock, open claims, incoming goods and codes. It need not exist."""


@final
class ItemMovements(TypedDict):
    """One item of an item report. It includes the items that had been merged into it by the last day."""

    category: NotRequired[Reference | None]
    """Its category."""
    closing: int
    """The stock on hand after the last day."""
    closingValue: NotRequired[Money | None]
    """`closing` at the cost of the last day's end. Absent if the item has none, or the caller's role sees no costs."""
    corrected: int
    """Changes of the books alone: opening stock, imports, merges and other adjustments. It can be negative."""
    found: int
    """Stock that counts found beyond the records."""
    itemId: ItemId
    """The item."""
    lost: int
    """Waste, write-offs, negative adjustments and units missing at counts."""
    lostInTransit: int
    """Goods that were sent to the store and never arrived. They are a loss, but were never part of its balance."""
    lostValue: NotRequired[Money | None]
    """`lost` and `lostInTransit`, each loss at the cost of its time. Absent in the same cases."""
    name: NotRequired[ItemName | None]
    """Its name in the catalog."""
    opening: int
    """The stock on hand before the first day."""
    openingStock: int
    """The part of `corrected` with which new rows began."""
    otherLostValues: NotRequired[list[Money]]
    """The losses of a time when the cost had another currency than `lostValue`. Empty if there are none."""
    received: int
    """Deliveries from suppliers."""
    returned: int
    """Returns from customers."""
    sold: int
    """Sales and hand-overs."""
    toSupplier: int
    """Returns to suppliers."""
    transferCancelled: int
    """The part of `transferredIn` that came back from the store's own cancelled transfers."""
    transferredIn: int
    """Arrivals from other stores, and cancelled transfers."""
    transferredOut: int
    """Shipments to other stores."""
    unit: NotRequired[Unit | None]
    """The unit of its quantities, if they are not whole pieces."""


ItemReport = TypedDict(
    "ItemReport",
    {
        "from": str,
        "items": list[ItemMovements],
        "next": int | None,
        "timeZone": NotRequired[str | None],
        "to": str,
    },
)


@final
class KeySecrets(TypedDict):
    """An API key's secrets after a change."""

    name: Actor
    """The key's name."""
    secret: NotRequired[str | None]
    """The new secret, if the node generated it. It is never returned again."""
    secrets: list[ListedSecret]
    """The key's secrets, oldest first. It is empty if the key has never been rotated."""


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
class LineBody(TypedDict):
    """A quantity of one item in one store."""

    itemId: ItemId
    """The item that this line refers to."""
    qty: Quantity
    """The number of units of the item."""
    storeId: StoreId
    """The store whose stock this line refers to."""


@final
class LostItem(TypedDict):
    """The losses of one item."""

    itemId: ItemId
    """The item."""
    name: NotRequired[ItemName | None]
    """Its name in the catalog."""
    otherValues: NotRequired[list[Money]]
    """The losses of a time when the cost had another currency than `value`. Empty if there are none."""
    qty: int
    """The lost quantity, as it is stocked."""
    unit: NotRequired[Unit | None]
    """The unit of its quantity, if that is not whole pieces."""
    value: NotRequired[Money | None]
    """Its value, with each loss at the cost of its time, if the item has one."""


@final
class LotPage(TypedDict):
    """Lots, by store and then by their dates."""

    lots: list[StoreLot]
    """The lots of which units may be left."""
    next: NotRequired[StoreId | None]
    """In the chain's list, the value of `after` for the next page. A page has whole stores."""
    today: str
    """The current day in the chain's time zone."""


LotStay = TypedDict(
    "LotStay",
    {
        "blockedQty": int,
        "byDate": NotRequired[bool],
        "expiresOn": str | None,
        "from": str,
        "likelyQty": int,
        "maxQty": int,
        "receivedQty": int,
        "reference": NotRequired[str | None],
        "soldQty": int,
        "storeId": StoreId,
        "transferredInQty": int,
        "transferredOutQty": int,
        "until": NotRequired[str | None],
        "writtenOffQty": int,
    },
)


@final
class LotTrace(TypedDict):
    """Where a lot came in and went."""

    itemId: ItemId
    """The item."""
    ledgerStartsAt: NotRequired[str | None]
    """The time of the oldest ledger record, if older ones are trimmed. Stays that ended before it may be missing."""
    lot: LotCode
    """The lot's code."""
    stopSale: NotRequired[StoppedLot | None]
    """Present while the lot is recalled."""
    stores: list[LotStay]
    """The stores that have had it or may have had it, ordered by id."""


@final
class MergePreviewStore(TypedDict):
    """The effect of a merge in one store."""

    afterAdd: int
    """The target's units on hand after `ADD`."""
    afterKeep: int | None
    """The target's units on hand after `KEEP`, or null if its balance is out of date, so that `KEEP` is refused."""
    intoOnHand: int | None
    """The units of the target that are on hand, or null if it has no row there."""
    onHand: int
    """The units of the merged item that are on hand."""
    storeId: StoreId
    """The store."""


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
class NewApiKey(TypedDict):
    """Creates an API key with at least one role."""

    limitedRoles: NotRequired[list[RoleName]]
    """Further roles, such as `browse`, `till` or `floor`."""
    name: Actor
    """The key's name, which is recorded as the actor of every command sent with it."""
    roles: list[Role]
    """The key's roles. Limited roles are accepted here too."""
    secretHash: NotRequired[str | None]
    """
    The hex-encoded SHA-256 of a secret that the client generated, so that the secret itself stays with the client. If absent,
    the node generates a secret and returns it once.
    """
    stores: NotRequired[list[StoreId] | None]
    """The stores that the key is restricted to. If absent, it has access to all stores."""


@final
class NewBlock(TypedDict):
    """Takes units off sale until they are released or written off. It is never refused for lack of stock."""

    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    holdId: NotRequired[HoldId | None]
    """The caller's id for the block, which makes retries idempotent. Without it, one is generated."""
    lines: list[LineBody]
    """The units to block."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. The lines must then be of one item."""
    reason: Reason
    """Why the units must not be sold, such as "damaged", "quarantined" or "recalled"."""
    reference: NotRequired[Reference | None]
    """The business document behind the block, such as a recall notice."""


@final
class NewChargeback(TypedDict):
    """Records that the buyer's bank has taken a payment back. The refunds that are due from it are withdrawn."""

    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: PaymentId
    """The payment provider's id for the payment."""


@final
class NewDeadLetter(TypedDict):
    """Stores an undeliverable message as a dead letter."""

    bodyBase64: str
    """The message as base64. It may contain arbitrary bytes."""
    deadLetterId: NotRequired[DeadLetterId | None]
    """The dead letter id. Generated if absent."""
    direction: Literal["TO_STORE", "FROM_STORE"]
    """`TO_STORE` or `FROM_STORE`."""
    reason: Reason
    """Why the message could not be delivered."""
    storeId: StoreId
    """The store that the message was addressed to or came from."""


@final
class NewEnrolment(TypedDict):
    """Creates a code with which one device gets an API key for one store."""

    name: Actor
    """The name of the device's key, which is recorded as the actor of its commands."""
    role: NotRequired[RoleName | None]
    """The device's role: `floor`, which is the default, `stock`, `till` or `browse`. A store's agent needs `stock`."""
    storeId: StoreId
    """The device's store."""


@final
class NewFeedTicket(TypedDict):
    """Requests a feed ticket."""

    stores: NotRequired[list[StoreId] | None]
    """Restricts the ticket to these of the caller's stores. If absent, the ticket has the caller's scope."""
    ttlSeconds: NotRequired[int | None]
    """How long the ticket can open streams, in seconds. Defaults to 300."""


@final
class NewFulfillment(TypedDict):
    """Records that units of a paid order have left their stores."""

    force: NotRequired[bool]
    """Whether the fulfillment may take blocked units."""
    fulfillmentId: FulfillmentId
    """The caller's id for the shipment or pick-up, which makes retries idempotent."""
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: NotRequired[int | None]
    """
    If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all. With a
    `reporter`, it may also be the units that this reporter has yet to report.
    """
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: NotRequired[list[LineBody] | None]
    """The units that left. Without it, all open units."""
    occurredAt: NotRequired[str | None]
    """When the units left, in RFC 3339. With it, the fulfillment is booked even if it takes blocked units."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""


@final
class NewLaunch(TypedDict):
    """Begins an item's launch, or replaces both of its terms and keeps its counters."""

    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the launch has this `version`, or with 0 does not exist."""
    limitPerOwner: NotRequired[Quantity | None]
    """The most units that one owner may hold and have bought, in all stores and kits. If absent, there is no limit."""
    startsAt: NotRequired[str | None]
    """Until this time, carts and orders of the item and its kits are refused. If absent, the sale has started."""


@final
class NewLotStopSale(TypedDict):
    """Recalls one lot in every store."""

    reason: Reason
    """The reason that staff see, such as the number of a recall."""


@final
class NewRefund(TypedDict):
    """Makes a refund due, or records one that was paid already, in any state of the order."""

    amountMinor: int
    """The amount to refund, in minor units."""
    currency: Currency
    """The currency of the amount."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    paid: NotRequired[bool]
    """Whether the payment provider has paid the refund already. It is then never due."""
    paymentId: NotRequired[PaymentId | None]
    """The payment to refund. Without it, the order's payments share the amount."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    refundId: RefundId
    """The refund's id, unique within the order, which makes retries idempotent."""


@final
class NewReturn(TypedDict):
    """Takes back units that have left with an order."""

    blocked: NotRequired[bool]
    """Whether the units are not sellable. They then arrive in a new block."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: list[LineBody]
    """The returned units, each under the store that it left from."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. The lines must then be of one item."""
    occurredAt: NotRequired[str | None]
    """When the units came back, in RFC 3339."""
    reason: NotRequired[Reason | None]
    """A free-text reason, which is also the reason of the block."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""
    returnId: ReturnId
    """The caller's id for the return, which makes retries idempotent."""
    toStoreId: NotRequired[StoreId | None]
    """The store that receives the units. Without it, each goes back to the store that it left from."""


@final
class NewReversal(TypedDict):
    """Says that a movement never happened."""

    reason: Reason
    """Why the movement is reversed. A request that repeats the reason is a retry."""
    withdrawCount: NotRequired[bool]
    """Whether the movement may be its row's last count. The row is then as if that count had never been taken."""


@final
class NewSku(TypedDict):
    """Creates a stock row."""

    available: int
    """The opening quantity on hand, 0 or more."""
    itemId: ItemId
    """The item that the new row counts."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""
    storeId: StoreId
    """The store in which to create the row."""


@final
class NewStocktake(TypedDict):
    """Opens a stocktake. Without `itemIds`, `prefix` or `category` it covers the whole store."""

    blind: NotRequired[bool]
    """Whether pages hide the book figures from those who count. The API still returns them."""
    category: NotRequired[Reference | None]
    """Covers only the items of this category, up to 10,000."""
    itemIds: NotRequired[list[ItemId] | None]
    """Covers only these items."""
    prefix: NotRequired[str | None]
    """Covers only the items whose id starts with this text."""
    reference: NotRequired[Reference | None]
    """A label, such as the aisle."""
    stocktakeId: NotRequired[StocktakeId | None]
    """The stocktake's id, which makes retries idempotent. Without it, the cluster generates one."""
    storeId: StoreId
    """The store that is counted."""


@final
class NewStopSale(TypedDict):
    """Stops the sale of an item and its kits in every store."""

    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the stop-sale has this `version`, or with 0 does not exist."""
    reason: Reason
    """The reason that staff see, such as the number of a recall."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. Its undo resumes the sale."""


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
class NewTally(TypedDict):
    """The units of one item that were found in one place. It names the item by `itemId` or by `code`."""

    acceptLate: NotRequired[bool]
    """Keeps the tally even if the stocktake is no longer open. All tallies of a request must agree on it."""
    code: NotRequired[Code | None]
    """A barcode of the item."""
    itemId: NotRequired[ItemId | None]
    """The item."""
    occurredAt: NotRequired[str | None]
    """When they were counted, in RFC 3339. Without it, a new tally occurs on arrival and a correction keeps its time."""
    place: NotRequired[Place | None]
    """Where they were found. The item's count occurs at its last tally in `SALES_FLOOR`, or else at its last tally."""
    qty: int
    """How many were found. With the code of a case, it is the number of cases."""
    revision: NotRequired[int]
    """Raise it with each correction. A lower revision than the stored one is ignored, so a delayed retry cannot undo a correction. Defaults to `0`."""
    tallyId: TallyId
    """The caller's id. Sending a known id again corrects that tally."""
    withdrawn: NotRequired[bool]
    """Whether the tally is taken back. That differs from a quantity of 0, which counts the place as empty."""


@final
class NewTimeZone(TypedDict):
    """Sets the chain's time zone."""

    timeZone: Reference
    """An IANA name, such as `Europe/Madrid`."""


@final
class NewTransfer(TypedDict):
    """
    Ships goods between two stores, or announces a supplier's delivery. A delivery has no `fromStoreId`, and needs an
    `expectedAt` or a `supplier`.
    """

    atOnce: NotRequired[bool]
    """Whether the goods of a transfer between stores arrive in the same step."""
    cost: NotRequired[ItemCost | None]
    """The cost at which a supplier's goods were ordered. Receipts that state none are booked at it."""
    expectedAt: NotRequired[str | None]
    """When the goods are expected, in RFC 3339. Passing this time never makes stock arrive."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    fromBlockId: NotRequired[HoldId | None]
    """A block whose units are shipped. They are not incoming, and arrive in a new block."""
    fromStoreId: NotRequired[StoreId | None]
    """The source store, whose stock the transfer takes."""
    itemId: ItemId
    """The item to send."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. Without one, a store's transfer carries the lots that it may have taken."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock."""
    qty: Quantity
    """The number of units."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """The business document behind the transfer, such as a purchase order."""
    requested: NotRequired[bool]
    """Whether the goods have yet to be packed. The units are reserved, and stay on hand until the request is shipped."""
    supplier: NotRequired[Reference | None]
    """The name of the supplier of a delivery."""
    toStoreId: StoreId
    """The destination store."""
    transferId: NotRequired[TransferId | None]
    """The caller's id for the transfer, which makes retries idempotent. Without it, one is generated."""


@final
class NodeState(TypedDict):
    """The status of one member."""

    error: str | None
    """Why the status request failed, or null if it succeeded."""
    http: str
    """The member's HTTP address."""
    id: int
    """The member's id."""
    status: Status | None
    """The status that the member reported, or null if it did not respond."""
    voter: bool
    """Whether the member counts towards the quorum."""


@final
class Nodes(TypedDict):
    """The status of every member, as each reports it."""

    nodes: list[NodeState]
    """The members, ordered by id."""


@final
class OrderCancellation(TypedDict):
    """Committed units that were cancelled without a refund."""

    lines: list[OrderUnits]
    """The cancelled units."""
    refundId: str
    """The `refundId` of the request, by which a retry is recognised."""
    seq: int
    """The sequence number of the order event that recorded it."""


@final
class OrderEdit(TypedDict):
    """A change to the open units of an order."""

    added: list[OrderUnits]
    """The open units that the order gained."""
    editId: str
    """The caller's id for the edit."""
    refundId: NotRequired[str | None]
    """The refund that the edit made due. If it spans several payments, this is the first."""
    removed: list[OrderUnits]
    """The open units that it lost."""
    seq: int
    """The sequence number of the order event that recorded it."""
    weighed: NotRequired[list[OrderUnits]]
    """The lines whose real weight the edit has stated, each with that weight. Empty if there are none, and on records from before release 0.6."""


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
class PayOrder(TypedDict):
    """Passes on a payment provider's report. The reports of one payment may arrive in any order, and more than once."""

    amountMinor: NotRequired[int | None]
    """The amount in the currency's minor units of ISO 4217. It requires `currency`."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    expectedLines: NotRequired[list[ExpectedLine] | None]
    """The basket that was priced, whatever its stores. If the order has another, the payment is `REFUND_DUE`."""
    holdId: NotRequired[HoldId | None]
    """
    The order's `holdId` when the buyer agreed to pay. If the lines were replaced since, the payment is `REFUND_DUE`.
    So it is without this or `expectedLines`, if an item's total has risen since the order was placed.
    """
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """
    What to do if the goods of a line are gone: with `REFUSE` (the default) the payment is `REFUND_DUE`, and with
    `ACCEPT` it buys the order.
    """
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    merge: NotRequired[bool]
    """With `false`, a report is refused if it is a failure after a success, or adds or omits the amount of one."""
    outcome: Literal["PENDING", "AUTHORIZED", "SUCCEEDED", "FAILED", "REVOKED"]
    """
    `PENDING` changes nothing. `AUTHORIZED` commits the order, and `SUCCEEDED` says that the money has arrived. `FAILED` is a
    declined attempt. `REVOKED` says that an authorization or a success has brought no money after all.
    """
    partial: NotRequired[bool]
    """
    Whether this is a deposit or a gift card that covers only part of the price. It sells nothing, and is due for a refund if the
    order ends unpaid.
    """
    paymentId: PaymentId
    """The payment provider's id for the payment."""
    reacquire: NotRequired[bool | None]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


Period = TypedDict(
    "Period",
    {
        "closedAt": str,
        "closedBy": NotRequired[Actor | None],
        "from": NotRequired[str | None],
        "ledgerStartsAt": NotRequired[str | None],
        "progressPercent": int,
        "seq": int,
        "status": PeriodStatus,
        "through": str,
        "timeZone": str,
    },
)


@final
class PeriodList(TypedDict):
    """The chain's periods."""

    periods: list[Period]
    """The periods, oldest first. All but the last are closed."""
    timeZone: str | None
    """The chain's time zone, or null until it is set."""


PeriodReport = TypedDict(
    "PeriodReport",
    {
        "closed": NotRequired[bool],
        "closedThrough": NotRequired[str | None],
        "from": str,
        "ledgerStartsAt": NotRequired[str | None],
        "next": str | None,
        "stores": list[StorePeriod],
        "timeZone": str,
        "to": str,
    },
)


@final
class PickLine(TypedDict):
    """The picked units of one row."""

    ifPicked: NotRequired[int | None]
    """If given, the request is refused unless this many units of the row are picked so far."""
    itemId: ItemId
    """The item. For a kit, name each component."""
    qty: int
    """How many open units are now set aside in total. 0 puts them all back."""
    storeId: StoreId
    """The store that has picked them."""


@final
class Policy(TypedDict):
    """Changes a row's policy. An absent member stays unchanged."""

    backorderLimit: NotRequired[int | None]
    """The number of units that may be sold before they are in stock."""
    expectedVersion: NotRequired[int | None]
    """If set, the request is refused unless the row has this version."""
    lowStockAt: NotRequired[int | None]
    """The sellable quantity at or below which the row is low on stock. Null removes the level."""
    plannedSafetyStock: NotRequired[int | None]
    """Sets the safety stock to this or to the last `safetyStock` that was set, whichever is larger. It is for planning jobs."""
    rankingBuffer: NotRequired[int | None]
    """
    The units, including the safety stock, that sourcing treats as doubtful when it ranks stores. It changes nothing that is
    sellable.
    """
    safetyStock: NotRequired[int | None]
    """The number of units that holds may not reserve."""
    signalBasis: NotRequired[SignalBasis | None]
    """What signals and the low-stock list follow: `SELLABLE` (the default), or `SHELF`, which leaves out the backorder limit."""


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
class RaisePlan(TypedDict):
    """What a raise of the model version would do."""

    changes: list[VersionChange]
    """The versions that the raise would put in force."""
    current: int
    """The version in force."""
    irreversible: bool
    """Whether the version would rise, which cannot be undone."""
    members: list[MemberVersion]
    """Every member, ordered by id."""
    refusal: str | None
    """Why the raise would be refused, or null if it would succeed."""
    target: int
    """The version after the raise."""


@final
class Receive(TypedDict):
    """Records a receipt of goods."""

    cost: NotRequired[ItemCost | None]
    """The invoice cost of a `DELIVERY`. Defaults to that of the expected delivery that has its `reference`."""
    eventId: NotRequired[EventId | None]
    """The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    kind: NotRequired[Literal["DELIVERY", "RETURN"]]
    """`DELIVERY` (the default) or `RETURN`."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    qty: Quantity
    """The quantity received."""
    qtyCounts: NotRequired[QtyCounts | None]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""


@final
class ReceiveTransfer(TypedDict):
    """Records the receipt of a transfer at its destination."""

    allowExcess: NotRequired[bool]
    """Whether `qty` may exceed what is in transit or, between stores, was lost there. All of it is booked."""
    cost: NotRequired[ItemCost | None]
    """The invoice cost of a supplier's goods. Defaults to the delivery's."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    ifOpenQty: NotRequired[int | None]
    """
    If given, the request is refused unless this many units are in transit. With a `reporter`, it may also be the units that
    this reporter has yet to report.
    """
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. Defaults to the lots that were shipped or announced."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods arrived, in RFC 3339. A time before `shippedAt` is refused."""
    qty: NotRequired[Quantity | None]
    """The quantity received. Defaults to everything still in transit."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""


type Record = Movement | OrderEvent
"""A ledger record. Only a movement has a store and an item. `kind` is enough to tell the two types apart."""


@final
class RefundDismissal(TypedDict):
    """Withdraws a refund that is held or due, because it is not owed. Exactly one of `refundId` and `paymentId` is required."""

    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: NotRequired[PaymentId | None]
    """A payment that is held or due as a whole, and so has no `refundId`."""
    refundId: NotRequired[RefundId | None]
    """One of the order's `heldRefunds` or `refunds`."""


@final
class Refusals(TypedDict):
    """Counts of refused commands."""

    codes: list[RefusedCode]
    """Refusal counts by error code, highest first."""
    rows: list[RefusedRow]
    """The rows that most often had insufficient stock."""


@final
class ReleaseHold(TypedDict):
    """Releases all or part of a hold."""

    lines: NotRequired[list[LineBody] | None]
    """The lines to release. If absent, everything still reserved is released."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""


@final
class ReportDay(TypedDict):
    """One day of a report."""

    broken: int
    """The lines of which units were cancelled or substituted for lack of goods."""
    counts: int
    """The counts of rows."""
    date: str
    """The day, in the report's time zone."""
    exactCounts: int
    """The counts that agreed with the records."""
    foundUnits: int
    """The units that counts found beyond the records."""
    kept: int
    """The lines that were fulfilled without a shortage."""
    lostByUnit: NotRequired[list[UnitTotal]]
    """The quantities by unit. Absent if nothing was lost."""
    lostUnits: int
    """
    The units that were wasted, written off, adjusted away, lost in transit or missing at a count. It adds grams to pieces, which
    `lostByUnit` keeps apart.
    """
    lostValue: NotRequired[list[Money]]
    """The value by currency. Absent if no lost item has a cost, or the caller's role sees no costs."""
    moved: int
    """The lines that went, in whole or in part, to another store for lack of goods. They are kept or broken there."""
    soldItems: int
    """The pieces that were sold or handed over. A line of a weighed or measured item counts as one."""
    substituted: int
    """The part of `broken` for which the buyer got another item."""


@final
class ReportLoss(TypedDict):
    """The units that were lost for one reason."""

    lostByUnit: NotRequired[list[UnitTotal]]
    """The quantities by unit. Absent if nothing was lost."""
    lostValue: NotRequired[list[Money]]
    """The value by currency. Absent if no lost item has a cost, or the caller's role sees no costs."""
    reason: str
    """The reason as it was entered, or `missing at a count`, `lost in transit` or `other`."""
    units: int
    """The units."""


@final
class ReportStore(TypedDict):
    """One store of a report."""

    broken: int
    """The lines of which units were cancelled or substituted for lack of goods."""
    counts: int
    """The counts of rows."""
    exactCounts: int
    """The counts that agreed with the records."""
    foundUnits: int
    """The units that counts found beyond the records."""
    kept: int
    """The lines that were fulfilled without a shortage."""
    lostByUnit: NotRequired[list[UnitTotal]]
    """The quantities by unit. Absent if nothing was lost."""
    lostUnits: int
    """
    The units that were wasted, written off, adjusted away, lost in transit or missing at a count. It adds grams to pieces, which
    `lostByUnit` keeps apart.
    """
    lostValue: NotRequired[list[Money]]
    """The value by currency. Absent if no lost item has a cost, or the caller's role sees no costs."""
    moved: int
    """The lines that went, in whole or in part, to another store for lack of goods. They are kept or broken there."""
    soldItems: int
    """The pieces that were sold or handed over. A line of a weighed or measured item counts as one."""
    storeId: str
    """The store."""
    substituted: int
    """The part of `broken` for which the buyer got another item."""


@final
class Row(TypedDict):
    """The stock of one item in one store."""

    adjusted: int
    """The sum of all adjustments."""
    available: int
    """The units on hand minus the units reserved."""
    backorderLimit: int
    """The units that may be sold beyond the stock on hand."""
    blocked: int
    """The part of `reserved` that is blocked."""
    committed: int
    """The part of `reserved` that paid orders have yet to fulfil."""
    counted: int
    """The sum of all corrections made by stock counts."""
    incoming: int
    """The quantity in transit to the row, from other stores and from suppliers."""
    incomingTransfers: NotRequired[list[IncomingTransfer]]
    """In `GET /snapshot` only: the transfers that make up `incoming`."""
    itemId: str
    """The item that this row counts."""
    lastSeq: int
    """The sequence number of the row's last movement."""
    lowStockAt: NotRequired[int | None]
    """The sellable quantity at or below which the row is low on stock, if one is set."""
    onHand: int
    """The units physically present according to the records. Negative when goods are owed."""
    opening: int
    """The quantity on hand when the row was created."""
    oversold: bool
    """Whether more is reserved or sold than the stock, the backorder limit and `preordered` cover."""
    plannedBuffer: NotRequired[int | None]
    """The part of `safetyStock` that planning has added to what was set directly. Absent if it is 0."""
    preordered: NotRequired[int | None]
    """The promised units that rest on dated deliveries. Absent if there are none."""
    rankingBuffer: NotRequired[int | None]
    """The units, including the safety stock, that sourcing treats as doubtful when it ranks stores. Absent if it is 0."""
    received: int
    """The total received from deliveries and returns."""
    reserved: int
    """The units reserved by open holds."""
    retired: bool
    """Whether the row is retired. A retired row accepts no new holds."""
    safetyStock: int
    """The units that holds can never reserve."""
    sellable: int
    """The units that a new hold could reserve now. It is 0 for a retired row, and while the item's sale is stopped."""
    signalBasis: NotRequired[str | None]
    """`SHELF` if signals and the low-stock list leave out the backorder limit. Absent otherwise."""
    sold: int
    """The total units sold since the row was created."""
    storeId: str
    """The store that keeps this stock."""
    tradingState: NotRequired[TradingState | None]
    """
    `PAUSED` or `CLOSED` if the store takes no new carts or orders, whatever `sellable` says. Absent if it is open. Only reads of
    a row and lists of rows have it.
    """
    transferredIn: int
    """The total received from other stores."""
    transferredOut: int
    """The total shipped to other stores."""
    version: int
    """The row's version, which increases with every change."""


@final
class RowAt(TypedDict):
    """A row as of a past sequence number."""

    atSeq: int
    """The requested sequence number."""
    available: int
    """The units on hand minus the units reserved, as of `atSeq`."""
    itemId: ItemId
    """The item that the row counts."""
    lastSeq: int
    """The sequence number of the row's last movement at that point."""
    onHand: int
    """The quantity physically present."""
    reserved: int
    """The quantity reserved by holds."""
    storeId: StoreId
    """The store that the row belongs to."""
    version: int
    """The row's version as of `atSeq`. It increases with every change."""


@final
class RowPage(TypedDict):
    """A page of stock rows."""

    next: int | None
    """The `after` value for the next page, or null on the last page."""
    rows: list[Row]
    """The rows, in creation order."""
    tradingState: NotRequired[TradingState | None]
    """In the list of one store's rows, `PAUSED` or `CLOSED` if that store takes no new carts or orders. Otherwise absent."""


@final
class Run(TypedDict):
    """The part of the ledger that has a run's movements. Other records can lie between them."""

    firstSeq: int
    """The sequence number of its first movement."""
    lastSeq: int
    """The sequence number of its latest movement."""
    runId: RunId
    """The run."""


@final
class ScaleLabel(TypedDict):
    """The layout of the scale labels that start with one prefix."""

    pattern: str
    """
    The 12 digits of an EAN-13 before its check digit: the prefix, then `I` for each digit of the item number, and `W` for the
    weight or `P` for the price. `X` is a digit to ignore. An example is `21IIIIIWWWWW`. A UPC-A starts with an extra 0.
    """
    unit: NotRequired[Unit | None]
    """The unit of the weight. The default is kg with 3 decimals."""


@final
class ScaleLabels(TypedDict):
    """The rules by which the cluster reads the labels of its stores' scales."""

    rules: list[ScaleLabel]
    """One rule for each prefix."""
    version: NotRequired[int | None]
    """A number that changes with the rules, for `ifVersion`. Absent if there are none."""


@final
class ServiceList(TypedDict):
    """The instances that a node knows of."""

    services: list[ServiceRecord]
    """The instances, sorted by kind and name."""


@final
class SnapshotLine2(TypedDict):
    """A stock row at the time of the snapshot."""

    row: Row


@final
class SnapshotLine5(TypedDict):
    """The error that aborted the snapshot. No line follows it."""

    error: Problem


@final
class SourcedLineBody(TypedDict):
    """A quantity of an item, from a store or from a group of stores. Exactly one of `storeId` and `groupId` is required."""

    allowSplit: NotRequired[bool | None]
    """Whether several stores of the group may share the line. It overrides the request's `allowSplit`."""
    force: NotRequired[bool]
    """
    Whether to reserve the units even beyond what is sellable, because they are in the caller's hand. It needs a `storeId` and
    the `stock` role, and can leave the row oversold.
    """
    groupId: NotRequired[GroupId | None]
    """The group from which the cluster chooses a store."""
    itemId: ItemId
    """The item to reserve."""
    qty: Quantity
    """The number of units."""
    storeId: NotRequired[StoreId | None]
    """The store that supplies the line."""


@final
class StockValue(TypedDict):
    """The stock on hand of some rows, at the costs of the report's time."""

    items: int
    """The rows whose balance is not 0."""
    itemsWithoutCost: int
    """Those of them that have no cost, and so are missing from `value`."""
    negativeItems: int
    """Those of them whose balance is negative, which lowers `value`."""
    negativeValue: NotRequired[list[Money]]
    """The part of `value` that comes from those rows. Absent if there is none."""
    onHand: list[UnitTotal]
    """The quantities by unit."""
    value: list[Money]
    """The value by currency."""


@final
class StockedStore(TypedDict):
    """A store that has rows or a record."""

    lowOrSoldOut: NotRequired[int | None]
    """The number of rows that its list has with `lowOrSoldOut=true`. Only a list with `withLowOrSoldOut=true` has it."""
    name: NotRequired[ItemName | None]
    """The name that people know it by."""
    pausedFrom: NotRequired[str | None]
    """The start of its current or next pause, in RFC 3339."""
    pausedUntil: NotRequired[str | None]
    """The end of that pause, in RFC 3339."""
    rows: int
    """Its number of rows."""
    storeId: StoreId
    """The store."""
    tradingState: NotRequired[TradingState | None]
    """The state that it is in now. Absent if it has no record, in which case it is open."""


@final
class StockedStorePage(TypedDict):
    """One page of stores."""

    next: StoreId | None
    """The value of `after` for the next page, or null on the last page."""
    stores: list[StockedStore]
    """The stores, ordered by id."""


@final
class Stocktake(TypedDict):
    """A stocktake, without its lines."""

    blind: NotRequired[bool]
    """True if pages hide the book figures from those who count."""
    bookedItems: int
    """The number of counts in the ledger, those of zeroed rows included."""
    category: NotRequired[Reference | None]
    """The category that it covers, if it has one. Only reads have it."""
    countedItems: int
    """The number of items that have such a tally."""
    counters: NotRequired[list[Counter]]
    """Who counts in it. Only reads of an open stocktake have it."""
    endedAt: NotRequired[str | None]
    """When it was cancelled or its posting was complete, in RFC 3339."""
    failedItems: int
    """The number of counts that could not be booked."""
    heldItems: NotRequired[int | None]
    """The number of items whose late tallies wait to be posted. Only reads have it, and only if there are any."""
    linesRemoved: NotRequired[bool]
    """Whether its lines were removed after it ended, to make space for other stocktakes. Absent if not."""
    openedAt: str
    """When it was opened, in RFC 3339."""
    openedBy: NotRequired[Actor | None]
    """Who opened it."""
    prefix: NotRequired[str | None]
    """The prefix of the items that it covers, if it has one."""
    reference: NotRequired[Reference | None]
    """Its label."""
    runId: NotRequired[RunId | None]
    """The run of its counts, which `holdfast undo` takes. Absent until one is booked, and on records from before release 0.4."""
    scopeItems: NotRequired[int | None]
    """The number of items that it covers, if it lists them."""
    status: StocktakeStatus
    """Its progress."""
    stocktakeId: StocktakeId
    """Its id."""
    storeId: StoreId
    """The store that is counted."""
    submitted: NotRequired[bool]
    """Whether it waits for a supervisor: a counter has submitted it, or it has held items. Only reads have it, and only if so."""
    tallies: int
    """The number of tallies that are not withdrawn."""
    uncounted: NotRequired[Uncounted | None]
    """What posting does with uncounted rows. Absent before it is posted."""
    version: NotRequired[int | None]
    """A number that changes with its tallies and status, for `ifVersion`. Absent on records from before release 0.5."""


@final
class StocktakePage(TypedDict):
    """One page of stocktakes."""

    next: StocktakeId | None
    """The value of `after` for the next page, or null on the last page."""
    stocktakes: list[Stocktake]
    """The stocktakes, ordered by id."""


@final
class StocktakePosting(TypedDict):
    """Posts a stocktake, optionally only as it was reviewed."""

    force: NotRequired[bool]
    """Posts although a counter is still `COUNTING`, which is otherwise refused with `version_conflict`."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the stocktake's `version`."""
    uncounted: Uncounted
    """What happens to the rows that nobody has tallied."""


@final
class StoreAvailability(TypedDict):
    """The availability of an item in one store."""

    incoming: NotRequired[list[DatedQuantity]]
    """The quantities in transit to the store, earliest first and the undated one last. Empty if there are none."""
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
class StoreChange(TypedDict):
    """Creates or changes a store's record. A member that is absent stays as it is, and null removes it."""

    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the record has this `version`, or with 0 does not exist."""
    name: NotRequired[ItemName | None]
    """The name that people know the store by."""
    pausedFrom: NotRequired[str | None]
    """When a pause begins, in RFC 3339. A closed store has no pause."""
    pausedUntil: NotRequired[str | None]
    """When the pause ends and the store opens by itself, in RFC 3339."""
    tradingState: NotRequired[TradingState | None]
    """The new state, which also removes the times of an earlier pause. With times, `PAUSED` applies only between them."""


@final
class StoreEntry(TypedDict):
    """A store and its record."""

    name: NotRequired[ItemName | None]
    """The name that people know it by, if it has one."""
    pausedFrom: NotRequired[str | None]
    """The start of its current or next pause, in RFC 3339."""
    pausedUntil: NotRequired[str | None]
    """The end of that pause, in RFC 3339."""
    storeId: StoreId
    """The store."""
    tradingState: TradingState
    """The state that it is in now."""


@final
class StoreValue(TypedDict):
    """The value of one store's stock."""

    categories: list[CategoryValue]
    """Its categories by name, and last the items that have none."""
    inTransit: StockValue
    """The goods that other stores have shipped to it, and that have not arrived. They are no part of `value`."""
    items: int
    """The rows whose balance is not 0."""
    itemsWithoutCost: int
    """Those of them that have no cost, and so are missing from `value`."""
    negativeItems: int
    """Those of them whose balance is negative, which lowers `value`."""
    negativeValue: NotRequired[list[Money]]
    """The part of `value` that comes from those rows. Absent if there is none."""
    onHand: list[UnitTotal]
    """The quantities by unit."""
    storeId: StoreId
    """The store."""
    value: list[Money]
    """The value by currency."""


@final
class Tally(TypedDict):
    """The units of an item that were found in one place."""

    by: NotRequired[Actor | None]
    """Who sent it."""
    occurredAt: str
    """When they were counted, in RFC 3339."""
    place: NotRequired[Place | None]
    """Where they were found."""
    qty: int
    """The units."""
    revision: int
    """The caller's revision."""
    tallyId: TallyId
    """The caller's id."""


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
class Transfer(TypedDict):
    """A shipment of one item from a store or a supplier to a store. received + shortfall + returned + inTransit = qty + excess."""

    blockId: NotRequired[str | None]
    """For goods from a block, the `holdId` of the block that their latest arrival created."""
    cost: NotRequired[ItemCost | None]
    """The cost at which a supplier's goods were ordered. Only reads have it, for the roles that see costs."""
    createdAt: NotRequired[str | None]
    """When it was announced, requested or shipped, in RFC 3339. Only a search has it, while the ledger has that movement."""
    excess: NotRequired[int | None]
    """The part of `received` that arrived beyond `qty`. Absent if there is none."""
    expectedAt: NotRequired[str | None]
    """When the goods are expected, in RFC 3339."""
    fromBlockId: NotRequired[str | None]
    """The block that the goods were shipped from. They are then not incoming."""
    fromStoreId: str
    """The source store. It is empty for a supplier's delivery."""
    inTransit: int
    """The quantity still in transit."""
    itemId: str
    """The item being transferred."""
    kind: NotRequired[str | None]
    """
    `DELIVERY` for goods from a supplier, whose `fromStoreId` is empty, and `REQUEST` for a request that has not been shipped.
    Absent for any other transfer between stores.
    """
    qty: int
    """The quantity shipped. For a request it is the quantity requested, of which nothing is in transit."""
    received: int
    """The quantity received so far."""
    reference: NotRequired[str | None]
    """
    The reference with which it was created. If that was before release 0.4, it is present only in a list
    with `withReference`, while the ledger has it.
    """
    reported: NotRequired[dict[str, int]]
    """The units whose arrival `TILL`, `STAFF` and `SYSTEM` have each reported. Absent if there are none."""
    requestedQty: NotRequired[int | None]
    """The quantity that was requested, if the transfer began as a request."""
    returned: int
    """The quantity returned to the source store."""
    shippedAt: NotRequired[str | None]
    """When the goods left the source store, in RFC 3339. Absent if that was before model version 11."""
    shortfall: int
    """The quantity written off because it did not arrive, less what has turned up since."""
    status: str
    """`SHIPPED`, `RECEIVED` or `CANCELLED`, or `REQUESTED` for an open request."""
    supplier: NotRequired[str | None]
    """The name of a delivery's supplier."""
    toStoreId: str
    """The destination store."""
    transferId: str
    """The id that identifies this transfer when it is received, closed or cancelled."""
    version: NotRequired[int | None]
    """A number that changes with the transfer, for `ifVersion`. Compare it only for equality. Absent on records from before release 0.5."""


@final
class TransferChange(TypedDict):
    """Changes an open transfer or delivery. At least one of `expectedAt`, `qty` and `cost` is required."""

    cost: NotRequired[ItemCost | None]
    """The new cost of a supplier's delivery. The units that have arrived keep theirs."""
    expectedAt: NotRequired[str | None]
    """When the goods are now expected, in RFC 3339. Null makes them undated, so that they cannot be pre-ordered."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    qty: NotRequired[Quantity | None]
    """The new total of a supplier's delivery, which includes the units that have arrived."""


@final
class TransferPage(TypedDict):
    """One page of transfers and expected deliveries."""

    next: int | None
    """The value of `after` for the next page, or null on the last page."""
    transfers: list[Transfer]
    """The transfers, in creation order."""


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


@final
class AuditLine3(TypedDict):
    """The error that aborted the audit. No line follows it."""

    error: Problem


type AuditLine = AuditLine1 | AuditLine2 | AuditLine3
"""One line of an audit. Progress lines come at least once a second, and the last line is the report or an error."""


@final
class BatchCommandReserve(TypedDict):
    """Reserves stock in a new hold. Each line names a store or a group of stores."""

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowPartial: NotRequired[bool]
    """Whether to reserve as much of each line as is available, instead of all or nothing."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    expires: NotRequired[bool | None]
    """With `false`, the hold has no deadline."""
    holdId: NotRequired[HoldId | None]
    """The caller's id for the hold, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: NotRequired[str | None]
    lines: list[SourcedLineBody]
    """The lines to reserve."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    op: Literal["reserve"]
    owner: NotRequired[Owner | None]
    """
    The caller's label for the hold's owner, such as a cart id. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    ttlSeconds: NotRequired[int | None]
    """The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies."""


@final
class BatchCommandReplaceHoldLines(TypedDict):
    """Replaces what an open hold reserves, all or nothing. Its own units count as available to it."""

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    holdId: HoldId
    idempotencyKey: NotRequired[str | None]
    lines: list[SourcedLineBody]
    """The lines that the hold reserves afterwards. With none, it stays open and reserves nothing."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    op: Literal["replaceHoldLines"]


@final
class BatchCommandConfirm(TypedDict):
    """Confirms all or part of a hold as sold."""

    force: NotRequired[bool]
    """Whether the sale may take blocked units."""
    holdId: HoldId
    idempotencyKey: NotRequired[str | None]
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
    `occurredAt` or `force`, they are always sold.
    """
    lines: NotRequired[list[LineBody] | None]
    """The lines to confirm. If absent, everything still reserved is confirmed."""
    occurredAt: NotRequired[str | None]
    """When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired."""
    op: Literal["confirm"]
    reacquire: NotRequired[bool]
    """If the hold has expired, try to reserve its stock again. Defaults to `false`."""


@final
class BatchCommandRelease(TypedDict):
    """Releases all or part of a hold."""

    holdId: HoldId
    idempotencyKey: NotRequired[str | None]
    lines: NotRequired[list[LineBody] | None]
    """The lines to release. If absent, everything still reserved is released."""
    op: Literal["release"]
    reason: NotRequired[Reason | None]
    """A free-text reason."""


@final
class BatchCommandBlock(TypedDict):
    """Takes units off sale until they are released or written off. It is never refused for lack of stock."""

    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    holdId: NotRequired[HoldId | None]
    """The caller's id for the block, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: NotRequired[str | None]
    lines: list[LineBody]
    """The units to block."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. The lines must then be of one item."""
    op: Literal["block"]
    reason: Reason
    """Why the units must not be sold, such as "damaged", "quarantined" or "recalled"."""
    reference: NotRequired[Reference | None]
    """The business document behind the block, such as a recall notice."""


@final
class BatchCommandReleaseBlock(TypedDict):
    """Releases or writes off blocked units."""

    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    holdId: HoldId
    idempotencyKey: NotRequired[str | None]
    ifOpenQty: NotRequired[int | None]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    lines: NotRequired[list[LineBody] | None]
    """The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked."""
    lot: NotRequired[LotCode | None]
    """The lot of written-off goods. Defaults to that of the block."""
    occurredAt: NotRequired[str | None]
    """
    When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
    ignores it.
    """
    op: Literal["releaseBlock"]
    reason: NotRequired[Reason | None]
    """A free-text reason. Without it, a write-off repeats the reason of the block."""
    reference: NotRequired[Reference | None]
    """The business document behind the change."""
    toSupplier: NotRequired[bool]
    """Whether written-off units went back to their supplier, which is no loss. A release ignores it."""


@final
class BatchCommandWriteOff(TypedDict):
    """Releases or writes off blocked units."""

    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    holdId: HoldId
    idempotencyKey: NotRequired[str | None]
    ifOpenQty: NotRequired[int | None]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    lines: NotRequired[list[LineBody] | None]
    """The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked."""
    lot: NotRequired[LotCode | None]
    """The lot of written-off goods. Defaults to that of the block."""
    occurredAt: NotRequired[str | None]
    """
    When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
    ignores it.
    """
    op: Literal["writeOff"]
    reason: NotRequired[Reason | None]
    """A free-text reason. Without it, a write-off repeats the reason of the block."""
    reference: NotRequired[Reference | None]
    """The business document behind the change."""
    toSupplier: NotRequired[bool]
    """Whether written-off units went back to their supplier, which is no loss. A release ignores it."""


@final
class BatchCommandReceive(TypedDict):
    """Records a receipt of goods."""

    cost: NotRequired[ItemCost | None]
    """The invoice cost of a `DELIVERY`. Defaults to that of the expected delivery that has its `reference`."""
    eventId: NotRequired[EventId | None]
    """The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    kind: NotRequired[Literal["DELIVERY", "RETURN"]]
    """`DELIVERY` (the default) or `RETURN`."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    op: Literal["receive"]
    qty: Quantity
    """The quantity received."""
    qtyCounts: NotRequired[QtyCounts | None]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """An external reference, such as a document number."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""
    runId: NotRequired[RunId | None]
    """The import that this request belongs to. A retry may name another."""
    storeId: StoreId


@final
class BatchCommandPlaceOrder(TypedDict):
    """Places an order. Exactly one of `lines` and `fromHoldId` is required."""

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    expectedLines: NotRequired[list[ExpectedLine] | None]
    """The basket that was priced, whatever its stores. Another basket is refused with 409."""
    expires: NotRequired[bool | None]
    """With `false`, the order has no deadline."""
    fromHoldId: NotRequired[HoldId | None]
    """An open hold that becomes the order's hold without releasing its stock."""
    fulfillment: NotRequired[Literal["IMMEDIATE", "DEFERRED"] | None]
    """`DEFERRED` (the default) keeps the goods on hand and reserved until fulfillment. `IMMEDIATE` sells them at payment, as at a till."""
    holdId: NotRequired[HoldId | None]
    """The id of the order's new hold. Without it, one is generated."""
    idempotencyKey: NotRequired[str | None]
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses an order from a hold with 409, and
    `ACCEPT` places it.
    """
    lines: NotRequired[list[SourcedLineBody] | None]
    """The ordered lines."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    metadata: NotRequired[Metadata | None]
    """The caller's labels, which the order keeps."""
    op: Literal["placeOrder"]
    orderId: NotRequired[OrderId | None]
    """
    The caller's id for the order, which makes retries idempotent. Without it, one is generated, and a second checkout of
    the same cart returns the same order.
    """
    owner: NotRequired[Owner | None]
    """
    The caller's label for the order's owner. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    reference: NotRequired[Reference | None]
    """An external reference by which the order can be found, such as the shop's order number."""
    rerouteGroupId: NotRequired[GroupId | None]
    """
    Lets the unpicked units of a line move to another store of this group if their row becomes oversold. It is for orders that
    are shipped: it needs `DEFERRED`, and every line must name this group.
    """
    ttlSeconds: NotRequired[int | None]
    """
    How long the buyer has to pay, in seconds. Without it, an order keeps its cart's deadline, or else the cluster's
    `defaultOrderTtlMs` applies. A cart's deadline is never shortened.
    """


@final
class BatchCommandReplaceOrderLines(TypedDict):
    """
    Replaces an order's lines, all or nothing. After payment, the lines restate the open units, with the same item totals unless
    there is an `editId`.
    """

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    amountMinor: NotRequired[int | None]
    """The amount that an edit gives back, in minor units. It requires `editId` and `currency`."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    editId: NotRequired[EditId | None]
    """The caller's id for an edit, which may change the item totals of a paid order. It makes retries idempotent."""
    holdId: NotRequired[HoldId | None]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: NotRequired[str | None]
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: NotRequired[int | None]
    """
    If given, the request is refused unless this is still the order's `version`. An edit needs it once the order has had a
    cancellation, a fulfillment or another edit.
    """
    lines: list[SourcedLineBody]
    """The lines that the order reserves afterwards."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    op: Literal["replaceOrderLines"]
    orderId: OrderId
    reason: NotRequired[Reason | None]
    """Why the order was edited. It requires `editId`."""


@final
class BatchCommandPayOrder(TypedDict):
    """Passes on a payment provider's report. The reports of one payment may arrive in any order, and more than once."""

    amountMinor: NotRequired[int | None]
    """The amount in the currency's minor units of ISO 4217. It requires `currency`."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    expectedLines: NotRequired[list[ExpectedLine] | None]
    """The basket that was priced, whatever its stores. If the order has another, the payment is `REFUND_DUE`."""
    holdId: NotRequired[HoldId | None]
    """
    The order's `holdId` when the buyer agreed to pay. If the lines were replaced since, the payment is `REFUND_DUE`.
    So it is without this or `expectedLines`, if an item's total has risen since the order was placed.
    """
    idempotencyKey: NotRequired[str | None]
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """
    What to do if the goods of a line are gone: with `REFUSE` (the default) the payment is `REFUND_DUE`, and with
    `ACCEPT` it buys the order.
    """
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    merge: NotRequired[bool]
    """With `false`, a report is refused if it is a failure after a success, or adds or omits the amount of one."""
    op: Literal["payOrder"]
    orderId: OrderId
    outcome: Literal["PENDING", "AUTHORIZED", "SUCCEEDED", "FAILED", "REVOKED"]
    """
    `PENDING` changes nothing. `AUTHORIZED` commits the order, and `SUCCEEDED` says that the money has arrived. `FAILED` is a
    declined attempt. `REVOKED` says that an authorization or a success has brought no money after all.
    """
    partial: NotRequired[bool]
    """
    Whether this is a deposit or a gift card that covers only part of the price. It sells nothing, and is due for a refund if the
    order ends unpaid.
    """
    paymentId: PaymentId
    """The payment provider's id for the payment."""
    reacquire: NotRequired[bool | None]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


@final
class BatchCommandCancelOrder(TypedDict):
    """Cancels an unpaid order, or open units of a paid order with deferred fulfillment."""

    amountMinor: NotRequired[int | None]
    """The amount to refund, in minor units. It requires `currency`. Cancelling a whole order defaults to the payment's amount."""
    chargedBack: NotRequired[list[PaymentId] | None]
    """
    The `paymentId`s that the buyer's bank has taken back. Nothing is refunded from them, now or later; the other payments are
    refunded as usual.
    """
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    holdRefund: NotRequired[bool | None]
    """
    With `true`, a refund whose lines would have to be priced is held until a person releases it with an amount. It excludes
    `amountMinor` and `refund: false`.
    """
    idempotencyKey: NotRequired[str | None]
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: NotRequired[int | None]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: NotRequired[list[LineBody] | None]
    """The units to cancel after payment, which requires a `refundId` or an `Idempotency-Key`. Without it, all open units."""
    op: Literal["cancelOrder"]
    orderId: OrderId
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    refund: NotRequired[bool | None]
    """With `false`, the stock is freed and nothing is owed, as after a chargeback."""
    refundId: NotRequired[RefundId | None]
    """The refund's id, unique within the order, which makes retries idempotent. Without it, one is generated."""


@final
class BatchCommandFulfilOrder(TypedDict):
    """Records that units of a paid order have left their stores."""

    force: NotRequired[bool]
    """Whether the fulfillment may take blocked units."""
    fulfillmentId: FulfillmentId
    """The caller's id for the shipment or pick-up, which makes retries idempotent."""
    idempotencyKey: NotRequired[str | None]
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: NotRequired[int | None]
    """
    If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all. With a
    `reporter`, it may also be the units that this reporter has yet to report.
    """
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: NotRequired[list[LineBody] | None]
    """The units that left. Without it, all open units."""
    occurredAt: NotRequired[str | None]
    """When the units left, in RFC 3339. With it, the fulfillment is booked even if it takes blocked units."""
    op: Literal["fulfilOrder"]
    orderId: OrderId
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""


@final
class BatchCommandReturnOrder(TypedDict):
    """Takes back units that have left with an order."""

    blocked: NotRequired[bool]
    """Whether the units are not sellable. They then arrive in a new block."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: list[LineBody]
    """The returned units, each under the store that it left from."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. The lines must then be of one item."""
    occurredAt: NotRequired[str | None]
    """When the units came back, in RFC 3339."""
    op: Literal["returnOrder"]
    orderId: OrderId
    reason: NotRequired[Reason | None]
    """A free-text reason, which is also the reason of the block."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""
    returnId: ReturnId
    """The caller's id for the return, which makes retries idempotent."""
    toStoreId: NotRequired[StoreId | None]
    """The store that receives the units. Without it, each goes back to the store that it left from."""


@final
class BatchCommandPickOrder(TypedDict):
    """Says how many open units of a committed or paid order are set aside. No balance changes."""

    idempotencyKey: NotRequired[str | None]
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: NotRequired[list[PickLine] | None]
    """The rows whose picks change. The others keep theirs. Without it, all open units are picked."""
    op: Literal["pickOrder"]
    orderId: OrderId


@final
class BatchCommandTransfer(TypedDict):
    """
    Ships goods between two stores, or announces a supplier's delivery. A delivery has no `fromStoreId`, and needs an
    `expectedAt` or a `supplier`.
    """

    atOnce: NotRequired[bool]
    """Whether the goods of a transfer between stores arrive in the same step."""
    cost: NotRequired[ItemCost | None]
    """The cost at which a supplier's goods were ordered. Receipts that state none are booked at it."""
    expectedAt: NotRequired[str | None]
    """When the goods are expected, in RFC 3339. Passing this time never makes stock arrive."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    fromBlockId: NotRequired[HoldId | None]
    """A block whose units are shipped. They are not incoming, and arrive in a new block."""
    fromStoreId: NotRequired[StoreId | None]
    """The source store, whose stock the transfer takes."""
    idempotencyKey: NotRequired[str | None]
    itemId: ItemId
    """The item to send."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. Without one, a store's transfer carries the lots that it may have taken."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock."""
    op: Literal["transfer"]
    qty: Quantity
    """The number of units."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    reference: NotRequired[Reference | None]
    """The business document behind the transfer, such as a purchase order."""
    requested: NotRequired[bool]
    """Whether the goods have yet to be packed. The units are reserved, and stay on hand until the request is shipped."""
    supplier: NotRequired[Reference | None]
    """The name of the supplier of a delivery."""
    toStoreId: StoreId
    """The destination store."""
    transferId: NotRequired[TransferId | None]
    """The caller's id for the transfer, which makes retries idempotent. Without it, one is generated."""


@final
class BatchCommandReceiveTransfer(TypedDict):
    """Records the receipt of a transfer at its destination."""

    allowExcess: NotRequired[bool]
    """Whether `qty` may exceed what is in transit or, between stores, was lost there. All of it is booked."""
    cost: NotRequired[ItemCost | None]
    """The invoice cost of a supplier's goods. Defaults to the delivery's."""
    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    idempotencyKey: NotRequired[str | None]
    ifOpenQty: NotRequired[int | None]
    """
    If given, the request is refused unless this many units are in transit. With a `reporter`, it may also be the units that
    this reporter has yet to report.
    """
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: NotRequired[LotCode | None]
    """The goods' lot. Defaults to the lots that were shipped or announced."""
    lots: NotRequired[list[LotUnits]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: NotRequired[str | None]
    """When the goods arrived, in RFC 3339. A time before `shippedAt` is refused."""
    op: Literal["receiveTransfer"]
    qty: NotRequired[Quantity | None]
    """The quantity received. Defaults to everything still in transit."""
    reporter: NotRequired[Reporter | None]
    """The reporting system. Goods that several of them report count once."""
    transferId: TransferId


@final
class BatchCommandChangeTransfer(TypedDict):
    """Changes an open transfer or delivery. At least one of `expectedAt`, `qty` and `cost` is required."""

    cost: NotRequired[ItemCost | None]
    """The new cost of a supplier's delivery. The units that have arrived keep theirs."""
    expectedAt: NotRequired[str | None]
    """When the goods are now expected, in RFC 3339. Null makes them undated, so that they cannot be pre-ordered."""
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the transfer's `version`."""
    op: Literal["changeTransfer"]
    qty: NotRequired[Quantity | None]
    """The new total of a supplier's delivery, which includes the units that have arrived."""
    transferId: TransferId


@final
class BatchCommandPutCatalogItem(TypedDict):
    """Creates or replaces an item's catalog entry. A name, codes and components that it leaves out are removed."""

    attributes: NotRequired[Metadata | None]
    """Pairs such as size and colour, which replace all earlier ones. If absent, they stay as they are."""
    category: NotRequired[Reference | None]
    """The group of goods, such as `Dairy`. If absent, it stays as it is. Null removes it."""
    codes: NotRequired[list[ItemCode]]
    """The item's barcodes, of up to 128 bytes each. A code belongs to one item."""
    components: NotRequired[list[Component]]
    """The contents of a kit. A kit has no rows, and cannot be a component."""
    correction: NotRequired[bool]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: NotRequired[ItemCost | None]
    """The current cost. If absent, it stays as it is. Null removes it."""
    costFrom: NotRequired[str | None]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    itemId: ItemId
    keepQuantities: NotRequired[bool]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: NotRequired[int | None]
    """How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it."""
    name: NotRequired[ItemName | None]
    """The name that people know the item by."""
    op: Literal["putCatalogItem"]
    replaceLaterCosts: NotRequired[bool]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: NotRequired[Reference | None]
    """Who supplies the item. If absent, it stays as it is. Null removes it."""
    tracked: NotRequired[bool | None]
    """False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked."""
    unit: NotRequired[Unit | None]
    """How files, tills and pages state the item's quantities. If absent, it stays as it is. Null removes it."""


@final
class BatchCommandPatchCatalogItem(TypedDict):
    """Changes the fields of a catalog entry that it names, and creates the entry if there is none. Null removes a field."""

    addCodes: NotRequired[list[ItemCode]]
    """Barcodes to add to the others. One that the item has already keeps its `qty` unless that is stated."""
    attributes: NotRequired[AttributeChanges | None]
    """Pairs such as size and colour. A null value removes its key, and keys that are not named stay."""
    category: NotRequired[Reference | None]
    """The group of goods, such as `Dairy`."""
    codes: NotRequired[list[ItemCode] | None]
    """All of the item's barcodes, in place of those that it has. One that it has already keeps its `qty` unless that is stated."""
    components: NotRequired[list[Component] | None]
    """All of the contents of a kit, in place of those that it has."""
    correction: NotRequired[bool]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: NotRequired[ItemCost | None]
    """The current cost."""
    costFrom: NotRequired[str | None]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    idempotencyKey: NotRequired[str | None]
    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    itemId: ItemId
    keepQuantities: NotRequired[bool]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: NotRequired[int | None]
    """How many days before their date the item's lots go off sale, up to 3650. 0 removes it."""
    name: NotRequired[ItemName | None]
    """The name that people know the item by."""
    op: Literal["patchCatalogItem"]
    removeCodes: NotRequired[list[Code]]
    """Barcodes to remove, if the item has them, before any are added."""
    replaceLaterCosts: NotRequired[bool]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: NotRequired[Reference | None]
    """Who supplies the item."""
    tracked: NotRequired[bool | None]
    """False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked."""
    unit: NotRequired[Unit | None]
    """How files, tills and pages state the item's quantities."""


@final
class BatchCommandHeartbeat(TypedDict):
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
    idempotencyKey: NotRequired[str | None]
    op: Literal["heartbeat"]
    silentAfterSeconds: NotRequired[int | None]
    """The age of `completeThrough` at which the store becomes silent. The default is 180."""
    storeId: StoreId
    warning: NotRequired[Reference | None]
    """What needs an operator in the store, such as an export that has stopped."""


@final
class BatchCommandStoreEvent(TypedDict):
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
    idempotencyKey: NotRequired[str | None]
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
    op: Literal["storeEvent"]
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
    storeId: StoreId
    toSupplier: NotRequired[bool | None]
    """Whether the units of a `WASTE` went back to their supplier, which is no loss."""
    transferId: NotRequired[TransferId | None]
    """The transfer or expected delivery that a `RECEIPT` settles."""
    type: Literal[
        "SALE", "RECEIPT", "RETURN", "COUNT", "FULFILLMENT", "WASTE", "VOID", "SUBSTITUTION", "ADJUSTMENT"
    ]
    voidsEventId: NotRequired[EventId | None]
    """The event that a `VOID` takes back. It need not have arrived yet."""


type BatchCommand = (
    BatchCommandReserve
    | BatchCommandReplaceHoldLines
    | BatchCommandConfirm
    | BatchCommandRelease
    | BatchCommandExtend
    | BatchCommandBlock
    | BatchCommandReleaseBlock
    | BatchCommandWriteOff
    | BatchCommandCreateSku
    | BatchCommandAdjust
    | BatchCommandCount
    | BatchCommandSale
    | BatchCommandReceive
    | BatchCommandPolicy
    | BatchCommandRetire
    | BatchCommandReactivate
    | BatchCommandRemove
    | BatchCommandSetGroup
    | BatchCommandDeleteGroup
    | BatchCommandPlaceOrder
    | BatchCommandReplaceOrderLines
    | BatchCommandPayOrder
    | BatchCommandCancelOrder
    | BatchCommandRefundOrder
    | BatchCommandExtendOrder
    | BatchCommandFulfilOrder
    | BatchCommandReturnOrder
    | BatchCommandCommitOrder
    | BatchCommandRerouteOrder
    | BatchCommandPickOrder
    | BatchCommandRequestRefund
    | BatchCommandRecordChargeback
    | BatchCommandReverseChargeback
    | BatchCommandReleaseRefund
    | BatchCommandDismissRefund
    | BatchCommandTransfer
    | BatchCommandShipTransfer
    | BatchCommandReceiveTransfer
    | BatchCommandChangeTransfer
    | BatchCommandCloseTransfer
    | BatchCommandCancelTransfer
    | BatchCommandReverse
    | BatchCommandSubscribe
    | BatchCommandUnsubscribe
    | BatchCommandDeadLetter
    | BatchCommandRequeueDeadLetter
    | BatchCommandRemoveDeadLetter
    | BatchCommandPutCatalogItem
    | BatchCommandPatchCatalogItem
    | BatchCommandDeleteCatalogItem
    | BatchCommandHeartbeat
    | BatchCommandStopMonitoring
    | BatchCommandStoreEvent
    | BatchCommandNotice
)


@final
class BookEntries(TypedDict):
    """The quantities that another system's books had in one store."""

    entries: list[BookEntry]
    """At most 5,000 entries, each of another item."""
    occurredAt: str
    """When the quantities were true, in RFC 3339."""
    storeId: StoreId
    """The store."""


@final
class CancelOrder(TypedDict):
    """Cancels an unpaid order, or open units of a paid order with deferred fulfillment."""

    amountMinor: NotRequired[int | None]
    """The amount to refund, in minor units. It requires `currency`. Cancelling a whole order defaults to the payment's amount."""
    chargedBack: NotRequired[list[PaymentId] | None]
    """
    The `paymentId`s that the buyer's bank has taken back. Nothing is refunded from them, now or later; the other payments are
    refunded as usual.
    """
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    holdRefund: NotRequired[bool | None]
    """
    With `true`, a refund whose lines would have to be priced is held until a person releases it with an amount. It excludes
    `amountMinor` and `refund: false`.
    """
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: NotRequired[int | None]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: NotRequired[list[LineBody] | None]
    """The units to cancel after payment, which requires a `refundId` or an `Idempotency-Key`. Without it, all open units."""
    reason: NotRequired[Reason | None]
    """A free-text reason."""
    refund: NotRequired[bool | None]
    """With `false`, the stock is freed and nothing is owed, as after a chargeback."""
    refundId: NotRequired[RefundId | None]
    """The refund's id, unique within the order, which makes retries idempotent. Without it, one is generated."""


@final
class CatalogEntry(TypedDict):
    """Creates or replaces an item's catalog entry. A name, codes and components that it leaves out are removed."""

    attributes: NotRequired[Metadata | None]
    """Pairs such as size and colour, which replace all earlier ones. If absent, they stay as they are."""
    category: NotRequired[Reference | None]
    """The group of goods, such as `Dairy`. If absent, it stays as it is. Null removes it."""
    codes: NotRequired[list[ItemCode]]
    """The item's barcodes, of up to 128 bytes each. A code belongs to one item."""
    components: NotRequired[list[Component]]
    """The contents of a kit. A kit has no rows, and cannot be a component."""
    correction: NotRequired[bool]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: NotRequired[ItemCost | None]
    """The current cost. If absent, it stays as it is. Null removes it."""
    costFrom: NotRequired[str | None]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    keepQuantities: NotRequired[bool]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: NotRequired[int | None]
    """How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it."""
    name: NotRequired[ItemName | None]
    """The name that people know the item by."""
    replaceLaterCosts: NotRequired[bool]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: NotRequired[Reference | None]
    """Who supplies the item. If absent, it stays as it is. Null removes it."""
    tracked: NotRequired[bool | None]
    """False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked."""
    unit: NotRequired[Unit | None]
    """How files, tills and pages state the item's quantities. If absent, it stays as it is. Null removes it."""


@final
class CatalogPatch(TypedDict):
    """Changes the fields of a catalog entry that it names, and creates the entry if there is none. Null removes a field."""

    addCodes: NotRequired[list[ItemCode]]
    """Barcodes to add to the others. One that the item has already keeps its `qty` unless that is stated."""
    attributes: NotRequired[AttributeChanges | None]
    """Pairs such as size and colour. A null value removes its key, and keys that are not named stay."""
    category: NotRequired[Reference | None]
    """The group of goods, such as `Dairy`."""
    codes: NotRequired[list[ItemCode] | None]
    """All of the item's barcodes, in place of those that it has. One that it has already keeps its `qty` unless that is stated."""
    components: NotRequired[list[Component] | None]
    """All of the contents of a kit, in place of those that it has."""
    correction: NotRequired[bool]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: NotRequired[ItemCost | None]
    """The current cost."""
    costFrom: NotRequired[str | None]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    keepQuantities: NotRequired[bool]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: NotRequired[int | None]
    """How many days before their date the item's lots go off sale, up to 3650. 0 removes it."""
    name: NotRequired[ItemName | None]
    """The name that people know the item by."""
    removeCodes: NotRequired[list[Code]]
    """Barcodes to remove, if the item has them, before any are added."""
    replaceLaterCosts: NotRequired[bool]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: NotRequired[Reference | None]
    """Who supplies the item."""
    tracked: NotRequired[bool | None]
    """False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked."""
    unit: NotRequired[Unit | None]
    """How files, tills and pages state the item's quantities."""


@final
class ConfirmHold(TypedDict):
    """Confirms all or part of a hold as sold."""

    force: NotRequired[bool]
    """Whether the sale may take blocked units."""
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
    `occurredAt` or `force`, they are always sold.
    """
    lines: NotRequired[list[LineBody] | None]
    """The lines to confirm. If absent, everything still reserved is confirmed."""
    occurredAt: NotRequired[str | None]
    """When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired."""
    reacquire: NotRequired[bool]
    """If the hold has expired, try to reserve its stock again. Defaults to `false`."""


@final
class CountList(TypedDict):
    """The rows of a store that are most worth counting."""

    complete: bool
    """False while the node is still reading its ledger. The rows are then based on older movements, so repeat the request."""
    results: CountListResults
    """How often the recent counts from the list found an error."""
    rows: list[CountListRow]
    """The rows, with the most useful count first."""
    storeId: StoreId
    """The store."""


@final
class DateList(TypedDict):
    """A store's work on lots for today."""

    datedItemIds: list[ItemId]
    """The store's items that have had an expiry date in any store."""
    rows: list[DateListRow]
    """The rows that are most likely to have goods which expire within a week, the most urgent first."""
    storeId: StoreId
    """The store."""
    tasks: list[LotTask]
    """The open blocks of recalled lots, and then those of expired ones."""
    today: str
    """The current day in the chain's time zone."""


DatedCost = TypedDict(
    "DatedCost",
    {
        "cost": NotRequired[ItemCost | None],
        "exactCost": NotRequired[ItemCost | None],
        "from": str,
    },
)


@final
class DeadLetterGroup(TypedDict):
    """The dead letters with one kind, cause and item or barcode."""

    cause: str
    """The letters' cause, such as `unknown_item`."""
    code: NotRequired[Code | None]
    """The barcode that they are about. All labels of a weighed item share one."""
    count: int
    """The number of letters."""
    direction: str
    """`TO_STORE` or `FROM_STORE`."""
    itemId: NotRequired[ItemId | None]
    """The item that they are about."""
    kind: str
    """`FAILURE` if nothing was booked or delivered, or `NOTICE` if a person must make a decision."""
    letters: list[GroupedLetter]
    """The oldest letters, in creation order."""
    newestAt: str
    """When the newest letter was stored, in RFC 3339."""
    stores: int
    """The number of stores that have any."""


@final
class DeadLetterGroups(TypedDict):
    """The groups of dead letters."""

    complete: bool
    """False if there are more groups or letters than these."""
    groups: list[DeadLetterGroup]
    """The groups, largest first."""


@final
class EndBlock(TypedDict):
    """Releases or writes off blocked units."""

    expiresOn: NotRequired[str | None]
    """The last day on which the goods may be sold."""
    ifOpenQty: NotRequired[int | None]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    lines: NotRequired[list[LineBody] | None]
    """The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked."""
    lot: NotRequired[LotCode | None]
    """The lot of written-off goods. Defaults to that of the block."""
    occurredAt: NotRequired[str | None]
    """
    When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
    ignores it.
    """
    reason: NotRequired[Reason | None]
    """A free-text reason. Without it, a write-off repeats the reason of the block."""
    reference: NotRequired[Reference | None]
    """The business document behind the change."""
    toSupplier: NotRequired[bool]
    """Whether written-off units went back to their supplier, which is no loss. A release ignores it."""


@final
class FeedLine(TypedDict):
    """One NDJSON line of the change feed: a record with its cursor, a bookmark (a cursor alone), or the error that ends the stream."""

    cursor: NotRequired[Cursor | None]
    """The cursor to resume from after this line. Absent on an error line."""
    error: NotRequired[Problem | None]
    """The error that ends the stream."""
    record: NotRequired[Record | None]
    """The ledger record. Absent on a bookmark."""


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
class Hold(TypedDict):
    """A reservation of stock on one or more rows, which lasts until it is confirmed, released or expires."""

    expiresAt: str | None
    """The deadline in RFC 3339, or null if the hold never expires."""
    expiresInMs: int | None
    """Milliseconds until the deadline. This is exact, whereas `expiresAt` is approximate."""
    holdId: str
    """The id that identifies this hold when it is confirmed, released or extended."""
    kind: NotRequired[str | None]
    """`COMMITTED` for a paid order with deferred fulfillment, or `BLOCK`. Absent for an ordinary reservation."""
    lines: list[HoldLine]
    """The hold's quantities, one line per stock row."""
    orderId: NotRequired[str | None]
    """The order that the hold belongs to. Such a hold can only be ended through its order."""
    owner: str | None
    """The owner that the stock is reserved for."""
    reason: NotRequired[str | None]
    """Why a block's units must not be sold."""
    status: str
    """`HELD`, `CONFIRMED`, `RELEASED`, `EXPIRED` or, for a block, `WRITTEN_OFF`."""


@final
class HoldList(TypedDict):
    """One page of holds."""

    holds: list[Hold]
    """The holds. Open ones are ordered by deadline, with undated ones last, and ended ones by when they ended."""
    next: str | None
    """The value of `after` for the next page, or null on the last page."""
    total: int
    """The number of matching holds on all pages."""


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


@final
class MergePreview(TypedDict):
    """The balances that a merge would leave."""

    stores: list[MergePreviewStore]
    """The stores that have a row of the merged item, ordered by id."""


@final
class MovementPage(TypedDict):
    """A page of ledger records."""

    movements: list[Record]
    """
    The movements, and also order events unless the request filters by store or item. The ledger is listed oldest first,
    and an item's history newest first.
    """
    next: int | None
    """The `after` value for the next page (`before` for an item's history), or null if there are no more records yet."""


@final
class NewHold(TypedDict):
    """Reserves stock in a new hold. Each line names a store or a group of stores."""

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowPartial: NotRequired[bool]
    """Whether to reserve as much of each line as is available, instead of all or nothing."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    expires: NotRequired[bool | None]
    """With `false`, the hold has no deadline."""
    holdId: NotRequired[HoldId | None]
    """The caller's id for the hold, which makes retries idempotent. Without it, one is generated."""
    lines: list[SourcedLineBody]
    """The lines to reserve."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    owner: NotRequired[Owner | None]
    """
    The caller's label for the hold's owner, such as a cart id. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    ttlSeconds: NotRequired[int | None]
    """The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies."""


@final
class NewHoldLines(TypedDict):
    """Replaces what an open hold reserves, all or nothing. Its own units count as available to it."""

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    lines: list[SourcedLineBody]
    """The lines that the hold reserves afterwards. With none, it stays open and reserves nothing."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""


@final
class NewScaleLabels(TypedDict):
    """Replaces the cluster's scale-label rules."""

    ifVersion: NotRequired[int | None]
    """If set, the request is refused with `version_conflict` unless the rules have this `version`, or with 0 there are none."""
    rules: list[ScaleLabel]
    """One rule for each prefix."""


@final
class OffSale(TypedDict):
    """What is off sale whatever its stock."""

    itemIds: list[ItemId]
    """The items under a stop-sale, with their aliases and the kits that contain them, ordered by id."""
    lots: NotRequired[list[StoppedLot]]
    """The recalled lots. Empty if there are none."""
    seq: int
    """The sequence number of the last ledger record that the lists include."""
    stores: list[StoreEntry]
    """The caller's stores that are paused or closed now, ordered by id."""
    timeZone: NotRequired[str | None]
    """The chain's time zone, in which a lot's last day ends. Absent until it is set, which means UTC."""
    upcoming: NotRequired[list[UpcomingItem]]
    """The items whose launch has yet to start, with their aliases and kits, ordered by id. Empty if there are none."""


@final
class Order(TypedDict):
    """An order as the API returns it, with its lines and payments."""

    authorized: NotRequired[bool]
    """True if the payments are left out, and an authorization among them has bought the order. Otherwise absent."""
    cancellations: NotRequired[list[OrderCancellation]]
    """The cancellations of committed units for which nothing is owed, oldest first. Empty if there are none."""
    committedAt: NotRequired[str | None]
    """When the order was committed without a payment, in RFC 3339."""
    createdAt: NotRequired[str | None]
    """When the order was placed, in RFC 3339. Absent on orders from before release 0.3."""
    edits: NotRequired[list[OrderEdit]]
    """The edits, oldest first. Empty if there are none."""
    expiresAt: str | None
    """The payment deadline in RFC 3339, or null if there is none."""
    expiresInMs: int | None
    """Milliseconds until the deadline. This is exact, whereas `expiresAt` is approximate."""
    fulfillment: str
    """
    `IMMEDIATE` or `DEFERRED`. Of a paid deferred order's lines, `reserved` is open, `confirmed` is fulfilled and `released` is
    cancelled.
    """
    fulfillments: NotRequired[list[Fulfillment]]
    """The shipments and pick-ups, oldest first. Empty if there are none."""
    hasOtherStores: NotRequired[bool]
    """
    True if the order is shared with stores that the caller has no access to, and otherwise absent. Their lines and refunds
    are left out, and so are all payments and amounts. A refund's `paymentId` is then `hidden`.
    """
    heldRefunds: NotRequired[list[HeldRefund]]
    """The refunds that must not be paid until a person releases them. Empty if there are none."""
    holdId: str
    """The id of the hold that reserves the order's goods."""
    lines: list[HoldLine]
    """The ordered items and their quantities, one line per stock row."""
    metadata: NotRequired[dict[str, str]]
    """The caller's labels. Absent if there are none."""
    orderId: str
    """The id that identifies this order in request paths."""
    owner: str | None
    """The owner that the stock is reserved for."""
    paidAt: NotRequired[str | None]
    """When the payment that is not `partial` was accepted, in RFC 3339."""
    paymentDue: NotRequired[bool]
    """True if the buyer has some of the order's goods, and no money has arrived for it. Otherwise absent."""
    payments: list[Payment]
    """The order's payments, in the order in which they were first reported. Empty if `hasOtherStores` is true."""
    ready: NotRequired[list[ReadyStore]]
    """The stores that have picked all of their open units. Empty if there are none."""
    reference: str | None
    """An external reference, such as a document number."""
    refundDue: bool
    """Whether the buyer is owed a refund, that is, whether any payment or refund has the status `REFUND_DUE`."""
    refunds: NotRequired[list[Refund]]
    """The refunds that are due or paid, oldest first. Empty if there are none."""
    rerouteGroupId: NotRequired[str | None]
    """The group within which its lines move if their rows become oversold. Absent if they never do."""
    returns: NotRequired[list[Return]]
    """The returns, oldest first. Empty if there are none."""
    status: str
    """
    `PLACED`, `COMMITTED`, `PAID`, `FULFILLED`, `CANCELLED` or `EXPIRED`. Only an order with deferred fulfillment becomes
    `COMMITTED` or `FULFILLED`.
    """
    version: NotRequired[int | None]
    """A number that rises with every change of the order, for `ifVersion`. Absent on records from before release 0.4."""
    withdrawnPayments: NotRequired[list[str]]
    """The `paymentId`s that were `REFUND_DUE` as a whole until they were charged back. Empty if there are none."""
    withdrawnRefunds: NotRequired[list[Refund]]
    """
    The refunds that must not be paid: dismissed, replaced, or of a payment that was charged back or revoked. Absent if there
    are none.
    """
    withheld: NotRequired[bool]
    """True if its remaining units must not leave until it is paid or committed, because a payment was revoked. Otherwise absent."""


@final
class OrderPage(TypedDict):
    """A page of orders."""

    next: int | None
    """The value of `after` for the next page, or null on the last page."""
    orders: list[Order]
    """The orders, in creation order."""


@final
class OrderPicks(TypedDict):
    """Says how many open units of a committed or paid order are set aside. No balance changes."""

    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: NotRequired[int | None]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: NotRequired[list[PickLine] | None]
    """The rows whose picks change. The others keep theirs. Without it, all open units are picked."""


@final
class OrdersAtRisk(TypedDict):
    """The open orders that compete for the stock of an oversold row."""

    next: int | None
    """The value of `after` for the next page, or null on the last page."""
    orders: list[Order]
    """The orders that reserve units on the row, oldest first."""
    shortBy: int
    """By how many units the row is oversold. If it is 0, no order is at risk."""


@final
class PlaceOrder(TypedDict):
    """Places an order. Exactly one of `lines` and `fromHoldId` is required."""

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    expectedLines: NotRequired[list[ExpectedLine] | None]
    """The basket that was priced, whatever its stores. Another basket is refused with 409."""
    expires: NotRequired[bool | None]
    """With `false`, the order has no deadline."""
    fromHoldId: NotRequired[HoldId | None]
    """An open hold that becomes the order's hold without releasing its stock."""
    fulfillment: NotRequired[Literal["IMMEDIATE", "DEFERRED"] | None]
    """`DEFERRED` (the default) keeps the goods on hand and reserved until fulfillment. `IMMEDIATE` sells them at payment, as at a till."""
    holdId: NotRequired[HoldId | None]
    """The id of the order's new hold. Without it, one is generated."""
    ifShort: NotRequired[Literal["REFUSE", "ACCEPT"] | None]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses an order from a hold with 409, and
    `ACCEPT` places it.
    """
    lines: NotRequired[list[SourcedLineBody] | None]
    """The ordered lines."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    metadata: NotRequired[Metadata | None]
    """The caller's labels, which the order keeps."""
    orderId: NotRequired[OrderId | None]
    """
    The caller's id for the order, which makes retries idempotent. Without it, one is generated, and a second checkout of
    the same cart returns the same order.
    """
    owner: NotRequired[Owner | None]
    """
    The caller's label for the order's owner. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    reference: NotRequired[Reference | None]
    """An external reference by which the order can be found, such as the shop's order number."""
    rerouteGroupId: NotRequired[GroupId | None]
    """
    Lets the unpicked units of a line move to another store of this group if their row becomes oversold. It is for orders that
    are shipped: it needs `DEFERRED`, and every line must name this group.
    """
    ttlSeconds: NotRequired[int | None]
    """
    How long the buyer has to pay, in seconds. Without it, an order keeps its cart's deadline, or else the cluster's
    `defaultOrderTtlMs` applies. A cart's deadline is never shortened.
    """


@final
class ReplaceOrderLines(TypedDict):
    """
    Replaces an order's lines, all or nothing. After payment, the lines restate the open units, with the same item totals unless
    there is an `editId`.
    """

    acceptUntil: NotRequired[str | None]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: NotRequired[bool]
    """Whether several stores may share a group line that no single store can supply."""
    amountMinor: NotRequired[int | None]
    """The amount that an edit gives back, in minor units. It requires `editId` and `currency`."""
    currency: NotRequired[Currency | None]
    """The currency of the amount."""
    editId: NotRequired[EditId | None]
    """The caller's id for an edit, which may change the item totals of a paid order. It makes retries idempotent."""
    holdId: NotRequired[HoldId | None]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    ifHoldId: NotRequired[HoldId | None]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: NotRequired[int | None]
    """
    If given, the request is refused unless this is still the order's `version`. An edit needs it once the order has had a
    cancellation, a fulfillment or another edit.
    """
    lines: list[SourcedLineBody]
    """The lines that the order reserves afterwards."""
    liveOnly: NotRequired[bool]
    """Whether to take no stock from a store that is silent."""
    reason: NotRequired[Reason | None]
    """Why the order was edited. It requires `editId`."""


Report = TypedDict(
    "Report",
    {
        "complete": bool,
        "days": list[ReportDay],
        "foundByUnit": NotRequired[list[UnitTotal]],
        "foundValue": NotRequired[list[Money]],
        "from": str,
        "itemsWithoutCost": NotRequired[int | None],
        "ledgerStartsAt": NotRequired[str | None],
        "losses": list[ReportLoss],
        "lostByUnit": NotRequired[list[UnitTotal]],
        "lostItems": NotRequired[list[LostItem]],
        "lostValue": NotRequired[list[Money]],
        "stores": list[ReportStore],
        "timeZone": NotRequired[str | None],
        "to": str,
        "total": ReportFigures,
        "unreadRecords": int,
    },
)


@final
class SnapshotLine3(TypedDict):
    """An open hold at the time of the snapshot, with the lines that still reserved stock."""

    hold: Hold


type SnapshotLine = SnapshotLine1 | SnapshotLine2 | SnapshotLine3 | SnapshotLine4 | SnapshotLine5
"""
One line of a snapshot. The header comes first, then the rows or holds, then the end marker. A snapshot without the end marker
is truncated.
"""


@final
class StockValueReport(TypedDict):
    """The value of the stock of some stores."""

    at: NotRequired[str | None]
    """The time of the value, in RFC 3339, if the request named one."""
    next: StoreId | None
    """The value of `after` for the next page, or null on the last page."""
    stores: list[StoreValue]
    """The stores, ordered by id. A page can be short, and still have a `next`."""


@final
class StocktakeLine(TypedDict):
    """One item of a stocktake."""

    counted: int | None
    """The sum of its tallies, or null if it has none."""
    countedAt: NotRequired[str | None]
    """When its count occurs, in RFC 3339. Absent for an uncounted row, unless a tally precedes `openedAt`."""
    expected: NotRequired[int | None]
    """What the books had at the time of the count. Absent if the count is superseded or has failed."""
    held: NotRequired[bool]
    """Whether it has late tallies that wait to be posted. Absent if not."""
    itemId: ItemId
    """The item."""
    moved: int
    """The row's net change between its first tally and its last. Unless it is 0, units may have been missed or counted twice."""
    name: NotRequired[ItemName | None]
    """Its name in the catalog."""
    onHand: int
    """The units on hand now."""
    result: NotRequired[LineResult | None]
    """What posting did. Before that, it is present only if posting would not book the count."""
    seq: NotRequired[int | None]
    """The sequence number of the booked count."""
    tallies: list[Tally]
    """Its tallies that are not withdrawn, oldest first."""
    unit: NotRequired[Unit | None]
    """The unit of its quantities, if they are not whole pieces."""
    variance: NotRequired[int | None]
    """What posting adds or has added to the units on hand. For an uncounted row, it is what `ZERO` does."""
    varianceValue: NotRequired[Money | None]
    """`variance` at the item's cost when it was counted. Absent if it has none, or the caller's role sees no costs."""


@final
class StocktakeReport(TypedDict):
    """A stocktake with one page of its lines."""

    blind: NotRequired[bool]
    """True if pages hide the book figures from those who count."""
    bookedItems: int
    """The number of counts in the ledger, those of zeroed rows included."""
    category: NotRequired[Reference | None]
    """The category that it covers, if it has one. Only reads have it."""
    countedItems: int
    """The number of items that have such a tally."""
    counters: NotRequired[list[Counter]]
    """Who counts in it. Only reads of an open stocktake have it."""
    endedAt: NotRequired[str | None]
    """When it was cancelled or its posting was complete, in RFC 3339."""
    failedItems: int
    """The number of counts that could not be booked."""
    heldItems: NotRequired[int | None]
    """The number of items whose late tallies wait to be posted. Only reads have it, and only if there are any."""
    lines: list[StocktakeLine]
    """The counted items by id, and then the uncounted rows."""
    linesRemoved: NotRequired[bool]
    """Whether its lines were removed after it ended, to make space for other stocktakes. Absent if not."""
    next: str | None
    """The value of `after` for the next page, or null on the last page."""
    openedAt: str
    """When it was opened, in RFC 3339."""
    openedBy: NotRequired[Actor | None]
    """Who opened it."""
    prefix: NotRequired[str | None]
    """The prefix of the items that it covers, if it has one."""
    reference: NotRequired[Reference | None]
    """Its label."""
    runId: NotRequired[RunId | None]
    """The run of its counts, which `holdfast undo` takes. Absent until one is booked, and on records from before release 0.4."""
    scopeItems: NotRequired[int | None]
    """The number of items that it covers, if it lists them."""
    status: StocktakeStatus
    """Its progress."""
    stocktakeId: StocktakeId
    """Its id."""
    storeId: StoreId
    """The store that is counted."""
    submitted: NotRequired[bool]
    """Whether it waits for a supervisor: a counter has submitted it, or it has held items. Only reads have it, and only if so."""
    tallies: int
    """The number of tallies that are not withdrawn."""
    uncounted: NotRequired[Uncounted | None]
    """What posting does with uncounted rows. Absent before it is posted."""
    version: NotRequired[int | None]
    """A number that changes with its tallies and status, for `ifVersion`. Absent on records from before release 0.5."""


@final
class StoreDirectory(TypedDict):
    """One page of the chain's stores."""

    next: StoreId | None
    """The value of `after` for the next page, or null on the last page."""
    stores: list[StoreEntry]
    """The stores that have rows or a record, ordered by id."""


@final
class StoreStatus(TypedDict):
    """A store's record, and what the cluster knows from its heartbeats."""

    agent: NotRequired[AgentReport | None]
    """In reads only: what its agent reported about itself and its till in the last heartbeat."""
    agents: NotRequired[list[StoreAgent]]
    """The last four processes that sent heartbeats, oldest first. Empty if there are none."""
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
    """The last ten silences that are over, oldest first. Empty if there are none."""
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
class StoreStatusPage(TypedDict):
    """One page of the stores that send heartbeats."""

    next: StoreId | None
    """The value of `after` for the next page, or null on the last page."""
    stores: list[StoreStatus]
    """The stores, ordered by id."""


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
class BatchBody(TypedDict):
    atomic: NotRequired[bool]
    """Whether all commands take effect or none does. If one is refused, the response is 409 `batch_aborted`. Only reversals and commands on rows, holds, orders and transfers may be in an atomic batch. Defaults to `false`."""
    commands: list[BatchCommand]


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


@final
class RecordedValues(TypedDict):
    """The settings of a row, or a catalog entry, at one time. It is empty if there is no such row or entry."""

    entry: NotRequired[CatalogItem | None]
    """The catalog entry. Before and after a change, `costHistory` has only the latest of the costs that the change has left alone."""
    row: NotRequired[RowSettings | None]
    """The row's settings."""


@final
class RunChange(TypedDict):
    """One command's change of a row's settings or of a catalog entry."""

    after: RecordedValues
    """The values after it."""
    before: RecordedValues
    """The values before the command."""
    current: RecordedValues
    """The values now."""
    itemId: ItemId
    """The item."""
    storeId: NotRequired[StoreId | None]
    """The row's store. Absent for a catalog entry."""


@final
class RunChangePage(TypedDict):
    """One page of a run's changes, oldest first. It can be short or empty and still have a `next`."""

    changes: list[RunChange]
    """The changes that the caller may see."""
    forgotten: int
    """The number of this page's changes that the cluster no longer keeps."""
    next: int | None
    """The `after` of the next page, or null on the last."""
    total: int
    """The number of the run's changes in all pages and stores."""


@final
class StoreChanges(TypedDict):
    """One batch of changes to a store's copy. Each record replaces the one with its id. Empty lists and false flags are absent."""

    blocks: NotRequired[list[Hold]]
    """New and changed blocks."""
    catalogDigest: NotRequired[str | None]
    """The catalog's digest, when the copy first has all of its changes, and after each further one."""
    current: NotRequired[bool]
    """Whether the stream has caught up, so that the copy has every change up to `cursor`."""
    cursor: Cursor
    """The feed position that the copy has reached. Its records can be newer."""
    items: NotRequired[list[CatalogItem]]
    """New and changed catalog entries."""
    loading: NotRequired[bool]
    """Whether the first load is incomplete."""
    movements: NotRequired[list[Movement]]
    """The store's movements, oldest first."""
    now: str
    """The node's clock, in RFC 3339."""
    orders: NotRequired[list[Order]]
    """New and changed orders that the store has to fulfil."""
    removedBlocks: NotRequired[list[str]]
    """The ids of holds that block nothing in the store."""
    removedItems: NotRequired[list[str]]
    """The items whose catalog entries were deleted."""
    removedOrders: NotRequired[list[str]]
    """The ids of orders that the store does not have to fulfil any more."""
    removedRows: NotRequired[list[str]]
    """The items whose rows were removed."""
    removedTransfers: NotRequired[list[str]]
    """The ids of transfers that have nothing in transit to the store."""
    requestsChanged: NotRequired[bool]
    """
    Whether a transfer that the store has to send was requested, shipped or cancelled. Read its requests again then, and
    whenever a stream first becomes current.
    """
    resume: str
    """The token with which any node continues after this line."""
    rows: NotRequired[list[StoreRow]]
    """New and changed rows."""
    scaleLabels: NotRequired[list[ScaleLabel]]
    """With `catalogDigest`, all scale-label rules."""
    stocktakes: NotRequired[list[Stocktake] | None]
    """All of the store's stocktakes, if one of them or a tally has changed."""
    storeChanged: NotRequired[bool]
    """Whether the store was paused, closed or opened. Read its record again in the same way."""
    totalRows: NotRequired[int | None]
    """While loading, the number of the store's rows."""
    transfers: NotRequired[list[Transfer]]
    """New and changed transfers and deliveries to the store."""
