//! Voids under model version 7.

use crate::commands::booking::originals::irreversible;
use crate::commands::events::voids::VOIDED;
use crate::commands::prelude::*;
use crate::commands::reversals::reversal::OnReturned;
use crate::wire::key::event_id;
use crate::{Conflict, EventId, Irreversible, StoreEvent};

impl Inventory {
    /// Reverses the event `voided` permanently: this void cannot be voided. Returns a conflict if the event's units have been returned.
    pub(crate) fn void_permanently(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        void: &StoreEvent,
        voided: &EventId,
    ) -> Result<Option<Conflict>, Refusal> {
        let id = event_id(&void.store, voided);
        if *voided == void.event.id {
            return Err(irreversible(Irreversible::Kind));
        }
        let default = Reason::new(VOIDED).ok();
        let by = Attribution { reason: by.reason.or(default.as_ref()), code: Some(ReasonCode::Voided), ..by };
        let originals = self.voided_originals(step, void, id)?.unwrap_or_default();
        let planned = self.plan_reversals(step, &originals, OnReturned::LeaveOrder)?;
        // Plan again only to learn whether a return stands in the way. The void is booked regardless.
        let is_returned = self.plan_reversals(step, &originals, OnReturned::Refuse).is_err();
        self.book_reversals(step, by, &planned, Some(&void.event.id), 0);
        Ok(is_returned.then_some(Conflict::VoidedAfterReturn))
    }
}
