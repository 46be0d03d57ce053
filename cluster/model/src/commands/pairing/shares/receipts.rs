//! Tallies the receipts of a delivery, and divides a receipt among the deliveries that share its reference.

use super::tally::{DocumentLine, Tallies, Tally, claims_of, tally};
use crate::Cost;
use crate::commands::prelude::*;
use crate::tables::arrivals::SAME_ARRIVAL_MS;
use crate::tables::reports::{Act, FiledReport, Totals};

/// The state of a transfer or an expected delivery that a tally reads.
pub struct DeliveryLine {
    pub destination: RowKey,
    pub expected: u64,
    /// The received units for which it has no report.
    pub unfiled: u64,
    pub is_blocked: bool,
}

/// Computes each receipt's share of the goods, row by row. Only the destination's row has expected units to cover them.
pub fn tally_receipts(reports: &[FiledReport], delivery: &DeliveryLine) -> Tallies {
    let mut tallies = Tallies::new();
    for (row, mut claims) in claims_of(reports, |_| true) {
        let mut line = DocumentLine { act: Act::Receipt, ..DocumentLine::default() };
        if row == delivery.destination {
            line.qty = delivery.expected;
            line.unfiled = delivery.unfiled;
        }
        // `tally` orders reports by time, so a late one can change earlier shares, which are then booked again. Goods that arrive blocked
        // would be blocked again, even if they were written off since. Times that never decrease keep the order of arrival instead.
        if delivery.is_blocked {
            let mut latest_ms = i64::MIN;
            for claim in &mut claims {
                latest_ms = latest_ms.max(claim.at_ms);
                claim.at_ms = latest_ms;
            }
        }
        tallies.insert(row, tally(line, claims));
    }
    tallies
}

/// For each of a tally's allotments, the cost that it takes from a report that is paired with it. Staff may scan the goods before the
/// system with the invoice reports them. `stated` gives a report's own cost by its position, and a report that has one takes no other.
pub fn paired_costs(tally: &Tally, stated: &dyn Fn(usize) -> Option<Cost>) -> Vec<Option<Cost>> {
    let mut invoices = Vec::from_iter(
        tally
            .allotments
            .iter()
            .filter_map(|it| Some((it.claim.source, stated(it.claim.report)?, it.claim.qty - it.units))),
    );
    let costs = tally.allotments.iter().map(|it| {
        let (_, cost, paired) =
            invoices.iter_mut().find(|(source, _, paired)| *source != it.claim.source && *paired > 0)?;
        *paired = paired.saturating_sub(it.units);
        (it.units > 0 && stated(it.claim.report).is_none()).then_some(*cost)
    });
    costs.collect()
}

/// The state of one delivery that determines how much of a receipt it can take.
pub struct Vacancy {
    pub expected: u64,
    /// The lost units that may still arrive.
    pub findable: u64,
    pub booked: u64,
    pub totals: Totals,
    /// The time of its latest report.
    pub latest_ms: Option<i64>,
}

/// Divides the `total` units of a receipt among deliveries, and returns each one's part. Four passes go over the deliveries, oldest first:
/// pair with recent reports of others, fill open deliveries, pair with older reports, and make up for shortfalls. Any excess goes to the
/// last delivery that got units, or else to the one at position `home`.
pub fn divide(
    receipt: &FiledReport,
    total: u64,
    home: usize,
    vacancies: &mut [Vacancy],
    is_eligible: &dyn Fn(usize) -> bool,
) -> Vec<u64> {
    let is_near =
        |it: &Vacancy| it.latest_ms.is_some_and(|at| at.abs_diff(receipt.occurred_at_ms) <= SAME_ARRIVAL_MS);
    let limits: [&dyn Fn(&Vacancy) -> u64; 4] = [
        &|it| if is_near(it) { it.booked } else { 0 },
        &|it| if it.booked < it.expected { it.expected } else { 0 },
        &|it| it.booked,
        &|it| if it.findable > 0 { it.expected + it.findable } else { 0 },
    ];
    let mut parts = vec![0; vacancies.len()];
    let mut qty = total;
    let mut last = home;
    for limit_of in limits {
        for (position, vacancy) in
            vacancies.iter_mut().enumerate().filter(|(position, _)| is_eligible(*position))
        {
            let reported = vacancy.totals[receipt.source()];
            let units = limit_of(vacancy).saturating_sub(reported).min(qty);
            if units > 0 {
                vacancy.totals[receipt.source()] += units;
                vacancy.booked = vacancy.booked.max(reported + units);
                vacancy.latest_ms = vacancy.latest_ms.max(Some(receipt.occurred_at_ms));
                parts[position] += units;
                qty -= units;
                last = position;
            }
        }
    }
    parts[last] += qty;
    debug_assert_eq!(parts.iter().sum::<u64>(), total, "the parts of a receipt add up to it");
    parts
}
