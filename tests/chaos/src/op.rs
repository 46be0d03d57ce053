//! What clients ask for and what they are told, in the few words that the checks need.
//!
//! Stock lies on *shelves*: two rows of one store and one of another, which only operations of that shelf touch. So the
//! history falls into parts that are checked by themselves, a hold over two rows is still a hold of two lines, and goods go
//! from store to store.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The rows of a shelf, by their items: two of its own store, and one of the other.
pub const ITEMS: [&str; 3] = ["A", "B", "A"];

/// The row of the other store. Holds have none of it.
pub const AWAY: usize = 2;

/// The row of a shelf's own store from which goods go to the other, and back.
pub const HOME: usize = 0;

/// A number for each line of a hold.
pub type Lines = [u64; 2];

/// Something that is asked of one shelf. Numbers that name a thing are never used for another within a run.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Op {
    /// A new row.
    Create {
        /// Its place on the shelf.
        item: usize,
        /// What is on hand.
        opening: u64,
    },
    /// A hold; a line of 0 is none.
    Reserve {
        /// Its number.
        hold: u64,
        /// How much of each row.
        lines: Lines,
        /// When it ends, in seconds.
        ttl_seconds: Option<u64>,
    },
    /// The hold is sold.
    Confirm {
        /// Its number.
        hold: u64,
    },
    /// The hold is given back.
    Release {
        /// Its number.
        hold: u64,
    },
    /// A part of the hold is sold.
    ConfirmPart {
        /// Number of the key.
        key: u64,
        /// The hold's number.
        hold: u64,
        /// How much of each row.
        lines: Lines,
    },
    /// A part of the hold is given back.
    ReleasePart {
        /// Number of the key.
        key: u64,
        /// The hold's number.
        hold: u64,
        /// How much of each row.
        lines: Lines,
    },
    /// The hold is sold, even when its time is over, if the stock is there.
    Reacquire {
        /// Its number.
        hold: u64,
    },
    /// The hold lasts longer, once, under an idempotency key.
    Extend {
        /// Number of the key.
        key: u64,
        /// The hold's number.
        hold: u64,
        /// How long from now on, in seconds: longer than any hold lasts.
        ttl_seconds: u64,
    },
    /// What is kept back and what may be sold beyond what is there, under an idempotency key. No two of a row are the same.
    SetPolicy {
        /// Number of the key.
        key: u64,
        /// The row.
        item: usize,
        /// What is kept back.
        safety_stock: u64,
        /// What may be owed.
        backorder_limit: u64,
    },
    /// No new holds, under an idempotency key.
    Retire {
        /// Number of the key.
        key: u64,
        /// The row.
        item: usize,
    },
    /// A stocktake, as an event.
    Count {
        /// Number of the event.
        event: u64,
        /// The row.
        item: usize,
        /// How much was there.
        counted: u64,
    },
    /// Goods for the other store, or from there.
    Send {
        /// Number of the transfer.
        transfer: u64,
        /// From the other store.
        back: bool,
        /// How much.
        qty: u64,
        /// Whether they arrive in the same step.
        at_once: bool,
    },
    /// What is under way arrives.
    Arrive {
        /// The transfer.
        transfer: u64,
    },
    /// A part of what is under way arrives.
    ArrivePart {
        /// Number of the key.
        key: u64,
        /// The transfer.
        transfer: u64,
        /// How much.
        qty: u64,
    },
    /// What is under way will not arrive.
    Close {
        /// The transfer.
        transfer: u64,
    },
    /// The goods go back.
    Recall {
        /// The transfer.
        transfer: u64,
    },
    /// A correction, under an idempotency key.
    Adjust {
        /// Number of the key.
        key: u64,
        /// The row.
        item: usize,
        /// By how much.
        delta: i64,
    },
    /// A store's sale, as an event.
    Sale {
        /// Number of the event.
        event: u64,
        /// The row.
        item: usize,
        /// How much.
        qty: u64,
    },
    /// A delivery, as an event.
    Receive {
        /// Number of the event.
        event: u64,
        /// The row.
        item: usize,
        /// How much.
        qty: u64,
    },
    /// An order and its hold.
    Place {
        /// Number of the order and of its hold.
        order: u64,
        /// How much of each row.
        lines: Lines,
        /// When the hold ends, in seconds.
        ttl_seconds: Option<u64>,
    },
    /// A payment that succeeded.
    Pay {
        /// The order.
        order: u64,
        /// Number of the payment.
        payment: u64,
    },
    /// The order is taken back.
    Cancel {
        /// The order.
        order: u64,
    },
    /// A look at a row.
    ReadRow {
        /// The row.
        item: usize,
        /// Whether any past state will do.
        local: bool,
    },
    /// A look at a hold.
    ReadHold {
        /// Its number.
        hold: u64,
    },
    /// A look at an order.
    ReadOrder {
        /// Its number.
        order: u64,
    },
    /// A look at a transfer.
    ReadTransfer {
        /// Its number.
        transfer: u64,
    },
    /// A look at a row as it was.
    ReadPast {
        /// The row.
        item: usize,
        /// Right after this movement.
        seq: u64,
    },
    /// What nobody asks for: the hold's time is over.
    Expire {
        /// Its number.
        hold: u64,
    },
}

impl Op {
    /// The kinds of what clients ask for.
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
        "look",
    ];

    /// Its kind, in the words of [`Self::KINDS`].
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
            Self::ReadHold { .. } | Self::ReadOrder { .. } | Self::ReadTransfer { .. } => "look",
            Self::Expire { .. } => "expire",
        }
    }

    /// Whether it changes nothing.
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

    /// Whether it is a look that shows the past, or may.
    #[must_use]
    pub const fn is_of_the_past(&self) -> bool {
        matches!(self, Self::ReadRow { local: true, .. } | Self::ReadPast { .. })
    }

    /// Whether another operation can have done the same before, so that it is told that it repeats.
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

    /// The hold that it makes, and how many seconds that has, when it has an end.
    #[must_use]
    pub const fn makes_ending_hold(&self) -> Option<(u64, u64)> {
        match self {
            Self::Reserve { hold, ttl_seconds: Some(seconds), .. } => Some((*hold, *seconds)),
            Self::Place { order, ttl_seconds: Some(seconds), .. } => Some((*order, *seconds)),
            _ => None,
        }
    }
}

/// Where a hold stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum HoldStatus {
    /// Open.
    Held,
    /// Sold.
    Confirmed,
    /// Given back.
    Released,
    /// Over.
    Expired,
}

/// Where an order stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum OrderStatus {
    /// Its hold is open.
    Placed,
    /// Sold.
    Paid,
    /// Taken back.
    Cancelled,
    /// Not paid in time.
    Expired,
}

/// Where a payment stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum PaymentStatus {
    /// The goods were sold for it.
    Accepted,
    /// It is owed to the buyer.
    RefundDue,
}

/// Where a transfer stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum TransferStatus {
    /// Something is under way.
    Shipped,
    /// It is over.
    Received,
    /// It was taken back.
    Cancelled,
}

/// A row as somebody was told of it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RowSeen {
    /// Not held.
    pub available: i64,
    /// Held.
    pub reserved: u64,
    /// The row's change counter.
    pub version: u64,
    /// Its last movement.
    pub last_seq: u64,
    /// Arrived since it was made.
    pub received: u64,
    /// Sum of its corrections.
    pub adjusted: i64,
    /// Sold.
    pub sold: u64,
    /// Sum of what stocktakes corrected.
    pub counted: i64,
    /// Came from the other store.
    pub transferred_in: u64,
    /// Went to the other store.
    pub transferred_out: u64,
    /// Kept back.
    pub safety_stock: u64,
    /// May be owed.
    pub backorder_limit: u64,
    /// No new holds.
    pub retired: bool,
}

/// A row as it was, as somebody was told of it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PastSeen {
    /// Not held.
    pub available: i64,
    /// Held.
    pub reserved: u64,
    /// The row's change counter.
    pub version: u64,
    /// Its last movement.
    pub last_seq: u64,
}

/// A hold as somebody was told of it: status, and of each line what is reserved, confirmed, released and expired.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct HoldSeen {
    /// Where it stands.
    pub status: HoldStatus,
    /// What became of its lines.
    pub lines: [[u64; 4]; 2],
}

/// An order as somebody was told of it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OrderSeen {
    /// Where it stands.
    pub status: OrderStatus,
    /// What became of its hold's lines.
    pub lines: [[u64; 4]; 2],
    /// Its payments.
    pub payments: BTreeMap<u64, PaymentStatus>,
}

/// A transfer as somebody was told of it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TransferSeen {
    /// Where it stands.
    pub status: TransferStatus,
    /// Sent.
    pub qty: u64,
    /// Arrived.
    pub received: u64,
    /// Will not arrive.
    pub shortfall: u64,
    /// Went back.
    pub returned: u64,
}

/// What came of an operation.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Reply {
    /// The row after it.
    Row(RowSeen),
    /// The hold after it.
    Hold(HoldSeen),
    /// The order after it.
    Order(OrderSeen),
    /// The transfer after it.
    Transfer(TransferSeen),
    /// The row as it was.
    Past(PastSeen),
    /// A probe's write succeeded. The body is not recorded, because each service has its own.
    Acknowledged,
    /// A deterministic no, by its code.
    Refused(String),
    /// A no for lack of stock: what was to be had of each row that was short.
    Short([Option<i64>; 3]),
}

/// An answer: what came of the operation, and whether it had been done before.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// What came of it.
    pub reply: Reply,
    /// It repeats what was done before, and changed nothing.
    pub repeated: bool,
}
