//! Receipts that name a transfer by its reference, at model version 8. One that finds none waits for the event window.
//! Version 9 pairs such receipts with other reports, which the simulated shop checks.

use holdfast_model::{
    Cause, ClusterTime, EventId, FactCause, Movement, MovementKind, Reason, ReasonCode, ReceiptKind, Record,
    RowKey, Seq, TransferId, UtcMillis,
};

use super::details::set_extension;
use super::{Attribution, Naive, key};

#[derive(Clone)]
pub(super) struct Receipt {
    pub row: RowKey,
    pub qty: u64,
    pub event: Option<EventId>,
    pub occurred_at: Option<UtcMillis>,
    pub attribution: Attribution,
}

/// A receipt that is booked without a transfer, by the movement `seq`.
#[derive(Clone)]
pub struct Waiting {
    receipt: Receipt,
    seq: Seq,
    pub since: ClusterTime,
}

impl Naive {
    /// The only open transfer to the receipt's row with its reference, and the units in transit.
    fn named_by(&self, receipt: &Receipt) -> Option<(TransferId, u64)> {
        let views = self.transfers.iter().map(|it| &it.view);
        let named = views.filter(|it| {
            it.in_transit() > 0
                && key(&it.to, &it.item) == receipt.row
                && it.detail.tagged.reference == receipt.attribution.reference
        });
        if let [only] = Vec::from_iter(named)[..] { Some((only.transfer, only.in_transit())) } else { None }
    }

    pub(super) fn receive_by_reference(&mut self, receipt: &Receipt) {
        let Receipt { row, qty, event, occurred_at, attribution } = receipt;
        let fact = |naive: &Self, kind| {
            FactCause::new(event.clone(), *occurred_at, kind, occurred_at.and(naive.newest_stated(row)))
        };
        let (mut rest, mut booked) = (*qty, Vec::new());
        if let Some((transfer, in_transit)) = self.named_by(receipt) {
            let (covered, fact) = (rest.min(in_transit), fact(self, None));
            self.arrive(transfer, covered.try_into().ok(), true, attribution.clone())
                .expect("the units are in transit");
            if event.is_some() || occurred_at.is_some() {
                set_extension(self.last_movement(), Some(fact), None);
            }
            booked.push((self.last_seq(), covered));
            rest -= covered;
        }
        if rest > 0 {
            let cause = Cause::Fact(fact(self, Some(ReceiptKind::Delivery)));
            self.book(row, MovementKind::Received, rest.into(), cause, attribution);
            booked.push((self.last_seq(), rest));
        }
        // An excess waits only for its own transfer, which no command of this model reopens.
        if rest == *qty {
            let receipt = Receipt { occurred_at: occurred_at.or(Some(self.utc_now())), ..receipt.clone() };
            self.waiting.push(Waiting { receipt, seq: self.last_seq(), since: self.now });
        }
        for (seq, units) in booked {
            self.cancel_if_counted(row, (seq, units.into()), *occurred_at, attribution);
        }
    }

    /// Settles the receipts that have the reference of a transfer which has changed after record `before`, the earliest first.
    pub(super) fn settle_receipts(&mut self, before: Seq) {
        let written = self.ledger.iter().filter_map(Record::movement).filter(|it| it.seq > before);
        let transfer = |it: &Movement| {
            if let Cause::Transfer { transfer } = it.cause { self.transfer_view(transfer) } else { None }
        };
        let Some(changed) = written.rev().find_map(transfer) else { return };
        let mut waiting = self.waiting.clone();
        waiting.sort_by_key(|it| (it.receipt.occurred_at, it.receipt.event.clone(), it.seq));
        for Waiting { receipt, seq, .. } in waiting {
            let is_on_row = self
                .row(&key(&changed.to, &changed.item))
                .is_some_and(|row| row.movements.iter().any(|it| it.0 == seq));
            if is_on_row
                && receipt.attribution.reference == changed.detail.tagged.reference
                && self.named_by(&receipt).is_some()
            {
                let before = self.last_seq();
                self.waiting.retain(|other| other.seq != seq);
                self.reverse_receipt(&receipt, seq);
                self.receive_by_reference(&receipt);
                self.link_movements(before);
            }
        }
    }

    fn reverse_receipt(&mut self, receipt: &Receipt, seq: Seq) {
        let (row, units, time) = (&receipt.row, -i128::from(receipt.qty), receipt.occurred_at);
        let (reason, code) = (Reason::new("matched with its document").ok(), Some(ReasonCode::Matched));
        let cause = Cause::Fact(FactCause::new(None, time, None, self.newest_stated(row)));
        self.book(
            row,
            MovementKind::Reversed,
            units,
            cause,
            &Attribution { reason, code, ..receipt.attribution.clone() },
        );
        self.last_movement().tagged_mut().corrects = Some(seq);
        set_extension(self.last_movement(), None, time.map(|time| (seq, MovementKind::Received, time)));
        self.cancel_if_counted(row, (self.last_seq(), units), time, &receipt.attribution);
    }
}
