//! The notices about goods that may have been booked twice, from model version 9 on. They are dead letters, so they use up the queue's
//! limits. `docs/reference/order-rules.md` states the rules, from "One delivery under two references" on.
//!
//! No other notice can follow from this model's commands, which have no chargebacks, imports, stocktakes or stated reporters. A
//! transfer's receipt is therefore always the system's, and any other the till's. The rules' limits of several days are left out,
//! because no run lasts that long.

use holdfast_model::{
    Cause, ClusterTime, DeadLetterId, DeadLetterView, Direction, LetterBody, LetterStatus, Movement,
    MovementKind, Reason, ReasonCode, ReceiptKind, Record, Reference, RowKey, Seq, UtcMillis, notice_id,
};
use serde_json::json;

use super::{Naive, row_of};

/// The number of a row's latest receipts that are checked, and of its adjustments that are told apart.
const CHECKED: usize = 16;

const POSSIBLE_DOUBLE_RECEIPT: &str = "possible_double_receipt";

/// Units that a receipt, a count or an adjustment has added.
#[derive(Clone, Copy, PartialEq)]
struct Booking {
    seq: Seq,
    at: UtcMillis,
    qty: i128,
}

#[derive(Clone, PartialEq)]
struct Receipt {
    booking: Booking,
    is_on_transfer: bool,
    reference: Option<Reference>,
}

/// The difference that a count or an adjustment has booked.
#[derive(Clone, Copy, PartialEq)]
struct Surplus {
    booking: Booking,
    was_transfer_due: bool,
}

/// A receipt and another booking that may be of the same goods, in the order in which they occurred.
struct Doubt {
    cause: &'static str,
    receipt_at: UtcMillis,
    bookings: [Booking; 2],
}

/// What the check knows about a row. It outlasts the row's removal, and is forgotten after an event window without a change.
#[derive(Clone, Default, PartialEq)]
pub struct Evidence {
    /// In the order of occurrence, like `adjustments`.
    receipts: Vec<Receipt>,
    adjustments: Vec<Surplus>,
    counts: Option<Surplus>,
    /// When the latest receipt in doubt occurred. Only a later one raises the notice again.
    doubted_at: Option<UtcMillis>,
    /// Whether the notice stands for something that is no longer known, so that only a count closes it.
    needs_count: bool,
    pub changed_at: ClusterTime,
}

impl Receipt {
    fn may_repeat(&self, other: &Self) -> bool {
        match (self.is_on_transfer, other.is_on_transfer) {
            (true, true) => false,
            (true, false) | (false, true) => true,
            (false, false) => {
                self.reference.is_some()
                    && self.reference == other.reference
                    && self.booking.qty == other.booking.qty
                    && self.booking.at != other.booking.at
            }
        }
    }
}

impl Surplus {
    fn may_include(&self, receipt: &Receipt) -> bool {
        let times = if self.was_transfer_due && receipt.is_on_transfer { 4 } else { 2 };
        self.booking.at < receipt.booking.at && receipt.booking.qty <= times * self.booking.qty
    }

    /// The first of some adjustments, with the units of all.
    fn total(adjustments: &[Self]) -> Option<Self> {
        let mut total = *adjustments.first()?;
        total.booking.qty = adjustments.iter().map(|it| it.booking.qty).sum();
        Some(total)
    }
}

impl Evidence {
    fn received_between(&self, after: UtcMillis, until: UtcMillis) -> i128 {
        let bookings = self.receipts.iter().map(|it| it.booking);
        bookings.filter(|it| after < it.at && it.at <= until).map(|it| it.qty).sum()
    }

    fn add_adjustment(&mut self, adjustment: Surplus) {
        self.adjustments.push(adjustment);
        self.adjustments.sort_by_key(|it| it.booking.at);
        if self.adjustments.len() > CHECKED {
            let oldest = self.adjustments.remove(0);
            self.adjustments[0].booking.qty += oldest.booking.qty;
        }
    }

    /// Counts without a receipt between them add up. So does a recount that takes back only a part of a surplus.
    fn add_count(&mut self, count: Surplus, is_opening: bool) {
        let Booking { at, qty, .. } = count.booking;
        let alone = (qty != 0 && (count.was_transfer_due || !is_opening)).then_some(count);
        self.counts = self.counts.map_or(alone, |Surplus { booking: earlier, .. }| {
            let sum = earlier.qty + qty;
            let booking = match self.received_between(earlier.at, at) {
                0 if qty > 0 => Booking { qty: sum, ..count.booking },
                0 => Booking { qty: sum, ..earlier },
                _ if qty < 0 && sum > 0 => Booking { qty: sum, at, ..earlier },
                _ => return alone,
            };
            Some(Surplus { booking, ..count })
        });
    }

    /// The adjustments from the first one on whose units, with those of the later ones, had not been received by the latest count.
    fn open_adjustments(&self, counted_at: Option<UtcMillis>) -> &[Surplus] {
        let mut open = &self.adjustments[..];
        while let (Some(counted_at), [first, later @ ..]) = (counted_at, open) {
            let counted = open.iter().map(|it| it.booking).filter(|it| it.at <= counted_at);
            let added: i128 = counted.map(|it| it.qty).sum();
            if first.booking.at > counted_at || self.received_between(first.booking.at, counted_at) < added {
                break;
            }
            open = later;
        }
        open
    }

    /// Every doubt about a receipt that occurred after the latest count. The notice tells of the first.
    fn doubts(&self, counted_at: Option<UtcMillis>) -> Vec<Doubt> {
        let mut doubts = Vec::new();
        for (position, receipt) in self.receipts.iter().enumerate().rev() {
            let own = receipt.booking;
            if Some(own.at) <= counted_at {
                break;
            }
            let mut add = |cause, bookings| doubts.push(Doubt { cause, receipt_at: own.at, bookings });
            for earlier in self.receipts[..position].iter().rev().filter(|it| it.may_repeat(receipt)) {
                add(POSSIBLE_DOUBLE_RECEIPT, [earlier.booking, own]);
            }
            if let Some(counts) = self.counts.filter(|it| it.may_include(receipt)) {
                add("counted_before_receipt", [counts.booking, own]);
            }
            let mut before = self.open_adjustments(counted_at).to_vec();
            before.retain(|it| it.booking.at < own.at);
            let mut totals = (0..before.len()).filter_map(|first| Surplus::total(&before[first..]));
            if let Some(total) = totals.find(|it| it.may_include(receipt)) {
                add("adjusted_before_receipt", [total.booking, own]);
            }
            let mut after = self.adjustments.clone();
            after.retain(|it| it.booking.at > own.at);
            if let Some(total) = Surplus::total(&after).filter(|it| own.qty <= 2 * it.booking.qty) {
                add("adjusted_after_receipt", [own, total.booking]);
            }
        }
        doubts
    }

    fn forget_oldest_receipt(&mut self, counted_at: Option<UtcMillis>) {
        if self.receipts.len() > CHECKED {
            let doubts = self.doubts(counted_at).len();
            self.adjustments = self.open_adjustments(counted_at).to_vec();
            self.receipts.remove(0);
            self.needs_count |= self.doubts(counted_at).len() < doubts;
        }
    }
}

impl Naive {
    /// Raises or closes the notices of the rows on which a command has received, counted or added goods after record `before`.
    pub(super) fn review_notices(&mut self, before: Seq) {
        if self.model_version < 9 {
            return;
        }
        let written = self.ledger.iter().filter_map(Record::movement).filter(|it| it.seq > before);
        let written: Vec<Movement> = written.cloned().collect();
        let adds_goods = |movement: &&Movement| match movement.kind {
            MovementKind::Received | MovementKind::TransferIn | MovementKind::Counted => true,
            MovementKind::Adjusted => movement.qty > 0,
            _ => false,
        };
        let reviewed: Vec<&Movement> = written.iter().filter(adds_goods).collect();
        let mut rows: Vec<RowKey> = reviewed.iter().copied().map(row_of).collect();
        rows.extend(written.iter().filter_map(|movement| self.row_with_reopened_receipts(movement)));
        // The real model takes rows in the order in which they first existed.
        rows.sort_by_key(|row| {
            self.ledger.iter().filter_map(Record::movement).position(|it| row_of(it) == *row)
        });
        rows.dedup();
        for row in rows {
            let own = Vec::from_iter(reviewed.iter().copied().filter(|it| row_of(it) == row));
            self.review_row(&row, &own);
        }
    }

    fn review_row(&mut self, row: &RowKey, movements: &[&Movement]) {
        let known = self.evidence.get(row).cloned().unwrap_or_default();
        let mut evidence = known.clone();
        for movement in movements {
            self.add_evidence(&mut evidence, movement);
        }
        let counted_at = self.counted_at(row);
        let is_counted = movements
            .iter()
            .any(|it| it.tagged().and_then(|it| it.count).is_some_and(|it| !it.is_superseded));
        if !self.config.retention.receipt_notices {
            self.evidence.remove(row);
            self.letters.retain(|it| !is_counted || it.letter != notice_of(row));
            return;
        }
        let open_cause = self.letter_view(notice_of(row)).map(|notice| notice.reason);
        let has_lost_doubt = known.needs_count
            || known.receipts.is_empty()
            || known.doubted_at.is_some_and(|at| Some(at) <= counted_at);
        evidence.needs_count = open_cause.is_some() && has_lost_doubt && !is_counted;

        let doubt = evidence.doubts(counted_at).into_iter().next();
        evidence.doubted_at = doubt.as_ref().map(|it| it.receipt_at);
        if let Some(doubt) = doubt {
            let has_other_cause = open_cause.is_some_and(|cause| cause.as_str() != doubt.cause);
            if evidence.doubted_at > known.doubted_at || has_other_cause {
                self.raise_notice(row, &doubt);
            }
        } else if !evidence.needs_count {
            self.letters.retain(|it| it.letter != notice_of(row));
        }

        evidence.forget_oldest_receipt(counted_at);
        if evidence != known {
            self.evidence.insert(row.clone(), Evidence { changed_at: self.now, ..evidence });
        }
    }

    fn add_evidence(&self, evidence: &mut Evidence, movement: &Movement) {
        let (row, tagged) = (row_of(movement), movement.tagged().cloned().unwrap_or_default());
        let stated = movement.fact().and_then(|it| it.occurred_at);
        let at = tagged.count.map(|count| self.comparable(count.time)).or(stated).unwrap_or(movement.at_utc);
        let booking = Booking { seq: movement.seq, at, qty: movement.qty.into() };
        let was_transfer_due = self.incoming(&row) > 0
            || evidence.receipts.iter().any(|it| it.is_on_transfer && it.booking.at > at);
        let surplus = Surplus { booking, was_transfer_due };
        let is_on_transfer = matches!(movement.cause, Cause::Transfer { transfer }
            if self.transfer_view(transfer).is_some_and(|it| it.to == row.store));
        if movement.kind == MovementKind::Adjusted {
            evidence.add_adjustment(surplus);
        } else if tagged.reason_code == Some(ReasonCode::AlreadyCounted) {
            // A late report from before the count explains a part of its difference.
            if let Some(counts) = &mut evidence.counts {
                counts.booking.qty += booking.qty;
            }
        } else if tagged.count.is_some_and(|count| !count.is_superseded) {
            evidence.add_count(surplus, movement.version <= 2 && movement.qty == movement.on_hand());
        } else if is_on_transfer
            || movement.fact().and_then(|it| it.receipt_kind) == Some(ReceiptKind::Delivery)
        {
            evidence.receipts.push(Receipt {
                booking,
                is_on_transfer,
                reference: movement.reference.clone(),
            });
            evidence.receipts.sort_by_key(|it| it.booking.at);
        }
    }

    /// Stores or replaces a row's notice. At version 9 a new one needs a queue that is less than half full, and each must fit like any dead letter.
    fn raise_notice(&mut self, row: &RowKey, doubt: &Doubt) {
        let letter = notice_of(row);
        if self.model_version == 9
            && self.letter_view(letter).is_none()
            && self.letters.len() as u64 >= self.config.max_dead_letters / 2
        {
            return;
        }
        let [earlier, later] = doubt.bookings;
        let body = json!({
            "earlierQty": earlier.qty,
            "earlierSeq": earlier.seq.0,
            "itemId": row.item.as_str(),
            "notice": doubt.cause,
            "qty": later.qty,
            "seq": later.seq.0,
        });
        self.letters.retain(|it| it.letter != letter);
        // The command succeeds even if its notice does not fit.
        _ = self.keep_letter(DeadLetterView {
            letter,
            store: row.store.clone(),
            direction: Direction::FromStore,
            status: LetterStatus::Dead,
            reason: Reason::new(doubt.cause).expect("a reason"),
            body: LetterBody::new(body.to_string().into_bytes()),
            at: self.now,
            at_utc: self.utc_now(),
        });
    }
}

/// A row has one notice, whatever its cause.
fn notice_of(row: &RowKey) -> DeadLetterId {
    notice_id(POSSIBLE_DOUBLE_RECEIPT, &format!("{}\0{}", row.store.as_str(), row.item.as_str()))
}
