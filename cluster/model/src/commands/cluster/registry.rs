//! Creates, updates and removes webhook subscriptions and dead letters. These commands move no stock, so they write nothing to the
//! ledger.

use crate::commands::op::requests::SubscriptionRequest;
use crate::commands::{Decision, Success};
use crate::tables::registry::{LIVE_SECRETS, RegistryRecord, Subscription};
use crate::{Inventory, Outcome, Refusal, SubscriptionId};

impl Inventory {
    pub(crate) fn unsubscribe(&mut self, ix: u32) -> Decision {
        let removed = self.subscriptions.remove(ix);
        self.sums.registry = self.sums.registry.wrapping_sub(removed.digest());
        Ok(Success::applied(Outcome::Unsubscribed(removed.id)))
    }

    /// Creates a subscription, or rotates the secret of the one in slot `found`.
    pub(crate) fn subscribe(
        &mut self,
        id: SubscriptionId,
        found: Option<u32>,
        request: SubscriptionRequest<'_>,
    ) -> Decision {
        let SubscriptionRequest { store, url, secret, description, signals, order_events } = request;
        if let Some(ix) = found {
            self.change_subscription(ix, |known| {
                known.secrets.insert(0, secret.clone());
                known.secrets.truncate(LIVE_SECRETS);
            });
            return Ok(Success::applied(Outcome::Subscribed(id)));
        }
        let limit = self.config.max_subscriptions;
        if self.subscriptions.len() >= limit {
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
            number: self.next_number(),
        };
        self.sums.registry = self.sums.registry.wrapping_add(subscription.digest());
        self.subscriptions.insert(subscription);
        Ok(Success::applied(Outcome::Subscribed(id)))
    }

    fn change_subscription(&mut self, ix: u32, change: impl FnOnce(&mut Subscription)) {
        let before = self.subscriptions.get(ix).digest();
        change(self.subscriptions.get_mut(ix));
        let after = self.subscriptions.get(ix).digest();
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(after);
    }

    /// Stores the UTC time of each dead letter from before model version 7, so that it stops shifting.
    pub(super) fn pin_letter_times(&mut self) {
        let (_, offset_ms) = self.clock.utc();
        let slots: Vec<u32> =
            self.letters.after(None, 0).filter_map(|letter| self.letters.find(letter.id.uuid())).collect();
        for ix in slots {
            self.change_letter(ix, |letter| letter.at_utc = Some(letter.at.to_utc(offset_ms)));
        }
    }
}
