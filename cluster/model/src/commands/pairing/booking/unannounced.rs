//! Pairs the receipts of *unannounced* goods, for which no transfer or expected delivery exists. With no document to file them, they wait
//! as tracked events under their reference. If staff and the till each report 24 units under one reference, only 24 stay booked.

use super::deliveries::NEXT_DELIVERY_MS;
use crate::Cost;
use crate::commands::booking::step::ArrivalChange;
use crate::commands::booking::units::line_of;
use crate::commands::pairing::notices::{TalliedLine, disagreement_in};
use crate::commands::pairing::shares::receipts::paired_costs;
use crate::commands::pairing::shares::tally::{Allotment, Claim, DocumentLine, tally};
use crate::commands::prelude::*;
use crate::commands::reversals::reversal::OnReturned;
use crate::commands::reversals::tracking::{MATCHED, MATCHED_REASON};
use crate::tables::arrivals::{Paperwork, SAME_ARRIVAL_MS};
use crate::tables::recent::events::{EventKind, Particulars, Report};
use crate::tables::recent::keys::ReferenceMatch;
use crate::tables::reports::{Act, FiledReport};

impl Inventory {
    /// Pairs the waiting receipts again after `receipt` was added or removed. Does nothing unless it has only a reference.
    pub(crate) fn pair_unannounced(&mut self, step: &mut Step, receipt: &Report) {
        let (EventKind::Delivery(None), Some(reference), Some(time)) =
            (&receipt.what, &receipt.reference, receipt.occurred_at)
        else {
            return;
        };
        for (item, _) in &receipt.goods {
            let item = self.stocked_as(&receipt.store, item);
            if let Some(row) = self.find_row(&receipt.store, &item).filter(|_| self.rules().filed_reports) {
                let key = ReferenceMatch::under(self.rules()).index_key(&receipt.store, &item, reference);
                self.tally_unannounced(step, row, key, time.0);
            }
        }
    }

    /// Returns a waiting receipt's units on `row` as (booked by itself, paired with other receipts).
    fn waiting_units(&self, event: &TrackedEvent, row: RowSlot) -> (u64, u64) {
        let key = self.row_key(row);
        let booked =
            event.uncovered().filter(|it| self.current_row(&it.row) == key).map(|it| it.delta.unsigned_abs());
        let paired =
            event.paired.iter().filter(|(other, _)| self.current_slot(*other) == row).map(|(_, qty)| qty);
        (booked.sum(), paired.sum())
    }

    /// Tallies the receipts near `at_ms` that wait under `key`. If several reporters are involved, rebooks those whose share has changed.
    fn tally_unannounced(&mut self, step: &mut Step, row: RowSlot, key: IndexKey, at_ms: i64) {
        let waiting = self.recent.events_under(key).filter(|(_, event)| event.is_pending);
        let by_arrival = map_of(
            waiting.map(|(id, event)| ((event.first_booked.first().map_or(0, |it| it.0.0), id), event)),
        );
        let mut receipts = Vec::new();
        let mut costs = Vec::new();
        let mut claims = Vec::new();
        // Receipts need pairing if they have several sources, or were paired before: they then have paired units or a review.
        let mut is_shared = self.recent.reviews().get(key.as_document()).is_some();
        for ((_, id), event) in by_arrival {
            let report =
                event.report.as_ref().and_then(|it| FiledReport::of_event(id, it, self.clock.utc().0));
            debug_assert!(report.is_some(), "only receipts and returns wait under a reference");
            let is_receipt =
                |it: &FiledReport| it.act == Act::Receipt || !self.rules().returns_apart_from_receipts;
            let is_near = |it: &FiledReport| it.occurred_at_ms.abs_diff(at_ms) <= SAME_ARRIVAL_MS;
            let Some(report) = report.filter(is_receipt).filter(is_near) else { continue };
            let (booked, paired) = self.waiting_units(event, row);
            claims.push(Claim::of(receipts.len(), &report, booked + paired));
            receipts.push((id, booked));
            // The other components of a kit must not get this one's cost.
            let has_one_item = event.report.as_ref().is_some_and(|it| it.goods.len() == 1);
            costs.push((report.cost, report.paired_cost, has_one_item));
            is_shared |= paired > 0 || report.source() != claims[0].source;
        }
        let tally = tally(DocumentLine { act: Act::Receipt, ..DocumentLine::default() }, claims);
        let paired_costs = paired_costs(&tally, &|position| costs[position].0);
        for (allotment, cost) in tally.allotments.iter().zip(paired_costs).rev() {
            let (id, booked) = receipts[allotment.claim.report];
            let (_, earlier_cost, has_one_item) = costs[allotment.claim.report];
            let cost = cost.filter(|_| has_one_item);
            if (is_shared && booked != allotment.units) || cost != earlier_cost {
                self.rebook_unannounced(step, id, row, allotment, cost);
            }
        }
        let events = receipts.iter().filter_map(|(id, _)| self.recent.events().get(*id));
        let movements = events.flat_map(TrackedEvent::uncovered).map(|it| it.seq).collect();
        let totals = tally.reporters_totals();
        let paperwork = Paperwork::Reference;
        step.arrival_changes.push((row, ArrivalChange::Tallied { movements, totals, paperwork }));
        if !is_shared {
            return;
        }
        let is_open = tally.apart_ms > NEXT_DELIVERY_MS;
        let line = TalliedLine { act: Act::Receipt, row: &self.row_key(row), tally: &tally, is_open };
        // No file stores the hash of the previous finding. `Some(0)` stands in for it, so that any earlier notice is replaced.
        let finding = disagreement_in(key.as_document(), &[line]);
        self.schedule_review(step, key.as_document(), &mut Some(0), finding);
    }

    /// Reverses a waiting receipt's booking on `row`, and books its `allotment` instead. The rest of its units count as paired.
    fn rebook_unannounced(
        &mut self,
        step: &mut Step,
        id: u128,
        row: RowSlot,
        allotment: &Allotment,
        paired_cost: Option<Cost>,
    ) {
        let (units, reported) = (allotment.units, allotment.claim.qty);
        let Some(mut event) = self.recent.events().get(id).cloned() else {
            debug_assert!(false, "the tally has only stored events");
            return;
        };
        let Some(report) = &mut event.report else {
            debug_assert!(false, "a waiting event has its report");
            return;
        };
        if paired_cost != report.particulars.paired_cost() {
            report.particulars = paired_cost.map_or(Particulars::None, Particulars::PairedCost);
        }
        let report = report.clone();
        let key = self.row_key(row);
        let on_row = event.booked.extract_if(.., |it| self.current_row(&it.row) == key);
        let originals = Vec::from_iter(on_row.map(|it| Original { occurred_at: report.occurred_at, ..it }));
        // The row may have been removed since, or be at its limit. The receipt then keeps its units.
        let Ok(planned) = self.plan_reversals(step, &originals, OnReturned::Reopen) else { return };
        let first = step.records.len();
        let reason = Reason::new(MATCHED_REASON).ok();
        let by = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::Matched), ..report.by() };
        self.book_reversals(step, by, &planned, None, MATCHED);
        let lines = Vec::from_iter(line_of(&key, units));
        let has_waited = true;
        let rebooked = self.book_unfiled(step, &report, &lines, report.occurred_at, has_waited);
        event.booked.extend(rebooked.unwrap_or_default());
        step.link_movements(first);
        event.paired.retain(|(other, _)| self.current_slot(*other) != row);
        event.paired.extend((reported > units).then_some((row, reported - units)));
        self.track_event(step, id, event);
    }
}
