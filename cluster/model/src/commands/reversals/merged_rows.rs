//! Reverses a movement whose row has been merged since. The reversal is booked on the row that has its goods now.

use crate::commands::Step;
use crate::commands::booking::live_row::LiveRow;
use crate::{Inventory, MergeBalances, MovementKind, Original, RowKey};

impl Inventory {
    /// Whether a merge has kept its target's balance, which the movements of `row` have then never changed.
    pub(super) fn was_balance_dropped(&self, row: &RowKey) -> bool {
        self.merges_of(&row.store, &row.item).any(|merge| merge.balances == Some(MergeBalances::Keep))
    }

    /// Follows the booking of a reversal on row `ix`. If the original was on another row, the audit must not expect it in these totals.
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
