//! Rebuilds a live state from snapshot chunks, and verifies its record counts and its digest.
//!
//! A replica calls it to load a snapshot from disk or from a peer. Every rule about what a snapshot may contain belongs in
//! [`Restorer::read`] or [`check_digest`], which `check` runs too.

use std::sync::Arc;

use super::chunk::{Chunk, Counts, Header};
use super::large_tables::{FullTables, LargeTables};
use super::piece::RowHashes;
use crate::tables::api_keys::ApiKey;
use crate::tables::archive_tail::ArchiveTail;
use crate::tables::digest::Sums;
use crate::tables::groups::Group;
use crate::tables::registry::{DeadLetter, Subscription};
use crate::tables::rows::extras::RowExtra;
use crate::tables::timeline::RowTimes;
use crate::tables::transfers::ItemSums;
use crate::tables::{Hold, Order, Row, RowSlot, Transfer, rows};
use crate::{
    CatalogItem, Frozen, HoldId, HoldKind, Inventory, ItemId, MODEL_VERSION, OrderSelection, Piece,
    PieceReader, StoreId, TaggedItem,
};

/// An error in restoring a snapshot.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// The snapshot is corrupt or incomplete.
    #[error("snapshot cannot be restored: {0}")]
    Broken(String),
    /// The snapshot was written by a release with an unsupported format or model version.
    #[error("it has {0}, which this release does not know")]
    Unknown(String),
}

type RestoreResult = Result<(), RestoreError>;

impl Inventory {
    /// Restores a state from the chunks of [`crate::Frozen::chunks`], which must be in order, and rebuilds every index.
    /// It fails if a chunk is corrupt or missing, the digest does not match, or an incompatible release wrote the snapshot.
    pub fn restore(chunks: impl Iterator<Item = Vec<u8>>) -> Result<Self, RestoreError> {
        let mut reader = PieceReader::default();
        Self::assemble(chunks.map(|chunk| reader.read(&chunk)))
    }

    /// Like [`Self::restore`], for chunks that are already decoded.
    pub fn assemble(pieces: impl Iterator<Item = Result<Piece, RestoreError>>) -> Result<Self, RestoreError> {
        let (header, loading) = Restorer::read(pieces, FullTables::default())?;
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::SnapshotForgetsKeys) {
            let mut forgetful = loading.finish(&header)?;
            forgetful.keys = crate::dedup::DedupTable::default();
            return Ok(forgetful);
        }
        loading.finish(&header)
    }
}

fn corrupt(what: &str) -> RestoreError {
    RestoreError::Broken(what.to_owned())
}

/// A partly restored state, and the number of records loaded so far.
pub(super) struct Restorer<T> {
    /// The state without its rows, and without whatever else `tables` does not put into it.
    pub inventory: Inventory,
    pub tables: T,
    /// The sum of the digests of the rows, computed from the decoded records.
    pub rows_digest: u128,
    counts: Counts,
}

impl<T: LargeTables> Restorer<T> {
    /// Validates and loads every record of a snapshot.
    pub fn read(
        mut pieces: impl Iterator<Item = Result<Piece, RestoreError>>,
        tables: T,
    ) -> Result<(Box<Header>, Self), RestoreError> {
        let Some(Piece { chunk: Chunk::Header(header), .. }) = pieces.next().transpose()? else {
            return Err(corrupt("it does not begin with a header"));
        };
        if header.clock.model_version > MODEL_VERSION {
            return Err(RestoreError::Unknown(format!("model version {}", header.clock.model_version)));
        }
        let (clock, config, sums) = (header.clock.clone(), header.config.clone(), header.sums);
        let mut inventory = Inventory { clock, config, sums, ..Inventory::new() };
        inventory.holds.advance_to(inventory.clock.now);
        let mut loading = Self { inventory, tables, rows_digest: 0, counts: Counts::default() };
        for piece in pieces {
            loading.load_piece(piece?)?;
        }
        if loading.counts != header.counts {
            return Err(corrupt("its record counts do not match its header"));
        }
        Ok((header, loading))
    }

    /// Validates and loads one chunk. A chunk either adds records, or sets fields on records that an earlier chunk has added.
    fn load_piece(&mut self, Piece { chunk, hashes }: Piece) -> RestoreResult {
        match chunk {
            Chunk::Header(_) => return Err(corrupt("it has two headers")),
            Chunk::Stores(stores) => stores.iter().try_for_each(|store| self.load_store(store))?,
            Chunk::Items(items) => items.iter().try_for_each(|item| self.load_item(item))?,
            Chunk::Rows(rows) => self.load_rows(rows, hashes)?,
            Chunk::Holds(holds) => holds.into_iter().try_for_each(|hold| self.load_hold(hold))?,
            Chunk::Transfers(all) => all.into_iter().try_for_each(|transfer| self.load_transfer(transfer))?,
            Chunk::ItemSums(all) => {
                all.into_iter().try_for_each(|(item, sums)| self.load_sums(item, sums))?;
            }
            Chunk::Orders(orders) => orders.into_iter().try_for_each(|order| self.load_order(order))?,
            Chunk::Subscriptions(all) => all.into_iter().try_for_each(|one| self.load_subscription(one))?,
            Chunk::DeadLetters(all) => all.into_iter().try_for_each(|letter| self.load_letter(letter))?,
            Chunk::Keys(keys) => {
                self.counts.keys += keys.len() as u64;
                let are_new = keys.into_iter().all(|key| self.tables.add_key(&mut self.inventory, key));
                check(are_new, "a dedup record")?;
            }
            Chunk::Events(events) => {
                self.counts.events += events.len() as u64;
                let are_new =
                    events.into_iter().all(|event| self.tables.add_event(&mut self.inventory, event));
                check(are_new, "a dedup record")?;
            }
            Chunk::ApiKeys(keys) => keys.into_iter().try_for_each(|key| self.load_api_key(key))?,
            Chunk::RowTimes(rows) => rows.into_iter().try_for_each(|(row, times)| {
                let is_valid = u64::from(row) < self.counts.rows && times != RowTimes::default();
                let is_added = is_valid && self.tables.add_row_times(&mut self.inventory, row, times);
                check(is_added, "a row's timeline record")
            })?,
            Chunk::StatedChanges(changes) => changes.into_iter().try_for_each(|change| {
                check(self.inventory.timeline.restore_change(change), "a timeline change")
            })?,
            Chunk::Horizon(horizon) => {
                check(self.inventory.timeline.restore_horizon(horizon), "the timeline horizon")?;
            }
            Chunk::RowExtras(rows) => {
                rows.into_iter().try_for_each(|(row, extra)| self.load_extra(row, extra))?;
            }
            Chunk::CommittedHolds(holds) => {
                holds.into_iter().try_for_each(|hold| self.load_kind(hold, HoldKind::Committed))?;
            }
            Chunk::Blocks(blocks) => blocks.into_iter().try_for_each(|block| {
                self.load_kind(block.hold, HoldKind::Block)?;
                self.inventory.blocks.insert(block);
                Ok(())
            })?,
            Chunk::OrderDetails(details) => details.into_iter().try_for_each(|(id, detail)| {
                let set = |order: &mut Order| order.detail = Some(Box::new(detail));
                check(self.tables.complete_order(&mut self.inventory, id, set), "an order's detail")
            })?,
            Chunk::TransferDetails(details) => details.into_iter().try_for_each(|(id, detail)| {
                let set = |transfer: &mut Transfer| transfer.detail = Some(Box::new(detail));
                check(self.tables.complete_transfer(&mut self.inventory, id, set), "a transfer's detail")
            })?,
            Chunk::SubscriptionSignals(filters) => filters.into_iter().try_for_each(|(id, signals)| {
                let subscriptions = &mut self.inventory.subscriptions;
                let ix = subscriptions.find(id.uuid()).ok_or_else(|| invalid("a subscription's filter"))?;
                subscriptions.get_mut(ix).signals = signals;
                Ok(())
            })?,
            Chunk::Archive(retention, marks) => {
                self.inventory.config.retention = retention;
                self.inventory.archive = ArchiveTail::restoring(marks);
            }
            Chunk::ArchiveTail(records) => records.into_iter().try_for_each(|record| {
                let tail = &mut self.inventory.archive;
                check(Some(record.position.0) == tail.bounds().last.0.checked_add(1), "an archived record")?;
                tail.push(record);
                Ok(())
            })?,
            Chunk::OrderExtensions(all) => all.into_iter().try_for_each(|(id, extension)| {
                let set = |order: &mut Order| order.extension = Some(Box::new(extension));
                check(self.tables.complete_order(&mut self.inventory, id, set), "an order's extension")
            })?,
            Chunk::TransferExtensions(all) => all.into_iter().try_for_each(|(id, extension)| {
                let set = |transfer: &mut Transfer| {
                    let detail = transfer.detail.get_or_insert_default();
                    (detail.blocked, detail.excess) = extension;
                };
                check(self.tables.complete_transfer(&mut self.inventory, id, set), "a transfer's extension")
            })?,
            Chunk::TaggedOrders(orders) => orders.into_iter().try_for_each(|(id, tagged)| {
                let set = |order: &mut Order| order.tagged = tagged;
                check(self.tables.complete_order(&mut self.inventory, id, set), "an order's tagged fields")
            })?,
            Chunk::TaggedTransfers(transfers) => transfers.into_iter().try_for_each(|(id, tagged)| {
                let set = |transfer: &mut Transfer| transfer.tagged = tagged;
                let exists = self.tables.complete_transfer(&mut self.inventory, id, set);
                check(exists, "a transfer's tagged fields")
            })?,
            Chunk::Recent(records) => records.into_iter().try_for_each(|record| {
                check(self.inventory.recent.set(record.id, Some(record)).is_none(), "a recent record")
            })?,
            Chunk::TaggedMonitors(tags) => tags.into_iter().try_for_each(|(store, tagged)| {
                let monitors = &mut self.inventory.monitors;
                let mut monitor = monitors.get(&store).cloned().ok_or_else(|| invalid("a monitor's tags"))?;
                monitor.tagged = tagged;
                monitors.set(&store, Some(monitor));
                Ok(())
            })?,
            Chunk::LetterTimes(times) => times.into_iter().try_for_each(|(id, at_utc)| {
                let letters = &mut self.inventory.letters;
                let ix = letters.find(id.uuid()).ok_or_else(|| invalid("a dead letter's time"))?;
                letters.get_mut(ix).at_utc = Some(at_utc);
                Ok(())
            })?,
            Chunk::LetterCauses(causes) => causes.into_iter().try_for_each(|(id, cause)| {
                let letters = &mut self.inventory.letters;
                let ix = letters.find(id.uuid()).ok_or_else(|| invalid("a dead letter's cause"))?;
                letters.change(ix, |letter| letter.cause = Some(cause));
                Ok(())
            })?,
            Chunk::Agreements(agreements) => agreements.into_iter().try_for_each(|agreement| {
                let store = self.inventory.stores.find(agreement.store.as_str());
                self.inventory.agreements.restore(store.ok_or_else(|| invalid("an agreement"))?, agreement);
                Ok(())
            })?,
            Chunk::ApiKeyTimes(times) => times.into_iter().try_for_each(|(name, at_utc)| {
                let key =
                    self.inventory.api_keys.remove(&name).ok_or_else(|| invalid("an API key's time"))?;
                self.load_api_key(ApiKey { at_utc: Some(at_utc), ..key })
            })?,
            Chunk::TaggedKeys(keys) => keys.into_iter().try_for_each(|(name, tagged)| {
                let key =
                    self.inventory.api_keys.remove(&name).ok_or_else(|| invalid("an API key's secrets"))?;
                self.load_api_key(ApiKey { tagged, ..key })
            })?,
            Chunk::RowPromises(all) => {
                all.into_iter().try_for_each(|(row, (preordered, signal_basis))| {
                    self.load_extra(
                        row,
                        RowExtra { preordered, signal_basis, ..self.inventory.extras.get(row) },
                    )
                })?;
            }
            Chunk::PlannedBuffers(rows) => rows.into_iter().try_for_each(|(row, planned_buffer)| {
                self.load_extra(row, RowExtra { planned_buffer, ..self.inventory.extras.get(row) })
            })?,
            Chunk::RankingBuffers(rows) => rows.into_iter().try_for_each(|(row, ranking_buffer)| {
                self.load_extra(row, RowExtra { ranking_buffer, ..self.inventory.extras.get(row) })
            })?,
            Chunk::StoppedRows(rows) => rows.into_iter().try_for_each(|row| {
                self.load_extra(row, RowExtra { sale_stopped: true, ..self.inventory.extras.get(row) })
            })?,
            Chunk::StoreRecords(records) => records.into_iter().try_for_each(|(store, record)| {
                let number =
                    self.inventory.stores.find(store.as_str()).ok_or_else(|| invalid("a store's record"))?;
                let previous = self.inventory.store_records.set(&store, number, Some(record));
                check(previous.is_none(), "a store's record")
            })?,
            Chunk::RequireKnownStores => self.inventory.config.retention.require_known_stores = true,
            Chunk::ReceiptNoticesOff => self.inventory.config.retention.receipt_notices = false,
            Chunk::DroppedNotices(dropped) => self.inventory.clock.dropped_notices = Some(dropped),
            Chunk::Version10After(seq) => self.inventory.clock.version_10_after = seq,
            Chunk::ForcedHolds(holds) => holds.into_iter().try_for_each(|hold| {
                check(self.tables.force_hold(&mut self.inventory, hold), "a forced hold")
            })?,
            Chunk::HoldTerms(holds) => holds.into_iter().try_for_each(|(hold, terms)| {
                check(self.tables.set_hold_terms(&mut self.inventory, hold, terms), "a hold's terms")
            })?,
            Chunk::DefaultHoldTtl(ttl_ms) => self.inventory.config.retention.hold_ms = ttl_ms,
            Chunk::OrderSubscriptions(ids) => ids.into_iter().try_for_each(|id| {
                let subscriptions = &mut self.inventory.subscriptions;
                let ix = subscriptions.find(id.uuid()).ok_or_else(|| invalid("a subscription to orders"))?;
                subscriptions.get_mut(ix).order_events = true;
                Ok(())
            })?,
            Chunk::DefaultOrderTtl(ttl_ms) => self.inventory.config.retention.unpaid_order_ms = ttl_ms,
            Chunk::Catalog(entries) => {
                entries.into_iter().try_for_each(|entry| self.load_catalog_entry(entry, TaggedItem::NONE))?;
            }
            Chunk::TaggedCatalog(entries) => {
                entries.into_iter().try_for_each(|(entry, tagged)| self.load_catalog_entry(entry, tagged))?;
            }
            Chunk::ScaleLabels(rules) => _ = self.inventory.catalog.set_scale_labels(rules),
            Chunk::CatalogRevisions(revisions) => check(
                revisions.into_iter().all(|revision| self.inventory.catalog.revisions.restore(revision)),
                "a catalog revision",
            )?,
            Chunk::Stocktakes(records) => records.into_iter().try_for_each(|(id, record)| {
                check(self.tables.add_stocktake_record(&mut self.inventory, id, record), "a stocktake")
            })?,
            Chunk::Monitors(monitors) => monitors.into_iter().try_for_each(|(store, monitor)| {
                self.inventory.store_spellings.insert(&store);
                check(self.inventory.monitors.set(&store, Some(monitor)).is_none(), "a store's heartbeat")
            })?,
            Chunk::Groups(groups) => groups.into_iter().try_for_each(|view| {
                let group = Group::of(&view);
                let previous = Arc::make_mut(&mut self.inventory.groups).insert(view.group, group);
                check(previous.is_none(), "a group")
            })?,
            Chunk::GroupStrategies(groups) => groups.into_iter().try_for_each(|(id, strategy)| {
                let group = Arc::make_mut(&mut self.inventory.groups).get_mut(&id);
                group.ok_or_else(|| invalid("a group's strategy"))?.strategy = strategy;
                Ok(())
            })?,
        }
        Ok(())
    }

    /// Loads a catalog entry. `Err` is a deleted entry, of which only the id and the tagged fields remain.
    fn load_catalog_entry(
        &mut self,
        entry: Result<CatalogItem, ItemId>,
        tagged: TaggedItem,
    ) -> RestoreResult {
        let is_added = match entry {
            Ok(entry) => {
                let entry = CatalogItem { tagged, ..entry };
                self.tables.add_catalog_entry(&mut self.inventory, &entry.item, Ok(&entry))
            }
            Err(id) => self.tables.add_catalog_entry(&mut self.inventory, &id, Err(&tagged)),
        };
        check(is_added, "a catalog entry")
    }

    /// Sets the fields of a loaded row that are stored outside the row table, such as its committed and blocked quantities.
    fn load_extra(&mut self, row: RowSlot, extra: RowExtra) -> RestoreResult {
        check(u64::from(row) < self.counts.rows, "a row's additional fields")?;
        self.inventory.extras.set(row, extra);
        Ok(())
    }

    /// Sets the kind of a loaded hold. Holds are decoded as reservations, so any other kind means that it is set twice.
    fn load_kind(&mut self, hold: HoldId, kind: HoldKind) -> RestoreResult {
        let is_unset =
            self.tables.hold(&self.inventory, hold).is_some_and(|hold| hold.kind == HoldKind::Reservation);
        check(is_unset && self.tables.complete_hold(&mut self.inventory, hold, kind), "a hold's kind")
    }

    /// Interns a store id. It must get the next number, because rows refer to stores by their position in the snapshot.
    fn load_store(&mut self, store: &StoreId) -> RestoreResult {
        check(u64::from(self.inventory.intern_store(store)) == self.counts.stores, "a store")?;
        self.counts.stores += 1;
        Ok(())
    }

    fn load_item(&mut self, item: &ItemId) -> RestoreResult {
        check(u64::from(self.inventory.items.intern(item)) == self.counts.items, "an item")?;
        self.counts.items += 1;
        Ok(())
    }

    /// Loads a chunk of rows, hashing them unless `hashes` is given. Rows with a shortage are queued for the oversold index.
    fn load_rows(&mut self, rows: Vec<Row>, hashes: Option<RowHashes>) -> RestoreResult {
        let Inventory { stores, items, .. } = &self.inventory;
        let is_known = |row: &Row| (row.store as usize) < stores.len() && (row.item as usize) < items.len();
        let names = |row: &Row| is_known(row).then(|| rows::names(row, stores, items));
        let hashes = hashes.map_or_else(|| RowHashes::of(&rows, names), Ok)?;
        self.rows_digest = self.rows_digest.wrapping_add(hashes.digest);
        for (row, hash) in rows.into_iter().zip(hashes.keys) {
            if row.available < 0 {
                self.inventory.oversold.changed.insert(RowSlot::from(self.counts.rows as u32));
            }
            self.counts.rows += 1;
            self.tables.add_row(hash, row);
        }
        Ok(())
    }

    fn load_hold(&mut self, hold: Hold) -> RestoreResult {
        let rows = self.counts.rows;
        let is_valid = hold.lines.iter().all(|line| line.is_consistent() && u64::from(line.row) < rows);
        check(is_valid && self.tables.add_hold(&mut self.inventory, hold), "a hold")?;
        self.counts.holds += 1;
        Ok(())
    }

    fn load_transfer(&mut self, transfer: Transfer) -> RestoreResult {
        let rows = self.counts.rows;
        let known = [transfer.from, transfer.to].iter().all(|&row| u64::from(row) < rows);
        let is_valid = known && transfer.is_consistent();
        check(is_valid && self.tables.add_transfer(&mut self.inventory, transfer), "a transfer")?;
        self.counts.transfers += 1;
        Ok(())
    }

    fn load_sums(&mut self, item: u32, sums: ItemSums) -> RestoreResult {
        check((item as usize) < self.inventory.items.len(), "an item's transfer total")?;
        self.inventory.transfers.set_sums(item, sums);
        self.counts.item_sums += 1;
        Ok(())
    }

    /// Loads an order. Holds precede orders in a snapshot, so its hold must be loaded already and must belong to it.
    fn load_order(&mut self, order: Order) -> RestoreResult {
        let at = &mut self.inventory;
        let has_hold =
            self.tables.hold(at, order.hold).is_some_and(|hold| hold.retained_by == Some(order.id));
        check(has_hold && self.tables.add_order(at, order), "an order")?;
        self.counts.orders += 1;
        Ok(())
    }

    fn load_subscription(&mut self, subscription: Subscription) -> RestoreResult {
        let at = &mut self.inventory;
        let is_new = at.subscriptions.find(subscription.id.uuid()).is_none()
            && !at.subscriptions.has_number(subscription.number);
        check(is_new, "a subscription")?;
        at.subscriptions.insert(subscription);
        self.counts.subscriptions += 1;
        Ok(())
    }

    fn load_letter(&mut self, letter: DeadLetter) -> RestoreResult {
        let at = &mut self.inventory;
        let is_new = at.letters.find(letter.id.uuid()).is_none() && !at.letters.has_number(letter.number);
        check(is_new, "a dead letter")?;
        at.letters.insert(letter);
        self.counts.dead_letters += 1;
        Ok(())
    }

    fn load_api_key(&mut self, key: ApiKey) -> RestoreResult {
        check(self.inventory.api_keys.can_insert(&key), "an API key")?;
        self.inventory.api_keys.insert(key);
        Ok(())
    }
}

impl Restorer<FullTables> {
    /// Installs the rows, verifies the digest, and rebuilds the indexes that a snapshot does not store.
    fn finish(mut self, header: &Header) -> Result<Inventory, RestoreError> {
        self.inventory.rows = self.tables.rows.finish().ok_or_else(|| invalid("a row"))?;
        let frozen = self.inventory.freeze();
        let recomputed = frozen.recomputed_with(Sums { stock: self.rows_digest, ..Sums::default() });
        check_digest(&frozen, recomputed, header)?;
        self.inventory.update_lists();
        let open = self.inventory.orders_after(OrderSelection::Open, 0, usize::MAX);
        open.into_iter().for_each(|ix| self.inventory.index_claims(ix));
        // If a burst of holds is about to expire, index it now, while no request is waiting.
        self.inventory.holds.advance_to(self.inventory.clock.now);
        Ok(self.inventory)
    }
}

/// Compares the digest in the `header` of a snapshot of `state` with the sums that were `recomputed` from its records.
pub(super) fn check_digest(state: &Frozen, recomputed: Sums, header: &Header) -> RestoreResult {
    if !state.explains(recomputed) || state.digest().config != header.config_digest {
        return Err(corrupt("its records do not match its digest"));
    }
    Ok(())
}

/// Fails with "`what` is invalid or duplicated" unless `is_valid`.
pub(super) fn check(is_valid: bool, what: &str) -> RestoreResult {
    if is_valid { Ok(()) } else { Err(invalid(what)) }
}

pub(super) fn invalid(what: &str) -> RestoreError {
    RestoreError::Broken(format!("{what} is invalid or duplicated"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ClusterTime, Command, Entry, HoldId, Key, Line, Quantity, Request, codec};

    fn request(command: Command, key: u128) -> Request {
        Request { command, key: Some(Key { id: key, fingerprint: 0 }), actor: None }
    }

    /// Returns the snapshot chunks of a state with one row, one open hold and two idempotency keys.
    fn chunks() -> Vec<Vec<u8>> {
        let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap());
        let line = Line { store: store.clone(), item: item.clone(), qty: Quantity::new(2).unwrap() };
        let reserve = Command::Reserve {
            hold: HoldId::from_uuid(uuid::Uuid::from_u128(1)),
            lines: vec![line],
            ttl_ms: Some(1000),
            allow_partial: false,
            owner: None,
        };
        let requests = vec![request(Command::CreateSku { store, item, opening: 5 }, 1), request(reserve, 2)];
        let mut inventory = Inventory::new();
        inventory.apply(&Entry { stamp: ClusterTime(7), utc_offset_ms: Some(1), requests });
        inventory.freeze().chunks().collect()
    }

    #[test]
    fn a_snapshot_round_trips() {
        let restored = Inventory::restore(chunks().into_iter()).unwrap();
        assert_eq!(restored.freeze().chunks().collect::<Vec<_>>(), chunks());
        assert_eq!(restored.stats().holds_open, 1);
        let assembled = Inventory::assemble(chunks().iter().map(|chunk| Piece::read(chunk))).unwrap();
        assert_eq!(assembled.freeze().chunks().collect::<Vec<_>>(), chunks());
    }

    #[test]
    fn missing_duplicate_and_corrupt_chunks_are_detected() {
        let whole = chunks();
        for place in 0..whole.len() {
            let mut fewer = whole.clone();
            fewer.remove(place);
            assert!(Inventory::restore(fewer.into_iter()).is_err(), "without chunk {place}");
            let mut more = whole.clone();
            more.insert(place, whole[place].clone());
            assert!(Inventory::restore(more.into_iter()).is_err(), "chunk {place} twice");
            for byte in 0..whole[place].len() {
                let mut damaged = whole.clone();
                damaged[place][byte] ^= 1;
                assert!(Inventory::restore(damaged.into_iter()).is_err(), "chunk {place}, byte {byte}");
            }
        }
    }

    #[test]
    fn a_newer_model_version_is_reported_as_unknown_rather_than_corrupt() {
        let mut whole = chunks();
        let Chunk::Header(mut header) = codec::decode(&whole[0]).unwrap() else { panic!("a header") };
        header.clock.model_version = MODEL_VERSION + 1;
        whole[0] = codec::encode(&Chunk::Header(header));
        assert!(matches!(Inventory::restore(whole.into_iter()), Err(RestoreError::Unknown(_))));
    }

    #[test]
    fn the_digest_covers_clock_and_settings() {
        let mut whole = chunks();
        let Chunk::Header(mut header) = codec::decode(&whole[0]).unwrap() else { panic!("a header") };
        header.clock.now = ClusterTime(8);
        whole[0] = codec::encode(&Chunk::Header(header));
        let error = Inventory::restore(whole.into_iter()).err().unwrap();
        assert_eq!(error.to_string(), "snapshot cannot be restored: its records do not match its digest");
    }
}
