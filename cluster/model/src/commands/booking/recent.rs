//! Changes the table of recent records, and records which movements belong to a run.

use crate::commands::Step;
use crate::tables::recent::shares::Owner;
use crate::tables::recent::typed::RecentWriter;
use crate::tables::recent::{CROWDED_WINDOW_MS, Class};
use crate::tables::{OrderSlot, RowSlot};
use crate::{Inventory, Record, RunId, Seq, StoreId};

/// The base limit on how many records of a class one entry forgets. Each request raises it by one.
const FORGOTTEN_PER_ENTRY: usize = 256;

impl Inventory {
    /// Write access to the tables of recent records.
    pub(crate) fn recent_mut(&mut self) -> RecentWriter<'_> {
        RecentWriter::new(&mut self.recent, &mut self.sums.keys, &mut self.undo, self.clock.now)
    }

    /// The owner of a store's new recent record. Below model version 10, a record stores none.
    pub(crate) fn store_as_owner(&self, store: &StoreId) -> Option<Owner> {
        self.rules().recent_limits_per_store.then(|| Owner::of(store))
    }

    pub(crate) fn owner_of_row(&self, row: RowSlot) -> Option<Owner> {
        self.store_as_owner(self.stores.text(self.rows.get(row).store))
    }

    /// An order's records count for the store of its first line.
    pub(crate) fn owner_of_order(&self, order: OrderSlot) -> Option<Owner> {
        self.owner_of_row(self.holds.get(self.hold_of(order)).lines.iter().next()?.row)
    }

    /// Forgets the records that are past the event window, and all that the previous entry has put beyond a limit.
    pub(crate) fn forget_recent(&mut self, requests: usize) {
        for class in Class::ALL {
            let mut budget = if matches!(class, Class::Runs | Class::Reviews | Class::Launches) {
                0
            } else {
                FORGOTTEN_PER_ENTRY + requests
            };
            let is_per_store = self.is_limited_per_store(class);
            if is_per_store {
                self.forget_beyond_shares(class, budget);
            }
            while let Some(at) = self.recent.oldest(class)
                && ((!is_per_store && self.recent.weight(class) > class.limit())
                    || (budget > 0 && self.is_past_window(at, class.window_ms(self.config.event_window_ms))))
            {
                self.recent_mut().remove_oldest(class);
                budget = budget.saturating_sub(1);
                if matches!(class, Class::Reviews) {
                    self.count_dropped_notice();
                }
            }
        }
    }

    /// Forgets the oldest records of each store that is beyond a limit of `class`.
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

    /// Labels the movements in `step.records[first..]`.
    #[inline]
    pub(crate) fn add_to_run(&mut self, step: &mut Step, first: usize, run: Option<RunId>, book_entry: bool) {
        if run.is_none() && !book_entry {
            return;
        }
        for record in &mut step.records[first..] {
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

    /// Notes that the records from `first` up to the last one may belong to `run`.
    pub(super) fn extend_run(&mut self, run: RunId, first: Seq) {
        let first = self.run_records(run).map_or(first, |(known, _)| known.min(first));
        let last = self.clock.last_seq;
        self.recent_mut().runs().set(run, (first, last));
    }
}
