//! Read accessors: views of single records, paginated lists, statistics and the digest.
//!
//! The node serves its read routes from them, and `apply` builds replies from the same views.

use xxhash_rust::xxh3::xxh3_128;

use crate::dedup::StateReader;
use crate::tables::archive_tail::ArchiveMarks;
use crate::tables::clock::Clock;
use crate::tables::recent::{Class, REVIEW_DELAY_MS};
use crate::tables::registry::{DeadLetter, RegistryRecord, Subscription};
use crate::tables::{DigestKind, Hold, Order, RowSlot, Transfer, digest, holds, rows};
use crate::types::stores::reporter::PackedReports;
use crate::version::Rules;
use crate::{
    ARCHIVE_VERSION, ClusterTime, Command, Config, DeadLetterId, DeadLetterView, Digest, HoldId, HoldKind,
    HoldView, Inventory, ItemId, LetterStatus, Line, OrderId, OrderSelection, OrderStatus, OrderView,
    Quantity, Reason, RowKey, RowView, Seq, StoreId, SubscriptionId, SubscriptionView, TaggedItem,
    TaggedTransfer, TransferDetail, TransferId, TransferView, codec,
};

/// The interval between ticks while records wait to be archived, in milliseconds. It paces the eviction of a large backlog.
const EVICTION_TICK_MS: u64 = 10;

/// One page of a paginated list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page<T> {
    /// The records, in creation order.
    pub items: Vec<T>,
    /// The cursor to pass as `after` for the next page, or `None` on the last page.
    pub next: Option<u64>,
}

/// The number of records of each kind in the state.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Stats {
    /// The number of stock rows.
    pub rows: u64,
    /// The number of holds that still reserve stock.
    pub holds_open: u64,
    /// The number of ended holds that are still retained.
    pub holds_ended: u64,
    /// The number of retained ended holds of which at least one unit was sold.
    pub holds_confirmed: u64,
    /// The number of retained ended holds that were released.
    pub holds_released: u64,
    /// The number of retained ended holds that expired.
    pub holds_expired: u64,
    /// The number of open holds that are overdue but that no entry has expired yet.
    pub holds_due: u64,
    /// The number of transfers with goods in transit.
    pub transfers_open: u64,
    /// The number of orders that await payment.
    pub orders_placed: u64,
    /// The number of ended orders that are still retained.
    pub orders_ended: u64,
    /// The number of orders with a refund due.
    pub refunds_due: u64,
    /// The number of webhook subscriptions.
    pub subscriptions: u64,
    /// The number of stored dead letters.
    pub dead_letters: u64,
    /// The number of retained idempotency keys.
    pub keys: u64,
    /// The number of store events that are retained for deduplication.
    pub events: u64,
}

impl Inventory {
    /// The cluster time of the last applied entry.
    #[must_use]
    pub fn now(&self) -> ClusterTime {
        self.clock.now
    }

    /// The milliseconds to add to cluster time to get UTC, or `None` until an entry has set the offset.
    #[must_use]
    pub fn utc_offset_ms(&self) -> Option<i64> {
        self.clock.utc_offset_ms
    }

    /// The sequence number of the last ledger record.
    #[must_use]
    pub fn last_seq(&self) -> Seq {
        self.clock.last_seq
    }

    /// The sequence number of the oldest retained ledger record.
    #[must_use]
    pub fn ledger_start(&self) -> Seq {
        self.clock.ledger_start
    }

    /// The model version that the cluster currently runs, which selects the rules that the state machine applies.
    #[must_use]
    pub fn model_version(&self) -> u32 {
        self.clock.model_version
    }

    /// The settings in force.
    #[must_use]
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// The digest of the state. It is cheap, because every change updates it incrementally.
    #[must_use]
    pub fn digest(&self) -> Digest {
        Digest {
            stock: self.sums.stock,
            holds: self.sums.holds,
            transfers: self.sums.transfers,
            orders: self.sums.orders,
            registry: self.sums.registry,
            keys: self.sums.keys,
            config: config_digest(&self.clock, &self.config, self.archive.marks()),
        }
    }

    /// Looks up a stock row.
    #[must_use]
    pub fn row(&self, store: &StoreId, item: &ItemId) -> Option<RowView> {
        self.find_row(store, item).map(|ix| self.row_view(ix))
    }

    /// A page of up to `limit` of a store's rows. `after` is the previous page's cursor.
    #[must_use]
    pub fn rows_of_store(&self, store: &StoreId, after: Option<u64>, limit: usize) -> Page<RowView> {
        self.page(self.slots_in_store(store), after, limit)
    }

    /// A page of up to `limit` of an item's rows across all stores. `after` is the previous page's cursor.
    #[must_use]
    pub fn rows_of_item(&self, item: &ItemId, after: Option<u64>, limit: usize) -> Page<RowView> {
        self.page(self.item_slots(item), after, limit)
    }

    /// A page of `rows`, which must be in creation order. The cursor is the creation number of the last row returned.
    fn page(&self, rows: &[RowSlot], after: Option<u64>, limit: usize) -> Page<RowView> {
        let number = |ix: RowSlot| self.rows.get(ix).number.get();
        let start = after.map_or(0, |after| rows.partition_point(|&ix| number(ix) <= after));
        let end = rows.len().min(start.saturating_add(limit));
        let items: Vec<RowView> = rows[start..end].iter().map(|&ix| self.row_view(ix)).collect();
        let next = if end < rows.len() { rows[..end].last().map(|&ix| number(ix)) } else { None };
        Page { items, next }
    }

    /// Looks up a hold that is in memory. [`crate::History`] also finds archived ones.
    #[must_use]
    pub fn hold(&self, hold: HoldId) -> Option<HoldView> {
        self.hold_record(hold).map(|hold| self.hold_view(hold))
    }

    /// Looks up a transfer that is in memory. [`crate::History`] also finds archived ones.
    #[must_use]
    pub fn transfer(&self, transfer: TransferId) -> Option<TransferView> {
        self.transfer_record(transfer).map(|transfer| self.transfer_view(transfer))
    }

    /// Looks up an order that is in memory. [`crate::History`] also finds archived ones.
    #[must_use]
    pub fn order(&self, order: OrderId) -> Option<OrderView> {
        self.order_record(order).map(|order| self.order_view(order))
    }

    /// A page of up to `limit` orders, optionally filtered by status. `after` is the previous page's cursor.
    #[must_use]
    pub fn orders(&self, status: Option<OrderStatus>, after: Option<u64>, limit: usize) -> Page<OrderView> {
        self.page_of_orders(status.map_or(OrderSelection::All, OrderSelection::Status), after, limit)
    }

    /// A page of up to `limit` orders with a refund due. `after` is the previous page's cursor.
    #[must_use]
    pub fn orders_with_refund_due(&self, after: Option<u64>, limit: usize) -> Page<OrderView> {
        self.page_of_orders(OrderSelection::RefundDue, after, limit)
    }

    fn page_of_orders(&self, selection: OrderSelection, after: Option<u64>, limit: usize) -> Page<OrderView> {
        // An extra order shows that another page follows.
        let mut found = self.orders_after(selection, after.unwrap_or(0), limit.saturating_add(1));
        let is_last = found.len() <= limit;
        found.truncate(limit);
        let orders = || found.iter().map(|&ix| self.orders.get(ix));
        let next = if is_last { None } else { orders().next_back().map(|order| order.made_seq) };
        Page { items: orders().map(|order| self.order_view(order)).collect(), next }
    }

    /// Looks up a subscription, including its secrets.
    #[must_use]
    pub fn subscription(&self, id: SubscriptionId) -> Option<SubscriptionView> {
        self.subscriptions.find(id.uuid()).map(|ix| subscription_view(self.subscriptions.get(ix)))
    }

    /// Whether a subscription gets order events instead of movements.
    #[must_use]
    pub fn subscribes_to_orders(&self, id: SubscriptionId) -> bool {
        self.subscriptions.find(id.uuid()).is_some_and(|ix| self.subscriptions.get(ix).order_events)
    }

    /// The last ledger record written before the upgrade to model version 10, or `None` below that version.
    #[must_use]
    pub const fn version_10_after(&self) -> Option<Seq> {
        if self.rules().sellable_on_movements { Some(self.clock.version_10_after) } else { None }
    }

    /// A page of up to `limit` subscriptions, optionally filtered by store. `after` is the previous page's cursor.
    #[must_use]
    pub fn subscriptions(
        &self,
        store: Option<&StoreId>,
        after: Option<u64>,
        limit: usize,
    ) -> Page<SubscriptionView> {
        let found = self.subscriptions.page(store, after.unwrap_or(0), limit.saturating_add(1));
        numbered_page(&found, limit, subscription_view)
    }

    /// Looks up a dead letter.
    #[must_use]
    pub fn dead_letter(&self, id: DeadLetterId) -> Option<DeadLetterView> {
        self.letters.find(id.uuid()).map(|ix| self.letter_view(self.letters.get(ix)))
    }

    /// A page of up to `limit` dead letters, optionally filtered by store and status. `after` is the previous page's cursor.
    #[must_use]
    pub fn dead_letters(
        &self,
        store: Option<&StoreId>,
        status: Option<LetterStatus>,
        after: Option<u64>,
        limit: usize,
    ) -> Page<DeadLetterView> {
        let fitting = self.letters.matching(store, status, after.unwrap_or(0));
        let found: Vec<_> = fitting.take(limit.saturating_add(1)).collect();
        numbered_page(&found, limit, |letter| self.letter_view(letter))
    }

    pub(super) fn letter_view(&self, letter: &DeadLetter) -> DeadLetterView {
        DeadLetterView {
            letter: letter.id,
            store: letter.store.clone(),
            direction: letter.direction,
            status: letter.status,
            reason: letter.reason.clone(),
            body: letter.body.clone(),
            at: letter.at,
            at_utc: letter.at_utc.unwrap_or_else(|| letter.at.to_utc(self.clock.utc().1)),
        }
    }

    /// The number of paid orders that have committed units.
    #[must_use]
    pub fn orders_awaiting_fulfillment(&self) -> u64 {
        self.orders.open_count() - self.orders.count(OrderStatus::Placed)
    }

    /// The earliest deadline of any open hold.
    #[must_use]
    pub fn next_deadline(&self) -> Option<ClusterTime> {
        self.holds.next_due().map(|(deadline, _)| deadline)
    }

    /// The earliest time at which the leader should propose a tick: a hold expires, a store becomes silent, a pause begins or ends, a
    /// review is due, records wait to be archived, or a burst of expiring holds must be indexed. The last may differ between members.
    #[must_use]
    pub fn next_tick(&self) -> Option<ClusterTime> {
        let eviction = self.has_eviction_backlog().then(|| self.clock.now.plus(EVICTION_TICK_MS));
        let silence = self.monitors.next_due().map(|(deadline, _)| *deadline);
        let review = self.recent.oldest(Class::Reviews).map(|since| since.plus(REVIEW_DELAY_MS));
        let (now_utc, _) = self.clock.utc();
        let ms_until = |at: crate::UtcMillis| at.0.saturating_sub(now_utc.0).max(0).unsigned_abs();
        let pause = self.store_records.next_change().map(|(at, _)| self.clock.now.plus(ms_until(*at)));
        let indexing = self.holds.next_indexing_time();
        [self.next_deadline(), silence, pause, review, indexing, eviction].into_iter().flatten().min()
    }

    /// Whether an order has a due refund that does not wait for a capture.
    #[must_use]
    pub fn has_refund_to_pay(&self, order: OrderId) -> bool {
        self.order_record(order).is_some_and(Order::has_refund_to_pay)
    }

    /// The number of orders with a held refund.
    #[must_use]
    pub fn held_refund_count(&self) -> u64 {
        self.orders.refund_held_count()
    }

    /// Counts the records of each kind.
    #[must_use]
    pub fn stats(&self) -> Stats {
        let [holds_confirmed, holds_released, holds_expired] = self.holds.ended_as();
        Stats {
            rows: self.rows.count(),
            holds_open: self.holds.open_count(),
            holds_ended: self.holds.ended_count(),
            holds_confirmed,
            holds_released,
            holds_expired,
            holds_due: self.holds.due_count(),
            transfers_open: self.transfers.open_count(),
            orders_placed: self.orders.count(OrderStatus::Placed),
            orders_ended: self.orders.len() - self.orders.open_count(),
            refunds_due: self.orders.refund_due_count(),
            subscriptions: self.subscriptions.len(),
            dead_letters: self.letters.len(),
            keys: self.keys.len(),
            events: self.events.len(),
        }
    }

    pub(crate) fn row_view(&self, ix: RowSlot) -> RowView {
        rows::view(self.rows.get(ix), self.row_key(ix), self.extras.get(ix), self.transfers.incoming(ix))
    }

    pub(crate) fn row_key(&self, ix: RowSlot) -> RowKey {
        rows::key(self.rows.get(ix), &self.stores, &self.items)
    }

    pub(crate) fn hold_view(&self, hold: &Hold) -> HoldView {
        holds::view(hold, self.block_reason(hold).cloned(), &self.clock, |row| self.row_key(row))
    }

    pub(crate) fn block_reason(&self, hold: &Hold) -> Option<&Reason> {
        if hold.kind != HoldKind::Block {
            return None;
        }
        self.blocks.find(hold.id.uuid()).map(|ix| &self.blocks.get(ix).reason)
    }

    pub(crate) fn order_view(&self, order: &Order) -> OrderView {
        let hold = self.hold_record(order.hold).expect("an order keeps its hold");
        let mut view = order.view(self.hold_view(hold), self.rules());
        let backorders = self.backorders(order, hold);
        if !backorders.is_empty() {
            view.detail.get_or_insert_default().backorders = backorders;
        }
        self.with_stopped_units(view, order, hold)
    }

    /// Adds to `view` the order's units that are under a stop-sale, if there are any.
    #[inline]
    pub(super) fn with_stopped_units(&self, mut view: OrderView, order: &Order, hold: &Hold) -> OrderView {
        if self.catalog.has_stop_sales() && self.rules().recalls_by_unit {
            let stopped = self.stopped_units(order, hold);
            if !stopped.is_empty() {
                view.detail.get_or_insert_default().tagged.stopped = stopped;
            }
        }
        view
    }

    /// The line with `qty` units of a row, or `None` if that is 0.
    pub(crate) fn line_on(&self, row: RowSlot, qty: u64) -> Option<Line> {
        let RowKey { store, item } = self.row_key(row);
        Some(Line { store, item, qty: Quantity::new(qty).ok()? })
    }

    /// The version for conditional updates. Every change of a transfer writes a movement, so its last sequence number serves.
    pub(crate) fn transfer_version(&self, transfer: &Transfer) -> Option<u64> {
        self.rules().transfer_and_stocktake_versions.then_some(transfer.last_seq)
    }

    pub(crate) fn transfer_view(&self, transfer: &Transfer) -> TransferView {
        let (from, to) = (self.row_key(transfer.from), self.row_key(transfer.to));
        TransferView {
            transfer: transfer.id,
            status: transfer.status,
            item: to.item,
            from: from.store,
            to: to.store,
            qty: transfer.qty,
            received: transfer.received,
            shortfall: transfer.shortfall,
            returned: transfer.returned,
            detail: TransferDetail {
                tagged: TaggedTransfer {
                    reports: PackedReports::default(),
                    version: self.transfer_version(transfer),
                    lost_at: None,
                    ..transfer.tagged.clone()
                },
                ..transfer.detail.as_deref().cloned().unwrap_or_default()
            },
        }
    }
}

impl StateReader for Inventory {
    fn rules(&self) -> Rules {
        Inventory::rules(self)
    }

    fn stocktake(&self, id: crate::StocktakeId) -> Option<crate::StocktakeView> {
        Inventory::stocktake(self, id)
    }

    fn store(&self, store: &StoreId) -> crate::StoreView {
        Inventory::store(self, store)
    }

    fn config(&self) -> &Config {
        Inventory::config(self)
    }

    fn hold(&self, hold: HoldId) -> Option<HoldView> {
        Inventory::hold(self, hold)
    }

    fn transfer(&self, transfer: TransferId) -> Option<TransferView> {
        Inventory::transfer(self, transfer)
    }

    fn order(&self, order: OrderId) -> Option<OrderView> {
        Inventory::order(self, order)
    }

    fn catalog_item(&self, item: &ItemId) -> Option<crate::CatalogItem> {
        self.catalog.get(item)
    }

    fn item_tags(&self, item: &ItemId) -> TaggedItem {
        self.catalog.tags(item).clone()
    }

    fn without_aliases(&self, command: &Command) -> Option<Command> {
        Inventory::without_aliases(self, command)
    }

    fn current_row(&self, row: RowKey) -> RowKey {
        RowKey { item: self.stocked_as(&row.store, &row.item), ..row }
    }

    fn row_or_blank(&self, key: RowKey) -> RowView {
        match self.find_row(&key.store, &key.item) {
            Some(ix) => self.row_view(ix),
            None => self.stand_in_view(key),
        }
    }

    fn slot_of(&self, row: &RowKey) -> Option<RowSlot> {
        self.row_slot(&row.store, &row.item)
    }

    fn row_in(&self, slot: RowSlot) -> Option<RowKey> {
        (u64::from(slot) < self.rows.slot_count()).then(|| self.row_key(slot))
    }

    fn rows_of_hold(&self, hold: HoldId) -> Vec<RowKey> {
        self.hold_record(hold)
            .map_or_default(|hold| hold.lines.iter().map(|line| self.row_key(line.row)).collect())
    }

    fn rows_of_transfer(&self, transfer: TransferId) -> Vec<RowKey> {
        self.transfer_record(transfer)
            .map_or_default(|found| [found.from, found.to].map(|row| self.row_key(row)).to_vec())
    }
}

fn subscription_view(subscription: &Subscription) -> SubscriptionView {
    SubscriptionView {
        subscription: subscription.id,
        store: subscription.store.clone(),
        url: subscription.url.clone(),
        secrets: subscription.secrets.clone(),
        description: subscription.description.clone(),
        signals: subscription.signals,
    }
}

/// Builds a page from up to `limit + 1` records. The extra one shows that another page follows.
fn numbered_page<T: RegistryRecord, V>(found: &[&T], limit: usize, view: impl Fn(&T) -> V) -> Page<V> {
    let shown = &found[..found.len().min(limit)];
    let next = if found.len() > limit { shown.last().map(|last| last.number()) } else { None };
    Page { items: shown.iter().map(|record| view(record)).collect(), next }
}

/// The digest of the clock, the settings and the archive's counters, which are small enough to hash on demand. A field from a later model
/// version is hashed only if it is not at its default, so that older states keep their digest.
fn config_digest(clock: &Clock, config: &Config, marks: ArchiveMarks) -> u128 {
    let base = xxh3_128(&codec::encode(&(clock, config)));
    if clock.model_version < ARCHIVE_VERSION {
        return base;
    }
    let later = match config.retention.unpaid_order_ms {
        ttl_ms if config.retention.require_known_stores => {
            codec::encode(&(config.retention, marks, ttl_ms, true))
        }
        0 => codec::encode(&(config.retention, marks)),
        ttl_ms => codec::encode(&(config.retention, marks, ttl_ms)),
    };
    let raise = match clock.version_10_after {
        Seq(0) => 0,
        seq => digest::hash(DigestKind::Raise, &codec::encode(&seq)),
    };
    let notices = match (config.retention.receipt_notices, clock.dropped_notices) {
        (true, None) => 0,
        state => digest::hash(DigestKind::Notices, &codec::encode(&state)),
    };
    let hold_ttl = match config.retention.hold_ms {
        0 => 0,
        ttl_ms => digest::hash(DigestKind::DefaultHoldTtl, &codec::encode(&ttl_ms)),
    };
    base.wrapping_add(hold_ttl)
        .wrapping_add(digest::hash(DigestKind::Retention, &later))
        .wrapping_add(raise)
        .wrapping_add(notices)
}
