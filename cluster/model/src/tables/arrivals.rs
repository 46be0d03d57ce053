//! A row's recent receipts and count differences. `replay::receipt_guesses` searches them for a delivery that was booked twice.

use serde::{Deserialize, Serialize};

use crate::Seq;
use crate::codec::tagged::tagged;

/// Two receipts within this time may be the same delivery. 84 hours span a weekend, and end between two morning deliveries.
pub const SAME_ARRIVAL_MS: u64 = 84 * 60 * 60_000;

/// How long arrivals are kept. A store may be offline for days, or catch up with its paperwork at the end of the week.
pub const ARRIVALS_WINDOW_MS: u64 = 2 * SAME_ARRIVAL_MS;

/// What identifies a receipt, and so allows other reports to be matched with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Paperwork {
    Missing,
    /// A reference that names no transfer or expected delivery.
    Reference,
    Document,
    /// A document of which one reporter has received exactly twice the quantity.
    DoubledDocument,
}

/// One movement that has received a delivery or a transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    pub seq: Seq,
    pub occurred_at_ms: i64,
    pub qty: u64,
    pub paperwork: Paperwork,
    /// A hash that the spellings of its reference share.
    pub reference: u32,
    /// By [`crate::Reporter`], whether it has reported these goods.
    pub reporters: [bool; 3],
}

impl Arrival {
    pub const fn has_document(&self) -> bool {
        matches!(self.paperwork, Paperwork::Document | Paperwork::DoubledDocument)
    }
}

tagged! {
    /// The net difference that a row's latest counts have booked, or the units of an adjustment. A surplus may be goods that
    /// were shelved before anybody booked their receipt.
    #[derive(Copy)]
    pub struct Variance {
        /// The first of these counts, or the latest that has added units.
        1 => pub seq: Seq,
        2 => pub occurred_at_ms: i64,
        /// A shortage is kept too, because a recount or a till's late sales may only take it back.
        3 => pub qty: i64,
        /// Whether a delivery was due and had not been received.
        4 => pub was_delivery_due: bool,
    }
}

impl Variance {
    /// Whether this is a surplus that was found while a delivery was due, and so may be that delivery's goods.
    pub const fn awaits_delivery(&self) -> bool {
        self.was_delivery_due && self.qty > 0
    }
}

tagged! {
    /// The arrivals of one row, and the state of their notice.
    pub struct Arrivals {
        /// In the order in which they occurred.
        1 => pub list: Vec<Arrival>,
        /// When the latest duplicate that raised a notice occurred. A deleted notice is raised again only for a later duplicate.
        2 => pub noticed_at_ms: Option<i64>,
        /// Whether the notice also stands for arrivals that are no longer listed, so that only a count closes it.
        3 => pub needs_count: bool,
        4 => pub variance: Option<Box<Variance>>,
        /// The adjustments that have added units, in the order in which they occurred.
        5 => pub gains: Vec<Variance>,
        /// While a notice says that an import has removed a receipt, the net units that imports have removed.
        6 => pub removed_qty: u32,
    }
}

impl Arrivals {
    pub const fn is_empty(&self) -> bool {
        self.list.is_empty() && self.variance.is_none() && self.gains.is_empty()
    }

    /// Whether a count or an adjustment has added units that may belong to a delivery whose receipt is still to come.
    pub fn awaits_delivery(&self) -> bool {
        self.variance.as_deref().into_iter().chain(&self.gains).any(Variance::awaits_delivery)
    }
}
