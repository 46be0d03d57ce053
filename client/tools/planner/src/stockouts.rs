//! Keeps the times for which a row had no stock. Nothing sells then, whatever the demand.
//!
//! How much trading a stock-out missed is known only once all of the store's sales are read, so each one is kept.

use std::ops::Range;

use crate::trading::{Exposure, Hour, TradingClock};

/// The whole hours of one stock-out.
#[derive(Clone, Copy)]
struct Stockout {
    start: Hour,
    end: Hour,
    /// The last units were thrown away or sent away, and not sold.
    had_leftovers: bool,
}

impl Stockout {
    fn within(self, hours: &Range<Hour>) -> Range<Hour> {
        self.start.max(hours.start)..self.end.min(hours.end)
    }
}

#[derive(Default)]
pub struct Stockouts {
    ended: Box<[Stockout]>,
    current: Option<Stockout>,
}

impl Stockouts {
    /// Notes that the row had no stock after `hour`, unless it is out of stock already.
    pub fn begin(&mut self, hour: Hour, had_leftovers: bool) {
        let start = hour.saturating_add(1).max(self.ended.last().map_or(0, |last| last.end));
        self.current.get_or_insert(Stockout { start, end: Hour::MAX, had_leftovers });
    }

    /// A row that sells has goods until then, whatever its records say.
    pub fn postpone(&mut self, hour: Hour) {
        if let Some(current) = &mut self.current {
            current.start = current.start.max(hour.saturating_add(1));
        }
    }

    /// Ends the current stock-out, and returns whether there was one.
    pub fn end(&mut self, end: Hour) -> bool {
        let Some(current) = self.current.take() else { return false };
        if current.start < end {
            self.ended = self.ended.iter().copied().chain([Stockout { end, ..current }]).collect();
        }
        true
    }

    /// Forgets the current stock-out, which was an error in the records.
    pub const fn cancel(&mut self) {
        self.current = None;
    }

    /// The times for which neither of two rows had stock. Each comes with the hour in which its history begins, and had none before.
    pub fn of_both(rows: [(&Self, Hour); 2]) -> Self {
        let [one, other] = rows.map(|(row, since)| {
            let before = Stockout { start: 0, end: since, had_leftovers: false };
            Vec::from_iter([before].into_iter().chain(row.ended.iter().copied()).chain(row.current))
        });
        // Sales that are loaded later may still show that the store had the goods before either row was created.
        let first = rows[0].1.min(rows[1].1);
        let overlaps = one.iter().flat_map(|one| {
            other.iter().map(|other| Stockout {
                start: one.start.max(other.start).max(first),
                end: one.end.min(other.end),
                had_leftovers: one.had_leftovers || other.had_leftovers,
            })
        });
        let mut ended = Vec::from_iter(overlaps.filter(|both| both.start < both.end));
        let current = ended.pop_if(|last| last.end == Hour::MAX);
        Self { ended: ended.into(), current }
    }

    /// The number of `hours` without stock.
    pub fn hours_within(&self, hours: &Range<Hour>) -> usize {
        self.ended.iter().chain(&self.current).map(|out| out.within(hours).len()).sum()
    }

    /// The trading within `hours` for which the row had stock.
    pub fn stocked(&self, clock: &TradingClock, hours: Range<Hour>) -> Exposure {
        self.ended
            .iter()
            .chain(&self.current)
            // Goods that are cleared in the evening and restocked the next day have met their demand.
            .filter(|out| !out.had_leftovers || clock.during(out.start..out.end).days >= 1.0)
            .map(|out| clock.during(out.within(&hours)))
            .fold(clock.during(hours.clone()), Exposure::less)
    }
}
