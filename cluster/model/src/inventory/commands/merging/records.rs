//! Points holds, orders and transfers at the row that has taken over from a merged one. A merge does that for open units. Any other
//! record may be archived by then, and follows when a command next needs it.

use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::HoldLine;
use crate::inventory::tables::orders::Order;
use crate::{ArchiveId, ItemId, Line, MAX_TOTAL, Quantity, Request, RowKey};

impl Inventory {
    /// Brings the records that a request needs up to date with the merges, and returns the request without aliases if it has any.
    /// A refusal leaves the records so, because only the name of their goods has changed.
    pub(crate) fn follow_merges(&mut self, request: &Request) -> Option<Box<Request>> {
        self.needed_records(&request.command).for_each(|id| self.repoint_record(id));
        let command = self.without_aliases(&request.command)?;
        Some(Box::new(Request { command, key: request.key, actor: request.actor.clone() }))
    }

    fn repoint_record(&mut self, id: ArchiveId) {
        let moved = |old: u32| Some((old, self.current_slot(old))).filter(|(old, new)| old != new);
        let hold = match id {
            ArchiveId::Hold(hold) => self.holds.find(hold),
            ArchiveId::Order(order) => self.orders.find(order).map(|ix| self.hold_of(ix)),
            _ => None,
        };
        if let Some(ix) = hold {
            for (old, new) in
                Vec::from_iter(self.holds.get(ix).lines.iter().filter_map(|line| moved(line.row)))
            {
                if self.can_repoint(ix, old, new) {
                    self.repoint_hold(ix, old, new);
                }
            }
        } else if let ArchiveId::Transfer(transfer) = id
            && let Some(ix) = self.transfers.find(transfer)
        {
            let transfer = self.transfers.get(ix);
            for (old, new) in [transfer.from, transfer.to].map(moved).into_iter().flatten() {
                self.repoint_transfer(ix, old, new);
            }
        }
    }

    pub(super) fn repoint_transfer(&mut self, ix: u32, old: u32, new: u32) {
        self.change_transfer(ix, |transfer| {
            [&mut transfer.from, &mut transfer.to]
                .into_iter()
                .filter(|end| **end == old)
                .for_each(|end| *end = new);
        });
    }

    /// Whether the lines of a hold on the two rows fit into one.
    pub(super) fn can_repoint(&self, ix: u32, old: u32, new: u32) -> bool {
        let lines = self.holds.get(ix).lines.iter().filter(|line| [old, new].contains(&line.row));
        lines.map(|line| line.requested).sum::<u64>() <= MAX_TOTAL
    }

    pub(super) fn repoint_hold(&mut self, ix: u32, old: u32, new: u32) {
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
            });
        }
    }

    /// The order whose current hold is in slot `ix`.
    pub(super) fn order_with_hold(&self, ix: u32) -> Option<u32> {
        let hold = self.holds.get(ix);
        self.orders.find(hold.order.filter(|_| hold.is_retained_by_order())?)
    }
}

/// The lists that must agree with the order's hold. Edits are only a history.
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

/// Replaces the lines of both items in the store with one line of `new`.
fn rename(lines: &mut Vec<Line>, old: &RowKey, new: &ItemId) {
    let is_merged = |line: &Line| line.store == old.store && [&old.item, new].contains(&&line.item);
    let Some(position) = lines.iter().position(is_merged) else { return };
    let qty: u64 = lines.extract_if(.., |line| is_merged(line)).map(|line| line.qty.get()).sum();
    let qty = Quantity::new(qty.min(MAX_TOTAL)).expect("a line was found");
    lines.insert(position, Line { store: old.store.clone(), item: new.clone(), qty });
}
