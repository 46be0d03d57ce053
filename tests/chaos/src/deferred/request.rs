//! The requests and responses of the deferred workload, as a history records them.

use serde::{Deserialize, Serialize};

/// The stores that all groups share.
pub const STORES: [&str; 2] = ["east", "west"];

/// The first request id, above the numbers of the other clients and the probes. Order and hold IDs hold 48 bits.
pub const FIRST_ID: u64 = 1 << 42;

/// A quantity for each row of a group. The row of an item in a store is `2 * store + item`.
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
    /// The admin key, which has every store.
    HeadOffice,
    /// The API key that is scoped to this element of [`STORES`].
    Store(usize),
}

impl Caller {
    /// The actor of its ledger records.
    #[must_use]
    pub fn actor(self) -> String {
        match self {
            Self::HeadOffice => "administrator".to_owned(),
            Self::Store(store) => format!("till-{}", STORES[store]),
        }
    }

    /// Whether a row is in its scope.
    #[must_use]
    pub fn has_row(self, row: usize) -> bool {
        self == Self::HeadOffice || self == Self::Store(store_of(row))
    }
}

/// What a cancellation says about its refund.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RefundTerms {
    /// Nothing, so the cluster generates the refund's id.
    Unstated,
    /// A `refundId`.
    Named,
    /// A `refundId` and this amount, in minor units. Only head office states amounts.
    Priced(u64),
}

/// What a request does. An order or a block is named by the id of the request that created it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Action {
    /// Creates a row. The request's id is the group's plus the row, because the ledger record has no field for another id.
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
    },
    /// Fulfils units of a paid order.
    Fulfil {
        /// The order.
        order: u64,
        /// The units, or `None` for all open ones.
        lines: Option<Units>,
        /// Whether the request has `occurredAt`, and so may take blocked units.
        is_dated: bool,
    },
    /// Cancels units of an order.
    Cancel {
        /// The order.
        order: u64,
        /// The units, or `None` for all open ones.
        lines: Option<Units>,
        /// What it says about the refund.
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
        /// The block.
        block: u64,
        /// The block's row.
        row: usize,
        /// The number of units, or `None` for all that are still blocked.
        qty: Option<u64>,
        /// Whether the units are written off.
        is_write_off: bool,
    },
}

/// One idempotent request. Its retries are equal to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// Unique in a round. Every identifier that the request introduces derives from it.
    pub id: u64,
    /// The group of rows that it works on.
    pub group: u64,
    /// Who sends it.
    pub caller: Caller,
    /// What it does.
    pub action: Action,
}

/// How an attempt ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Response {
    /// The request succeeded.
    Acknowledged {
        /// Whether the cluster called it a retry, or found nothing to change.
        replayed: bool,
        /// The open units of the order or block in the response.
        open: Units,
    },
    /// The request was refused.
    Refused {
        /// Whether this is the refusal that was stored under the request's idempotency key.
        replayed: bool,
        /// The problem's code.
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
    /// How it ended.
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
