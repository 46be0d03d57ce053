//! Creates a webhook subscription, or rotates its secret.

use crate::commands::prelude::*;
use crate::tables::registry::{LIVE_SECRETS, RegistryRecord, Subscription};
use crate::{Description, Secret, Signals, SubscriptionId, WebhookUrl};

pub struct Subscribe<'a> {
    pub id: SubscriptionId,
    pub store: &'a StoreId,
    pub url: &'a WebhookUrl,
    pub secret: &'a Secret,
    pub description: &'a Option<Description>,
    pub signals: Signals,
    pub order_events: bool,
}

impl<'a> Handler<'a> for Subscribe<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            effect: Effect::Creates,
            idempotent: !self.id.uuid().is_nil(),
            ..Properties::new(Role::Admin, Target::Store(self.store))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    /// The same id and settings are a retry if the secret is known, and a rotation if it is new. Other settings are a conflict.
    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let Some(ix) = state.subscriptions.find(self.id.uuid()) else { return Ok(None) };
        let known = state.subscriptions.get(ix);
        if (&known.store, &known.url, &known.description, known.signals, known.order_events)
            != (self.store, self.url, self.description, self.signals, self.order_events)
        {
            return Err(Refusal::SubscriptionExists { subscription: self.id });
        }
        retry_if(known.secrets.contains(self.secret), Outcome::Subscribed(self.id), 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let Self { id, store, url, secret, description, signals, order_events } = *self;
        if let Some(ix) = state.subscriptions.find(id.uuid()) {
            // `retry` has checked that only the secret differs, so this is a rotation.
            let known = state.subscriptions.get_mut(ix);
            let before = known.digest();
            known.secrets.insert(0, secret.clone());
            known.secrets.truncate(LIVE_SECRETS);
            state.sums.registry = state.sums.registry.wrapping_sub(before).wrapping_add(known.digest());
            return Ok(Success::applied(Outcome::Subscribed(id)));
        }
        let limit = state.config.max_subscriptions;
        if state.subscriptions.len() >= limit {
            return Err(Refusal::SubscriptionsFull { limit });
        }
        let subscription = Subscription {
            id,
            store: store.clone(),
            url: url.clone(),
            secrets: vec![secret.clone()],
            description: description.clone(),
            signals,
            order_events,
            number: state.next_number(),
        };
        state.sums.registry = state.sums.registry.wrapping_add(subscription.digest());
        state.subscriptions.insert(subscription);
        Ok(Success::applied(Outcome::Subscribed(id)))
    }
}
