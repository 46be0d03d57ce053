//! An immutable copy of the state.
//!
//! Snapshots, audits and long scans read a [`Frozen`], so that they do not block `apply`.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use crate::collections::interner::Interner;
use crate::collections::paged::Paged;
use crate::dedup::DedupTable;
use crate::tables::agreements::{Agreement, Agreements};
use crate::tables::api_keys::{ApiKey, ApiKeyMap};
use crate::tables::archive_tail::ArchiveMarks;
use crate::tables::catalog::revisions::RevisionPages;
use crate::tables::catalog::{CatalogEntry, CatalogPages, labels_digest, revisions};
use crate::tables::clock::Clock;
use crate::tables::digest::Sums;
use crate::tables::groups::Groups;
use crate::tables::holds::BlockReason;
use crate::tables::monitors::MonitorMap;
use crate::tables::recent::Recent;
use crate::tables::registry::{DeadLetter, RegistryRecord, Subscription};
use crate::tables::rows::RowPages;
use crate::tables::rows::extras::RowExtras;
use crate::tables::stocktakes::{StocktakeMap, StocktakeRecord};
use crate::tables::store_records::StoreRecordMap;
use crate::tables::timeline::Timeline;
use crate::tables::transfers::ItemSums;
use crate::tables::{
    DigestKind, Hold, Order, Row, RowSlot, Transfer, archive_tail, holds, rows, store_records,
};
use crate::{
    ArchiveBounds, ArchivedRecord, Config, Digest, HoldId, HoldView, Incoming, Inventory, ItemId, Reason,
    RowView, ScaleLabel, Seq, StoreId, UtcMillis,
};

/// An immutable copy of the state. It is cheap to take, because it shares its pages with the live state.
#[derive(Clone)]
pub struct Frozen {
    pub(crate) clock: Clock,
    pub(crate) config: Config,
    pub(crate) stores: Interner<StoreId>,
    pub(crate) items: Interner<ItemId>,
    pub(crate) rows: RowPages,
    pub(crate) holds: Paged<Option<Hold>>,
    pub(crate) transfers: Paged<Option<Transfer>>,
    pub(crate) item_sums: Paged<ItemSums>,
    pub(crate) orders: Paged<Option<Order>>,
    pub(crate) subscriptions: Paged<Option<Subscription>>,
    pub(crate) letters: Paged<Option<DeadLetter>>,
    pub(crate) api_keys: ApiKeyMap,
    pub(crate) keys: DedupTable,
    pub(crate) events: DedupTable,
    pub(crate) timeline: Timeline,
    pub(super) agreements: Agreements,
    pub(crate) extras: RowExtras,
    pub(crate) blocks: Paged<Option<BlockReason>>,
    pub(crate) groups: Groups,
    pub(crate) monitors: MonitorMap,
    pub(super) store_records: StoreRecordMap,
    pub(crate) stocktakes: StocktakeMap,
    pub(crate) catalog: CatalogPages,
    pub(super) catalog_revisions: RevisionPages,
    pub(super) scale_labels: Vec<ScaleLabel>,
    pub(crate) recent: Paged<Option<Recent>>,
    pub(crate) archive: ArchiveMarks,
    pub(crate) archive_tail: Vec<ArchivedRecord>,
    /// Built on first use, because most readers do not need them.
    lookups: Arc<OnceLock<Lookups>>,
    pub(crate) sums: Sums,
    digest: Digest,
}

/// The indexes that the views of rows and holds need.
#[derive(Default)]
struct Lookups {
    /// The open transfers by the slot of their destination row.
    incoming: BTreeMap<RowSlot, Vec<Incoming>>,
    block_reasons: BTreeMap<HoldId, Reason>,
}

impl Inventory {
    /// Takes an immutable copy of the state. The live state can keep changing while the copy is read.
    #[must_use]
    pub fn freeze(&self) -> Frozen {
        let (transfers, item_sums) = self.transfers.frozen();
        Frozen {
            clock: self.clock.clone(),
            config: self.config.clone(),
            stores: self.stores.frozen(),
            items: self.items.frozen(),
            rows: self.rows.frozen(),
            holds: self.holds.frozen(),
            transfers,
            item_sums,
            orders: self.orders.frozen(),
            subscriptions: self.subscriptions.frozen(),
            letters: self.letters.frozen(),
            api_keys: self.api_keys.frozen(),
            keys: self.keys.frozen(),
            events: self.events.frozen(),
            timeline: self.timeline.frozen(),
            agreements: self.agreements.clone(),
            extras: self.extras.clone(),
            blocks: self.blocks.slots(),
            groups: self.groups.clone(),
            monitors: self.monitors.all().clone(),
            store_records: self.store_records.all().clone(),
            stocktakes: self.stocktakes.all().clone(),
            catalog: self.catalog.frozen(),
            catalog_revisions: self.catalog.revisions.frozen(),
            scale_labels: self.catalog.scale_labels().to_vec(),
            recent: self.recent.frozen(),
            archive: self.archive.marks(),
            archive_tail: self.archive.after(Seq(0)).cloned().collect(),
            lookups: Arc::default(),
            sums: self.sums,
            digest: self.digest(),
        }
    }
}

impl Frozen {
    pub(super) fn stocktake_records(&self) -> impl Iterator<Item = (crate::StocktakeId, StocktakeRecord)> {
        self.stocktakes.iter().flat_map(|(id, stocktake)| stocktake.records().map(|record| (*id, record)))
    }

    pub(crate) fn blocks(&self) -> impl Iterator<Item = &BlockReason> + Send {
        self.blocks.iter().flatten()
    }

    /// Indexes the incoming transfers by row and the block reasons by hold, on the first call.
    fn lookups(&self) -> &Lookups {
        self.lookups.get_or_init(|| {
            let mut lookups = Lookups::default();
            for transfer in self.transfers().filter(|transfer| transfer.is_incoming()) {
                let to = self.stores.text(self.rows.get(transfer.to).store).clone();
                lookups.incoming.entry(transfer.to).or_default().push(transfer.incoming(to));
            }
            // Slots differ between members, so sort by something that does not.
            for transfers in lookups.incoming.values_mut() {
                transfers.sort_unstable_by_key(|incoming| incoming.transfer);
            }
            lookups.block_reasons = self.blocks().map(|block| (block.hold, block.reason.clone())).collect();
            lookups
        })
    }

    /// The model version of the frozen state.
    #[must_use]
    pub fn model_version(&self) -> u32 {
        self.clock.model_version
    }

    pub(crate) fn holds(&self) -> impl Iterator<Item = &Hold> + Send {
        self.holds.iter().flatten()
    }

    pub(crate) fn transfers(&self) -> impl Iterator<Item = &Transfer> + Send {
        self.transfers.iter().flatten()
    }

    pub(crate) fn orders(&self) -> impl Iterator<Item = &Order> + Send {
        self.orders.iter().flatten()
    }

    pub(crate) fn subscriptions(&self) -> impl Iterator<Item = &Subscription> + Send {
        self.subscriptions.iter().flatten()
    }

    pub(crate) fn letters(&self) -> impl Iterator<Item = &DeadLetter> + Send {
        self.letters.iter().flatten()
    }

    /// The transfer totals of each item for which they are nonzero, with the item's interned number.
    pub(crate) fn item_sums(&self) -> impl Iterator<Item = (u32, ItemSums)> + Send {
        let all = (0_u32..).zip(self.item_sums.iter().copied());
        all.filter(|(_, sums)| *sums != ItemSums::default())
    }

    /// The digest of the frozen state.
    #[must_use]
    pub fn digest(&self) -> Digest {
        self.digest
    }

    /// The sequence number of the last ledger record in the frozen state.
    #[must_use]
    pub fn last_seq(&self) -> Seq {
        self.clock.last_seq
    }

    /// The sequence number of the oldest retained ledger record, as of the frozen state.
    #[must_use]
    pub fn ledger_start(&self) -> Seq {
        self.clock.ledger_start
    }

    /// The extent of the archive, as of the frozen state.
    #[must_use]
    pub fn archive_bounds(&self) -> ArchiveBounds {
        self.archive.bounds
    }

    /// The time of the frozen state, in UTC.
    #[must_use]
    pub fn at_utc(&self) -> UtcMillis {
        self.clock.now.to_utc(self.clock.utc_offset_ms.unwrap_or_default())
    }

    /// Scans `places` row slots starting at `from`, optionally filtered by store. Returns the rows and the slot at which to
    /// continue, or `None` at the end. `places` bounds the work, so fewer rows may be returned.
    #[must_use]
    pub fn rows(&self, store: Option<&StoreId>, from: u32, places: u32) -> (Vec<RowView>, Option<u32>) {
        let (rows, next) = self.rows_with_incoming(store, from, places);
        (rows.into_iter().map(|(row, _)| row).collect(), next)
    }

    /// Like [`Self::rows`], with the open transfers to each row.
    #[must_use]
    pub fn rows_with_incoming(
        &self,
        store: Option<&StoreId>,
        from: u32,
        places: u32,
    ) -> (Vec<(RowView, &[Incoming])>, Option<u32>) {
        let count = u32::try_from(self.rows.len()).unwrap_or(u32::MAX);
        let end = from.saturating_add(places).min(count);
        let fits = |(_, row): &(RowSlot, &Row)| {
            !row.removed && store.is_none_or(|store| self.stores.text(row.store) == store)
        };
        let found = (from..end).map(RowSlot::from).map(|place| (place, self.rows.get(place))).filter(fits);
        let views = found.map(|(place, row)| {
            let transfers = self.lookups().incoming.get(&place).map_or_default(Vec::as_slice);
            let incoming = transfers.iter().map(|incoming| u128::from(incoming.qty)).sum();
            let key = rows::key(row, &self.stores, &self.items);
            (rows::view(row, key, self.extras.get(place), incoming), transfers)
        });
        (views.collect(), (end < count).then_some(end))
    }

    /// Scans `places` hold slots starting at `from`, like [`Self::rows`]. Returns the open holds with only the lines that still
    /// reserve stock, optionally filtered by store.
    #[must_use]
    pub fn open_holds(
        &self,
        store: Option<&StoreId>,
        from: u32,
        places: u32,
    ) -> (Vec<HoldView>, Option<u32>) {
        let count = u32::try_from(self.holds.len()).unwrap_or(u32::MAX);
        let end = from.saturating_add(places).min(count);
        let key = |row: RowSlot| rows::key(self.rows.get(row), &self.stores, &self.items);
        let open =
            (from..end).filter_map(|place| self.holds.get(place).as_ref()).filter(|hold| hold.is_open());
        let views = open.filter_map(|hold| {
            let reason = self.lookups().block_reasons.get(&hold.id).cloned();
            let mut view = holds::view(hold, reason, &self.clock, key);
            view.lines.retain(|line| line.reserved > 0 && store.is_none_or(|store| line.row.store == *store));
            (!view.lines.is_empty()).then_some(view)
        });
        (views.collect(), (end < count).then_some(end))
    }

    /// Recomputes the parts of the digest from every record.
    pub(crate) fn recomputed(&self) -> Sums {
        let live = self.rows.iter().filter(|row| !row.removed);
        let digests = live.map(|row| row.digest(rows::names(row, &self.stores, &self.items)));
        self.recomputed_with(Sums { stock: digests.fold(0, u128::wrapping_add), ..Sums::default() })
    }

    /// Adds the digests of all records except the rows to `sums`, which has those of the rows and of any records not in this copy.
    pub(super) fn recomputed_with(&self, mut sums: Sums) -> Sums {
        fn add(sum: &mut u128, digests: impl IntoIterator<Item = u128>) {
            *sum = digests.into_iter().fold(*sum, u128::wrapping_add);
        }
        let names = |row: RowSlot| rows::names(self.rows.get(row), &self.stores, &self.items);
        add(&mut sums.holds, self.holds().map(|hold| hold.digest(names)));
        add(&mut sums.transfers, self.transfers().map(|transfer| transfer.digest(names)));
        add(&mut sums.transfers, self.item_sums().map(|(item, totals)| totals.digest(self.items.hash(item))));
        add(&mut sums.orders, self.orders().map(Order::digest));
        add(&mut sums.registry, self.subscriptions().map(Subscription::digest));
        add(&mut sums.registry, self.letters().map(DeadLetter::digest));
        add(&mut sums.registry, self.api_keys.iter().map(ApiKey::digest));
        add(&mut sums.keys, self.keys.iter().map(|key| key.digest(DigestKind::Key)));
        add(&mut sums.keys, self.events.iter().map(|event| event.digest(DigestKind::Event)));
        add(&mut sums.keys, [self.timeline.digest(names)]);
        add(&mut sums.keys, self.agreements.iter().map(Agreement::digest));
        add(&mut sums.stock, self.extras.iter().map(|(row, extra)| extra.digest(names(row))));
        add(&mut sums.keys, self.archive_tail.iter().map(archive_tail::digest));
        add(&mut sums.keys, self.recent.iter().flatten().map(Recent::digest));
        add(&mut sums.holds, self.blocks().map(BlockReason::digest));
        add(&mut sums.registry, [labels_digest(&self.scale_labels)]);
        add(&mut sums.registry, self.catalog.iter().map(CatalogEntry::digest));
        let slots = (0..).zip(self.catalog_revisions.iter());
        add(&mut sums.registry, slots.map(|(slot, &revision)| revisions::digest(slot, revision)));
        add(&mut sums.registry, self.stocktake_records().map(|(id, record)| record.digest(id)));
        add(&mut sums.registry, self.monitors.iter().map(|(store, monitor)| monitor.digest(store)));
        add(
            &mut sums.registry,
            self.store_records.iter().map(|(store, record)| store_records::digest(store, record)),
        );
        add(&mut sums.registry, self.groups.iter().map(|(id, group)| group.digest(id)));
        sums
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frozen_state_can_be_sent_to_another_thread() {
        fn assert_thread_safe<T: Send + Sync>(_: &T) {}
        assert_thread_safe(&Inventory::new().freeze());
    }
}
