//! Response bodies for stocktakes.

use holdfast_model::{
    self as model, Actor, CountResult, CounterId, CounterStatus, ItemId, ItemName, Place, Reference, RunId,
    StocktakeId, StocktakeView, StoreId, TallyId,
};
use serde::{Deserialize, Serialize};

use super::requests::Uncounted;
use crate::wire::macros::open_responses;
use crate::wire::time::rfc3339;

/// The progress of a stocktake.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum StocktakeStatus {
    /// It takes tallies.
    Open,
    /// The leader is booking its counts.
    Posting,
    /// Every item has its result.
    Posted,
    /// It ended without changing any stock.
    Cancelled,
}

/// What posting did with an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum LineResult {
    /// Its count is in the ledger.
    Booked,
    /// Its row has a later count, which stands.
    Superseded,
    /// The ledger no longer reaches back to its count, or it has become a kit. Count it again.
    Failed,
}

open_responses! {
    /// A stocktake, without its lines.
    Stocktake {
        /// Its id.
        stocktake_id: StocktakeId,
        /// The store that is counted.
        store_id: StoreId,
        /// Its progress.
        status: StocktakeStatus,
        /// Its label.
        reference?: Option<Reference>,
        /// The prefix of the items that it covers, if it has one.
        prefix?: Option<String>,
        /// The category that it covers, if it has one. Only reads have it.
        category?: Option<Reference>,
        /// True if pages hide the book figures from those who count.
        blind?: bool,
        /// The number of items that it covers, if it lists them.
        scope_items?: Option<u64>,
        /// When it was opened, in RFC 3339.
        opened_at: String,
        /// Who opened it.
        opened_by?: Option<Actor>,
        /// When it was cancelled or its posting was complete, in RFC 3339.
        ended_at?: Option<String>,
        /// What posting does with uncounted rows. Absent before it is posted.
        uncounted?: Option<Uncounted>,
        /// The number of tallies that are not withdrawn.
        tallies: u64,
        /// The number of items that have such a tally.
        counted_items: u64,
        /// The number of counts in the ledger, those of zeroed rows included.
        booked_items: u64,
        /// The number of counts that could not be booked.
        failed_items: u64,
        /// Whether its lines were removed after it ended, to make space for other stocktakes. Absent if not.
        lines_removed?: bool,
        /// The run of its counts, which `holdfast undo` takes. Absent until one is booked, and on records from before release 0.4.
        run_id?: Option<RunId>,
        /// Who counts in it. Only reads of an open stocktake have it.
        counters?: Vec<Counter>,
        /// Whether it waits for a supervisor: a counter has submitted it, or it has held items. Only reads have it, and only if so.
        submitted?: bool,
        /// The number of items whose late tallies wait to be posted. Only reads have it, and only if there are any.
        held_items?: Option<u64>,
        /// A number that changes with its tallies and status, for `ifVersion`. Absent on records from before release 0.5.
        version?: Option<u64>,
    }

    /// A device or a person that counts in a stocktake.
    Counter {
        /// The caller's id.
        counter_id: CounterId,
        /// The name by which colleagues know it.
        name?: Option<Reference>,
        /// How far it is.
        status: CounterStatus,
        /// Who sent its latest report.
        by?: Option<Actor>,
        /// When that report arrived, in RFC 3339.
        at: String,
    }

    /// A stocktake with one page of its lines.
    StocktakeReport {
        /// The stocktake.
        #[serde(flatten)]
        stocktake: Stocktake,
        /// The counted items by id, and then the uncounted rows.
        lines: Vec<StocktakeLine>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<String>,
    }

    /// One item of a stocktake.
    StocktakeLine {
        /// The item.
        item_id: ItemId,
        /// Its name in the catalog.
        name?: Option<ItemName>,
        /// The sum of its tallies, or null if it has none.
        counted: Option<u64>,
        /// When its count occurs, in RFC 3339. Absent for an uncounted row, unless a tally precedes `openedAt`.
        counted_at?: Option<String>,
        /// The units on hand now.
        on_hand: i64,
        /// What the books had at the time of the count. Absent if the count is superseded or has failed.
        expected?: Option<i64>,
        /// What posting adds or has added to the units on hand. For an uncounted row, it is what `ZERO` does.
        variance?: Option<i64>,
        /// `variance` at the item's cost when it was counted. Absent if it has none, or the caller's role sees no costs.
        variance_value?: Option<crate::Money>,
        /// The unit of its quantities, if they are not whole pieces.
        unit?: Option<model::Unit>,
        /// The row's net change between its first tally and its last. Unless it is 0, units may have been missed or counted twice.
        moved: i64,
        /// What posting did. Before that, it is present only if posting would not book the count.
        result?: Option<LineResult>,
        /// The sequence number of the booked count.
        seq?: Option<u64>,
        /// Its tallies that are not withdrawn, oldest first.
        tallies: Vec<Tally>,
        /// Whether it has late tallies that wait to be posted. Absent if not.
        held?: bool,
    }

    /// The units of an item that were found in one place.
    Tally {
        /// The caller's id.
        tally_id: TallyId,
        /// The units.
        qty: u64,
        /// Where they were found.
        place?: Option<Place>,
        /// When they were counted, in RFC 3339.
        occurred_at: String,
        /// The caller's revision.
        revision: u32,
        /// Who sent it.
        by?: Option<Actor>,
    }

    /// One page of stocktakes.
    StocktakePage {
        /// The stocktakes, ordered by id.
        stocktakes: Vec<Stocktake>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<StocktakeId>,
    }
}

impl StocktakeStatus {
    /// Every status.
    pub const ALL: [Self; 4] = [Self::Open, Self::Posting, Self::Posted, Self::Cancelled];

    /// The status as JSON and queries spell it.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Open => "OPEN",
            Self::Posting => "POSTING",
            Self::Posted => "POSTED",
            Self::Cancelled => "CANCELLED",
        }
    }
}

impl From<model::StocktakeStatus> for StocktakeStatus {
    fn from(status: model::StocktakeStatus) -> Self {
        match status {
            model::StocktakeStatus::Open => Self::Open,
            model::StocktakeStatus::Posting => Self::Posting,
            model::StocktakeStatus::Posted => Self::Posted,
            model::StocktakeStatus::Cancelled => Self::Cancelled,
        }
    }
}

impl From<&StocktakeView> for Stocktake {
    fn from(view: &StocktakeView) -> Self {
        Self {
            stocktake_id: view.id,
            store_id: view.store.clone(),
            status: view.status.into(),
            reference: view.reference.clone(),
            prefix: view.prefix.clone(),
            category: None,
            blind: false,
            scope_items: view.scope_items,
            opened_at: rfc3339(view.opened.at),
            opened_by: view.opened_by.clone(),
            ended_at: view.ended_at.map(rfc3339),
            uncounted: view.uncounted.map(|uncounted| match uncounted {
                model::Uncounted::Keep => Uncounted::Keep,
                model::Uncounted::Zero => Uncounted::Zero,
            }),
            tallies: view.tallies,
            counted_items: view.counted_items,
            booked_items: view.booked_items,
            failed_items: view.failed_items,
            lines_removed: view.lines_removed,
            run_id: None,
            counters: Vec::new(),
            submitted: false,
            held_items: None,
            version: None,
        }
    }
}

impl From<&model::Counter> for Counter {
    fn from(counter: &model::Counter) -> Self {
        Self {
            counter_id: counter.report.id.clone(),
            name: counter.report.name.clone(),
            status: counter.report.status,
            by: counter.by.clone(),
            at: rfc3339(counter.at),
        }
    }
}

impl From<model::StocktakeLine> for StocktakeLine {
    fn from(line: model::StocktakeLine) -> Self {
        let (result, seq) = match line.result {
            Some(CountResult::Booked { seq, .. }) => (Some(LineResult::Booked), Some(seq.0)),
            Some(CountResult::Superseded) => (Some(LineResult::Superseded), None),
            Some(CountResult::Failed) => (Some(LineResult::Failed), None),
            None => (None, None),
        };
        let tally = |tally: model::Tally| Tally {
            tally_id: tally.id,
            qty: tally.qty,
            place: tally.place,
            occurred_at: rfc3339(tally.occurred.at),
            revision: tally.revision,
            by: tally.by,
        };
        Self {
            item_id: line.item,
            name: line.name,
            counted: line.counted,
            counted_at: line.counted_at.map(rfc3339),
            on_hand: line.on_hand,
            expected: line.expected,
            variance: line.variance,
            variance_value: None,
            unit: None,
            moved: line.moved,
            result,
            seq,
            held: line.held,
            tallies: line.tallies.into_iter().map(tally).collect(),
        }
    }
}

impl StocktakeLine {
    /// A key that is larger for a difference that matters more: its value, and without a cost its size in pieces or whole units.
    /// Lines without a cost come after those with one.
    #[must_use]
    pub fn significance(&self) -> (Option<u64>, u128) {
        let decimals = self.unit.as_ref().map_or(0, model::Unit::decimals);
        let scale = 10_u128.pow(model::MAX_UNIT_DECIMALS.saturating_sub(decimals).into());
        let value = self.variance_value.as_ref().map(|value| value.amount_minor.unsigned_abs());
        (value, u128::from(self.variance.unwrap_or(0).unsigned_abs()) * scale)
    }
}

impl StocktakeReport {
    /// Creates a page.
    #[must_use]
    pub const fn new(stocktake: Stocktake, lines: Vec<StocktakeLine>, next: Option<String>) -> Self {
        Self { stocktake, lines, next }
    }
}

impl StocktakePage {
    /// Creates a page.
    #[must_use]
    pub const fn new(stocktakes: Vec<Stocktake>, next: Option<StocktakeId>) -> Self {
        Self { stocktakes, next }
    }
}
