//! The requests and responses of the deferred workload, as a history records them.

use serde::{Deserialize, Serialize};

/// The two stores that every group of stock rows uses.
pub const STORES: [&str; 2] = ["east", "west"];

/// The first request ID, above the numbers that the other workloads use. It must fit in the 48 bits that order and hold IDs have for
/// it.
pub const FIRST_ID: u64 = 1 << 42;

/// A quantity for each of the four stock rows in a group. The index of an item in a store is `2 * store + item`.
pub type Units = [u64; 4];

/// The index in [`STORES`] of a row's store.
pub(super) const fn store_of(row: usize) -> usize {
    row / 2
}

/// The rows with a positive quantity, and that quantity.
pub(super) fn lines_of(units: Units) -> impl Iterator<Item = (usize, u64)> {
    units.into_iter().enumerate().filter(|&(_, qty)| qty > 0)
}

/// `qty` units on one row.
pub(super) fn on_row(row: usize, qty: u64) -> Units {
    std::array::from_fn(|other| if other == row { qty } else { 0 })
}

/// The principal that sends a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Caller {
    /// The administrator, whose API key may access every store.
    HeadOffice,
    /// The API key that is scoped to this element of [`STORES`].
    Store(usize),
}

impl Caller {
    /// Returns the actor name that the ledger records for this caller.
    #[must_use]
    pub fn actor(self) -> String {
        match self {
            Self::HeadOffice => "administrator".to_owned(),
            Self::Store(store) => format!("till-{}", STORES[store]),
        }
    }

    /// Whether this caller is authorized to access `row`.
    #[must_use]
    pub fn has_row(self, row: usize) -> bool {
        self == Self::HeadOffice || self == Self::Store(store_of(row))
    }
}

/// The refund fields that a cancellation request includes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RefundTerms {
    /// No refund fields, so the cluster generates the refund's ID.
    Unstated,
    /// A `refundId` without an amount.
    Named,
    /// A `refundId` and this amount, in minor currency units. Only the administrator sends amounts.
    Priced(u64),
}

/// The operation that a request performs. Orders and stock blocks are identified by the ID of the request that created them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Action {
    /// Creates a stock row. The request's ID must be the group number plus the row index, because the ledger record has no field for
    /// it.
    Create {
        /// The row.
        row: usize,
        /// Its opening stock.
        opening: u64,
    },
    /// Places a deferred order that never expires.
    Place {
        /// The ordered units.
        lines: Units,
    },
    /// Reports a successful payment.
    Pay {
        /// The order.
        order: u64,
        /// The amount in minor units.
        amount: u64,
        /// Whether the request has `ifShort: ACCEPT`.
        #[serde(default)]
        accepts_short: bool,
    },
    /// Fulfils units of a paid order.
    Fulfil {
        /// The order.
        order: u64,
        /// The units, or `None` for all open ones.
        lines: Option<Units>,
        /// Whether the request has an `occurredAt` timestamp, which allows it to take blocked or cancelled units.
        is_dated: bool,
        /// The condition `ifOpenQty`. A dated request with `lines` must have it: the model does not predict how a late part
        /// displaces other fulfillments, which the simulated shop checks.
        if_open: Option<u64>,
    },
    /// Cancels units of an order.
    Cancel {
        /// The order.
        order: u64,
        /// The units, or `None` for all open ones.
        lines: Option<Units>,
        /// The refund fields of the request.
        refund: RefundTerms,
    },
    /// Replaces the open units of an order.
    Move {
        /// The order.
        order: u64,
        /// The new open units.
        lines: Units,
    },
    /// Blocks units of one row.
    Block {
        /// The row.
        row: usize,
        /// The number of units.
        qty: u64,
    },
    /// Releases or writes off blocked units.
    Unblock {
        /// The ID of the stock block.
        block: u64,
        /// The block's row.
        row: usize,
        /// The number of units, or `None` for all that are still blocked.
        qty: Option<u64>,
        /// Whether the units are written off.
        is_write_off: bool,
    },
}

/// One idempotent request. Every retry sends the same value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The request's ID, unique within a round. The IDs of any order, stock block or refund that it creates are derived from it.
    pub id: u64,
    /// The group of rows that it works on.
    pub group: u64,
    /// The principal that sends the request.
    pub caller: Caller,
    /// The operation that the request performs.
    pub action: Action,
}

/// How an attempt ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Response {
    /// The request succeeded.
    Acknowledged {
        /// Whether the cluster reported an idempotent replay, or found nothing to change.
        replayed: bool,
        /// The open units of the order or block in the response.
        open: Units,
    },
    /// The request was refused.
    Refused {
        /// Whether this is the refusal that was stored under the request's idempotency key.
        replayed: bool,
        /// The error code in the response.
        code: String,
    },
    /// The request may have been applied, or may be later.
    Unknown,
    /// This attempt was certainly not applied, for the given reason.
    Rejected(String),
    /// The response violates the API contract.
    Invalid(String),
}

/// One HTTP request and its response. Times are nanoseconds since the history began.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// The request.
    pub request: Request,
    /// The node that it was sent to, from 0.
    pub node: usize,
    /// When it was about to be sent.
    pub started: u64,
    /// When the response had been read, or the client gave up.
    pub ended: u64,
    /// The attempt's outcome.
    pub response: Response,
}

impl Attempt {
    /// Whether the request succeeded.
    #[must_use]
    pub const fn is_acknowledged(&self) -> bool {
        matches!(self.response, Response::Acknowledged { .. })
    }

    /// Whether this attempt can be the one that applied the request.
    #[must_use]
    pub const fn may_have_applied(&self) -> bool {
        !matches!(self.response, Response::Refused { .. } | Response::Rejected(_))
    }
}
