//! Reconciles an order with its reports of hand-overs and returns. Goods that have physically left are always booked: a hand-over takes the
//! order's units in its own store, then units that were moved away from that store. Any excess is *uncovered*, and is a plain sale.

use super::Unbooking;
use crate::commands::pairing::file::OpenFile;
use crate::commands::pairing::notices::{Finding, TalliedLine, disagreement_in};
use crate::commands::pairing::shares::hand_overs::{OrderLines, ordered_goods, tally_hand_overs};
use crate::commands::pairing::shares::returns::{booked_returns, tally_returns};
use crate::commands::pairing::shares::tally::{Tallies, VISIT_MS, tallied_units};
use crate::commands::pairing::shares::{shares_of, sum_by_row};
use crate::commands::prelude::*;
use crate::tables::reports::{Act, FiledReport};

impl Inventory {
    /// Rebooks an order's hand-overs and then its returns to match its reports, and updates its held refunds and notices.
    pub(crate) fn reconcile_order(&mut self, step: &mut Step, ix: OrderSlot, file: &mut OpenFile) {
        let returns = self.tally_returns(&file.content.reports);
        let mut hand_overs = self.tally_hand_overs(ix, file, &returns);
        let unbooked = ordered_goods(&hand_overs).less(&file.covered(Act::HandOver));
        self.reclaim_for_hand_over(step, ix, &unbooked);
        self.book_hand_overs(step, ix, file, &hand_overs);
        if self.give_back_reclaimed(step, ix) {
            hand_overs = self.tally_hand_overs(ix, file, &returns);
            self.book_hand_overs(step, ix, file, &hand_overs);
        }
        self.reattribute_returns(ix);
        self.book_returns(step, ix, file, &returns);

        let uncovered = ordered_goods(&hand_overs).less(&file.covered(Act::HandOver));
        self.reserve_all_but_sold(step, ix, &uncovered);
        self.record_uncovered(step, ix, file, &uncovered);
        self.review_stray_goods(step, ix, file, &uncovered);

        // Goods that were sold beside the order, such as a replacement, can come back under its number.
        let sold = self.by_item(&tallied_units(&hand_overs).less(&file.covered(Act::HandOver)));
        let back = self.by_item(&tallied_units(&returns).less(&file.covered(Act::Return)));
        file.explains_returns = back.less(&sold).is_empty();

        let document = self.document_id(file.document);
        let finding = self.first_finding(ix, file, &hand_overs, &returns, &uncovered);
        self.schedule_review(step, document, &mut file.content.disagreement, finding);
        self.settle_early_returns(step, self.orders.get(ix).id);
    }

    /// Looks for something in a reconciled order that an operator should check. An order keeps only one finding.
    fn first_finding(
        &self,
        ix: OrderSlot,
        file: &OpenFile,
        hand_overs: &Tallies,
        returns: &Tallies,
        uncovered: &Units,
    ) -> Option<Finding> {
        let mut open = self.open_to_hand_over(ix, file);
        if file.content.disagreement.is_some() {
            // Cancelled units still count as open here, so that a cancellation does not close an existing finding.
            open = sum_by_row(open.iter().chain(self.order_units(ix, |line| line.released).iter()));
        }
        let returnable = self.by_item(&self.returnable_units(ix));
        let returned = booked_returns(returns, &|item| self.final_id(item).clone());
        let mut lines = Vec::new();
        for (row, tally) in hand_overs {
            // If the item was also returned, a much later report from the store may be an exchange and not a duplicate.
            let has_later_store_report = tally.allotments.iter().any(|it| {
                it.claim.reporter != Reporter::System
                    && it.claim.at_ms.abs_diff(tally.allotments[0].claim.at_ms) > VISIT_MS
            });
            let is_open = open.of(row) > 0
                || (has_later_store_report && returned.contains_key(self.final_id(&row.item)));
            lines.push(TalliedLine { act: Act::HandOver, row, tally, is_open });
        }
        for (row, tally) in returns {
            let is_open = returnable.of(self.final_id(&row.item)) > 0;
            lines.push(TalliedLine { act: Act::Return, row, tally, is_open });
        }
        self.possible_substitute(ix, file, uncovered)
            .or_else(|| disagreement_in(self.document_id(file.document), &lines))
            .or_else(|| self.short_hand_over(ix, file))
            .or_else(|| self.paired_correction(file, &lines))
            .or_else(|| self.unsettled_deposit(ix, file))
    }

    pub(crate) fn is_committed(&self, ix: OrderSlot) -> bool {
        self.holds.get(self.hold_of(ix)).kind == HoldKind::Committed
    }

    /// The fulfilled units for which the order has no report.
    pub(crate) fn unfiled_hand_overs(&self, ix: OrderSlot, file: &OpenFile) -> Units {
        if !self.is_committed(ix) {
            return Units::default();
        }
        self.order_units(ix, |line| line.confirmed).less(&file.covered(Act::HandOver))
    }

    pub(crate) fn tally_hand_overs(&self, ix: OrderSlot, file: &OpenFile, returns: &Tallies) -> Tallies {
        let order = self.orders.get(ix);
        let lines = OrderLines {
            ordered: self.order_units(ix, |line| line.reserved + line.confirmed),
            unfiled: self.unfiled_hand_overs(ix, file),
            fulfilled: self.by_item(&self.order_units(ix, |line| line.confirmed)),
            is_prepaid: order.status == OrderStatus::Paid && !order.is_deferred(),
        };
        tally_hand_overs(&file.content.reports, &lines, returns, &|item| self.final_id(item).clone())
    }

    pub(crate) fn tally_returns(&self, reports: &[FiledReport]) -> Tallies {
        tally_returns(reports, &|item| self.final_id(item).clone())
    }

    /// The units that the buyer has yet to receive. Empty unless the order awaits fulfillment or is paid.
    fn open_to_hand_over(&self, ix: OrderSlot, file: &OpenFile) -> Units {
        let order = self.orders.get(ix);
        if order.awaits_fulfillment() {
            self.order_units(ix, |line| line.reserved)
        } else if order.status == OrderStatus::Paid {
            self.order_units(ix, |line| line.confirmed).less(&file.covered(Act::HandOver))
        } else {
            Units::default()
        }
    }

    /// Books the tallied hand-overs. The order can cover its open units, plus those that its reports have covered so far.
    fn book_hand_overs(&mut self, step: &mut Step, ix: OrderSlot, file: &mut OpenFile, tallies: &Tallies) {
        let open = self.open_to_hand_over(ix, file);
        let mut capacity = sum_by_row(open.iter().chain(file.covered(Act::HandOver).iter()));
        let wanted = shares_of(&file.content.reports, tallies, &mut |row, qty| capacity.take(row, qty));
        self.rebook_reports(step, file, Act::HandOver, wanted);
    }

    /// Books the tallied returns. By item, the order can cover its returnable units, plus those that its reports have covered so far.
    fn book_returns(&mut self, step: &mut Step, ix: OrderSlot, file: &mut OpenFile, tallies: &Tallies) {
        if tallies.is_empty() {
            return;
        }
        let returnable = self.returnable_units(ix);
        let mut capacity =
            self.by_item(&sum_by_row(returnable.iter().chain(file.covered(Act::Return).iter())));
        let wanted = shares_of(&file.content.reports, tallies, &mut |row, qty| {
            capacity.take(self.final_id(&row.item), qty)
        });
        self.rebook_reports(step, file, Act::Return, wanted);
        self.reattribute_returns(ix);
    }

    /// Stores on the order the goods that have left without being covered by it, because they decide whether its refunds are held.
    fn record_uncovered(&mut self, step: &mut Step, ix: OrderSlot, file: &OpenFile, uncovered: &Units) {
        if uncovered.is_empty() && self.orders.get(ix).tagged.rare.uncovered.is_empty() {
            return;
        }
        // A receipt with the order's number also lists whatever else the customer has bought, so skip such items if only a till has them.
        let ordered = self.items_of_order(ix);
        let non_till = [Reporter::Staff, Reporter::System].map(|it| file.reported_by(it, Act::HandOver));
        // But if nothing is fulfilled, and named reporters have reported only items that were not ordered, those may be a substitute.
        let handed_over = file.reports_of(Act::HandOver);
        let may_be_substitute = self.order_units(ix, |line| line.confirmed).is_empty()
            && handed_over.clone().all(|it| it.is_stated)
            && handed_over.flat_map(|it| &it.goods).all(|line| !ordered.contains(self.final_id(&line.item)));
        let is_for_order = |row: &RowKey| {
            may_be_substitute
                || ordered.contains(self.final_id(&row.item))
                || non_till.iter().any(|units| units.of(row) > 0)
        };
        let lines = sum_by_row(uncovered.iter().filter(|(row, _)| is_for_order(row))).lines();
        if lines != self.orders.get(ix).tagged.rare.uncovered {
            self.change_order_tags(ix, |tags| tags.rare.uncovered = lines);
            self.review_paid_refunds(step, ix);
        }
        self.review_held_refunds(step, ix);
    }

    /// Reverses the hand-overs on `row`, so that the order's line can be changed before they are booked again.
    pub(crate) fn unbook_hand_overs(&mut self, step: &mut Step, file: &mut OpenFile, row: &RowKey) {
        self.finish_adoption(step, file);
        for report in file.content.reports.iter_mut().rev() {
            if report.act == Act::HandOver
                && report.shares.contains_key(row)
                && self.check_can_unbook(step, report).is_ok()
            {
                self.unbook_report(step, file.document, report, Unbooking::Match);
            }
        }
    }

    /// Closes the conflicts of voids that left the order with more units returned than fulfilled, if that is no longer so.
    fn settle_early_returns(&mut self, step: &mut Step, order: OrderId) {
        let waiting = self.recent.events_under(IndexKey::document(ArchiveId::Order(order)));
        for id in Vec::from_iter(waiting.filter_map(|(id, event)| event.voided_event().map(|_| id))) {
            self.settle_void(step, id, order);
        }
    }
}
