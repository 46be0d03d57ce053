//! Five guesses that a delivery was booked twice, or that its receipt was lost. A guess only raises a notice. Every booking stands,
//! because they may be different goods, and only a look at the shelf can tell.
//!
//! | notice | what the row shows | for example |
//! |---|---|---|
//! | `possible_double_receipt` | two receipts that were not paired | Staff receive 12 on the delivery, and the till books 12 under a number of its own. |
//! | `counted_before_receipt` | a count's surplus, then a receipt | A count finds 12 too many, and the delivery of 12 is received the next day. |
//! | `adjusted_before_receipt` | an adjustment, then a receipt | Staff add 12 to sell them at once, and receive the delivery later. |
//! | `adjusted_after_receipt` | a receipt, then an adjustment | One colleague receives 12, and another adds them again. |
//! | `receipt_removed_by_import` | a receipt, then an import that removes it | The nightly file was written before the 12 arrived. |
//!
//! The check reads each command's [`movements`], so it covers every way to book or take back a receipt or a count. The [`rules`] then
//! compare the row's latest arrivals, and this file raises or closes its one notice. The setting `receiptNotices` turns all five off.

mod movements;
mod notices;
mod rules;

use self::movements::{occurred_at_ms, settles_doubt};
use self::notices::cause_of;
use self::rules::OtherBooking;
use crate::commands::Step;
use crate::commands::booking::notices::{Notice, receipt_notice_id};
use crate::commands::booking::step::ArrivalChange;
use crate::tables::RowSlot;
use crate::types::stores::letter::RECEIPT_REMOVED_BY_IMPORT;
use crate::{Inventory, MovementKind, Record};

impl Inventory {
    /// Reviews each row that a command has changed. The sort is stable, so a row's `changes` stay in order.
    pub(crate) fn guess_at_receipts(&mut self, step: &mut Step, mut changes: Vec<(RowSlot, ArrivalChange)>) {
        changes.sort_by_key(|(row, _)| *row);
        for of_row in changes.chunk_by(|one, next| one.0 == next.0) {
            self.review_arrivals_of(step, of_row[0].0, of_row);
        }
    }

    /// Applies a command's `changes` to the row's recent arrivals, then raises, replaces or closes the row's notice.
    fn review_arrivals_of(&mut self, step: &mut Step, row: RowSlot, changes: &[(RowSlot, ArrivalChange)]) {
        let before = self.recent.arrivals().get(row).cloned().unwrap_or_default();
        let mut arrivals = before.clone();
        // Apply the changes. `is_counted` means that one of them settles the doubt, and `restated` is the latest import or withdrawn count.
        let mut is_counted = false;
        let mut restated = None;
        for (_, change) in changes {
            match change {
                ArrivalChange::Movement { record, reporter } => {
                    let Some(movement) = step.records.get(*record).and_then(Record::movement) else {
                        debug_assert!(false, "a change names a movement of the current command");
                        continue;
                    };
                    is_counted |= settles_doubt(movement, &arrivals);
                    if !arrivals.list.is_empty() {
                        restated = self.restatement(movement).or(restated);
                    }
                    self.follow_movement(row, &mut arrivals, movement, *reporter);
                }
                ArrivalChange::Gain { record } => {
                    let movement = step.records.get(*record).and_then(Record::movement);
                    debug_assert!(
                        movement.is_some_and(|it| it.kind == MovementKind::Adjusted && it.qty > 0),
                        "a gain is an adjustment that adds units"
                    );
                    // Skip the movements of a run, because an import adjusts too many rows to remember.
                    if let Some(movement) = movement
                        && movement.tagged().is_none_or(|tags| tags.run.is_none())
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
        // A row without arrivals needs no review, unless a count may close an older notice of it.
        if before.is_empty() && arrivals.is_empty() && !(is_counted && self.letters.len() > 0) {
            return;
        }

        let key = self.row_key(row);
        let counted = self.latest_count(row).map(|count| count.utc(self.clock.utc()).0);
        let noticed_cause = self.open_notice(step, receipt_notice_id(&key)).map(|it| it.code.as_str());
        let has_notice = noticed_cause.is_some();
        if noticed_cause != Some(RECEIPT_REMOVED_BY_IMPORT) {
            arrivals.removed_qty = 0;
        } else if let Some(entry) = restated {
            // This notice is settled only when later imports restore all the removed units, or the import is undone.
            arrivals.restate(entry.qty);
            is_counted = before.removed_qty > 0 && arrivals.removed_qty == 0;
        }
        // A notice stays open until a count, even if its arrivals are forgotten or an import has overwritten the balance.
        let is_restated = before.noticed_at_ms.is_some() && before.noticed_at_ms <= counted;
        arrivals.needs_count =
            has_notice && !is_counted && (before.needs_count || before.list.is_empty() || is_restated);
        let duplicate = arrivals.duplicates(counted).next();
        let noticed_at_ms = duplicate.map(|(_, later)| later.occurred_at_ms);
        if let Some(pair @ (other, _)) = duplicate {
            // A deleted notice is raised again only for a later duplicate. An open one is also replaced if its cause has changed.
            if noticed_at_ms > before.noticed_at_ms || noticed_cause.is_some_and(|it| it != cause_of(other)) {
                self.notify_of_receipt(step, &key, pair);
            }
        } else if !arrivals.needs_count && (has_notice || before.noticed_at_ms.is_some()) {
            step.notices.push(Notice::Close(receipt_notice_id(&key)));
        }
        // Suspect an import only if there was no notice, not even a deleted one. Otherwise it may have corrected a double receipt.
        if !has_notice
            && before.noticed_at_ms.or(noticed_at_ms).is_none()
            && let Some(entry) = &restated
            && let Some(receipt) = arrivals.removed_by(entry)
        {
            self.notify_of_receipt(step, &key, (OtherBooking::Import(entry), receipt));
            arrivals.needs_count = true;
            arrivals.restate(entry.qty);
        }
        arrivals.noticed_at_ms = noticed_at_ms;
        arrivals.forget_oldest(counted);
        if arrivals == before {
            return;
        }
        if arrivals.is_empty() {
            self.recent_mut().arrivals().remove(row);
        } else {
            self.recent_mut().arrivals().set(row, arrivals);
        }
    }
}
