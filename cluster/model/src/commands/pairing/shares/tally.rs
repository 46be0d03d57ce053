//! Decides how many units the reports of one document line stand for, and which report books each. It reads no state.
//!
//! | reports | booked |
//! |---|---|
//! | returns; a till's sales beside other hand-overs; reporters that name themselves | the largest total |
//! | receipts on a row's route that name no reporter, beside those that do | the largest total |
//! | any others | their sum, up to the larger of the line's quantity and the largest total |
//!
//! The reports are added in the order in which they occurred, and each one's share is what it adds to the result. Paired units
//! therefore count as of their earliest report.

use std::collections::BTreeMap;

use crate::commands::booking::units::{Units, row_of};
use crate::tables::reports::{Act, FiledReport, ROW_RECEIPTS, Totals};
use crate::{Reporter, RowKey};

/// How long a customer is in the store at most. A till's sale within this time of a return replaces the returned goods.
pub const VISIT_MS: u64 = 60 * 60_000;

/// How long before the return a cashier may ring up its replacement.
pub const EXCHANGE_LEAD_MS: u64 = 15 * 60_000;

const TILL: usize = Reporter::Till as usize;
const STAFF: usize = Reporter::Staff as usize;
const SYSTEM: usize = Reporter::System as usize;

/// What one report says about one line.
#[derive(Clone, Copy)]
pub struct Claim {
    /// The report's position in its file.
    pub report: usize,
    pub reporter: Reporter,
    /// The position of its total in [`Totals`].
    pub source: usize,
    pub is_stated: bool,
    pub at_ms: i64,
    pub is_dated: bool,
    pub qty: u64,
}

pub type Claims = BTreeMap<RowKey, Vec<Claim>>;

impl Claim {
    pub const fn of(position: usize, report: &FiledReport, qty: u64) -> Self {
        let FiledReport { reporter, is_stated, occurred_at_ms: at_ms, is_dated, .. } = *report;
        Self { report: position, reporter, source: report.source(), is_stated, at_ms, is_dated, qty }
    }
}

pub fn claims_of(reports: &[FiledReport], is_selected: impl Fn(&FiledReport) -> bool) -> Claims {
    let mut claims = Claims::new();
    for (position, report) in reports.iter().enumerate().filter(|(_, report)| is_selected(report)) {
        for line in &report.goods {
            claims.entry(row_of(line)).or_default().push(Claim::of(position, report, line.qty.get()));
        }
    }
    claims
}

/// The state of the line that a tally reads.
#[derive(Clone, Copy, Default)]
pub struct DocumentLine<'a> {
    pub act: Act,
    pub qty: u64,
    /// The units that were booked without a filed report, such as those from before model version 9.
    pub unfiled: u64,
    /// Whether the item has left without a report on this line: at the payment of an immediate order, or from another store.
    pub has_left: bool,
    /// The acts in the opposite direction, oldest first. Reports on either side of one do not pair.
    pub returns: &'a [Claim],
}

/// The units that one report books.
pub struct Allotment {
    pub claim: Claim,
    pub units: u64,
    /// Those of them that replace returned goods, and so are not the order's.
    pub exchanged: u64,
}

#[derive(Default)]
pub struct Tally {
    /// In the order of occurrence.
    pub allotments: Vec<Allotment>,
    pub totals: Totals,
    /// Whether a reporter whose units were paired has another total than was booked.
    pub differs: bool,
    /// The longest time between two dated reports that were paired.
    pub apart_ms: u64,
    pub latest_ms: i64,
}

pub type Tallies = BTreeMap<RowKey, Tally>;

impl Tally {
    /// By [`Reporter`], its total. Receipts on a row's route show as the system's.
    pub fn reporters_totals(&self) -> [u64; 3] {
        let [till, staff, system, row_receipts] = self.totals;
        [till, staff, system.max(row_receipts)]
    }

    pub fn units(&self) -> u64 {
        self.allotments.iter().fold(0, |sum, it| sum.saturating_add(it.units))
    }
}

pub fn tallied_units(tallies: &Tallies) -> Units {
    let mut units = Units::default();
    for (row, tally) in tallies {
        units.add(row, tally.units());
    }
    units
}

/// The reports between two returns, which may pair with each other.
struct Round {
    act: Act,
    qty: u64,
    unfiled: u64,
    totals: Totals,
    is_stated: [bool; 4],
}

impl Round {
    fn booked(&self) -> u64 {
        let mut totals = self.totals;
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::ReportsAddedUp) {
            return totals.into_iter().fold(self.unfiled, u64::saturating_add);
        }
        let rung_up = if self.act == Act::HandOver { std::mem::take(&mut totals[TILL]) } else { 0 };
        let mut stated = 0;
        let mut unstated = self.unfiled;
        // Whoever uses the document's own route has seen what was booked before.
        let mut largest =
            self.unfiled.saturating_add(if self.is_stated[SYSTEM] { 0 } else { totals[SYSTEM] });
        // Without a name, a till's event and a receipt on the row's route cannot be told apart.
        if !self.is_stated[TILL] {
            largest = largest.max(totals[TILL].saturating_add(totals[ROW_RECEIPTS]));
        }
        for (total, is_stated) in totals.into_iter().zip(self.is_stated) {
            largest = largest.max(total);
            if is_stated || self.act == Act::Return {
                stated = total.max(stated);
            } else {
                unstated = unstated.saturating_add(total);
            }
        }
        unstated.saturating_add(stated).min(self.qty.max(largest)).max(rung_up)
    }

    fn differs(&self) -> bool {
        let booked = self.booked();
        let is_paired = self.totals.into_iter().fold(self.unfiled, u64::saturating_add) > booked;
        // A customer may buy more of the item on the same receipt.
        let has_extra = self.act == Act::HandOver && self.totals[TILL] == booked;
        let agrees = |total: u64| {
            total == 0
                || (has_extra && total == self.qty)
                || total == booked
                || total.saturating_add(self.unfiled) == booked
        };
        is_paired && !self.totals.into_iter().all(agrees)
    }
}

pub fn tally(line: DocumentLine<'_>, mut claims: Vec<Claim>) -> Tally {
    let mut tally = Tally { latest_ms: i64::MIN, ..Tally::default() };
    let mut round =
        Round { act: line.act, qty: line.qty, unfiled: line.unfiled, totals: [0; 4], is_stated: [true; 4] };
    for claim in &claims {
        let reporter = claim.source;
        round.is_stated[reporter] &= claim.is_stated || reporter == ROW_RECEIPTS;
        tally.totals[reporter] = tally.totals[reporter].saturating_add(claim.qty);
        tally.latest_ms = tally.latest_ms.max(claim.at_ms);
    }
    claims.sort_by_key(|claim| (claim.at_ms, claim.report));
    // What comes back has left before. If no report says so, the first without a time is that hand-over.
    if let Some(returned) = line.returns.first()
        && claims.first().is_some_and(|claim| claim.at_ms >= returned.at_ms)
        && let Some(position) = claims.iter().position(|claim| !claim.is_dated)
    {
        claims[position].at_ms = returned.at_ms.saturating_sub(1);
        claims[..=position].rotate_right(1);
    }
    // By reporter, the units of earlier rounds that it has not told of.
    let mut untold = Totals::default();
    for RoundClaims { claims, returned } in rounds_of(line, &claims) {
        let first = tally.allotments.len();
        for claim in claims {
            let reporter = claim.source;
            let before = round.booked();
            // An undated report may be a late one of goods that left before the return. The shop often states the time of its own entry.
            // Staff may confirm a hand-over after the till has corrected its sale with a return.
            let may_confirm =
                claim.is_stated && (line.act, claim.reporter) == (Act::HandOver, Reporter::Staff);
            let is_on_time = claim.is_dated && claim.reporter != Reporter::System && !may_confirm;
            let late = match (is_on_time, claim.is_stated || tally.totals[TILL] > 0) {
                (true, _) => 0,
                (false, true) => claim.qty,
                (false, false) => claim.qty.saturating_sub(round.qty.saturating_sub(before)),
            };
            let late = late.min(untold[reporter]);
            untold[reporter] -= late;
            // Only a person can tell that from the hand-over of a replacement.
            tally.differs |= may_confirm && claim.is_dated && late > 0;
            round.totals[reporter] = round.totals[reporter].saturating_add(claim.qty - late);
            let units = round.booked() - before;
            debug_assert!(units <= claim.qty - late, "a report books at most what it reports");
            if units < claim.qty - late {
                tally.apart_ms = tally.apart_ms.max(time_since_other(&tally.allotments[first..], claim));
            }
            tally.allotments.push(Allotment { claim, units, exchanged: 0 });
        }
        let booked = round.booked();
        let mut ordered = booked;
        let without_till = Round { totals: [0, round.totals[STAFF], round.totals[SYSTEM], 0], ..round };
        let mut exchanged = returned.min(booked - without_till.booked());
        for allotment in tally.allotments[first..].iter_mut().rev() {
            allotment.exchanged = exchanged.min(allotment.units);
            exchanged -= allotment.exchanged;
            ordered -= allotment.exchanged;
        }
        debug_assert_eq!(exchanged, 0, "the exchanged units are among the round's own");
        // More than has come back and is open may be a late ring-up of the earlier goods.
        let may_be_new = line.returns.iter().fold(round.qty, |sum, it| sum.saturating_add(it.qty));
        if line.act == Act::HandOver && untold[TILL] > 0 && round.totals[TILL] > may_be_new {
            tally.apart_ms = u64::MAX;
        }
        // A return that only one reporter tells of may be its late entry of an earlier one.
        let is_sole = round.totals.iter().filter(|total| **total > 0).count() == 1;
        let has_gap = round.totals.iter().zip(untold).any(|(total, untold)| *total > 0 && untold > 0);
        tally.differs |= line.act == Act::Return && is_sole && has_gap;
        tally.differs |= round.differs() && ordered == booked;
        for (untold, total) in untold.iter_mut().zip(round.totals) {
            *untold = untold.saturating_add(ordered.saturating_sub(total).saturating_sub(round.unfiled));
        }
        round = Round { qty: round.qty.saturating_sub(ordered), unfiled: 0, totals: [0; 4], ..round };
    }
    tally
}

/// The time from the latest report of another reporter to `claim`, if both are dated.
fn time_since_other(earlier: &[Allotment], claim: Claim) -> u64 {
    let other = earlier.iter().map(|it| it.claim).rfind(|other| other.source != claim.source);
    other
        .filter(|other| other.is_dated && claim.is_dated)
        .map_or(0, |other| other.at_ms.abs_diff(claim.at_ms))
}

#[derive(Default)]
struct RoundClaims {
    claims: Vec<Claim>,
    /// For an exchange, the units that came back.
    returned: u64,
}

/// Divides sorted claims at each return. An exchange is a round of its own, so that a later hand-over does not pair with it.
fn rounds_of(line: DocumentLine<'_>, claims: &[Claim]) -> Vec<RoundClaims> {
    let first_ms = claims.first().filter(|_| line.unfiled == 0).map_or(i64::MIN, |claim| claim.at_ms);
    let first_ms = first_ms.saturating_sub(line.has_left.into());
    let mut rounds = vec![RoundClaims::default()];
    let mut returns = line.returns;
    for (position, &claim) in claims.iter().enumerate() {
        let is_passed = |returned: &&Claim| {
            follows(claim, **returned, first_ms)
                || (line.act == Act::HandOver && leads_exchange(claims, position, **returned))
        };
        let count = returns.iter().take_while(is_passed).count();
        let (passed, rest) = returns.split_at(count);
        returns = rest;
        let is_new_visit =
            claims[..position].last().is_some_and(|last| last.at_ms.abs_diff(claim.at_ms) > VISIT_MS);
        let ends_exchange = is_new_visit && rounds.last().is_some_and(|round| round.returned > 0);
        // Goods leave before they come back, whatever the clocks say.
        let has_left = position > 0 || line.unfiled > 0 || line.has_left;
        if (count > 0 && has_left) || ends_exchange {
            let is_near = |returned: &&Claim| {
                (line.has_left && position == 0) || returned.at_ms.abs_diff(claim.at_ms) <= VISIT_MS
            };
            let returned = passed.iter().filter(is_near).fold(0, |sum: u64, it| sum.saturating_add(it.qty));
            rounds.push(RoundClaims { claims: vec![claim], returned });
        } else if let Some(round) = rounds.last_mut() {
            round.claims.push(claim);
        }
    }
    rounds
}

/// Whether a hand-over occurred after a return. The two lines of an exchange may have the time of their receipt.
fn follows(claim: Claim, returned: Claim, first_ms: i64) -> bool {
    let is_same_receipt = claim.reporter == Reporter::Till && claim.at_ms == returned.at_ms;
    claim.at_ms > returned.at_ms
        || (is_same_receipt && (first_ms < claim.at_ms || claim.report > returned.report))
}

/// Whether a sale just before a return is its replacement. It would otherwise pair with a hand-over of an earlier visit.
fn leads_exchange(claims: &[Claim], position: usize, returned: Claim) -> bool {
    let sale = claims[position];
    let is_near = |other: &Claim| other.at_ms.abs_diff(sale.at_ms) <= EXCHANGE_LEAD_MS;
    if sale.reporter != Reporter::Till || !is_near(&returned) {
        return false;
    }
    let is_accompanied =
        claims.iter().any(|other| other.reporter != Reporter::Till && other.is_dated && is_near(other));
    let earlier = &claims[..claims[..position].partition_point(|other| !is_near(other))];
    !is_accompanied && untold_by(earlier, Reporter::Till) > 0
}

/// The units of a row that others have reported, and `reporter` has not.
pub fn untold_by(claims: &[Claim], reporter: Reporter) -> u64 {
    let mut totals = [0_u64; 3];
    for claim in claims {
        totals[claim.reporter as usize] = totals[claim.reporter as usize].saturating_add(claim.qty);
    }
    totals.into_iter().max().unwrap_or(0) - totals[reporter as usize]
}
