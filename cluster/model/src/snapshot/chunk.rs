//! The chunks of a snapshot. [`Chunk`] and everything in it is a storage format.

use serde::{Deserialize, Serialize};

use crate::dedup::DedupRecord;
use crate::tables::agreements::Agreement;
use crate::tables::api_keys::{ApiKey, TaggedKey};
use crate::tables::archive_tail::ArchiveMarks;
use crate::tables::clock::Clock;
use crate::tables::digest::Sums;
use crate::tables::holds::BlockReason;
use crate::tables::holds::terms::HoldTerms;
use crate::tables::monitors::{Monitor, TaggedMonitor};
use crate::tables::orders::{OrderExtension, OrderTags};
use crate::tables::recent::Recent;
use crate::tables::registry::{DeadLetter, Subscription};
use crate::tables::rows::extras::RowExtra;
use crate::tables::stocktakes::StocktakeRecord;
use crate::tables::timeline::{Horizon, RowTimes, StatedChange};
use crate::tables::transfers::ItemSums;
use crate::tables::{Hold, Order, Row, RowSlot, Transfer};
use crate::types::replies::detail::TransferExtension;
use crate::{
    Actor, ArchivedRecord, CatalogItem, Config, DeadLetterId, GroupId, GroupView, HoldId, ItemId,
    LetterCause, OrderDetail, OrderId, Retention, ScaleLabel, SignalBasis, Signals, StoreId, Strategy,
    SubscriptionId, TaggedItem, TaggedTransfer, TransferDetail, TransferId, UtcMillis,
};

/// One chunk of a snapshot. The header comes first and counts the records that follow, so that a missing chunk is detected.
#[derive(Serialize, Deserialize)]
pub(super) enum Chunk {
    Header(Box<Header>),
    Stores(Vec<StoreId>),
    Items(Vec<ItemId>),
    Rows(Vec<Row>),
    Holds(Vec<Hold>),
    Transfers(Vec<Transfer>),
    ItemSums(Vec<(u32, ItemSums)>),
    Orders(Vec<Order>),
    Subscriptions(Vec<Subscription>),
    DeadLetters(Vec<DeadLetter>),
    Keys(Vec<DedupRecord>),
    Events(Vec<DedupRecord>),
    /// A batch of API keys. The snapshot header's format predates this variant and the later ones, so the header does not count
    /// their records. The digest detects a missing chunk instead.
    ApiKeys(Vec<ApiKey>),
    RowTimes(Vec<(RowSlot, RowTimes)>),
    StatedChanges(Vec<StatedChange>),
    Horizon(Horizon),
    RowExtras(Vec<(RowSlot, RowExtra)>),
    /// This and the following variants complete records of earlier chunks, whose encoding predates these fields.
    CommittedHolds(Vec<HoldId>),
    Blocks(Vec<BlockReason>),
    OrderDetails(Vec<(OrderId, OrderDetail)>),
    TransferDetails(Vec<(TransferId, TransferDetail)>),
    SubscriptionSignals(Vec<(SubscriptionId, Signals)>),
    Groups(Vec<GroupView>),
    /// The settings and counters of model version 6. The records of the archive tail follow it.
    Archive(Retention, ArchiveMarks),
    ArchiveTail(Vec<ArchivedRecord>),
    /// This and the following variants have the fields of model version 7.
    OrderExtensions(Vec<(OrderId, OrderExtension)>),
    TransferExtensions(Vec<(TransferId, TransferExtension)>),
    LetterTimes(Vec<(DeadLetterId, UtcMillis)>),
    ApiKeyTimes(Vec<(Actor, UtcMillis)>),
    RowPromises(Vec<(RowSlot, (u64, SignalBasis))>),
    /// Catalog entries in the order of their slots. A deleted one has only its id.
    Catalog(Vec<Result<CatalogItem, ItemId>>),
    Monitors(Vec<(StoreId, Monitor)>),
    Stocktakes(Vec<(crate::StocktakeId, StocktakeRecord)>),
    PlannedBuffers(Vec<(RowSlot, u64)>),
    DefaultOrderTtl(u64),
    /// This and the following variants have the fields and records from model version 8 on.
    TaggedOrders(Vec<(OrderId, OrderTags)>),
    TaggedTransfers(Vec<(TransferId, TaggedTransfer)>),
    Recent(Vec<Recent>),
    TaggedMonitors(Vec<(StoreId, TaggedMonitor)>),
    /// In the order of the catalog's slots.
    CatalogRevisions(Vec<u64>),
    /// Takes the place of a `Catalog` chunk in which some entry has tagged fields.
    TaggedCatalog(Vec<(Result<CatalogItem, ItemId>, TaggedItem)>),
    ScaleLabels(Vec<ScaleLabel>),
    RankingBuffers(Vec<(RowSlot, u64)>),
    GroupStrategies(Vec<(GroupId, Strategy)>),
    TaggedKeys(Vec<(Actor, TaggedKey)>),
    LetterCauses(Vec<(DeadLetterId, Box<LetterCause>)>),
    Agreements(Vec<Agreement>),
    StoreRecords(Vec<(StoreId, crate::StoreRecord)>),
    StoppedRows(Vec<RowSlot>),
    RequireKnownStores,
    /// This and the following variants have the fields of model version 10.
    Version10After(crate::Seq),
    ForcedHolds(Vec<HoldId>),
    OrderSubscriptions(Vec<SubscriptionId>),
    ReceiptNoticesOff,
    DroppedNotices((u64, UtcMillis)),
    /// This and the following variant have the fields of model version 11.
    HoldTerms(Vec<(HoldId, HoldTerms)>),
    DefaultHoldTtl(u64),
}

#[derive(Serialize, Deserialize)]
pub(super) struct Header {
    pub clock: Clock,
    pub config: Config,
    pub sums: Sums,
    /// The part of the digest that covers the clock and the settings.
    pub config_digest: u128,
    pub counts: Counts,
}

/// The number of records of each kind in a snapshot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Counts {
    pub stores: u64,
    pub items: u64,
    pub rows: u64,
    pub holds: u64,
    pub transfers: u64,
    pub item_sums: u64,
    pub orders: u64,
    pub subscriptions: u64,
    pub dead_letters: u64,
    pub keys: u64,
    pub events: u64,
}
