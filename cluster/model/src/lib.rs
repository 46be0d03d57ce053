//! The replicated state machine of a Holdfast cluster: stock, holds, transfers and orders.
//!
//! The state changes only through [`Inventory::apply`], which takes a committed [`Entry`] and returns its results. It is
//! deterministic: it uses no clock, randomness, I/O, floating point or node-local configuration. Everything that affects an outcome
//! is in the state or in the entry, so every member computes the same result.
//!
//! A *refusal* is the rejection of a command. It is an ordinary value that every member computes identically. A broken internal
//! invariant is a panic.
//!
//! Each folder calls the methods of [`Inventory`] only in those below it:
//!
//! | folder | contents |
//! |---|---|
//! | `admission` | the limits that the leader checks before it proposes an entry |
//! | `audit` | invariant checks and ledger replay |
//! | `snapshot` | freezing, encoding and restoring the state |
//! | `apply` | applying an entry: the clock, deduplication, atomic batches, and the one path of every command |
//! | `wire` | the frozen encodings, and their conversion to commands |
//! | `commands` | one struct for each command, and the rules, by subject. `replay` has those that only old entries use. |
//! | `state` | the [`Inventory`] struct, its read accessors and prefetching |
//! | `dedup` | the dedup table and its stored outcomes |
//! | `tables` | the records and their indexes |
//! | `types` | ids, quantities, views, refusals and ledger records |

// Floating-point results can differ between processors, which would make members diverge.
#![deny(clippy::float_arithmetic)]

#[macro_use]
mod assertions;

mod admission;
mod apply;
mod audit;
pub mod codec;
mod collections;
mod commands;
mod dedup;
#[cfg(feature = "planted-bugs")]
pub mod planted;
mod replay;
mod snapshot;
mod state;
mod tables;
mod types;
mod version;
mod wire;

pub use admission::{Admission, Footprint, MAX_ENTRY_WORK, Verdict};
pub use apply::explanation::{Advice, Explanation, Explanations, RefusalCause, StoppedItem};
pub use assertions::suspend_assertions;
pub use audit::compact::RowSlot;
pub use audit::{Audit, CompactReplay, Replay, STRANDED_UNITS, Violation};
pub use commands::catalog::stopped_sales::STOPPED_ITEM_SOLD;
pub use commands::lots::{EXPIRED_LOT_SOLD, STOPPED_LOT_SOLD};
pub use commands::properties::{Effect, Properties, Target};
pub use commands::scope::{OutOfScope, ScopeCheck};
pub use snapshot::{Frozen, FrozenStore, Piece, PieceReader, RestoreError};
pub use state::{
    AgreementQuery, CappedTable, CatalogFilter, CountQuery, Fetched, FrozenCatalog, History, HoldCursor,
    HoldFilter, Inventory, LetterGroupQuery, LetterGroupView, LineQuery, LineScan, ListStart, ListValidator,
    MAX_LOOKUP_MOVEMENTS, OrderQuery, OrderSelection, Page, PairAvailability, RerouteSearches, ReversalQuery,
    RowFilter, RowHead, Scan, SearchText, Stats, TransferFilter, is_same_name, name_key,
};
pub use tables::clock::MAX_CLOCK_STEP_MS;
pub use types::ledger::archive::{ArchiveBounds, ArchiveId, ArchiveLookup, ArchivedRecord, ReferenceKey};
pub use types::ledger::links::{NEGATIVE_BALANCE, ReasonCode, SUPPLIER_RETURN, StatedCount, TaggedMovement};
pub use types::ledger::movement::{Cause, FactCause, Movement, MovementKind, Policy, Seq};
pub use types::ledger::record::{OrderEvent, OrderEventKind, Record};
pub use types::ledger::reversal::{Irreversible, Original, Reversal, ReversalLookup, Reverse};
pub use types::ledger::run_change::{MAX_RUN_CHANGES, Recorded, RowSettings, RunChange, RunChangeView};
pub use types::orders::checkout::{ExpectedLine, IfShort, RefundCause};
pub use types::orders::fulfillment::{
    ChangedTotal, Checkout, Fulfillment, FulfillmentMode, Goods, ItemUnits, MAX_RECORDED_LINES, OrderDetail,
    OrderEventDetail, OrderPart, Owed, Refund, RefundKey, Return, ReturnRequest, TaggedOrder,
};
pub use types::orders::held::{HeldRefund, HoldCause};
pub use types::orders::progress::{
    Backorder, Cancellation, Edit, EditRequest, OrderProgress, Rerouting, WEIGHED,
};
pub use types::orders::sourcing::{
    GroupView, MAX_GROUP_STORES, MAX_GROUPS, MAX_PAIRS, Source, SourcedLine, Strategy, UnsourcedLine,
};
pub use types::replies::detail::{
    BlockedGoods, HoldDetail, HoldKind, Incoming, MovementDetail, Origin, RowDetail, TaggedTransfer,
    TransferDetail,
};
pub use types::replies::outcome::{Outcome, Reply};
pub use types::replies::refusal::{Refusal, ShortLine};
pub use types::replies::view::{
    Digest, HoldLineView, HoldStatus, HoldView, OrderView, RowKey, RowView, TransferStatus, TransferView,
};
pub use types::scans::identify::{CodeIndex, Identified, PerScan, QtyCounts, QtyRule, identify};
pub use types::scans::scale_label::{MAX_SCALE_LABELS, ScaleLabel};
pub use types::stores::agent_report::{
    AgentReport, MAX_CLOSED_NOTICES, MAX_LISTED_DIFFERENCES, TillDifference, TillState, UNEXPLAINED_STOCK,
    WRITE_BACK_PAUSED, WriteBackMode,
};
pub use types::stores::agreement::{
    AGREEMENT_RETENTION_MS, AgreedRowView, AgreedRows, AgreementView, MAX_AGREEMENT_ROWS,
    MAX_STORE_AGREEMENTS,
};
pub use types::stores::catalog::{
    CatalogItem, CatalogRefusal, ItemDetails, ItemRef, MAX_CATALOG_CODE_BYTES, MAX_CATALOG_ITEMS,
    MAX_ITEM_PARTS, StopSale, TaggedItem, UNIT_CONVERSION, UnitConversion,
};
pub use types::stores::costs::DatedCost;
pub use types::stores::fact::{CountLookup, CountTime, Fact, FactKind, Occurred, PastCount, RowHistory};
pub use types::stores::heartbeat::{Heartbeat, Liveness, MAX_MONITORED_STORES, StoreView};
pub use types::stores::item_patch::ItemPatch;
pub use types::stores::launch::{Launch, LaunchCause, LaunchRefusal, MAX_LAUNCH_OWNERS};
pub use types::stores::letter::{
    CauseCode, CauseCodeError, DroppedNotices, LetterCause, LetterKind, LetterRoom, LetterSummary, letter_id,
};
pub use types::stores::lot::{
    Lot, LotCause, LotNote, MAX_LOTS, MAX_SHELF_LIFE_DAYS, MAX_STOPPED_LOTS, NotePurpose, StatedLots,
    StoppedLot,
};
pub use types::stores::merge::{MAX_MERGED_RECORDS, Merge, MergeBalances, MergePreview, MergeRefusal};
pub use types::stores::period::{
    Books, MAX_PERIOD_PART, Period, PeriodAction, PeriodBounds, PeriodRefusal, PeriodStage, PeriodStep,
    StoreTotals,
};
pub use types::stores::record::{MAX_STORE_RECORDS, StayReason, StoreChange, StoreRecord, TradingState};
pub use types::stores::reporter::{Reported, Reporter};
pub use types::stores::stocktake::{
    CountResult, Counter, CounterReport, CounterStatus, LineCursor, MAX_COUNTERS, MAX_ITEM_TALLIES,
    MAX_LATE_ITEMS, MAX_OPEN_STOCKTAKES, MAX_STOCKTAKE_ITEMS, MAX_STOCKTAKE_RECORDS, MAX_STOCKTAKE_TALLIES,
    MAX_STOCKTAKES, MAX_TALLIES_PER_COMMAND, MAX_TALLY_AGE_MS, MAX_TALLY_QTY, Moment, Repetition,
    STOCKTAKE_RETENTION_MS, StocktakeAction, StocktakeLimit, StocktakeLine, StocktakeRefusal, StocktakeScope,
    StocktakeStatus, StocktakeView, Tally, TallyFault, TallyRequest, Uncounted,
};
pub use types::stores::store_event::{Booked, Conflict, StoreEvent, StoreEventKind};
pub use types::values::api_key::{
    ApiKeyAction, ApiKeyView, ENROLMENT_TTL_MS, EnrolmentAction, MAX_API_KEYS, MAX_KEY_STORES, SecretHash,
    SecretHashError,
};
pub use types::values::caps::Caps;
pub use types::values::config::{Config, ConfigChange, Retention, Setting, USUAL_TTL_MS};
pub use types::values::cost::Cost;
pub use types::values::id_rules::MAX_ID_BYTES;
pub use types::values::ids::{
    Actor, Code, CounterId, DeadLetterId, Description, EditId, EventId, FulfillmentId, GroupId, HoldId,
    IdError, ItemId, ItemName, LotCode, OrderId, Owner, PaymentId, Place, Reason, Reference, RefundId,
    ReturnId, RunId, StocktakeId, StoreId, SubscriptionId, TallyId, TransferId,
};
pub use types::values::key_secret::{KeySecret, MAX_KEY_SECRETS, MAX_OVERLAP_MS};
pub use types::values::metadata::{
    MAX_METADATA_ENTRIES, MAX_METADATA_KEY_BYTES, MAX_METADATA_VALUE_BYTES, Metadata, MetadataError,
};
pub use types::values::order::{
    Amount, AmountError, Currency, CurrencyError, OrderStatus, Payment, PaymentOutcome, PaymentState,
};
pub use types::values::quantity::{MAX_TOTAL, Quantity, QuantityError};
pub use types::values::registry::{
    DeadLetterView, Direction, LetterAction, LetterBody, LetterStatus, Secret, SecretError,
    SubscriptionAction, SubscriptionView, UrlError, WebhookUrl,
};
pub use types::values::role::{Role, RoleError, RoleName, Roles};
pub use types::values::signal::{Signal, SignalBasis, SignalError, Signals};
pub use types::values::spelling::spelling_key;
pub use types::values::time::{ClusterTime, UtcMillis};
pub use types::values::unit::{
    DecimalError, MAX_UNIT_DECIMALS, MAX_UNIT_NAME_BYTES, Unit, UnitError, to_decimal, to_whole,
};
pub use version::{
    ARCHIVE_VERSION, FULFILLMENT_VERSION, LOWEST_SERVED_VERSION, MODEL_VERSION, SHOP_FLOOR_VERSION,
    UNICODE_IDS_VERSION, VERSION_8, VERSION_9, VERSION_10,
};
pub use wire::action::Action;
pub use wire::command::{Command, CountBasis, Event, Line, OrderAction, ReceiptKind};
pub use wire::encoding::reply::{decode_replies, encode_replies};
pub use wire::entry::{Applied, Entry, Request};
pub use wire::key::{Key, fingerprint, notice_id};
pub use wire::qualified::{CommandOptions, Qualified, TaggedOptions, share_scopes, split_requests};
