# Generated from the OpenAPI document of holdfast-node. Do not edit: run scripts/sdk-python generate.
"""Request bodies that also take `UUID`, `datetime` and `date` values in place of strings.

Each type also accepts its namesake in `holdfast.types`, whose fields are mutable and hold strings.
"""

from collections.abc import Sequence
from datetime import date, datetime
from typing import Literal, NotRequired, ReadOnly, TypedDict
from uuid import UUID

from holdfast.types import (
    Actor,
    AgentReport,
    AttributeChanges,
    BatchCommandReverse,
    Code,
    CounterId,
    CounterStatus,
    Currency,
    DeadLetterId,
    Description,
    EditId,
    EventId,
    FulfillmentId,
    GroupId,
    HoldId,
    ItemCode,
    ItemCost,
    ItemId,
    ItemName,
    LotCode,
    LotUnits,
    MergeBalances,
    Metadata,
    NoticeDetails,
    OrderId,
    Owner,
    PaymentId,
    Place,
    QtyCounts,
    Quantity,
    Reason,
    Reference,
    RefundId,
    Reporter,
    ReturnId,
    Role,
    RoleName,
    RunId,
    Secret,
    SignalBasis,
    StocktakeId,
    StoreId,
    Strategy,
    SubscriptionId,
    TallyId,
    TradingState,
    TransferId,
    Unit,
    WebhookUrl,
)


class Adjust(TypedDict):
    """Adjusts a row's available stock."""

    delta: ReadOnly[int]
    """The number of units to add, or to remove if negative. It must not be 0."""
    expectedVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless the row is at this version."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero."""
    reason: ReadOnly[Reason]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""
    toSupplier: ReadOnly[NotRequired[bool]]
    """
    Whether the units went back to their supplier, which is no loss. `delta` must be negative. The reason is recorded after
    `supplier return: `, up to its usual length.
    """


class AgreementWithdrawal(TypedDict):
    """The rows whose agreeing book entries are withdrawn."""

    itemIds: ReadOnly[list[ItemId] | list[UUID]]
    """At most 5,000 items."""
    storeId: ReadOnly[StoreId | UUID]
    """The store."""


class AvailabilityQuery(TypedDict):
    """
    Asks for the availability of every listed item in every listed store, up to 125,000 pairs and 10,000 ids in a list. Exactly one
    of `storeIds` and `groupId` is required. A repeated id counts once, and a kit once for each component.
    """

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, `sellable` and `total` include the incoming units that are due between now and this time, in RFC 3339."""
    groupId: ReadOnly[NotRequired[GroupId | UUID | None]]
    """A group whose stores are read."""
    itemIds: ReadOnly[list[ItemId] | list[UUID]]
    """The items."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether nothing is sellable in a store that is silent."""
    storeIds: ReadOnly[NotRequired[list[StoreId] | list[UUID] | None]]
    """The stores."""


class BatchCommandExtend(TypedDict):
    """Extends a hold's deadline."""

    holdId: ReadOnly[HoldId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["extend"]]
    ttlSeconds: ReadOnly[int]
    """The new deadline, in seconds from now. It has no effect if the current deadline is later."""


class BatchCommandCreateSku(TypedDict):
    """Creates a stock row."""

    available: ReadOnly[int]
    """The opening quantity on hand, 0 or more."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    """The item that the new row counts."""
    op: ReadOnly[Literal["createSku"]]
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""
    storeId: ReadOnly[StoreId | UUID]
    """The store in which to create the row."""


class BatchCommandAdjust(TypedDict):
    """Adjusts a row's available stock."""

    delta: ReadOnly[int]
    """The number of units to add, or to remove if negative. It must not be 0."""
    expectedVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless the row is at this version."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero."""
    op: ReadOnly[Literal["adjust"]]
    reason: ReadOnly[Reason]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""
    storeId: ReadOnly[StoreId | UUID]
    toSupplier: ReadOnly[NotRequired[bool]]
    """
    Whether the units went back to their supplier, which is no loss. `delta` must be negative. The reason is recorded after
    `supplier return: `, up to its usual length.
    """


class BatchCommandCount(TypedDict):
    """Records a physical stock count."""

    asOfSeq: ReadOnly[NotRequired[int | None]]
    """
    The sequence number of the last movement that the count reflects. Later movements without their own `occurredAt` are
    treated as happening after the count.
    """
    bookEntry: ReadOnly[NotRequired[bool]]
    """Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf."""
    counted: ReadOnly[int]
    """The quantity that was counted."""
    deficit: ReadOnly[NotRequired[int]]
    """How far the books are below 0, so that 40 states an on hand of -40. It needs `bookEntry`, a `counted` of 0 and no `eventId`."""
    eventId: ReadOnly[NotRequired[EventId | UUID | None]]
    """The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    lastSeenSeq: ReadOnly[NotRequired[int | None]]
    """
    In place of `asOfSeq`: how far the sender had read the ledger. The count also includes goods that moved after that record
    and before `occurredAt`, but not confirms and `IMMEDIATE` payments, whose goods may still be on the shelf.
    """
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    op: ReadOnly[Literal["count"]]
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandSale(TypedDict):
    """Records a sale that has already happened."""

    eventId: ReadOnly[NotRequired[EventId | UUID | None]]
    """The id that the store assigned to this sale. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the sale happened, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    op: ReadOnly[Literal["sale"]]
    orderReference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The reference or id of the order whose goods were rung up. It need not exist yet."""
    qty: ReadOnly[Quantity]
    """The quantity sold."""
    qtyCounts: ReadOnly[NotRequired[QtyCounts | None]]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text note, such as why or where the sale happened."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandPolicy(TypedDict):
    """Changes a row's policy. An absent member stays unchanged."""

    backorderLimit: ReadOnly[NotRequired[int | None]]
    """The number of units that may be sold before they are in stock."""
    expectedVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused unless the row has this version."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    lowStockAt: ReadOnly[NotRequired[int | None]]
    """The sellable quantity at or below which the row is low on stock. Null removes the level."""
    op: ReadOnly[Literal["policy"]]
    plannedSafetyStock: ReadOnly[NotRequired[int | None]]
    """Sets the safety stock to this or to the last `safetyStock` that was set, whichever is larger. It is for planning jobs."""
    rankingBuffer: ReadOnly[NotRequired[int | None]]
    """
    The units, including the safety stock, that sourcing treats as doubtful when it ranks stores. It changes nothing that is
    sellable.
    """
    safetyStock: ReadOnly[NotRequired[int | None]]
    """The number of units that holds may not reserve."""
    signalBasis: ReadOnly[NotRequired[SignalBasis | None]]
    """What signals and the low-stock list follow: `SELLABLE` (the default), or `SHELF`, which leaves out the backorder limit."""
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandRetire(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    op: ReadOnly[Literal["retire"]]
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandReactivate(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    op: ReadOnly[Literal["reactivate"]]
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandRemove(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    op: ReadOnly[Literal["remove"]]
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandSetGroup(TypedDict):
    """Creates or replaces a group."""

    groupId: ReadOnly[GroupId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the group has this `version`, or with 0 does not exist."""
    op: ReadOnly[Literal["setGroup"]]
    storeIds: ReadOnly[list[StoreId] | list[UUID]]
    """The stores in order of preference. A repeated store keeps its first position."""
    strategy: ReadOnly[NotRequired[Strategy | None]]
    """
    How the group chooses among stores that can supply equally many lines. If absent, a new group is `ORDERED` and an existing
    one keeps its strategy.
    """


class BatchCommandDeleteGroup(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    groupId: ReadOnly[GroupId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["deleteGroup"]]


class BatchCommandRefundOrder(TypedDict):
    """Records that a refund has been paid, or has failed. Exactly one of `paymentId` and `refundId` is required."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """What was paid for a refund without an amount, in minor units. It requires `refundId` and `currency`, and may follow later."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    failed: ReadOnly[NotRequired[bool]]
    """Whether the refund has failed at the payment provider. It is then due again, under a new key."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["refundOrder"]]
    orderId: ReadOnly[OrderId | UUID]
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """A payment that is `REFUND_DUE` as a whole."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """One of the order's `refunds` or `withdrawnRefunds`."""
    refundKey: ReadOnly[NotRequired[RefundId | UUID | None]]
    """
    The idempotency key under which the refund was sent. Without it, a failure is that of the refund's first key, and a
    payout that of its current one.
    """


class BatchCommandExtendOrder(TypedDict):
    """Extends an unpaid order's deadline."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["extendOrder"]]
    orderId: ReadOnly[OrderId | UUID]
    ttlSeconds: ReadOnly[int]
    """The new deadline, in seconds from now. It has no effect if the current deadline is later."""


class BatchCommandCommitOrder(TypedDict):
    """Commits a deferred order without a payment, as for cash on delivery or an invoice."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` commits."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["commitOrder"]]
    orderId: ReadOnly[OrderId | UUID]
    reacquire: ReadOnly[NotRequired[bool | None]]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


class BatchCommandRerouteOrder(TypedDict):
    """Moves the unpicked units of an order with a `rerouteGroupId` off oversold rows. If none may or can move, the order stays as it is."""

    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["rerouteOrder"]]
    orderId: ReadOnly[OrderId | UUID]


class BatchCommandRequestRefund(TypedDict):
    """Makes a refund due, or records one that was paid already, in any state of the order."""

    amountMinor: ReadOnly[int]
    """The amount to refund, in minor units."""
    currency: ReadOnly[Currency]
    """The currency of the amount."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["requestRefund"]]
    orderId: ReadOnly[OrderId | UUID]
    paid: ReadOnly[NotRequired[bool]]
    """Whether the payment provider has paid the refund already. It is then never due."""
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """The payment to refund. Without it, the order's payments share the amount."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    refundId: ReadOnly[RefundId | UUID]
    """The refund's id, unique within the order, which makes retries idempotent."""


class BatchCommandRecordChargeback(TypedDict):
    """Records that the buyer's bank has taken a payment back. The refunds that are due from it are withdrawn."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["recordChargeback"]]
    orderId: ReadOnly[OrderId | UUID]
    paymentId: ReadOnly[PaymentId | UUID]
    """The payment provider's id for the payment."""


class BatchCommandReverseChargeback(TypedDict):
    """Records that a dispute was won. The refunds that its chargeback withdrew become due again."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["reverseChargeback"]]
    orderId: ReadOnly[OrderId | UUID]
    paymentId: ReadOnly[PaymentId | UUID]
    """The payment that was charged back."""


class BatchCommandReleaseRefund(TypedDict):
    """Makes a held or dismissed refund due. Exactly one of `refundId` and `paymentId` is required."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount to refund in its place, in minor units. It requires `currency`."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["releaseRefund"]]
    orderId: ReadOnly[OrderId | UUID]
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """A deposit that is held as a whole, and so has no `refundId`."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """One of the order's `heldRefunds`."""


class BatchCommandDismissRefund(TypedDict):
    """Withdraws a refund that is held or due, because it is not owed. Exactly one of `refundId` and `paymentId` is required."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    op: ReadOnly[Literal["dismissRefund"]]
    orderId: ReadOnly[OrderId | UUID]
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """A payment that is held or due as a whole, and so has no `refundId`."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """One of the order's `heldRefunds` or `refunds`."""


class BatchCommandShipTransfer(TypedDict):
    """Ships the goods of a requested transfer."""

    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods left, in RFC 3339. With it, they are booked whatever the stock, and even if the request was cancelled."""
    op: ReadOnly[Literal["shipTransfer"]]
    qty: ReadOnly[NotRequired[int | None]]
    """The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request."""
    transferId: ReadOnly[TransferId | UUID]


class BatchCommandCloseTransfer(TypedDict):
    """Closes a transfer whose remaining units will not arrive."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units are in transit."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the units were found to be missing, in RFC 3339. It dates the loss."""
    op: ReadOnly[Literal["closeTransfer"]]
    reason: ReadOnly[Reason]
    """The reason for the shortfall."""
    transferId: ReadOnly[TransferId | UUID]


class BatchCommandCancelTransfer(TypedDict):
    """Cancels a transfer."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods were back in the source store, in RFC 3339."""
    op: ReadOnly[Literal["cancelTransfer"]]
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    transferId: ReadOnly[TransferId | UUID]


class BatchCommandSubscribe(TypedDict):
    """Creates a webhook subscription. If the id exists and all other fields match, the request rotates its secret."""

    description: ReadOnly[NotRequired[Description | None]]
    """A human-readable description."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["subscribe"]]
    orderEvents: ReadOnly[NotRequired[bool]]
    """Whether order events are sent instead of movements. It excludes `signals`."""
    secret: ReadOnly[Secret]
    """The secret with which webhook messages are signed."""
    signals: ReadOnly[
        NotRequired[list[Literal["LOW_STOCK", "OUT_OF_STOCK", "BACK_IN_STOCK", "LOW_STOCK_CLEARED"]]]
    ]
    """If not empty, only movements with one of these signals are sent."""
    storeId: ReadOnly[StoreId | UUID]
    """The store whose movements or order events are sent. With `orderEvents`, `*` means all stores."""
    subscriptionId: ReadOnly[NotRequired[SubscriptionId | UUID | None]]
    """The caller's id for the subscription, which makes retries idempotent. Without it, one is generated."""
    url: ReadOnly[WebhookUrl]
    """The URL that webhook messages are posted to."""


class BatchCommandUnsubscribe(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["unsubscribe"]]
    subscriptionId: ReadOnly[SubscriptionId | UUID]


class BatchCommandDeadLetter(TypedDict):
    """Stores an undeliverable message as a dead letter."""

    bodyBase64: ReadOnly[str]
    """The message as base64. It may contain arbitrary bytes."""
    deadLetterId: ReadOnly[NotRequired[DeadLetterId | UUID | None]]
    """The dead letter id. Generated if absent."""
    direction: ReadOnly[Literal["TO_STORE", "FROM_STORE"]]
    """`TO_STORE` or `FROM_STORE`."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["deadLetter"]]
    reason: ReadOnly[Reason]
    """Why the message could not be delivered."""
    storeId: ReadOnly[StoreId | UUID]
    """The store that the message was addressed to or came from."""


class BatchCommandRequeueDeadLetter(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    deadLetterId: ReadOnly[DeadLetterId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["requeueDeadLetter"]]


class BatchCommandRemoveDeadLetter(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    deadLetterId: ReadOnly[DeadLetterId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["removeDeadLetter"]]


class BatchCommandDeleteCatalogItem(TypedDict):
    """Deletes an item's catalog entry."""

    correction: ReadOnly[NotRequired[bool]]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`."""
    itemId: ReadOnly[ItemId | UUID]
    op: ReadOnly[Literal["deleteCatalogItem"]]


class BatchCommandStopMonitoring(TypedDict):
    """The empty body of a request without parameters, such as retiring a row."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["stopMonitoring"]]
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandNotice(TypedDict):
    """A notice about a store's event. It is stored as a dead letter, and closes by itself if the event settles or is voided."""

    cause: ReadOnly[NotRequired[str | None]]
    """
    The cause by which the notice is grouped and translated, such as `over_receipt`. Without it, the
    cause is the code in `reason`.
    """
    details: ReadOnly[NotRequired[NoticeDetails]]
    """Further members of the letter's body, such as `itemId` and `orderId`. Defaults to `{}`."""
    eventId: ReadOnly[EventId | UUID]
    """The event, which need not have been booked. It has at most one notice."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["notice"]]
    reason: ReadOnly[Reason]
    """An error code, a colon and a space, and then what to check."""
    storeId: ReadOnly[StoreId | UUID]


class BookEntry(TypedDict):
    """The quantity that another system's books had of one item."""

    counted: ReadOnly[int]
    """The units on hand."""
    deficit: ReadOnly[NotRequired[int]]
    """How far the books are below 0. `counted` must then be 0."""
    itemId: ReadOnly[ItemId | UUID]
    """The item."""


class Cancel(TypedDict):
    """Cancels a transfer."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods were back in the source store, in RFC 3339."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""


class ChargebackReversal(TypedDict):
    """Records that a dispute was won. The refunds that its chargeback withdrew become due again."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: ReadOnly[PaymentId | UUID]
    """The payment that was charged back."""


class Close(TypedDict):
    """Closes a transfer whose remaining units will not arrive."""

    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units are in transit."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the units were found to be missing, in RFC 3339. It dates the loss."""
    reason: ReadOnly[Reason]
    """The reason for the shortfall."""


class CommitOrder(TypedDict):
    """Commits a deferred order without a payment, as for cash on delivery or an invoice."""

    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` commits."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    reacquire: ReadOnly[NotRequired[bool | None]]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


class Component(TypedDict):
    """A part of a kit."""

    itemId: ReadOnly[ItemId | UUID]
    """The item that is stocked."""
    qty: ReadOnly[Quantity]
    """Its number of units in one kit."""


class Confirm(TypedDict):
    """Confirms a hold's line as sold. The store and item are in the path."""

    force: ReadOnly[NotRequired[bool]]
    """Whether the sale may take blocked units."""
    holdId: ReadOnly[HoldId | UUID]
    """The hold to confirm."""
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
    `occurredAt` or `force`, they are always sold.
    """
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired."""
    qty: ReadOnly[NotRequired[Quantity | None]]
    """The quantity to confirm. If absent, the whole hold is confirmed."""
    reacquire: ReadOnly[NotRequired[bool]]
    """If the hold has expired, try to reserve its stock again. Defaults to `false`."""


class Count(TypedDict):
    """Records a physical stock count."""

    asOfSeq: ReadOnly[NotRequired[int | None]]
    """
    The sequence number of the last movement that the count reflects. Later movements without their own `occurredAt` are
    treated as happening after the count.
    """
    bookEntry: ReadOnly[NotRequired[bool]]
    """Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf."""
    counted: ReadOnly[int]
    """The quantity that was counted."""
    deficit: ReadOnly[NotRequired[int]]
    """How far the books are below 0, so that 40 states an on hand of -40. It needs `bookEntry`, a `counted` of 0 and no `eventId`."""
    eventId: ReadOnly[NotRequired[EventId | UUID | None]]
    """The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    lastSeenSeq: ReadOnly[NotRequired[int | None]]
    """
    In place of `asOfSeq`: how far the sender had read the ledger. The count also includes goods that moved after that record
    and before `occurredAt`, but not confirms and `IMMEDIATE` payments, whose goods may still be on the shelf.
    """
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""


class CounterReport(TypedDict):
    """Says how far a device or a person is with counting."""

    counterId: ReadOnly[CounterId | UUID]
    """The caller's id. A known id replaces that counter's report."""
    name: ReadOnly[NotRequired[Reference | UUID | None]]
    """The name by which colleagues know it."""
    status: ReadOnly[CounterStatus]
    """How far it is."""


class EventLine(TypedDict):
    """Units of one item that the store handed over."""

    code: ReadOnly[NotRequired[Code | None]]
    """A barcode from the catalog, in place of `itemId`. `qty` is then multiplied by the code's quantity."""
    itemId: ReadOnly[NotRequired[ItemId | UUID | None]]
    """The item. A line needs it or `code`."""
    qty: ReadOnly[Quantity]
    storeId: ReadOnly[NotRequired[StoreId | UUID | None]]
    """If given, it must be the reporting store."""


class ExpectedLine(TypedDict):
    """A line of the basket that was priced, whatever its store."""

    itemId: ReadOnly[ItemId | UUID]
    """The item or the kit, as it was ordered."""
    qty: ReadOnly[Quantity]
    """The number of units."""


class GroupStores(TypedDict):
    """Creates or replaces a group."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the group has this `version`, or with 0 does not exist."""
    storeIds: ReadOnly[list[StoreId] | list[UUID]]
    """The stores in order of preference. A repeated store keeps its first position."""
    strategy: ReadOnly[NotRequired[Strategy | None]]
    """
    How the group chooses among stores that can supply equally many lines. If absent, a new group is `ORDERED` and an existing
    one keeps its strategy.
    """


class ItemMerge(TypedDict):
    """Renames an item, or merges it into another. The old id stays an alias."""

    balances: ReadOnly[NotRequired[MergeBalances | None]]
    """Whether to add the balances, or keep the target's. Required if any store has rows of both items."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the merged item's entry has this `version`, or with 0 does not exist."""
    into: ReadOnly[ItemId | UUID]
    """The item that takes over its stock, open claims, incoming goods and codes. It need not exist."""


class LineBody(TypedDict):
    """A quantity of one item in one store."""

    itemId: ReadOnly[ItemId | UUID]
    """The item that this line refers to."""
    qty: ReadOnly[Quantity]
    """The number of units of the item."""
    storeId: ReadOnly[StoreId | UUID]
    """The store whose stock this line refers to."""


class NewApiKey(TypedDict):
    """Creates an API key with at least one role."""

    limitedRoles: ReadOnly[NotRequired[list[RoleName]]]
    """Further roles, such as `browse`, `till` or `floor`."""
    name: ReadOnly[Actor]
    """The key's name, which is recorded as the actor of every command sent with it."""
    roles: ReadOnly[list[Role]]
    """The key's roles. Limited roles are accepted here too."""
    secretHash: ReadOnly[NotRequired[str | None]]
    """
    The hex-encoded SHA-256 of a secret that the client generated, so that the secret itself stays with the client. If absent,
    the node generates a secret and returns it once.
    """
    stores: ReadOnly[NotRequired[list[StoreId] | list[UUID] | None]]
    """The stores that the key is restricted to. If absent, it has access to all stores."""


class NewBlock(TypedDict):
    """Takes units off sale until they are released or written off. It is never refused for lack of stock."""

    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The caller's id for the block, which makes retries idempotent. Without it, one is generated."""
    lines: ReadOnly[Sequence[LineBody]]
    """The units to block."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. The lines must then be of one item."""
    reason: ReadOnly[Reason]
    """Why the units must not be sold, such as "damaged", "quarantined" or "recalled"."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The business document behind the block, such as a recall notice."""


class NewChargeback(TypedDict):
    """Records that the buyer's bank has taken a payment back. The refunds that are due from it are withdrawn."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: ReadOnly[PaymentId | UUID]
    """The payment provider's id for the payment."""


class NewDeadLetter(TypedDict):
    """Stores an undeliverable message as a dead letter."""

    bodyBase64: ReadOnly[str]
    """The message as base64. It may contain arbitrary bytes."""
    deadLetterId: ReadOnly[NotRequired[DeadLetterId | UUID | None]]
    """The dead letter id. Generated if absent."""
    direction: ReadOnly[Literal["TO_STORE", "FROM_STORE"]]
    """`TO_STORE` or `FROM_STORE`."""
    reason: ReadOnly[Reason]
    """Why the message could not be delivered."""
    storeId: ReadOnly[StoreId | UUID]
    """The store that the message was addressed to or came from."""


class NewEnrolment(TypedDict):
    """Creates a code with which one device gets an API key for one store."""

    name: ReadOnly[Actor]
    """The name of the device's key, which is recorded as the actor of its commands."""
    role: ReadOnly[NotRequired[RoleName | None]]
    """The device's role: `floor`, which is the default, `stock`, `till` or `browse`. A store's agent needs `stock`."""
    storeId: ReadOnly[StoreId | UUID]
    """The device's store."""


class NewFeedTicket(TypedDict):
    """Requests a feed ticket."""

    stores: ReadOnly[NotRequired[list[StoreId] | list[UUID] | None]]
    """Restricts the ticket to these of the caller's stores. If absent, the ticket has the caller's scope."""
    ttlSeconds: ReadOnly[NotRequired[int | None]]
    """How long the ticket can open streams, in seconds. Defaults to 300."""


class NewFulfillment(TypedDict):
    """Records that units of a paid order have left their stores."""

    force: ReadOnly[NotRequired[bool]]
    """Whether the fulfillment may take blocked units."""
    fulfillmentId: ReadOnly[FulfillmentId | UUID]
    """The caller's id for the shipment or pick-up, which makes retries idempotent."""
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """
    If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all. With a
    `reporter`, it may also be the units that this reporter has yet to report.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The units that left. Without it, all open units."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the units left, in RFC 3339. With it, the fulfillment is booked even if it takes blocked units."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""


class NewLaunch(TypedDict):
    """Begins an item's launch, or replaces both of its terms and keeps its counters."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the launch has this `version`, or with 0 does not exist."""
    limitPerOwner: ReadOnly[NotRequired[Quantity | None]]
    """The most units that one owner may hold and have bought, in all stores and kits. If absent, there is no limit."""
    startsAt: ReadOnly[NotRequired[str | datetime | None]]
    """Until this time, carts and orders of the item and its kits are refused. If absent, the sale has started."""


class NewRefund(TypedDict):
    """Makes a refund due, or records one that was paid already, in any state of the order."""

    amountMinor: ReadOnly[int]
    """The amount to refund, in minor units."""
    currency: ReadOnly[Currency]
    """The currency of the amount."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    paid: ReadOnly[NotRequired[bool]]
    """Whether the payment provider has paid the refund already. It is then never due."""
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """The payment to refund. Without it, the order's payments share the amount."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    refundId: ReadOnly[RefundId | UUID]
    """The refund's id, unique within the order, which makes retries idempotent."""


class NewReturn(TypedDict):
    """Takes back units that have left with an order."""

    blocked: ReadOnly[NotRequired[bool]]
    """Whether the units are not sellable. They then arrive in a new block."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[Sequence[LineBody]]
    """The returned units, each under the store that it left from."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. The lines must then be of one item."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the units came back, in RFC 3339."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason, which is also the reason of the block."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""
    returnId: ReadOnly[ReturnId | UUID]
    """The caller's id for the return, which makes retries idempotent."""
    toStoreId: ReadOnly[NotRequired[StoreId | UUID | None]]
    """The store that receives the units. Without it, each goes back to the store that it left from."""


class NewSku(TypedDict):
    """Creates a stock row."""

    available: ReadOnly[int]
    """The opening quantity on hand, 0 or more."""
    itemId: ReadOnly[ItemId | UUID]
    """The item that the new row counts."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""
    storeId: ReadOnly[StoreId | UUID]
    """The store in which to create the row."""


class NewStocktake(TypedDict):
    """Opens a stocktake. Without `itemIds`, `prefix` or `category` it covers the whole store."""

    blind: ReadOnly[NotRequired[bool]]
    """Whether pages hide the book figures from those who count. The API still returns them."""
    category: ReadOnly[NotRequired[Reference | UUID | None]]
    """Covers only the items of this category, up to 10,000."""
    itemIds: ReadOnly[NotRequired[list[ItemId] | list[UUID] | None]]
    """Covers only these items."""
    prefix: ReadOnly[NotRequired[str | None]]
    """Covers only the items whose id starts with this text."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """A label, such as the aisle."""
    stocktakeId: ReadOnly[NotRequired[StocktakeId | UUID | None]]
    """The stocktake's id, which makes retries idempotent. Without it, the cluster generates one."""
    storeId: ReadOnly[StoreId | UUID]
    """The store that is counted."""


class NewStopSale(TypedDict):
    """Stops the sale of an item and its kits in every store."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the stop-sale has this `version`, or with 0 does not exist."""
    reason: ReadOnly[Reason]
    """The reason that staff see, such as the number of a recall."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. Its undo resumes the sale."""


class NewSubscription(TypedDict):
    """Creates a webhook subscription. If the id exists and all other fields match, the request rotates its secret."""

    description: ReadOnly[NotRequired[Description | None]]
    """A human-readable description."""
    orderEvents: ReadOnly[NotRequired[bool]]
    """Whether order events are sent instead of movements. It excludes `signals`."""
    secret: ReadOnly[Secret]
    """The secret with which webhook messages are signed."""
    signals: ReadOnly[
        NotRequired[list[Literal["LOW_STOCK", "OUT_OF_STOCK", "BACK_IN_STOCK", "LOW_STOCK_CLEARED"]]]
    ]
    """If not empty, only movements with one of these signals are sent."""
    storeId: ReadOnly[StoreId | UUID]
    """The store whose movements or order events are sent. With `orderEvents`, `*` means all stores."""
    subscriptionId: ReadOnly[NotRequired[SubscriptionId | UUID | None]]
    """The caller's id for the subscription, which makes retries idempotent. Without it, one is generated."""
    url: ReadOnly[WebhookUrl]
    """The URL that webhook messages are posted to."""


class NewTally(TypedDict):
    """The units of one item that were found in one place. It names the item by `itemId` or by `code`."""

    acceptLate: ReadOnly[NotRequired[bool]]
    """Keeps the tally even if the stocktake is no longer open. All tallies of a request must agree on it."""
    code: ReadOnly[NotRequired[Code | None]]
    """A barcode of the item."""
    itemId: ReadOnly[NotRequired[ItemId | UUID | None]]
    """The item."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When they were counted, in RFC 3339. Without it, a new tally occurs on arrival and a correction keeps its time."""
    place: ReadOnly[NotRequired[Place | None]]
    """Where they were found. The item's count occurs at its last tally in `SALES_FLOOR`, or else at its last tally."""
    qty: ReadOnly[int]
    """How many were found. With the code of a case, it is the number of cases."""
    revision: ReadOnly[NotRequired[int]]
    """Raise it with each correction. A lower revision than the stored one is ignored, so a delayed retry cannot undo a correction. Defaults to `0`."""
    tallyId: ReadOnly[TallyId | UUID]
    """The caller's id. Sending a known id again corrects that tally."""
    withdrawn: ReadOnly[NotRequired[bool]]
    """Whether the tally is taken back. That differs from a quantity of 0, which counts the place as empty."""


class NewTimeZone(TypedDict):
    """Sets the chain's time zone."""

    timeZone: ReadOnly[Reference | UUID]
    """An IANA name, such as `Europe/Madrid`."""


class NewTransfer(TypedDict):
    """
    Ships goods between two stores, or announces a supplier's delivery. A delivery has no `fromStoreId`, and needs an
    `expectedAt` or a `supplier`.
    """

    atOnce: ReadOnly[NotRequired[bool]]
    """Whether the goods of a transfer between stores arrive in the same step."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The cost at which a supplier's goods were ordered. Receipts that state none are booked at it."""
    expectedAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods are expected, in RFC 3339. Passing this time never makes stock arrive."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    fromBlockId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """A block whose units are shipped. They are not incoming, and arrive in a new block."""
    fromStoreId: ReadOnly[NotRequired[StoreId | UUID | None]]
    """The source store, whose stock the transfer takes."""
    itemId: ReadOnly[ItemId | UUID]
    """The item to send."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. Without one, a store's transfer carries the lots that it may have taken."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock."""
    qty: ReadOnly[Quantity]
    """The number of units."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The business document behind the transfer, such as a purchase order."""
    requested: ReadOnly[NotRequired[bool]]
    """Whether the goods have yet to be packed. The units are reserved, and stay on hand until the request is shipped."""
    supplier: ReadOnly[NotRequired[Reference | UUID | None]]
    """The name of the supplier of a delivery."""
    toStoreId: ReadOnly[StoreId | UUID]
    """The destination store."""
    transferId: ReadOnly[NotRequired[TransferId | UUID | None]]
    """The caller's id for the transfer, which makes retries idempotent. Without it, one is generated."""


class PayOrder(TypedDict):
    """Passes on a payment provider's report. The reports of one payment may arrive in any order, and more than once."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount in the currency's minor units of ISO 4217. It requires `currency`."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    expectedLines: ReadOnly[NotRequired[Sequence[ExpectedLine] | None]]
    """The basket that was priced, whatever its stores. If the order has another, the payment is `REFUND_DUE`."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """
    The order's `holdId` when the buyer agreed to pay. If the lines were replaced since, the payment is `REFUND_DUE`.
    So it is without this or `expectedLines`, if an item's total has risen since the order was placed.
    """
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """
    What to do if the goods of a line are gone: with `REFUSE` (the default) the payment is `REFUND_DUE`, and with
    `ACCEPT` it buys the order.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    merge: ReadOnly[NotRequired[bool]]
    """With `false`, a report is refused if it is a failure after a success, or adds or omits the amount of one."""
    outcome: ReadOnly[Literal["PENDING", "AUTHORIZED", "SUCCEEDED", "FAILED", "REVOKED"]]
    """
    `PENDING` changes nothing. `AUTHORIZED` commits the order, and `SUCCEEDED` says that the money has arrived. `FAILED` is a
    declined attempt. `REVOKED` says that an authorization or a success has brought no money after all.
    """
    partial: ReadOnly[NotRequired[bool]]
    """
    Whether this is a deposit or a gift card that covers only part of the price. It sells nothing, and is due for a refund if the
    order ends unpaid.
    """
    paymentId: ReadOnly[PaymentId | UUID]
    """The payment provider's id for the payment."""
    reacquire: ReadOnly[NotRequired[bool | None]]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


class PickLine(TypedDict):
    """The picked units of one row."""

    ifPicked: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units of the row are picked so far."""
    itemId: ReadOnly[ItemId | UUID]
    """The item. For a kit, name each component."""
    qty: ReadOnly[int]
    """How many open units are now set aside in total. 0 puts them all back."""
    storeId: ReadOnly[StoreId | UUID]
    """The store that has picked them."""


class Receive(TypedDict):
    """Records a receipt of goods."""

    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The invoice cost of a `DELIVERY`. Defaults to that of the expected delivery that has its `reference`."""
    eventId: ReadOnly[NotRequired[EventId | UUID | None]]
    """The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    kind: ReadOnly[NotRequired[Literal["DELIVERY", "RETURN"]]]
    """`DELIVERY` (the default) or `RETURN`."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    qty: ReadOnly[Quantity]
    """The quantity received."""
    qtyCounts: ReadOnly[NotRequired[QtyCounts | None]]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""


class ReceiveTransfer(TypedDict):
    """Records the receipt of a transfer at its destination."""

    allowExcess: ReadOnly[NotRequired[bool]]
    """Whether `qty` may exceed what is in transit or, between stores, was lost there. All of it is booked."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The invoice cost of a supplier's goods. Defaults to the delivery's."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """
    If given, the request is refused unless this many units are in transit. With a `reporter`, it may also be the units that
    this reporter has yet to report.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. Defaults to the lots that were shipped or announced."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods arrived, in RFC 3339. A time before `shippedAt` is refused."""
    qty: ReadOnly[NotRequired[Quantity | None]]
    """The quantity received. Defaults to everything still in transit."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""


class RefundDismissal(TypedDict):
    """Withdraws a refund that is held or due, because it is not owed. Exactly one of `refundId` and `paymentId` is required."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """A payment that is held or due as a whole, and so has no `refundId`."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """One of the order's `heldRefunds` or `refunds`."""


class RefundOrder(TypedDict):
    """Records that a refund has been paid, or has failed. Exactly one of `paymentId` and `refundId` is required."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """What was paid for a refund without an amount, in minor units. It requires `refundId` and `currency`, and may follow later."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    failed: ReadOnly[NotRequired[bool]]
    """Whether the refund has failed at the payment provider. It is then due again, under a new key."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """A payment that is `REFUND_DUE` as a whole."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """One of the order's `refunds` or `withdrawnRefunds`."""
    refundKey: ReadOnly[NotRequired[RefundId | UUID | None]]
    """
    The idempotency key under which the refund was sent. Without it, a failure is that of the refund's first key, and a
    payout that of its current one.
    """


class RefundRelease(TypedDict):
    """Makes a held or dismissed refund due. Exactly one of `refundId` and `paymentId` is required."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount to refund in its place, in minor units. It requires `currency`."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    paymentId: ReadOnly[NotRequired[PaymentId | UUID | None]]
    """A deposit that is held as a whole, and so has no `refundId`."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """One of the order's `heldRefunds`."""


class Release(TypedDict):
    """Releases a hold's line. The store and item are in the path."""

    holdId: ReadOnly[HoldId | UUID]
    """The hold to release."""
    qty: ReadOnly[NotRequired[Quantity | None]]
    """The quantity to release. If absent, the whole hold is released."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""


class ReleaseHold(TypedDict):
    """Releases all or part of a hold."""

    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The lines to release. If absent, everything still reserved is released."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""


class RequestShipment(TypedDict):
    """Ships the goods of a requested transfer."""

    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods left, in RFC 3339. With it, they are booked whatever the stock, and even if the request was cancelled."""
    qty: ReadOnly[NotRequired[int | None]]
    """The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request."""


class RerouteOrder(TypedDict):
    """Moves the unpicked units of an order with a `rerouteGroupId` off oversold rows. If none may or can move, the order stays as it is."""

    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""


class Reserve(TypedDict):
    """Creates a single-line hold. The store and item are in the path."""

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the hold may also take incoming units that are due by this time, in RFC 3339."""
    allowPartial: ReadOnly[NotRequired[bool]]
    """If stock is insufficient, reserve what is available instead of refusing. Defaults to `false`."""
    expires: ReadOnly[NotRequired[bool | None]]
    """With `false`, the hold has no deadline."""
    force: ReadOnly[NotRequired[bool]]
    """Whether to reserve the units even beyond what is sellable, because they are in the caller's hand. It needs the `stock` role."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The hold id. Generated if absent."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    owner: ReadOnly[NotRequired[Owner | UUID | None]]
    """The owner that the stock is reserved for."""
    qty: ReadOnly[Quantity]
    """The number of units to reserve."""
    ttlSeconds: ReadOnly[NotRequired[int | None]]
    """The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies."""


class Sale(TypedDict):
    """Records a sale that has already happened."""

    eventId: ReadOnly[NotRequired[EventId | UUID | None]]
    """The id that the store assigned to this sale. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the sale happened, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    orderReference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The reference or id of the order whose goods were rung up. It need not exist yet."""
    qty: ReadOnly[Quantity]
    """The quantity sold."""
    qtyCounts: ReadOnly[NotRequired[QtyCounts | None]]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text note, such as why or where the sale happened."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""


class SourcedLineBody(TypedDict):
    """A quantity of an item, from a store or from a group of stores. Exactly one of `storeId` and `groupId` is required."""

    allowSplit: ReadOnly[NotRequired[bool | None]]
    """Whether several stores of the group may share the line. It overrides the request's `allowSplit`."""
    force: ReadOnly[NotRequired[bool]]
    """
    Whether to reserve the units even beyond what is sellable, because they are in the caller's hand. It needs a `storeId` and
    the `stock` role, and can leave the row oversold.
    """
    groupId: ReadOnly[NotRequired[GroupId | UUID | None]]
    """The group from which the cluster chooses a store."""
    itemId: ReadOnly[ItemId | UUID]
    """The item to reserve."""
    qty: ReadOnly[Quantity]
    """The number of units."""
    storeId: ReadOnly[NotRequired[StoreId | UUID | None]]
    """The store that supplies the line."""


class StoreChange(TypedDict):
    """Creates or changes a store's record. A member that is absent stays as it is, and null removes it."""

    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the record has this `version`, or with 0 does not exist."""
    name: ReadOnly[NotRequired[ItemName | None]]
    """The name that people know the store by."""
    pausedFrom: ReadOnly[NotRequired[str | datetime | None]]
    """When a pause begins, in RFC 3339. A closed store has no pause."""
    pausedUntil: ReadOnly[NotRequired[str | datetime | None]]
    """When the pause ends and the store opens by itself, in RFC 3339."""
    tradingState: ReadOnly[NotRequired[TradingState | None]]
    """The new state, which also removes the times of an earlier pause. With times, `PAUSED` applies only between them."""


class TransferChange(TypedDict):
    """Changes an open transfer or delivery. At least one of `expectedAt`, `qty` and `cost` is required."""

    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The new cost of a supplier's delivery. The units that have arrived keep theirs."""
    expectedAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods are now expected, in RFC 3339. Null makes them undated, so that they cannot be pre-ordered."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    qty: ReadOnly[NotRequired[Quantity | None]]
    """The new total of a supplier's delivery, which includes the units that have arrived."""


class BatchCommandReserve(TypedDict):
    """Reserves stock in a new hold. Each line names a store or a group of stores."""

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowPartial: ReadOnly[NotRequired[bool]]
    """Whether to reserve as much of each line as is available, instead of all or nothing."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    expires: ReadOnly[NotRequired[bool | None]]
    """With `false`, the hold has no deadline."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The caller's id for the hold, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    lines: ReadOnly[Sequence[SourcedLineBody]]
    """The lines to reserve."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    op: ReadOnly[Literal["reserve"]]
    owner: ReadOnly[NotRequired[Owner | UUID | None]]
    """
    The caller's label for the hold's owner, such as a cart id. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    ttlSeconds: ReadOnly[NotRequired[int | None]]
    """The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies."""


class BatchCommandReplaceHoldLines(TypedDict):
    """Replaces what an open hold reserves, all or nothing. Its own units count as available to it."""

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    holdId: ReadOnly[HoldId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    lines: ReadOnly[Sequence[SourcedLineBody]]
    """The lines that the hold reserves afterwards. With none, it stays open and reserves nothing."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    op: ReadOnly[Literal["replaceHoldLines"]]


class BatchCommandConfirm(TypedDict):
    """Confirms all or part of a hold as sold."""

    force: ReadOnly[NotRequired[bool]]
    """Whether the sale may take blocked units."""
    holdId: ReadOnly[HoldId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
    `occurredAt` or `force`, they are always sold.
    """
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The lines to confirm. If absent, everything still reserved is confirmed."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired."""
    op: ReadOnly[Literal["confirm"]]
    reacquire: ReadOnly[NotRequired[bool]]
    """If the hold has expired, try to reserve its stock again. Defaults to `false`."""


class BatchCommandRelease(TypedDict):
    """Releases all or part of a hold."""

    holdId: ReadOnly[HoldId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The lines to release. If absent, everything still reserved is released."""
    op: ReadOnly[Literal["release"]]
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""


class BatchCommandBlock(TypedDict):
    """Takes units off sale until they are released or written off. It is never refused for lack of stock."""

    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The caller's id for the block, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    lines: ReadOnly[Sequence[LineBody]]
    """The units to block."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. The lines must then be of one item."""
    op: ReadOnly[Literal["block"]]
    reason: ReadOnly[Reason]
    """Why the units must not be sold, such as "damaged", "quarantined" or "recalled"."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The business document behind the block, such as a recall notice."""


class BatchCommandReleaseBlock(TypedDict):
    """Releases or writes off blocked units."""

    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    holdId: ReadOnly[HoldId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The lot of written-off goods. Defaults to that of the block."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """
    When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
    ignores it.
    """
    op: ReadOnly[Literal["releaseBlock"]]
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason. Without it, a write-off repeats the reason of the block."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The business document behind the change."""
    toSupplier: ReadOnly[NotRequired[bool]]
    """Whether written-off units went back to their supplier, which is no loss. A release ignores it."""


class BatchCommandWriteOff(TypedDict):
    """Releases or writes off blocked units."""

    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    holdId: ReadOnly[HoldId | UUID]
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The lot of written-off goods. Defaults to that of the block."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """
    When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
    ignores it.
    """
    op: ReadOnly[Literal["writeOff"]]
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason. Without it, a write-off repeats the reason of the block."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The business document behind the change."""
    toSupplier: ReadOnly[NotRequired[bool]]
    """Whether written-off units went back to their supplier, which is no loss. A release ignores it."""


class BatchCommandReceive(TypedDict):
    """Records a receipt of goods."""

    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The invoice cost of a `DELIVERY`. Defaults to that of the expected delivery that has its `reference`."""
    eventId: ReadOnly[NotRequired[EventId | UUID | None]]
    """The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires `occurredAt`."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    kind: ReadOnly[NotRequired[Literal["DELIVERY", "RETURN"]]]
    """`DELIVERY` (the default) or `RETURN`."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used."""
    op: ReadOnly[Literal["receive"]]
    qty: ReadOnly[Quantity]
    """The quantity received."""
    qtyCounts: ReadOnly[NotRequired[QtyCounts | None]]
    """If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference, such as a document number."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that this request belongs to. A retry may name another."""
    storeId: ReadOnly[StoreId | UUID]


class BatchCommandPlaceOrder(TypedDict):
    """Places an order. Exactly one of `lines` and `fromHoldId` is required."""

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    expectedLines: ReadOnly[NotRequired[Sequence[ExpectedLine] | None]]
    """The basket that was priced, whatever its stores. Another basket is refused with 409."""
    expires: ReadOnly[NotRequired[bool | None]]
    """With `false`, the order has no deadline."""
    fromHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """An open hold that becomes the order's hold without releasing its stock."""
    fulfillment: ReadOnly[NotRequired[Literal["IMMEDIATE", "DEFERRED"] | None]]
    """`DEFERRED` (the default) keeps the goods on hand and reserved until fulfillment. `IMMEDIATE` sells them at payment, as at a till."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The id of the order's new hold. Without it, one is generated."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses an order from a hold with 409, and
    `ACCEPT` places it.
    """
    lines: ReadOnly[NotRequired[Sequence[SourcedLineBody] | None]]
    """The ordered lines."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    metadata: ReadOnly[NotRequired[Metadata | None]]
    """The caller's labels, which the order keeps."""
    op: ReadOnly[Literal["placeOrder"]]
    orderId: ReadOnly[NotRequired[OrderId | UUID | None]]
    """
    The caller's id for the order, which makes retries idempotent. Without it, one is generated, and a second checkout of
    the same cart returns the same order.
    """
    owner: ReadOnly[NotRequired[Owner | UUID | None]]
    """
    The caller's label for the order's owner. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference by which the order can be found, such as the shop's order number."""
    rerouteGroupId: ReadOnly[NotRequired[GroupId | UUID | None]]
    """
    Lets the unpicked units of a line move to another store of this group if their row becomes oversold. It is for orders that
    are shipped: it needs `DEFERRED`, and every line must name this group.
    """
    ttlSeconds: ReadOnly[NotRequired[int | None]]
    """
    How long the buyer has to pay, in seconds. Without it, an order keeps its cart's deadline, or else the cluster's
    `defaultOrderTtlMs` applies. A cart's deadline is never shortened.
    """


class BatchCommandReplaceOrderLines(TypedDict):
    """
    Replaces an order's lines, all or nothing. After payment, the lines restate the open units, with the same item totals unless
    there is an `editId`.
    """

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount that an edit gives back, in minor units. It requires `editId` and `currency`."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    editId: ReadOnly[NotRequired[EditId | UUID | None]]
    """The caller's id for an edit, which may change the item totals of a paid order. It makes retries idempotent."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """
    If given, the request is refused unless this is still the order's `version`. An edit needs it once the order has had a
    cancellation, a fulfillment or another edit.
    """
    lines: ReadOnly[Sequence[SourcedLineBody]]
    """The lines that the order reserves afterwards."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    op: ReadOnly[Literal["replaceOrderLines"]]
    orderId: ReadOnly[OrderId | UUID]
    reason: ReadOnly[NotRequired[Reason | None]]
    """Why the order was edited. It requires `editId`."""


class BatchCommandPayOrder(TypedDict):
    """Passes on a payment provider's report. The reports of one payment may arrive in any order, and more than once."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount in the currency's minor units of ISO 4217. It requires `currency`."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    expectedLines: ReadOnly[NotRequired[Sequence[ExpectedLine] | None]]
    """The basket that was priced, whatever its stores. If the order has another, the payment is `REFUND_DUE`."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """
    The order's `holdId` when the buyer agreed to pay. If the lines were replaced since, the payment is `REFUND_DUE`.
    So it is without this or `expectedLines`, if an item's total has risen since the order was placed.
    """
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """
    What to do if the goods of a line are gone: with `REFUSE` (the default) the payment is `REFUND_DUE`, and with
    `ACCEPT` it buys the order.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    merge: ReadOnly[NotRequired[bool]]
    """With `false`, a report is refused if it is a failure after a success, or adds or omits the amount of one."""
    op: ReadOnly[Literal["payOrder"]]
    orderId: ReadOnly[OrderId | UUID]
    outcome: ReadOnly[Literal["PENDING", "AUTHORIZED", "SUCCEEDED", "FAILED", "REVOKED"]]
    """
    `PENDING` changes nothing. `AUTHORIZED` commits the order, and `SUCCEEDED` says that the money has arrived. `FAILED` is a
    declined attempt. `REVOKED` says that an authorization or a success has brought no money after all.
    """
    partial: ReadOnly[NotRequired[bool]]
    """
    Whether this is a deposit or a gift card that covers only part of the price. It sells nothing, and is due for a refund if the
    order ends unpaid.
    """
    paymentId: ReadOnly[PaymentId | UUID]
    """The payment provider's id for the payment."""
    reacquire: ReadOnly[NotRequired[bool | None]]
    """Whether an expired order reserves its stock again, if the stock is still there. It does by default."""


class BatchCommandCancelOrder(TypedDict):
    """Cancels an unpaid order, or open units of a paid order with deferred fulfillment."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount to refund, in minor units. It requires `currency`. Cancelling a whole order defaults to the payment's amount."""
    chargedBack: ReadOnly[NotRequired[list[PaymentId] | list[UUID] | None]]
    """
    The `paymentId`s that the buyer's bank has taken back. Nothing is refunded from them, now or later; the other payments are
    refunded as usual.
    """
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    holdRefund: ReadOnly[NotRequired[bool | None]]
    """
    With `true`, a refund whose lines would have to be priced is held until a person releases it with an amount. It excludes
    `amountMinor` and `refund: false`.
    """
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The units to cancel after payment, which requires a `refundId` or an `Idempotency-Key`. Without it, all open units."""
    op: ReadOnly[Literal["cancelOrder"]]
    orderId: ReadOnly[OrderId | UUID]
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    refund: ReadOnly[NotRequired[bool | None]]
    """With `false`, the stock is freed and nothing is owed, as after a chargeback."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """The refund's id, unique within the order, which makes retries idempotent. Without it, one is generated."""


class BatchCommandFulfilOrder(TypedDict):
    """Records that units of a paid order have left their stores."""

    force: ReadOnly[NotRequired[bool]]
    """Whether the fulfillment may take blocked units."""
    fulfillmentId: ReadOnly[FulfillmentId | UUID]
    """The caller's id for the shipment or pick-up, which makes retries idempotent."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """
    If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all. With a
    `reporter`, it may also be the units that this reporter has yet to report.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The units that left. Without it, all open units."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the units left, in RFC 3339. With it, the fulfillment is booked even if it takes blocked units."""
    op: ReadOnly[Literal["fulfilOrder"]]
    orderId: ReadOnly[OrderId | UUID]
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""


class BatchCommandReturnOrder(TypedDict):
    """Takes back units that have left with an order."""

    blocked: ReadOnly[NotRequired[bool]]
    """Whether the units are not sellable. They then arrive in a new block."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[Sequence[LineBody]]
    """The returned units, each under the store that it left from."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. The lines must then be of one item."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the units came back, in RFC 3339."""
    op: ReadOnly[Literal["returnOrder"]]
    orderId: ReadOnly[OrderId | UUID]
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason, which is also the reason of the block."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""
    returnId: ReadOnly[ReturnId | UUID]
    """The caller's id for the return, which makes retries idempotent."""
    toStoreId: ReadOnly[NotRequired[StoreId | UUID | None]]
    """The store that receives the units. Without it, each goes back to the store that it left from."""


class BatchCommandPickOrder(TypedDict):
    """Says how many open units of a committed or paid order are set aside. No balance changes."""

    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[NotRequired[Sequence[PickLine] | None]]
    """The rows whose picks change. The others keep theirs. Without it, all open units are picked."""
    op: ReadOnly[Literal["pickOrder"]]
    orderId: ReadOnly[OrderId | UUID]


class BatchCommandTransfer(TypedDict):
    """
    Ships goods between two stores, or announces a supplier's delivery. A delivery has no `fromStoreId`, and needs an
    `expectedAt` or a `supplier`.
    """

    atOnce: ReadOnly[NotRequired[bool]]
    """Whether the goods of a transfer between stores arrive in the same step."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The cost at which a supplier's goods were ordered. Receipts that state none are booked at it."""
    expectedAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods are expected, in RFC 3339. Passing this time never makes stock arrive."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    fromBlockId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """A block whose units are shipped. They are not incoming, and arrive in a new block."""
    fromStoreId: ReadOnly[NotRequired[StoreId | UUID | None]]
    """The source store, whose stock the transfer takes."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[ItemId | UUID]
    """The item to send."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. Without one, a store's transfer carries the lots that it may have taken."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock."""
    op: ReadOnly[Literal["transfer"]]
    qty: ReadOnly[Quantity]
    """The number of units."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The business document behind the transfer, such as a purchase order."""
    requested: ReadOnly[NotRequired[bool]]
    """Whether the goods have yet to be packed. The units are reserved, and stay on hand until the request is shipped."""
    supplier: ReadOnly[NotRequired[Reference | UUID | None]]
    """The name of the supplier of a delivery."""
    toStoreId: ReadOnly[StoreId | UUID]
    """The destination store."""
    transferId: ReadOnly[NotRequired[TransferId | UUID | None]]
    """The caller's id for the transfer, which makes retries idempotent. Without it, one is generated."""


class BatchCommandReceiveTransfer(TypedDict):
    """Records the receipt of a transfer at its destination."""

    allowExcess: ReadOnly[NotRequired[bool]]
    """Whether `qty` may exceed what is in transit or, between stores, was lost there. All of it is booked."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The invoice cost of a supplier's goods. Defaults to the delivery's."""
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """
    If given, the request is refused unless this many units are in transit. With a `reporter`, it may also be the units that
    this reporter has yet to report.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. Defaults to the lots that were shipped or announced."""
    lots: ReadOnly[NotRequired[list[LotUnits]]]
    """In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods arrived, in RFC 3339. A time before `shippedAt` is refused."""
    op: ReadOnly[Literal["receiveTransfer"]]
    qty: ReadOnly[NotRequired[Quantity | None]]
    """The quantity received. Defaults to everything still in transit."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """The reporting system. Goods that several of them report count once."""
    transferId: ReadOnly[TransferId | UUID]


class BatchCommandChangeTransfer(TypedDict):
    """Changes an open transfer or delivery. At least one of `expectedAt`, `qty` and `cost` is required."""

    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The new cost of a supplier's delivery. The units that have arrived keep theirs."""
    expectedAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods are now expected, in RFC 3339. Null makes them undated, so that they cannot be pre-ordered."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the transfer's `version`."""
    op: ReadOnly[Literal["changeTransfer"]]
    qty: ReadOnly[NotRequired[Quantity | None]]
    """The new total of a supplier's delivery, which includes the units that have arrived."""
    transferId: ReadOnly[TransferId | UUID]


class BatchCommandPutCatalogItem(TypedDict):
    """Creates or replaces an item's catalog entry. A name, codes and components that it leaves out are removed."""

    attributes: ReadOnly[NotRequired[Metadata | None]]
    """Pairs such as size and colour, which replace all earlier ones. If absent, they stay as they are."""
    category: ReadOnly[NotRequired[Reference | UUID | None]]
    """The group of goods, such as `Dairy`. If absent, it stays as it is. Null removes it."""
    codes: ReadOnly[NotRequired[list[ItemCode]]]
    """The item's barcodes, of up to 128 bytes each. A code belongs to one item."""
    components: ReadOnly[NotRequired[Sequence[Component]]]
    """The contents of a kit. A kit has no rows, and cannot be a component."""
    correction: ReadOnly[NotRequired[bool]]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The current cost. If absent, it stays as it is. Null removes it."""
    costFrom: ReadOnly[NotRequired[str | datetime | None]]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    itemId: ReadOnly[ItemId | UUID]
    keepQuantities: ReadOnly[NotRequired[bool]]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: ReadOnly[NotRequired[int | None]]
    """How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it."""
    name: ReadOnly[NotRequired[ItemName | None]]
    """The name that people know the item by."""
    op: ReadOnly[Literal["putCatalogItem"]]
    replaceLaterCosts: ReadOnly[NotRequired[bool]]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: ReadOnly[NotRequired[Reference | UUID | None]]
    """Who supplies the item. If absent, it stays as it is. Null removes it."""
    tracked: ReadOnly[NotRequired[bool | None]]
    """False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked."""
    unit: ReadOnly[NotRequired[Unit | None]]
    """How files, tills and pages state the item's quantities. If absent, it stays as it is. Null removes it."""


class BatchCommandPatchCatalogItem(TypedDict):
    """Changes the fields of a catalog entry that it names, and creates the entry if there is none. Null removes a field."""

    addCodes: ReadOnly[NotRequired[list[ItemCode]]]
    """Barcodes to add to the others. One that the item has already keeps its `qty` unless that is stated."""
    attributes: ReadOnly[NotRequired[AttributeChanges | None]]
    """Pairs such as size and colour. A null value removes its key, and keys that are not named stay."""
    category: ReadOnly[NotRequired[Reference | UUID | None]]
    """The group of goods, such as `Dairy`."""
    codes: ReadOnly[NotRequired[list[ItemCode] | None]]
    """All of the item's barcodes, in place of those that it has. One that it has already keeps its `qty` unless that is stated."""
    components: ReadOnly[NotRequired[Sequence[Component] | None]]
    """All of the contents of a kit, in place of those that it has."""
    correction: ReadOnly[NotRequired[bool]]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The current cost."""
    costFrom: ReadOnly[NotRequired[str | datetime | None]]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    itemId: ReadOnly[ItemId | UUID]
    keepQuantities: ReadOnly[NotRequired[bool]]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: ReadOnly[NotRequired[int | None]]
    """How many days before their date the item's lots go off sale, up to 3650. 0 removes it."""
    name: ReadOnly[NotRequired[ItemName | None]]
    """The name that people know the item by."""
    op: ReadOnly[Literal["patchCatalogItem"]]
    removeCodes: ReadOnly[NotRequired[list[Code]]]
    """Barcodes to remove, if the item has them, before any are added."""
    replaceLaterCosts: ReadOnly[NotRequired[bool]]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: ReadOnly[NotRequired[Reference | UUID | None]]
    """Who supplies the item."""
    tracked: ReadOnly[NotRequired[bool | None]]
    """False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked."""
    unit: ReadOnly[NotRequired[Unit | None]]
    """How files, tills and pages state the item's quantities."""


class BatchCommandHeartbeat(TypedDict):
    """Says that a store has delivered all of its events up to some time."""

    agent: ReadOnly[NotRequired[AgentReport | None]]
    """What the agent reports about itself and its till."""
    agentId: ReadOnly[NotRequired[Reference | UUID | None]]
    """An id of the sending process, by which the cluster notices two agents for one store."""
    backlog: ReadOnly[NotRequired[int]]
    """The number of events that the store has yet to deliver. A silent store is live again only when it is 0. Defaults to `0`."""
    checkpoint: ReadOnly[NotRequired[Reference | UUID | None]]
    """
    How far the sender has delivered its events, in its own terms. A restored cluster reports the last checkpoint in its
    history, so only later events need to be sent again.
    """
    closedNotices: ReadOnly[NotRequired[list[DeadLetterId] | list[UUID]]]
    """The store's `unexplained_stock` and `write_back_paused` notices whose cause is over."""
    completeThrough: ReadOnly[str | datetime]
    """That time, in RFC 3339. A time in the future counts as now."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    op: ReadOnly[Literal["heartbeat"]]
    silentAfterSeconds: ReadOnly[NotRequired[int | None]]
    """The age of `completeThrough` at which the store becomes silent. The default is 180."""
    storeId: ReadOnly[StoreId | UUID]
    warning: ReadOnly[NotRequired[Reference | UUID | None]]
    """What needs an operator in the store, such as an export that has stopped."""


class BatchCommandStoreEvent(TypedDict):
    """An event reported by a store."""

    asOfSeq: ReadOnly[NotRequired[int | None]]
    blockId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The block that has the units of a `WASTE`."""
    bookEntry: ReadOnly[NotRequired[bool | None]]
    """Whether a `COUNT` only restates the books."""
    code: ReadOnly[NotRequired[Code | None]]
    """A barcode from the catalog, in place of `itemId`. `qty` and `counted` are then multiplied by the code's quantity."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The invoice cost of a `RECEIPT`. Its `per` counts pieces or whole units, even if `code` stands for a case."""
    counted: ReadOnly[NotRequired[int | None]]
    delta: ReadOnly[NotRequired[int | None]]
    """The units that an `ADJUSTMENT` adds, or removes if it is negative. It must not be 0."""
    eventId: ReadOnly[EventId | UUID]
    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    idempotencyKey: ReadOnly[NotRequired[str | None]]
    itemId: ReadOnly[NotRequired[ItemId | UUID | None]]
    """The item. Every type but `FULFILLMENT` and `VOID` needs it or `code`."""
    lastSeenSeq: ReadOnly[NotRequired[int | None]]
    """
    In place of `asOfSeq`: how far the sender of a `COUNT` had read the ledger. The count also includes goods that moved after that
    record and before `occurredAt`, but not confirms and `IMMEDIATE` payments.
    """
    lines: ReadOnly[NotRequired[Sequence[EventLine] | None]]
    """The units that left in a `FULFILLMENT`."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The goods' lot. A GS1 label in `code` supplies the lot and the date, except to a `COUNT`."""
    lots: ReadOnly[NotRequired[list[LotUnits] | None]]
    """The units of a `RECEIPT` or a `COUNT` by lot. Such a count is a date check."""
    occurredAt: ReadOnly[str | datetime]
    op: ReadOnly[Literal["storeEvent"]]
    orderId: ReadOnly[NotRequired[OrderId | UUID | None]]
    """The order of a `FULFILLMENT` or a `SUBSTITUTION`, or the order that the units of a `RETURN` left with."""
    orderReference: ReadOnly[NotRequired[Reference | UUID | None]]
    """
    The reference or id of the order whose goods a `SALE` rings up. For a `RETURN` that staff have
    taken, it stands in place of `orderId`. The units are booked once, even if others report them too.
    """
    qty: ReadOnly[NotRequired[Quantity | None]]
    qtyCounts: ReadOnly[NotRequired[QtyCounts | None]]
    """Whether the quantities of barcodes count `LABELS`, or `UNITS` of the item such as grams."""
    reason: ReadOnly[NotRequired[Reason | None]]
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    replacesItemId: ReadOnly[NotRequired[ItemId | UUID | None]]
    """The ordered item that a `SUBSTITUTION` replaces. If it is the packed item, `qty` is the real weight of its line."""
    replacesQty: ReadOnly[NotRequired[Quantity | None]]
    """The open units that a `SUBSTITUTION` replaces."""
    reporter: ReadOnly[NotRequired[Reporter | None]]
    """Who reports the event. Goods that several reporters tell of are booked once."""
    runId: ReadOnly[NotRequired[RunId | UUID | None]]
    """The import that a `COUNT` or a `RECEIPT` belongs to."""
    storeId: ReadOnly[StoreId | UUID]
    toSupplier: ReadOnly[NotRequired[bool | None]]
    """Whether the units of a `WASTE` went back to their supplier, which is no loss."""
    transferId: ReadOnly[NotRequired[TransferId | UUID | None]]
    """The transfer or expected delivery that a `RECEIPT` settles."""
    type: ReadOnly[
        Literal[
            "SALE", "RECEIPT", "RETURN", "COUNT", "FULFILLMENT", "WASTE", "VOID", "SUBSTITUTION", "ADJUSTMENT"
        ]
    ]
    voidsEventId: ReadOnly[NotRequired[EventId | UUID | None]]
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


class BookEntries(TypedDict):
    """The quantities that another system's books had in one store."""

    entries: ReadOnly[Sequence[BookEntry]]
    """At most 5,000 entries, each of another item."""
    occurredAt: ReadOnly[str | datetime]
    """When the quantities were true, in RFC 3339."""
    storeId: ReadOnly[StoreId | UUID]
    """The store."""


class CancelOrder(TypedDict):
    """Cancels an unpaid order, or open units of a paid order with deferred fulfillment."""

    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount to refund, in minor units. It requires `currency`. Cancelling a whole order defaults to the payment's amount."""
    chargedBack: ReadOnly[NotRequired[list[PaymentId] | list[UUID] | None]]
    """
    The `paymentId`s that the buyer's bank has taken back. Nothing is refunded from them, now or later; the other payments are
    refunded as usual.
    """
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    holdRefund: ReadOnly[NotRequired[bool | None]]
    """
    With `true`, a refund whose lines would have to be priced is held until a person releases it with an amount. It excludes
    `amountMinor` and `refund: false`.
    """
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The units to cancel after payment, which requires a `refundId` or an `Idempotency-Key`. Without it, all open units."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason."""
    refund: ReadOnly[NotRequired[bool | None]]
    """With `false`, the stock is freed and nothing is owed, as after a chargeback."""
    refundId: ReadOnly[NotRequired[RefundId | UUID | None]]
    """The refund's id, unique within the order, which makes retries idempotent. Without it, one is generated."""


class CatalogEntry(TypedDict):
    """Creates or replaces an item's catalog entry. A name, codes and components that it leaves out are removed."""

    attributes: ReadOnly[NotRequired[Metadata | None]]
    """Pairs such as size and colour, which replace all earlier ones. If absent, they stay as they are."""
    category: ReadOnly[NotRequired[Reference | UUID | None]]
    """The group of goods, such as `Dairy`. If absent, it stays as it is. Null removes it."""
    codes: ReadOnly[NotRequired[list[ItemCode]]]
    """The item's barcodes, of up to 128 bytes each. A code belongs to one item."""
    components: ReadOnly[NotRequired[Sequence[Component]]]
    """The contents of a kit. A kit has no rows, and cannot be a component."""
    correction: ReadOnly[NotRequired[bool]]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The current cost. If absent, it stays as it is. Null removes it."""
    costFrom: ReadOnly[NotRequired[str | datetime | None]]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    keepQuantities: ReadOnly[NotRequired[bool]]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: ReadOnly[NotRequired[int | None]]
    """How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it."""
    name: ReadOnly[NotRequired[ItemName | None]]
    """The name that people know the item by."""
    replaceLaterCosts: ReadOnly[NotRequired[bool]]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: ReadOnly[NotRequired[Reference | UUID | None]]
    """Who supplies the item. If absent, it stays as it is. Null removes it."""
    tracked: ReadOnly[NotRequired[bool | None]]
    """False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked."""
    unit: ReadOnly[NotRequired[Unit | None]]
    """How files, tills and pages state the item's quantities. If absent, it stays as it is. Null removes it."""


class CatalogPatch(TypedDict):
    """Changes the fields of a catalog entry that it names, and creates the entry if there is none. Null removes a field."""

    addCodes: ReadOnly[NotRequired[list[ItemCode]]]
    """Barcodes to add to the others. One that the item has already keeps its `qty` unless that is stated."""
    attributes: ReadOnly[NotRequired[AttributeChanges | None]]
    """Pairs such as size and colour. A null value removes its key, and keys that are not named stay."""
    category: ReadOnly[NotRequired[Reference | UUID | None]]
    """The group of goods, such as `Dairy`."""
    codes: ReadOnly[NotRequired[list[ItemCode] | None]]
    """All of the item's barcodes, in place of those that it has. One that it has already keeps its `qty` unless that is stated."""
    components: ReadOnly[NotRequired[Sequence[Component] | None]]
    """All of the contents of a kit, in place of those that it has."""
    correction: ReadOnly[NotRequired[bool]]
    """Whether this corrects a mistake, and so also applies to late events that occurred before it."""
    cost: ReadOnly[NotRequired[ItemCost | None]]
    """The current cost."""
    costFrom: ReadOnly[NotRequired[str | datetime | None]]
    """
    The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
    period. If absent, a changed cost applies from now.
    """
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist."""
    keepQuantities: ReadOnly[NotRequired[bool]]
    """Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg."""
    minShelfLifeDays: ReadOnly[NotRequired[int | None]]
    """How many days before their date the item's lots go off sale, up to 3650. 0 removes it."""
    name: ReadOnly[NotRequired[ItemName | None]]
    """The name that people know the item by."""
    removeCodes: ReadOnly[NotRequired[list[Code]]]
    """Barcodes to remove, if the item has them, before any are added."""
    replaceLaterCosts: ReadOnly[NotRequired[bool]]
    """Whether a cost with `costFrom` takes the place of all later ones."""
    supplier: ReadOnly[NotRequired[Reference | UUID | None]]
    """Who supplies the item."""
    tracked: ReadOnly[NotRequired[bool | None]]
    """False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked."""
    unit: ReadOnly[NotRequired[Unit | None]]
    """How files, tills and pages state the item's quantities."""


class ConfirmHold(TypedDict):
    """Confirms all or part of a hold as sold."""

    force: ReadOnly[NotRequired[bool]]
    """Whether the sale may take blocked units."""
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
    `occurredAt` or `force`, they are always sold.
    """
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The lines to confirm. If absent, everything still reserved is confirmed."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired."""
    reacquire: ReadOnly[NotRequired[bool]]
    """If the hold has expired, try to reserve its stock again. Defaults to `false`."""


class EndBlock(TypedDict):
    """Releases or writes off blocked units."""

    expiresOn: ReadOnly[NotRequired[str | date | None]]
    """The last day on which the goods may be sold."""
    ifOpenQty: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all."""
    lines: ReadOnly[NotRequired[Sequence[LineBody] | None]]
    """The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked."""
    lot: ReadOnly[NotRequired[LotCode | None]]
    """The lot of written-off goods. Defaults to that of the block."""
    occurredAt: ReadOnly[NotRequired[str | datetime | None]]
    """
    When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
    ignores it.
    """
    reason: ReadOnly[NotRequired[Reason | None]]
    """A free-text reason. Without it, a write-off repeats the reason of the block."""
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """The business document behind the change."""
    toSupplier: ReadOnly[NotRequired[bool]]
    """Whether written-off units went back to their supplier, which is no loss. A release ignores it."""


class Heartbeat(TypedDict):
    """Says that a store has delivered all of its events up to some time."""

    agent: ReadOnly[NotRequired[AgentReport | None]]
    """What the agent reports about itself and its till."""
    agentId: ReadOnly[NotRequired[Reference | UUID | None]]
    """An id of the sending process, by which the cluster notices two agents for one store."""
    backlog: ReadOnly[NotRequired[int]]
    """The number of events that the store has yet to deliver. A silent store is live again only when it is 0. Defaults to `0`."""
    checkpoint: ReadOnly[NotRequired[Reference | UUID | None]]
    """
    How far the sender has delivered its events, in its own terms. A restored cluster reports the last checkpoint in its
    history, so only later events need to be sent again.
    """
    closedNotices: ReadOnly[NotRequired[list[DeadLetterId] | list[UUID]]]
    """The store's `unexplained_stock` and `write_back_paused` notices whose cause is over."""
    completeThrough: ReadOnly[str | datetime]
    """That time, in RFC 3339. A time in the future counts as now."""
    silentAfterSeconds: ReadOnly[NotRequired[int | None]]
    """The age of `completeThrough` at which the store becomes silent. The default is 180."""
    warning: ReadOnly[NotRequired[Reference | UUID | None]]
    """What needs an operator in the store, such as an export that has stopped."""


class NewHold(TypedDict):
    """Reserves stock in a new hold. Each line names a store or a group of stores."""

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowPartial: ReadOnly[NotRequired[bool]]
    """Whether to reserve as much of each line as is available, instead of all or nothing."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    expires: ReadOnly[NotRequired[bool | None]]
    """With `false`, the hold has no deadline."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The caller's id for the hold, which makes retries idempotent. Without it, one is generated."""
    lines: ReadOnly[Sequence[SourcedLineBody]]
    """The lines to reserve."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    owner: ReadOnly[NotRequired[Owner | UUID | None]]
    """
    The caller's label for the hold's owner, such as a cart id. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    ttlSeconds: ReadOnly[NotRequired[int | None]]
    """The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies."""


class NewHoldLines(TypedDict):
    """Replaces what an open hold reserves, all or nothing. Its own units count as available to it."""

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    lines: ReadOnly[Sequence[SourcedLineBody]]
    """The lines that the hold reserves afterwards. With none, it stays open and reserves nothing."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""


class OrderPicks(TypedDict):
    """Says how many open units of a committed or paid order are set aside. No balance changes."""

    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """If given, the request is refused unless this is still the order's `version`."""
    lines: ReadOnly[NotRequired[Sequence[PickLine] | None]]
    """The rows whose picks change. The others keep theirs. Without it, all open units are picked."""


class PlaceOrder(TypedDict):
    """Places an order. Exactly one of `lines` and `fromHoldId` is required."""

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    expectedLines: ReadOnly[NotRequired[Sequence[ExpectedLine] | None]]
    """The basket that was priced, whatever its stores. Another basket is refused with 409."""
    expires: ReadOnly[NotRequired[bool | None]]
    """With `false`, the order has no deadline."""
    fromHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """An open hold that becomes the order's hold without releasing its stock."""
    fulfillment: ReadOnly[NotRequired[Literal["IMMEDIATE", "DEFERRED"] | None]]
    """`DEFERRED` (the default) keeps the goods on hand and reserved until fulfillment. `IMMEDIATE` sells them at payment, as at a till."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The id of the order's new hold. Without it, one is generated."""
    ifShort: ReadOnly[NotRequired[Literal["REFUSE", "ACCEPT"] | None]]
    """
    What to do if the goods of a line are gone: `REFUSE` (the default) refuses an order from a hold with 409, and
    `ACCEPT` places it.
    """
    lines: ReadOnly[NotRequired[Sequence[SourcedLineBody] | None]]
    """The ordered lines."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    metadata: ReadOnly[NotRequired[Metadata | None]]
    """The caller's labels, which the order keeps."""
    orderId: ReadOnly[NotRequired[OrderId | UUID | None]]
    """
    The caller's id for the order, which makes retries idempotent. Without it, one is generated, and a second checkout of
    the same cart returns the same order.
    """
    owner: ReadOnly[NotRequired[Owner | UUID | None]]
    """
    The caller's label for the order's owner. Use an opaque id, never a name, an e-mail address or a phone
    number, because it cannot be erased.
    """
    reference: ReadOnly[NotRequired[Reference | UUID | None]]
    """An external reference by which the order can be found, such as the shop's order number."""
    rerouteGroupId: ReadOnly[NotRequired[GroupId | UUID | None]]
    """
    Lets the unpicked units of a line move to another store of this group if their row becomes oversold. It is for orders that
    are shipped: it needs `DEFERRED`, and every line must name this group.
    """
    ttlSeconds: ReadOnly[NotRequired[int | None]]
    """
    How long the buyer has to pay, in seconds. Without it, an order keeps its cart's deadline, or else the cluster's
    `defaultOrderTtlMs` applies. A cart's deadline is never shortened.
    """


class ReplaceOrderLines(TypedDict):
    """
    Replaces an order's lines, all or nothing. After payment, the lines restate the open units, with the same item totals unless
    there is an `editId`.
    """

    acceptUntil: ReadOnly[NotRequired[str | datetime | None]]
    """If given, the lines may also take incoming units that are due by this time, in RFC 3339."""
    allowSplit: ReadOnly[NotRequired[bool]]
    """Whether several stores may share a group line that no single store can supply."""
    amountMinor: ReadOnly[NotRequired[int | None]]
    """The amount that an edit gives back, in minor units. It requires `editId` and `currency`."""
    currency: ReadOnly[NotRequired[Currency | None]]
    """The currency of the amount."""
    editId: ReadOnly[NotRequired[EditId | UUID | None]]
    """The caller's id for an edit, which may change the item totals of a paid order. It makes retries idempotent."""
    holdId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """The id of the replacement hold, which makes retries idempotent. Without it, one is generated."""
    ifHoldId: ReadOnly[NotRequired[HoldId | UUID | None]]
    """If given, the request is refused unless this is still the order's `holdId`, which every move changes."""
    ifVersion: ReadOnly[NotRequired[int | None]]
    """
    If given, the request is refused unless this is still the order's `version`. An edit needs it once the order has had a
    cancellation, a fulfillment or another edit.
    """
    lines: ReadOnly[Sequence[SourcedLineBody]]
    """The lines that the order reserves afterwards."""
    liveOnly: ReadOnly[NotRequired[bool]]
    """Whether to take no stock from a store that is silent."""
    reason: ReadOnly[NotRequired[Reason | None]]
    """Why the order was edited. It requires `editId`."""


class BatchBody(TypedDict):
    atomic: ReadOnly[NotRequired[bool]]
    """Whether all commands take effect or none does. If one is refused, the response is 409 `batch_aborted`. Only reversals and commands on rows, holds, orders and transfers may be in an atomic batch. Defaults to `false`."""
    commands: ReadOnly[Sequence[BatchCommand]]
