//! The operations of the main workload and their responses, reduced to the fields that the checkers need.
//!
//! Each operation works on one *shelf*: a group of two rows in one store and one row in a second store. Shelves are independent, so
//! the history of each can be checked separately, and still includes multi-line holds and transfers between stores.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The item IDs of a shelf's rows: two in its first store, and one in its second.
pub const ITEMS: [&str; 3] = ["A", "B", "A"];

/// The index of the row in the second store. Holds never use it.
pub const AWAY: usize = 2;

/// The index of the first store's row that sends and receives transfers.
pub const HOME: usize = 0;

/// A quantity for each line of a hold.
pub type Lines = [u64; 2];

/// An operation on one shelf (an independent group of stock rows). The numbers of holds, orders, transfers, keys and events are unique
/// within a round.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Op {
    /// Creates a row.
    Create {
        /// The row's index on the shelf.
        item: usize,
        /// The opening stock.
        opening: u64,
    },
    /// Creates a hold. A line with quantity 0 is omitted.
    Reserve {
        /// The hold.
        hold: u64,
        /// The quantity of each line.
        lines: Lines,
        /// The hold's TTL in seconds, or `None` if it never expires.
        ttl_seconds: Option<u64>,
    },
    /// Confirms a hold, unless its goods are gone.
    Confirm {
        /// The hold.
        hold: u64,
    },
    /// Releases a hold.
    Release {
        /// The hold.
        hold: u64,
    },
    /// Confirms part of a hold.
    ConfirmPart {
        /// The number of the idempotency key.
        key: u64,
        /// The hold.
        hold: u64,
        /// The quantity of each line.
        lines: Lines,
    },
    /// Releases part of a hold.
    ReleasePart {
        /// The number of the idempotency key.
        key: u64,
        /// The hold.
        hold: u64,
        /// The quantity of each line.
        lines: Lines,
    },
    /// Confirms a hold, and first reserves its stock again if it has expired.
    Reacquire {
        /// The hold.
        hold: u64,
    },
    /// Extends a hold's TTL under an idempotency key. Each hold is extended at most once.
    Extend {
        /// The number of the idempotency key.
        key: u64,
        /// The hold.
        hold: u64,
        /// The new TTL in seconds, which exceeds every initial TTL.
        ttl_seconds: u64,
    },
    /// Sets a row's safety stock and backorder limit under an idempotency key. No two policies of a row have the same values.
    SetPolicy {
        /// The number of the idempotency key.
        key: u64,
        /// The row's index on the shelf.
        item: usize,
        /// The units that may not be sold.
        safety_stock: u64,
        /// The units that may be sold beyond the available stock.
        backorder_limit: u64,
    },
    /// Retires a row under an idempotency key, so that it accepts no new holds.
    Retire {
        /// The number of the idempotency key.
        key: u64,
        /// The row's index on the shelf.
        item: usize,
    },
    /// Reports a stock count as a store event.
    Count {
        /// The number of the event.
        event: u64,
        /// The row's index on the shelf.
        item: usize,
        /// The counted units.
        counted: u64,
    },
    /// Ships a transfer between the shelf's two stores.
    Send {
        /// The number of the transfer.
        transfer: u64,
        /// Whether the transfer goes from the second store to the first.
        back: bool,
        /// The number of units.
        qty: u64,
        /// Whether the transfer is received in the same operation.
        at_once: bool,
    },
    /// Receives all units of a transfer that are in transit.
    Arrive {
        /// The transfer.
        transfer: u64,
    },
    /// Receives some units of a transfer.
    ArrivePart {
        /// The number of the idempotency key.
        key: u64,
        /// The transfer.
        transfer: u64,
        /// The number of units.
        qty: u64,
    },
    /// Closes a transfer, and records the units in transit as a shortfall.
    Close {
        /// The transfer.
        transfer: u64,
    },
    /// Cancels a transfer, and returns its units to the source.
    Recall {
        /// The transfer.
        transfer: u64,
    },
    /// Adjusts a row's stock under an idempotency key.
    Adjust {
        /// The number of the idempotency key.
        key: u64,
        /// The row's index on the shelf.
        item: usize,
        /// The change in available units.
        delta: i64,
    },
    /// Reports a sale as a store event.
    Sale {
        /// The number of the event.
        event: u64,
        /// The row's index on the shelf.
        item: usize,
        /// The number of units.
        qty: u64,
    },
    /// Reports a delivery as a store event.
    Receive {
        /// The number of the event.
        event: u64,
        /// The row's index on the shelf.
        item: usize,
        /// The number of units.
        qty: u64,
    },
    /// Places an immediate order, as at a till, which creates its hold.
    Place {
        /// The number of the order and of its hold.
        order: u64,
        /// The quantity of each line.
        lines: Lines,
        /// The hold's TTL in seconds, or `None` if it never expires.
        ttl_seconds: Option<u64>,
    },
    /// Reports a successful payment. An expired order first reserves its stock again.
    Pay {
        /// The order.
        order: u64,
        /// The number of the payment.
        payment: u64,
    },
    /// Cancels an order.
    Cancel {
        /// The order.
        order: u64,
    },
    /// Reads a row.
    ReadRow {
        /// The row's index on the shelf.
        item: usize,
        /// Whether the read is local, and so may be stale, rather than linearizable.
        local: bool,
    },
    /// Reads a hold.
    ReadHold {
        /// The hold.
        hold: u64,
    },
    /// Reads an order.
    ReadOrder {
        /// The order.
        order: u64,
    },
    /// Reads a transfer.
    ReadTransfer {
        /// The transfer.
        transfer: u64,
    },
    /// Reads a row as of an earlier sequence number.
    ReadPast {
        /// The row's index on the shelf.
        item: usize,
        /// The sequence number of the last movement to include.
        seq: u64,
    },
    /// Expires a hold. The cluster does this by itself, and no client sends it.
    Expire {
        /// The hold.
        hold: u64,
    },
}

impl Op {
    /// The kinds of operation that clients send, as the report names them.
    pub const KINDS: [&str; 26] = [
        "create",
        "reserve",
        "confirm",
        "confirm part",
        "reacquire",
        "release",
        "release part",
        "extend",
        "policy",
        "retire",
        "count",
        "adjust",
        "sale",
        "receive",
        "send",
        "arrive",
        "arrive part",
        "close",
        "recall",
        "place",
        "pay",
        "cancel",
        "read",
        "read local",
        "read past",
        "read by id",
    ];

    /// The operation's kind, as the report names it.
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Create { .. } => "create",
            Self::Reserve { .. } => "reserve",
            Self::Confirm { .. } => "confirm",
            Self::ConfirmPart { .. } => "confirm part",
            Self::Reacquire { .. } => "reacquire",
            Self::Release { .. } => "release",
            Self::ReleasePart { .. } => "release part",
            Self::Extend { .. } => "extend",
            Self::SetPolicy { .. } => "policy",
            Self::Retire { .. } => "retire",
            Self::Count { .. } => "count",
            Self::Adjust { .. } => "adjust",
            Self::Sale { .. } => "sale",
            Self::Receive { .. } => "receive",
            Self::Send { .. } => "send",
            Self::Arrive { .. } => "arrive",
            Self::ArrivePart { .. } => "arrive part",
            Self::Close { .. } => "close",
            Self::Recall { .. } => "recall",
            Self::Place { .. } => "place",
            Self::Pay { .. } => "pay",
            Self::Cancel { .. } => "cancel",
            Self::ReadRow { local: false, .. } => "read",
            Self::ReadRow { local: true, .. } => "read local",
            Self::ReadPast { .. } => "read past",
            Self::ReadHold { .. } | Self::ReadOrder { .. } | Self::ReadTransfer { .. } => "read by id",
            Self::Expire { .. } => "expire",
        }
    }

    /// Whether the operation is read-only.
    #[must_use]
    pub const fn is_read(&self) -> bool {
        matches!(
            self,
            Self::ReadRow { .. }
                | Self::ReadHold { .. }
                | Self::ReadOrder { .. }
                | Self::ReadTransfer { .. }
                | Self::ReadPast { .. }
        )
    }

    /// Whether the operation is a local or historical read, which need not be linearizable.
    #[must_use]
    pub const fn may_be_stale(&self) -> bool {
        matches!(self, Self::ReadRow { local: true, .. } | Self::ReadPast { .. })
    }

    /// Whether this operation can be acknowledged as a replay because a different operation already made the same change.
    #[must_use]
    pub const fn may_repeat_another(&self) -> bool {
        matches!(
            self,
            Self::Confirm { .. }
                | Self::Reacquire { .. }
                | Self::Release { .. }
                | Self::Cancel { .. }
                | Self::Arrive { .. }
                | Self::Retire { .. }
        )
    }

    /// The number and TTL in seconds of the hold that the operation creates, if that hold has a TTL.
    #[must_use]
    pub const fn expiring_hold(&self) -> Option<(u64, u64)> {
        match self {
            Self::Reserve { hold, ttl_seconds: Some(seconds), .. } => Some((*hold, *seconds)),
            Self::Place { order, ttl_seconds: Some(seconds), .. } => Some((*order, *seconds)),
            _ => None,
        }
    }
}

/// The status of a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum HoldStatus {
    /// The hold still reserves stock.
    Held,
    /// The hold has ended, and at least some of its units were sold.
    Confirmed,
    /// The hold was released.
    Released,
    /// The hold's TTL elapsed.
    Expired,
}

/// The status of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum OrderStatus {
    /// The order is unpaid, and its hold is open.
    Placed,
    /// The order was paid, and its hold confirmed.
    Paid,
    /// The order was cancelled.
    Cancelled,
    /// The order was not paid in time.
    Expired,
}

/// The status of a payment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum PaymentStatus {
    /// The payment was accepted for the order.
    Accepted,
    /// The payment must be refunded to the buyer.
    RefundDue,
}

/// The status of a transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum TransferStatus {
    /// Some units are in transit.
    Shipped,
    /// The transfer was fully received, or closed with a shortfall.
    Received,
    /// The transfer was cancelled.
    Cancelled,
}

/// A row as a response reports it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RowView {
    /// The available units.
    pub available: i64,
    /// The reserved units.
    pub reserved: u64,
    /// The row's change counter.
    pub version: u64,
    /// The sequence number of the row's last movement.
    pub last_seq: u64,
    /// The units received since the row was created.
    pub received: u64,
    /// The sum of all adjustments.
    pub adjusted: i64,
    /// The units sold.
    pub sold: u64,
    /// The sum of the corrections made by stock counts.
    pub counted: i64,
    /// The units transferred into this row.
    pub transferred_in: u64,
    /// The units transferred out of this row.
    pub transferred_out: u64,
    /// The units that may not be sold.
    pub safety_stock: u64,
    /// The units that may be sold beyond the available stock.
    pub backorder_limit: u64,
    /// Whether the row refuses new holds.
    pub retired: bool,
}

/// A row as a historical read reports it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HistoricalRowView {
    /// The available units.
    pub available: i64,
    /// The reserved units.
    pub reserved: u64,
    /// The row's change counter.
    pub version: u64,
    /// The sequence number of the row's last movement.
    pub last_seq: u64,
}

/// A hold as a response reports it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct HoldView {
    /// The hold's status.
    pub status: HoldStatus,
    /// The reserved, confirmed, released and expired units of each line.
    pub lines: [[u64; 4]; 2],
}

/// An order as a response reports it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OrderView {
    /// The order's status.
    pub status: OrderStatus,
    /// The reserved, confirmed, released and expired units of each line of the order's hold.
    pub lines: [[u64; 4]; 2],
    /// The status of each payment, by its number.
    pub payments: BTreeMap<u64, PaymentStatus>,
}

/// A transfer as a response reports it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TransferView {
    /// The transfer's status.
    pub status: TransferStatus,
    /// The units shipped.
    pub qty: u64,
    /// The units received.
    pub received: u64,
    /// The units that were still in transit when the transfer was closed.
    pub shortfall: u64,
    /// The units returned to the source by a cancellation.
    pub returned: u64,
}

/// The result of an operation.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Reply {
    /// The row after the operation.
    Row(RowView),
    /// The hold after the operation.
    Hold(HoldView),
    /// The order after the operation.
    Order(OrderView),
    /// The transfer after the operation.
    Transfer(TransferView),
    /// The row as of the requested sequence number.
    Past(HistoricalRowView),
    /// An availability probe's write succeeded. The body is not recorded, because its format differs between services.
    Acknowledged,
    /// A deterministic refusal, with its error code.
    Refused(String),
    /// An `insufficient_stock` refusal, with the reported availability of each row that had too little stock.
    Short([Option<i64>; 3]),
}

/// A response: the result of an operation, and whether it was a replay.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OpResponse {
    /// The operation's result.
    pub reply: Reply,
    /// Whether the response replays an earlier result, so that this call changed nothing.
    pub repeated: bool,
}
