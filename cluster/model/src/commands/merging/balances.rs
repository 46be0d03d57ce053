//! Decides what a store with rows of both items has after a merge, and previews that.
//!
//! `Add` sums the two balances. `Keep` keeps only the target's, which is right if its *baseline* (its latest count, or else its opening
//! stock) already includes the old row's goods. The state has no ledger from which to add what has moved under the old id since then. A
//! merge cannot be undone, so `Keep` is refused in case of doubt.

use crate::commands::prelude::*;
use crate::tables::Row;
use crate::{CountTime, Merge, MergeBalances, MergePreview};

impl Inventory {
    /// What merging `item` into `into` would do in each store that has a row of `item`, in the order of the stores' ids.
    ///
    /// # Errors
    /// If the catalog does not allow the merge.
    pub fn merge_preview(&self, item: &ItemId, into: &ItemId) -> Result<Vec<MergePreview>, Refusal> {
        self.merged_entries(&Merge::new(item.clone(), into.clone(), None))?;
        let rows = self.item_slots(item).iter().filter_map(|&slot| self.live_row(slot));
        let mut stores = Vec::from_iter(rows.map(|old| self.preview_row(old.slot(), into)));
        stores.sort_unstable_by(|one, other| one.store.cmp(&other.store));
        Ok(stores)
    }

    /// Previews one store: the stock on hand of both rows, and the result of `Add` and of `Keep`. The latter is `None` if it is refused.
    fn preview_row(&self, old: RowSlot, into: &ItemId) -> MergePreview {
        let store = self.row_key(old).store;
        let target = self.find_row(&store, &self.stocked_as(&store, into));
        let on_hand = self.rows.get(old).on_hand();
        let into_on_hand = target.map(|target| self.rows.get(target).on_hand());
        let after_add = on_hand + into_on_hand.unwrap_or(0);
        let after_keep = target.map_or(Some(on_hand), |target| {
            match self.balances_for(MergeBalances::Keep, old, target)? {
                MergeBalances::Add => Some(after_add),
                MergeBalances::Keep => into_on_hand,
            }
        });
        MergePreview { store, on_hand, into_on_hand, after_add, after_keep }
    }

    /// Decides how one store's two balances are merged. `Add` is always granted, and `Keep` if the target includes the old row's goods.
    /// `Keep` becomes `Add` if the target has no baseline and has only lost units. `None` means that it must be counted first.
    pub(super) fn balances_for(
        &self,
        requested: MergeBalances,
        old: RowSlot,
        target: RowSlot,
    ) -> Option<MergeBalances> {
        if requested == MergeBalances::Add || !self.rules().kept_balances_checked {
            return Some(requested);
        }
        let row = self.rows.get(target);
        // An opening stock of 0 is a baseline only on an untouched row, because a row that a fact or a delivery creates opens with 0 too.
        let has_baseline = self.latest_count(target).is_some() || row.opening.get() > 0 || is_untouched(row);
        if has_baseline {
            return self.baseline_includes(old, target).then_some(MergeBalances::Keep);
        }
        let has_gained_units =
            row.received.get() + row.transferred_in.get() > 0 || row.adjusted > 0 || row.counted > 0;
        if !has_gained_units && row.on_hand() < 0 {
            return Some(MergeBalances::Add);
        }
        (row.on_hand() == self.rows.get(old).on_hand()).then_some(MergeBalances::Keep)
    }

    /// Whether the baseline of `target` still includes the goods of row `old`, because `old` shows no sign of goods moving after it.
    fn baseline_includes(&self, old: RowSlot, target: RowSlot) -> bool {
        let old_row = self.rows.get(old);
        let target_row = self.rows.get(target);
        let count = self.latest_count(target);
        let baseline_seq = match count {
            Some(
                CountTime::Committed { seq, .. }
                | CountTime::Placed { through: seq, .. }
                | CountTime::Seen { through: seq, .. },
            ) => Some(seq),
            Some(CountTime::Stated(_)) => None,
            None => is_untouched(target_row).then_some(Seq(target_row.last_seq)),
        };
        let newest_change = self.timeline.of_row(old).newest_stated;
        if count.is_some_and(|count| newest_change > Some(count.utc(self.clock.utc()))) {
            return false;
        }
        if let Some(seq) = baseline_seq {
            if Seq(old_row.last_seq) <= seq {
                return true;
            }
            // Dated changes since the baseline must net to 0. If the timeline cannot tell, that counts as doubt.
            if !matches!(self.timeline.stated_since(old, seq, UtcMillis(i64::MAX)), Ok(0)) {
                return false;
            }
        }
        // The later movements may only be reservations, or the count with which an import has emptied the row.
        let has_never_traded = old_row.sold.get() == 0 && old_row.net_changes() == 0;
        let is_emptied = old_row.on_hand() == 0 && old_row.counted < 0;
        let baseline_units = signed(target_row.opening.get()) + target_row.counted;
        has_never_traded || is_emptied || old_row.on_hand() == baseline_units
    }
}

/// Whether the row's creation is its only movement.
fn is_untouched(row: &Row) -> bool {
    row.version.get() == 1
}
