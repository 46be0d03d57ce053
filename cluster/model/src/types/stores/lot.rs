//! Lots: goods that were made together, and usually expire together.
//!
//! The state has no quantities by lot, because a till seldom knows the lot. `apply` only records what each request has stated, and
//! `holdfast-report` derives the figures from the ledger.

use std::fmt;

use chrono::NaiveDate;
use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{Actor, EventId, ItemId, LetterBody, LotCode, Reason, Seq, TransferId, UtcMillis};

/// The most lots that one request can name. It bounds the size of a movement.
pub const MAX_LOTS: usize = 100;

/// The most lots that can be under a stop-sale at once. Every store's agent and phone keeps the list.
pub const MAX_STOPPED_LOTS: usize = 10_000;

/// The largest `minShelfLifeDays`, which is ten years.
pub const MAX_SHELF_LIFE_DAYS: u32 = 3650;

/// A lot, as far as it is known. At least one of its fields is set.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Lot {
    /// The last day on which it may be sold, counted from 1 January 1970.
    pub expires_on: Option<i32>,
    /// The maker's code for it.
    pub code: Option<LotCode>,
}

impl Lot {
    /// The lot with this code and date, unless both are unknown.
    #[must_use]
    pub fn of(code: Option<LotCode>, expires_on: Option<i32>) -> Option<Self> {
        (code.is_some() || expires_on.is_some()).then_some(Self { expires_on, code })
    }

    /// Whether the lot has this code. People type codes in either case.
    #[must_use]
    pub fn has_code(&self, code: &LotCode) -> bool {
        self.code.as_ref().is_some_and(|own| own.as_str().eq_ignore_ascii_case(code.as_str()))
    }

    /// Whether the lot's last day on sale is before `today`, if it must have `min_days` left.
    #[must_use]
    pub fn has_expired(&self, today: i64, min_days: u32) -> bool {
        self.expires_on.is_some_and(|last| i64::from(last) - i64::from(min_days) < today)
    }
}

impl fmt::Display for Lot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.code, self.expires_on.and_then(NaiveDate::from_epoch_days)) {
            (Some(code), Some(date)) => write!(f, "{code} ({date})"),
            (Some(code), None) => code.fmt(f),
            (None, Some(date)) => date.fmt(f),
            (None, None) => Ok(()),
        }
    }
}

/// Why a lot is off sale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LotCause {
    /// It is past its date, or within its item's minimum shelf life.
    Expired,
    /// It is under a stop-sale.
    Recalled,
}

impl LotCause {
    /// The reason of the leader's blocks, which their write-offs repeat. The report of losses groups by it.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        match self {
            Self::Expired => "Out of date",
            Self::Recalled => "Recalled",
        }
    }
}

tagged! {
    /// What a request says about the lots of its goods.
    pub struct StatedLots {
        /// Each lot with its units. A single lot with 0 stands for all of the request's units, unless the request is a count.
        1 => pub lots: Vec<(Lot, u64)>,
        /// The chain's day on which the command occurred. The leader adds it, because `apply` knows no time zones.
        2 => pub day: Option<i64>,
        /// Set by the leader on the blocks that it creates and releases.
        3 => pub cause: Option<LotCause>,
    }
}

tagged! {
    /// What a movement records about lots.
    pub struct LotNote {
        /// Each lot with the units that the request has stated. Pairing may have booked fewer.
        1 => pub lots: Vec<(Lot, u64)>,
        /// Set on a `Policy` movement that exists only for this note.
        2 => pub purpose: Option<NotePurpose>,
        /// Set if the leader has created or released the block.
        3 => pub cause: Option<LotCause>,
        /// Whether all of the lots were past their date when the goods moved.
        4 => pub is_expired: bool,
        /// For goods that left with an order, a number that stands for their reporter. Other reporters may name the same units.
        5 => pub order_reporter: Option<u8>,
        /// On the first note about an item, the last movement of each other row that has received a transfer. Its lots may be late.
        6 => pub other_rows: Vec<Seq>,
    }
}

/// Why a note has a movement of its own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum NotePurpose {
    /// The report has booked nothing, because another has booked its goods.
    Paired {
        /// Whether the goods came in.
        is_arrival: bool,
        /// The report's event.
        event: Option<EventId>,
        /// The time that the report has stated.
        occurred_at: Option<UtcMillis>,
        /// The transfer or delivery that the report has named.
        transfer: Option<TransferId>,
    },
    /// The event that named the lots has been voided, or is no longer voided.
    Void {
        /// That event.
        event: EventId,
        /// Whether a void stands against it.
        is_voided: bool,
    },
    /// The row's lots, so that they outlast a trim of the ledger.
    Carried {
        /// The last ledger record that the figures include.
        as_of: Seq,
        /// The figures, as `holdfast-report` encodes them.
        figures: LetterBody,
    },
}

tagged! {
    /// A lot that must not be sold in any store.
    pub struct StoppedLot {
        /// The item, which is always set. It may have been merged into another since.
        1 => pub item: Option<ItemId>,
        /// The lot's code, which is always set.
        2 => pub code: Option<LotCode>,
        /// The reason that staff see, such as the number of a recall.
        3 => pub reason: Option<Reason>,
        /// When the sale was stopped. A later change of the reason keeps it.
        4 => pub since: UtcMillis,
        /// Who stopped it.
        5 => pub by: Option<Actor>,
    }
}
