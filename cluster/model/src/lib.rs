//! The replicated state machine of a Holdfast cluster: stock, holds, transfers and orders.
//!
//! The state changes only through [`Inventory::apply`], which takes a committed [`Entry`] and returns its results. It is
//! deterministic: it uses no clock, randomness, I/O, floating point or node-local configuration. Everything that affects an outcome
//! is in the state or in the entry, so every member computes the same result.
//!
//! A *refusal* is the rejection of a command. It is an ordinary value that every member computes identically. A broken internal
//! invariant is a panic.

// Floating-point results can differ between processors, which would make members diverge.
#![deny(clippy::float_arithmetic)]

mod api_key;
mod archive;
pub mod codec;
mod collections;
mod command;
mod command_ids;
mod config;
mod detail;
mod entry;
mod fact;
mod fulfillment;
mod id_rules;
mod ids;
mod inventory;
mod key;
mod movement;
mod order;
mod outcome;
#[cfg(feature = "planted-bugs")]
pub mod planted;
mod properties;
mod qualified;
mod quantity;
mod record;
mod record_codec;
mod refusal;
mod registry;
mod reply_codec;
mod reversal;
#[cfg(feature = "schema")]
mod schema;
mod signal;
mod sourcing;
mod store_event;
mod time;
mod view;

pub use api_key::{
    ApiKeyAction, ApiKeyView, MAX_API_KEYS, MAX_KEY_STORES, Role, RoleError, Roles, SecretHash,
    SecretHashError,
};
pub use archive::{ArchiveBounds, ArchiveId, ArchiveLookup, ArchivedRecord, ReferenceKey};
pub use command::{Command, CountBasis, Event, Line, OrderAction, ReceiptKind};
pub use config::{Config, ConfigChange, Retention, Setting};
pub use detail::{
    BlockedGoods, HoldDetail, HoldKind, Incoming, MovementDetail, Origin, RowDetail, TransferDetail,
};
pub use entry::{Applied, Entry, Request};
pub use fact::{CountLookup, CountTime, Fact, FactKind, Occurred, PastCount, RowHistory};
pub use fulfillment::{
    ChangedTotal, Checkout, Fulfillment, FulfillmentMode, Goods, MAX_RECORDED_LINES, OrderDetail,
    OrderEventDetail, OrderPart, Owed, Refund, RefundKey, Return, ReturnRequest,
};
pub use id_rules::MAX_ID_BYTES;
pub use ids::{
    Actor, DeadLetterId, Description, EventId, FulfillmentId, GroupId, HoldId, IdError, ItemId, OrderId,
    Owner, PaymentId, Reason, Reference, RefundId, ReturnId, StoreId, SubscriptionId, TransferId,
};
pub use inventory::{
    ARCHIVE_VERSION, Audit, CompactReplay, CountQuery, FULFILLMENT_VERSION, Fetched, Frozen, History,
    HoldCursor, HoldFilter, Inventory, MAX_LOOKUP_MOVEMENTS, MODEL_VERSION, OrderQuery, OrderSelection,
    OutOfScope, Page, PairAvailability, Piece, PieceReader, Replay, RestoreError, ReversalQuery, RowFilter,
    RowHead, RowSlot, SHOP_FLOOR_VERSION, Scan, ScopeCheck, Stats, TransferFilter, UNICODE_IDS_VERSION,
    Violation,
};
pub use key::{Key, fingerprint};
pub use movement::{Cause, FactCause, Movement, MovementKind, Policy, Seq};
pub use order::{
    Amount, AmountError, Currency, CurrencyError, OrderStatus, Payment, PaymentOutcome, PaymentState,
};
pub use outcome::{Outcome, Reply};
pub use properties::{Effect, Properties, Target};
pub use qualified::{CommandOptions, Qualified, share_scopes};
pub use quantity::{MAX_TOTAL, Quantity, QuantityError};
pub use record::{OrderEvent, OrderEventKind, Record};
pub use refusal::{Refusal, ShortLine};
pub use registry::{
    DeadLetterView, Direction, LetterAction, LetterBody, LetterStatus, Secret, SecretError,
    SubscriptionAction, SubscriptionView, UrlError, WebhookUrl,
};
pub use reply_codec::{decode_replies, encode_released_replies, encode_replies, encode_version_6_replies};
pub use reversal::{Irreversible, Original, Reversal, ReversalLookup, Reverse};
pub use signal::{Signal, SignalError, Signals};
pub use sourcing::{GroupView, MAX_GROUP_STORES, MAX_GROUPS, MAX_PAIRS, Source, SourcedLine, UnsourcedLine};
pub use store_event::{Booked, Conflict, StoreEvent, StoreEventKind};
pub use time::{ClusterTime, UtcMillis};
pub use view::{
    Digest, HoldLineView, HoldStatus, HoldView, OrderView, RowKey, RowView, TransferStatus, TransferView,
};
