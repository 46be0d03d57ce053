//! Maintains the notices about suspicious receipts, which only earlier model versions raise. Counting the row closes its notice.

use crate::commands::Step;
use crate::commands::booking::notices::{Notice, receipt_notice_id};
use crate::commands::booking::step::ArrivalChange;
use crate::tables::recent::Class;
use crate::{Inventory, LetterRoom, Movement, Record};

impl Inventory {
    /// Runs after each command, also within an atomic batch. If the receipt heuristic is on, passes it the changed rows. Otherwise discards
    /// the heuristic's records for those rows, and closes the receipt notice of each row that was physically counted.
    #[inline]
    pub(super) fn update_receipt_notices(&mut self, step: &mut Step) {
        if step.arrival_changes.is_empty() {
            return;
        }
        let changes = std::mem::take(&mut step.arrival_changes);
        if self.guesses_at_receipts() {
            return self.guess_at_receipts(step, changes);
        }
        let has_notices =
            self.letter_room_usage(LetterRoom::ReceiptNotices, None).0 > 0 || !step.notices.is_empty();
        let has_arrivals = self.recent.count(Class::Arrivals) + self.recent.count(Class::Surpluses) > 0;
        for (row, change) in changes {
            // Only the heuristic reads a row's arrivals, and it must not find outdated ones.
            if has_arrivals && self.recent.arrivals().get(row).is_some() {
                self.recent_mut().arrivals().remove(row);
            }
            if has_notices
                && let ArrivalChange::Movement { record, .. } = change
                && step.records.get(record).and_then(Record::movement).is_some_and(is_shelf_count)
            {
                step.notices.push(Notice::Close(receipt_notice_id(&self.row_key(row))));
            }
        }
    }
}

/// Whether `movement` is a physical count that took effect. An imported one does not qualify: it may be as wrong as the books.
fn is_shelf_count(movement: &Movement) -> bool {
    movement
        .tagged()
        .is_some_and(|tags| !tags.book_entry && tags.count.is_some_and(|count| !count.is_superseded))
}
