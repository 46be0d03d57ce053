//! The API's error codes, each with its HTTP status and title. Servers build problem responses from them and clients branch on
//! them.

use serde::{Deserialize, Serialize};

macro_rules! codes {
    ($($(#[$doc:meta])* $name:ident = $text:literal, $status:literal, $title:literal;)*) => {
        /// A stable, machine-readable error code. It determines the HTTP status, whether a retry may succeed, and whether the
        /// request may have taken effect.
        #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum ErrorCode {
            $($(#[$doc])* #[serde(rename = $text)] $name,)*
        }

        impl ErrorCode {
            /// All error codes.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// The code as it appears in JSON.
            #[must_use]
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$name => $text,)* }
            }

            /// The HTTP status of a response with this code.
            #[must_use]
            pub const fn status(self) -> u16 {
                match self { $(Self::$name => $status,)* }
            }

            /// A short human-readable summary, used as the problem's `title`.
            #[must_use]
            pub const fn title(self) -> &'static str {
                match self { $(Self::$name => $title,)* }
            }
        }
    };
}

codes! {
    /// The request could not be parsed, or one of its values is invalid.
    Malformed = "malformed", 400, "The request is malformed";
    /// A partial confirm, release or transfer receipt was sent without an idempotency key.
    IdempotencyKeyRequired = "idempotency_key_required", 400, "An Idempotency-Key header is required";
    /// The request has no valid credentials.
    Unauthenticated = "unauthenticated", 401, "Authentication is required";
    /// The caller lacks the required role or has no access to the store.
    Forbidden = "forbidden", 403, "Permission denied";
    /// No route matches the path.
    UnknownRoute = "unknown_route", 404, "There is nothing at this path";
    /// The store has no stock row for the item.
    UnknownItem = "unknown_item", 404, "The store does not have this item";
    /// No hold has this id.
    UnknownHold = "unknown_hold", 404, "There is no such hold";
    /// No transfer has this id.
    UnknownTransfer = "unknown_transfer", 404, "There is no such transfer";
    /// No cluster member has this id.
    UnknownMember = "unknown_member", 404, "There is no such member";
    /// No order has this id.
    UnknownOrder = "unknown_order", 404, "There is no such order";
    /// The order has no payment with this id.
    UnknownPayment = "unknown_payment", 404, "The order has no such payment";
    /// No subscription has this id.
    UnknownSubscription = "unknown_subscription", 404, "There is no such subscription";
    /// No dead letter has this id.
    UnknownDeadLetter = "unknown_dead_letter", 404, "There is no such dead letter";
    /// No API key has this name.
    UnknownApiKey = "unknown_api_key", 404, "There is no such API key";
    /// The route cannot respond in any media type that the client accepts.
    NotAcceptable = "not_acceptable", 406, "No available media type matches the Accept header";
    /// The path exists but does not support the HTTP method.
    MethodNotAllowed = "method_not_allowed", 405, "The method is not allowed for this path";
    /// The request body did not arrive before the timeout.
    RequestTimeout = "request_timeout", 408, "Timed out reading the request body";
    /// The stock row already exists.
    SkuExists = "sku_exists", 409, "The item already exists in this store";
    /// The row is retired and accepts no new holds.
    ItemRetired = "item_retired", 409, "The item is retired in this store";
    /// At least one row has too little stock for the request.
    InsufficientStock = "insufficient_stock", 409, "There is not enough stock";
    /// A hold with this id was created with different parameters.
    HoldExists = "hold_exists", 409, "The hold id is already in use";
    /// The hold's deadline has passed.
    HoldExpired = "hold_expired", 409, "The hold has expired";
    /// The hold has already been released.
    HoldReleased = "hold_released", 409, "The hold was released";
    /// The hold has already been confirmed.
    HoldConfirmed = "hold_confirmed", 409, "The hold was confirmed";
    /// The request confirms or releases more than the hold still reserves.
    ExceedsHold = "exceeds_hold", 409, "The quantity exceeds what the hold reserves";
    /// The hold belongs to an order and can only be ended through that order.
    HoldOfOrder = "hold_of_order", 409, "The hold belongs to an order";
    /// An order with this id was placed with different parameters.
    OrderExists = "order_exists", 409, "The order id is already in use";
    /// The operation is not valid in the order's current state.
    OrderConflict = "order_conflict", 409, "The order's state does not allow this operation";
    /// The payment was already reported with a different outcome or amount.
    PaymentExists = "payment_exists", 409, "The payment conflicts with an earlier report";
    /// The payment is not awaiting a refund.
    RefundNotDue = "refund_not_due", 409, "No refund is due for the payment";
    /// The order has reached its limit of recorded payments.
    TooManyPayments = "too_many_payments", 409, "The order has too many payments";
    /// A subscription with this id was created with different parameters.
    SubscriptionExists = "subscription_exists", 409, "The subscription id is already in use";
    /// Another API key has the same name or secret.
    ApiKeyExists = "api_key_exists", 409, "The API key name or secret is already in use";
    /// The operation requires authentication to be enabled.
    SecurityOff = "security_off", 409, "Authentication is disabled";
    /// A dead letter with this id has a different store or body.
    DeadLetterExists = "dead_letter_exists", 409, "The dead letter id is already in use";
    /// The adjustment would make available stock negative.
    BelowZero = "below_zero", 409, "Available stock would go below zero";
    /// The version of the row, order or catalog entry differs from `expectedVersion` or `ifVersion`.
    VersionConflict = "version_conflict", 409, "The row is not at the expected version";
    /// A transfer with this id was created with different parameters.
    TransferExists = "transfer_exists", 409, "The transfer id is already in use";
    /// The receipt is for more units than are still in transit.
    OverReceipt = "over_receipt", 409, "The quantity exceeds what is in transit";
    /// The operation is not valid in the transfer's current state.
    TransferConflict = "transfer_conflict", 409, "The transfer's state does not allow this operation";
    /// The row still has stock on hand, reserved or in transit.
    NotEmpty = "not_empty", 409, "The row is not empty";
    /// The store already sent an event with this id and different content.
    EventExists = "event_exists", 409, "The event id is already in use";
    /// The event is too old to be checked for duplicates.
    EventTooOld = "event_too_old", 409, "The event is older than the deduplication window";
    /// Another membership change has not finished yet.
    MembershipBusy = "membership_busy", 409, "Another membership change is in progress";
    /// The cursor is past the last committed record.
    CursorAhead = "cursor_ahead", 409, "The cursor is ahead of the ledger";
    /// The cursor comes from a different epoch of the cluster's history.
    CursorOtherEpoch = "cursor_other_epoch", 409, "The cursor belongs to a different epoch";
    /// The ledger no longer contains the records that the request needs.
    CursorCompacted = "cursor_compacted", 410, "The requested records were trimmed from the ledger";
    /// The request exceeds a size limit.
    TooLarge = "too_large", 413, "The body is too large";
    /// The dead letter's body exceeds the size limit.
    DeadLetterTooLarge = "dead_letter_too_large", 413, "The dead letter is too large";
    /// The route does not support the request's `Content-Type`.
    UnsupportedMediaType = "unsupported_media_type", 415, "The content type is not supported";
    /// The idempotency key was already used for a different request.
    IdempotencyKeyReused = "idempotency_key_reused", 422, "The idempotency key was used for a different request";
    /// The request's list of lines is empty.
    NoLines = "no_lines", 422, "The request has no lines";
    /// The request has more lines than the limit allows.
    TooManyLines = "too_many_lines", 422, "The request has too many lines";
    /// The API key's list of stores exceeds the limit.
    TooManyStores = "too_many_stores", 422, "The API key lists too many stores";
    /// The time to live is outside the allowed range.
    TtlOutOfRange = "ttl_out_of_range", 422, "The time to live is out of range";
    /// A quantity, or a total that it would produce, is outside the allowed range.
    QuantityOutOfRange = "quantity_out_of_range", 422, "A quantity or total is out of range";
    /// The sequence number is past the last committed record.
    SeqAhead = "seq_ahead", 422, "The sequence number is ahead of the ledger";
    /// The transfer's source and destination are the same store.
    SameStore = "same_store", 422, "A transfer needs two different stores";
    /// A setting's value is outside the allowed range.
    SettingOutOfRange = "setting_out_of_range", 422, "A setting is out of range";
    /// The request needs a newer model version than the cluster runs, or the cluster cannot switch to the requested one.
    ModelVersion = "model_version", 422, "The model version is not available";
    /// The caller has exceeded its rate limit.
    RateLimited = "rate_limited", 429, "Rate limit exceeded";
    /// The change is not valid for the cluster's current membership.
    InvalidMembership = "invalid_membership", 422, "The membership change is invalid";
    /// The node's ledger is corrupt or unreadable.
    LedgerDamaged = "ledger_damaged", 500, "The ledger cannot be read";
    /// The node is shedding load. Retry with backoff.
    Overloaded = "overloaded", 503, "The node is overloaded";
    /// The server closed a stream because the client stopped reading it for too long.
    SlowReader = "slow_reader", 503, "The client read the stream too slowly";
    /// The node knows of no leader that could handle the request.
    NoLeader = "no_leader", 503, "There is no leader";
    /// The request may or may not have been applied. Retry with the same id or idempotency key.
    OutcomeUnknown = "outcome_unknown", 503, "The outcome of the request is unknown";
    /// The node has stopped and no longer takes part in the cluster.
    Stopped = "stopped", 503, "This node has stopped";
    /// The table of idempotency keys has reached its size limit.
    KeyTableFull = "key_table_full", 503, "The table of idempotency keys is full";
    /// The table that deduplicates store events has reached its size limit.
    EventTableFull = "event_table_full", 503, "The event deduplication table is full";
    /// The webhook receiver did not accept the message.
    DeliveryFailed = "delivery_failed", 502, "Webhook delivery failed";
    /// The sync service is still building its view.
    ViewRebuilding = "view_rebuilding", 503, "The view is being built";
    /// The node was started without the address of a sync service.
    NoSync = "no_sync", 404, "No sync service is configured";
    /// The sync service did not respond.
    SyncUnavailable = "sync_unavailable", 503, "The sync service is unavailable";
    /// The cluster has reached its limit of subscriptions.
    SubscriptionsFull = "subscriptions_full", 503, "The subscription limit has been reached";
    /// The dead letters have reached their limit in number or total size, or the store has used its share of it.
    DeadLettersFull = "dead_letters_full", 503, "The dead-letter queue is full";
    /// The node cannot produce an incremental backup on top of the base backup that the request named.
    BackupBase = "backup_base", 409, "The base backup cannot be continued";
    /// The node cannot produce a backup or a snapshot at the moment.
    BackupFailed = "backup_failed", 503, "The backup is temporarily unavailable";
    /// Free disk space is below the required minimum.
    StorageLow = "storage_low", 503, "Disk space is low";
    /// The cluster has reached its limit of API keys.
    ApiKeysFull = "api_keys_full", 503, "The API key limit has been reached";
    /// The node is fetching its ledger from other members, or cannot look up an id in its archive. In that case `archive` is
    /// `CATCHING_UP`, `UNREADABLE` or `LOST`. Nothing was applied.
    LedgerRebuilding = "ledger_rebuilding", 503, "The ledger or the archive is being rebuilt";
    /// The group does not exist.
    UnknownGroup = "unknown_group", 404, "There is no such group";
    /// The order has no refund with this `refundId`.
    UnknownRefund = "unknown_refund", 404, "The order has no such refund";
    /// The hold is blocked stock. Release it or write it off under `/blocks`.
    HoldIsBlock = "hold_is_block", 409, "The hold is a block";
    /// The hold is a reservation. Confirm or release it under `/holds`.
    NotABlock = "not_a_block", 409, "The hold is not a block";
    /// A fulfillment or cancellation names more units than the order has open. `lines` lists each with the open quantity.
    ExceedsOrder = "exceeds_order", 409, "The quantity exceeds what the order has open";
    /// A return names more units than have left with the order and not come back. `lines` lists each with what can still come back.
    OverReturn = "over_return", 409, "The quantity exceeds what has left";
    /// The new lines of a paid order do not add up to its open units, or with the `cause` `LINES_CHANGED`, a checkout's basket differs from
    /// its `expectedLines`. `items` lists each item that differs.
    TotalsChanged = "totals_changed", 409, "The item totals differ";
    /// The order has a fulfillment with this id and different lines.
    FulfillmentExists = "fulfillment_exists", 409, "The fulfillment id is already in use";
    /// The order has a refund with this id and different lines or a different amount.
    RefundExists = "refund_exists", 409, "The refund id is already in use";
    /// The order has a return with this id and different content.
    ReturnExists = "return_exists", 409, "The return id is already in use";
    /// The refund is in another currency than the payment, or the order's refunds could add up to more than the payment.
    RefundExceedsPayment = "refund_exceeds_payment", 409, "The refund exceeds the payment";
    /// The order has 10,000 lines in its fulfillments, its refunds or its returns. All open units can still be fulfilled or cancelled.
    OrderHistoryFull = "order_history_full", 409, "The order has too many recorded lines";
    /// There are already 10,000 groups. Delete one first.
    GroupsFull = "groups_full", 409, "The group limit has been reached";
    /// A command of an atomic batch was refused, so none had an effect. `failures` lists each refused command with its `index`.
    BatchAborted = "batch_aborted", 409, "The atomic batch was not applied";
    /// A group must have 1 to 10,000 stores.
    GroupSize = "group_size", 422, "The group has too few or too many stores";
    /// An availability read, or the group lines of one request, need too many item and store pairs. `limit` has the number.
    TooManyPairs = "too_many_pairs", 422, "The request covers too many item and store pairs";
    /// The node knows of no archived records that every member has lost.
    NoArchiveLoss = "no_archive_loss", 409, "There is no loss of archived records to accept";
    /// A confirm or a fulfillment would take blocked units. `lines` gives the units that are not blocked.
    StockBlocked = "stock_blocked", 409, "The stock is blocked";
    /// The order, block or transfer does not match `ifHoldId` or `ifOpenQty`. Read it again.
    RecordChanged = "record_changed", 409, "The record has changed";
    /// The ledger record cannot be reversed. The detail says what to do instead.
    NotReversible = "not_reversible", 409, "The movement cannot be reversed";
    /// The movement was already reversed, for another reason.
    AlreadyReversed = "already_reversed", 409, "The movement is already reversed";
    /// The order has an edit with this `editId` and other content.
    EditExists = "edit_exists", 409, "The edit already exists";
    /// No item in the catalog has the code.
    UnknownCode = "unknown_code", 404, "Unknown code";
    /// The code belongs to another item, which `itemId` names.
    CodeInUse = "code_in_use", 409, "The code belongs to another item";
    /// A kit would have a row, or would be a component.
    KitConflict = "kit_conflict", 409, "The request contradicts a kit";
    /// A catalog entry repeats a code or a component, or exceeds a limit.
    InvalidCatalogItem = "invalid_catalog_item", 422, "Invalid catalog entry";
    /// The catalog has reached its limit of 10 million items.
    CatalogFull = "catalog_full", 409, "The catalog is full";
    /// The request has `liveOnly`, and needs stock of a store that is silent.
    StoreSilent = "store_silent", 409, "The store is silent";
    /// The limit of 100,000 stores that send heartbeats has been reached.
    MonitoringFull = "monitoring_full", 409, "Too many stores send heartbeats";
    /// A store's agent cannot store events, because its outbox is corrupt or unreadable. Keep them and send them again.
    OutboxUnavailable = "outbox_unavailable", 503, "The agent's outbox is unavailable";
    /// No stocktake has this id. One that has ended is kept for seven days.
    UnknownStocktake = "unknown_stocktake", 404, "Unknown stocktake";
    /// A stocktake with this id was opened with another store, scope or reference.
    StocktakeExists = "stocktake_exists", 409, "The stocktake id is in use";
    /// The stocktake is posted or cancelled, so it cannot change. `state` has its status.
    StocktakeClosed = "stocktake_closed", 409, "The stocktake is closed";
    /// The request would exceed a limit on open stocktakes or on tallies. `limit` has its value.
    StocktakeLimit = "stocktake_limit", 409, "A limit of stocktakes is reached";
    /// The tally in `tallyId` names a kit, an unknown item or one outside the scope, or is too large or too old. None of the request's tallies was stored.
    InvalidTally = "invalid_tally", 422, "Invalid tally";
    /// The enrolment code is unknown, used or expired.
    InvalidEnrolment = "invalid_enrolment", 403, "Invalid enrolment code";
    /// No movement has this `runId`, or newer runs have displaced the record of it.
    UnknownRun = "unknown_run", 404, "Unknown run";
    /// The items cannot be merged as they are, or a count predates their merge. `detail` says what to do.
    MergeConflict = "merge_conflict", 409, "The request contradicts a merge";
    /// The period cannot be closed or reopened now. `detail` says why.
    PeriodConflict = "period_conflict", 409, "The request contradicts the closed periods";
    /// A cost is dated into a closed period.
    PeriodClosed = "period_closed", 409, "The period is closed";
    /// The item has quantities whose meaning would change with its unit.
    UnitConflict = "unit_conflict", 409, "The unit would change the meaning of stock";
    /// The item is weighed, and neither its label nor the event states a weight.
    WeightRequired = "weight_required", 422, "The weight is missing";
    /// A scale-label rule is malformed or overlaps another, or there are too many.
    InvalidScaleLabel = "invalid_scale_label", 422, "Invalid scale-label rule";
    /// The id is an alias, so it takes no row and no catalog entry.
    ItemMerged = "item_merged", 409, "The item has been merged into another";
    /// The store sends no heartbeats, so no agent would learn of the change.
    StoreNotMonitored = "store_not_monitored", 409, "The store sends no heartbeats";
}

impl ErrorCode {
    /// Whether the same request may succeed later without anything else changing first.
    #[must_use]
    pub const fn retryable(self) -> bool {
        match self {
            Self::Overloaded
            | Self::SlowReader
            | Self::NoLeader
            | Self::OutcomeUnknown
            | Self::Stopped
            | Self::KeyTableFull
            | Self::EventTableFull
            | Self::DeadLettersFull
            | Self::RateLimited
            | Self::LedgerRebuilding
            | Self::BackupFailed
            | Self::StorageLow
            | Self::DeliveryFailed
            | Self::ViewRebuilding
            | Self::OutboxUnavailable
            | Self::SyncUnavailable
            | Self::RequestTimeout
            | Self::MembershipBusy => true,
            Self::Malformed
            | Self::IdempotencyKeyRequired
            | Self::Unauthenticated
            | Self::Forbidden
            | Self::UnknownApiKey
            | Self::ApiKeyExists
            | Self::SecurityOff
            | Self::TooManyStores
            | Self::UnknownRoute
            | Self::NoSync
            | Self::UnknownItem
            | Self::UnknownHold
            | Self::UnknownTransfer
            | Self::UnknownMember
            | Self::UnknownOrder
            | Self::UnknownPayment
            | Self::UnknownSubscription
            | Self::UnknownDeadLetter
            | Self::NotAcceptable
            | Self::MethodNotAllowed
            | Self::SkuExists
            | Self::ItemRetired
            | Self::InsufficientStock
            | Self::HoldExists
            | Self::HoldExpired
            | Self::HoldReleased
            | Self::HoldConfirmed
            | Self::ExceedsHold
            | Self::HoldOfOrder
            | Self::OrderExists
            | Self::OrderConflict
            | Self::PaymentExists
            | Self::RefundNotDue
            | Self::TooManyPayments
            | Self::SubscriptionExists
            | Self::DeadLetterExists
            | Self::DeadLetterTooLarge
            | Self::BelowZero
            | Self::VersionConflict
            | Self::TransferExists
            | Self::OverReceipt
            | Self::TransferConflict
            | Self::NotEmpty
            | Self::EventExists
            | Self::EventTooOld
            | Self::CursorAhead
            | Self::CursorOtherEpoch
            | Self::CursorCompacted
            | Self::TooLarge
            | Self::UnsupportedMediaType
            | Self::IdempotencyKeyReused
            | Self::NoLines
            | Self::TooManyLines
            | Self::TtlOutOfRange
            | Self::QuantityOutOfRange
            | Self::SeqAhead
            | Self::SameStore
            | Self::SettingOutOfRange
            | Self::ModelVersion
            | Self::InvalidMembership
            | Self::BackupBase
            | Self::UnknownGroup
            | Self::UnknownRefund
            | Self::HoldIsBlock
            | Self::NotABlock
            | Self::ExceedsOrder
            | Self::OverReturn
            | Self::TotalsChanged
            | Self::FulfillmentExists
            | Self::RefundExists
            | Self::ReturnExists
            | Self::RefundExceedsPayment
            | Self::OrderHistoryFull
            | Self::GroupsFull
            | Self::SubscriptionsFull
            | Self::ApiKeysFull
            | Self::BatchAborted
            | Self::StockBlocked
            | Self::RecordChanged
            | Self::NotReversible
            | Self::AlreadyReversed
            | Self::EditExists
            | Self::UnknownCode
            | Self::CodeInUse
            | Self::KitConflict
            | Self::UnitConflict
            | Self::WeightRequired
            | Self::InvalidScaleLabel
            | Self::ItemMerged
            | Self::MergeConflict
            | Self::PeriodConflict
            | Self::PeriodClosed
            | Self::InvalidCatalogItem
            | Self::CatalogFull
            | Self::StoreSilent
            | Self::MonitoringFull
            | Self::StoreNotMonitored
            | Self::UnknownStocktake
            | Self::UnknownRun
            | Self::StocktakeExists
            | Self::StocktakeClosed
            | Self::StocktakeLimit
            | Self::InvalidTally
            | Self::InvalidEnrolment
            | Self::GroupSize
            | Self::TooManyPairs
            | Self::NoArchiveLoss
            | Self::LedgerDamaged => false,
        }
    }

    /// Whether the request may have been applied despite the error. A retry must then use the same id or idempotency key.
    #[must_use]
    pub fn may_have_effect(self) -> bool {
        self == Self::OutcomeUnknown
    }
}
