//! The life of a stocktake: it is opened, takes tallies, and is posted or cancelled.
//!
//! Only `posting` moves stock or writes to the ledger.

mod late;
mod posting;
mod tallies;

use crate::commands::op::content::stocktake_hash;
use crate::commands::{Attribution, Decision, Step, Success};
use crate::tables::stocktakes::{Stocktake, StocktakeRecord};
use crate::{
    Counter, CounterReport, Inventory, ItemId, MAX_COUNTERS, MAX_OPEN_STOCKTAKES, MAX_STOCKTAKE_ITEMS,
    MAX_STOCKTAKE_RECORDS, MAX_STOCKTAKES, Moment, Outcome, Reference, STOCKTAKE_RETENTION_MS, Seq,
    StocktakeAction, StocktakeId, StocktakeLimit, StocktakeRefusal, StocktakeScope, StocktakeStatus,
    StocktakeView, StoreId, Uncounted,
};

/// The most expired stocktakes that one opening removes. More than one, so that they go faster than new ones come.
const REMOVALS_PER_OPENING: usize = 4;

/// Whether a command that was not refused has changed anything.
type Changed = Result<bool, StocktakeRefusal>;

impl Inventory {
    pub(crate) fn act_on_stocktake(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: StocktakeId,
        action: &StocktakeAction,
        is_blind: bool,
    ) -> Decision {
        let before = self.stocktakes.digest();
        let changed = match action {
            StocktakeAction::Open { store, scope, reference } => self.open_stocktake(
                Attribution { reference: reference.as_ref(), ..by },
                id,
                store,
                scope,
                is_blind,
            ),
            StocktakeAction::Tally(tallies) => self.add_tallies(by, id, tallies),
            StocktakeAction::TallyAsFact(tallies) => self.add_tallies_as_facts(step, by, id, tallies),
            StocktakeAction::PostLate => self.post_held_items(step, by, id),
            StocktakeAction::Counter(report) => self.report_counter(by, id, report),
            StocktakeAction::Post(uncounted) => self.begin_posting(by, id, *uncounted),
            StocktakeAction::Cancel => self.cancel_stocktake(id),
            StocktakeAction::Book(counts) => self.book_counts(step, id, counts),
            StocktakeAction::Finish => self.finish_posting(id),
        };
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(self.stocktakes.digest());
        let is_changed = changed?;
        let outcome = Outcome::Stocktake(Box::new(self.known_stocktake(id)?.header.clone()));
        Ok(if is_changed { Success::applied(outcome) } else { Success::unchanged(outcome, Seq(0)) })
    }

    fn open_stocktake(
        &mut self,
        by: Attribution<'_>,
        id: StocktakeId,
        store: &StoreId,
        scope: &StocktakeScope,
        is_blind: bool,
    ) -> Changed {
        let reference: Option<Reference> = by.reference.cloned();
        let content = stocktake_hash(store, scope, by.reference, is_blind);
        let category = if let StocktakeScope::Category(name) = scope { Some(name) } else { None };
        let in_category = category.map(|name| self.stocked_in_category(store, name, MAX_STOCKTAKE_ITEMS + 1));
        let items = in_category.as_deref().unwrap_or_else(|| scope.items());
        if items.len() > MAX_STOCKTAKE_ITEMS {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::ScopeItems));
        }
        if self.stores.find(store.as_str()).is_none() {
            return Err(StocktakeRefusal::UnknownStore(store.clone()));
        }
        if let Some(item) = items.iter().find(|item| !self.can_be_stocked(item)) {
            return Err(StocktakeRefusal::InvalidItem(item.clone()));
        }
        if self.stocktakes.active_in(store) >= MAX_OPEN_STOCKTAKES {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::OpenInStore));
        }
        if self.stocktakes.all().len() - self.stocktakes.ended().len() >= MAX_STOCKTAKES {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::Stocktakes));
        }
        let ignores_repetitions = self.rules().superseded_tallies_rechecked;
        let flags = [category.is_some(), is_blind, ignores_repetitions];
        self.make_space(items.len() + flags.into_iter().map(usize::from).sum::<usize>())?;
        self.remove_old_stocktakes();
        self.put_header(StocktakeView {
            id,
            store: store.clone(),
            status: StocktakeStatus::Open,
            reference,
            prefix: if let StocktakeScope::Prefix(prefix) = scope { Some(prefix.clone()) } else { None },
            scope_items: matches!(scope, StocktakeScope::Items(_) | StocktakeScope::Category(_))
                .then_some(items.len() as u64),
            opened: self.this_moment(),
            opened_by: by.actor.cloned(),
            uncounted: None,
            posted_by: None,
            ended_at: None,
            tallies: 0,
            counted_items: 0,
            booked_items: 0,
            failed_items: 0,
            lines_removed: false,
            first_new_row: self.rows.next_number().get(),
            content,
        });
        if let Some(name) = category {
            self.stocktakes.put(id, StocktakeRecord::Category(name.clone()));
        }
        if is_blind {
            self.stocktakes.put(id, StocktakeRecord::Blind);
        }
        if ignores_repetitions {
            self.stocktakes.put(id, StocktakeRecord::IgnoresRepetitions);
        }
        for item in items {
            self.stocktakes.put(id, StocktakeRecord::Item(item.clone()));
        }
        Ok(true)
    }

    fn report_counter(&mut self, by: Attribution<'_>, id: StocktakeId, report: &CounterReport) -> Changed {
        let stocktake = self.known_stocktake(id)?;
        let old = stocktake.counters().get(&report.id);
        if stocktake.header.status != StocktakeStatus::Open || old.is_some_and(|old| old.report == *report) {
            return Ok(false);
        }
        let added = usize::from(old.is_none());
        if stocktake.counters().len() + added > MAX_COUNTERS {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::Counters));
        }
        self.make_space(added)?;
        let counter = Counter { report: report.clone(), by: by.actor.cloned(), at: self.clock.utc().0 };
        self.stocktakes.put(id, StocktakeRecord::Counter(counter));
        Ok(true)
    }

    fn begin_posting(&mut self, by: Attribution<'_>, id: StocktakeId, uncounted: Uncounted) -> Changed {
        let header = self.known_stocktake(id)?.header.clone();
        check_open(&header)?;
        let (status, posted_by) = (StocktakeStatus::Posting, by.actor.cloned());
        self.put_header(StocktakeView { status, uncounted: Some(uncounted), posted_by, ..header });
        Ok(true)
    }

    fn cancel_stocktake(&mut self, id: StocktakeId) -> Changed {
        let header = self.known_stocktake(id)?.header.clone();
        check_open(&header)?;
        self.end_stocktake(header, StocktakeStatus::Cancelled);
        Ok(true)
    }

    fn end_stocktake(&mut self, header: StocktakeView, status: StocktakeStatus) {
        self.put_header(StocktakeView { status, ended_at: Some(self.clock.utc().0), ..header });
    }

    /// Removes the oldest ended stocktakes if they have expired, or if the table is full.
    fn remove_old_stocktakes(&mut self) {
        let oldest_kept = self.clock.utc().0.0.saturating_sub_unsigned(STOCKTAKE_RETENTION_MS);
        for _ in 0..REMOVALS_PER_OPENING {
            let is_full = self.stocktakes.all().len() >= MAX_STOCKTAKES;
            let oldest = self.stocktakes.ended().first().filter(|(at, _)| is_full || at.0 < oldest_kept);
            let Some(&(_, id)) = oldest else { return };
            self.stocktakes.remove(id);
        }
    }

    /// Makes space for `records` more by removing the lines of ended stocktakes, oldest first. Their headers stay, so that a retry
    /// cannot open and post them again. If that would not be enough, it removes nothing.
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
        if excess > 0 && records > 0 {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::Records));
        }
        for id in emptied {
            self.remove_lines(id);
        }
        Ok(())
    }

    /// Frees the lines of one expired stocktake. Openings alone would take months to free those of a count in every store.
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

    /// Whether a store may get a row for the item. Goods can turn up in any store, but an id that nobody knows is a mistake.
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
}

fn check_open(header: &StocktakeView) -> Result<(), StocktakeRefusal> {
    if header.status == StocktakeStatus::Open { Ok(()) } else { Err(StocktakeRefusal::Closed(header.status)) }
}
