//! The command that reverses the movements behind a ledger record, because they never happened. The state does not contain the ledger, so
//! the leader looks those movements (the *originals*) up and attaches them to the request.

use crate::admission::work::SCANNED;
use crate::commands::booking::originals::irreversible;
use crate::commands::prelude::*;
use crate::commands::reversals::reversal::OnReturned;
use crate::types::ledger::reversal::Document;
use crate::wire::key::reversal_id;
use crate::{Irreversible, ReversalLookup, Reverse};

pub struct ReverseMovement<'a> {
    pub request: &'a Reverse,
}

impl<'a> Handler<'a> for ReverseMovement<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            needs_lookup: true,
            allows_floor_role: true,
            sequel: Sequel::SettleChanged,
            ..Properties::new(Role::Stock, Target::Movement(self.request.seq))
        }
    }

    /// The originals are attached after the node's check, so only `apply` sees them.
    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        let originals = ReversalLookup::originals(self.request.lookup.as_ref());
        originals.iter().try_for_each(|original| check.store(&original.row.store))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let originals = ReversalLookup::originals(self.request.lookup.as_ref());
        // Reversing a return with a block releases its units row by row, and each release scans the block, so that cost is quadratic.
        let has_block = |order: &Order| order.returns().iter().any(|known| known.block.is_some());
        let is_blocked = scale
            .record
            .and_then(|id| scale.admission.read_record(id, |_, order| order.is_some_and(has_block)));
        let returned =
            originals.iter().filter(|it| it.kind == MovementKind::Received && is_blocked == Some(true));
        let reversing = scale.reversing(originals.len() as u64) + (returned.count() as u64).pow(2) * SCANNED;
        Work { movements: 0, ..scale.once().plus(reversing) }
    }

    /// The request is a retry if all originals are reversed, and one of them with the same reason.
    fn retry(&self, state: &Inventory, step: &Step, _: &Context<'_>) -> Retry {
        let originals = ReversalLookup::originals(self.request.lookup.as_ref());
        let Some(last) = originals.last() else { return Ok(None) };
        if !originals.iter().all(|it| state.is_reversed(step, it)) {
            return Ok(None);
        }
        let mut markers = originals.iter().filter_map(|it| state.known_event(step, reversal_id(it.seq)));
        let marker = markers.rfind(|it| it.fingerprint == content_hash(&self.request.reason));
        let row = state.find_row(&last.row.store, &state.stocked_as(&last.row.store, &last.row.item));
        Ok(row.zip(marker).map(|(row, marker)| Success::unchanged(row, marker.outcome.records().1)))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let request = self.request;
        let by = cx.by.with_note(&request.reason, None);
        let originals = match &request.lookup {
            Some(ReversalLookup::Found(originals) | ReversalLookup::Tagged(originals)) => originals,
            Some(ReversalLookup::NotYet) => return Err(Refusal::SeqAhead { last: state.clock.last_seq }),
            Some(ReversalLookup::OutOfReach) => return Err(irreversible(Irreversible::TooOld)),
            Some(ReversalLookup::Absent(_)) | None => return Err(Refusal::StaleLookup),
        };
        // A record of a filed report is taken out of its document's file. The rest of this function handles all other records.
        if let Some(decision) = state.reverse_filed(step, by, request, originals) {
            return decision;
        }
        let last = originals.last().ok_or(irreversible(Irreversible::Kind))?;
        let content = content_hash(&request.reason);
        // The event has been booked again since the look-up.
        let rebooked = state.recent.rebooked(request.seq);
        if rebooked.is_some_and(|now| now.last().is_some_and(|it| it.seq > last.seq)) {
            return Err(Refusal::StaleLookup);
        }
        // The hand-over of an immediate order has booked nothing that could be reversed, because the payment sold the goods.
        let tracked = state.recent.event_with(request.seq);
        if tracked.is_some_and(|(_, it)| it.booked.is_empty() && !it.handed_over.is_empty()) {
            return Err(irreversible(Irreversible::SoldAtPayment));
        }
        // A count is withdrawn and not reversed: the leader has computed the correction that undoes it.
        if let Some(withdrawal) = &last.withdrawal
            && state.known_event(step, reversal_id(last.seq)).is_none()
        {
            let row = state.withdraw_count(step, by, last, withdrawal, content)?;
            state.drop_reversed(step, originals);
            return Ok(Success::applied(row));
        }
        let planned = state.plan_reversals(step, originals, OnReturned::Refuse)?;
        let row = planned.last().ok_or(Refusal::AlreadyReversed)?.row;
        state.book_reversals(step, by, &planned, None, content);
        let last = state.rules().filed_reports.then_some(state.clock.last_seq);
        state.drop_reversed(step, originals);
        if let Some(Document::Order(order)) = originals.iter().find_map(|it| it.document)
            && !state.rules().filed_reports
        {
            state.review_pairs(step, order);
        }
        Ok(Success { last, ..Success::applied(row.slot()) })
    }
}
