//! Changes the table of recent records, and records which movements belong to a run.

use super::step::Step;
use crate::inventory::state::Inventory;
use crate::inventory::tables::recent::Class;
use crate::inventory::tables::recent::typed::RecentWriter;
use crate::{Record, RunId, Seq};

/// The base limit on how many records of a class one entry forgets. Each request raises it by one.
const FORGOTTEN_PER_ENTRY: usize = 256;

impl Inventory {
    /// Write access to the tables of recent records.
    pub(in crate::inventory::commands) fn recent_mut(&mut self) -> RecentWriter<'_> {
        RecentWriter::new(&mut self.recent, &mut self.sums.keys, &mut self.undo, self.clock.now)
    }

    /// Forgets the records that are past the event window, and all that the previous entry has put beyond a limit.
    pub(in crate::inventory) fn forget_recent(&mut self, requests: usize) {
        for class in Class::ALL {
            let mut budget = if matches!(class, Class::Runs | Class::Reviews | Class::Launches) {
                0
            } else {
                FORGOTTEN_PER_ENTRY + requests
            };
            while let Some(at) = self.recent.oldest(class)
                && (self.recent.weight(class) > class.limit()
                    || (budget > 0 && self.is_past_window(at, class.window_ms(self.config.event_window_ms))))
            {
                self.recent_mut().remove_oldest(class);
                budget = budget.saturating_sub(1);
            }
        }
    }

    /// Labels the movements in `step.records[first..]`.
    #[inline]
    pub(in crate::inventory::commands) fn add_to_run(
        &mut self,
        step: &mut Step,
        first: usize,
        run: Option<RunId>,
        book_entry: bool,
    ) {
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
