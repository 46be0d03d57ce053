//! Repairs what model version 7 could corrupt. `cluster::raise_model_version` calls it when the version is raised from 7.
//!
//! Under version 7, cancelling a transfer books its units onto the source row even if that row has been removed. Such *stranded*
//! units are in no balance, their item's transfers do not add up, and the digest no longer matches the rows.

use crate::CountTime;
use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::tables::catalog::Components;
use crate::tables::transfers::unbalanced_items;
use crate::tables::{Hold, Row};

const REASON: &str = "restored: a cancelled transfer had returned these units to a removed row";

impl Inventory {
    /// Puts stranded units back on live rows, and then corrects the items' transfer totals and recomputes the stock digest.
    pub(crate) fn restore_stranded_units(&mut self, step: &mut Step, by: Attribution<'_>) {
        let (rows, (transfers, sums)) = (self.rows.frozen(), self.transfers.frozen());
        let stranded = unbalanced_items(&rows, &transfers, &sums);
        if stranded.is_empty() {
            return;
        }
        let reason = Reason::new(REASON).ok();
        let by = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::Repair), ..by };
        // What remains in `erased` after this loop was overwritten when its removed row was created again.
        let mut erased = stranded.clone();
        let mut holds = self.holds_on_items(&stranded);
        for (ix, row) in RowSlot::all().zip(rows.iter()) {
            let Some(units) = erased.get_mut(&row.item) else { continue };
            let holds = holds.remove(&ix).unwrap_or_default();
            if row.has_stranded_units() {
                *units -= i128::from(row.on_hand());
                self.recreate_row(step, by, ix, &holds);
            } else if !holds.is_empty() {
                let ix = self.revive_row_if_removed(step, by, ix);
                self.reserve_again(step, by, ix, holds.iter().map(|&(_, qty)| qty).sum());
            }
        }
        for (item, units) in erased.into_iter().filter(|&(_, units)| units > 0) {
            // A transfer returned its units before the row was recreated if the row's totals lack them. They are added only if such
            // transfers explain the whole loss, and only to rows without an opening stock, which would include them already.
            let is_erased = |transfer: &&Transfer| {
                let row = rows.get(transfer.from);
                row.item == item
                    && !row.has_stranded_units()
                    && !transfer.is_delivery()
                    && row.transferred_in.get() < transfer.returned
            };
            let mut returns =
                Vec::from_iter(transfers.iter().flatten().filter(is_erased).map(|it| (it.from, it.returned)));
            returns.sort_unstable();
            if returns.iter().map(|&(_, qty)| i128::from(qty)).sum::<i128>() == units {
                for (ix, qty) in returns.into_iter().filter(|&(ix, _)| rows.get(ix).opening.get() == 0) {
                    let ix = self.revive_row_if_removed(step, by, ix);
                    self.add_unless_counted(step, by, ix, signed(qty));
                }
            }
        }
        for (item, units) in stranded {
            self.change_sums(item, |sums| sums.net_out -= units);
        }
        // The stored digest is wrong, so it cannot be updated by a difference.
        let slots = RowSlot::all().take(rows.len());
        let live = slots.filter(|&ix| !self.rows.get(ix).removed).map(|ix| self.row_digest(ix));
        let extras = self.extras.iter().map(|(ix, extra)| extra.digest(self.row_names(ix)));
        self.sums.stock = live.chain(extras).fold(0, u128::wrapping_add);
    }

    /// For each row of `items`, its holds and their reserved units. They are sorted by age, because hold slots differ between members.
    fn holds_on_items(&self, items: &BTreeMap<u32, i128>) -> BTreeMap<RowSlot, Vec<(HoldSlot, u64)>> {
        let mut on_row: BTreeMap<RowSlot, Vec<_>> = BTreeMap::new();
        for (ix, hold) in (0..).zip(self.holds.frozen().iter()) {
            for (row, qty) in hold.iter().flat_map(Hold::reserved_lines) {
                if items.contains_key(&self.rows.get(row).item) {
                    on_row.entry(row).or_default().push((HoldSlot::from(ix), qty));
                }
            }
        }
        on_row.values_mut().for_each(|holds| holds.sort_by_key(|&(ix, _)| self.holds.get(ix).made_seq));
        on_row
    }

    /// Creates a removed row again, with its stranded units as the opening stock. Units that were blocked in transit are blocked again.
    fn recreate_row(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: RowSlot,
        blocks: &[(HoldSlot, u64)],
    ) {
        for &(block, qty) in blocks {
            let release = (MovementKind::Released, signed(qty), self.cause_of_hold(block));
            self.book_with(step, by, LiveRow::stranded(ix), release, |_, extra| {
                extra.unreserve(HoldKind::Block, qty);
            });
            step.ignore_last_crossing();
        }
        let RowKey { store, item } = self.row_key(ix);
        let units = self.rows.get(ix).on_hand().max(0).unsigned_abs();
        self.create_row(step, by, RowName { store: &store, item: &item }, units);
        for &(block, qty) in blocks {
            self.block_on_row(step, by, self.holds.get(block).id, (ix, qty));
        }
    }

    /// Raises a row's reserved units to `held`, the total of its holds. Recreating the row had reset the units of its stranded blocks.
    fn reserve_again(&mut self, step: &mut Step, by: Attribution<'_>, ix: LiveRow, held: u64) {
        let missing = held.saturating_sub(self.rows.get(ix.slot()).reserved);
        if missing > 0 {
            // `extra.blocked` was not reset, so undo the movement's addition to it.
            self.book_with(step, by, ix, (MovementKind::Blocked, signed(missing), Cause::Row), |_, extra| {
                extra.blocked -= missing;
            });
        }
    }

    /// Adds lost units to a row with an adjustment. A row that has been counted is skipped, because the count includes them.
    fn add_unless_counted(&mut self, step: &mut Step, by: Attribution<'_>, ix: LiveRow, units: i64) {
        let is_counted = self.timeline.of_row(ix.slot()).latest_count.is_some();
        if !is_counted && self.check_bookable(ix.slot(), MovementKind::Adjusted, units).is_ok() {
            self.book(step, by, ix, (MovementKind::Adjusted, units, Cause::Row));
        }
    }

    /// Removes the rows that model version 7 created for kits, and adds their units to the rows of the components, except those counted
    /// since. A kit's row with reserved or in-transit units is left for an operator.
    pub(crate) fn dissolve_kit_rows(&mut self, step: &mut Step, by: Attribution<'_>) {
        let reason = Reason::new("a kit has no stock of its own").ok();
        let by = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::Repair), ..by };
        for kit in self.catalog.frozen().iter() {
            let Some(parts) = kit.components.as_ref() else { continue };
            let Some(item) = self.items.find(kit.id()) else { continue };
            for row in Vec::from_iter(self.rows.of_item(item).iter().filter_map(|&ix| self.live_row(ix))) {
                self.dissolve_kit_row(step, by, row, parts);
            }
        }
    }

    /// Converts one row of a kit to `parts` and removes it: 3 kits of (1 pot, 2 cups) add 3 pots and 6 cups in the same store.
    fn dissolve_kit_row(&mut self, step: &mut Step, by: Attribution<'_>, row: LiveRow, parts: &Components) {
        let Row { available, reserved, last_seq, .. } = *self.rows.get(row.slot());
        let store = self.row_key(row.slot()).store;
        let is_in_use = reserved > 0 || self.transfers.in_transit_on(row.slot()) > 0;
        if is_in_use || self.check_bookable(row.slot(), MovementKind::Adjusted, -available).is_err() {
            return;
        }
        if available != 0 {
            self.book(step, by, row, (MovementKind::Adjusted, -available, Cause::Row));
            for (item, per) in parts.iter() {
                let part = self.row_or_create(step, by, RowName { store: &store, item });
                let units = available.saturating_mul(signed(per.get()));
                let is_counted_since = matches!(
                    self.timeline.of_row(part.slot()).latest_count,
                    Some(CountTime::Committed { seq, .. } | CountTime::Placed { through: seq, .. }) if seq >= Seq(last_seq)
                );
                if !is_counted_since
                    && self.check_bookable(part.slot(), MovementKind::Adjusted, units).is_ok()
                {
                    self.book(step, by, part, (MovementKind::Adjusted, units, Cause::Row));
                }
            }
        }
        self.retire_and_remove_row(step, by, row).expect("the row is empty");
    }
}
