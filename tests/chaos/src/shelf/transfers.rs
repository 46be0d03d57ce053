//! The model of transfers between a shelf's two stores: shipping, partial receipt, shortfall and cancellation.

use super::{Shelf, fresh, refused, replayed, signed};
use crate::op::{AWAY, HOME, OpResponse, Reply, TransferStatus, TransferView};

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Transfer {
    back: bool,
    at_once: bool,
    seen: TransferView,
}

impl Transfer {
    const fn in_transit(&self) -> u64 {
        self.seen.qty - self.seen.received - self.seen.shortfall - self.seen.returned
    }

    const fn to(&self) -> usize {
        if self.back { HOME } else { AWAY }
    }
}

impl Shelf {
    /// The units of a transfer that are in transit, and its destination row.
    #[must_use]
    pub fn in_transit(&self, transfer: u64) -> Option<(u64, usize)> {
        self.transfers.get(&transfer).map(|known| (known.in_transit(), known.to()))
    }

    pub(super) fn send(&mut self, transfer: u64, back: bool, qty: u64, at_once: bool) -> OpResponse {
        if let Some(known) = self.transfers.get(&transfer) {
            let is_same = (known.back, known.seen.qty, known.at_once) == (back, qty, at_once);
            return if is_same { replayed(self.show_transfer(transfer)) } else { refused("transfer_exists") };
        }
        let (from, to) = if back { (AWAY, HOME) } else { (HOME, AWAY) };
        let (Some(source), Some(target)) = (self.row(from), self.row(to)) else {
            return refused("unknown_item");
        };
        if target.retired {
            return refused("item_retired");
        }
        if source.sendable() < signed(qty) {
            let mut short = [None; 3];
            short[from] = Some(source.sendable());
            return fresh(Reply::Short(short));
        }
        self.change(from, |row| {
            row.available -= signed(qty);
            row.transferred_out += qty;
        });
        let seen =
            TransferView { status: TransferStatus::Shipped, qty, received: 0, shortfall: 0, returned: 0 };
        self.transfers.insert(transfer, Transfer { back, at_once, seen });
        if at_once {
            self.take_in(transfer, to, qty, TransferStatus::Received);
        }
        fresh(self.show_transfer(transfer))
    }

    /// Adds units of a transfer to a row, and sets the status to `end` once none are in transit.
    fn take_in(&mut self, transfer: u64, item: usize, qty: u64, end: TransferStatus) {
        self.change(item, |row| {
            row.available += signed(qty);
            row.transferred_in += qty;
        });
        let known = self.transfers.get_mut(&transfer).expect("the caller checked that the transfer exists");
        match end {
            TransferStatus::Cancelled => known.seen.returned += qty,
            TransferStatus::Shipped | TransferStatus::Received => known.seen.received += qty,
        }
        if known.in_transit() == 0 {
            known.seen.status = end;
        }
    }

    pub(super) fn arrive(&mut self, transfer: u64, part: Option<u64>) -> OpResponse {
        let Some(known) = self.transfers.get(&transfer) else { return refused("unknown_transfer") };
        match (known.seen.status, part) {
            (TransferStatus::Received, None) if known.seen.shortfall == 0 => {
                return replayed(self.show_transfer(transfer));
            }
            (TransferStatus::Cancelled, _) | (TransferStatus::Received, None) => {
                return refused("transfer_conflict");
            }
            (TransferStatus::Shipped | TransferStatus::Received, _) => {}
        }
        let (rest, to) = (known.in_transit(), known.to());
        let qty = part.unwrap_or(rest);
        if qty > rest + known.seen.shortfall {
            return refused("over_receipt");
        }
        // Goods that turn up take their shortfall back.
        if qty > rest {
            self.transfers.entry(transfer).and_modify(|known| known.seen.shortfall -= qty - rest);
            self.change(to, |_| {});
        }
        self.take_in(transfer, to, qty, TransferStatus::Received);
        fresh(self.show_transfer(transfer))
    }

    pub(super) fn close(&mut self, transfer: u64) -> OpResponse {
        let Some(known) = self.transfers.get_mut(&transfer) else { return refused("unknown_transfer") };
        match known.seen.status {
            TransferStatus::Received if known.seen.shortfall > 0 => replayed(self.show_transfer(transfer)),
            TransferStatus::Received | TransferStatus::Cancelled => refused("transfer_conflict"),
            TransferStatus::Shipped => {
                (known.seen.shortfall, known.seen.status) = (known.in_transit(), TransferStatus::Received);
                let to = known.to();
                self.change(to, |_| {});
                fresh(self.show_transfer(transfer))
            }
        }
    }

    pub(super) fn recall(&mut self, transfer: u64) -> OpResponse {
        let Some(known) = self.transfers.get(&transfer) else { return refused("unknown_transfer") };
        match known.seen.status {
            TransferStatus::Cancelled => replayed(self.show_transfer(transfer)),
            TransferStatus::Shipped if known.seen.received == 0 => {
                let (qty, from) = (known.seen.qty, if known.back { AWAY } else { HOME });
                self.take_in(transfer, from, qty, TransferStatus::Cancelled);
                fresh(self.show_transfer(transfer))
            }
            TransferStatus::Received | TransferStatus::Shipped => refused("transfer_conflict"),
        }
    }

    pub(super) fn show_transfer(&self, transfer: u64) -> Reply {
        match self.transfers.get(&transfer) {
            None => Reply::Refused("unknown_transfer".to_owned()),
            Some(known) => Reply::Transfer(known.seen.clone()),
        }
    }
}
