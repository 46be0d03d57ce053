//! Counts what a command touches once its kits and groups are expanded and its records are found. `work` prices the counts.

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use super::footprint::RecordSize;
use crate::state::Body;
use crate::tables::recent::Class;
use crate::tables::{Hold, Order};
use crate::{
    Admission, ArchiveId, Command, GroupId, Identified, ItemId, ItemRef, MAX_PAIRS, OrderAction, Source,
    StoreEventKind,
};

/// Upper bounds on what the lines of one command expand to.
#[derive(Default)]
pub struct Expansion {
    /// The lines that `apply` handles before it checks any limit. Kits in forced lines and in store events count as their components.
    pub listed: u64,
    /// The rows that the lines are bound to.
    pub rows: u64,
    pub stores: u64,
    /// The lines that go through sourcing (those with a group or a kit), and the sum of their candidate stores.
    pub demands: u64,
    pub offers: u64,
    /// The rows that those lines need in one store.
    pub parts: u64,
    /// The rows that sourcing examines, and those of them that are components of a kit.
    pub pairs: u64,
    pub kit_pairs: u64,
    /// The command's groups, and their stores.
    pub groups: u64,
    pub candidates: u64,
}

impl Admission<'_> {
    /// Computes upper bounds on the rows, stores and sourcing work of a command's lines, once kits and store groups are expanded.
    pub(super) fn expand(&self, command: &Command) -> Expansion {
        let mut all = Expansion::default();
        let mut groups = BTreeMap::new();
        let mut previous = None;
        let options = command.options();
        let fixed = command.properties().lines.unwrap_or_default();
        let fixed = fixed.iter().map(|line| (slice::from_ref(&line.store), None, &line.item, 1));
        let sourced = command.sourced_lines().iter().map(|line| match &line.source {
            Source::Store(store) => (slice::from_ref(store), None, &line.item, 1),
            Source::Group { group, allow_split } => {
                let shares = if *allow_split { line.qty.get() } else { 1 };
                (self.inventory.group(group).unwrap_or_default(), Some(group), &line.item, shares)
            }
        });
        for (members, group, item, shares) in fixed.chain(sourced) {
            let kit = self.kit_parts(item);
            let stores =
                group.map_or(1, |group| *groups.entry(group).or_insert_with(|| self.group_stores(group)));
            let (parts, shares) = (kit.unwrap_or(1), shares.min(stores));
            all.listed += if options.forced.is_empty() { 1 } else { parts };
            all.rows += parts.max(shares);
            if group.is_some() || previous.replace(members) != Some(members) {
                all.stores += shares;
            }
            if group.is_some() || kit.is_some() {
                all.demands += 1;
                all.offers += stores;
                all.parts += parts;
                all.pairs += stores * parts;
                all.kit_pairs += stores * kit.unwrap_or(0);
            }
        }
        let forced = options.forced.iter().map(|row| self.kit_parts(&row.item).unwrap_or(1)).sum();
        let reported = self.reported_rows(command);
        // Beyond these limits `apply` refuses the command before it does the work.
        let configured = self.inventory.config.max_hold_lines;
        let max_lines = self.pending().fold(configured, |most, entry| most.max(entry.max_hold_lines));
        let max_pairs = if all.pairs > MAX_PAIRS { self.inventory.caps().sourcing_pairs } else { MAX_PAIRS };
        Expansion {
            listed: all.listed.max(forced) + reported,
            rows: all.rows.min(max_lines) + reported,
            demands: all.demands.min(max_lines),
            offers: all.offers.min(max_pairs),
            pairs: all.pairs.min(max_pairs),
            kit_pairs: all.kit_pairs.min(max_pairs),
            groups: groups.len() as u64,
            candidates: groups.values().sum::<u64>().min(max_pairs),
            ..all
        }
    }

    /// Bounds the rows that a sale, receipt, count or store event touches. Each id or code may name a kit, so it counts as the most
    /// components that the kit has had, or that a pending request may give it.
    fn reported_rows(&self, command: &Command) -> u64 {
        let parts = |named: &ItemRef| {
            let may_be_kit =
                self.inventory.catalog.has_kits() || self.inventory.recent.weight(Class::Catalog) > 0;
            let item =
                may_be_kit.then(|| self.inventory.resolve(named, command.occurred_at()).ok()).flatten();
            let known = item
                .and_then(|Identified { item, .. }| {
                    let past = self.inventory.past_kits(&item).iter().map(|(_, parts)| parts.len() as u64);
                    past.chain(self.kit_parts(&item)).max()
                })
                .unwrap_or(1);
            self.pending().fold(known, |most, entry| most.max(entry.largest_kit))
        };
        let Command::StoreEvent(event) = command.plain() else {
            return command.fact().map_or(0, |fact| parts(&fact.item.clone().into()));
        };
        match &event.kind {
            StoreEventKind::Scan { code, .. } => parts(&ItemRef::Code(code.clone())),
            _ => event.items().map(|(named, _)| parts(named)).sum(),
        }
    }

    /// Returns the most components that `item` may have after the pending requests, or `None` if it is not a kit.
    pub(super) fn kit_parts(&self, item: &ItemId) -> Option<u64> {
        let known = self.inventory.catalog.components(item).map(|parts| parts.len() as u64);
        self.pending().fold(known, |most, entry| most.max(entry.kit_parts.get(item).copied()))
    }

    /// Returns the most stores that `group` may have after the pending requests.
    pub(crate) fn group_stores(&self, group: &GroupId) -> u64 {
        let known = self.inventory.group(group).map_or(0, |stores| stores.len() as u64);
        self.pending().filter_map(|entry| entry.group_stores.get(group).copied()).fold(known, u64::max)
    }

    /// Reads a hold, or an order and its hold, whether it is in memory or archived.
    pub(crate) fn read_record<T>(
        &self,
        id: ArchiveId,
        read: impl FnOnce(&Hold, Option<&Order>) -> T,
    ) -> Option<T> {
        let (holds, orders) = (&self.inventory.holds, &self.inventory.orders);
        let (hold, order) = match id {
            ArchiveId::Hold(hold) => (Some(hold), None),
            ArchiveId::Order(order) => {
                orders.find(order).map(|ix| (orders.get(ix).hold, orders.get(ix))).unzip()
            }
            ArchiveId::Transfer(_) | ArchiveId::Key(_) | ArchiveId::Event(_) => return None,
        };
        if let Some(ix) = hold.and_then(|hold| holds.find(hold)) {
            return Some(read(holds.get(ix), order));
        }
        match self.archived(id)? {
            Body::Hold(stored) => Some(read(&stored.hold, None)),
            Body::Order(order, stored) => Some(read(&stored.hold, Some(&order))),
            Body::Transfer(_) | Body::Key(_) | Body::Event(_) => None,
        }
    }

    /// Bounds the size of a hold or an order when `command` is applied: its current size plus its growth from pending requests. Stores are
    /// counted only if picks are involved, because only then can each of them cause a `Ready` event.
    pub(super) fn size_of(&self, id: ArchiveId, command: &Command) -> RecordSize {
        let pending = self.pending().filter_map(|entry| entry.records.get(&id));
        let growth = pending.fold(RecordSize::default(), |sum, more| sum + *more);
        let is_pick = matches!(command.plain(), Command::Order { action: OrderAction::Pick { .. }, .. });
        let known = self.read_record(id, |hold, order| {
            let mut size = RecordSize { lines: hold.lines.len() as u64, ..RecordSize::default() };
            if let Some(order) = order {
                let parts = order.payments.len() + order.replacements().len() + order.refunds().len();
                size.history = (parts + order.recorded_lines()) as u64;
                size.deposits = order.progress().deposits.len() as u64;
                size.has_picks = !order.progress().picks.is_empty();
            }
            if size.has_picks || growth.has_picks || is_pick {
                let stores = hold.reserved_lines().map(|(row, _)| self.inventory.rows.get(row).store);
                let ready =
                    order.filter(|_| !growth.has_picks).map_or(0, |order| order.progress().ready.len());
                size.stores = stores.collect::<BTreeSet<_>>().len().saturating_sub(ready) as u64;
            }
            size
        });
        known.unwrap_or_default() + growth
    }
}
