//! *Repoints* holds, orders and transfers from the row of a merged item to the row that replaces it. The merge itself repoints records with
//! open units. Any other record may be archived by then, so it is repointed when a command next changes it.

use crate::commands::prelude::*;
use crate::tables::Hold;

/// A copy of a record, with its slot. An order goes with its current hold.
#[derive(PartialEq)]
pub enum RecordCopy {
    Hold(HoldSlot, Hold, Option<(OrderSlot, Box<Order>)>),
    Transfer(TransferSlot, Transfer),
}

impl Inventory {
    /// Repoints `records` to their merged rows and runs `rule`. Afterwards it restores each record that `rule` did not change, because a
    /// refusal or a retry must leave the state as it was.
    pub(crate) fn with_merged_records<T>(
        &mut self,
        records: Vec<ArchiveId>,
        rule: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let mut repointed = Vec::new();
        for id in records {
            if let Some(before) = self.repoint_record(id) {
                repointed.push((id, before, self.copy_record(id)));
            }
        }
        let result = rule(self);
        for (id, before, after) in repointed {
            let is_changed_by_rule = self.copy_record(id) != after;
            match before {
                _ if is_changed_by_rule => {}
                RecordCopy::Transfer(ix, before) => self.change_transfer(ix, |transfer| *transfer = before),
                RecordCopy::Hold(ix, before, order) => {
                    self.change_hold(ix, |hold| *hold = before);
                    if let Some((ix, before)) = order {
                        self.change_order(ix, |order| *order = *before);
                    }
                }
            }
        }
        result
    }

    /// Copies a hold, order or transfer that is in memory, to compare or restore it later.
    fn copy_record(&self, id: ArchiveId) -> Option<RecordCopy> {
        let ix = match id {
            ArchiveId::Hold(hold) => self.holds.find(hold)?,
            ArchiveId::Order(order) => self.hold_of(self.orders.find(order)?),
            ArchiveId::Transfer(transfer) => {
                let ix = self.transfers.find(transfer)?;
                return Some(RecordCopy::Transfer(ix, self.transfers.get(ix).clone()));
            }
            _ => return None,
        };
        let order = self.order_with_hold(ix).map(|order| (order, Box::new(self.orders.get(order).clone())));
        Some(RecordCopy::Hold(ix, self.holds.get(ix).clone(), order))
    }

    /// Repoints a record from its merged rows to their replacements. Returns a copy from before that, or `None` if it has no merged row.
    pub(crate) fn repoint_record(&mut self, id: ArchiveId) -> Option<RecordCopy> {
        let before = self.copy_record(id)?;
        let moved = |old: RowSlot| Some((old, self.current_slot(old))).filter(|(old, new)| old != new);
        let moves: Vec<_> = match &before {
            RecordCopy::Hold(_, hold, _) => hold.lines.iter().filter_map(|line| moved(line.row)).collect(),
            RecordCopy::Transfer(_, transfer) => {
                [transfer.from, transfer.to].into_iter().filter_map(moved).collect()
            }
        };
        for &(old, new) in &moves {
            match before {
                RecordCopy::Hold(ix, ..) if self.can_repoint(ix, old, new) => self.repoint_hold(ix, old, new),
                RecordCopy::Hold(..) => {}
                RecordCopy::Transfer(ix, _) => self.repoint_transfer(ix, old, new),
            }
        }
        (!moves.is_empty()).then_some(before)
    }

    /// Replaces row `old` with row `new` as the source or destination of a transfer.
    pub(crate) fn repoint_transfer(&mut self, ix: TransferSlot, old: RowSlot, new: RowSlot) {
        self.change_transfer(ix, |transfer| {
            let ends = [&mut transfer.from, &mut transfer.to];
            ends.into_iter().filter(|end| **end == old).for_each(|end| *end = new);
        });
    }

    /// Whether a hold's lines on rows `old` and `new` can be combined without exceeding `MAX_TOTAL`.
    pub(crate) fn can_repoint(&self, ix: HoldSlot, old: RowSlot, new: RowSlot) -> bool {
        let lines = self.holds.get(ix).lines.iter().filter(|line| [old, new].contains(&line.row));
        lines.map(|line| line.requested).sum::<u64>() <= MAX_TOTAL
    }

    /// Moves a hold's line from row `old` to row `new`, adding it to any line there, and renames the item in the records of its order.
    pub(crate) fn repoint_hold(&mut self, ix: HoldSlot, old: RowSlot, new: RowSlot) {
        debug_assert!(old != new && self.can_repoint(ix, old, new), "the merged line is within the limit");
        debug_assert_eq!(
            self.rows.get(old).store,
            self.rows.get(new).store,
            "a merge moves no goods between stores"
        );
        self.change_hold(ix, |hold| {
            let mut lines = Vec::from_iter(hold.lines.iter());
            let other = lines.extract_if(.., |line| line.row == new).next();
            for line in lines.iter_mut().filter(|line| line.row == old) {
                let sum = |of: fn(&HoldLine) -> u64| of(line) + other.as_ref().map_or(0, of);
                *line = HoldLine {
                    row: new,
                    requested: sum(|it| it.requested),
                    granted: sum(|it| it.granted),
                    reserved: sum(|it| it.reserved),
                    confirmed: sum(|it| it.confirmed),
                    released: sum(|it| it.released),
                };
            }
            hold.lines = lines.into_iter().collect();
        });
        if let Some(order) = self.order_with_hold(ix) {
            let (old, new) = (self.row_key(old), self.row_key(new).item);
            self.change_order(order, |order| {
                recorded_lines(order).for_each(|lines| rename(lines, &old, &new));
                for total in order.tagged.rare.reported.iter_mut().filter(|total| total.row == old) {
                    total.row.item = new.clone();
                }
            });
        }
    }
}

/// The order's fulfilled, refunded, returned, cancelled and picked lines. They must name the same items as its hold, unlike its edits.
fn recorded_lines(order: &mut Order) -> impl Iterator<Item = &mut Vec<Line>> {
    let of_detail = order.detail.iter_mut().flat_map(|detail| {
        let fulfilled = detail.fulfillments.iter_mut().map(|part| &mut part.lines);
        let refunded = detail.refunds.iter_mut().map(|part| &mut part.lines);
        fulfilled.chain(refunded).chain(detail.returns.iter_mut().map(|part| &mut part.lines))
    });
    let progress = order.extension.iter_mut().flat_map(|extension| &mut extension.progress);
    of_detail.chain(progress.flat_map(|progress| {
        progress.cancellations.iter_mut().map(|part| &mut part.lines).chain([&mut progress.picks])
    }))
}

/// Replaces the lines for item `old` and item `new` in the store of `old` with one line for `new` that has their total quantity.
fn rename(lines: &mut Vec<Line>, old: &RowKey, new: &ItemId) {
    let is_merged = |line: &Line| line.store == old.store && [&old.item, new].contains(&&line.item);
    let Some(position) = lines.iter().position(is_merged) else { return };
    let qty: u64 = lines.extract_if(.., |line| is_merged(line)).map(|line| line.qty.get()).sum();
    let qty = Quantity::new(qty.min(MAX_TOTAL)).expect("a line was found");
    lines.insert(position, Line { store: old.store.clone(), item: new.clone(), qty });
}
