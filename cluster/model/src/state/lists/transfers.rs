//! The list of transfers and expected deliveries.

use std::slice::from_ref;

use super::{dated_before, scan};
use crate::tables::list_index::{Classes, Condition, Facet, Listing, merge};
use crate::tables::{RowSlot, Transfer, TransferSlot};
use crate::{
    Inventory, ItemId, ListStart, Reference, Scan, StoreId, TransferId, TransferStatus, TransferView,
    UtcMillis,
};

const fn class(status: TransferStatus) -> Classes {
    1 << status as usize
}

const OPEN_REQUEST: Classes = 1 << 3;
/// Requests that ended before anything was shipped. No list shows them.
const CANCELLED_REQUEST: Classes = 1 << 4;

const fn class_of(transfer: &Transfer) -> Classes {
    match transfer.ended_at {
        _ if !transfer.is_request() => class(transfer.status),
        None => OPEN_REQUEST,
        Some(_) => CANCELLED_REQUEST,
    }
}

/// Selects transfers and expected deliveries.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct TransferFilter<'a> {
    /// The transfer's status.
    pub status: Option<TransferStatus>,
    /// Selects the open requests instead of what has been shipped or announced.
    pub requested: bool,
    /// The source or the destination is one of these stores.
    pub stores: Option<&'a [StoreId]>,
    /// The source store. No expected delivery has one.
    pub from: Option<&'a StoreId>,
    /// The destination store.
    pub to: Option<&'a StoreId>,
    /// Selects only deliveries from suppliers, or only transfers between stores.
    pub from_supplier: Option<bool>,
    /// The item that is transferred.
    pub item: Option<&'a ItemId>,
    /// The goods are expected before this time.
    pub expected_before: Option<UtcMillis>,
    /// The transfer has this reference, or none in the state. Only the ledger has those from before model version 8.
    pub possible_reference: Option<&'a Reference>,
}

impl TransferFilter<'_> {
    const fn classes(&self) -> Classes {
        match self.status {
            _ if self.requested => OPEN_REQUEST,
            Some(status) => class(status),
            None => !(OPEN_REQUEST | CANCELLED_REQUEST),
        }
    }

    /// Whether it can select an archived transfer.
    #[must_use]
    pub const fn includes_archived(&self) -> bool {
        !self.requested && !matches!(self.status, Some(TransferStatus::Shipped))
    }
}

impl Inventory {
    /// Up to `limit` matching transfers, in creation order. A transfer's cursor is the sequence number of the movement that created it.
    #[must_use]
    pub fn scan_transfers(
        &self,
        filter: &TransferFilter<'_>,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<TransferView> {
        let lists = self.transfers.lists.candidates(filter.classes(), &self.transfer_conditions(filter));
        let matches = self.transfer_test(filter);
        scan(merge(lists, after.unwrap_or(0)), limit, |ix| {
            let transfer = self.transfers.get(ix);
            matches(transfer).then(|| self.transfer_view(transfer))
        })
    }

    /// The cursors and ids of the next `limit` transfers in memory that may match `filter`.
    #[must_use]
    pub fn candidate_transfers(
        &self,
        filter: &TransferFilter<'_>,
        start: ListStart,
        limit: usize,
    ) -> Vec<(u64, TransferId)> {
        let lists = self.transfers.lists.candidates(filter.classes(), &self.transfer_conditions(filter));
        start.read(lists, limit).into_iter().map(|(cursor, ix)| (cursor, self.transfers.get(ix).id)).collect()
    }

    /// Returns a predicate: whether a transfer matches `filter`.
    pub(in crate::state) fn transfer_test(&self, filter: &TransferFilter<'_>) -> impl Fn(&Transfer) -> bool {
        let is_wanted = self.row_test(filter.stores, None);
        let has_item = self.row_test(None, filter.item);
        move |transfer| {
            let references = filter.possible_reference.zip(transfer.tagged.reference.as_ref());
            let is_expected_before = |before: UtcMillis| transfer.expected_at().is_some_and(|at| at < before);
            let is_sent_from = |from| !transfer.is_delivery() && self.store_of(transfer.from) == from;
            filter.classes() & class_of(transfer) != 0
                && (is_wanted(transfer.from) || is_wanted(transfer.to))
                && has_item(transfer.to)
                && filter.from_supplier.is_none_or(|wanted| wanted == transfer.is_delivery())
                && filter.from.is_none_or(is_sent_from)
                && references.is_none_or(|(wanted, kept)| wanted == kept)
                && filter.to.is_none_or(|to| self.store_of(transfer.to) == to)
                && filter.expected_before.is_none_or(is_expected_before)
        }
    }

    /// Whether a hold reserves the units of an open transfer request, which is a transfer that has not been shipped yet.
    #[inline]
    #[must_use]
    pub fn is_request_hold(&self, hold: crate::HoldId) -> bool {
        let is_open_request = |transfer: &Transfer| transfer.is_request() && transfer.ended_at.is_none();
        self.transfers.has_open_requests()
            && self.transfer_record(hold.as_request()).is_some_and(is_open_request)
    }

    /// The slots of the open transfers and requests to or from a row, in creation order.
    pub(crate) fn open_transfers_on(&self, row: RowSlot) -> impl Iterator<Item = TransferSlot> {
        let classes = class(TransferStatus::Shipped) | OPEN_REQUEST;
        let lists = self.transfers.lists.candidates(classes, &[vec![self.row_facet(row).only()]]);
        let slots = merge(lists, 0).map(|(_, ix)| ix);
        slots.filter(move |&ix| [self.transfers.get(ix).from, self.transfers.get(ix).to].contains(&row))
    }

    /// Translates `filter` into index conditions, which narrow the candidates for `transfer_test`.
    fn transfer_conditions(&self, filter: &TransferFilter<'_>) -> Vec<Condition> {
        let (from, to) = (filter.from.map(from_ref), filter.to.map(from_ref));
        let at_either_end = |stores| {
            let to_stores = self.in_stores(stores, |store| Facet::Store(store).only());
            [to_stores, self.in_stores(stores, |store| Facet::Source(store).only())].concat()
        };
        let conditions = [
            to.map(|to| self.in_stores(to, |store| Facet::Store(store).only())),
            from.map(|from| self.in_stores(from, |store| Facet::Source(store).only())),
            filter.stores.map(at_either_end),
            filter.item.and_then(|item| self.on_rows(to.or(filter.stores).or(from), Some(item))),
            filter
                .possible_reference
                .map(|wanted| vec![Facet::reference(Some(wanted)).only(), Facet::reference(None).only()]),
            filter.expected_before.map(dated_before),
        ];
        conditions.into_iter().flatten().collect()
    }

    /// The sort key, class and facets under which the list index stores a transfer.
    pub(crate) fn transfer_listing(&self, transfer: &Transfer) -> Listing<u64> {
        let Transfer { from, to, .. } = *transfer;
        // While a merge has reached only one end, the transfer shows the item of its destination.
        let shown = Facet::Row { item: self.rows.get(to).item, store: self.rows.get(from).store, group: 0 };
        let ends = [Facet::Store(self.rows.get(to).store), self.row_facet(to), self.row_facet(from), shown];
        let source = (!transfer.is_delivery()).then(|| Facet::Source(self.rows.get(from).store));
        let facets = ends.into_iter().chain(source).chain(transfer.expected_at().map(Facet::period));
        let reference = Facet::reference(transfer.tagged.reference.as_ref());
        Listing::new(transfer.made_seq, class_of(transfer), facets.chain([reference]))
    }
}
