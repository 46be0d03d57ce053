//! Sells stock that a cart has reserved.

use super::basket::Part;
use crate::commands::prelude::*;

pub struct Confirm<'a> {
    pub hold: HoldId,
    pub part: Part<'a>,
    /// Whether an expired hold reserves its stock again, and sells it in the same step.
    pub reacquire: bool,
    /// Whether to refuse lines whose goods are gone.
    pub refuses_short: bool,
    pub taking: Taking,
}

impl<'a> Handler<'a> for Confirm<'a> {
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

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        state.retry_of_ending(cx.hold(self.hold)?, &self.part, |kind, end| {
            kind != HoldKind::Block && end == EndedBy::Confirm
        })
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { reacquire, taking, .. } = *self;
        let ix = cx.hold(self.hold)?;
        let lines = self.part.merged()?;
        state.check_is_cart(ix)?;
        if self.refuses_short && state.may_be_short(ix) {
            // Lines that exceed the hold are refused below.
            let parts = state.parts(ix, lines, |line| line.reserved).unwrap_or_default();
            let wanted = parts.iter().map(|part| (part.row, part.qty));
            state.refuse_shortages(&state.shortages(ix, wanted, &BTreeMap::new()))?;
        }
        let hold = state.holds.get(ix);
        match hold.ended_by {
            // A cart whose lines have all been removed stays open, but has nothing to sell.
            None if hold.is_emptied() => Err(Refusal::NoLines),
            None | Some(EndedBy::Confirm) => {
                if !taking.force && !taking.timing.is_fact() {
                    state.check_arrived(ix, lines)?;
                }
                state.sell_parts(step, cx.by, ix, lines, taking)
            }
            // A fact sells an expired hold even without `reacquire`, because its goods have already left.
            Some(EndedBy::Expiry) if reacquire || taking.timing.is_fact() => {
                let have_left = taking.timing.is_fact() && !cx.by.within_launches;
                let launches = state.plan_reacquisition(step, ix, lines, have_left)?;
                let success = state.reacquire(step, cx.by, ix, lines, taking.timing)?;
                state.update_launch_allowance(ix, launches);
                Ok(success)
            }
            Some(EndedBy::Expiry) => Err(Refusal::HoldExpired { hold: hold.id }),
            Some(EndedBy::Release | EndedBy::Replacement) => Err(Refusal::HoldReleased { hold: hold.id }),
        }
    }
}
