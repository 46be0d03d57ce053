//! Reserves stock in a new hold.

use super::basket::{Basket, HoldRequest};
use crate::commands::prelude::*;

pub struct Reserve<'a> {
    pub request: HoldRequest<'a>,
    pub basket: Basket<'a>,
}

impl<'a> Handler<'a> for Reserve<'a> {
    fn properties(&self) -> Properties<'a> {
        let hold = self.request.hold;
        Properties {
            lines: self.basket.fixed.lines,
            effect: Effect::Creates,
            idempotent: !hold.uuid().is_nil(),
            sequel: Sequel::None,
            ..Properties::new(Role::Sell, Target::NewHold(hold))
        }
    }

    fn new_basket(&self) -> Option<(&HoldRequest<'a>, &Basket<'a>)> {
        Some((&self.request, &self.basket))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { sets_lines: true, ..scale.once() }
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        state.retry_of_new_hold(cx.subject, self)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { request, basket } = self;
        let (claims, launches) = state.claim_basket(step, request, basket)?;
        let claims = &claims[..];
        #[cfg(feature = "planted-bugs")]
        let claims = &claims[..claims.len()
            - usize::from(crate::planted::is(crate::planted::Bug::LostLine) && claims.len() > 1)];
        let has_kits = state.keep_cart_kits(request.hold, basket.items());
        let content = state.content(self);
        let deadline = state.new_deadline(request, state.config.retention.hold_ms);
        let ix = state.make_hold(step, cx.by, request, (content, deadline), claims);
        if has_kits {
            state.keep_cart_loose_sets(ix, basket.items());
        }
        if launches.is_some() {
            state.update_launch_allowance(ix, launches);
        }
        Ok(Success::applied(ix))
    }
}

impl Content for Reserve<'_> {
    fn sent_hash(&self) -> SentHash {
        self.basket.sent_hash
    }

    #[inline]
    fn hash(&self, order: LineOrder) -> u64 {
        let Self { request: request @ HoldRequest { ttl_ms, allow_partial, owner, .. }, basket } = self;
        let sourced = || content_hash(&(order.of(basket.sourced), ttl_ms, allow_partial, owner));
        basket.terms.mix(basket.fixed_hash(request, order).unwrap_or_else(sourced))
    }
}
