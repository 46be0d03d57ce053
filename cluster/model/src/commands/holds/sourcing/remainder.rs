//! Step 3 of sourcing: the demands that no single store can supply.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::{ALL, Candidate, Demand, INCOMING, LIVE, Plan, SHELF, Supply, without};
use crate::UnsourcedLine;
use crate::commands::prelude::*;

impl Plan<'_> {
    /// The demands that steps 1 and 2 left unbound, by priority. Each has its offers, as (candidate, position in its list of offers).
    pub(super) fn unbound_offers(&self) -> Vec<(usize, Vec<(usize, usize)>)> {
        if self.unbound().next().is_none() {
            return Vec::new();
        }
        let mut lists =
            Vec::from_iter(self.demands.iter().map(|demand| demand.bound.is_empty().then(Vec::new)));
        for candidate in 0..self.candidates.len() {
            for (position, offer) in self.offers(candidate).iter().enumerate() {
                if let Some(list) = &mut lists[offer.demand] {
                    list.push((candidate, position));
                }
            }
        }
        self.priority.iter().filter_map(|&demand| Some((demand, lists[demand].take()?))).collect()
    }

    /// Binds a remaining demand by splitting it if that is allowed, or else to the best single store. Returns the line if it is short.
    pub(super) fn bind_rest(
        &mut self,
        inventory: &Inventory,
        demand: usize,
        offers: &[(usize, usize)],
        allow_partial: bool,
    ) -> Option<UnsourcedLine> {
        let Demand { source, item, qty: requested, .. } = self.demands[demand];
        let offer_of = |&(candidate, position): &(usize, usize)| {
            let offer = &self.offers(candidate)[position];
            ((candidate, offer.row), self.supply_left(candidate, offer))
        };
        let offers: Vec<((usize, RowSlot), Supply)> = offers.iter().map(offer_of).collect();
        let is_kit = self.demands[demand].kit.is_some();
        let may_split = self.demands[demand].may_split();
        let free = offers.iter().map(|(_, free)| free[ALL]);
        let available =
            if may_split { free.fold(0, u64::saturating_add) } else { free.max().unwrap_or_default() };
        self.shortfall.missing_units =
            self.shortfall.missing_units.saturating_add(requested.saturating_sub(available));
        // A partial hold needs a row to record the line on, and cannot take part of one kit.
        let can_bind_partly = allow_partial && !offers.is_empty() && !(is_kit && available == 0);
        if available < requested && !can_bind_partly {
            let (source, item) = (source.clone(), item.clone());
            let available = signed(available);
            return Some(UnsourcedLine { source, item, requested, available, launch: None });
        }
        if may_split && available > 0 {
            self.split(inventory, demand, offers);
            // The first store is also asked for what nobody has, so that the hold shows the full request.
            self.demands[demand].bound[0].1 += requested.saturating_sub(available);
            debug_assert_eq!(
                self.demands[demand].bound.iter().map(|(_, qty)| qty).sum::<u64>(),
                requested,
                "the parts of a split line add up to it"
            );
        } else {
            // The store that supplies the most wins, and then the one that needs the fewest backorders and incoming units.
            let rank = |offer @ ((candidate, _), free): &&((usize, RowSlot), Supply)| {
                let supply = [free[ALL], free[INCOMING], free[SHELF]].map(|units| units.min(requested));
                let is_silent = self.candidates[*candidate].is_silent;
                (Reverse(supply), is_silent, self.penalty(inventory, demand, offer, requested))
            };
            let &(best, _) = offers.iter().min_by_key(rank).expect("there is an offer");
            self.bind(demand, best, if is_kit { requested.min(available) } else { requested });
        }
        None
    }

    /// Splits a demand across stores. It exhausts each kind of [`Supply`] before the next, and within a kind prefers live stores, then
    /// stores already in use, then the largest offers.
    fn split(&mut self, inventory: &Inventory, demand: usize, mut offers: Vec<((usize, RowSlot), Supply)>) {
        let mut missing = self.demands[demand].qty;
        for kind in LIVE..=ALL {
            let rank = |(position, offer @ ((candidate, _), free)): (usize, &((usize, RowSlot), Supply))| {
                let Candidate { is_silent, is_used, .. } = self.candidates[*candidate];
                (missing > 0 && free[kind] > 0).then(|| {
                    let penalty = self.penalty(inventory, demand, offer, free[kind]);
                    ((!is_silent, is_used), free[kind], Reverse((penalty, position)))
                })
            };
            let mut best: BinaryHeap<_> = offers.iter().enumerate().filter_map(rank).collect();
            while missing > 0
                && let Some((class, units, Reverse((_, mut position)))) = best.pop()
            {
                // Among the stores that can supply all of the rest, the lowest penalty wins, and then the earliest.
                if units >= missing {
                    let equals = best.iter().filter(|other| other.0 == class && other.1 >= missing);
                    let rank = |at: usize| (self.penalty(inventory, demand, &offers[at], missing), at);
                    (_, position) =
                        equals.map(|&(.., Reverse((_, at)))| rank(at)).fold(rank(position), Ord::min);
                }
                let (target, free) = &mut offers[position];
                let qty = free[kind].min(missing);
                (*free, missing) = (without(*free, qty), missing - qty);
                self.bind(demand, *target, qty);
            }
        }
    }
}
