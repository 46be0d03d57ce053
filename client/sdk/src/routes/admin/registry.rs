//! Webhook subscriptions and dead letters.

use holdfast_api::routes::RegistryRoute;
use holdfast_api::{
    DeadLetter, DeadLetterGroups, NewDeadLetter, NewFilteredSubscription, Retire, Subscription,
    SubscriptionResult, writes,
};
use holdfast_model::{DeadLetterId, StoreId, SubscriptionId};
use serde_json::Value;

use crate::routes::ids::{new_dead_letter_id, new_subscription_id};
use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// Webhook subscriptions and dead letters.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Creates a webhook subscription, or rotates the secret of an existing one, and returns its ID. It may be limited to movements with
    /// certain signals. Generates the ID if the body has none.
    pub async fn add_filtered_subscription(
        &self,
        body: NewFilteredSubscription,
    ) -> Result<SubscriptionId, Error> {
        Ok(self.create_subscription(body).await?.subscription_id)
    }

    /// Like [`Self::add_filtered_subscription`], and also returns the warning about a store that the cluster does not know.
    pub async fn create_subscription(
        &self,
        mut body: NewFilteredSubscription,
    ) -> Result<SubscriptionResult, Error> {
        body.subscription_id.get_or_insert_with(new_subscription_id);
        self.write(&writes::CREATE_SUBSCRIPTION, (), &body).await
    }

    /// Returns a subscription. `with_secrets` includes its signing secrets, for the service that signs the webhooks.
    pub async fn get_subscription(
        &self,
        subscription: SubscriptionId,
        with_secrets: bool,
    ) -> Result<Subscription, Error> {
        let secrets = if with_secrets { "?secrets=1" } else { "" };
        self.get(&format!("{}{secrets}", path(RegistryRoute::GetSubscription, &[&subscription]))).await
    }

    /// Removes a subscription and its secrets.
    pub async fn remove_subscription(&self, subscription: SubscriptionId) -> Result<Value, Error> {
        self.write_as(&writes::REMOVE_SUBSCRIPTION, subscription, &Retire {}).await
    }

    /// Stores a dead letter (an undeliverable webhook message or a store event that could not be applied) and returns its ID.
    /// Generates the ID if the body has none.
    pub async fn keep_dead_letter(&self, mut body: NewDeadLetter) -> Result<DeadLetterId, Error> {
        let id = *body.dead_letter_id.get_or_insert_with(new_dead_letter_id);
        self.write(&writes::KEEP_DEAD_LETTER, (), &body).await?;
        Ok(id)
    }

    /// Returns a dead letter.
    pub async fn get_dead_letter(&self, letter: DeadLetterId) -> Result<DeadLetter, Error> {
        self.get(&path(RegistryRoute::GetLetter, &[&letter])).await
    }

    /// The same as [`Self::get_dead_letter`].
    pub async fn dead_letter_details(&self, letter: DeadLetterId) -> Result<DeadLetter, Error> {
        self.get_dead_letter(letter).await
    }

    /// Returns the `limit` largest groups of dead letters with one cause and item, in one store or in all.
    pub async fn dead_letter_groups(
        &self,
        store: Option<&StoreId>,
        limit: usize,
    ) -> Result<DeadLetterGroups, Error> {
        let url =
            Url(path(RegistryRoute::GroupLetters, &[])).with("storeId", store).with("limit", Some(limit));
        self.get(&url.0).await
    }

    /// Marks a dead letter for replay by the sync service.
    pub async fn requeue_dead_letter(&self, letter: DeadLetterId) -> Result<Value, Error> {
        self.write_as(&writes::REQUEUE_DEAD_LETTER, letter, &Retire {}).await
    }

    /// Removes a dead letter.
    pub async fn remove_dead_letter(&self, letter: DeadLetterId) -> Result<Value, Error> {
        self.write_as(&writes::REMOVE_DEAD_LETTER, letter, &Retire {}).await
    }
}
