//! Reverses a movement whose row has been merged since. The reversal is booked on the row that has its goods now.

use crate::MergeBalances;
use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;

impl Inventory {
    /// Whether `row` was merged into another that kept its own balance. The movements of `row` then never affected the merged row.
    pub(super) fn was_balance_dropped(&self, row: &RowKey) -> bool {
        self.merges_of(&row.store, &row.item).any(|merge| merge.balances == Some(MergeBalances::Keep))
    }

    /// If a reversal on row `ix` has its original on a merged row, tags it and adjusts the item's sums, so that the audit still balances.
    pub(super) fn account_for_merged_reversal(&mut self, step: &mut Step, ix: LiveRow, original: &Original) {
        let row = self.rows.get(ix.slot());
        if original.row_number == Some(row.number.get()) {
            return;
        }
        self.tag_last(step, |tagged| tagged.corrects_merged_row = true);
        if matches!(original.kind, MovementKind::TransferIn | MovementKind::TransferOut) {
            self.change_sums(row.item, |sums| sums.net_out += i128::from(original.delta));
        }
    }
}
