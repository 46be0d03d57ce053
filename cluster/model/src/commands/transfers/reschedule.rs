//! Changes when an open transfer or delivery is expected. Its movement tells the feed, and changes no balance.

use crate::TransferId;
use crate::commands::prelude::*;

pub struct Reschedule {
    pub transfer: TransferId,
    pub expected_at: Option<UtcMillis>,
}

impl<'a> Handler<'a> for Reschedule {
    fn properties(&self) -> Properties<'a> {
        Properties { follows_shipment: true, ..Properties::new(Role::Stock, Target::Transfer(self.transfer)) }
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        // Either end may learn of a delay.
        if check.has_source(self.transfer) { Ok(()) } else { check.destination(self.transfer) }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.transfer(self.transfer)?;
        let known = state.transfers.get(ix);
        retry_if(known.expected_at() == self.expected_at, ix, known.last_seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.transfer(self.transfer)?;
        let &Transfer { id, to, .. } = state.transfer_in_transit(ix)?;
        state.book_transfer(step, cx.by, id, to, MovementKind::Expected, 0);
        Ok(state.advance_transfer(step, ix, TransferStatus::Shipped, |transfer| {
            transfer.detail.get_or_insert_default().expected_at = self.expected_at;
        }))
    }
}
