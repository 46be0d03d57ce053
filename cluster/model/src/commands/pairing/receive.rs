//! The command that records the arrival of all or part of a transfer or an expected delivery. [`super`] defines the terms of pairing.

use super::booking::deliveries::expected_units;
use super::file::{DocumentSlot, OpenFile};
use crate::TransferId;
use crate::commands::booking::units::line_of;
use crate::commands::prelude::*;
use crate::tables::reports::{Act, FiledReport};

pub struct ReceiveTransfer {
    pub transfer: TransferId,
    /// `None` means all that is still in transit.
    pub qty: Option<Quantity>,
    /// Whether more may arrive than is in transit.
    pub allow_excess: bool,
    pub conditions: Conditions,
}

impl<'a> Handler<'a> for ReceiveTransfer {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: self.qty.is_none(),
            allows_floor_role: true,
            sequel: Sequel::Reconciled,
            follows_shipment: true,
            ..Properties::new(Role::Stock, Target::Transfer(self.transfer))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.transfer(self.transfer)?;
        let current = state.transfers.get(ix);
        let is_complete = current.status == TransferStatus::Received && current.shortfall == 0;
        // A reporter's first confirmation of what others have booked is not a retry. It is filed, in case their reports are voided.
        let has_reported = || {
            cx.by.reporter.is_none_or(|reporter| current.tagged.reports.unpack().is_complete_for(reporter))
        };
        retry_if(self.qty.is_none() && is_complete && has_reported(), ix, current.last_seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { qty, allow_excess, mut conditions, .. } = *self;
        let ix = cx.transfer(self.transfer)?;
        state.check_is_shipped(ix)?;
        cx.by.cost.map_or(Ok(()), |cost| state.check_delivery_cost(ix, cost))?;
        if !state.rules().filed_reports {
            return state.receive_transfer(step, cx.by, ix, qty, allow_excess, conditions);
        }
        let first = step.records.len();
        let (mut file, mut report) =
            state.begin_request(DocumentSlot::Transfer(ix), Act::Receipt, cx.by, cx.timing);
        let at_ms = report.occurred_at_ms;
        let open = state.transfers.get(ix).in_transit();
        let row = state.row_key(state.transfers.get(ix).to);
        let unreported = open + file.reported_by_others(report.reporter, Act::Receipt).of(&row);
        // A named reporter's `open_qty` condition also passes if it includes the units that only others have reported.
        if report.is_stated && conditions.open_qty == Some(unreported) {
            conditions.open_qty = None;
        }
        if state.plan_receipt(ix, &mut file, &mut report, self) && conditions.check_open_qty(open).is_ok() {
            state.check_goods(&report.goods, MovementKind::Received)?;
            file.content.reports.push(report);
        } else {
            state.receive_transfer(step, cx.by, ix, qty, allow_excess, conditions)?;
            state.file_booked_request(step, first, &mut file, report);
        }
        let mut files = state.reconcile_delivery(step, (ix, file), at_ms);
        if let Some(incoming) = files.iter_mut().find_map(|(_, file)| file.incoming.as_mut())
            && incoming.last.is_none()
        {
            // The receipt has booked nothing, but the client needs a ledger record by which to reverse it.
            state.announce_report(step, cx.by, ix);
            incoming.last = Some(state.clock.last_seq);
        }
        Ok(Success { last: state.close_deliveries(step, files), ..Success::applied(ix) })
    }
}

impl Inventory {
    /// Fills in `report.goods`, and returns whether the receipt must be booked through pairing: other reports account for some of its
    /// units, and its quantity is acceptable. Otherwise the ordinary receipt books or refuses it.
    fn plan_receipt(
        &self,
        ix: TransferSlot,
        file: &mut OpenFile,
        report: &mut FiledReport,
        request: &ReceiveTransfer,
    ) -> bool {
        let transfer = self.transfers.get(ix);
        let row = self.row_key(transfer.to);
        let open = transfer.in_transit();
        // Without a quantity, the receipt is for the units in transit, or else confirms those of a complete transfer.
        let is_complete = open == 0 && transfer.shortfall == 0;
        let qty = request.qty.map_or(if is_complete { transfer.received } else { open }, Quantity::get);
        report.goods = Vec::from_iter(line_of(&row, qty));
        report.allows_excess = request.allow_excess;
        let is_paired = self.added_units(file, report).of(self.final_id(&row.item)) < qty;
        if !is_paired || transfer.status == TransferStatus::Cancelled || !self.has_room(file, 1) {
            return false;
        }
        let unfiled = if report.is_stated { 0 } else { self.unfiled_receipts(ix, file) };
        let reported = file.reported_by(report.reporter, Act::Receipt).of(&row).saturating_add(unfiled);
        let unreported = expected_units(transfer).max(transfer.received).saturating_sub(reported);
        if request.qty.is_none() {
            report.goods = Vec::from_iter(line_of(&row, unreported.max(open)));
        }
        // A request that names its reporter or its time may repeat units that others have already received.
        let findable = self.findable_units(transfer);
        let is_duplicate =
            (report.is_stated || report.is_dated) && qty <= unreported.saturating_add(findable);
        qty <= open + findable || request.allow_excess || is_duplicate
    }
}
