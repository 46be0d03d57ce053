//! Finds the *documents* (orders, transfers and blocks) that a command may change without naming their ids, such as the deliveries with a
//! receipt's reference. They may be archived, so the leader must look them up first.

use crate::tables::TrackedEvent;
use crate::tables::recent::events::EventKind;
use crate::wire::key::{filed_event_id, filed_record_id};
use crate::{
    ArchiveId, Command, FactKind, Inventory, ItemId, ItemRef, ReceiptKind, Reference, StoreEventKind,
    StoreId, Target, TransferId, spelling_key,
};

impl Inventory {
    /// For a void or a reversal, the ids of the markers that may point to the document on which the original was recorded.
    #[inline]
    pub(crate) fn document_markers(&self, command: &Command) -> Vec<u128> {
        match command.plain() {
            _ if !self.rules().filed_reports => Vec::new(),
            Command::Reverse(request) => {
                let originals = command.originals().iter().map(|original| original.seq);
                originals.chain([request.seq]).map(filed_record_id).collect()
            }
            _ => Vec::from_iter(
                command.voided_event().and_then(|id| self.recent.chain(id).last()).map(filed_event_id),
            ),
        }
    }

    /// The documents that a tracked event names by id or by reference.
    pub(crate) fn documents_of_event(&self, event: &TrackedEvent) -> Vec<ArchiveId> {
        let Some(report) = &event.report else { return Vec::new() };
        match (&report.what, &report.reference) {
            (EventKind::NamedSale(order), _) => self
                .orders_for_till_reference(&report.store, Some(order))
                .into_iter()
                .map(ArchiveId::Order)
                .collect(),
            (EventKind::Delivery(None), Some(reference)) => {
                let goods = report.goods.iter();
                goods
                    .flat_map(|(item, _)| self.deliveries_with_reference(&report.store, item, reference))
                    .collect()
            }
            (kind, _) => self.with_related_deliveries(Vec::from_iter(kind.document())),
        }
    }

    /// The deliveries that share a reference with the command's receipt or transfer. A receipt may be matched with any of them.
    #[inline]
    pub(super) fn deliveries_of(&self, command: &Command) -> Vec<ArchiveId> {
        let is_delivery = |kind| matches!(kind, FactKind::Receipt(_, ReceiptKind::Delivery));
        let found = match command.plain() {
            Command::Ship { to, item, reference, .. } | Command::Transfer { to, item, reference, .. } => {
                reference.as_ref().map(|reference| self.deliveries_with_reference(to, item, reference))
            }
            Command::ReceiveTransfer { .. }
            | Command::CloseTransfer { .. }
            | Command::CancelTransfer { .. }
            | Command::Reschedule { .. }
            | Command::Action(_) => match command.properties().target {
                Target::Transfer(transfer) => self.deliveries_sharing_reference(transfer),
                _ => None,
            },
            Command::Reverse(_) => Some(self.deliveries_of_originals(command)),
            Command::StoreEvent(event) => match (&event.kind, &event.reference) {
                (StoreEventKind::Void { .. }, _) => Some(self.deliveries_of_originals(command)),
                (StoreEventKind::Receipt { transfer, .. }, _) => self.deliveries_sharing_reference(*transfer),
                (StoreEventKind::Scan { code, kind }, Some(reference)) if is_delivery(*kind) => {
                    self.deliveries_with(command, &event.store, &ItemRef::Code(code.clone()), reference)
                }
                _ => None,
            },
            Command::Receive { .. } | Command::Fact(_) => {
                command.fact().filter(|it| is_delivery(it.kind)).and_then(|fact| {
                    self.deliveries_with(command, fact.store, &fact.item.clone().into(), fact.reference?)
                })
            }
            _ => None,
        };
        found.unwrap_or_default()
    }

    /// The deliveries with the same destination row and reference as transfer `id`, or `None` if it has no known reference.
    pub(crate) fn deliveries_sharing_reference(&self, id: TransferId) -> Option<Vec<ArchiveId>> {
        let (to, reference) = match self.transfer_record(id) {
            Some(transfer) => (transfer.to, transfer.tagged.reference.as_ref()?),
            None => self.recent.shared_references().get(id).map(|(to, reference)| (*to, reference))?,
        };
        let row = self.row_key(to);
        Some(self.deliveries_with_reference(&row.store, &row.item, reference))
    }

    /// Extends `documents` with the deliveries that share a destination and a reference with any transfer among them.
    pub(crate) fn with_related_deliveries(&self, mut documents: Vec<ArchiveId>) -> Vec<ArchiveId> {
        for position in 0..documents.len() {
            if let ArchiveId::Transfer(id) = documents[position] {
                documents.extend(self.deliveries_sharing_reference(id).unwrap_or_default());
            }
        }
        documents
    }

    /// The deliveries that share a reference with the transfers whose movements a void or a reversal takes back.
    fn deliveries_of_originals(&self, command: &Command) -> Vec<ArchiveId> {
        let transfers = command.originals().iter().filter_map(|original| match original.archive_id()? {
            ArchiveId::Transfer(id) => self.deliveries_sharing_reference(id),
            _ => None,
        });
        transfers.flatten().collect()
    }

    /// The deliveries to `store` with `reference` for the item or barcode `named`, and for its components if it is a kit.
    fn deliveries_with(
        &self,
        command: &Command,
        store: &StoreId,
        named: &ItemRef,
        reference: &Reference,
    ) -> Option<Vec<ArchiveId>> {
        let item = self.resolve(named, command.occurred_at()).ok()?.item;
        let parts = self.kit_as_of(&item, command.occurred_at()).into_iter().flat_map(|parts| parts.iter());
        let items = parts.map(|(part, _)| part).chain([&item]);
        Some(items.flat_map(|item| self.deliveries_with_reference(store, item, reference)).collect())
    }

    /// The deliveries of `item` to `store` with `reference`, in memory or archived, including those to rows merged into its row.
    fn deliveries_with_reference(
        &self,
        store: &StoreId,
        item: &ItemId,
        reference: &Reference,
    ) -> Vec<ArchiveId> {
        let row = self.row_slot(store, &self.stocked_as(store, item)).filter(|_| self.rules().filed_reports);
        let Some(row) = row else { return Vec::new() };
        let key = spelling_key(reference.as_str());
        let mut ids = Vec::new();
        for &row in self.recent.merged_rows().list(row).iter().chain([&row]) {
            ids.extend(self.transfers.with_reference(row, reference).map(|ix| self.transfers.get(ix).id));
            ids.extend(self.recent.archived_deliveries().list((row, &key)).iter().map(|(_, id)| *id));
        }
        ids.into_iter().map(ArchiveId::Transfer).collect()
    }
}
