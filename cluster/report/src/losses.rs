//! Counts, and the units that left a store without being sold.

use holdfast_model::{LotCause, Movement, MovementKind, Reason, ReasonCode, UtcMillis};

use crate::Lookup;
use crate::day::occurred;
use crate::row_counts::{RowCounts, concerns_count};
use crate::store_day::Figure;
use crate::totals::Totals;

const MISSING_AT_COUNT: &str = "missing at a count";

#[derive(Default)]
pub struct Losses {
    counts: RowCounts,
}

impl Losses {
    pub fn add(&mut self, movement: &Movement, lookup: &impl Lookup, totals: &mut Totals) {
        let Movement { store, item, .. } = movement;
        // A report takes the units from before a unit's conversion for whole numbers, so those in the new unit must follow it.
        let dated = |at: UtcMillis| match lookup.conversion(item) {
            Some(conversion) if movement.seq > conversion.after => at.max(UtcMillis(conversion.at.0 + 1)),
            _ => at,
        };
        if concerns_count(movement) {
            self.counts.add(movement, lookup, |count, sign| {
                if count.is_observation() {
                    totals.add(store, count.at, Figure::COUNTS, sign);
                    totals.add(
                        store,
                        count.at,
                        Figure::EXACT_COUNTS,
                        sign * i64::from(count.difference == 0),
                    );
                    let at = if count.difference == 0 { count.at } else { dated(count.at) };
                    totals.find(store, item, at, sign * count.difference.max(0));
                    totals.lose(store, item, at, MISSING_AT_COUNT, -sign * count.difference.min(0));
                }
            });
            return;
        }
        let mut book = |loss: &Movement, sign: i64| {
            if let Some((reason, units)) = loss_of(loss) {
                totals.lose(&loss.store, &loss.item, dated(occurred(loss)), reason, sign * units);
            }
        };
        match movement.reversal() {
            None if movement.kind == MovementKind::Created => self.counts.forget(movement),
            None => book(movement, 1),
            Some(reversal) if matches!(reversal.kind, MovementKind::Adjusted | MovementKind::WrittenOff) => {
                lookup.movement(reversal.of).iter().for_each(|original| book(original, -1));
            }
            Some(_) => {}
        }
    }
}

/// The reason and the units, if a movement that is no count is a loss.
pub fn loss_of(movement: &Movement) -> Option<(&str, i64)> {
    // Goods that were past their date are one kind of loss, whatever reason a till or a person gives.
    let stated = match movement.lot_note() {
        Some(note)
            if note.is_expired
                && movement.reason.as_ref().map(Reason::as_str) != Some(LotCause::Recalled.reason()) =>
        {
            LotCause::Expired.reason()
        }
        _ => movement.reason.as_ref().map_or("other", Reason::as_str),
    };
    match movement.kind {
        // These move units between rows.
        _ if matches!(movement.reason_code(), Some(ReasonCode::Repair | ReasonCode::Merged)) => None,
        _ if movement.is_supplier_return() || movement.tagged().is_some_and(|it| it.corrects_books) => None,
        // The undo of a run corrects the books, and no goods are gone.
        MovementKind::Adjusted
            if stated.starts_with("undo of ") && movement.tagged().is_some_and(|it| it.run.is_some()) =>
        {
            None
        }
        MovementKind::Adjusted if movement.qty < 0 => Some((stated, -movement.qty)),
        MovementKind::WrittenOff => Some((stated, movement.qty)),
        MovementKind::Shortfall => Some(("lost in transit", movement.qty)),
        _ => None,
    }
}
