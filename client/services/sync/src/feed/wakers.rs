//! Per-store notifications. The follower uses them to wake only the webhook workers and streams whose store has new movements.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_sdk::model::StoreId;
use parking_lot::Mutex;
use tokio::sync::watch;

/// One watch channel for each store that has listeners. Clones share the channels.
#[derive(Clone, Default)]
pub struct Wakers(Arc<Mutex<HashMap<StoreId, watch::Sender<u64>>>>);

impl Wakers {
    /// Returns a receiver that is notified whenever the store has a new movement.
    pub fn listen(&self, store: &StoreId) -> watch::Receiver<u64> {
        let mut stores = self.0.lock();
        if stores.len() == stores.capacity() {
            stores.retain(|_, waiting| waiting.receiver_count() > 0);
            // Reserve as much capacity again, so that the cost of this sweep is amortized.
            let left = stores.len();
            stores.reserve(left);
        }
        stores.entry(store.clone()).or_insert_with(|| watch::Sender::new(0)).subscribe()
    }

    /// Notifies the listeners of these stores, and removes the channels that have no listeners left.
    pub fn wake(&self, news: &[(StoreId, u64)]) {
        let mut stores = self.0.lock();
        for (store, last) in news {
            let Some(waiting) = stores.get(store) else { continue };
            if waiting.receiver_count() == 0 {
                stores.remove(store);
            } else {
                waiting.send_replace(*last);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_listeners_of_the_changed_store_are_woken() {
        let (wakers, one) = (Wakers::default(), StoreId::new("S1").unwrap());
        let other = StoreId::new("S2").unwrap();
        let (mut first, mut second) = (wakers.listen(&one), wakers.listen(&other));
        wakers.wake(&[(one.clone(), 7)]);
        assert!(first.has_changed().unwrap() && !second.has_changed().unwrap());
        assert_eq!((*first.borrow_and_update(), *second.borrow_and_update()), (7, 0));
        drop(first);
        wakers.wake(&[(one.clone(), 8)]);
        assert_eq!(wakers.0.lock().len(), 1, "a waker without listeners is removed");
    }

    #[test]
    fn wakers_without_listeners_are_dropped_even_for_idle_stores() {
        let (wakers, store) = (Wakers::default(), StoreId::new("S1").unwrap());
        let waiting = wakers.listen(&store);
        for number in 0..1000 {
            drop(wakers.listen(&StoreId::new(format!("X{number}")).unwrap()));
        }
        assert!(wakers.0.lock().len() < 100);
        wakers.wake(&[(store, 7)]);
        assert!(waiting.has_changed().unwrap());
    }
}
