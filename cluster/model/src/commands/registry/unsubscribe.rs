//! Deletes a webhook subscription.

use crate::SubscriptionId;
use crate::commands::prelude::*;
use crate::tables::registry::RegistryRecord;

pub struct Unsubscribe {
    pub subscription: SubscriptionId,
}

impl<'a> Handler<'a> for Unsubscribe {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Admin, Target::Subscription(self.subscription))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let subscription = self.subscription;
        let found = state.subscriptions.find(subscription.uuid());
        let ix = found.ok_or(Refusal::UnknownSubscription { subscription })?;
        let removed = state.subscriptions.remove(ix);
        state.sums.registry = state.sums.registry.wrapping_sub(removed.digest());
        Ok(Success::applied(Outcome::Unsubscribed(removed.id)))
    }
}
