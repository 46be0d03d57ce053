//! Moves an unpaid order's deadline to `ttl_ms` from now, unless it is later already.

use crate::commands::prelude::*;

pub struct ExtendOrder {
    pub order: OrderId,
    pub ttl_ms: u64,
}

impl<'a> Handler<'a> for ExtendOrder {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Sell, Target::Order(self.order))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.order(self.order)?;
        state.check_ttl(self.ttl_ms)?;
        state.check_placed(ix)?;
        state.postpone(step, cx.by, state.hold_of(ix), self.ttl_ms);
        Ok(Success::applied(ix))
    }
}
