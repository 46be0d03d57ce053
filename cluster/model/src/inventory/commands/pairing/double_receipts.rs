//! Tells a person about a delivery that may have been booked twice. For example, staff receive it on its document, and the till books it
//! under a number of its own. Or it is counted or added with an adjustment, and only then received. Both stay booked, because they may
//! be different goods. It also tells of a receipt that an import has removed.
//!
//! The check reads each command's movements, so it covers every way to book or take back a receipt or a count.

use serde_json::json;

use super::notices::{cause_about, raise};
use crate::inventory::commands::booking::notices::Notice;
use crate::inventory::commands::booking::step::{ArrivalChange, Step};
use crate::inventory::state::Inventory;
use crate::inventory::tables::arrivals::{Arrival, Arrivals, OtherBooking, Paperwork, Variance};
use crate::inventory::tables::slots::RowSlot;
use crate::inventory::tables::transfers::hash_of;
use crate::{
    Cause, DeadLetterId, Movement, MovementKind, ReceiptKind, Record, Reporter, RowKey, UtcMillis, notice_id,
};

const POSSIBLE_DOUBLE_RECEIPT: &str = "possible_double_receipt";
const COUNTED_BEFORE_RECEIPT: &str = "counted_before_receipt";
const ADJUSTED_BEFORE_RECEIPT: &str = "adjusted_before_receipt";
const ADJUSTED_AFTER_RECEIPT: &str = "adjusted_after_receipt";
const RECEIPT_REMOVED_BY_IMPORT: &str = "receipt_removed_by_import";

/// A delivery may come this long before its expected time.
const EARLY_DELIVERY_MS: i64 = 24 * 60 * 60_000;

impl Inventory {
    /// Follows each command, also within an atomic batch.
    #[inline]
    pub(crate) fn review_arrivals(&mut self, step: &mut Step) {
        if step.arrival_changes.is_empty() {
            return;
        }
        let mut changes = std::mem::take(&mut step.arrival_changes);
        changes.sort_by_key(|(row, _)| *row);
        for of_row in changes.chunk_by(|one, next| one.0 == next.0) {
            self.review_arrivals_of(step, of_row[0].0, of_row);
        }
    }

    fn review_arrivals_of(&mut self, step: &mut Step, row: RowSlot, changes: &[(RowSlot, ArrivalChange)]) {
        let known = self.recent.arrivals().get(row).cloned().unwrap_or_default();
        let mut arrivals = known.clone();
        let mut is_counted = false;
        let mut restated = None;
        for (_, change) in changes {
            match change {
                ArrivalChange::Movement { record, reporter } => {
                    let Some(movement) = step.records.get(*record).and_then(Record::movement) else {
                        continue;
                    };
                    is_counted |= settles_doubt(movement, &arrivals);
                    if !arrivals.list.is_empty() {
                        restated = self.restatement(movement).or(restated);
                    }
                    self.follow_movement(row, &mut arrivals, movement, *reporter);
                }
                ArrivalChange::Gain { record } => {
                    // An import adjusts too many rows to remember.
                    let movement = step.records.get(*record).and_then(Record::movement);
                    if let Some(movement) =
                        movement.filter(|it| it.tagged().is_none_or(|it| it.run.is_none()))
                    {
                        let gain = self.variance_of(row, &arrivals, movement, occurred_at_ms(movement));
                        arrivals.insert_gain(gain);
                    }
                }
                ArrivalChange::Tallied { movements, totals, paperwork } => {
                    for arrival in arrivals.list.iter_mut().filter(|it| movements.contains(&it.seq)) {
                        arrival.reporters = totals.map(|total| total > 0);
                        arrival.paperwork = *paperwork;
                    }
                }
            }
        }
        if known.is_empty() && arrivals.is_empty() && !(is_counted && self.letters.len() > 0) {
            return;
        }

        let key = self.row_key(row);
        let counted = self.latest_count(row).map(|count| count.utc(self.clock.utc()).0);
        let noticed_cause = self.open_notice(step, letter_of(&key)).map(|it| it.code.as_str());
        let has_notice = noticed_cause.is_some();
        if noticed_cause != Some(RECEIPT_REMOVED_BY_IMPORT) {
            arrivals.removed_qty = 0;
        } else if let Some(entry) = restated {
            // Only files that bring all the units back settle it, or the undoing of the import.
            arrivals.restate(entry.qty);
            is_counted = known.removed_qty > 0 && arrivals.removed_qty == 0;
        }
        // A notice outlasts the record of its arrivals, and a book entry that has not settled it.
        let is_restated = known.noticed_at_ms.is_some() && known.noticed_at_ms <= counted;
        arrivals.needs_count =
            has_notice && !is_counted && (known.needs_count || known.list.is_empty() || is_restated);
        let duplicate = arrivals.duplicates(counted).next();
        let noticed_at_ms = duplicate.map(|(_, later)| later.occurred_at_ms);
        match duplicate {
            Some(pair)
                if noticed_at_ms > known.noticed_at_ms
                    || noticed_cause.is_some_and(|it| it != cause_of(pair.0)) =>
            {
                self.notify_of_receipt(step, &key, pair);
            }
            None if !arrivals.needs_count && (has_notice || known.noticed_at_ms.is_some()) => {
                step.notices.push(Notice::Close(letter_of(&key)));
            }
            _ => {}
        }
        // After a notice, even a deleted one, the file may only have corrected a doubled receipt.
        if !has_notice
            && known.noticed_at_ms.or(noticed_at_ms).is_none()
            && let Some(entry) = &restated
            && let Some(receipt) = arrivals.removed_by(entry)
        {
            self.notify_of_receipt(step, &key, (OtherBooking::Import(entry), receipt));
            arrivals.needs_count = true;
            arrivals.restate(entry.qty);
        }
        arrivals.noticed_at_ms = noticed_at_ms;
        arrivals.forget_oldest(counted);
        if arrivals == known {
            return;
        }
        if arrivals.is_empty() {
            self.recent_mut().arrivals().remove(row);
        } else {
            self.recent_mut().arrivals().set(row, arrivals);
        }
    }

    /// The stock delta of an import's book entry, or the positive delta of a withdrawn count.
    fn restatement(&self, movement: &Movement) -> Option<Variance> {
        let occurred_at_ms = if movement.withdraws_count() && movement.qty > 0 {
            movement.at_utc.0
        } else {
            let count = movement.tagged().filter(|it| it.book_entry)?.count.filter(|it| !it.is_superseded)?;
            count.time.utc(self.clock.utc()).0
        };
        Some(Variance { seq: movement.seq, occurred_at_ms, qty: movement.qty, was_delivery_due: false })
    }

    fn follow_movement(
        &self,
        row: RowSlot,
        arrivals: &mut Arrivals,
        movement: &Movement,
        reporter: Option<Reporter>,
    ) {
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

    fn follow_count(&self, row: RowSlot, arrivals: &mut Arrivals, movement: &Movement) {
        let Some(tagged) = movement.tagged() else { return };
        let Some(count) = tagged.count.filter(|count| !count.is_superseded) else { return };
        let found = self.variance_of(row, arrivals, movement, count.time.utc(self.clock.utc()).0);
        // Opening stock is no surplus, and one nightly file can change millions of rows.
        let is_opening = movement.version <= 2 && movement.qty == movement.on_hand();
        let is_kept = found.qty != 0 && (found.was_delivery_due || !(is_opening || tagged.book_entry));
        arrivals.variance = arrivals.continued_by(&found).or(is_kept.then_some(found)).map(Box::new);
    }

    fn variance_of(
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

    /// A customer's return is no arrival, and neither are the goods that a cancelled transfer gives back.
    fn arrival_of(&self, row: RowSlot, movement: &Movement, reporter: Option<Reporter>) -> Option<Arrival> {
        let fact = movement.fact();
        let (paperwork, default_reporter) = match movement.cause {
            _ if movement.kind == MovementKind::Reversed => return None,
            Cause::Transfer { transfer } => {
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

    fn notify_of_receipt(
        &self,
        step: &mut Step,
        row: &RowKey,
        (other, receipt): (OtherBooking<'_>, &Arrival),
    ) {
        // A chain that books every delivery twice must keep room for the events that could not be booked.
        let has_notice = self.open_notice(step, letter_of(row)).is_some();
        if !has_notice && self.letters.len() >= self.config.max_dead_letters / 2 {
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
        // A stored letter would keep its body.
        step.notices.push(Notice::Close(letter_of(row)));
        let body = if matches!(other, OtherBooking::LaterAdjustment(_) | OtherBooking::Import(_)) {
            json!({ "earlierSeq": receipt.seq.0, "earlierQty": receipt.qty, "seq": other_seq.0, "qty": other_qty })
        } else {
            json!({ "earlierSeq": other_seq.0, "earlierQty": other_qty, "seq": receipt.seq.0, "qty": receipt.qty })
        };
        raise(step, letter_of(row), &row.store, cause_about(cause_of(other), &row.item), body, &text);
    }
}

fn occurred_at_ms(movement: &Movement) -> i64 {
    movement.fact().and_then(|it| it.occurred_at).unwrap_or(movement.at_utc).0
}

const fn cause_of(other: OtherBooking<'_>) -> &'static str {
    match other {
        OtherBooking::Receipt(_) => POSSIBLE_DOUBLE_RECEIPT,
        OtherBooking::Count(_) => COUNTED_BEFORE_RECEIPT,
        OtherBooking::Adjustment(_) => ADJUSTED_BEFORE_RECEIPT,
        OtherBooking::LaterAdjustment(_) => ADJUSTED_AFTER_RECEIPT,
        OtherBooking::Import(_) => RECEIPT_REMOVED_BY_IMPORT,
    }
}

/// Whether a movement is a look at the shelf. A file may be as wrong as the books, unless it takes exactly the latest receipt back.
fn settles_doubt(movement: &Movement, arrivals: &Arrivals) -> bool {
    let takes_back = || movement.qty < 0 && arrivals.is_settled_by_removing(movement.qty.unsigned_abs());
    movement.tagged().is_some_and(|tagged| {
        tagged.count.is_some_and(|count| !count.is_superseded) && (!tagged.book_entry || takes_back())
    })
}

/// A row has one notice, however many of its deliveries are in doubt, and for whichever cause.
fn letter_of(row: &RowKey) -> DeadLetterId {
    notice_id(POSSIBLE_DOUBLE_RECEIPT, &[row.store.as_str(), row.item.as_str()].join("\0"))
}
