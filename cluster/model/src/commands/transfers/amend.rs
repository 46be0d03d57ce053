//! Changes the quantity or the cost of a supplier's delivery. A transfer between stores has already moved stock, so it must be reversed
//! instead.

use super::transit::conflict;
use crate::commands::prelude::*;
use crate::{Cost, TransferId};

pub struct AmendDelivery {
    pub transfer: TransferId,
    /// The new total, which includes the units that have arrived. `None` keeps it.
    pub qty: Option<u64>,
    /// The new expected time, if that changes too.
    pub expected_at: Option<Option<UtcMillis>>,
    /// The new cost, if that changes. Units that have arrived keep theirs.
    pub cost: Option<Cost>,
    pub conditions: Conditions,
}

impl<'a> Handler<'a> for AmendDelivery {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Stock, Target::Transfer(self.transfer))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.transfer(self.transfer)?;
        let known = state.transfers.get(ix);
        let is_reached = self.qty.is_none_or(|qty| qty == known.qty - known.excess())
            && self.cost.is_none_or(|cost| known.tagged.cost.as_deref() == Some(&cost))
            && self.expected_at.is_none_or(|time| time == known.expected_at());
        retry_if(is_reached, ix, known.last_seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { qty, expected_at, cost, conditions, .. } = *self;
        let ix = cx.transfer(self.transfer)?;
        cost.map_or(Ok(()), |cost| state.check_delivery_cost(ix, &cost))?;
        let transfer = state.transfers.get(ix);
        // The stored quantity includes the *excess*: units that arrived beyond those announced. The caller's total does not.
        let total = qty.map_or(transfer.qty, |qty| qty + transfer.excess());
        // A receipt may have completed the delivery before this amendment arrived. The delivery is then reopened.
        let is_overtaken =
            qty.is_some() && transfer.received == transfer.qty && state.live_row(transfer.to).is_some();
        let is_amendable =
            transfer.is_delivery() && (transfer.status == TransferStatus::Shipped || is_overtaken);
        // The total cannot fall below the units that are no longer in transit.
        if !is_amendable || total < transfer.qty - transfer.in_transit() {
            return Err(conflict(transfer));
        }
        conditions.check_open_qty(transfer.in_transit())?;
        state.check_overflow(transfer.to, 0, total)?;
        let change = signed(total) - signed(transfer.qty);
        let expected_at = expected_at.unwrap_or(transfer.expected_at());
        state.book_transfer(step, cx.by, transfer.id, transfer.to, MovementKind::Expected, change);
        Ok(state.advance_transfer(step, ix, TransferStatus::Received, |transfer| {
            (transfer.qty, transfer.status, transfer.ended_at) = (total, TransferStatus::Shipped, None);
            transfer.detail.get_or_insert_default().expected_at = expected_at;
            if let Some(cost) = cost {
                transfer.tagged.cost = Some(Box::new(cost));
            }
        }))
    }
}
