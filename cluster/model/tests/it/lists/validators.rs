//! A list whose validator holds is the same when it is read again.

use holdfast_model::{
    Inventory, ListValidator, MODEL_VERSION, OrderQuery, OrderSelection, OrderView, SHOP_FLOOR_VERSION,
    StoreId, TransferFilter, TransferView,
};
use holdfast_oracles::commands::{Rules, Run, parsed};
use holdfast_oracles::sequence::STORES;

use super::read;
use crate::mixed::copy;

const SEEDS: u64 = 100;
const STEPS: usize = 150;

fn pick_list(state: &Inventory, store: &StoreId) -> (ListValidator, Vec<OrderView>) {
    let (mut validator, mut query) = (state.pick_list_validator(store), OrderQuery::default());
    (query.selection, query.stores) =
        (OrderSelection::AwaitingFulfillment, Some(std::slice::from_ref(store)));
    let (orders, _) = read(|after| state.scan_orders(&query, after, 100));
    validator.add_orders(&orders);
    (validator, orders)
}

fn deliveries(state: &Inventory, store: &StoreId) -> (ListValidator, Vec<TransferView>) {
    let mut filter = TransferFilter::default();
    filter.to = Some(store);
    (state.deliveries_validator(store), read(|after| state.scan_transfers(&filter, after, 100)).0)
}

fn check<T: PartialEq + std::fmt::Debug>(list: fn(&Inventory, &StoreId) -> (ListValidator, Vec<T>)) {
    let (stores, mut unchanged, mut hits) = (STORES.map(parsed::<StoreId>), 0, 0);
    for seed in 0..SEEDS {
        let version = if seed % 4 == 0 { SHOP_FLOOR_VERSION } else { MODEL_VERSION };
        let mut run = Run::new(seed, Rules { steps: STEPS, ..Rules::at(version) });
        run.play().unwrap();
        let mut state = Inventory::new();
        let mut cached = stores.each_ref().map(|store| list(&state, store));
        for (entry, _) in &run.log {
            state.apply(entry);
            for (store, cached) in stores.iter().zip(&mut cached) {
                let fresh = list(&state, store);
                unchanged += usize::from(!fresh.1.is_empty() && fresh.1 == cached.1);
                if state.is_list_unchanged(&cached.0) {
                    assert_eq!(cached.1, fresh.1, "seed {seed}, {entry:?}");
                    hits += usize::from(!fresh.1.is_empty());
                } else {
                    *cached = fresh;
                }
            }
        }
        assert!(!copy(&state).is_list_unchanged(&cached[0].0), "a restore invalidates every list");
    }
    assert!(2 * hits > unchanged, "only {hits} of {unchanged} unchanged lists stayed valid");
}

#[test]
fn a_valid_pick_list_is_never_stale() {
    check(pick_list);
}

#[test]
fn a_valid_list_of_deliveries_is_never_stale() {
    check(deliveries);
}
