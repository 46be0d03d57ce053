//! Prefetches the records that the next requests will use, so that their cache misses overlap instead of stalling one after another.
//!
//! `apply` calls it for each group of requests, and commands with several lines call it for their rows. It changes no state and
//! affects no outcome.

use std::hint::black_box;

use crate::collections::interner::hash_of;
use crate::tables::rows::spread;
use crate::tables::{HoldSlot, RowSlot};
use crate::{Command, Inventory, Line, Request};

/// The number of requests that are prefetched together.
pub const PREFETCH_REQUESTS: usize = 16;

/// The probable table slots of the records that a request uses. A hash collision can make them wrong, so they are used only for
/// prefetching into the CPU cache.
#[derive(Clone, Copy, Default)]
struct Slots {
    hold: Option<HoldSlot>,
    /// The probable slot of the stock row, if the request is a reservation with a single line.
    row: Option<RowSlot>,
}

impl Inventory {
    /// Prefetches into the CPU cache the dedup keys, holds, item ids and rows of up to [`PREFETCH_REQUESTS`] requests that create
    /// or change holds. A command with several lines prefetches its own rows.
    pub(crate) fn prefetch_requests(&self, requests: &[Request]) {
        // A single request gains nothing from prefetching; it would only be looked up twice.
        let is_on_hold = |request: &&Request| {
            matches!(
                request.command.plain(),
                Command::Reserve { .. } | Command::Confirm { .. } | Command::Release { .. }
            )
        };
        if requests.iter().filter(is_on_hold).count() < 2 {
            return;
        }
        let mut found = [Slots::default(); PREFETCH_REQUESTS];
        for (request, slots) in requests.iter().zip(&mut found) {
            if let Some(key) = &request.key {
                black_box(self.keys.glance(key.id));
            }
            match request.command.plain() {
                Command::Reserve { hold, lines, .. } => {
                    slots.hold = self.holds.glance(*hold);
                    if let ([line], None) = (&lines[..], slots.hold) {
                        slots.row = self.probable_row_slot(line);
                    }
                }
                Command::Confirm { hold, .. } | Command::Release { hold, .. } => {
                    slots.hold = self.holds.glance(*hold);
                }
                _ => {}
            }
        }
        for slots in &found {
            if let Some(row) = slots.row {
                // A row spans two cache lines, so read a field in each.
                let row = self.rows.get(row);
                black_box((row.available, row.removed));
            }
            if let Some(hold) = slots.hold {
                black_box(self.holds.get(hold).lines.iter().next());
            }
        }
        for row in found.iter().filter_map(|slots| slots.row) {
            self.prefetch_item(self.rows.get(row).item);
        }
    }

    /// Prefetches rows that are about to change, and the item ids that their movements will contain.
    pub(crate) fn prefetch_rows(&self, rows: impl ExactSizeIterator<Item = RowSlot>) {
        if rows.len() < 2 {
            return;
        }
        for row in rows {
            self.prefetch_item(self.rows.get(row).item);
        }
    }

    /// The probable slot of a line's row. After a hash collision it is another row's slot.
    #[inline]
    pub(crate) fn probable_row_slot(&self, line: &Line) -> Option<RowSlot> {
        let store = self.stores.glance(line.store.as_str())?;
        self.rows.glance(spread(store, hash_of(line.item.as_str())))
    }

    fn prefetch_item(&self, item: u32) {
        black_box(self.items.text(item).as_str().as_bytes().first().copied());
    }
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;
    use crate::{ClusterTime, Entry, HoldId, ItemId, Quantity, Refusal, StoreId};

    #[test]
    fn a_hash_collision_does_not_reserve_the_wrong_row_or_confirm_the_wrong_hold() {
        // Each of these pairs collides in the hash bits that the index stores.
        let [item, other_item] = ["246159", "424221"].map(|item| ItemId::new(item).unwrap());
        let [hold, other_hold] = [1_650_929, 2_418_268].map(|id| HoldId::from_uuid(Uuid::from_u128(id)));
        let store = StoreId::new("S1").unwrap();
        let line =
            |item: &ItemId| Line { store: store.clone(), item: item.clone(), qty: Quantity::new(1).unwrap() };
        let reserve = |hold: HoldId, item: &ItemId| Command::Reserve {
            hold,
            lines: vec![line(item)],
            ttl_ms: None,
            allow_partial: false,
            owner: None,
        };
        let confirm = |hold| Command::Confirm { hold, lines: None, reacquire: false };
        let mut inventory = Inventory::new();
        let mut results = |commands: [Command; 2]| {
            let requests = commands.map(|command| Request { command, key: None, actor: None }).to_vec();
            let applied = inventory.apply(&Entry { stamp: ClusterTime(1), utc_offset_ms: None, requests });
            applied.replies.into_iter().map(|reply| reply.result.map(drop)).collect::<Vec<_>>()
        };
        let create = Command::CreateSku { store: store.clone(), item: item.clone(), opening: 5 };
        assert_eq!(results([create, reserve(hold, &item)]), [Ok(()), Ok(())]);
        // Use new hold ids, because a reservation with an existing id would not look up its rows.
        let new = |id| HoldId::from_uuid(Uuid::from_u128(id));
        let refused = results([reserve(new(1), &other_item), reserve(new(2), &other_item)]);
        assert!(
            refused.iter().all(|result| matches!(result, Err(Refusal::UnknownItem { .. }))),
            "{refused:?}"
        );
        let unknown = Err(Refusal::UnknownHold { hold: other_hold });
        assert_eq!(results([confirm(other_hold), confirm(hold)]), [unknown, Ok(())]);
        assert!(inventory.holds.glance(other_hold).is_some());
        assert_eq!(
            inventory.probable_row_slot(&line(&other_item)),
            inventory.probable_row_slot(&line(&item))
        );
    }
}
