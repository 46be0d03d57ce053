//! A list whose validator holds is the same when it is read again.

use holdfast_model::{
    Inventory, ListValidator, OrderQuery, OrderSelection, OrderView, StoreId, TransferFilter, TransferView,
};
use holdfast_oracles::commands::{Run, parsed};
use holdfast_oracles::mixed::copy;
use holdfast_oracles::sequence::STORES;

use super::read;

pub fn pick_list(state: &Inventory, store: &StoreId) -> (ListValidator, Vec<OrderView>) {
    let (mut validator, mut query) = (state.pick_list_validator(store), OrderQuery::default());
    (query.selection, query.stores) =
        (OrderSelection::AwaitingFulfillment, Some(std::slice::from_ref(store)));
    let (orders, _) = read(|after| state.scan_orders(&query, after, 100));
    validator.add_orders(&orders);
    (validator, orders)
}

pub fn deliveries(state: &Inventory, store: &StoreId) -> (ListValidator, Vec<TransferView>) {
    let mut filter = TransferFilter::default();
    filter.to = Some(store);
    (state.deliveries_validator(store), read(|after| state.scan_transfers(&filter, after, 100)).0)
}

/// How often a list that has entries was unchanged by a log entry, and how often its validator said so.
#[derive(Debug, Default)]
pub struct HitRate {
    unchanged: usize,
    hits: usize,
}

impl HitRate {
    pub const fn is_above_half(&self) -> bool {
        2 * self.hits > self.unchanged
    }
}

pub fn check<T: PartialEq + std::fmt::Debug>(
    run: &Run,
    list: fn(&Inventory, &StoreId) -> (ListValidator, Vec<T>),
    rate: &mut HitRate,
) {
    let stores = STORES.map(parsed::<StoreId>);
    let mut state = Inventory::new();
    let mut cached = stores.each_ref().map(|store| list(&state, store));
    for (entry, _) in &run.log {
        state.apply(entry);
        for (store, cached) in stores.iter().zip(&mut cached) {
            let fresh = list(&state, store);
            rate.unchanged += usize::from(!fresh.1.is_empty() && fresh.1 == cached.1);
            if state.is_list_unchanged(&cached.0) {
                assert_eq!(cached.1, fresh.1, "a valid list is stale after {entry:?}");
                rate.hits += usize::from(!fresh.1.is_empty());
            } else {
                *cached = fresh;
            }
        }
    }
    assert!(!copy(&state).is_list_unchanged(&cached[0].0), "a restore invalidates every list");
}
