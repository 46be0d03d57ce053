//! The simple ranking against which the count list is measured: a large receipt, high stock, negative stock and stopped sales. It
//! reads only the ledger. It was written without a look at the list's signs, and is not tuned.

use holdfast_model::{Movement, MovementKind};

use crate::centre::utc;
use crate::scenario::DAY;

#[derive(Clone, Default)]
pub struct RowSigns {
    on_hand: i64,
    /// Ascending.
    receipts: Vec<i64>,
    largest_unchecked_receipt: i64,
    sales: f64,
    sold_units: f64,
    /// The last sale or count.
    silent_since: i64,
    /// The last count that changed little.
    confirmed_at: Option<i64>,
}

impl RowSigns {
    pub fn add(&mut self, movement: &Movement) {
        let (time, qty) = (movement.at_utc.0 - utc(0).0, movement.qty);
        self.on_hand = movement.on_hand();
        let is_import = movement.tagged().is_some_and(|it| it.book_entry);
        match movement.kind {
            MovementKind::Sold | MovementKind::Confirmed => {
                self.sales += 1.0;
                self.sold_units += qty as f64;
                self.silent_since = time;
            }
            MovementKind::Counted if !is_import => {
                (self.largest_unchecked_receipt, self.silent_since) = (0, time);
                self.confirmed_at = (qty <= self.on_hand / 2).then_some(time);
            }
            MovementKind::Received | MovementKind::TransferIn | MovementKind::Counted if qty > 0 => {
                self.receipts.insert(self.receipts.partition_point(|&other| other < qty), qty);
                self.largest_unchecked_receipt = self.largest_unchecked_receipt.max(qty);
            }
            _ => {}
        }
    }

    /// The largest of the signs' estimates of the wrong units.
    pub fn score(&self, now: i64) -> f64 {
        let (days, on_hand) = (now as f64 / DAY as f64, self.on_hand as f64);
        let weekly_units = 7.0 * self.sold_units / days;
        let median = self.receipts.get(self.receipts.len().saturating_sub(1) / 2);
        let usual = median.map_or(weekly_units, |&qty| qty as f64);
        let (receipt, usual_peak) = (self.largest_unchecked_receipt as f64, usual + weekly_units);
        let is_confirmed = self.confirmed_at.is_some_and(|time| now - time < 14 * DAY);
        let missed_sales = self.sales * (now - self.silent_since) as f64 / now as f64;
        let signs = [
            (receipt > 3.0 * usual, (receipt - usual).min(on_hand)),
            (on_hand > 1.5 * usual_peak && !is_confirmed, on_hand - usual_peak),
            (on_hand < 0.0, usual / 2.0 - on_hand),
            (missed_sales > 3.0, on_hand),
        ];
        signs.into_iter().filter(|&(applies, _)| applies).map(|(_, units)| units).fold(0.0, f64::max)
    }
}
