//! The table of transfers between stores: those in transit, and ended ones until their retention window is over.
//!
//! The transfer and expiry commands change it. It also keeps the per-item totals with which the audit balances transfers.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::digest::{DigestInput, DigestKind};
use super::rows::RowNames;
use crate::collections::paged::Paged;
use crate::collections::slab::{Identified, Slab};
use crate::{ClusterTime, TransferId, TransferStatus};

/// A stored transfer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    pub id: TransferId,
    /// The hash of the request, which distinguishes a retry from a reuse of the id.
    pub content: u64,
    /// The slots of the source and destination rows, which stay valid even if the rows are removed.
    pub from: u32,
    pub to: u32,
    pub status: TransferStatus,
    pub qty: u64,
    pub received: u64,
    pub shortfall: u64,
    pub returned: u64,
    /// The sequence number of the last movement that created the transfer. It is unique, so it breaks ties between equal end times.
    pub made_seq: u64,
    /// The sequence number of the transfer's most recent movement.
    pub last_seq: u64,
    /// The start of the transfer's retention window, or `None` while goods are in transit.
    pub ended_at: Option<ClusterTime>,
}

impl Identified for Transfer {
    fn uuid(&self) -> Uuid {
        self.id.uuid()
    }
}

impl Transfer {
    pub fn in_transit(&self) -> u64 {
        self.qty - self.received - self.shortfall - self.returned
    }

    /// Whether the received, shortfall and returned quantities fit within the quantity sent.
    pub fn is_consistent(&self) -> bool {
        let gone = self.received.checked_add(self.shortfall).and_then(|gone| gone.checked_add(self.returned));
        gone.is_some_and(|gone| gone <= self.qty)
    }

    /// The transfer's contribution to the digest.
    pub fn digest(&self, names: impl Fn(u32) -> RowNames) -> u128 {
        let (from, to) = (names(self.from), names(self.to));
        let numbers = [
            self.content,
            self.status as u64,
            self.qty,
            self.received,
            self.shortfall,
            self.returned,
            self.made_seq,
            self.last_seq,
        ];
        DigestInput::new()
            .wide(self.id.uuid().as_u128())
            .wide(from.store)
            .wide(to.store)
            .wide(from.item)
            .numbers(&numbers)
            .optional(self.ended_at.map(|at| at.0))
            .hash(DigestKind::Transfer)
    }
}

/// An item's transfer totals that cannot be derived from live rows and retained transfers. The audit needs them to check that every
/// unit sent has arrived, is in transit or was booked as a shortfall.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemSums {
    /// The total shortfall of all transfers so far. It never exceeds `MAX_TOTAL`.
    pub shortfall: u64,
    /// The total that removed rows had sent to other stores, minus the total that they had received from them.
    pub net_out: i128,
}

impl ItemSums {
    /// The item's contribution to the digest, which is 0 if both totals are 0.
    pub fn digest(&self, item: u128) -> u128 {
        if *self == Self::default() {
            return 0;
        }
        let net_out = self.net_out.cast_unsigned();
        DigestInput::new().wide(item).wide(net_out).numbers(&[self.shortfall]).hash(DigestKind::ItemSums)
    }
}

/// The table of transfers, its indexes and the per-item totals.
#[derive(Default)]
pub struct Transfers {
    transfers: Slab<Transfer>,
    ended: BTreeSet<(ClusterTime, u64, u32)>,
    /// The quantity in transit to or from each row, by row slot. It is a `u128` because many stores can send to one row, so the sum
    /// can exceed `MAX_TOTAL`.
    under_way: BTreeMap<u32, u128>,
    sums: Paged<ItemSums>,
}

impl Transfers {
    pub fn find(&self, id: TransferId) -> Option<u32> {
        self.transfers.find(id.uuid())
    }

    pub fn get(&self, ix: u32) -> &Transfer {
        self.transfers.get(ix)
    }

    /// Adds a transfer with a new id and returns its slot.
    pub fn insert(&mut self, transfer: Transfer) -> u32 {
        let ix = self.transfers.insert(transfer);
        self.add_to_indexes(ix);
        ix
    }

    /// Changes a transfer and updates every index.
    pub fn change(&mut self, ix: u32, change: impl FnOnce(&mut Transfer)) {
        self.remove_from_indexes(ix);
        change(self.transfers.get_mut(ix));
        self.add_to_indexes(ix);
    }

    pub fn evict(&mut self, ix: u32) {
        self.remove_from_indexes(ix);
        self.transfers.remove(ix);
    }

    fn add_to_indexes(&mut self, ix: u32) {
        let transfer = self.transfers.get(ix);
        if let Some(at) = transfer.ended_at {
            self.ended.insert((at, transfer.made_seq, ix));
            return;
        }
        let qty = u128::from(transfer.in_transit());
        for row in [transfer.from, transfer.to] {
            *self.under_way.entry(row).or_default() += qty;
        }
    }

    fn remove_from_indexes(&mut self, ix: u32) {
        let transfer = self.transfers.get(ix);
        if let Some(at) = transfer.ended_at {
            self.ended.remove(&(at, transfer.made_seq, ix));
            return;
        }
        let qty = u128::from(transfer.in_transit());
        for row in [transfer.from, transfer.to] {
            let rest = self.under_way.get(&row).map_or(0, |sum| sum - qty);
            if rest == 0 {
                self.under_way.remove(&row);
            } else {
                self.under_way.insert(row, rest);
            }
        }
    }

    /// The quantity in transit to or from a row.
    pub fn in_transit_on(&self, row: u32) -> u128 {
        self.under_way.get(&row).copied().unwrap_or_default()
    }

    /// The start of the retention window, and the slot, of the ended transfer that is next to be evicted.
    pub fn first_ended(&self) -> Option<(ClusterTime, u32)> {
        self.ended.first().map(|&(at, _, ix)| (at, ix))
    }

    pub fn open_count(&self) -> u64 {
        (self.transfers.len() - self.ended.len()) as u64
    }

    pub fn sums(&self, item: u32) -> ItemSums {
        if (item as usize) < self.sums.len() { *self.sums.get(item) } else { ItemSums::default() }
    }

    pub fn set_sums(&mut self, item: u32, sums: ItemSums) {
        while self.sums.len() <= item as usize {
            self.sums.push(ItemSums::default());
        }
        *self.sums.get_mut(item) = sums;
    }

    /// A copy of the transfers and the per-item totals without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> (Paged<Option<Transfer>>, Paged<ItemSums>) {
        (self.transfers.slots(), self.sums.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_under_way_follows_the_transfers() {
        let transfer = |id: u64, from, to, qty| Transfer {
            id: TransferId::from_uuid(Uuid::from_u128(u128::from(id))),
            content: 0,
            from,
            to,
            status: TransferStatus::Shipped,
            qty,
            received: 0,
            shortfall: 0,
            returned: 0,
            made_seq: id,
            last_seq: id,
            ended_at: None,
        };
        let mut transfers = Transfers::default();
        let first = transfers.insert(transfer(1, 10, 11, 5));
        let second = transfers.insert(transfer(2, 11, 12, u64::MAX));
        assert_eq!(
            [10, 11, 12, 13].map(|row| transfers.in_transit_on(row)),
            [5, u128::from(u64::MAX) + 5, u128::from(u64::MAX), 0]
        );
        transfers.change(first, |transfer| transfer.received = 3);
        transfers.change(second, |transfer| transfer.ended_at = Some(ClusterTime(9)));
        assert_eq!([10, 11, 12].map(|row| transfers.in_transit_on(row)), [2, 2, 0]);
        assert_eq!((transfers.open_count(), transfers.first_ended()), (1, Some((ClusterTime(9), second))));
        transfers.evict(second);
        assert_eq!((transfers.first_ended(), transfers.find(transfer(2, 0, 0, 0).id)), (None, None));
    }
}
