//! The commands that would corrupt the state under the rules of a released model version. Those rules cannot change, so the leader
//! refuses such commands until an operator raises the version.

use super::Admission;
use crate::inventory::state::Body;
use crate::version::VERSION_8;
use crate::{
    ArchiveId, Command, FactKind, ItemId, ItemRef, OrderAction, ReceiptKind, Refusal, StoreEventKind,
    StoreId, Target, TransferId, TransferStatus,
};

impl Admission<'_> {
    pub(super) fn hazard(&self, command: &Command) -> Option<Refusal> {
        if self.inventory.has_version_8() {
            return None;
        }
        if let Command::CancelTransfer { transfer, .. } = command.plain() {
            return self.return_to_removed_row(*transfer);
        }
        let needs_repair = self.overwrites_stranded_units(command) || self.ends_stranded_block(command);
        needs_repair
            .then(|| Refusal::ModelVersion { current: self.inventory.model_version(), supported: VERSION_8 })
    }

    /// Refuses a cancellation that would book its units onto a removed row. A row with units in transit cannot be removed, so that
    /// takes a reversal of the receipt after the removal.
    fn return_to_removed_row(&self, id: TransferId) -> Option<Refusal> {
        let inventory = self.inventory;
        let may_reopen = self.pending().any(|it| it.has_reversal);
        let transfer = match inventory.transfers.find(id) {
            Some(ix) => Some(inventory.transfers.get(ix).clone()),
            None => self
                .archived(ArchiveId::Transfer(id))
                .and_then(|body| if let Body::Transfer(transfer) = body { Some(transfer) } else { None }),
        };
        let row = match transfer {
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
        };
        row.map(|row| Refusal::UnknownItem { rows: vec![row], omitted: 0 })
    }

    /// Whether the command may create a row again, and so erase units that were booked onto it after its removal.
    fn overwrites_stranded_units(&self, command: &Command) -> bool {
        let inventory = self.inventory;
        let is_stranded = |store: &StoreId, item: &ItemId| {
            inventory.row_slot(store, item).is_some_and(|ix| inventory.rows.get(ix).has_stranded_units())
        };
        let names_stranded = |store: &StoreId, named: &ItemRef| {
            let goods = inventory.resolve(named).and_then(|(item, _)| inventory.components_of(&item, 1));
            goods.is_ok_and(|goods| goods.iter().any(|(item, _)| is_stranded(store, item)))
        };
        match (command.plain(), command.properties().target) {
            (Command::CreateSku { store, item, .. }, _)
            | (_, Target::NewTransfer { to: store, item, .. }) => is_stranded(store, item),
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
