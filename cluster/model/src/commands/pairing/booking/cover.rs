//! Books the part of a report's share that its document *covers*, as an ordinary fulfillment, return or transfer receipt. The payment of an
//! immediate order has already sold its goods, so its hand-over (a *prepaid* one) at most changes the time of that sale.

use crate::commands::booking::lines::part_of;
use crate::commands::booking::units::line_of;
use crate::commands::orders::fulfillment::FulfilRequest;
use crate::commands::orders::returns::OrderReturn;
use crate::commands::pairing::file::DocumentSlot;
use crate::commands::pairing::shares::sum_by_row;
use crate::commands::prelude::*;
use crate::commands::reversals::documents::unused_id;
use crate::tables::recent::events::{EventKind, PrepaidLine, Report};
use crate::tables::recent::keys::DerivedId;
use crate::tables::reports::{Act, FiledReport};
use crate::{FulfillmentId, ReturnId, ReturnRequest};

/// An order's *picks* (its units that staff have already collected from the shelves), while its hand-overs are booked again.
pub struct SuspendedPicks {
    order: OrderSlot,
    picks: Vec<Line>,
    fulfilled: Units,
}

impl Inventory {
    /// Books as much of `lines` on the document as it accepts, and returns those units. A refusal covers nothing.
    pub(super) fn cover_lines(
        &mut self,
        step: &mut Step,
        document: DocumentSlot,
        report: &FiledReport,
        lines: &[Line],
    ) -> Units {
        debug_assert_eq!(
            report.act == Act::Receipt,
            matches!(document, DocumentSlot::Transfer(_)),
            "a transfer has the receipts, and an order all other reports"
        );
        let covered = match (document, report.act) {
            _ if lines.is_empty() => None,
            (DocumentSlot::Order(ix), Act::Return) => self.cover_return(step, ix, report, lines),
            (DocumentSlot::Order(ix), _) => self.cover_hand_over(step, ix, report, lines),
            (DocumentSlot::Transfer(ix), _) => self.cover_receipt(step, ix, report, lines),
        };
        self.units_in(&covered.unwrap_or_default())
    }

    /// Fulfils `lines` up to the order's reserved units. Returns the covered lines, or `None` if the order refuses.
    fn cover_hand_over(
        &mut self,
        step: &mut Step,
        ix: OrderSlot,
        report: &FiledReport,
        lines: &[Line],
    ) -> Option<Vec<Line>> {
        let order = self.orders.get(ix);
        let within = |limit: Units| {
            let capped = |line: &Line| part_of(line, limit.of(&row_of(line)).min(line.qty.get()));
            Vec::from_iter(lines.iter().filter_map(capped))
        };
        // The payment of an immediate order has taken its goods off the books already.
        if !order.is_deferred() {
            return (order.status == OrderStatus::Paid)
                .then(|| within(self.order_units(ix, |line| line.confirmed)));
        }
        let lines = within(self.order_units(ix, |line| line.reserved));
        let id = match &report.part {
            Some((OrderPart::Fulfillment(id), _)) => id.clone(),
            _ => unused_id(report.event.as_ref(), FulfillmentId::new, |id| {
                order.fulfillments().iter().any(|part| part.id == *id)
            }),
        };
        let taking =
            Taking { timing: Timing::Fact { occurred_at: UtcMillis(report.occurred_at_ms) }, force: false };
        let request = FulfilRequest { id: &id, lines: Some(&lines), taking, sent_hash: None };
        self.fulfil(step, report.by(), ix, request, Conditions::default()).ok()?;
        self.keep_request_id(ix, report);
        Some(lines)
    }

    /// Books `lines` as a return, up to the order's returnable units. Returns the covered lines, or `None` if the order refuses.
    fn cover_return(
        &mut self,
        step: &mut Step,
        ix: OrderSlot,
        report: &FiledReport,
        lines: &[Line],
    ) -> Option<Vec<Line>> {
        let mut returnable = self.returnable_units(ix);
        let named = self.units_in(&report.origins);
        let mut rows_by_item: BTreeMap<ItemId, Vec<RowKey>> = BTreeMap::new();
        for (row, _) in returnable.iter() {
            rows_by_item.entry(row.item.clone()).or_default().push(row.clone());
        }
        let mut origins = Vec::new();
        let mut covered = Vec::new();
        // If all lines arrive in one store, their units may have left from any store. Otherwise each must have left from its own.
        let to = Some(&lines[0].store).filter(|store| lines.iter().all(|line| line.store == **store));
        for line in lines {
            let mut rows = rows_by_item.get(&line.item).cloned().unwrap_or_default();
            rows.retain(|row| to.is_some() || row.store == line.store);
            // Where the report does not say which store the units left from, the store's own come first.
            rows.sort_by_key(|row| (named.of(row) == 0, row.store != line.store));
            let mut qty = 0;
            for row in &rows {
                let taken = returnable.take(row, line.qty.get() - qty);
                qty += taken;
                origins.extend(line_of(row, taken));
            }
            covered.extend(part_of(line, qty));
        }
        let id = match &report.part {
            Some((OrderPart::Return(id), _)) => id.clone(),
            _ => unused_id(report.event.as_ref(), ReturnId::new, |id| {
                self.orders.get(ix).returns().iter().any(|part| part.id == *id)
            }),
        };
        // Leave the destination out if the report has only assumed it, and all units go back to where they left from.
        let to = to
            .filter(|to| !report.is_store_assumed || origins.iter().any(|line| line.store != **to))
            .cloned();
        let request = ReturnRequest { to, ..ReturnRequest::new(id, origins) };
        let returned = OrderReturn { request: &request, sent_hash: None };
        self.take_back(step, report.by(), ix, returned, (&request.lines, &[])).ok()?;
        if report.event.is_some() {
            self.record_part_time(ix, self.clock.last_seq, UtcMillis(report.occurred_at_ms));
        }
        self.keep_request_id(ix, report);
        Some(covered)
    }

    /// Receives the line for the transfer's destination row. Returns that line, or `None` if there is none or the transfer refuses.
    fn cover_receipt(
        &mut self,
        step: &mut Step,
        ix: TransferSlot,
        report: &FiledReport,
        lines: &[Line],
    ) -> Option<Vec<Line>> {
        let destination = self.row_key(self.transfers.get(ix).to);
        let line = lines.iter().find(|line| row_of(line) == destination)?;
        // The caller has already limited the share to what the transfer may take.
        let allow_excess = true;
        self.receive_transfer(step, report.by(), ix, Some(line.qty), allow_excess, Conditions::default())
            .ok()?;
        Some(vec![line.clone()])
    }

    /// By row, the units that have left with the order and have not come back.
    pub(crate) fn returnable_units(&self, ix: OrderSlot) -> Units {
        sum_by_row(self.returnable(ix).into_iter().map(|(row, qty)| (self.row_key(row), qty)))
    }

    /// Keeps a request's retry recognisable after its report was rebooked. Drops the older, emptied fulfillments or returns with the
    /// request's id, and gives the remaining ones its original content hash.
    pub(crate) fn keep_request_id(&mut self, ix: OrderSlot, report: &FiledReport) {
        let Some((part, content)) = &report.part else { return };
        macro_rules! keep_newest {
            ($parts:expr, $id:expr) => {{
                let newest = $parts.iter().rfind(|it| it.id == *$id).map(|it| it.seq);
                $parts.retain(|it| it.id != *$id || Some(it.seq) == newest || !it.lines.is_empty());
                $parts.iter_mut().filter(|it| it.id == *$id)
            }};
        }
        self.change_order(ix, |order| {
            let detail = order.detail.get_or_insert_default();
            if let OrderPart::Fulfillment(id) = part {
                for known in keep_newest!(detail.fulfillments, id) {
                    known.content = *content;
                }
            } else if let OrderPart::Return(id) = part {
                for known in keep_newest!(detail.returns, id) {
                    known.content = *content;
                    known.block = report.block;
                }
            }
        });
    }

    /// Moves an immediate order's sale to the time of this hand-over if a count requires it, and tracks the hand-over for late counts.
    pub(super) fn date_prepaid_share(
        &mut self,
        step: &mut Step,
        ix: OrderSlot,
        report: &FiledReport,
        covered: &Units,
        has_waited: bool,
    ) {
        let lines = covered.lines();
        let Ok(merged) = merge_lines(&lines) else {
            debug_assert!(lines.is_empty(), "covered units have one line for each row");
            return;
        };
        let event = report.as_event(&lines[0].store, ArchiveId::Order(self.orders.get(ix).id));
        let units = Vec::from_iter(merged.iter().map(|line| line.qty));
        let handed_over = self.date_prepaid(step, &event, ix, (&merged, &units), has_waited);
        self.track_prepaid(step, report.id, event, handed_over);
    }

    /// If `is_needed`, removes an order's picks until [`Self::resume_picks`], so that rebooking a hand-over does not consume them twice.
    pub(crate) fn suspend_picks(
        &mut self,
        document: DocumentSlot,
        is_needed: bool,
    ) -> Option<SuspendedPicks> {
        let DocumentSlot::Order(order) = document else { return None };
        let picks = &self.orders.get(order).progress().picks;
        if !is_needed || picks.is_empty() {
            return None;
        }
        let picks = picks.clone();
        self.change_order(order, |order| order.progress_mut().picks.clear());
        Some(SuspendedPicks { order, picks, fulfilled: self.order_units(order, |line| line.confirmed) })
    }

    /// Restores the picks, and consumes only those of the units that were newly fulfilled while they were suspended.
    pub(crate) fn resume_picks(&mut self, step: &mut Step, suspended: Option<SuspendedPicks>) {
        let Some(SuspendedPicks { order, picks, fulfilled }) = suspended else { return };
        self.change_order(order, |order| order.progress_mut().picks = picks);
        let more = self.order_units(order, |line| line.confirmed).less(&fulfilled);
        self.update_picks(step, Attribution::default(), order, &more.lines());
    }

    /// Tracks the prepaid hand-over of report `id`, because a late count or a void may have to change the time of its sale.
    pub(crate) fn track_prepaid(
        &mut self,
        step: &mut Step,
        id: u128,
        report: Report,
        handed_over: Vec<PrepaidLine>,
    ) {
        if !handed_over.is_empty() {
            // The order has the report, so this record must not wait for it.
            let report = Some(Report { what: EventKind::Sale(None), ..report });
            let event = TrackedEvent { report, handed_over, ..TrackedEvent::default() };
            self.track_event(step, DerivedId::Prepaid(id).get(), event);
        }
    }

    /// Stops tracking the prepaid hand-over of report `id`, and moves its sale back to the payment.
    pub(super) fn untrack_prepaid(&mut self, step: &mut Step, id: u128) {
        let id = DerivedId::Prepaid(id).get();
        if let Some(mut event) = self.recent.events().get(id).cloned() {
            self.undo_redating(step, &mut event);
            self.recent_mut().events().remove(id);
        }
    }
}
