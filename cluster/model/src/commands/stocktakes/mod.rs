//! A stocktake counts a store's stock. It is opened, takes tallies, and is then posted or cancelled.
//!
//! A *tally* is one counter's quantity of an item, and an item's tallies make up its *count*. *Posting* books the counts, which only `book`
//! does. A stocktake is stored as a *header* with its status and totals, and as *lines*: its items, tallies and results.

pub mod book;
pub mod cancel;
pub mod finish;
pub mod open;
pub mod post;
pub mod post_late;
pub mod report_counter;
pub mod tally;
pub mod tally_as_fact;

use crate::admission::BUDGET;
use crate::admission::work::{SHARED, STOCKTAKE_RECORD};
use crate::commands::booking::terms::check_expected_version;
use crate::commands::prelude::*;
use crate::tables::stocktakes::{Stocktake, StocktakeRecord};
use crate::{
    ItemRef, MAX_STOCKTAKE_RECORDS, Moment, STOCKTAKE_RETENTION_MS, StocktakeLimit, StocktakeRefusal,
    StocktakeStatus, StocktakeView, TallyRequest,
};

/// Whether a command that was not refused has changed anything.
pub type Changed = Result<bool, StocktakeRefusal>;

impl Inventory {
    fn end_stocktake(&mut self, header: StocktakeView, status: StocktakeStatus) {
        self.put_header(StocktakeView { status, ended_at: Some(self.clock.utc().0), ..header });
    }

    /// Makes space for `records` more by removing the lines of ended stocktakes, oldest first. Their headers stay, so that a retry cannot
    /// open and post them again. If that would not free enough, it refuses and removes nothing.
    fn make_space(&mut self, records: usize) -> Result<(), StocktakeRefusal> {
        let mut excess =
            (self.stocktakes.line_records() + records).saturating_sub(self.caps().stocktake_records);
        let mut emptied = Vec::new();
        for &(_, id) in self.stocktakes.ended_with_lines() {
            if excess == 0 {
                break;
            }
            let freed = self.stocktakes.get(id).map_or(0, Stocktake::line_records);
            emptied.extend((freed > 0).then_some(id));
            excess = excess.saturating_sub(freed);
        }
        // A command that adds no records passes even if the table is over its limit.
        if excess > 0 && records > 0 {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::Records));
        }
        for id in emptied {
            self.remove_lines(id);
        }
        Ok(())
    }

    /// Removes the lines of the oldest ended stocktake if the table is large and their retention has passed. Opening a stocktake also
    /// removes old ones, but that alone would take months after a count in every store.
    #[inline]
    pub(crate) fn sweep_stocktakes(&mut self) {
        if self.stocktakes.line_records() > MAX_STOCKTAKE_RECORDS
            && self.rules().large_chains
            && let Some(&(ended_at, id)) = self.stocktakes.ended_with_lines().first()
            && ended_at.0 < self.clock.utc().0.0.saturating_sub_unsigned(STOCKTAKE_RETENTION_MS)
        {
            let before = self.stocktakes.digest();
            self.remove_lines(id);
            self.sums.registry =
                self.sums.registry.wrapping_sub(before).wrapping_add(self.stocktakes.digest());
        }
    }

    fn remove_lines(&mut self, id: StocktakeId) {
        if let Some(header) = self.stocktakes.remove(id) {
            self.put_header(StocktakeView { lines_removed: true, ..header });
        }
    }

    /// Whether `item` may be counted: some store has a row for it, or the catalog lists it as tracked and neither a kit nor merged. Goods
    /// can turn up in any store, but an unknown id is a mistake.
    fn can_be_stocked(&self, item: &ItemId) -> bool {
        self.has_rows(item)
            || self.catalog.get(item).is_some_and(|entry| {
                entry.components.is_empty() && !entry.tagged.untracked && entry.tagged.merged_into.is_none()
            })
    }

    fn this_moment(&self) -> Moment {
        Moment { at: self.clock.utc().0, seq: Some(self.clock.last_seq) }
    }

    fn known_stocktake(&self, id: StocktakeId) -> Result<&Stocktake, StocktakeRefusal> {
        self.stocktakes.get(id).ok_or(StocktakeRefusal::Unknown(id))
    }

    fn put_header(&mut self, header: StocktakeView) {
        debug_assert_eq!(
            header.ended_at.is_some(),
            matches!(header.status, StocktakeStatus::Posted | StocktakeStatus::Cancelled),
            "only an ended stocktake has an end time"
        );
        debug_assert!(header.counted_items <= header.tallies, "a counted item has a tally");
        debug_assert!(
            header.status != StocktakeStatus::Open || header.booked_items + header.failed_items == 0,
            "an open stocktake has no results"
        );
        debug_assert!(
            !header.lines_removed || header.ended_at.is_some(),
            "a stocktake keeps its lines until it has ended"
        );
        self.stocktakes.put(header.id, StocktakeRecord::Header(Box::new(header)));
    }

    /// Runs a command's `change` of stocktake `id`, updates the digest, and replies with the stocktake's header.
    fn change_stocktake(&mut self, id: StocktakeId, change: impl FnOnce(&mut Self) -> Changed) -> Decision {
        let before = self.stocktakes.digest();
        let changed = change(self);
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(self.stocktakes.digest());
        let is_changed = changed?;
        let outcome = Outcome::Stocktake(Box::new(self.known_stocktake(id)?.header.clone()));
        Ok(if is_changed { Success::applied(outcome) } else { Success::unchanged(outcome, Seq(0)) })
    }

    /// A command on stocktake `id` is a retry if the header shows that its state `is_reached`.
    fn retry_on_stocktake(&self, id: StocktakeId, is_reached: impl FnOnce(&StocktakeView) -> bool) -> Retry {
        let header = self.stocktakes.get(id).map(|known| &known.header).filter(|header| is_reached(header));
        Ok(header.map(|header| Success::unchanged(Outcome::Stocktake(Box::new(header.clone())), Seq(0))))
    }

    fn check_stocktake_version(&self, id: StocktakeId, expected: Option<u64>) -> Result<(), Refusal> {
        expected.map_or(Ok(()), |expected| check_expected_version(self.stocktake_version(id), expected))
    }
}

pub fn check_open(header: &StocktakeView) -> Result<(), StocktakeRefusal> {
    if header.status == StocktakeStatus::Open { Ok(()) } else { Err(StocktakeRefusal::Closed(header.status)) }
}

/// The properties of a command that the people who count send to stocktake `id`.
fn counting_properties<'a>(id: StocktakeId) -> Properties<'a> {
    let properties = Properties::new(Role::Stock, Target::Stocktake(id));
    Properties { batchable: false, effect: Effect::Grows, allows_floor_role: true, ..properties }
}

/// Estimates the work of changing `records` of stocktake `id`. Its first change after a snapshot also copies a reference to each record.
fn stocktake_work(scale: &Scale<'_>, id: StocktakeId, records: usize) -> Work {
    let known = scale.state().stocktakes.get(id).map_or(0, Stocktake::line_records);
    scale.once().plus(records as u64 * STOCKTAKE_RECORD + (known as u64 * SHARED).min(BUDGET / 4))
}

fn visit_tallies(tallies: &[TallyRequest], visit: &mut dyn FnMut(&str)) {
    for tally in tallies {
        if let ItemRef::Id(item) = &tally.item {
            visit(item.as_str());
        }
    }
}
