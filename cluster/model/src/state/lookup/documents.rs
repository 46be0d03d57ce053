//! The documents whose reports a command may change although it does not name them by id. They may be archived.

use crate::tables::TrackedEvent;
use crate::tables::recent::events::EventKind;
use crate::wire::key::{filed_event_id, filed_record_id};
use crate::{
    ArchiveId, Command, FactKind, Inventory, ItemId, ItemRef, ReceiptKind, Reference, StoreEventKind,
    StoreId, Target, TransferId, spelling_key,
};

impl Inventory {
    /// The markers that may name the document of what a void or a reversal takes back.
    #[inline]
    pub(crate) fn document_markers(&self, command: &Command) -> Vec<u128> {
        match command.plain() {
            _ if !self.rules().filed_reports => Vec::new(),
            Command::Reverse(request) => command
                .originals()
                .iter()
                .map(|it| it.seq)
                .chain([request.seq])
                .map(filed_record_id)
                .collect(),
            _ => Vec::from_iter(
                command.voided_event().and_then(|id| self.recent.chain(id).last()).map(filed_event_id),
            ),
        }
    }

    /// The documents that a tracked event names by id or by reference.
    pub(crate) fn documents_of_event(&self, event: &TrackedEvent) -> Vec<ArchiveId> {
        let Some(report) = &event.report else { return Vec::new() };
        match (&report.what, &report.reference) {
            (EventKind::NamedSale(order), _) => {
                self.orders_to_ring_up(&report.store, Some(order)).into_iter().map(ArchiveId::Order).collect()
            }
            (EventKind::Delivery(None), Some(reference)) => report
                .goods
                .iter()
                .flat_map(|(item, _)| self.deliveries_named(&report.store, item, reference))
                .collect(),
            (what, _) => self.with_deliveries_beside(Vec::from_iter(what.document())),
        }
    }

    /// The deliveries that share a reference with the receipt or the transfer of a command.
    #[inline]
    pub(super) fn deliveries_of(&self, command: &Command) -> Vec<ArchiveId> {
        let is_delivery = |kind| matches!(kind, FactKind::Receipt(_, ReceiptKind::Delivery));
        let found = match command.plain() {
            Command::Ship { to, item, reference, .. } | Command::Transfer { to, item, reference, .. } => {
                reference.as_ref().map(|reference| self.deliveries_named(to, item, reference))
            }
            Command::ReceiveTransfer { .. }
            | Command::CloseTransfer { .. }
            | Command::CancelTransfer { .. }
            | Command::Reschedule { .. }
            | Command::Action(_) => match command.properties().target {
                Target::Transfer(transfer) => self.deliveries_beside(transfer),
                _ => None,
            },
            Command::Reverse(_) => Some(self.deliveries_of_originals(command)),
            Command::StoreEvent(event) => match (&event.kind, &event.reference) {
                (StoreEventKind::Void { .. }, _) => Some(self.deliveries_of_originals(command)),
                (StoreEventKind::Receipt { transfer, .. }, _) => self.deliveries_beside(*transfer),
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

    /// The deliveries with the destination and the reference of transfer `id`.
    pub(crate) fn deliveries_beside(&self, id: TransferId) -> Option<Vec<ArchiveId>> {
        let (to, reference) = match self.transfers.find(id).map(|ix| self.transfers.get(ix)) {
            Some(transfer) => (transfer.to, transfer.tagged.reference.as_ref()?),
            None => self.recent.shared_references().get(id).map(|(to, reference)| (*to, reference))?,
        };
        let row = self.row_key(to);
        Some(self.deliveries_named(&row.store, &row.item, reference))
    }

    /// Some documents, and the deliveries that share a reference with any of them.
    pub(crate) fn with_deliveries_beside(&self, mut documents: Vec<ArchiveId>) -> Vec<ArchiveId> {
        for position in 0..documents.len() {
            if let ArchiveId::Transfer(id) = documents[position] {
                documents.extend(self.deliveries_beside(id).unwrap_or_default());
            }
        }
        documents
    }

    fn deliveries_of_originals(&self, command: &Command) -> Vec<ArchiveId> {
        let transfers = command.originals().iter().filter_map(|it| match it.archive_id()? {
            ArchiveId::Transfer(id) => self.deliveries_beside(id),
            _ => None,
        });
        transfers.flatten().collect()
    }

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
        Some(items.flat_map(|item| self.deliveries_named(store, item, reference)).collect())
    }

    fn deliveries_named(&self, store: &StoreId, item: &ItemId, reference: &Reference) -> Vec<ArchiveId> {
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
