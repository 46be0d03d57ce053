//! Books the return of units that have left with an order, whether at payment or in a fulfillment.

use crate::commands::prelude::*;
use crate::{FactCause, MAX_RECORDED_LINES, ReceiptKind, Return, ReturnRequest};

/// The default reason on the block that keeps returned units off sale.
const RETURNED_UNSELLABLE: &str = "returned unsellable";

/// Adds the `paired` quantities to `units`, row by row. Rows that `units` lacks are appended.
fn with_paired(mut units: Vec<(RowSlot, u64)>, paired: &[(RowSlot, u64)]) -> Vec<(RowSlot, u64)> {
    let mut paired = map_of(paired.iter().copied());
    units.iter_mut().for_each(|(row, qty)| *qty += paired.remove(row).unwrap_or(0));
    units.extend(paired);
    units
}

impl Inventory {
    /// Records a return on an order: books `lines` as received, and blocks the goods if the request names a block. `paired` has the
    /// request's other units, which another reporter has already booked, so they are only blocked.
    pub(crate) fn take_back(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        returned: OrderReturn<'_>,
        (lines, paired): (&[Line], &[(RowSlot, u64)]),
    ) -> Decision {
        if !self.rules().returns_create_rows {
            self.check_return_has_rows(ix, lines, returned.request.to.as_ref())?;
        }
        let ReturnRequest { id, to, block, .. } = returned.request;
        let order = self.orders.get(ix).id;
        let content = self.content(&returned);
        let part = OrderPart::Return(id.clone());
        // `merge_lines` refuses an empty list, but a return of paired units alone is valid.
        let is_all_paired = lines.is_empty() && !paired.is_empty();
        let merged = if is_all_paired { Default::default() } else { merge_lines(lines)? };
        self.check_returnable(ix, &merged)?;
        debug_assert!(
            merged.is_empty() || self.orders.get(ix).status != OrderStatus::Placed,
            "no goods have left with an unpaid order"
        );
        let arriving = self.arriving_lines(lines, to.as_ref())?;
        let arriving = if is_all_paired { Default::default() } else { merge_lines(&arriving)? };
        // Only existing rows need checks. A missing row is created below.
        let has_row =
            |merged: &&MergedLine<'_>| self.find_row(&merged.line.store, &merged.line.item).is_some();
        let stocked: Vec<_> = arriving.iter().filter(has_row).copied().collect();
        for (row, qty) in with_paired(self.units_on_rows(&stocked)?, paired) {
            self.check_bookable(row, MovementKind::Received, signed(qty))?;
            if block.is_some() {
                self.check_blockable(row, qty)?;
            }
        }
        if let Some(block) = *block {
            self.check_new_hold(step, block)?;
        }

        // Nothing can refuse from here on. Book the goods, block them if requested, and record the return on the order.
        let on_row = |merged: &MergedLine<'_>| {
            let name = RowName { store: &merged.line.store, item: &merged.line.item };
            (self.row_or_create(step, by, name).slot(), merged.qty)
        };
        let units: Vec<(RowSlot, u64)> = arriving.iter().map(on_row).collect();
        for &(row, qty) in &units {
            let cause = Cause::Fact(FactCause::new(None, None, Some(ReceiptKind::Return), None));
            let row = self.revive_row_if_removed(step, by, row);
            self.book(step, by, row, (MovementKind::Received, signed(qty), cause));
            step.annotate(|detail| detail.returned_from = Some(order));
        }
        if let Some(block) = *block {
            let default = Reason::new(RETURNED_UNSELLABLE).expect("the text is a valid reason");
            let units = with_paired(units, paired);
            self.make_block(step, by, (block, content), &units, by.reason.unwrap_or(&default));
        }
        let as_line = |merged: &MergedLine<'_>| Line {
            qty: Quantity::new(merged.qty).expect("merging checks the sum"),
            ..merged.line.clone()
        };
        let lines: Vec<Line> = merged.iter().map(as_line).collect();
        let seq = self.clock.last_seq.next();
        let record =
            Return { id: id.clone(), lines: lines.clone(), to: to.clone(), block: *block, seq, content };
        self.change_and_renew_order(ix, |order| order.detail.get_or_insert_default().returns.push(record));
        self.emit_part_event(step, by, ix, OrderEventKind::Returned, OrderEventDetail { part, lines }, None);
        Ok(Success::applied(ix))
    }

    /// Maps returned `lines` to the rows that receive them: kits become their components, and `to`, if given, replaces the store.
    pub(crate) fn arriving_lines(&self, lines: &[Line], to: Option<&StoreId>) -> Result<Vec<Line>, Refusal> {
        let arriving = |line: &Line| Line { store: to.unwrap_or(&line.store).clone(), ..line.clone() };
        self.resolve_kits_and_aliases(lines.iter().map(arriving).collect())
    }

    /// Returns, for each row of order `ix`, the units that have left with the order and have not been returned yet.
    pub(crate) fn returnable(&self, ix: OrderSlot) -> Vec<(RowSlot, u64)> {
        let mut returned: BTreeMap<Option<RowSlot>, u64> = BTreeMap::new();
        for line in self.orders.get(ix).returns().iter().flat_map(|known| &known.lines) {
            *returned.entry(self.row_slot(&line.store, &line.item)).or_default() += line.qty.get();
        }
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::ReturnedTwice) {
            returned.clear();
        }
        // Units that were handed over before payment are a plain sale, so they cannot be returned on the order.
        let has_left = self.orders.get(ix).status != OrderStatus::Placed;
        let mut returnable = Vec::new();
        for line in self.holds.get(self.hold_of(ix)).lines.iter() {
            let left = if has_left { line.confirmed } else { 0 };
            let back = returned.entry(Some(line.row)).or_default();
            returnable.push((line.row, left.saturating_sub(*back)));
            *back = back.saturating_sub(left);
        }
        if self.rules().filed_reports {
            // A return whose hand-over was voided exceeds what has left its row. Deduct the excess from other rows of the same item.
            let mut excess = Units::default();
            for (row, qty) in returned.into_iter().filter_map(|(row, qty)| Some((row?, qty))) {
                excess.add(self.final_item_of(row), qty);
            }
            for (row, qty) in &mut returnable {
                *qty -= excess.take(self.final_item_of(*row), *qty);
            }
        }
        returnable
    }

    /// Blocks returned goods that are already booked, skipping missing or overflowing rows. `block` is the block's id and content hash.
    pub(crate) fn block_returned(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        block: (HoldId, u64),
        lines: Vec<Line>,
    ) {
        let lines = self.current_lines(&self.resolve_kits_and_aliases(lines).unwrap_or_default());
        let rows =
            lines.iter().filter_map(|line| Some((self.find_row(&line.store, &line.item)?, line.qty.get())));
        let units = Vec::from_iter(rows.filter(|&(row, qty)| self.check_blockable(row, qty).is_ok()));
        let default = Reason::new(RETURNED_UNSELLABLE).expect("the text is a valid reason");
        if !units.is_empty() {
            self.make_block(step, by, block, &units, by.reason.unwrap_or(&default));
        }
    }

    /// Refuses lines that return more than has left their row with order `ix` and not come back yet.
    pub(crate) fn check_returnable(&self, ix: OrderSlot, lines: &[MergedLine<'_>]) -> Result<(), Refusal> {
        let returnable: BTreeMap<RowSlot, u64> = map_of(self.returnable(ix));
        let outstanding = self.parts(self.hold_of(ix), Some(lines), |line| returnable[&line.row]);
        outstanding.map_err(|refusal| match refusal {
            Refusal::ExceedsHold { lines, omitted, .. } => Refusal::OverReturn { lines, omitted },
            other => other,
        })?;
        // A reversed return keeps its place in the list.
        let recorded: usize =
            self.orders.get(ix).returns().iter().map(|known| known.lines.len().max(1)).sum();
        if (recorded + lines.len().max(1)) as u64 > MAX_RECORDED_LINES {
            return Err(Refusal::OrderHistoryFull);
        }
        Ok(())
    }
}

#[derive(Clone, Copy)]
pub struct OrderReturn<'a> {
    pub request: &'a ReturnRequest,
    pub sent_hash: SentHash,
}

impl Content for OrderReturn<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&(order.of(&self.request.lines), &self.request.to, self.request.block.is_some()))
    }
}
