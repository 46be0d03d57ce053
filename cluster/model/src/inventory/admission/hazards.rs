//! The commands that would corrupt the state under the rules of a released model version. Those rules cannot change, so the leader
//! refuses such commands until an operator raises the version.

use super::Admission;
use crate::inventory::state::{Body, components_of};
use crate::version::VERSION_8;
use crate::{
    ArchiveId, Command, FactKind, ItemId, ItemRef, OrderAction, ReceiptKind, Refusal, Request, RowKey,
    StoreEventKind, StoreId, Target, TransferId, TransferStatus,
};

impl Admission<'_> {
    /// `earlier` are the requests before the command in its atomic batch.
    pub(super) fn hazard(&self, command: &Command, earlier: &[Request]) -> Option<Refusal> {
        if self.inventory.rules().removed_rows_return {
            return None;
        }
        if let Command::CancelTransfer { transfer, .. } = command.plain() {
            let row = self.return_to_removed_row(*transfer).filter(|row| !self.creates(earlier, row))?;
            return Some(Refusal::UnknownItem { rows: vec![row], omitted: 0 });
        }
        let needs_repair = self.overwrites_stranded_units(command) || self.ends_stranded_block(command);
        needs_repair
            .then(|| Refusal::ModelVersion { current: self.inventory.model_version(), supported: VERSION_8 })
    }

    /// The removed row onto which a cancellation may book its units. A row with units in transit cannot be removed, so that
    /// takes a reversal of the receipt after the removal.
    fn return_to_removed_row(&self, id: TransferId) -> Option<RowKey> {
        let inventory = self.inventory;
        let may_reopen = self.pending().any(|it| it.has_reversal);
        let transfer = match inventory.transfers.find(id) {
            Some(ix) => Some(inventory.transfers.get(ix).clone()),
            None => self
                .archived(ArchiveId::Transfer(id))
                .and_then(|body| if let Body::Transfer(transfer) = body { Some(transfer) } else { None }),
        };
        match transfer {
            Some(transfer) => {
                let row = inventory.row_key(transfer.from);
                let is_open =
                    transfer.status == TransferStatus::Shipped && transfer.in_transit() == transfer.qty;
                let is_removed = inventory.rows.get(transfer.from).removed;
                let may_be_removed = is_removed || self.pending().any(|it| it.removed_rows.contains(&row));
                ((is_open && is_removed) || (may_reopen && may_be_removed)).then_some(row)
            }
            // A pending request may create the transfer.
            None => self.pending().find_map(|it| it.removed_rows.first()).filter(|_| may_reopen).cloned(),
        }
    }

    /// Whether the row exists after all of `requests` have succeeded.
    fn creates(&self, requests: &[Request], row: &RowKey) -> bool {
        self.pending().all(|it| it.removed_rows.is_empty())
            && requests.iter().any(|request| {
                matches!(request.command.plain(), Command::CreateSku { store, item, .. } if (store, item) == (&row.store, &row.item))
                    && !self.is_retry(request)
            })
    }

    /// Whether the command may create a row again, or forbid that, and so lose units that were booked onto it after its removal.
    fn overwrites_stranded_units(&self, command: &Command) -> bool {
        let inventory = self.inventory;
        let is_stranded = |store: &StoreId, item: &ItemId| {
            inventory.row_slot(store, item).is_some_and(|ix| inventory.rows.get(ix).has_stranded_units())
        };
        let names_stranded = |store: &StoreId, named: &ItemRef| {
            let goods = inventory
                .resolve(named, None)
                .and_then(|it| components_of(&it.item, inventory.catalog.components(&it.item), 1));
            goods.is_ok_and(|goods| goods.iter().any(|(item, _)| is_stranded(store, item)))
        };
        match (command.plain(), command.properties().target) {
            (Command::CreateSku { store, item, .. }, _)
            | (_, Target::NewTransfer { to: store, item, .. }) => is_stranded(store, item),
            // A kit must have no row.
            (Command::PutCatalogItem(entry), _) if !entry.components.is_empty() => {
                inventory.items.find(entry.item.as_str()).is_some()
                    && (0..)
                        .take(inventory.stores.len())
                        .any(|store| is_stranded(inventory.stores.text(store), &entry.item))
            }
            (Command::Order { action: OrderAction::Return(request), .. }, _) => request
                .lines
                .iter()
                .any(|line| is_stranded(request.to.as_ref().unwrap_or(&line.store), &line.item)),
            (Command::StoreEvent(event), _) => match &event.kind {
                StoreEventKind::Scan { code, .. } => {
                    names_stranded(&event.store, &ItemRef::Code(code.clone()))
                }
                _ => event.items().any(|(named, _)| names_stranded(&event.store, named)),
            },
            _ => command.fact().is_some_and(|fact| {
                matches!(fact.kind, FactKind::Receipt(_, ReceiptKind::Return))
                    && names_stranded(fact.store, &fact.item.clone().into())
            }),
        }
    }

    /// Whether the command takes units out of a block whose row is removed, or has forgotten them when it was created again.
    fn ends_stranded_block(&self, command: &Command) -> bool {
        let inventory = self.inventory;
        let block = match command.plain() {
            Command::Unblock { hold, .. } => Some(*hold),
            Command::StoreEvent(event) => {
                if let StoreEventKind::Waste { block, .. } = event.kind {
                    block
                } else {
                    None
                }
            }
            _ => command.options().from_block,
        };
        let Some(ix) = block.and_then(|block| inventory.holds.find(block)) else { return false };
        inventory.holds.get(ix).reserved_lines().any(|(ix, _)| {
            let row = inventory.rows.get(ix);
            row.removed || row.reserved < inventory.extras.get(ix).blocked
        })
    }
}
