//! Tallies the returns of an order. Reports of two stores are different goods, but the shop often does not know the store. Its return
//! then pairs with a store's report wherever that is.

use super::tally::{
    Claim, Claims, DocumentLine, EXCHANGE_LEAD_MS, Tallies, VISIT_MS, claims_of, missed_by, tally,
};
use super::{FinalId, sum_by_row};
use crate::commands::prelude::*;
use crate::tables::reports::{Act, FiledReport};

/// The position of a claim whose units are booked on another row.
const BOOKED_ELSEWHERE: usize = usize::MAX;

/// Groups the returns by the row that they came back to. A return without a stated store first pairs with reports in the store that it
/// left from, then with reports in other stores. Its remaining units are booked in the store that it left from.
fn claims_of_returns(reports: &[FiledReport], final_id: FinalId<'_>) -> Claims {
    let mut claims = claims_of(reports, |report| report.act == Act::Return && !report.is_store_assumed);
    let mut rows_by_item: BTreeMap<ItemId, Vec<RowKey>> = BTreeMap::new();
    for row in claims.keys() {
        rows_by_item.entry(final_id(&row.item)).or_default().push(row.clone());
    }
    for (position, report) in reports.iter().enumerate().filter(|(_, report)| report.is_store_assumed) {
        for line in &report.goods {
            let assumed = row_of(line);
            let mut claim = Claim::of(position, report, line.qty.get());
            let unpaired_here = claims.get(&assumed).map_or(0, |known| missed_by(known, claim.reporter));
            let mut unplaced = claim.qty.saturating_sub(unpaired_here);
            // A block cannot follow its units to another store, so they stay where they are booked.
            let pinned = report.block.and(report.shares.get(&assumed)).map_or(0, |share| share.units);
            let rows = rows_by_item.get(&final_id(&line.item)).into_iter().flatten();
            for row in rows.filter(|row| **row != assumed) {
                let known = claims.entry(row.clone()).or_default();
                let paired = missed_by(known, claim.reporter).min(unplaced);
                let moved = paired.min(claim.qty.saturating_sub(pinned));
                // Date the claim after the store's own reports, so that those book the units.
                let at_ms =
                    known.iter().fold(claim.at_ms, |latest, it| latest.max(it.at_ms.saturating_add(1)));
                let undated = Claim { is_dated: false, ..claim };
                let parts = [
                    Claim { qty: moved, at_ms, ..undated },
                    Claim { qty: paired - moved, at_ms: i64::MIN, report: BOOKED_ELSEWHERE, ..undated },
                ];
                known.extend(parts.into_iter().filter(|part| part.qty > 0));
                unplaced -= paired;
                claim.qty -= moved;
            }
            if claim.qty > 0 {
                claims.entry(assumed).or_default().push(claim);
            }
        }
    }
    claims
}

/// Tallies the returns of each row. A till's sale of the same item may be an exchange, after which returns start a new round.
pub fn tally_returns(reports: &[FiledReport], final_id: FinalId<'_>) -> Tallies {
    let claims = claims_of_returns(reports, final_id);
    let mut sales: BTreeMap<ItemId, Vec<Claim>> = BTreeMap::new();
    let is_sale =
        |it: &FiledReport| !claims.is_empty() && it.act == Act::HandOver && it.reporter == Reporter::Till;
    for (row, of_row) in claims_of(reports, is_sale) {
        sales.entry(final_id(&row.item)).or_default().extend(of_row);
    }
    let mut tallies = Tallies::new();
    for (row, claims) in claims {
        let sales = sales.get(&final_id(&row.item)).map_or(&[][..], Vec::as_slice);
        let returns = &visits_after_exchanges(sales, &claims);
        let mut tally = tally(DocumentLine { act: Act::Return, returns, ..DocumentLine::default() }, claims);
        tally.allotments.retain(|it| it.claim.report != BOOKED_ELSEWHERE);
        tallies.insert(row, tally);
    }
    tallies
}

/// By item, the booked returns, oldest first.
pub fn booked_returns(returns: &Tallies, final_id: FinalId<'_>) -> BTreeMap<ItemId, Vec<Claim>> {
    let mut by_item: BTreeMap<ItemId, Vec<Claim>> = BTreeMap::new();
    for (row, tally) in returns {
        let booked = tally.allotments.iter().filter(|it| it.units > 0);
        let known = by_item.entry(final_id(&row.item)).or_default();
        known.extend(booked.map(|it| Claim { qty: it.units, ..it.claim }));
    }
    for known in by_item.values_mut() {
        known.sort_by_key(|claim| (claim.at_ms, claim.report));
    }
    by_item
}

/// The rows that the goods of one report have come back to, whichever report has booked them.
pub fn returned_to(returns: &Tallies, position: usize) -> Units {
    let claims =
        returns.iter().flat_map(|(row, tally)| tally.allotments.iter().map(move |it| (row, it.claim)));
    sum_by_row(claims.filter(|(_, claim)| claim.report == position).map(|(row, claim)| (row, claim.qty)))
}

/// Returns an empty claim just before each visit that follows an exchange, which starts a new round in the tally. A return in such a visit
/// is of the replacement, so it must not pair with the first return.
fn visits_after_exchanges(sales: &[Claim], returns: &[Claim]) -> Vec<Claim> {
    let mut returns = Vec::from_iter(
        returns.iter().copied().filter(|it| it.report != BOOKED_ELSEWHERE && !sales.is_empty()),
    );
    returns.sort_by_key(|claim| (claim.at_ms, claim.report));
    let since_ms = returns.first().map_or(0, |first| first.at_ms.saturating_sub_unsigned(EXCHANGE_LEAD_MS));
    let Some(sold_ms) = sales.iter().map(|sale| sale.at_ms).filter(|at_ms| *at_ms >= since_ms).min() else {
        return Vec::new();
    };
    let visits = returns
        .windows(2)
        .filter(|pair| pair[1].at_ms.saturating_sub_unsigned(VISIT_MS) > pair[0].at_ms.max(sold_ms));
    visits.map(|pair| Claim { at_ms: pair[1].at_ms - 1, qty: 0, ..pair[1] }).collect()
}
