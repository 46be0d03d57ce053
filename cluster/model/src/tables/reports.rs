//! The reports of hand-overs, returns and receipts that a *document* (an order or a transfer) keeps in its *file*, and is archived with.
//! Several systems may report the same goods. `commands::pairing` explains how the bookings are derived from the file.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::types::stores::reporter::PackedReports;
use crate::{
    Actor, ArchiveId, Cost, EventId, Fulfillment, HoldId, ItemId, LetterBody, Line, OrderPart, Original,
    Reason, Reference, Reporter, RowKey, Seq, StoreId, codec,
};

/// What physically happened.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Act {
    #[default]
    HandOver,
    Return,
    Receipt,
}

/// The part of a reported line that no earlier report accounts for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    pub units: u64,
    /// How many of them the document takes. The others are booked without it.
    pub covered: u64,
}

/// A report's shares by row. None is empty.
pub type Shares = BTreeMap<RowKey, Share>;

tagged! {
    /// One report, and what is booked for it.
    pub struct FiledReport {
        /// The id of its event, or one that derives from the ledger. A receipt has the same id on each delivery that it fills.
        1 => pub id: u128,
        2 => pub act: Act,
        3 => pub reporter: Reporter,
        /// Whether the request named its reporter.
        4 => pub is_stated: bool,
        5 => pub occurred_at_ms: i64,
        /// Whether the request said when it occurred. Otherwise the time is that of its arrival.
        6 => pub is_dated: bool,
        7 => pub event: Option<EventId>,
        /// One line for each row.
        8 => pub goods: Vec<Line>,
        9 => pub shares: Shares,
        /// The movements of those shares.
        10 => pub booked: Vec<Original>,
        /// The records by which its sender knows it. One without an item stands for all of it.
        11 => pub first_booked: Vec<(Seq, Option<ItemId>)>,
        12 => pub actor: Option<Actor>,
        13 => pub reason: Option<Reason>,
        14 => pub reference: Option<Reference>,
        /// The id and the content hash of a request on the order, which every booking keeps so that a retry is recognised.
        15 => pub part: Option<(OrderPart, u64)>,
        /// Where a return says that its units had left.
        16 => pub origins: Vec<Line>,
        /// Whether a return does not say where its units came back, so that `goods` has their origins.
        17 => pub is_store_assumed: bool,
        18 => pub block: Option<HoldId>,
        19 => pub allows_excess: bool,
        /// Whether a receipt has only the reference of its delivery, so that it may move to another with that reference.
        20 => pub is_by_reference: bool,
        /// Whether other documents may have parts of it.
        21 => pub is_split: bool,
        /// Whether it has a notice, which closes once the document covers its shares.
        22 => pub has_conflict: bool,
        /// Whether a fulfillment has named no lines, so that it stands for whatever the store has packed.
        23 => pub is_whole: bool,
        /// Whether a receipt came on a row's route and named no reporter. It then has a total of its own, whatever `reporter` says.
        24 => pub is_row_receipt: bool,
        /// The invoice cost that a receipt states.
        25 => pub cost: Option<Cost>,
        /// For a receipt that states no cost, that of another report of the same goods.
        26 => pub paired_cost: Option<Cost>,
    }
}

/// What each source has reported: the [`Reporter`]s, and then [`ROW_RECEIPTS`].
pub type Totals = [u64; 4];

/// The position in [`Totals`] of the receipts that came on a row's route and named no reporter.
pub const ROW_RECEIPTS: usize = 3;

impl FiledReport {
    /// The position in [`Totals`] of the total that this report adds to.
    pub const fn source(&self) -> usize {
        if self.is_row_receipt { ROW_RECEIPTS } else { self.reporter as usize }
    }

    /// Whether the report has units that its document does not cover. A return is excused if `explains_returns`, which says that sales
    /// outside the order account for the extra units.
    pub fn conflicts(&self, explains_returns: bool) -> bool {
        let is_excused = self.act == Act::Return && explains_returns;
        !self.is_covered() && !is_excused
    }

    /// Whether the document accounts for every unit that is booked for this report.
    pub fn is_covered(&self) -> bool {
        self.shares.values().all(|share| share.covered == share.units)
    }
}

tagged! {
    /// The reversal of a report. It may have reversed other movements than it named, or none, so those cannot identify its retry.
    pub struct Retraction {
        1 => pub named: Seq,
        /// The hash of its reason.
        2 => pub content: u64,
        /// The record and the row of its reply.
        3 => pub last: Seq,
        4 => pub row: Option<RowKey>,
    }
}

tagged! {
    /// All reports of one document, in the order of their arrival.
    pub struct ReportFile {
        1 => pub reports: Vec<FiledReport>,
        2 => pub retractions: Vec<Retraction>,
        /// The hash of the disagreement of which a person has been or will be told. A deleted notice returns only if that changes.
        3 => pub disagreement: Option<u64>,
        /// The same for goods that left a store which did not have the order.
        4 => pub stray_goods: Option<u64>,
        /// Set only in a stored file, whose one report then lacks the fields that follow from this and the next three.
        5 => pub sole_fulfillment: Option<Fulfillment>,
        /// The creation number that the next new row would have got.
        6 => pub next_row_number: u64,
        /// How long after the report's time its movements were committed.
        7 => pub delay_ms: i64,
        /// Whether its movements state that time.
        8 => pub has_dated_movements: bool,
    }
}

impl ReportFile {
    /// Whether a confirmation by `reporter` would add nothing: it has already reported goods, or no reporter has.
    pub fn is_complete_for(&self, reporter: Reporter) -> bool {
        let mut standing = self.reports.iter().filter(|report| !report.goods.is_empty()).peekable();
        standing.peek().is_none() || standing.any(|report| report.source() == reporter as usize)
    }
}

impl PackedReports {
    /// Encodes a file for storage. Reports stay encoded because every update hashes the document, but few read them.
    pub fn of(file: &ReportFile) -> Self {
        Self(file.if_any().map(|file| LetterBody::new(codec::encode(file))))
    }

    /// Decodes the file. The digest covers its bytes, so only a forged snapshot can fail to decode, which gives an empty file.
    pub fn unpack(&self) -> ReportFile {
        self.0.as_ref().and_then(|body| codec::decode(body.as_bytes()).ok()).unwrap_or_default()
    }

    pub fn bytes(&self) -> usize {
        self.0.as_ref().map_or(0, |body| body.as_bytes().len())
    }
}

tagged! {
    /// A notice that is raised after a day, unless its cause is gone by then. Its document may be archived meanwhile.
    pub struct Review {
        1 => pub subject: Option<(ArchiveId, StoreId, ItemId)>,
        /// By [`Reporter`], its total.
        2 => pub totals: [u64; 3],
        3 => pub booked: u64,
        4 => pub act: Act,
        5 => pub doubt: Doubt,
    }
}

/// The cause of a [`Review`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Doubt {
    #[default]
    ReportsDiffer,
    PossibleSubstitute,
    DepositUnsettled,
}

impl Doubt {
    pub const ALL: [Self; 3] = [Self::ReportsDiffer, Self::PossibleSubstitute, Self::DepositUnsettled];

    /// The cause code of the notice that is raised for this doubt.
    pub const fn code(self) -> &'static str {
        match self {
            Self::ReportsDiffer => "reports_differ",
            Self::PossibleSubstitute => "possible_substitute",
            Self::DepositUnsettled => "deposit_unsettled",
        }
    }
}
