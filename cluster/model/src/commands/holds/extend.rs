//! Moves a hold's deadline to `ttl_ms` from now, unless it is later already.

use crate::commands::prelude::*;

pub struct ExtendHold {
    pub hold: HoldId,
    pub ttl_ms: u64,
}

impl<'a> Handler<'a> for ExtendHold {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Sell, Target::Hold(self.hold))
    }

    fn check_limits(&self, state: &Inventory, _: &Context<'_>) -> Result<(), Refusal> {
        state.check_ttl(self.ttl_ms)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.hold(self.hold)?;
        if state.rules().blocked_units_protected && state.holds.get(ix).kind == HoldKind::Block {
            return Err(Refusal::HoldIsBlock { hold: state.holds.get(ix).id });
        }
        state.check_not_request_hold(state.holds.get(ix).id)?;
        state.check_open(ix)?;
        state.postpone(step, cx.by, ix, self.ttl_ms);
        Ok(Success::applied(ix))
    }
}
