//! Disables a subscription whose receiver answered 410 Gone, as the Standard Webhooks specification asks, and enables it again.
//!
//! The replicated subscription has no status field, and this service's directory is disposable. The status is therefore stored in
//! the cluster as a dead letter, the *marker*, whose ID is derived from the subscription. A subscription is disabled for as long
//! as its marker exists, so deleting or replaying the marker enables it too.

use futures_util::future::try_join_all;
use holdfast_sdk::Error;

use crate::delivered::{Delivered, Standing};
use crate::registry::{Registry, Subscription, marker_letter};

/// The maximum number of markers looked up concurrently.
const MAX_CONCURRENT_LOOKUPS: usize = 16;

/// Disables a subscription. If the cluster cannot store the marker now, [`refresh`] retries.
pub async fn disable(registry: &Registry, delivered: &Delivered, subscription: &Subscription) {
    let Subscription { id, store, .. } = subscription;
    // Store first. If the status were visible earlier, a prompt request to enable could overtake the marker.
    let stored = store_marker(registry, subscription).await;
    delivered.note(store, *id, |standing| {
        standing.disable();
        standing.is_marker_pending = stored.is_err();
    });
    tracing::warn!(subscription = %id, %store, "the receiver answered 410 Gone; the subscription is disabled");
    if let Err(error) = stored {
        tracing::warn!(subscription = %id, error, "cannot store that a subscription is disabled; retrying");
    }
}

/// Enables a subscription, if it is disabled. Its worker starts at the next poll of the subscriptions.
///
/// # Errors
/// If the cluster cannot be reached.
pub async fn enable(
    registry: &Registry,
    delivered: &Delivered,
    subscription: &Subscription,
) -> Result<(), Error> {
    registry.remove_marker(subscription).await?;
    if delivered.standing(&subscription.store, subscription.id).disabled {
        delivered.note(&subscription.store, subscription.id, Standing::enable);
    }
    Ok(())
}

/// Returns a subscription's delivery status. Whether it is disabled is read from the cluster, so it is never stale.
///
/// # Errors
/// If the cluster cannot be reached.
pub async fn current_standing(
    registry: &Registry,
    delivered: &Delivered,
    subscription: &Subscription,
) -> Result<Standing, Error> {
    let has_marker = registry.has_marker(subscription).await?;
    let mut standing = delivered.standing(&subscription.store, subscription.id);
    standing.follow_marker(has_marker);
    Ok(standing)
}

/// Brings the statuses of `subscriptions` in `delivered` up to date with the cluster, and stores their pending markers.
pub(super) async fn refresh(
    registry: &Registry,
    delivered: &Delivered,
    subscriptions: &[&Subscription],
) -> Result<(), Error> {
    let mut markers = Vec::with_capacity(subscriptions.len());
    for chunk in subscriptions.chunks(MAX_CONCURRENT_LOOKUPS) {
        let mut lookups = Vec::with_capacity(chunk.len());
        for &subscription in chunk {
            lookups.push(refresh_marker(registry, delivered, subscription));
        }
        markers.extend(try_join_all(lookups).await?);
    }
    for (subscription, has_marker) in subscriptions.iter().zip(markers) {
        delivered.note(&subscription.store, subscription.id, |standing| standing.follow_marker(has_marker));
    }
    Ok(())
}

/// Returns whether the cluster has the subscription's marker, after trying to store it if it is pending.
async fn refresh_marker(
    registry: &Registry,
    delivered: &Delivered,
    subscription: &Subscription,
) -> Result<bool, Error> {
    if delivered.standing(&subscription.store, subscription.id).is_marker_pending {
        return Ok(store_marker(registry, subscription).await.is_ok());
    }
    registry.has_marker(subscription).await
}

async fn store_marker(registry: &Registry, subscription: &Subscription) -> Result<(), String> {
    let letters = [marker_letter(subscription)];
    let mut results = registry.keep(&letters).await.map_err(|error| error.to_string())?;
    results.pop().ok_or("the cluster returned no result")?.map_err(|problem| problem.detail)
}
