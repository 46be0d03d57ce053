//! What each reporter has told of an order's line or of a transfer.

use std::collections::BTreeMap;

use holdfast_model::Reported;

/// The units that each reporter has reported, by its name: `TILL`, `STAFF` or `SYSTEM`.
pub type ReportedTotals = BTreeMap<String, u64>;

pub fn add_report(totals: &mut ReportedTotals, report: &Reported) {
    *totals.entry(report.reporter.name().to_owned()).or_default() += report.qty;
}
