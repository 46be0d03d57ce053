//! Makes stock that a cart has reserved available again.

use super::basket::Part;
use crate::commands::prelude::*;

pub struct Release<'a> {
    pub hold: HoldId,
    pub part: Part<'a>,
    pub reason: Option<&'a Reason>,
}

impl<'a> Handler<'a> for Release<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: self.part.lines,
            idempotent: self.part.lines.is_none(),
            ..Properties::new(Role::Sell, Target::Hold(self.hold))
        }
    }

    fn check_limits(&self, _: &Inventory, cx: &Context<'_>) -> Result<(), Refusal> {
        self.part.check(cx.has_key)
    }

    /// A cart that has expired or been replaced counts as released, because its stock is free too.
    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        state.retry_of_ending(cx.hold(self.hold)?, &self.part, |kind, end| {
            kind != HoldKind::Block && end != EndedBy::Confirm
        })
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.hold(self.hold)?;
        let by = cx.by.with_note(self.reason, None);
        state.check_is_cart(ix)?;
        let hold = state.holds.get(ix);
        if hold.ended_by == Some(EndedBy::Confirm) {
            return Err(Refusal::HoldConfirmed { hold: hold.id });
        }
        state.release_parts(step, by, ix, self.part.merged()?, EndedBy::Release)
    }
}
