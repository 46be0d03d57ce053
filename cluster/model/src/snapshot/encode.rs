//! Encodes a [`Frozen`] state as snapshot chunks. Their order is storage format.

use serde::Serialize;

use super::chunk::{Chunk, Counts, Header};
use crate::tables::agreements::Agreement;
use crate::tables::api_keys::ApiKey;
use crate::tables::holds::terms::HoldTerms;
use crate::tables::registry::{DeadLetter, Subscription};
use crate::tables::{Hold, HoldLine, Order};
use crate::{ARCHIVE_VERSION, ArchivedRecord, CatalogItem, Frozen, HoldKind, ItemId, TaggedItem, codec};

/// The maximum size of a chunk, measured in bytes before encoding. A larger record gets a chunk of its own.
const CHUNK_BYTES: usize = 128 << 10;

impl Frozen {
    /// Encodes the state as chunks of bounded size. Each chunk starts with the format byte.
    pub fn chunks(&self) -> impl Iterator<Item = Vec<u8>> + Send + '_ {
        self.chunks_with(self.header(), batches(self.rows.iter().cloned(), size_of_val, Chunk::Rows))
    }

    /// Like [`Self::chunks`], but frees each page of rows once it is encoded, so that the live state need not copy the page on its next
    /// write. Afterwards this state is only good for [`Self::check_snapshot`].
    pub fn draining_chunks(&mut self) -> impl Iterator<Item = Vec<u8>> + Send + '_ {
        let header = self.header();
        // The check recognises stranded units by their rows.
        let may_have_stranded_units = self.model_version() == crate::SHOP_FLOOR_VERSION;
        let rows = if may_have_stranded_units { self.rows.clone() } else { std::mem::take(&mut self.rows) };
        self.chunks_with(header, batches(rows.drain(), size_of_val, Chunk::Rows))
    }

    /// Encodes all chunks in their fixed order. The caller supplies the `rows`, so that it can borrow or drain them.
    fn chunks_with<'a>(
        &'a self,
        header: Header,
        rows: Chunks<'a>,
    ) -> impl Iterator<Item = Vec<u8>> + Send + 'a {
        let header = Chunk::Header(Box::new(header));
        let has_archive = self.clock.model_version >= ARCHIVE_VERSION;
        let hold_bytes = |hold: &Hold| size_of::<Hold>() + hold.lines.len() * size_of::<HoldLine>();
        let order_bytes = |order: &Order| size_of::<Order>() + size_of_val(&order.payments[..]);
        let subscription_bytes =
            |subscription: &Subscription| size_of::<Subscription>() + subscription.url.as_str().len();
        let letter_bytes = |letter: &DeadLetter| usize::try_from(letter.bytes()).unwrap_or(usize::MAX);
        in_turn([
            Box::new(std::iter::once(header)),
            batches(self.stores.iter().cloned(), |name| name.as_str().len() + 1, Chunk::Stores),
            batches(self.items.iter().cloned(), |name| name.as_str().len() + 1, Chunk::Items),
            rows,
            batches(self.holds().cloned(), hold_bytes, Chunk::Holds),
            batches(self.transfers().cloned(), size_of_val, Chunk::Transfers),
            batches(self.item_sums(), size_of_val, Chunk::ItemSums),
            batches(self.orders().cloned(), order_bytes, Chunk::Orders),
            batches(self.subscriptions().cloned(), subscription_bytes, Chunk::Subscriptions),
            batches(self.letters().cloned(), letter_bytes, Chunk::DeadLetters),
            batches(self.keys.iter().cloned(), size_of_val, Chunk::Keys),
            batches(self.events.iter().cloned(), size_of_val, Chunk::Events),
            batches(self.api_keys.iter().cloned(), ApiKey::bytes, Chunk::ApiKeys),
            batches(self.timeline.rows(), size_of_val, Chunk::RowTimes),
            batches(self.timeline.changes(), size_of_val, Chunk::StatedChanges),
            optional(self.timeline.horizon().map(Chunk::Horizon)),
            self.detail_chunks(),
            optional(has_archive.then_some(Chunk::Archive(self.config.retention, self.archive))),
            batches(self.archive_tail.iter().cloned(), ArchivedRecord::size_bytes, Chunk::ArchiveTail),
            self.version_7_chunks(),
            self.tagged_chunks(),
            self.version_10_chunks(),
            self.version_11_chunks(),
        ])
        .map(|chunk| codec::encode(&chunk))
    }

    /// The chunks for the fields and records of model versions 8 and 9. Fields at their default are omitted.
    fn tagged_chunks(&self) -> Chunks<'_> {
        let orders = self.orders().filter_map(|order| Some((order.id, order.tagged.if_any()?.clone())));
        let transfers = self.transfers().filter_map(|it| Some((it.id, it.tagged.if_any()?.clone())));
        let monitors =
            self.monitors.iter().filter_map(|(store, it)| Some((store.clone(), it.tagged.if_any()?.clone())));
        let buffers = self.extras.iter().map(|(row, extra)| (row, extra.ranking_buffer));
        let keys =
            self.api_keys.iter().filter_map(|key| Some((key.name.clone(), key.tagged.if_any()?.clone())));
        let strategies =
            self.groups.iter().filter_map(|(id, group)| Some((id.clone(), group.strategy.unless_default()?)));
        let causes = self.letters().filter_map(|letter| Some((letter.id, letter.cause.clone()?)));
        let stores = self.store_records.iter().map(|(id, record)| (id.clone(), record.clone()));
        let stopped = self.extras.iter().filter(|(_, extra)| extra.sale_stopped).map(|(row, _)| row);
        in_turn([
            batches(orders, encoded_bytes, Chunk::TaggedOrders),
            batches(transfers, encoded_bytes, Chunk::TaggedTransfers),
            batches(self.recent.iter().flatten().cloned(), encoded_bytes, Chunk::Recent),
            batches(monitors, encoded_bytes, Chunk::TaggedMonitors),
            batches(self.catalog_revisions.iter().copied(), size_of_val, Chunk::CatalogRevisions),
            batches(self.scale_labels.iter().cloned(), encoded_bytes, Chunk::ScaleLabels),
            batches(buffers.filter(|&(_, units)| units > 0), size_of_val, Chunk::RankingBuffers),
            batches(strategies, encoded_bytes, Chunk::GroupStrategies),
            batches(keys, encoded_bytes, Chunk::TaggedKeys),
            batches(causes, encoded_bytes, Chunk::LetterCauses),
            batches(self.agreements.iter().cloned(), Agreement::size_bytes, Chunk::Agreements),
            batches(stores, encoded_bytes, Chunk::StoreRecords),
            batches(stopped, size_of_val, Chunk::StoppedRows),
            optional(self.config.retention.require_known_stores.then_some(Chunk::RequireKnownStores)),
        ])
    }

    /// The chunks for the fields and tables that model version 7 adds. Fields at their default are omitted.
    fn version_7_chunks(&self) -> Chunks<'_> {
        let orders = self.orders().filter_map(|order| Some((order.id, order.extension.as_deref()?.clone())));
        let transfers = self.transfers().filter_map(|transfer| Some((transfer.id, transfer.extension()?)));
        let letters = self.letters().filter_map(|letter| Some((letter.id, letter.at_utc?)));
        let keys = self.api_keys.iter().filter_map(|key| Some((key.name.clone(), key.at_utc?)));
        let promises = self.extras.iter().filter_map(|(row, extra)| Some((row, extra.promises()?)));
        let buffers = self.extras.iter().map(|(row, extra)| (row, extra.planned_buffer));
        let catalog = self
            .catalog
            .iter()
            .map(|entry| (entry.view().ok_or_else(|| entry.item()), entry.kept_tags().clone()));
        let monitors = self.monitors.iter().map(|(store, monitor)| (store.clone(), monitor.clone()));
        in_turn([
            batches(orders, encoded_bytes, Chunk::OrderExtensions),
            batches(transfers, encoded_bytes, Chunk::TransferExtensions),
            batches(letters, size_of_val, Chunk::LetterTimes),
            batches(keys, encoded_bytes, Chunk::ApiKeyTimes),
            batches(promises, size_of_val, Chunk::RowPromises),
            batches(
                catalog,
                |(entry, tags)| encoded_bytes(entry) + tags.if_any().map_or(0, encoded_bytes),
                catalog_chunk,
            ),
            batches(monitors, encoded_bytes, Chunk::Monitors),
            batches(self.stocktake_records(), encoded_bytes, Chunk::Stocktakes),
            batches(buffers.filter(|&(_, units)| units > 0), size_of_val, Chunk::PlannedBuffers),
            optional(
                Some(self.config.retention.unpaid_order_ms).filter(|&ms| ms > 0).map(Chunk::DefaultOrderTtl),
            ),
        ])
    }

    fn version_10_chunks(&self) -> Chunks<'_> {
        let raise = Some(self.clock.version_10_after).filter(|seq| seq.0 > 0);
        let forced = self.holds().filter(|hold| hold.is_forced).map(|hold| hold.id);
        let subscriptions = self.subscriptions().filter(|known| known.order_events).map(|known| known.id);
        in_turn([
            optional(raise.map(Chunk::Version10After)),
            batches(forced, size_of_val, Chunk::ForcedHolds),
            batches(subscriptions, size_of_val, Chunk::OrderSubscriptions),
            optional((!self.config.retention.receipt_notices).then_some(Chunk::ReceiptNoticesOff)),
            optional(self.clock.dropped_notices.map(Chunk::DroppedNotices)),
        ])
    }

    fn version_11_chunks(&self) -> Chunks<'_> {
        let terms = self.holds().map(|hold| (hold.id, hold.terms));
        let ttl_ms = Some(self.config.retention.hold_ms).filter(|&ms| ms > 0);
        in_turn([
            batches(terms.filter(|(_, terms)| *terms != HoldTerms::default()), size_of_val, Chunk::HoldTerms),
            optional(ttl_ms.map(Chunk::DefaultHoldTtl)),
        ])
    }

    /// The chunks of model version 5. A state that uses none of its features has none.
    fn detail_chunks(&self) -> Chunks<'_> {
        let committed = self.holds().filter(|hold| hold.kind == HoldKind::Committed).map(|hold| hold.id);
        let orders = self.orders().filter_map(|order| Some((order.id, order.detail.as_deref()?.clone())));
        let transfers =
            self.transfers().filter_map(|transfer| Some((transfer.id, transfer.detail.as_deref()?.clone())));
        let with_signals = self.subscriptions().filter(|known| !known.signals.is_empty());
        let signals = with_signals.map(|known| (known.id, known.signals));
        let groups = self.groups.iter().map(|(id, group)| group.view(id));
        in_turn([
            batches(self.extras.iter(), size_of_val, Chunk::RowExtras),
            batches(committed, size_of_val, Chunk::CommittedHolds),
            batches(self.blocks().cloned(), encoded_bytes, Chunk::Blocks),
            batches(orders, encoded_bytes, Chunk::OrderDetails),
            batches(transfers, encoded_bytes, Chunk::TransferDetails),
            batches(signals, size_of_val, Chunk::SubscriptionSignals),
            batches(groups, encoded_bytes, Chunk::Groups),
        ])
    }

    fn header(&self) -> Header {
        let counts = Counts {
            stores: self.stores.len() as u64,
            items: self.items.len() as u64,
            rows: self.rows.len() as u64,
            holds: self.holds().count() as u64,
            transfers: self.transfers().count() as u64,
            item_sums: self.item_sums().count() as u64,
            orders: self.orders().count() as u64,
            subscriptions: self.subscriptions().count() as u64,
            dead_letters: self.letters().count() as u64,
            keys: self.keys.len(),
            events: self.events.len(),
        };
        let (clock, config) = (self.clock.clone(), self.config.clone());
        Header { clock, config, sums: self.sums, config_digest: self.digest().config, counts }
    }
}

/// Uses the chunk without tagged fields if no entry has any, so that earlier releases can read it.
fn catalog_chunk(entries: Vec<(Result<CatalogItem, ItemId>, TaggedItem)>) -> Chunk {
    if entries.iter().any(|(_, tags)| tags.if_any().is_some()) {
        Chunk::TaggedCatalog(entries)
    } else {
        Chunk::Catalog(entries.into_iter().map(|(entry, _)| entry).collect())
    }
}

fn encoded_bytes<T: Serialize>(record: &T) -> usize {
    codec::encode(record).len()
}

/// Boxed, because the optimiser is very slow on a chain of forty iterators.
type Chunks<'a> = Box<dyn Iterator<Item = Chunk> + Send + 'a>;

fn optional<'a>(chunk: Option<Chunk>) -> Chunks<'a> {
    Box::new(chunk.into_iter())
}

fn in_turn<'a, const N: usize>(parts: [Chunks<'a>; N]) -> Chunks<'a> {
    Box::new(parts.into_iter().flatten())
}

/// Groups records into chunks of bounded size.
fn batches<'a, T: Send + 'a>(
    records: impl Iterator<Item = T> + Send + 'a,
    bytes_of: impl Fn(&T) -> usize + Send + 'a,
    chunk: fn(Vec<T>) -> Chunk,
) -> Chunks<'a> {
    let mut records = records.peekable();
    Box::new(std::iter::from_fn(move || {
        let mut batch = vec![records.next()?];
        let mut bytes = bytes_of(&batch[0]);
        while let Some(record) = records.next_if(|record| bytes + bytes_of(record) <= CHUNK_BYTES) {
            bytes += bytes_of(&record);
            batch.push(record);
        }
        Some(chunk(batch))
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tables::transfers::ItemSums;

    #[test]
    fn chunks_are_bounded_and_an_oversized_record_gets_its_own_chunk() {
        let sizes = [1, CHUNK_BYTES - 1, 1, CHUNK_BYTES + 1, 2];
        let records = sizes.iter().map(|&bytes| u32::try_from(bytes).unwrap());
        let grouped = batches(
            records,
            |&bytes| bytes as usize,
            |batch| Chunk::ItemSums(batch.into_iter().map(|bytes| (bytes, ItemSums::default())).collect()),
        );
        let lengths: Vec<usize> = grouped
            .map(|chunk| match chunk {
                Chunk::ItemSums(batch) => batch.len(),
                _ => 0,
            })
            .collect();
        assert_eq!(lengths, [2, 1, 1, 1]);
    }
}
