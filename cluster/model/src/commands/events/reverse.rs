//! Reverses a movement.

use crate::commands::booking::originals::irreversible;
use crate::commands::op::content::content_hash;
use crate::commands::reversals::reversal::OnReturned;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::types::ledger::reversal::Document;
use crate::wire::key::reversal_id;
use crate::{Inventory, Irreversible, Refusal, ReversalLookup, Reverse};

impl Inventory {
    pub(crate) fn reverse(&mut self, step: &mut Step, by: Attribution<'_>, request: &Reverse) -> Decision {
        let originals = match &request.lookup {
            Some(ReversalLookup::Found(originals) | ReversalLookup::Tagged(originals)) => originals,
            Some(ReversalLookup::NotYet) => return Err(Refusal::SeqAhead { last: self.clock.last_seq }),
            Some(ReversalLookup::OutOfReach) => return Err(irreversible(Irreversible::TooOld)),
            Some(ReversalLookup::Absent(_)) | None => return Err(Refusal::StaleLookup),
        };
        if let Some(decision) = self.reverse_filed(step, by, request, originals) {
            return decision;
        }
        let last = originals.last().ok_or(irreversible(Irreversible::Kind))?;
        let content = content_hash(&request.reason);
        // The event has been booked again since the look-up.
        if self.recent.rebooked(request.seq).is_some_and(|now| now.last().is_some_and(|it| it.seq > last.seq))
        {
            return Err(Refusal::StaleLookup);
        }
        if self
            .recent
            .event_with(request.seq)
            .is_some_and(|(_, it)| it.booked.is_empty() && !it.handed_over.is_empty())
        {
            return Err(irreversible(Irreversible::SoldAtPayment));
        }
        if let Some(withdrawal) = &last.withdrawal
            && self.known_event(step, reversal_id(last.seq)).is_none()
        {
            let row = self.withdraw_count(step, by, last, withdrawal, content)?;
            self.drop_reversed(step, originals);
            return Ok(Success::applied(OutcomeRef::Row(row)));
        }
        let planned = self.plan_reversals(step, originals, OnReturned::Refuse)?;
        let row = planned.last().ok_or(Refusal::AlreadyReversed)?.row;
        self.book_reversals(step, by, &planned, None, content);
        let last = self.rules().filed_reports.then_some(self.clock.last_seq);
        self.drop_reversed(step, originals);
        if let Some(Document::Order(order)) = originals.iter().find_map(|it| it.document)
            && !self.rules().filed_reports
        {
            self.review_pairs(step, order);
        }
        Ok(Success { last, ..Success::applied(OutcomeRef::Row(row.slot())) })
    }
}
