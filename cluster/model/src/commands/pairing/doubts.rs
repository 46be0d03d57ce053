//! Heuristics that find orders whose stock or money may be wrong although their paired reports agree. Each returns a [`Finding`], which
//! becomes a notice for an operator. The *store* is the till and the staff, and the *shop* is [`Reporter::System`].

use super::file::OpenFile;
use super::notices::{Finding, TalliedLine};
use super::shares::sum_by_row;
use super::shares::tally::{Allotment, EXCHANGE_LEAD_MS};
use crate::commands::prelude::*;
use crate::tables::recent::REVIEW_DELAY_MS;
use crate::tables::reports::{Act, Doubt, Review};

/// By row, the larger of the till's and the staff's totals.
fn reported_in_store(file: &OpenFile, act: Act) -> Units {
    let till = file.reported_by(Reporter::Till, act);
    let staff_beyond_till = file.reported_by(Reporter::Staff, act).less(&till);
    sum_by_row(till.iter().chain(staff_beyond_till.iter()))
}

/// The rows that a store has handed over before any return. Later goods may be of an exchange.
fn collected_rows(file: &OpenFile) -> BTreeSet<RowKey> {
    let first_return_ms = file.reports_of(Act::Return).map(|it| it.occurred_at_ms).min();
    let until_ms = first_return_ms.unwrap_or(i64::MAX).saturating_sub_unsigned(EXCHANGE_LEAD_MS);
    let reports = file.content.reports.iter();
    let collections = reports.filter(|it| it.reporter != Reporter::System && it.occurred_at_ms < until_ms);
    set_of(collections.flat_map(|it| &it.goods).map(row_of))
}

/// Whether any of `units` are in the store of `row`, whatever their item.
fn any_in_store(units: &Units, row: &RowKey) -> bool {
    units.iter().any(|(other, _)| other.store == row.store)
}

impl Inventory {
    /// Whether an order is complete, and has no stray goods that would explain a difference from its store's reports.
    fn is_comparable(&self, ix: OrderSlot, file: &OpenFile) -> bool {
        let order = self.orders.get(ix);
        matches!(order.status, OrderStatus::Paid | OrderStatus::Fulfilled)
            && !order.awaits_fulfillment()
            && file.content.stray_goods.is_none()
    }

    /// Detects that a store has reported only part of what the shop's fulfillment, or an immediate order's payment, has booked.
    pub(super) fn short_hand_over(&self, ix: OrderSlot, file: &OpenFile) -> Option<Finding> {
        let reports = file.reports_of(Act::HandOver);
        if reports.clone().any(|it| !it.is_stated) || !self.is_comparable(ix, file) {
            return None;
        }
        let booked = self.order_units(ix, |line| line.confirmed);
        // The shop corrects a short hand-over with a return that no store has seen.
        let corrected =
            file.reported_by(Reporter::System, Act::Return).less(&reported_in_store(file, Act::Return));
        let missing = booked.less(&reported_in_store(file, Act::HandOver)).less(&corrected);
        let confirmed = sum_by_row(collected_rows(file).iter().map(|row| (row, booked.of(row))));
        // A fulfillment that names only other lines may be a separate parcel.
        let paired =
            reports.filter(|it| it.is_whole || it.goods.iter().any(|line| confirmed.of(&row_of(line)) > 0));
        let paired_rows = set_of(paired.flat_map(|it| &it.goods).map(row_of));
        let is_immediate = !self.orders.get(ix).is_deferred();
        let (row, _) = missing
            .iter()
            .find(|(row, _)| (is_immediate || paired_rows.contains(row)) && any_in_store(&confirmed, row))?;
        let mut finding = self.finding_on(file, row, Doubt::ReportsDiffer)?;
        finding.review.totals = [Reporter::Till, Reporter::Staff, Reporter::System]
            .map(|it| file.reported_by(it, Act::HandOver).of(row));
        finding.review.booked = booked.of(row);
        Some(finding)
    }

    /// Detects that a named till has sold other goods under the order's number, while some ordered units are unreported. The goods are
    /// either a substitute or an additional purchase, and only a person can tell which.
    pub(super) fn possible_substitute(
        &self,
        ix: OrderSlot,
        file: &OpenFile,
        uncovered: &Units,
    ) -> Option<Finding> {
        let has_named_till =
            file.content.reports.iter().any(|it| it.reporter == Reporter::Till && it.is_stated);
        if !has_named_till || !self.is_comparable(ix, file) {
            return None;
        }
        let ordered = self.order_units(ix, |line| line.granted);
        let rung_up = file.reported_by(Reporter::Till, Act::HandOver);
        let confirmed = reported_in_store(file, Act::HandOver);
        let collected = collected_rows(file);
        let missing = ordered.less(&confirmed);

        // A small excess on a line is usually its real weight, so other goods are those of at least twice the ordered quantity.
        let is_other = |row: &RowKey| {
            collected.contains(row) && rung_up.of(row) > 0 && rung_up.of(row) / 2 >= ordered.of(row)
        };
        let (row, _) = uncovered.iter().find(|(row, _)| is_other(row) && any_in_store(&missing, row))?;
        // If the missing units were all cancelled, no report is outstanding, and their refund is about to be paid.
        let is_urgent = !any_in_store(&self.order_units(ix, |line| line.confirmed).less(&confirmed), row);
        Some(Finding { is_urgent, ..self.finding_on(file, row, Doubt::PossibleSubstitute)? })
    }

    /// Detects a report that is paired with a scanning mistake. A till's return within minutes of its sale usually corrects a scan, and no
    /// goods moved. A report over a day apart that is paired with either of them may therefore be a separate act.
    pub(super) fn paired_correction(&self, file: &OpenFile, lines: &[TalliedLine<'_>]) -> Option<Finding> {
        let till_times = |line: &TalliedLine<'_>| {
            let claims = line.tally.allotments.iter().map(|it| it.claim);
            let dated = claims.filter(|it| it.reporter == Reporter::Till && it.is_dated);
            Vec::from_iter(dated.map(|it| it.at_ms))
        };
        let sales = map_of(lines.iter().filter(|it| it.act == Act::HandOver).map(|it| (it.row, it)));
        let line = lines.iter().filter(|it| it.act == Act::Return).find_map(|returned| {
            let sold = *sales.get(returned.row)?;
            let first_ms = sold.tally.allotments.first()?.claim.at_ms;
            let last_ms = till_times(returned).pop()?.max(till_times(sold).pop()?);
            let is_late_pair = |it: &Allotment| {
                it.units < it.claim.qty && it.claim.at_ms.abs_diff(last_ms) > REVIEW_DELAY_MS
            };
            let late =
                [returned, sold].into_iter().find(|line| line.tally.allotments.iter().any(is_late_pair));
            let is_correction = last_ms.abs_diff(first_ms) <= EXCHANGE_LEAD_MS;
            late.filter(|_| is_correction)
        })?;
        let mut finding = self.finding_on(file, line.row, Doubt::ReportsDiffer)?;
        finding.review.totals = line.tally.reporters_totals();
        finding.review.booked = line.tally.units();
        finding.review.act = line.act;
        Some(Finding { is_urgent: true, ..finding })
    }

    /// Detects an order whose deposit may need a partial refund, on its first cancelled line. See [`Self::may_owe_deposit`].
    pub(super) fn unsettled_deposit(&self, ix: OrderSlot, file: &OpenFile) -> Option<Finding> {
        let line = self.orders.get(ix).progress().cancellations.first()?.lines.first()?;
        self.finding_on(file, &row_of(line), Doubt::DepositUnsettled).filter(|_| self.may_owe_deposit(ix))
    }

    /// Whether a partly cancelled order was fulfilled on deposits alone, with no refund. They may exceed the price, which is unknown here.
    pub(super) fn may_owe_deposit(&self, ix: OrderSlot) -> bool {
        let order = self.orders.get(ix);
        !order.progress().cancellations.is_empty()
            && order.status == OrderStatus::Fulfilled
            && !order.is_paid()
            && order.refundable().next().is_some()
            && order.refunds().is_empty()
    }

    /// Builds a finding about `row` that is not urgent, dated at the file's latest report. Returns `None` if the file has no reports.
    fn finding_on(&self, file: &OpenFile, row: &RowKey, doubt: Doubt) -> Option<Finding> {
        let subject = Some((self.document_id(file.document), row.store.clone(), row.item.clone()));
        let since_ms = file.content.reports.iter().map(|report| report.occurred_at_ms).max()?;
        Some(Finding { review: Review { subject, doubt, ..Review::default() }, since_ms, is_urgent: false })
    }
}
