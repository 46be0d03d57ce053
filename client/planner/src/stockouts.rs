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
