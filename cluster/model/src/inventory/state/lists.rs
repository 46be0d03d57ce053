//! Filtered lists of rows, holds, orders and transfers.
//!
//! Each list walks an ordered index and tests every record. A reader blocks `apply`, so one call examines a bounded number of
//! records and says where to resume. The node calls again until its page is full.

use std::cell::RefCell;
use std::fmt;
use std::str::FromStr;

use super::Inventory;
use super::allocation::Allocation;
use crate::inventory::tables::holds::{Hold, HoldSortKey};
use crate::inventory::tables::orders::Order;
use crate::{
    CatalogItem, ClusterTime, HoldKind, HoldStatus, HoldView, ItemId, OrderStatus, OrderView, Owner,
    Reference, RowView, StoreId, TransferStatus, TransferView, UtcMillis,
};

/// The number of records that one call examines, which takes about a millisecond.
const MAX_EXAMINED: usize = 4096;

/// The result of examining a part of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Scan<T, C = u64> {
    /// The matching records, each with the cursor that continues after it.
    pub items: Vec<(C, T)>,
    /// The cursor after the last examined record, or `None` if the list has ended.
    pub resume: Option<C>,
}

impl<T, C> Scan<T, C> {
    /// A part of a list with these matching records, which continues after `resume`.
    #[must_use]
    pub const fn new(items: Vec<(C, T)>, resume: Option<C>) -> Self {
        Self { items, resume }
    }
}

/// Examines `records` until `limit` have matched.
fn scan<T, C: Copy>(
    records: impl Iterator<Item = (C, u32)>,
    limit: usize,
    mut matching: impl FnMut(u32) -> Option<T>,
) -> Scan<T, C> {
    scan_by_lines(records, limit, |ix| (1, matching(ix)))
}

/// Like [`scan`], for records that count as their number of lines, which `matching` returns first.
fn scan_by_lines<T, C: Copy>(
    records: impl Iterator<Item = (C, u32)>,
    limit: usize,
    mut matching: impl FnMut(u32) -> (usize, Option<T>),
) -> Scan<T, C> {
    let (mut items, mut examined) = (Vec::new(), 0);
    for (cursor, ix) in records {
        let (lines, item) = matching(ix);
        examined += lines.max(1);
        items.extend(item.map(|item| (cursor, item)));
        if items.len() >= limit || examined >= MAX_EXAMINED {
            return Scan { items, resume: Some(cursor) };
        }
    }
    Scan { items, resume: None }
}

/// Selects rows of a store. A row must meet every condition that is set.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct RowFilter<'a> {
    /// The item id starts with this text.
    pub prefix: &'a str,
    /// The row is not retired, and its sellable quantity is at or below its low-stock level.
    pub low_stock: bool,
    /// The row is oversold.
    pub oversold: bool,
}

/// Selects holds. An open hold matches by the lines that still reserve stock, and an ended one by all its lines.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct HoldFilter<'a> {
    /// The hold's status. `None` selects open holds, like [`HoldStatus::Held`].
    pub status: Option<HoldStatus>,
    /// The hold's kind. With `None`, [`HoldStatus::Confirmed`] selects sales and not written-off blocks.
    pub kind: Option<HoldKind>,
    /// The hold has a line in one of these stores.
    pub stores: Option<&'a [StoreId]>,
    /// That line is for this item.
    pub item: Option<&'a ItemId>,
    /// The hold has exactly this owner.
    pub owner: Option<&'a Owner>,
}

/// A position in a list of holds. Open holds are ordered by deadline, with undated ones last, and ended holds by when they ended.
/// A hold that is extended between two pages can therefore appear again, but none is skipped.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct HoldCursor {
    at: u64,
    made_seq: u64,
}

impl fmt::Display for HoldCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.at, self.made_seq)
    }
}

impl FromStr for HoldCursor {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse = |(at, made_seq): (&str, &str)| {
            Some(Self { at: at.parse().ok()?, made_seq: made_seq.parse().ok()? })
        };
        text.split_once('-').and_then(parse).ok_or("after must be the value of next from the previous page")
    }
}

/// Selects orders by their progress.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum OrderSelection {
    /// Every order.
    #[default]
    All,
    /// Orders with this status.
    Status(OrderStatus),
    /// Orders with a refund due.
    RefundDue,
    /// Orders that reserve stock, whether or not they are paid. Only lines that reserve stock match.
    Open,
    /// Orders with committed units. Only lines with such units match.
    AwaitingFulfillment,
    /// Orders of which a store has committed units left to pick, and the goods for all of them.
    ReadyToPick,
    /// Orders of which a store has picked all its committed units.
    Ready,
    /// Orders that [`crate::OrderAction::Reroute`] would move now.
    Reroutable,
}

/// Selects orders.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct OrderQuery<'a> {
    /// The orders' progress.
    pub selection: OrderSelection,
    /// The order has exactly this reference.
    pub reference: Option<&'a Reference>,
    /// The order has exactly this owner.
    pub owner: Option<&'a Owner>,
    /// The order was placed before this time, or before model version 7.
    pub created_before: Option<UtcMillis>,
    /// One of the stores has had the order ready since before this time.
    pub ready_before: Option<UtcMillis>,
    /// The order has a line in one of these stores.
    pub stores: Option<&'a [StoreId]>,
    /// That line is for this item.
    pub item: Option<&'a ItemId>,
}

/// Selects transfers and expected deliveries.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct TransferFilter<'a> {
    /// The transfer's status.
    pub status: Option<TransferStatus>,
    /// The source or the destination is one of these stores.
    pub stores: Option<&'a [StoreId]>,
    /// The source store. No expected delivery has one.
    pub from: Option<&'a StoreId>,
    /// The destination store.
    pub to: Option<&'a StoreId>,
    /// The item that is transferred.
    pub item: Option<&'a ItemId>,
    /// The goods are expected before this time.
    pub expected_before: Option<UtcMillis>,
}

impl Inventory {
    /// Up to `limit` matching rows of a store, in creation order.
    #[must_use]
    pub fn scan_rows(
        &self,
        store: &StoreId,
        filter: &RowFilter<'_>,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<RowView> {
        scan(self.store_rows_after(store, after), limit, |ix| {
            let row = self.rows.get(ix);
            let extra = self.extras.get(ix);
            let is_low = |level: u64| !row.retired && i128::from(extra.signalled(row)) <= i128::from(level);
            let is_match = (!filter.oversold || row.is_oversold(extra.preordered))
                && (!filter.low_stock || extra.low_stock_at.is_some_and(is_low))
                && self.items.text(row.item).as_str().starts_with(filter.prefix);
            is_match.then(|| self.row_view(ix))
        })
    }

    /// Up to `limit` oversold rows of `stores`, or of all stores. The cursor is the row's slot, so the order is stable but arbitrary.
    #[must_use]
    pub fn scan_oversold(
        &self,
        stores: Option<&[StoreId]>,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<RowView> {
        let is_wanted = self.row_test(stores, None);
        let slots = after.map_or(0, |after| after.saturating_add(1))..self.rows.slot_count();
        scan(slots.map_while(|slot| Some((slot, u32::try_from(slot).ok()?))), limit, |ix| {
            let row = self.rows.get(ix);
            let is_match = !row.removed && row.is_oversold(self.extras.get(ix).preordered) && is_wanted(ix);
            is_match.then(|| self.row_view(ix))
        })
    }

    /// Up to `limit` catalog entries of the items that a store has rows for, in the creation order of the rows.
    #[must_use]
    pub fn scan_store_catalog(&self, store: &StoreId, after: Option<u64>, limit: usize) -> Scan<CatalogItem> {
        scan(self.store_rows_after(store, after), limit, |ix| {
            self.catalog.get(self.items.text(self.rows.get(ix).item))
        })
    }

    /// The creation numbers and slots of a store's rows that were created after the row with the number `after`.
    pub(super) fn store_rows_after(
        &self,
        store: &StoreId,
        after: Option<u64>,
    ) -> impl Iterator<Item = (u64, u32)> + use<'_> {
        let rows = self.stores.find(store.as_str()).map_or(&[][..], |store| self.rows.of_store(store));
        let number = |ix: u32| self.rows.get(ix).number.get();
        let start = after.map_or(0, |after| rows.partition_point(|&ix| number(ix) <= after));
        rows[start..].iter().map(move |&ix| (number(ix), ix))
    }

    /// Up to `limit` matching holds, in the order that [`HoldCursor`] describes.
    #[must_use]
    pub fn scan_holds(
        &self,
        filter: &HoldFilter<'_>,
        after: Option<HoldCursor>,
        limit: usize,
    ) -> Scan<HoldView, HoldCursor> {
        self.scan_holds_as(filter, after, limit, |hold| self.hold_view(hold))
    }

    /// Counts the matching holds in the next part of the list, and returns where to resume.
    #[must_use]
    pub fn count_holds(
        &self,
        filter: &HoldFilter<'_>,
        after: Option<HoldCursor>,
    ) -> (u64, Option<HoldCursor>) {
        let Scan { items, resume } = self.scan_holds_as(filter, after, usize::MAX, |_| ());
        (items.len() as u64, resume)
    }

    fn scan_holds_as<T>(
        &self,
        filter: &HoldFilter<'_>,
        after: Option<HoldCursor>,
        limit: usize,
        view: impl Fn(&Hold) -> T,
    ) -> Scan<T, HoldCursor> {
        let HoldCursor { at, made_seq } = after.unwrap_or_default();
        let start = HoldSortKey { at: ClusterTime(at), made_seq, ix: u32::MAX };
        let status = filter.status.unwrap_or(HoldStatus::Held);
        let is_open = status == HoldStatus::Held;
        let keys: Box<dyn Iterator<Item = HoldSortKey>> = if is_open {
            Box::new(self.holds.open_after(start))
        } else {
            Box::new(self.holds.ended_after(start))
        };
        let has_line = self.line_test(filter.stores, filter.item, is_open);
        let is_written_off = |hold: &Hold| hold.kind == HoldKind::Block && status == HoldStatus::Confirmed;
        scan_by_lines(
            keys.map(|key| (HoldCursor { at: key.at.0, made_seq: key.made_seq }, key.ix)),
            limit,
            |ix| {
                let hold = self.holds.get(ix);
                let is_match = hold.status() == status
                    && filter.kind.map_or(!is_written_off(hold), |kind| kind == hold.kind)
                    && filter.owner.is_none_or(|owner| hold.owner.as_ref() == Some(owner))
                    && has_line(hold);
                (hold.lines.len(), is_match.then(|| view(hold)))
            },
        )
    }

    /// Up to `limit` matching orders, in creation order.
    #[must_use]
    pub fn scan_orders(&self, query: &OrderQuery<'_>, after: Option<u64>, limit: usize) -> Scan<OrderView> {
        let (orders, after) = (&self.orders, after.unwrap_or(0));
        let candidates: Box<dyn Iterator<Item = (u64, u32)>> = match (query.reference, query.selection) {
            (Some(reference), _) => Box::new(orders.with_reference_after(reference, after)),
            (None, OrderSelection::All) => Box::new(orders.all_after(after)),
            (None, OrderSelection::Status(status)) => Box::new(orders.with_status_after(status, after)),
            (None, OrderSelection::RefundDue) => Box::new(orders.refund_due_after(after)),
            (
                None,
                OrderSelection::Open
                | OrderSelection::AwaitingFulfillment
                | OrderSelection::ReadyToPick
                | OrderSelection::Reroutable
                | OrderSelection::Ready,
            ) => Box::new(orders.open_after(after)),
        };
        let (matches, mut allocation) = (self.order_test(query), Allocation::new(self));
        scan_by_lines(candidates, limit, |ix| {
            let order = orders.get(ix);
            let Some(hold) = self.holds.find(order.hold).map(|ix| self.holds.get(ix)) else {
                return (1, None);
            };
            if matches(order, hold) {
                (hold.lines.len() + order.recorded_lines(), Some(self.order_view_in(order, &mut allocation)))
            } else {
                (hold.lines.len(), None)
            }
        })
    }

    /// A test of whether an order and its hold match `query`.
    pub(super) fn order_test(&self, query: &OrderQuery<'_>) -> impl Fn(&Order, &Hold) -> bool {
        let (allocation, in_stores) =
            (RefCell::new(Allocation::new(self)), self.row_test(query.stores, None));
        let is_ready = |order: &Order| {
            order.progress().ready.iter().any(|(store, since)| {
                query.stores.is_none_or(|stores| stores.contains(store))
                    && query.ready_before.is_none_or(|before| *since < before)
            })
        };
        let is_selected = move |order: &Order, hold: &Hold| match query.selection {
            OrderSelection::All => true,
            OrderSelection::Status(status) => order.status == status,
            OrderSelection::RefundDue => order.is_refund_due(),
            OrderSelection::Open => order.ended_at.is_none(),
            OrderSelection::AwaitingFulfillment => order.awaits_fulfillment(),
            OrderSelection::ReadyToPick => {
                order.awaits_fulfillment() && allocation.borrow_mut().can_be_picked(order, hold, &in_stores)
            }
            OrderSelection::Ready => is_ready(order),
            OrderSelection::Reroutable => self.rerouted_lines(order, hold).is_some(),
        };
        let only_reserved = !matches!(
            query.selection,
            OrderSelection::All | OrderSelection::Status(_) | OrderSelection::RefundDue
        );
        let has_line = self.line_test(query.stores, query.item, only_reserved);
        move |order, hold| {
            query.reference.is_none_or(|reference| order.reference.as_ref() == Some(reference))
                && query.owner.is_none_or(|owner| hold.owner.as_ref() == Some(owner))
                && query.created_before.is_none_or(|before| order.created_at() < Some(before))
                && (query.ready_before.is_none() || is_ready(order))
                && has_line(hold)
                && is_selected(order, hold)
        }
    }

    /// Up to `limit` matching transfers, in creation order. A transfer's cursor is the sequence number of the movement that created it.
    #[must_use]
    pub fn scan_transfers(
        &self,
        filter: &TransferFilter<'_>,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<TransferView> {
        let only_open = filter.status == Some(TransferStatus::Shipped);
        let is_wanted = self.row_test(filter.stores, filter.item);
        let store_of = |row: u32| self.stores.text(self.rows.get(row).store);
        scan(self.transfers.after(only_open, after.unwrap_or(0)), limit, |ix| {
            let transfer = self.transfers.get(ix);
            let is_match = filter.status.is_none_or(|status| status == transfer.status)
                && (is_wanted(transfer.from) || is_wanted(transfer.to))
                && filter.from.is_none_or(|from| !transfer.is_delivery() && store_of(transfer.from) == from)
                && filter.to.is_none_or(|to| store_of(transfer.to) == to);
            let is_due = |view: &TransferView| {
                filter
                    .expected_before
                    .is_none_or(|before| view.detail.expected_at.is_some_and(|at| at < before))
            };
            is_match.then(|| self.transfer_view(transfer)).filter(is_due)
        })
    }

    /// A test of whether a hold has a line on a row that `row_test` accepts.
    fn line_test(
        &self,
        stores: Option<&[StoreId]>,
        item: Option<&ItemId>,
        only_reserved: bool,
    ) -> impl Fn(&Hold) -> bool + use<'_> {
        let is_wanted = self.row_test(stores, item);
        // An emptied cart has no open line, and is listed only where no line is asked for.
        let is_unfiltered = stores.is_none() && item.is_none();
        move |hold| {
            is_unfiltered
                || hold.lines.iter().any(|line| (!only_reserved || line.reserved > 0) && is_wanted(line.row))
        }
    }

    /// A test of whether a row slot belongs to one of `stores` and to `item`.
    fn row_test(&self, stores: Option<&[StoreId]>, item: Option<&ItemId>) -> impl Fn(u32) -> bool + use<'_> {
        let stores = stores.map(|stores| {
            let mut numbers: Vec<u32> =
                stores.iter().filter_map(|store| self.stores.find(store.as_str())).collect();
            numbers.sort_unstable();
            numbers
        });
        let item = item.map(|item| self.items.find(item.as_str()));
        move |ix| {
            stores.as_ref().is_none_or(|stores| stores.binary_search(&self.rows.get(ix).store).is_ok())
                && item.is_none_or(|item| item == Some(self.rows.get(ix).item))
        }
    }
}
