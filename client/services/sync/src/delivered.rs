//! Tracks the delivery status of each subscription in memory. Workers update it, the follower uses it to trim the outboxes, and
//! the routes and metrics report it.

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Unbounded};

use holdfast_sdk::model::{StoreId, SubscriptionId};
use parking_lot::Mutex;
use schemars::JsonSchema;
use serde::Serialize;

/// The delivery status of a subscription.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Standing {
    /// The last sequence number that was delivered to the receiver or skipped by its filter. Null while it awaits a reset or is disabled.
    pub delivered_seq: Option<u64>,
    /// The number of failed attempts since the last successful delivery.
    pub failures: u32,
    /// The error from the last delivery attempt, if that attempt failed.
    pub last_error: Option<String>,
    /// Whether delivery has stopped because the receiver answered 410 Gone. It resumes when the subscription is enabled.
    pub disabled: bool,
    /// Whether the subscription is disabled only in this process, because the cluster has not stored its marker yet.
    #[serde(skip)]
    pub is_marker_pending: bool,
    /// Whether the subscription gets order events, so that its position says nothing about the store's outbox.
    #[serde(skip)]
    pub is_of_orders: bool,
}

impl Standing {
    /// Marks the subscription as disabled. It then has no position, so it does not keep movements from being trimmed.
    pub fn disable(&mut self) {
        let last_error = Some("it answered 410, which disabled the subscription".to_owned());
        *self = Self { last_error, disabled: true, ..Self::default() };
    }

    /// Marks a disabled subscription as enabled.
    pub fn enable(&mut self) {
        *self = Self::default();
    }

    /// Updates the status from whether the cluster has the marker that disables the subscription.
    pub fn follow_marker(&mut self, has_marker: bool) {
        if has_marker {
            self.disable();
        } else if self.disabled && !self.is_marker_pending {
            self.enable();
        }
    }
}

/// The delivery status of all subscriptions.
#[derive(Debug, Default)]
pub struct Delivered {
    inner: Mutex<Inner>,
}

#[derive(Debug, Default)]
struct Inner {
    /// Whether the list of subscriptions has been loaded from the cluster. Until then no movement counts as delivered, because a
    /// subscription that is not yet known may still need it.
    is_known: bool,
    stores: BTreeMap<StoreId, BTreeMap<SubscriptionId, Standing>>,
}

impl Delivered {
    /// Records that every webhook subscription in the cluster has been registered here, which allows delivered movements to be
    /// trimmed from the stores' outboxes.
    pub fn mark_loaded(&self) {
        self.inner.lock().is_known = true;
    }

    /// Updates a subscription's status, registering the subscription if it is new.
    pub fn note(&self, store: &StoreId, subscription: SubscriptionId, change: impl FnOnce(&mut Standing)) {
        let mut inner = self.inner.lock();
        change(inner.stores.entry(store.clone()).or_default().entry(subscription).or_default());
    }

    /// Removes a subscription's status.
    pub fn forget(&self, store: &StoreId, subscription: SubscriptionId) {
        let mut inner = self.inner.lock();
        if let Some(of_store) = inner.stores.get_mut(store) {
            of_store.remove(&subscription);
            if of_store.is_empty() {
                inner.stores.remove(store);
            }
        }
    }

    /// Returns a subscription's status, or the default if it is unknown.
    pub fn standing(&self, store: &StoreId, subscription: SubscriptionId) -> Standing {
        let inner = self.inner.lock();
        inner.stores.get(store).and_then(|of_store| of_store.get(&subscription)).cloned().unwrap_or_default()
    }

    /// The sequence number up to which every webhook subscription of the store has received its movements. A subscription that
    /// awaits a reset (a full copy of the store's rows) needs no movements and is ignored.
    pub fn upto(&self, store: &StoreId) -> u64 {
        let inner = self.inner.lock();
        if !inner.is_known {
            return 0;
        }
        let of_store = inner.stores.get(store).into_iter().flat_map(BTreeMap::values);
        of_store
            .filter(|standing| !standing.is_of_orders)
            .filter_map(|standing| standing.delivered_seq)
            .min()
            .unwrap_or(u64::MAX)
    }

    /// The statuses of a store's subscriptions.
    pub fn standings(&self, store: &StoreId) -> Vec<Standing> {
        self.inner.lock().stores.get(store).into_iter().flat_map(BTreeMap::values).cloned().collect()
    }

    /// The first store after `after` that has a subscription.
    pub fn store_after(&self, after: Option<&StoreId>) -> Option<StoreId> {
        let later = (after.map_or(Unbounded, Excluded), Unbounded);
        self.inner.lock().stores.range::<StoreId, _>(later).next().map(|(store, _)| store.clone())
    }

    /// The number of subscriptions.
    pub fn count(&self) -> u64 {
        self.inner.lock().stores.values().map(BTreeMap::len).sum::<usize>() as u64
    }

    /// The number of disabled subscriptions.
    pub fn disabled(&self) -> u64 {
        let inner = self.inner.lock();
        inner.stores.values().flat_map(BTreeMap::values).filter(|standing| standing.disabled).count() as u64
    }

    /// Says how many subscriptions are failing or disabled, if any, and names the store of one. It leaves out the errors, which may
    /// contain a receiver's URL.
    pub fn describe_failures(&self) -> Option<String> {
        let inner = self.inner.lock();
        let mut stores = inner.stores.iter().flat_map(|(store, of_store)| {
            of_store
                .values()
                .filter(|standing| standing.failures > 0 || standing.disabled)
                .map(move |_| store)
        });
        let first = stores.next()?;
        Some(match stores.count() {
            0 => format!("a webhook of store {first} is failing or disabled"),
            others => format!("a webhook of store {first} and {others} more are failing or disabled"),
        })
    }

    /// The number of subscriptions whose last attempt failed.
    pub fn failing(&self) -> u64 {
        let inner = self.inner.lock();
        inner.stores.values().flat_map(BTreeMap::values).filter(|standing| standing.failures > 0).count()
            as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slowest_subscription_sets_the_delivered_watermark() {
        let (delivered, store) = (Delivered::default(), StoreId::new("S1").unwrap());
        let [a, b, c] = [1, 2, 3].map(|n| SubscriptionId::from_uuid(uuid::Uuid::from_u128(n)));
        assert_eq!(delivered.upto(&store), 0, "the subscriptions are not loaded yet");
        delivered.mark_loaded();
        assert_eq!(delivered.upto(&store), u64::MAX);
        delivered.note(&store, a, |standing| standing.delivered_seq = Some(9));
        delivered.note(&store, b, |standing| standing.delivered_seq = Some(4));
        delivered.note(&store, c, |standing| standing.failures = 2);
        assert_eq!((delivered.upto(&store), delivered.failing()), (4, 1));
        delivered.forget(&store, b);
        delivered
            .note(&store, c, |standing| (standing.delivered_seq, standing.is_of_orders) = (Some(1), true));
        assert_eq!(delivered.upto(&store), 9);
    }
}
