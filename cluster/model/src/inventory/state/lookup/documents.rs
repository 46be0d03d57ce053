//! The documents whose reports a command may change although it does not name them by id. They may be archived.

use crate::inventory::state::Inventory;
use crate::inventory::tables::followed::{Followed, Happening};
use crate::inventory::tables::recent::Topic;
use crate::types::commands::key::{filed_event_id, filed_record_id};
use crate::{
    ArchiveId, Command, FactKind, ItemId, ItemRef, ReceiptKind, Reference, StoreEventKind, StoreId,
    TransferId,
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

    /// The documents that a followed event names by id or by reference.
    pub(crate) fn documents_of_event(&self, event: &Followed) -> Vec<ArchiveId> {
        let Some(report) = &event.report else { return Vec::new() };
        match (&report.what, &report.reference) {
            (Happening::NamedSale(order), _) => {
                self.orders_to_ring_up(&report.store, Some(order)).into_iter().map(ArchiveId::Order).collect()
            }
            (Happening::Delivery(None), Some(reference)) => report
                .goods
                .iter()
                .flat_map(|(item, _)| self.deliveries_named(&report.store, item, reference))
                .collect(),
            (what, _) => Vec::from_iter(what.document()),
        }
    }

    /// The deliveries that share a reference with a receipt or with a new transfer.
    #[inline]
    pub(crate) fn deliveries_of(&self, command: &Command) -> Vec<ArchiveId> {
        let is_delivery = |kind| matches!(kind, FactKind::Receipt(_, ReceiptKind::Delivery));
        let found = match command.plain() {
            Command::Ship { to, item, reference, .. } | Command::Transfer { to, item, reference, .. } => {
                reference.as_ref().map(|reference| self.deliveries_named(to, item, reference))
            }
            Command::ReceiveTransfer { transfer, .. } => self.deliveries_beside(*transfer),
            Command::StoreEvent(event) => match (&event.kind, &event.reference) {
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

    fn deliveries_beside(&self, id: TransferId) -> Option<Vec<ArchiveId>> {
        let transfer = self.transfers.get(self.transfers.find(id)?);
        let row = self.row_key(transfer.to);
        Some(self.deliveries_named(&row.store, &row.item, transfer.tagged.reference.as_ref()?))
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
        let mut ids = Vec::new();
        for &row in self.recent.merged_rows(row).iter().chain([&row]) {
            ids.extend(self.transfers.with_reference(row, reference).map(|ix| self.transfers.get(ix).id));
            ids.extend(
                self.recent.archived_deliveries(&Topic::Deliveries(row, reference)).iter().map(|(_, id)| *id),
            );
        }
        ids.into_iter().map(ArchiveId::Transfer).collect()
    }
}
