//! Steps 1 and 2 of sourcing: binds each *demand* (an item and quantity from a group) that one *candidate* store can supply, or *cover*, in
//! full. An *offer* is what one candidate has for one demand. A *penalty* ranks stores that cover equally many demands.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;

use super::{Demand, LIVE, Offer, Plan, SHELF};
use crate::commands::prelude::*;
use crate::state::orders::ranking::Penalty;

/// The pairs that step 2 compares at a time, if the budget does not cover all.
const WINDOW_PAIRS: usize = 10_000;

impl Plan<'_> {
    /// Binds each demand to the store that has already picked it for `order`, if that store covers it, so that re-sourcing keeps the pick.
    pub(super) fn bind_picked(&mut self, inventory: &mut Inventory, order: OrderSlot) -> Result<(), Refusal> {
        let mut picked = BTreeMap::<StoreId, BTreeSet<RowSlot>>::new();
        for Line { store, item, .. } in &inventory.orders.get(order).progress().picks {
            picked.entry(store.clone()).or_default().extend(inventory.row_slot(store, item));
        }
        for candidate in 0..self.candidates.len() {
            let Some(rows) = picked.get(self.candidates[candidate].store) else { continue };
            self.departs_from_order.set(true);
            self.load_offers(inventory, candidate..candidate + 1)?;
            for position in 0..self.offers(candidate).len() {
                self.refresh(candidate, position);
                let Offer { demand, row, free } = self.offers(candidate)[position];
                let mut parts = self.kit_rows.get(&(candidate, demand)).into_iter().flatten();
                let is_picked = rows.contains(&row) || parts.any(|(part, _)| rows.contains(part));
                if is_picked && free[SHELF] >= self.demands[demand].qty {
                    self.bind(demand, (candidate, row), self.demands[demand].qty);
                }
            }
        }
        Ok(())
    }

    /// Steps 1 and 2: binds every demand that a single store can supply.
    pub(super) fn cover(&mut self, inventory: &mut Inventory) -> Result<(), Refusal> {
        self.cover_from_used(inventory)?;
        // Without a budget, one window has all stores. With one, a window has as many as `WINDOW_PAIRS` allows for the unbound demands.
        let (mut start, all) = (0, self.candidates.len());
        while start < all
            && let weight @ 1.. = self.unbound().map(Demand::weight).sum::<usize>()
        {
            let end =
                if self.budget.is_some() { all.min(start + WINDOW_PAIRS.div_ceil(weight)) } else { all };
            self.cover_window(inventory, start..end)?;
            start = end;
        }
        Ok(())
    }

    /// Step 1: lets the stores that are already in use take the demands that they cover, in group order. From the first store with a
    /// penalty on, stores that cover equally many demands go in order of penalty.
    fn cover_from_used(&mut self, inventory: &mut Inventory) -> Result<(), Refusal> {
        let (mut waiting, mut first_by_count) = (Vec::new(), BTreeMap::new());
        for candidate in 0..self.candidates.len() {
            if !self.candidates[candidate].is_used {
                continue;
            }
            self.load_offers(inventory, candidate..candidate + 1)?;
            let penalty = self.store_penalty(inventory, candidate);
            if penalty == Penalty::NONE && waiting.is_empty() {
                self.bind_whole(candidate);
            } else {
                // Stores that cover equally many demands sort together, at the position of the first of them.
                let first = *first_by_count.entry(self.covered(candidate).count()).or_insert(candidate);
                waiting.push((first, penalty, candidate));
            }
        }
        waiting.sort_unstable();
        for (.., candidate) in waiting {
            self.bind_whole(candidate);
        }
        Ok(())
    }

    /// Step 2, the greedy set cover: repeatedly binds to the store in `window` that covers the most unbound demands.
    fn cover_window(&mut self, inventory: &mut Inventory, window: Range<usize>) -> Result<(), Refusal> {
        let mut unbound = self.unbound().filter(|demand| !demand.is_sold_out).count();
        // What a store covers only shrinks, so it is counted again only if its last count would win.
        let mut counts = vec![unbound; window.len()];
        while unbound > 0 {
            let (mut best, mut most) = (0, 0);
            for (candidate, covered) in window.clone().zip(&mut counts) {
                if *covered <= most {
                    continue;
                }
                self.load_stage(inventory, candidate..window.end)?;
                *covered = self.covered(candidate).count();
                if *covered > most {
                    (best, most) = (candidate, *covered);
                }
                if most == unbound {
                    break;
                }
            }
            if most == 0 {
                break;
            }
            if self.store_penalty(inventory, best) == Penalty::NONE {
                unbound -= self.bind_whole(best);
            } else {
                let remaining_counts = &mut counts[best - window.start..];
                self.bind_tied(inventory, best..window.end, remaining_counts, &mut unbound)?;
            }
        }
        Ok(())
    }

    /// Breaks a tie in step 2. The stores that cover as many demands as the first of `candidates` are bound in order of penalty, each only
    /// if it still covers that many. A store's penalty changes only with its count, so one ranking serves all of these rounds.
    fn bind_tied(
        &mut self,
        inventory: &mut Inventory,
        candidates: Range<usize>,
        counts: &mut [usize],
        unbound: &mut usize,
    ) -> Result<(), Refusal> {
        let (most, mut tied) = (counts[0], Vec::new());
        for (candidate, covered) in candidates.clone().zip(counts).filter(|(_, covered)| **covered >= most) {
            if *unbound < most {
                return Ok(());
            }
            self.load_stage(inventory, candidate..candidates.end)?;
            *covered = self.covered(candidate).count();
            if *covered == most {
                match self.store_penalty(inventory, candidate) {
                    Penalty::NONE => *unbound -= self.bind_whole(candidate),
                    penalty => tied.push(Reverse((penalty, candidate))),
                }
            }
        }
        let mut tied = BinaryHeap::from(tied);
        while *unbound >= most
            && let Some(Reverse((_, candidate))) = tied.pop()
        {
            if self.covered(candidate).count() == most {
                *unbound -= self.bind_whole(candidate);
            }
        }
        Ok(())
    }

    /// The penalty of a store for all the demands that it covers.
    fn store_penalty(&self, inventory: &Inventory, candidate: usize) -> Penalty {
        if !self.is_ranked {
            return Penalty::NONE;
        }
        let of_offer = |&Offer { demand, row, free }: &Offer| {
            self.penalty(inventory, demand, &((candidate, row), free), self.demands[demand].qty)
        };
        self.covered(candidate).map(of_offer).sum()
    }

    /// A store's offers for the unbound demands that it can supply in full.
    fn covered(&self, candidate: usize) -> impl Iterator<Item = &Offer> {
        self.offers(candidate).iter().filter(|offer| self.is_covered_by(offer))
    }

    /// Whether the offer's demand is unbound, and the offer can supply all of it from the kind of supply that is being counted.
    fn is_covered_by(&self, offer: &Offer) -> bool {
        let demand = &self.demands[offer.demand];
        // A line that may be split takes what the live stores have before it takes any unit from a silent one.
        offer.free[self.covering] >= demand.qty
            && demand.bound.is_empty()
            && (self.covering == LIVE || !demand.may_split())
    }

    /// Binds the demands that a store can supply in full, and returns their number.
    fn bind_whole(&mut self, candidate: usize) -> usize {
        let mut bound = 0;
        for position in 0..self.offers(candidate).len() {
            self.refresh(candidate, position);
            let offer = &self.offers(candidate)[position];
            if self.is_covered_by(offer) {
                self.bind(offer.demand, (candidate, offer.row), self.demands[offer.demand].qty);
                bound += 1;
            }
        }
        (0..self.offers(candidate).len()).for_each(|position| self.refresh(candidate, position));
        bound
    }
}
