//! The counts that staff make in the store view, with their effort and their mistakes.

use holdfast_model::{Command, FactKind};
use holdfast_report::count_list::{Entry, row_states};

use super::{Chain, position};
use crate::centre::{id, utc};
use crate::policy::Counts;
use crate::scenario::{BACK_ROOM_ONLY_SHARE, DAY};

/// The store view asks for a check after a pick that leaves at most this many units on record.
const PICK_CHECK_UNITS: i64 = 5;

impl Chain {
    pub(super) fn count_in_the_morning(&mut self, store: usize) {
        for item in self.rows_to_count(store) {
            self.outcome.counts += 1;
            let seen = self.observe(store, item);
            let count = self.count((store, item), seen, 0, self.policy.counts.reason());
            self.stores[store].unsent.push(count);
        }
        if self.policy.scans_gaps {
            self.scan_gaps(store);
        }
    }

    pub(super) fn rows_to_count(&mut self, store: usize) -> Vec<usize> {
        let (scenario, day) = (self.scenario, self.centre.now / DAY);
        let usual = scenario.rotation(day, scenario.counts_per_day());
        match self.policy.counts {
            Counts::Rotation => usual,
            Counts::RotationOf { rows_per_day } => scenario.rotation(day, rows_per_day),
            Counts::Planned => {
                // One plan a morning serves all stores.
                if store == 0 {
                    for count in self.centre.planner(&self.store_ids).counts(usual.len()).iter().flatten() {
                        self.stores[position(count.store_id)].planned_counts.push(position(count.item_id));
                    }
                }
                std::mem::take(&mut self.stores[store].planned_counts)
            }
            Counts::Listed(signs) => {
                for movement in self.centre.unread_movements() {
                    if let Some(entry) = Entry::of(movement) {
                        self.stores[position(movement.store.as_str())].evidence.add(&entry);
                    }
                }
                let now = utc(self.centre.now);
                let rows = row_states(|read| read(&self.centre.inventory), &self.store_ids[store], now);
                let ranked = self.stores[store].evidence.rank(rows, now, signs, usual.len());
                ranked.iter().map(|row| position(row.item.as_str())).collect()
            }
            Counts::FourSigns => {
                for movement in self.centre.unread_movements() {
                    self.stores[position(movement.store.as_str())].signs[position(movement.item.as_str())]
                        .add(movement);
                }
                let scores = self.stores[store].signs.iter().map(|row| row.score(self.centre.now));
                let mut rows = Vec::from_iter(scores.enumerate().filter(|&(_, score)| score > 0.0));
                rows.sort_by(|one, other| other.1.total_cmp(&one.1));
                // The rotation fills the places that no sign claims.
                let spare = usual.iter().copied().filter(|&item| rows.iter().all(|row| row.0 != item));
                rows.iter().map(|row| row.0).chain(spare).take(usual.len()).collect()
            }
            Counts::AllKnowing => self.worst_rows(store, usual.len()),
            Counts::Nobody => Vec::new(),
        }
    }

    /// Staff scan every gap that they see, since they do not know the records. One with stock on record sends them to the back room.
    fn scan_gaps(&mut self, store: usize) {
        let mistakes = self.scenario.mistakes;
        for item in 0..self.scenario.items {
            let shelf = self.stores[store].shelves[item];
            let is_gap = shelf.units == 0 || self.happens(BACK_ROOM_ONLY_SHARE);
            if !is_gap || self.happens(mistakes.missed_gap) {
                continue;
            }
            self.outcome.counts += 1;
            if self.row(store, item).on_hand() != 0 {
                self.outcome.counts += 1;
                let finds_none = shelf.units == 0 || self.happens(mistakes.missed_back_room);
                let seen = if finds_none { 0 } else { self.observe(store, item) };
                let count = self.count((store, item), seen, 0, Some("empty shelf"));
                self.stores[store].unsent.push(count);
            }
        }
    }

    pub(super) fn count_short_pick(&mut self, row: (usize, usize), picked: i64) {
        self.outcome.counts += 1;
        let count = self.count(row, 0, picked, Some("short pick"));
        self.centre.apply(count);
    }

    pub(super) fn check_pick(&mut self, (store, item): (usize, usize), picked: i64) {
        let left = (self.row(store, item).on_hand() - picked).max(0);
        if left <= PICK_CHECK_UNITS {
            self.outcome.counts += 1;
            let is_blind = self.happens(self.scenario.mistakes.blind_confirmation);
            let seen = if is_blind { left } else { self.observe(store, item) };
            let count = self.count((store, item), seen, picked, Some("pick check"));
            self.centre.apply(count);
        }
    }

    fn happens(&mut self, probability: f64) -> bool {
        self.staff_rng.f64() < probability
    }

    fn observe(&mut self, store: usize, item: usize) -> i64 {
        let is_wrong = self.happens(self.scenario.mistakes.miscount);
        let error = if is_wrong { [-2, -1, 1, 2][self.staff_rng.usize(..4)] } else { 0 };
        (self.stores[store].shelves[item].units + error).max(0)
    }

    /// Picked units are on hand until they are handed over, so a count includes them.
    pub(super) fn count(
        &mut self,
        (store, item): (usize, usize),
        seen: i64,
        picked: i64,
        reason: Option<&str>,
    ) -> Command {
        self.stores[store].shelves[item].set_record(seen);
        let counted = (seen + picked).cast_unsigned();
        let mut fact = self.fact(store, item, FactKind::Count { counted, as_of_seq: None });
        fact.reason = reason.map(id);
        fact.into_command()
    }
}
