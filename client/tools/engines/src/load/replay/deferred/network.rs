//! The stores and groups of a deferred replay, and the distribution of demand and opening stock over them.
//!
//! The stores form a ring. Each region is a group of neighbouring stores, so every store belongs to several regions. Each store of
//! the input file is assigned to a region, from which its baskets are ordered.

use std::collections::BTreeMap;

use holdfast_sdk::model::{Config, GroupId, ItemId, StoreId};

use super::Units;
use crate::load::replay::baskets::{Basket, Share};

const STORES: usize = 6;
const REGION_STORES: usize = 3;

/// The lines of one order, and the region that it is first offered to.
#[derive(Debug)]
pub struct Purchase {
    pub basket: Basket,
    pub region: usize,
}

/// The ids of the stores and groups.
pub struct Network {
    stores: Vec<StoreId>,
    regions: Vec<GroupId>,
    /// The group of all stores, for orders that their region cannot supply.
    chain: GroupId,
}

impl Network {
    pub fn new() -> Self {
        let store = |number| StoreId::new(format!("REPLAY-{number}")).expect("the id is valid");
        let region = |number| GroupId::new(format!("REPLAY-REGION-{number}")).expect("the id is valid");
        Self {
            stores: (1..=STORES).map(store).collect(),
            regions: (1..=STORES).map(region).collect(),
            chain: GroupId::new("REPLAY-ALL").expect("the id is valid"),
        }
    }

    pub fn stores(&self) -> &[StoreId] {
        &self.stores
    }

    /// Every group with its stores.
    pub fn groups(&self) -> impl Iterator<Item = (&GroupId, Vec<StoreId>)> {
        (0..STORES).map(|region| self.region(region)).chain([(&self.chain, self.stores.clone())])
    }

    /// The groups to order from, in order of preference, each with its stores.
    pub fn sources(&self, region: usize) -> [(&GroupId, Vec<StoreId>); 2] {
        [self.region(region), (&self.chain, self.stores.clone())]
    }

    fn region(&self, region: usize) -> (&GroupId, Vec<StoreId>) {
        (
            &self.regions[region],
            self.stores.iter().cycle().skip(region).take(REGION_STORES).cloned().collect(),
        )
    }

    /// Spreads `share` of each region's demand for an item evenly over its stores. Most items sell only a unit or two, so the seed
    /// decides which stores get the remainder. Otherwise the first store of a region would supply nearly everything.
    pub fn opening(&self, purchases: &[Purchase], share: Share, seed: u64) -> Units {
        let mut demand: BTreeMap<(usize, &ItemId), u64> = BTreeMap::new();
        for Purchase { basket, region } in purchases {
            for line in &basket.lines {
                *demand.entry((*region, &line.item_id)).or_default() += line.qty.get();
            }
        }
        let (mut opening, mut rng) = (Units::new(), fastrand::Rng::with_seed(seed));
        for ((region, item), units) in demand {
            let (mut left, (_, mut stores)) = (share.of(units), self.region(region));
            rng.shuffle(&mut stores);
            for (position, store) in stores.into_iter().enumerate() {
                let part = left.div_ceil((REGION_STORES - position) as u64);
                *opening.entry((store, item.clone())).or_default() += part;
                left -= part;
            }
        }
        opening
    }
}

/// Turns baskets into orders. A basket becomes several orders if splitting every line over all stores would exceed the default
/// limit on a hold's lines. That also keeps lines × stores far below the limit on pairs.
pub fn purchases(baskets: &[Basket]) -> Vec<Purchase> {
    let max_lines = Config::default().max_hold_lines as usize / STORES;
    let mut regions: BTreeMap<&StoreId, usize> = BTreeMap::new();
    let mut purchases = Vec::with_capacity(baskets.len());
    for basket in baskets {
        for lines in basket.lines.chunks(max_lines) {
            let next = regions.len() % STORES;
            let region = *regions.entry(&lines[0].store_id).or_insert(next);
            purchases
                .push(Purchase { basket: Basket { id: basket.id.clone(), lines: lines.to_vec() }, region });
        }
    }
    purchases
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::api::LineBody;
    use holdfast_sdk::model::Quantity;

    use super::*;

    fn basket(store: &str, lines: usize, qty: u64) -> Basket {
        let line = |number| LineBody {
            store_id: StoreId::new(store).unwrap(),
            item_id: ItemId::new(format!("P{number}")).unwrap(),
            qty: Quantity::new(qty).unwrap(),
        };
        Basket { id: "1".to_owned(), lines: (0..lines).map(line).collect() }
    }

    #[test]
    fn every_store_is_in_three_regions_and_the_chain() {
        let network = Network::new();
        for store in network.stores() {
            assert_eq!(network.groups().filter(|(_, stores)| stores.contains(store)).count(), 4, "{store}");
        }
    }

    #[test]
    fn a_store_keeps_its_region_and_a_long_basket_is_divided() {
        let found = purchases(&[basket("A", 1, 1), basket("B", 400, 1), basket("A", 2, 1)]);
        let shapes: Vec<_> = found.iter().map(|order| (order.region, order.basket.lines.len())).collect();
        assert_eq!(shapes, [(0, 1), (1, 166), (1, 166), (1, 68), (0, 2)]);
    }

    #[test]
    fn the_share_of_demand_is_spread_over_the_region() {
        let network = Network::new();
        let opening = network.opening(&purchases(&[basket("A", 1, 20)]), "0.5".parse().unwrap(), 1);
        assert!(opening.keys().map(|(store, _)| store).eq(&network.stores()[..3]));
        let mut parts: Vec<u64> = opening.into_values().collect();
        parts.sort_unstable();
        assert_eq!(parts, [3, 3, 4]);
    }
}
