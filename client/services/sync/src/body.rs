//! The JSON bodies of this service's responses and webhook messages. Their doc comments appear in the OpenAPI document.

use holdfast_api::{Cursor, Epoch};
use holdfast_sdk::model::{MAX_TOTAL, SignalBasis, StoreId, TradingState};
use holdfast_service::events::EventResult;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::value::RawValue;

use crate::caches::off_sale::OffSaleLists;
use crate::delivered::Standing;
use crate::view::{Page, ResetReason, Row};

/// Formats the cursor for a sequence number in an epoch.
pub fn cursor(epoch: &Epoch, seq: u64) -> String {
    Cursor::new(epoch.clone(), seq).to_string()
}

/// A stock row in the view.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RowBody {
    /// The ID of the store that holds this stock.
    pub store_id: String,
    /// The ID of the item whose stock this row tracks.
    pub item_id: String,
    /// Units on hand minus units reserved. May be negative.
    pub available: i64,
    /// Units reserved by holds.
    pub reserved: u64,
    /// Units physically in the store, according to the recorded movements. Negative when goods are owed.
    pub on_hand: i64,
    /// Units that a new hold could reserve. Always 0 for a retired row, and while the item's sale is stopped.
    pub sellable: i64,
    /// The row's version number, which increases whenever the row changes.
    pub version: u64,
    /// The sequence number of the row's last movement. Of two copies of a row, the one with the higher number is newer.
    pub last_seq: u64,
    /// Units kept back as a buffer, which holds may not reserve.
    pub safety_stock: u64,
    /// Units that may be sold beyond the stock on hand.
    pub backorder_limit: u64,
    /// Whether reservations and sales exceed the stock, the backorder limit and `preordered` together.
    pub oversold: bool,
    /// Whether the row is retired and accepts no new holds.
    pub retired: bool,
    /// The part of `reserved` that paid orders have yet to fulfil.
    pub committed: u64,
    /// The part of `reserved` that is blocked.
    pub blocked: u64,
    /// Units in transit to the row, from other stores and from suppliers.
    pub incoming: u64,
    /// The sellable quantity at or below which the row is low on stock. Absent if the row has no such level.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub low_stock_at: Option<u64>,
    /// The promised units that rest on dated deliveries. Absent if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preordered: Option<u64>,
    /// `SHELF` if signals and the low-stock list leave out the backorder limit. Absent otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signal_basis: Option<&'static str>,
    /// Whether the item's sale is stopped. Absent if not.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub sale_stopped: bool,
}

impl RowBody {
    /// Builds the body of a row, including its derived quantities.
    pub fn new(store: &StoreId, item: &str, row: &Row, off_sale: &OffSaleLists) -> Self {
        let sale_stopped = off_sale.is_stopped(item);
        Self {
            store_id: store.to_string(),
            item_id: item.to_owned(),
            available: row.available,
            reserved: row.reserved,
            on_hand: row.on_hand(),
            sellable: if sale_stopped { 0 } else { row.sellable() },
            version: row.version,
            last_seq: row.last_seq,
            safety_stock: row.safety_stock,
            backorder_limit: row.backorder_limit,
            oversold: row.is_oversold(),
            retired: row.retired,
            committed: row.detail.committed,
            blocked: row.detail.blocked,
            incoming: u64::try_from(row.detail.incoming).unwrap_or(MAX_TOTAL).min(MAX_TOTAL),
            low_stock_at: row.detail.low_stock_at,
            preordered: Some(row.detail.promises.preordered).filter(|&qty| qty > 0),
            signal_basis: row.detail.promises.signals_shelf.then_some(SignalBasis::Shelf.name()),
            sale_stopped,
        }
    }
}

/// A row, with the position and lag of the view that it was read from.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StateBody {
    /// The stock row that the request named.
    #[serde(flatten)]
    pub row: RowBody,
    /// `PAUSED` or `CLOSED` if the store takes no new carts or orders. Absent if it is open.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trading_state: Option<TradingState>,
    /// The sequence number of the last feed record applied to the view.
    pub seq: u64,
    /// The feed cursor for `seq`, which includes the epoch.
    pub cursor: String,
    /// How far the view is behind the cluster, in milliseconds.
    pub lag_ms: u64,
}

/// A consistent page of one store's rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StatePage {
    /// The ID of the store whose rows are listed.
    pub store_id: String,
    /// `PAUSED` or `CLOSED` if the store takes no new carts or orders. Absent if it is open.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trading_state: Option<TradingState>,
    /// The sequence number of the last feed record applied to the view.
    pub seq: u64,
    /// The feed cursor for `seq`, which includes the epoch.
    pub cursor: String,
    /// How far the view is behind the cluster, in milliseconds.
    pub lag_ms: u64,
    /// The rows, ordered by item ID.
    pub rows: Vec<RowBody>,
    /// Pass this as `after` to get the next page. Null on the last page.
    pub next: Option<String>,
}

/// A page of stores with their webhook delivery progress.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StoresBody {
    /// The sequence number of the last feed record applied to the view.
    pub seq: u64,
    /// The feed cursor for `seq`, which includes the epoch.
    pub cursor: String,
    /// How far the view is behind the cluster, in milliseconds.
    pub lag_ms: u64,
    /// The stores that have movements or subscriptions, ordered by ID.
    pub stores: Vec<StoreBody>,
    /// Pass this as `after` to get the next page. Null on the last page.
    pub next: Option<String>,
}

/// The webhook delivery progress of one store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StoreBody {
    /// The ID of the store that this entry describes.
    pub store_id: String,
    /// The sequence number of the store's last movement, or 0 if it has had none since the view was built.
    pub last_seq: u64,
    /// The number of movements retained in the store's outbox, delivered or not.
    pub kept: u64,
    /// The number of webhook subscriptions that the store has.
    pub subscriptions: u64,
    /// The number of subscriptions whose last delivery attempt failed.
    pub failing: u64,
    /// The number of subscriptions that a 410 response has disabled. They do not count towards `deliveredSeq`.
    pub disabled: u64,
    /// The last sequence number delivered to the store's slowest webhook receiver. Null if the store has no receiver, or while
    /// any of them awaits a reset.
    pub delivered_seq: Option<u64>,
    /// The number of feed records from `deliveredSeq` to the store's last movement. Null when `deliveredSeq` is null.
    pub behind: Option<u64>,
    /// The error from the last delivery attempt of one of the store's failing or disabled subscriptions, or null.
    pub last_error: Option<String>,
}

/// One part of a reset. A reset sends all current balances to a store that has missed movements, and replaces the store's copy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ResetBody {
    /// The ID of the store whose balances are being sent.
    pub store_id: String,
    /// `PAUSED` or `CLOSED` if the store takes no new carts or orders. Absent if it is open.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trading_state: Option<TradingState>,
    /// The feed cursor after which movements resume once the reset is complete. The store should skip any movement that is not
    /// newer than its row's `lastSeq`.
    pub cursor: String,
    /// Why the reset is sent: `START` (there is no position to resume from), `DEAD_LETTER` (a message could not be delivered),
    /// `BEHIND` (the missed movements are no longer retained) or `OTHER_EPOCH` (the store's cursor belongs to another epoch of
    /// the feed).
    pub reason: &'static str,
    /// The number of this part, starting at 1. On receiving part 1, the store should discard its copy of the balances.
    pub part: u32,
    /// Whether this part completes the reset.
    pub is_last: bool,
    /// The stock rows in this part, ordered by item ID.
    pub rows: Vec<RowBody>,
}

impl ResetBody {
    /// Builds one part of a reset at `seq` from a page of rows.
    pub fn new(
        store: &StoreId,
        epoch: &Epoch,
        seq: u64,
        reason: ResetReason,
        part: u32,
        page: &Page,
        off_sale: &OffSaleLists,
    ) -> Self {
        Self {
            store_id: store.to_string(),
            trading_state: off_sale.trading_state(store),
            cursor: cursor(epoch, seq),
            reason: reason.as_str(),
            part,
            is_last: page.next.is_none(),
            rows: page.rows.iter().map(|(item, row)| RowBody::new(store, item, row, off_sale)).collect(),
        }
    }
}

/// A webhook subscription and its delivery status. Stored secrets are never listed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SubscriptionBody {
    /// The ID that identifies this subscription in requests to rotate its secret or delete it.
    pub subscription_id: String,
    /// The ID of the store whose movements or order events are delivered. With `orderEvents`, `*` means all stores.
    pub store_id: String,
    /// The URL that messages are posted to.
    pub url: String,
    /// The free-text description that was given when the subscription was created.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// The signals of which a movement must have one to be delivered. Absent if every movement is delivered.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub signals: Vec<String>,
    /// True if order events are delivered instead of movements. Absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub order_events: bool,
    /// Why a new subscription will stay silent for now: the cluster does not know its store. Absent otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
    /// The signing secret. Present only in the response to the request that created or changed it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The state of the circuit breaker: `CLOSED` while deliveries succeed, `OPEN` while they fail or are disabled.
    pub circuit: &'static str,
    /// How far delivery has progressed, and any failures since the last success.
    #[serde(flatten)]
    pub standing: Standing,
}

/// A dead letter: a message that could not be delivered or an event that could not be applied.
#[derive(Debug, Clone, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Letter {
    /// The ID with which to replay or delete this dead letter.
    pub letter_id: String,
    /// The ID of the store that the message was for, or that sent the event.
    pub store_id: String,
    /// `TO_STORE` for an undelivered webhook message, or `FROM_STORE` for a store event that could not be applied.
    pub direction: String,
    /// `DEAD` if the letter awaits an operator, or `REQUEUED` if it has been marked for replay.
    pub status: String,
    /// When the letter was first stored, in RFC 3339 format.
    pub at: String,
    /// `FAILURE` if the letter can be replayed, or `NOTICE` if it only asks for a decision.
    #[schemars(with = "Option<String>")]
    pub kind: holdfast_sdk::model::LetterKind,
    /// The code by which letters are grouped, such as `unknown_item`.
    #[schemars(with = "Option<String>")]
    pub cause: String,
    /// Why the message or event failed.
    pub reason: String,
    /// The failed message or event: JSON if it parses as JSON, otherwise a string.
    #[schemars(with = "serde_json::Value")]
    pub body: Box<RawValue>,
}

/// A page of dead letters.
#[derive(Debug, Clone, Serialize, JsonSchema)]
pub struct LetterPage {
    /// The dead letters on this page, oldest first.
    pub letters: Vec<Letter>,
    /// Pass this as `after` to get the next page. Null on the last page.
    pub next: Option<u64>,
}

/// A dead letter that was replayed successfully and removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Replayed {
    /// The ID of the dead letter that was replayed.
    pub letter_id: String,
    /// The result of applying the letter's event or delivering its webhook message.
    pub result: ReplayResult,
}

/// The result of replaying a dead letter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum ReplayResult {
    /// The store event was applied.
    Event(EventResult),
    /// The webhook message was delivered, or the subscription that the letter had disabled was enabled.
    Message {
        /// `DELIVERED` or `ENABLED`.
        status: &'static str,
    },
}

/// The response that lists a store's webhook subscriptions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Subscriptions {
    /// All subscriptions of the store.
    pub subscriptions: Vec<SubscriptionBody>,
}
