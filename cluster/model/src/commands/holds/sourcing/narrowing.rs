//! Leaves out of a plan the stores that have nothing to offer, so that a sold-out item costs the same in a group of any size.
//!
//! A row can offer units if the supply index has it, if the replaced hold or an overdue hold reserves some, or if the order has
//! handed some over. Other rows change no result, except where [`Inventory::freed_stores`] returns `None`. Debug builds
//! source each command a second time without narrowing, and compare.

use super::Demand;
use crate::commands::prelude::*;
use crate::state::orders::supply::NARROWING_RATIO;
use crate::tables::Hold;
use crate::tables::groups::Group;
use crate::tables::rows::supply::StoreSet;

impl Inventory {
    /// Marks the demands that no store can supply as sold out. If only a few stores have any of the items, returns each group reduced to
    /// those stores, in the group's order. `None` means that all stores must be examined.
    pub(super) fn narrow<'a>(
        &self,
        terms: &Terms<'_>,
        old: Option<HoldSlot>,
        demands: &mut [Demand<'_>],
        groups: &[&'a Group],
    ) -> Option<Vec<Vec<&'a StoreId>>> {
        // Narrowing pays only if it leaves at most this many stores to examine.
        let most = groups.iter().map(|group| group.stores.len()).sum::<usize>() / NARROWING_RATIO;
        let freed = self.freed_stores(terms, old, most)?;
        let (mut offering, mut is_scarce) = (StoreSet::default(), true);
        for demand in demands {
            let item = demand.kit.as_ref().map_or(demand.item_number, |kit| self.scarcest_component(kit));
            demand.is_sold_out = true;
            let freed_stores = item.and_then(|item| freed.get(&item));
            for stores in freed_stores.into_iter().chain([self.rows.supply().stores(item)]) {
                demand.is_sold_out &= self.group_positions_in(groups[demand.group], stores).next().is_none();
                is_scarce &= stores.len() <= most;
                if is_scarce {
                    stores.iter().for_each(|store| offering.set(store, true));
                }
            }
        }
        // Every group keeps the same stores, so that they keep their order of first appearance.
        let narrowed = |group: &&'a Group| {
            let mut positions = Vec::from_iter(self.group_positions_in(group, &offering));
            positions.sort_unstable();
            positions.into_iter().map(|position| &group.stores[position]).collect()
        };
        (is_scarce && offering.len() * groups.len() <= most).then(|| groups.iter().map(narrowed).collect())
    }

    /// By item, the stores with units that are free for this command without being sellable.
    ///
    /// Returns `None` if any store may matter: for a pre-order, because the index has no deliveries, for an order's new lines, which
    /// follow its picks, and if the overdue holds have more than `most` lines.
    fn freed_stores(
        &self,
        terms: &Terms<'_>,
        old: Option<HoldSlot>,
        most: usize,
    ) -> Option<BTreeMap<u32, StoreSet>> {
        let old = old.map(|old| self.holds.get(old));
        if terms.accept_until.is_some() || old.is_some_and(|old| old.order.is_some()) {
            return None;
        }
        let overdue = self.holds.overdue_rows_at(self.clock.now, most)?;
        let own = old.into_iter().flat_map(Hold::reserved_lines);
        let early = self.uncovered_hand_overs(terms.order.map(|(order, _)| order), terms.reference);
        let mut freed = BTreeMap::<u32, StoreSet>::new();
        for row in own.chain(early).map(|(row, _)| row).chain(overdue) {
            let row = self.rows.get(row);
            freed.entry(row.item).or_default().set(row.store, true);
        }
        Some(freed)
    }
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::super::Plan;
    use super::*;
    use crate::{Command, Entry, Metadata, OrderId, Quantity, Request, Source, SourcedLine};

    /// The stores and the rows that sourcing examines for a basket. Only the last store has `rare`, and none has `gone`.
    fn examined(stores: u64, items: &[&str]) -> (usize, usize) {
        let store = |number: u64| StoreId::new(format!("S{number}")).unwrap();
        let rows = (0..stores).flat_map(|at| {
            [("plenty", 5), ("rare", u64::from(at == stores - 1)), ("gone", 0)].map(|(item, opening)| {
                Command::CreateSku { store: store(at), item: item.parse().unwrap(), opening }
            })
        });
        let group =
            Command::SetGroup { group: "G".parse().unwrap(), stores: (0..stores).map(store).collect() };
        let commands =
            [Command::RaiseModelVersion { to: crate::MODEL_VERSION }, group].into_iter().chain(rows);
        let requests = commands.map(|command| Request { command, key: None, actor: None }).collect();
        let mut inventory = Inventory::new();
        assert_eq!(inventory.apply_unasked(&Entry { requests, ..Entry::default() }).replies, []);

        let lines = Vec::from_iter(items.iter().map(|item| SourcedLine {
            source: Source::Group { group: "G".parse().unwrap(), allow_split: false },
            item: item.parse().unwrap(),
            qty: Quantity::ONE,
        }));
        let (groups, metadata) = (inventory.groups.clone(), Metadata::default());
        let terms = Terms::of_order(OrderId::from_uuid(Uuid::max()), &metadata);
        let mut plan = Plan::new(&inventory, &groups, &terms, &lines, None, true).unwrap();
        let result = inventory.run_plan(&mut plan, &lines, &[], None, false);
        assert_eq!(result.is_err(), items.contains(&"gone"));
        let loaded = Vec::from_iter(plan.candidates.iter().filter_map(|it| Some(it.offers.as_ref()?.len())));
        (loaded.len(), loaded.iter().sum())
    }

    #[test]
    fn a_scarce_item_takes_as_much_work_in_eight_hundred_stores_as_in_ten() {
        for stores in [10, 800] {
            assert_eq!(examined(stores, &["gone"]), (0, 0));
            assert_eq!(examined(stores, &["rare"]), (1, 1));
            assert_eq!(examined(stores, &["plenty", "gone"]), (1, 1));
        }
    }
}
