//! The list of orders, which is also the pick list and the list of a row's orders at risk.
//!
//! Each order is in one of three indexes. `apply` maintains that of the orders which await work, because stores and services poll it.
//! Unpaid and ended orders are indexed only when a list needs them, so that a checkout does not pay for it.

use std::sync::MutexGuard;

use super::{
    MAX_EXAMINED, MAX_INDEXED_FACETS, dated_before, is_owned_by, is_same_id, owned_by, scan_by_lines,
};
use crate::tables::list_index::{Classes, Facet, ListIndex, Listing, Postings, merge};
use crate::tables::{Hold, Order, OrderSlot};
use crate::{
    Inventory, ItemId, ListStart, OrderId, OrderStatus, OrderView, Owner, PaymentId, Reference,
    RerouteSearches, Scan, SearchText, StoreId, UtcMillis,
};

const REFUND_DUE: Classes = 1;
/// The orders that a store has ready.
const READY: Classes = 2;
/// The orders that may be rerouted if one of their rows is oversold.
pub(super) const MOVABLE: Classes = 4;

const REFUND_HELD: Classes = 1 << 15;
const PAYMENT_DUE: Classes = 1 << 16;

/// The index bit for orders with this status that are open or ended. Each order has exactly one, plus any of the flags above.
const fn class(status: OrderStatus, is_open: bool) -> Classes {
    8 << (2 * status as usize + is_open as usize)
}

/// The index that lists an order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OrderIndex {
    /// The orders that are paid or committed and still open, and all that have one of the flags above.
    Eager,
    Unpaid,
    Ended,
}

impl OrderIndex {
    /// In the order of [`LazyLists`].
    const LAZY: [Self; 2] = [Self::Unpaid, Self::Ended];

    fn of(classes: Classes) -> Self {
        Self::LAZY.into_iter().find(|index| classes & !index.classes() == 0).unwrap_or(Self::Eager)
    }

    /// The classes that the index can have.
    fn classes(self) -> Classes {
        match self {
            Self::Eager => Classes::MAX,
            Self::Unpaid => OrderSelection::Status(OrderStatus::Placed).classes(),
            Self::Ended => OrderStatus::all()
                .filter(|&status| status != OrderStatus::Placed)
                .map(|status| class(status, false))
                .sum(),
        }
    }
}

type LazyLists<'a> = [MutexGuard<'a, ListIndex<u64, OrderSlot>>; 2];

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
    /// Orders with a refund that waits for a person.
    RefundHeld,
}

impl OrderSelection {
    /// The index classes that contain every selected order. They may contain others, which `order_test` rejects.
    fn classes(self) -> Classes {
        match self {
            Self::All => OrderStatus::all().map(|status| Self::Status(status).classes()).sum(),
            Self::Status(status) => class(status, true) | class(status, false),
            Self::RefundDue => REFUND_DUE,
            Self::RefundHeld => REFUND_HELD,
            Self::Open => OrderStatus::all().map(|status| class(status, true)).sum(),
            Self::AwaitingFulfillment | Self::ReadyToPick => {
                class(OrderStatus::Paid, true) | class(OrderStatus::Committed, true)
            }
            Self::Ready => READY,
            Self::Reroutable => MOVABLE,
        }
    }

    /// Whether it can select an archived order. One that is open or owes a refund stays in memory.
    #[must_use]
    pub const fn includes_archived(self) -> bool {
        match self {
            Self::All => true,
            Self::Status(status) => !matches!(status, OrderStatus::Placed),
            Self::RefundDue
            | Self::RefundHeld
            | Self::Open
            | Self::AwaitingFulfillment
            | Self::ReadyToPick
            | Self::Ready
            | Self::Reroutable => false,
        }
    }

    /// Whether it selects only open orders, by their lines that reserve stock.
    const fn is_open(self) -> bool {
        !matches!(self, Self::All | Self::Status(_) | Self::RefundDue | Self::RefundHeld)
    }
}

/// Selects orders.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct OrderQuery<'a> {
    /// The orders' progress.
    pub selection: OrderSelection,
    /// The order has exactly this reference.
    pub reference: Option<&'a Reference>,
    /// The order has this owner.
    pub owner: Option<&'a Owner>,
    /// The order has a payment with this id, in any state.
    pub payment: Option<&'a PaymentId>,
    /// Whether `owner` and `payment` match in any case.
    pub ignores_case: bool,
    /// The order was placed before this time, or before model version 7.
    pub created_before: Option<UtcMillis>,
    /// One of the stores has had the order ready since before this time.
    pub ready_before: Option<UtcMillis>,
    /// The order has a line in one of these stores.
    pub stores: Option<&'a [StoreId]>,
    /// That line is for this item.
    pub item: Option<&'a ItemId>,
    /// The order was placed at or after this time, or before model version 7.
    pub created_since: Option<UtcMillis>,
    /// This text occurs in the order's reference and owner.
    pub contains: Option<&'a SearchText>,
    /// The buyer has some of the order's goods, and no money has arrived for it.
    pub payment_due: bool,
}

impl OrderQuery<'_> {
    /// The index classes that contain every order that matches.
    fn classes(&self) -> Classes {
        match self.ready_before {
            _ if self.payment_due => PAYMENT_DUE,
            Some(_) => READY,
            None => self.selection.classes(),
        }
    }
}

impl Inventory {
    /// Indexes some of the changed orders that `query` may select, and returns whether none is left. A list indexes all that are left, so
    /// a caller who must not block `apply` for long repeats this first.
    #[must_use]
    pub fn index_orders(&self, query: &OrderQuery<'_>) -> bool {
        query.reference.is_some()
            || self.catch_up(&mut self.orders.lazy_lists(), query.classes(), MAX_INDEXED_FACETS)
    }

    /// Updates the lazy indexes that can have `classes`. Returns false if it has stopped after `max_work` facets.
    fn catch_up(&self, lazy: &mut LazyLists<'_>, classes: Classes, max_work: usize) -> bool {
        let mut work = 0;
        for (lists, index) in lazy.iter_mut().zip(OrderIndex::LAZY) {
            while classes & index.classes() != 0
                && let Some(ix) = lists.changed.pop()
            {
                let order = self.orders.slot(ix);
                let listing = order.and_then(|it| self.order_listing(it, self.hold_record(it.hold)?, index));
                work += lists.set(ix, listing).max(1);
                if work >= max_work {
                    return false;
                }
            }
        }
        true
    }

    /// Up to `limit` matching orders, in creation order.
    #[must_use]
    pub fn scan_orders(&self, query: &OrderQuery<'_>, after: Option<u64>, limit: usize) -> Scan<OrderView> {
        self.scan_orders_with(query, after, limit, &mut RerouteSearches::default())
    }

    /// Like [`Self::scan_orders`], but caches the searches for reroute targets in `searches`. Deciding one order can exceed the work budget
    /// of a call. The scan then resumes at that order, so all calls for one page must pass the same `searches`.
    #[must_use]
    pub fn scan_orders_reusing(
        &self,
        query: &OrderQuery<'_>,
        after: Option<u64>,
        limit: usize,
        searches: &mut RerouteSearches,
    ) -> Scan<OrderView> {
        searches.max_work = Some(MAX_EXAMINED);
        let mut scan = self.scan_orders_with(query, after, limit, searches);
        if std::mem::take(&mut searches.is_interrupted) {
            scan.resume = scan.resume.map(|undecided| undecided - 1);
        }
        scan
    }

    /// Tests the index's candidates against `query`. The work budget is charged for hold lines, returned views and reroute searches.
    fn scan_orders_with(
        &self,
        query: &OrderQuery<'_>,
        after: Option<u64>,
        limit: usize,
        searches: &mut RerouteSearches,
    ) -> Scan<OrderView> {
        let (orders, after) = (&self.orders, after.unwrap_or(0));
        let mut lazy = orders.lazy_lists();
        let candidates: Box<dyn Iterator<Item = (u64, OrderSlot)>> = match query.reference {
            Some(reference) => Box::new(orders.with_reference_after(reference, after)),
            None => Box::new(merge(self.order_candidates(&mut lazy, query), after)),
        };
        let matches = self.order_test(query);
        scan_by_lines(candidates, limit, |ix| {
            let order = orders.get(ix);
            let Some(hold) = self.hold_record(order.hold) else {
                return (1, None);
            };
            let view = matches(order, hold, searches).then(|| self.order_view(order));
            let shown = if view.is_some() { order.recorded_lines() + order.payments.len() } else { 0 };
            (hold.lines.len() + shown + std::mem::take(&mut searches.work), view)
        })
    }

    /// The cursors and ids of the next `limit` orders in memory that may match `query`.
    #[must_use]
    pub fn candidate_orders(
        &self,
        query: &OrderQuery<'_>,
        start: ListStart,
        limit: usize,
    ) -> Vec<(u64, OrderId)> {
        let slots: Vec<(u64, OrderSlot)> = match (query.reference, start) {
            (None, _) => start.read(self.order_candidates(&mut self.orders.lazy_lists(), query), limit),
            (Some(reference), ListStart::After(cursor)) => {
                self.orders.with_reference_after(reference, cursor).take(limit).collect()
            }
            (Some(reference), ListStart::Before(cursor)) => {
                self.orders.with_reference_before(reference, cursor).take(limit).collect()
            }
        };
        slots.into_iter().map(|(cursor, ix)| (cursor, self.orders.get(ix).id)).collect()
    }

    /// The posting lists that together contain every order that matches `query`, and possibly others.
    fn order_candidates<'a>(
        &'a self,
        lazy: &'a mut LazyLists<'_>,
        query: &OrderQuery<'_>,
    ) -> Vec<&'a Postings<u64, OrderSlot>> {
        let classes = query.classes();
        self.catch_up(lazy, classes, usize::MAX);
        let conditions = [
            query.owner.map(owned_by),
            self.on_rows(query.stores, query.item),
            query.created_before.map(dated_before),
        ];
        let mut conditions = Vec::from_iter(conditions.into_iter().flatten());
        if query.selection == OrderSelection::Reroutable {
            // Narrow by oversold rows only if there are fewer of those than candidate orders.
            let orders = self.orders.lists.candidates(classes, &conditions).into_iter().map(Postings::len);
            conditions.extend(self.on_oversold_rows(orders.sum()));
        }
        let indexes = lazy.iter().map(|lists| &**lists).chain([&self.orders.lists]);
        indexes.flat_map(|lists| lists.candidates(classes, &conditions)).collect()
    }

    /// The slots of up to `limit` orders after number `after` that are in the classes of `selection`.
    pub(crate) fn orders_after(&self, selection: OrderSelection, after: u64, limit: usize) -> Vec<OrderSlot> {
        let mut lazy = self.orders.lazy_lists();
        let lists = self.order_candidates(&mut lazy, &OrderQuery { selection, ..OrderQuery::default() });
        merge(lists, after).map(|(_, ix)| ix).take(limit).collect()
    }

    /// The sort key, classes and facets under which `index` stores an order, if it belongs there. Row facets include its rerouting group.
    pub(crate) fn order_listing(
        &self,
        order: &Order,
        hold: &Hold,
        index: OrderIndex,
    ) -> Option<Listing<u64>> {
        let only_if = |is_member: bool, class: Classes| if is_member { class } else { 0 };
        let classes = class(order.status, order.ended_at.is_none())
            | only_if(order.is_refund_due(), REFUND_DUE)
            | only_if(order.is_payment_due(hold), PAYMENT_DUE)
            | only_if(order.has_held_refund(), REFUND_HELD)
            | only_if(!order.progress().ready.is_empty(), READY)
            | only_if(order.active_rerouting(hold).is_some(), MOVABLE);
        if OrderIndex::of(classes) != index {
            return None;
        }
        let created = Facet::period(order.created_at().unwrap_or(UtcMillis(i64::MIN)));
        let rerouting = order.progress().rerouting.as_ref();
        let group = rerouting.and_then(|rerouting| self.rerouting_groups.find(rerouting.group.as_str()));
        // 0 stands for no group, or for one whose number does not fit.
        let group = group.and_then(|number| u16::try_from(number + 1).ok()).unwrap_or(0);
        let facets = self.hold_facets(hold, false).map(|facet| match facet {
            Facet::Row { item, store, .. } => Facet::Row { item, store, group },
            other => other,
        });
        Some(Listing::new(order.made_seq, classes, facets.chain([created])))
    }

    /// Returns a predicate: whether an order and its hold match `query`.
    pub(in crate::state) fn order_test(
        &self,
        query: &OrderQuery<'_>,
    ) -> impl Fn(&Order, &Hold, &mut RerouteSearches) -> bool {
        let in_stores = self.row_test(query.stores, None);
        let is_ready = |order: &Order| {
            order.progress().ready.iter().any(|(store, since)| {
                query.stores.is_none_or(|stores| stores.contains(store))
                    && query.ready_before.is_none_or(|before| *since < before)
            })
        };
        let is_selected =
            move |order: &Order, hold: &Hold, searches: &mut RerouteSearches| match query.selection {
                OrderSelection::All => true,
                OrderSelection::Status(status) => order.status == status,
                OrderSelection::RefundDue => order.is_refund_due(),
                OrderSelection::RefundHeld => order.has_held_refund(),
                OrderSelection::Open => order.ended_at.is_none(),
                OrderSelection::AwaitingFulfillment => order.is_cleared_to_leave(),
                OrderSelection::ReadyToPick => {
                    order.is_cleared_to_leave() && self.can_be_picked(order, hold, &in_stores)
                }
                OrderSelection::Ready => order.is_cleared_to_leave() && is_ready(order),
                OrderSelection::Reroutable => searches.would_move(self, order, hold),
            };
        let has_line = self.line_test(query.stores, query.item, query.selection.is_open());
        move |order, hold, searches| {
            query.reference.is_none_or(|reference| order.reference.as_ref() == Some(reference))
                && query.owner.is_none_or(|owner| is_owned_by(hold, owner, query.ignores_case))
                && query.payment.is_none_or(|wanted| {
                    let mut ids = order.payments.iter().map(|known| known.payment.id.as_str());
                    ids.any(|id| is_same_id(id, wanted.as_str(), query.ignores_case))
                })
                && query.created_before.is_none_or(|before| order.created_at() < Some(before))
                && (query.ready_before.is_none() || is_ready(order))
                && query.created_since.zip(order.created_at()).is_none_or(|(since, created)| since <= created)
                && query.contains.is_none_or(|text| text.occurs_in(searched_fields(order, hold)))
                && (!query.payment_due || order.is_payment_due(hold))
                && has_line(hold)
                && is_selected(order, hold, searches)
        }
    }
}

fn searched_fields<'a>(order: &'a Order, hold: &'a Hold) -> impl Iterator<Item = &'a str> {
    order.reference.iter().map(Reference::as_str).chain(hold.owner.iter().map(Owner::as_str))
}
