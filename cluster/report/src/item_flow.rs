//! Splits the change of an item's balance in a period by its causes, from the movements of its rows.
//!
//! Each change falls on the day on which it occurred, as in the report of losses. The closing balance is the current one less the
//! later changes, so the cost depends on the row's movements since the first day, and not on those before it.

use std::cmp::Ordering;
use std::ops::RangeInclusive;

use holdfast_api::ItemFigures;
use holdfast_model::{Movement, MovementKind, ReceiptKind, UtcMillis};

use crate::day::{occurred, quarter_starts};
use crate::losses::{CLOCK_SLACK_MS, changed_at, concerns_count, log_entry, loss_of, reaches_back_to};
use crate::{Count, CountLog, Day, Lookup, Zone};

type Column = fn(&mut ItemFigures) -> &mut i64;

/// The figures of one item in one store.
pub struct ItemFlow<'a> {
    zone: &'a Zone,
    days: RangeInclusive<Day>,
    figures: ItemFigures,
}

impl<'a> ItemFlow<'a> {
    /// Starts the figures for the `days` of `zone`.
    #[must_use]
    pub fn new(zone: &'a Zone, days: RangeInclusive<Day>) -> Self {
        Self { zone, days, figures: ItemFigures::default() }
    }

    /// Adds a row that has `on_hand` units after its `movements`, which come newest first. It reads only as many as it needs.
    pub fn add_row(&mut self, on_hand: i64, movements: impl Iterator<Item = Movement>, lookup: &impl Lookup) {
        self.figures.opening += on_hand;
        self.figures.closing += on_hand;
        let (mut horizon, mut counts) = (self.start(), Vec::new());
        for movement in movements {
            if movement.at_utc.0.saturating_add(CLOCK_SLACK_MS) < horizon.0 {
                break;
            }
            if concerns_count(&movement) {
                // A correction belongs to a count, which may be older than the period.
                let changed_at = changed_at(&movement, lookup);
                horizon = reaches_back_to(&movement, changed_at).map_or(horizon, |at| at.min(horizon));
                counts.push((log_entry(&movement, lookup), changed_at, occurred(&movement)));
            } else {
                self.add_movement(&movement, lookup);
            }
        }
        let mut log = CountLog::default();
        for (entry, changed_at, at) in counts.iter().rev() {
            let rest = log.add(entry, *changed_at, |count, sign| self.add_count(count, sign));
            self.add(changed_at.unwrap_or(*at), rest, |it| &mut it.corrected, 1);
        }
    }

    /// Returns the figures.
    #[must_use]
    pub const fn finish(self) -> ItemFigures {
        self.figures
    }

    /// When the first day begins. Every zone's midnight is at a quarter of an hour of UTC.
    fn start(&self) -> UtcMillis {
        let first = *self.days.start();
        let mut quarters = (first.0 - 1..=first.0 + 1).map(Day).flat_map(quarter_starts);
        quarters.find(|&at| self.zone.day_of(at) >= first).unwrap_or(UtcMillis(0))
    }

    fn add_movement(&mut self, movement: &Movement, lookup: &impl Lookup) {
        let at = occurred(movement);
        if movement.kind == MovementKind::Shortfall && self.days.contains(&self.zone.day_of(at)) {
            self.figures.lost_in_transit += movement.qty;
        }
        let change =
            if movement.kind == MovementKind::Created { movement.qty } else { movement.goods_moved() };
        if change == 0 {
            return;
        }
        let original = movement.reversal().and_then(|reversal| lookup.movement(reversal.of));
        let (column, sign) = column_of(original.as_ref().unwrap_or(movement));
        self.add(at, change, column, sign);
    }

    fn add_count(&mut self, count: &Count, sign: i64) {
        let (column, direction): (Column, i64) = match count.difference.cmp(&0) {
            _ if !count.is_observation() => (|it| &mut it.corrected, 1),
            Ordering::Less => (|it| &mut it.lost, -1),
            Ordering::Equal | Ordering::Greater => (|it| &mut it.found, 1),
        };
        self.add(count.at, sign * count.difference, column, direction);
    }

    /// Adds a `change` of the balance. `sign` is -1 for a column of goods that leave.
    fn add(&mut self, at: UtcMillis, change: i64, column: Column, sign: i64) {
        let day = self.zone.day_of(at);
        if day < *self.days.start() {
            return;
        }
        self.figures.opening -= change;
        if day > *self.days.end() {
            self.figures.closing -= change;
        } else {
            *column(&mut self.figures) += sign * change;
        }
    }
}

fn column_of(movement: &Movement) -> (Column, i64) {
    let is_return = || {
        movement.fact().is_some_and(|fact| fact.receipt_kind == Some(ReceiptKind::Return))
            || movement.detail.as_ref().is_some_and(|detail| detail.returned_from.is_some())
    };
    // This is the reversal itself if its original has been trimmed.
    match movement.reversal().map_or(movement.kind, |reversal| reversal.kind) {
        _ if movement.is_of_negative_balance() => (|it| &mut it.corrected, 1),
        MovementKind::Sold | MovementKind::Confirmed => (|it| &mut it.sold, -1),
        MovementKind::Received if is_return() => (|it| &mut it.returned, 1),
        MovementKind::Received => (|it| &mut it.received, 1),
        MovementKind::TransferIn => (|it| &mut it.transferred_in, 1),
        MovementKind::TransferOut => (|it| &mut it.transferred_out, -1),
        _ if movement.is_supplier_return() => (|it| &mut it.to_supplier, -1),
        _ if loss_of(movement).is_some() => (|it| &mut it.lost, -1),
        _ => (|it| &mut it.corrected, 1),
    }
}
