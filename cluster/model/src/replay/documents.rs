//! How model versions 7 and 8 book a store's report on its *document* (order, transfer or block). The units that the document accepts are
//! *covered*. The caller books the rest as plain movements.

use crate::commands::booking::lines::part_of;
use crate::commands::orders::fulfillment::FulfilRequest;
use crate::commands::orders::returns::OrderReturn;
use crate::commands::prelude::*;
use crate::commands::reversals::documents::unused_id;
use crate::tables::recent::events::{EventKind, PrepaidLine, Report, Sender};
use crate::{Conflict, FulfillmentId, ReturnId, ReturnRequest};

impl Inventory {
    /// Books as much of `lines` as possible on the document that the report names.
    pub(super) fn cover(
        &mut self,
        step: &mut Step,
        report: &Report,
        lines: &[MergedLine<'_>],
    ) -> Result<Cover, Refusal> {
        let timing = Timing::Fact { occurred_at: report.occurred_at.unwrap_or(self.clock.utc().0) };
        match report.what {
            EventKind::Sale(Some(order)) => self.hand_over(step, report, order, lines, timing),
            EventKind::Return(Some(order)) if self.rules().pending_matches => {
                self.cover_order_return(step, report, order, lines)
            }
            EventKind::Return(Some(order)) => {
                cover_each(lines, |line| self.cover_order_return(step, report, order, &[*line]))
            }
            EventKind::Return(None) if report.reporter == Sender::Staff => {
                Ok(covering(Vec::new(), Conflict::UnknownOrder))
            }
            EventKind::Delivery(_) => cover_each(lines, |line| self.cover_delivery(step, report, line)),
            EventKind::Waste(Some(block)) => {
                cover_each(lines, |line| self.cover_waste(step, report, block, line, timing))
            }
            EventKind::Sale(None)
            | EventKind::Return(None)
            | EventKind::Waste(None)
            | EventKind::Count { .. }
            | EventKind::NamedSale(_)
            | EventKind::Adjustment { .. }
            | EventKind::Void(..) => Ok(Cover::default()),
        }
    }

    /// Whether a report's document would now cover a unit on one of `rows`.
    pub(super) fn can_cover(&self, report: &Report, rows: &[RowSlot]) -> bool {
        let item = |row: RowSlot| self.rows.get(row).item;
        match report.what {
            EventKind::Sale(Some(order)) => {
                let open = self.orders.find(order).and_then(|ix| self.units_to_hand_over(ix));
                open.is_some_and(|units| rows.iter().any(|row| units.get(row) > Some(&0)))
            }
            EventKind::Return(Some(order)) => self.orders.find(order).is_some_and(|ix| {
                let is_returned = |from: RowSlot| rows.iter().any(|&row| item(row) == item(from));
                self.returnable(ix).iter().any(|&(from, qty)| qty > 0 && is_returned(from))
            }),
            EventKind::Delivery(_) => rows.iter().any(|&row| {
                let transfer = self.named_transfer(report, Some(row)).map(|ix| self.transfers.get(ix));
                transfer.is_some_and(|it| it.to == row && it.in_transit() > 0)
            }),
            EventKind::Waste(Some(block)) => self
                .named_block(block)
                .is_some_and(|ix| rows.iter().any(|&row| self.holds.get(ix).reserved_on(row) > 0)),
            EventKind::Sale(None)
            | EventKind::Return(None)
            | EventKind::Waste(None)
            | EventKind::Count { .. }
            | EventKind::NamedSale(_)
            | EventKind::Adjustment { .. }
            | EventKind::Void(..) => false,
        }
    }

    /// By row, the units that the buyer has yet to receive. `None` unless the order awaits fulfillment or is paid.
    pub(super) fn units_to_hand_over(&self, ix: OrderSlot) -> Option<BTreeMap<RowSlot, u64>> {
        let (order, hold) = (self.orders.get(ix), self.holds.get(self.hold_of(ix)));
        if order.awaits_fulfillment() {
            return Some(hold.reserved_lines().collect());
        }
        // An immediate order has sold its units at payment. Deduct the hand-overs that have been reported since.
        let mut units = map_of(hold.lines.iter().map(|line| (line.row, line.confirmed)));
        let events = self.recent.events_under(IndexKey::document(ArchiveId::Order(order.id)));
        for PrepaidLine { row, qty, .. } in events.flat_map(|(_, it)| &it.handed_over) {
            units.entry(self.current_slot(*row)).and_modify(|left| *left = left.saturating_sub(*qty));
        }
        (order.status == OrderStatus::Paid).then_some(units)
    }

    /// Fulfils as much of `lines` as the order has open. An immediate order books nothing, because its payment has sold the goods.
    fn hand_over(
        &mut self,
        step: &mut Step,
        report: &Report,
        order: OrderId,
        lines: &[MergedLine<'_>],
        timing: Timing,
    ) -> Result<Cover, Refusal> {
        let Some(ix) = self.find_and_expire_order(step, order) else {
            return Ok(covering(Vec::new(), Conflict::UnknownOrder));
        };
        let known = self.orders.get(ix);
        let Some(open) = self.units_to_hand_over(ix) else {
            return Ok(covering(Vec::new(), Conflict::OrderStatus(known.status)));
        };
        let covered = |merged: &MergedLine<'_>| {
            let row = self.row_slot(&merged.line.store, &merged.line.item);
            row.and_then(|row| open.get(&row)).map_or(0, |&qty| qty.min(merged.qty))
        };
        let mut cover = covering(lines.iter().map(covered).collect(), Conflict::ExceedsOrder);
        let parts = Vec::from_iter(
            lines.iter().zip(&cover.units).filter_map(|(merged, &qty)| part_of(merged.line, qty)),
        );
        if parts.is_empty() {
            return Ok(cover);
        }
        if known.is_deferred() {
            let id = unused_id(report.event.as_ref(), FulfillmentId::new, |id| {
                known.fulfillments().iter().any(|part| part.id == *id)
            });
            let taking = Taking { timing, force: false };
            let request = FulfilRequest { id: &id, lines: Some(&parts), taking, sent_hash: None };
            self.fulfil(step, report.by(), ix, request, Conditions::default())?;
        } else if self.rules().pending_matches {
            cover.prepaid = Some(ix);
        } else {
            cover.conflict = Some(Conflict::SoldAtPayment);
        }
        Ok(cover)
    }

    /// The transfer that a receipt names by its id, or else the only open one to `row` with its reference that had left by then.
    fn named_transfer(&self, report: &Report, row: Option<RowSlot>) -> Option<TransferSlot> {
        if let EventKind::Delivery(Some(id)) = report.what {
            return self.transfers.find(id);
        }
        let (reference, row) = (report.reference.as_ref()?, row?);
        let blocked =
            self.recent.blocked_transfers().list((&report.store, &self.row_key(row).item, reference));
        let blocked =
            blocked.iter().filter_map(|&id| self.transfers.find(id)).map(|ix| self.transfers.get(ix));
        let had_left =
            |id| report.occurred_at.is_none_or(|time| self.recent.departure_times().get(id) <= Some(&time));
        let mut named = self.transfers.arriving_with_reference(row, reference).chain(blocked).filter(|it| {
            it.tagged.reference.as_ref() == Some(reference) && it.in_transit() > 0 && had_left(it.id)
        });
        let only = named.next().filter(|_| named.next().is_none())?;
        self.transfers.find(only.id)
    }

    /// Receives one line on the transfer that the report names, up to the units in transit.
    fn cover_delivery(
        &mut self,
        step: &mut Step,
        report: &Report,
        arrived: &MergedLine<'_>,
    ) -> Result<Cover, Refusal> {
        let row = self.row_slot(&arrived.line.store, &arrived.line.item);
        let Some(ix) = self.named_transfer(report, row) else {
            // An unknown id is a conflict. A reference that matches nothing is not, because it may belong to no transfer.
            let conflict = report.what.document().map(|_| Conflict::UnknownTransfer);
            return Ok(Cover { conflict, ..Cover::default() });
        };
        if row != Some(self.transfers.get(ix).to) {
            return Ok(covering(Vec::new(), Conflict::OtherRow));
        }
        let covered = arrived.qty.min(self.transfers.get(ix).in_transit());
        if let Ok(qty) = Quantity::new(covered) {
            let allow_excess = false;
            self.receive_transfer(step, report.by(), ix, Some(qty), allow_excess, Conditions::default())?;
        }
        Ok(covering(vec![covered], Conflict::OverReceipt))
    }

    /// Books a return on `order`, up to its returnable units of each item.
    fn cover_order_return(
        &mut self,
        step: &mut Step,
        report: &Report,
        order: OrderId,
        returned: &[MergedLine<'_>],
    ) -> Result<Cover, Refusal> {
        let Some(ix) = self.find_and_expire_order(step, order) else {
            return Ok(covering(Vec::new(), Conflict::UnknownOrder));
        };
        let mut origins =
            Vec::from_iter(self.returnable(ix).into_iter().map(|(row, qty)| (self.row_key(row), qty)));
        // The event does not say which store the units left from, so the store's own come first.
        origins.sort_by_key(|(row, _)| row.store != report.store);
        let (mut lines, mut units) = (Vec::new(), vec![0; returned.len()]);
        for (merged, covered) in returned.iter().zip(&mut units) {
            for (row, outstanding) in origins.iter().filter(|(row, _)| row.item == merged.line.item) {
                if let Ok(qty) = Quantity::new((merged.qty - *covered).min(*outstanding)) {
                    *covered += qty.get();
                    lines.push(Line { store: row.store.clone(), item: row.item.clone(), qty });
                }
            }
        }
        if !lines.is_empty() {
            let known = self.orders.get(ix).returns();
            let id =
                unused_id(report.event.as_ref(), ReturnId::new, |id| known.iter().any(|part| part.id == *id));
            let request = ReturnRequest { to: Some(report.store.clone()), ..ReturnRequest::new(id, lines) };
            let returned = OrderReturn { request: &request, sent_hash: None };
            self.take_back(step, report.by(), ix, returned, (&request.lines, &[]))?;
            if let Some(time) = report.occurred_at.filter(|_| self.rules().pending_matches) {
                self.record_part_time(ix, self.clock.last_seq, time.min(self.clock.utc().0));
            }
        }
        Ok(covering(units, Conflict::OverReturn))
    }

    /// Writes one wasted line off from `block`, up to the units that are blocked on its row.
    fn cover_waste(
        &mut self,
        step: &mut Step,
        report: &Report,
        block: HoldId,
        wasted: &MergedLine<'_>,
        timing: Timing,
    ) -> Result<Cover, Refusal> {
        let (found, row) = (self.named_block(block), self.row_slot(&wasted.line.store, &wasted.line.item));
        let qty = found.zip(row).map_or(0, |(ix, row)| self.holds.get(ix).reserved_on(row).min(wasted.qty));
        if let Some(ix) = found.filter(|_| qty > 0) {
            self.write_off(step, report.by(), ix, Some(&[MergedLine { qty, ..*wasted }]), timing)?;
        }
        Ok(covering(vec![qty], Conflict::ExceedsBlock))
    }
}

#[derive(Default)]
pub struct Cover {
    /// The covered units of each line. Lines beyond the list have none.
    pub units: Vec<u64>,
    /// The conflict to report if some units are not covered.
    pub conflict: Option<Conflict>,
    /// The immediate order whose payment has already taken these units off the books.
    pub prepaid: Option<OrderSlot>,
}

const fn covering(units: Vec<u64>, conflict: Conflict) -> Cover {
    Cover { units, conflict: Some(conflict), prepaid: None }
}

/// Books each line on the event's document. There are several only for a kit. Once one is booked the event cannot be refused any more,
/// so a later line that the document refuses is not covered.
fn cover_each(
    lines: &[MergedLine<'_>],
    mut cover: impl FnMut(&MergedLine<'_>) -> Result<Cover, Refusal>,
) -> Result<Cover, Refusal> {
    let mut all = cover(&lines[0])?;
    all.units.resize(1, 0);
    all.units.extend(lines[1..].iter().map(|line| cover(line).map_or(0, |it| it.units.iter().sum())));
    Ok(all)
}
