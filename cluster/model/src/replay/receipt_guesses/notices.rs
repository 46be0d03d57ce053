//! The code and the text of each guess's notice.

use serde_json::json;

use super::rules::OtherBooking;
use crate::commands::Step;
use crate::commands::booking::notices::{Notice, item_notice_cause, raise, receipt_notice_id};
use crate::tables::arrivals::Arrival;
use crate::types::stores::letter::{
    ADJUSTED_AFTER_RECEIPT, ADJUSTED_BEFORE_RECEIPT, COUNTED_BEFORE_RECEIPT, POSSIBLE_DOUBLE_RECEIPT,
    RECEIPT_REMOVED_BY_IMPORT,
};
use crate::{DeadLetterId, Inventory, LetterCause, RowKey};

impl Inventory {
    /// Raises the row's notice that `receipt` and the `other` booking may be the same goods, in place of any earlier one.
    pub(super) fn notify_of_receipt(
        &self,
        step: &mut Step,
        row: &RowKey,
        (other, receipt): (OtherBooking<'_>, &Arrival),
    ) {
        // While new notices are withheld, an open one is still updated.
        if self.withholds_receipt_notices() && self.open_notice(step, receipt_notice_id(row)).is_none() {
            return;
        }
        let (other_seq, other_qty, text) = match other {
            OtherBooking::Receipt(earlier) => {
                let doubt = if earlier.has_document() && receipt.has_document() {
                    "for a document of half as many"
                } else if earlier.repeats(receipt) {
                    "under the same reference"
                } else {
                    "without a common reference"
                };
                let text = format!(
                    "movements {} and {} received {} and {} {doubt}. If they are one delivery, reverse one or count the item",
                    earlier.seq, receipt.seq, earlier.qty, receipt.qty
                );
                (earlier.seq, earlier.qty, text)
            }
            OtherBooking::Count(surplus) => {
                let text = format!(
                    "count {} found {} more than the books, and movement {} then received {}. If the count included those goods, count the item again",
                    surplus.seq, surplus.qty, receipt.seq, receipt.qty
                );
                (surplus.seq, surplus.qty.unsigned_abs(), text)
            }
            OtherBooking::Adjustment(gain) => {
                let text = format!(
                    "adjustments from movement {} on added {}, and movement {} then received {}. If they are the same goods, count the item",
                    gain.seq, gain.qty, receipt.seq, receipt.qty
                );
                (gain.seq, gain.qty.unsigned_abs(), text)
            }
            OtherBooking::LaterAdjustment(gain) => {
                let text = format!(
                    "movement {} received {}, and adjustments from movement {} on then added {}. If they are the same goods, count the item",
                    receipt.seq, receipt.qty, gain.seq, gain.qty
                );
                (gain.seq, gain.qty.unsigned_abs(), text)
            }
            OtherBooking::Import(entry) => {
                let qty = entry.qty.unsigned_abs();
                let text = format!(
                    "movement {} received {}, and an import then removed {qty} in movement {}. If the file lacked those goods, count the item",
                    receipt.seq, receipt.qty, entry.seq
                );
                (entry.seq, qty, text)
            }
        };
        // Close the old notice first, because raising an existing one would not update its body.
        step.notices.push(Notice::Close(receipt_notice_id(row)));
        let body = if matches!(other, OtherBooking::LaterAdjustment(_) | OtherBooking::Import(_)) {
            json!({ "earlierSeq": receipt.seq.0, "earlierQty": receipt.qty, "seq": other_seq.0, "qty": other_qty })
        } else {
            json!({ "earlierSeq": other_seq.0, "earlierQty": other_qty, "seq": receipt.seq.0, "qty": receipt.qty })
        };
        let cause = item_notice_cause(cause_of(other), &row.item);
        raise(step, receipt_notice_id(row), &row.store, cause, body, &text);
    }

    /// The cause of an open notice. It includes what the earlier commands of an atomic batch have raised or closed.
    pub(super) fn open_notice<'a>(&'a self, step: &'a Step, id: DeadLetterId) -> Option<&'a LetterCause> {
        for notice in step.notices.iter().rev() {
            match notice {
                Notice::Raise { id: raised, cause, .. } if *raised == id => return Some(cause),
                Notice::Close(closed) if *closed == id => return None,
                _ => {}
            }
        }
        self.letters.find(id.uuid()).and_then(|ix| self.letters.get(ix).cause.as_deref())
    }
}

pub(super) const fn cause_of(other: OtherBooking<'_>) -> &'static str {
    match other {
        OtherBooking::Receipt(_) => POSSIBLE_DOUBLE_RECEIPT,
        OtherBooking::Count(_) => COUNTED_BEFORE_RECEIPT,
        OtherBooking::Adjustment(_) => ADJUSTED_BEFORE_RECEIPT,
        OtherBooking::LaterAdjustment(_) => ADJUSTED_AFTER_RECEIPT,
        OtherBooking::Import(_) => RECEIPT_REMOVED_BY_IMPORT,
    }
}
