//! Finds what is open on each row of a merged item. It checks every store, so that a merge that cannot finish does not start.

use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::tables::holds::HoldSortKey;
use crate::{MAX_MERGED_RECORDS, Merge, MergeBalances, MergeRefusal};

/// Changing a hold or an order hashes all of its lines. This many lines cost as much as moving one record.
const LINES_PER_RECORD: usize = 8;

/// A row that can be moved.
pub struct PlannedRow {
    pub old: LiveRow,
    pub target: RowKey,
    /// `None` if the target has no row yet.
    pub balances: Option<MergeBalances>,
    /// The slots of the open holds and transfers, in an order that is the same on every member.
    pub holds: Vec<HoldSlot>,
    pub transfers: Vec<TransferSlot>,
    /// The ids of the receipts that wait for a delivery with their reference.
    pub receipts: Vec<u128>,
    /// The cost of moving those holds, transfers and receipts, which counts against [`MAX_MERGED_RECORDS`].
    pub weight: usize,
}

impl Inventory {
    /// Plans the move of every remaining row of the merged item, and refuses if any of them cannot be moved.
    pub(super) fn plan_rows(&mut self, merge: &Merge) -> Result<Vec<PlannedRow>, Refusal> {
        // The lists must include the holds and transfers of the current entry.
        self.update_lists();
        let rows = self.item_slots(&merge.item);
        let mut holds = self.open_holds_on(rows);
        let rows = rows.iter().filter_map(|&slot| self.live_row(slot));
        rows.map(|old| self.plan_row(merge, old, holds.remove(&old.slot()).unwrap_or_default())).collect()
    }

    /// Plans the move of row `old`. Refuses if the balances conflict, a total would overflow, or it has too many records for one step.
    fn plan_row(&self, merge: &Merge, old: LiveRow, holds: Vec<HoldSlot>) -> Result<PlannedRow, Refusal> {
        let store = self.row_key(old.slot()).store;
        let waiting = self.recent.events_under(IndexKey::unannounced(&store, &merge.item));
        let receipts = Vec::from_iter(waiting.map(|(id, _)| id));
        let target = RowKey { item: self.stocked_as(&store, &merge.into), store };
        let slot = self.row_slot(&target.store, &target.item);
        let live = slot.and_then(|slot| self.live_row(slot));
        // If the store has rows of both items, the request must say what becomes of the two balances.
        let balances = live.and_then(|new| self.balances_for(merge.balances?, old.slot(), new.slot()));
        if live.is_some() && balances.is_none() {
            return Err(MergeRefusal::BothRows(target.store).into());
        }

        let rows = live.into_iter().chain([old]).map(|row| self.rows.get(row.slot()));
        let extent: u64 =
            rows.map(|row| row.on_hand().unsigned_abs() + row.reserved + row.adjusted.unsigned_abs()).sum();
        let overflows_a_line = |new| holds.iter().any(|&ix| !self.can_repoint(ix, old.slot(), new));
        if extent > MAX_TOTAL || slot.is_some_and(overflows_a_line) {
            return Err(out_of_range(target));
        }
        let transfers = Vec::from_iter(self.open_transfers_on(old.slot()));
        let weight =
            transfers.len() + receipts.len() + holds.iter().map(|&ix| self.weight_of_hold(ix)).sum::<usize>();
        if weight > MAX_MERGED_RECORDS {
            return Err(MergeRefusal::TooManyRecords(target.store).into());
        }
        Ok(PlannedRow { old, target, balances, holds, transfers, receipts, weight })
    }

    /// Returns the open holds on each of `rows`. Carts have no index by row, so it scans them until every reserved unit is found.
    fn open_holds_on(&self, rows: &[RowSlot]) -> BTreeMap<RowSlot, Vec<HoldSlot>> {
        let mut found = map_of(rows.iter().map(|&row| (row, Vec::from_iter(self.indexed_holds_on(row)))));
        let mut missing = 0;
        for (&row, holds) in &found {
            let indexed: u64 = holds.iter().map(|&ix| self.holds.get(ix).reserved_on(row)).sum();
            missing += u128::from(self.rows.get(row).reserved - indexed);
        }
        let mut open = self.holds.open_after(HoldSortKey::default());
        while missing > 0
            && let Some(HoldSortKey { ix, .. }) = open.next()
        {
            let hold = self.holds.get(ix);
            for (row, qty) in hold.reserved_lines().take_while(|_| hold.is_cart()) {
                if let Some(holds) = found.get_mut(&row) {
                    holds.push(ix);
                    missing -= u128::from(qty);
                }
            }
        }
        debug_assert_eq!(missing, 0, "every reserved unit belongs to an open hold");
        found
    }

    /// The cost of moving a hold, in records: 1, plus a share for the lines of the hold and of its order's history.
    fn weight_of_hold(&self, ix: HoldSlot) -> usize {
        let recorded = self.order_with_hold(ix).map_or(0, |order| self.orders.get(order).recorded_lines());
        1 + (self.holds.get(ix).lines.len() + recorded) / LINES_PER_RECORD
    }
}
