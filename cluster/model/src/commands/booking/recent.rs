//! Writes and evicts *recent records*, the bounded history that late events need (`tables::recent`), and assigns movements to runs.

use crate::RunId;
use crate::commands::prelude::*;
use crate::tables::recent::shares::Owner;
use crate::tables::recent::typed::RecentWriter;
use crate::tables::recent::{CROWDED_WINDOW_MS, Class};

/// The base limit on how many records of a class one entry forgets. Each request raises it by one.
const FORGOTTEN_PER_ENTRY: usize = 256;

impl Inventory {
    pub(crate) fn recent_mut(&mut self) -> RecentWriter<'_> {
        RecentWriter::new(&mut self.recent, &mut self.sums.keys, &mut self.undo, self.clock.now)
    }

    /// The owner to store on a new recent record, so that it counts against the limit of `store`. There is none below model version 10.
    pub(crate) fn store_as_owner(&self, store: &StoreId) -> Option<Owner> {
        self.rules().recent_limits_per_store.then(|| Owner::of(store))
    }

    /// The store against whose limit a row's recent records count.
    pub(crate) fn owner_of_row(&self, row: RowSlot) -> Option<Owner> {
        self.store_as_owner(self.stores.text(self.rows.get(row).store))
    }

    /// The store against whose limit an order's recent records count: that of its first line.
    pub(crate) fn owner_of_order(&self, order: OrderSlot) -> Option<Owner> {
        self.owner_of_row(self.holds.get(self.hold_of(order)).lines.iter().next()?.row)
    }

    /// Evicts all recent records beyond their class's size limit, and a bounded number of those past their time window. The bound grows
    /// with the entry's number of `requests`, so that eviction keeps up. Runs, reviews, launches and books never expire by age here.
    pub(crate) fn forget_recent(&mut self, requests: usize) {
        for class in Class::ALL {
            let never_ages = matches!(class, Class::Runs | Class::Reviews | Class::Launches | Class::Books);
            let mut budget = if never_ages { 0 } else { FORGOTTEN_PER_ENTRY + requests };
            let is_per_store = self.is_limited_per_store(class);
            if is_per_store {
                self.forget_beyond_shares(class, budget);
            }
            let window_ms = class.window_ms(self.config.event_window_ms);
            while let Some(at) = self.recent.oldest(class) {
                let is_over_limit = !is_per_store && self.recent.weight(class) > class.limit();
                let is_expired = budget > 0 && self.is_past_window(at, window_ms);
                if !is_over_limit && !is_expired {
                    break;
                }
                self.recent_mut().remove_oldest(class);
                budget = budget.saturating_sub(1);
                if matches!(class, Class::Reviews) {
                    self.count_dropped_notice();
                }
            }
        }
    }

    /// Evicts the oldest records of each store that exceeds the limit of `class`. Then it evicts up to `budget` records older than
    /// `CROWDED_WINDOW_MS` from *crowded* stores, which have more than the lower limit that applies to long-lived records.
    fn forget_beyond_shares(&mut self, class: Class, mut budget: usize) {
        while let Some(id) = self.recent.shares(class).beyond(class.limit()) {
            self.recent_mut().remove(id);
        }
        while budget > 0
            && let Some((at, id)) = self.recent.shares(class).oldest_of_crowded()
            && self.is_past_window(at, CROWDED_WINDOW_MS)
        {
            self.recent_mut().remove(id);
            budget -= 1;
        }
    }

    /// Tags the movements in `step.records[first..]` with their `run`, so that it can be undone, and their counts with `book_entry`.
    #[inline]
    pub(crate) fn add_to_run(&mut self, step: &mut Step, first: usize, run: Option<RunId>, book_entry: bool) {
        if run.is_none() && !book_entry {
            return;
        }
        for record in &mut step.records[first..] {
            // A materialised agreement entry keeps the run of its own import.
            if let Record::Movement(movement) = record
                && !movement.has_agreed()
            {
                let tagged = movement.tagged_mut();
                (tagged.run, tagged.book_entry) = (run, book_entry && tagged.count.is_some());
            }
        }
        if let Some((run, first)) = run.zip(step.records.get(first)) {
            self.extend_run(run, first.seq());
        }
    }

    /// Widens the range of ledger records in which an undo searches for the movements of `run`, to cover `first` up to the latest.
    pub(super) fn extend_run(&mut self, run: RunId, first: Seq) {
        let first = self.run_records(run).map_or(first, |(known, _)| known.min(first));
        let last = self.clock.last_seq;
        self.recent_mut().runs().set(run, (first, last));
    }
}
