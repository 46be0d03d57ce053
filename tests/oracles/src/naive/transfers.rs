//! The life cycle of transfers: ship, receive, close with a shortfall, and cancel.

use holdfast_model::{
    Cause, Command, MovementKind, Outcome, Quantity, Refusal, RowKey, Seq, ShortLine, TransferDetail,
    TransferId, TransferStatus, TransferView, VERSION_10,
};

use super::rows::signed;
use super::{Attribution, Decision, Naive, key};

#[derive(Clone)]
pub struct Transfer {
    pub view: TransferView,
    pub at_once: bool,
    created_seq: Seq,
    last_seq: Seq,
}

impl Transfer {
    fn source_row(&self) -> RowKey {
        key(&self.view.from, &self.view.item)
    }

    fn destination_row(&self) -> RowKey {
        key(&self.view.to, &self.view.item)
    }

    fn conflict(&self) -> Refusal {
        let TransferView { transfer, status, received, .. } = self.view;
        Refusal::TransferConflict { transfer, state: status, received }
    }
}

impl Naive {
    pub fn transfer_view(&self, id: TransferId) -> Option<TransferView> {
        let Transfer { mut view, last_seq, .. } = self.find_transfer(id).ok()?;
        view.detail.tagged.version = Some(last_seq.0);
        Some(view)
    }

    fn find_transfer(&self, id: TransferId) -> Result<Transfer, Refusal> {
        let found = self.transfers.iter().find(|transfer| transfer.view.transfer == id);
        found.cloned().ok_or(Refusal::UnknownTransfer { transfer: id })
    }

    fn transfer_outcome(&self, id: TransferId) -> Outcome {
        Outcome::Transfer(self.transfer_view(id).expect("the transfer was looked up"))
    }

    /// The quantity in transit to or from a row.
    pub(super) fn in_transit(&self, row: &RowKey) -> i128 {
        let touching = self
            .transfers
            .iter()
            .filter(|transfer| transfer.source_row() == *row || transfer.destination_row() == *row);
        touching.map(|transfer| i128::from(transfer.view.in_transit())).sum()
    }

    /// The quantity in transit to a row.
    pub(super) fn incoming(&self, row: &RowKey) -> i128 {
        let arriving = self.transfers.iter().filter(|transfer| transfer.destination_row() == *row);
        arriving.map(|transfer| i128::from(transfer.view.in_transit())).sum()
    }

    pub(super) fn ship(&mut self, command: &Command, attribution: Attribution) -> Decision {
        let Command::Transfer { transfer: id, item, from, to, qty, at_once, .. } = command else {
            unreachable!("called only for `Transfer`")
        };
        let mut detail = TransferDetail::default();
        detail.tagged.reference.clone_from(&attribution.reference);
        detail.tagged.shipped_at = (self.model_version > VERSION_10).then(|| self.utc_now());
        let view = TransferView {
            transfer: *id,
            status: TransferStatus::Shipped,
            item: item.clone(),
            from: from.clone(),
            to: to.clone(),
            qty: qty.get(),
            received: 0,
            shortfall: 0,
            returned: 0,
            detail,
        };
        let (created_seq, last_seq) = (Seq(0), Seq(0));
        let new = Transfer { view, at_once: *at_once, created_seq, last_seq };
        if let Ok(known) = self.find_transfer(*id) {
            let content = |transfer: &Transfer| {
                (transfer.source_row(), transfer.destination_row(), transfer.view.qty, transfer.at_once)
            };
            return if content(&known) == content(&new) {
                Ok((self.transfer_outcome(*id), Some(known.created_seq)))
            } else {
                Err(Refusal::TransferExists { transfer: *id, state: known.view.status })
            };
        }
        self.check_route(&new)?;
        self.unless_too_large(|naive| naive.send(new, &attribution))?;
        Ok((self.transfer_outcome(*id), None))
    }

    fn check_route(&mut self, new: &Transfer) -> Result<(), Refusal> {
        let (from, to) = (new.source_row(), new.destination_row());
        if from == to {
            return Err(Refusal::SameStore);
        }
        let unknown = [&from, &to].into_iter().filter(|row| self.row(row).is_none());
        let unknown: Vec<RowKey> = unknown.cloned().collect();
        if !unknown.is_empty() {
            return Err(Refusal::UnknownItem { rows: unknown, omitted: 0 });
        }
        if self.known(&to)?.retired {
            return Err(Refusal::ItemRetired { rows: vec![to], omitted: 0 });
        }
        let qty = i128::from(new.view.qty);
        let sendable = self.sendable(&from) + self.due_on(&from);
        if sendable < qty {
            let available = signed(sendable.max(0));
            let line = ShortLine { row: from, requested: new.view.qty, available };
            return Err(Refusal::InsufficientStock { lines: vec![line], omitted: 0 });
        }
        self.expire_due_on(&from, |naive| naive.sendable(&from) >= qty);
        Ok(())
    }

    fn send(&mut self, new: Transfer, attribution: &Attribution) {
        let (id, qty) = (new.view.transfer, new.view.qty);
        let from = new.source_row();
        self.transfers.push(new.clone());
        self.book(
            &from,
            MovementKind::TransferOut,
            i128::from(qty),
            Cause::Transfer { transfer: id },
            attribution,
        );
        self.add_incoming();
        if new.at_once {
            self.move_goods(
                &new,
                MovementKind::TransferIn,
                &new.destination_row(),
                qty,
                attribution,
                |view| {
                    view.received = qty;
                },
            );
        }
        let last_seq = self.last_seq();
        self.change_transfer(id, |transfer| (transfer.created_seq, transfer.last_seq) = (last_seq, last_seq));
    }

    fn change_transfer(&mut self, id: TransferId, change: impl FnOnce(&mut Transfer)) {
        let found = self.transfers.iter_mut().find(|transfer| transfer.view.transfer == id);
        change(found.expect("the transfer was looked up"));
    }

    /// Records the arrival, loss or return of units in transit, and ends the transfer once none remain.
    fn move_goods(
        &mut self,
        transfer: &Transfer,
        kind: MovementKind,
        row: &RowKey,
        qty: u64,
        attribution: &Attribution,
        change: impl FnOnce(&mut TransferView),
    ) {
        let id = transfer.view.transfer;
        self.book(row, kind, i128::from(qty), Cause::Transfer { transfer: id }, attribution);
        let last_seq = self.last_seq();
        self.change_transfer(id, |transfer| {
            change(&mut transfer.view);
            transfer.last_seq = last_seq;
            if transfer.view.in_transit() == 0 {
                let is_back = transfer.view.returned > 0;
                transfer.view.status =
                    if is_back { TransferStatus::Cancelled } else { TransferStatus::Received };
            }
        });
        self.add_incoming();
    }

    pub(super) fn arrive(
        &mut self,
        id: TransferId,
        qty: Option<Quantity>,
        has_key: bool,
        mut attribution: Attribution,
    ) -> Decision {
        if qty.is_some() && !has_key {
            return Err(Refusal::KeyRequired);
        }
        let transfer = self.find_transfer(id)?;
        let remaining = transfer.view.in_transit();
        if transfer.view.status == TransferStatus::Cancelled {
            return Err(transfer.conflict());
        }
        if transfer.view.status == TransferStatus::Received && qty.is_none() {
            return if transfer.view.shortfall == 0 {
                Ok((self.transfer_outcome(id), Some(transfer.last_seq)))
            } else {
                Err(transfer.conflict())
            };
        }
        let qty = qty.map_or(remaining, Quantity::get);
        let lost = if self.model_version > VERSION_10 { transfer.view.shortfall } else { 0 };
        let found = qty.saturating_sub(remaining).min(lost);
        let to = transfer.destination_row();
        if found > 0 {
            self.known(&to)?;
        }
        if qty > remaining + found {
            return Err(Refusal::OverReceipt { transfer: id, remaining });
        }
        if self.model_version > VERSION_10 {
            attribution.reference.clone_from(&transfer.view.detail.tagged.reference);
        }
        self.unless_too_large(|naive| {
            if found > 0 {
                let cause = Cause::Transfer { transfer: id };
                naive.book(&to, MovementKind::Shortfall, -i128::from(found), cause, &attribution);
                naive.change_transfer(id, |transfer| transfer.view.shortfall -= found);
                naive.add_incoming();
            }
            naive.move_goods(&transfer, MovementKind::TransferIn, &to, qty, &attribution, |view| {
                view.received += qty;
            });
        })?;
        Ok((self.transfer_outcome(id), None))
    }

    pub(super) fn close(&mut self, id: TransferId, attribution: Attribution) -> Decision {
        let transfer = self.find_transfer(id)?;
        if transfer.view.status == TransferStatus::Received && transfer.view.shortfall > 0 {
            return Ok((self.transfer_outcome(id), Some(transfer.last_seq)));
        }
        if transfer.view.status != TransferStatus::Shipped {
            return Err(transfer.conflict());
        }
        let (to, rest) = (transfer.destination_row(), transfer.view.in_transit());
        self.unless_too_large(|naive| {
            naive.move_goods(&transfer, MovementKind::Shortfall, &to, rest, &attribution, |view| {
                view.shortfall = rest;
            });
        })?;
        Ok((self.transfer_outcome(id), None))
    }

    pub(super) fn cancel(&mut self, id: TransferId, attribution: Attribution) -> Decision {
        let transfer = self.find_transfer(id)?;
        if transfer.view.status == TransferStatus::Cancelled {
            return Ok((self.transfer_outcome(id), Some(transfer.last_seq)));
        }
        if transfer.view.status == TransferStatus::Received || transfer.view.received > 0 {
            return Err(transfer.conflict());
        }
        let (from, qty) = (transfer.source_row(), transfer.view.qty);
        self.unless_too_large(|naive| {
            naive.move_goods(&transfer, MovementKind::TransferIn, &from, qty, &attribution, |view| {
                view.returned = qty;
            });
        })?;
        Ok((self.transfer_outcome(id), None))
    }
}
