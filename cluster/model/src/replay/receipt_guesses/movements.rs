//! Reads a row's arrivals, count differences and adjustments from its movements.

use crate::tables::RowSlot;
use crate::tables::arrivals::{Arrival, Arrivals, Paperwork, Variance};
use crate::tables::transfers::hash_of;
use crate::{Cause, Inventory, Movement, MovementKind, ReceiptKind, Reporter, UtcMillis};

/// A delivery may come this long before its expected time.
const EARLY_DELIVERY_MS: i64 = 24 * 60 * 60_000;

impl Inventory {
    /// The stock delta of an import's book entry, or the positive delta of a withdrawn count.
    pub(super) fn restatement(&self, movement: &Movement) -> Option<Variance> {
        let occurred_at_ms = if movement.withdraws_count() && movement.qty > 0 {
            movement.at_utc.0
        } else {
            let count = movement.tagged().filter(|it| it.book_entry)?.count.filter(|it| !it.is_superseded)?;
            count.time.utc(self.clock.utc()).0
        };
        Some(Variance { seq: movement.seq, occurred_at_ms, qty: movement.qty, was_delivery_due: false })
    }

    /// Updates a row's `arrivals` with one movement: a count or its correction, a reversal, or a receipt.
    pub(super) fn follow_movement(
        &self,
        row: RowSlot,
        arrivals: &mut Arrivals,
        movement: &Movement,
        reporter: Option<Reporter>,
    ) {
        // Both kinds of movement revise what the latest count has found.
        if movement.is_already_counted_correction() || movement.withdraws_count() {
            if let Some(variance) = &mut arrivals.variance {
                variance.qty = variance.qty.saturating_add(movement.qty);
            }
        } else if movement.kind == MovementKind::Counted {
            self.follow_count(row, arrivals, movement);
        } else if let Some(reversal) = movement.reversal() {
            arrivals.list.retain(|it| it.seq != reversal.of);
            // A later count keeps the units of a reversed adjustment in the books.
            arrivals.gains.retain(|it| it.seq != reversal.of || self.is_counted(row, reversal.occurred_at));
        } else if let Some(arrival) = self.arrival_of(row, movement, reporter) {
            arrivals.insert(arrival);
        }
    }

    /// Stores the difference that a count has found, in case a later receipt turns out to be the same goods.
    fn follow_count(&self, row: RowSlot, arrivals: &mut Arrivals, movement: &Movement) {
        let Some(tagged) = movement.tagged() else { return };
        let Some(count) = tagged.count.filter(|count| !count.is_superseded) else { return };
        let found = self.variance_of(row, arrivals, movement, count.time.utc(self.clock.utc()).0);
        // Opening stock is no surplus, and one nightly file can change millions of rows.
        let is_opening = movement.version <= 2 && movement.qty == movement.on_hand();
        let is_kept = found.qty != 0 && (found.was_delivery_due || !(is_opening || tagged.book_entry));
        arrivals.variance = arrivals.continued_by(&found).or(is_kept.then_some(found)).map(Box::new);
    }

    /// Records the difference that a count or an adjustment has booked, and whether a delivery to the row was due at that time.
    pub(super) fn variance_of(
        &self,
        row: RowSlot,
        arrivals: &Arrivals,
        movement: &Movement,
        occurred_at_ms: i64,
    ) -> Variance {
        let not_due =
            self.transfers.due_within(row, UtcMillis(occurred_at_ms.saturating_add(EARLY_DELIVERY_MS))..);
        // A stocktake may be posted after the delivery has been received.
        let was_delivery_due = self.transfers.incoming(row) > u128::from(not_due)
            || arrivals.list.iter().any(|it| it.has_document() && it.occurred_at_ms > occurred_at_ms);
        Variance { seq: movement.seq, occurred_at_ms, qty: movement.qty, was_delivery_due }
    }

    /// Converts a movement that receives a delivery. Returns `None` for others, such as a return or the goods of a cancelled transfer.
    fn arrival_of(&self, row: RowSlot, movement: &Movement, reporter: Option<Reporter>) -> Option<Arrival> {
        let fact = movement.fact();
        let (paperwork, default_reporter) = match movement.cause {
            _ if movement.kind == MovementKind::Reversed => return None,
            Cause::Transfer { transfer } => {
                // A transfer's movement on its source row is no arrival.
                self.transfers.find(transfer).filter(|&ix| self.transfers.get(ix).to == row)?;
                (Paperwork::Document, Reporter::System)
            }
            _ if fact?.receipt_kind != Some(ReceiptKind::Delivery) => return None,
            _ if movement.reference.is_some() => (Paperwork::Reference, Reporter::Till),
            _ => (Paperwork::Missing, Reporter::Till),
        };
        let mut reporters = [false; 3];
        reporters[reporter.unwrap_or(default_reporter) as usize] = true;
        Some(Arrival {
            seq: movement.seq,
            occurred_at_ms: occurred_at_ms(movement),
            qty: movement.qty.unsigned_abs(),
            paperwork,
            reference: hash_of(movement.reference.as_ref()),
            reporters,
        })
    }
}

pub(super) fn occurred_at_ms(movement: &Movement) -> i64 {
    movement.fact().and_then(|it| it.occurred_at).unwrap_or(movement.at_utc).0
}

/// Whether a movement resolves a suspected double receipt. A physical count does. An import may be as wrong as the books, so it does only
/// if it removes exactly the latest receipt.
pub(super) fn settles_doubt(movement: &Movement, arrivals: &Arrivals) -> bool {
    let takes_back = || movement.qty < 0 && arrivals.is_settled_by_removing(movement.qty.unsigned_abs());
    movement.tagged().is_some_and(|tagged| {
        tagged.count.is_some_and(|count| !count.is_superseded) && (!tagged.book_entry || takes_back())
    })
}
