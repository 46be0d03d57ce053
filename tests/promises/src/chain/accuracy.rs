//! Counts under a [`Setup`], and measures how far the books are from the shelves.

use super::Chain;
use super::receiving::Draw;
use crate::scenario::{DAY, STORES};
use crate::setup::{Mistake, Setup};

/// The most wrong units of one row in the capped figure.
const CAP: u64 = 24;

impl Chain {
    fn error(&self, (store, item): (usize, usize)) -> u64 {
        self.row(store, item).on_hand().abs_diff(self.stores[store].shelves[item].units)
    }

    /// The morning's counts of all stores. Nobody counts by a ranking during the warm-up.
    pub(super) fn count_and_measure(&mut self, setup: Setup) {
        if self.centre.now < self.scenario.warm_up_days * DAY {
            return;
        }
        for store in 0..STORES {
            for item in self.rows_to_count(store) {
                self.outcome.accuracy.counts += 1;
                self.outcome.accuracy.errors_found += u64::from(self.error((store, item)) > 0);
                self.count_by_hand(setup, (store, item), self.policy.counts.reason());
            }
            self.outcome.accuracy.store_days += 1;
            for item in 0..self.scenario.items {
                let (error, shelf) = (self.error((store, item)), self.stores[store].shelves[item]);
                let accuracy = &mut self.outcome.accuracy;
                accuracy.wrong += error;
                accuracy.capped += error.min(CAP);
                // A row's error is shared among its mistakes since its last count.
                let mut shares = shelf.blame;
                shares[Mistake::LatePaperwork as usize] = shelf.unbooked;
                let total = shares.iter().sum::<i64>().max(1);
                for (sum, share) in accuracy.by_mistake.iter_mut().zip(shares) {
                    *sum +=
                        (error * share.cast_unsigned() + total.cast_unsigned() / 2) / total.cast_unsigned();
                }
            }
        }
    }

    /// The rows with the largest errors. A count before a row's paperwork would do harm, so those wait.
    pub(super) fn worst_rows(&self, store: usize, limit: usize) -> Vec<usize> {
        let settled = (0..self.scenario.items).filter(|&item| self.stores[store].shelves[item].unbooked == 0);
        let mut rows = Vec::from_iter(settled.map(|item| (self.error((store, item)), item)));
        rows.sort_unstable();
        rows.into_iter().rev().take(limit).map(|(_, item)| item).collect()
    }

    pub(super) fn count_by_hand(
        &mut self,
        setup: Setup,
        row @ (store, item): (usize, usize),
        reason: Option<&str>,
    ) {
        let shelf = self.stores[store].shelves[item];
        let mut rng = self.draw(Draw::Typo, [self.centre.now as usize, store, item]);
        let mut digits = shelf.units.to_string().into_bytes();
        if rng.f64() < setup.mistyped_count_share {
            let (kind, at) = (rng.u8(..4), rng.usize(..digits.len()));
            match kind {
                0 => digits.push(rng.u8(b'0'..=b'9')),
                1 => drop(digits.remove(at)),
                2 if rng.u8(..4) == 0 => digits = digits.repeat(2),
                2 => digits.insert(at, digits[at]),
                _ => digits.reverse(),
            }
        }
        let typed = digits.iter().fold(0, |sum, digit| sum * 10 + i64::from(digit - b'0'));
        let count = self.count(row, typed, 0, reason);
        self.centre.apply(count);
        self.blame(Mistake::MistypedCount, [row; 2], (typed - shelf.units).abs());
        self.blame(Mistake::CountedFirst, [row; 2], shelf.unbooked);
    }

    pub(super) fn blame(&mut self, mistake: Mistake, rows: [(usize, usize); 2], units: i64) {
        for &(store, item) in &rows[usize::from(rows[0] == rows[1])..] {
            self.stores[store].shelves[item].blame[mistake as usize] += units;
        }
    }
}
