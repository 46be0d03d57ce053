//! Decides how many units the reports of one document line stand for, and which report books each. It reads no state.
//!
//! | reports | booked |
//! |---|---|
//! | returns; a till's sales beside other hand-overs; reporters that name themselves | the largest total |
//! | receipts on a row's route that name no reporter, beside those that do | the largest total |
//! | any others | their sum, up to the larger of the line's quantity and the largest total |
//!
//! The reports are added in the order in which they occurred, and each one's share is what it adds to the result. If staff report 3 and the
//! till then reports 5, their shares are 3 and 2. A *claim* is one report's quantity on the line. A return starts a new *round* of claims,
//! which do not pair with earlier ones. In an *exchange*, the till sells a replacement for returned goods in the same visit.

use super::sum_by_row;
use crate::commands::prelude::*;
use crate::tables::reports::{Act, FiledReport, ROW_RECEIPTS, Totals};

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

/// Groups the lines of the selected reports by row.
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
    sum_by_row(tallies.iter().map(|(row, tally)| (row, tally.units())))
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
    /// The units that this round's reports stand for together, by the table in the module's introduction. On a line of 5, hand-overs of 3
    /// by staff and 4 by the shop make 4 if both name themselves. Otherwise they add up to 7, which the line limits to 5.
    fn booked(&self) -> u64 {
        let mut totals = self.totals;
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::ReportsAddedUp) {
            return totals.into_iter().fold(self.unfiled, u64::saturating_add);
        }
        let rung_up = if self.act == Act::HandOver { std::mem::take(&mut totals[TILL]) } else { 0 };
        let mut stated = 0;
        let mut unstated = self.unfiled;
        // An unnamed caller of the document's own route has seen the unfiled units, so its total comes on top of them.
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

    /// Whether some units were paired, and a reporter's total differs from what is booked.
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

/// Computes how many units each claim books. Goes through the rounds in order, and gives each claim the increase in its round's result.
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
    // Goods must leave before they are returned. If no claim precedes the first return, move the first undated one before it.
    if let Some(returned) = line.returns.first()
        && claims.first().is_some_and(|claim| claim.at_ms >= returned.at_ms)
        && let Some(position) = claims.iter().position(|claim| !claim.is_dated)
    {
        claims[position].at_ms = returned.at_ms.saturating_sub(1);
        claims[..=position].rotate_right(1);
    }
    // By reporter, the units of earlier rounds that it has not reported. Its late claims pair with these first.
    let mut missed = Totals::default();
    for RoundClaims { claims, returned } in rounds_of(line, &claims) {
        let first = tally.allotments.len();
        for claim in claims {
            let reporter = claim.source;
            let before = round.booked();
            let open = round.qty.saturating_sub(before);
            let late_units = late_units(line.act, claim, open, tally.totals[TILL] > 0).min(missed[reporter]);
            missed[reporter] -= late_units;
            // Only a person can tell a late confirmation from the hand-over of a replacement.
            tally.differs |= may_confirm(line.act, claim) && claim.is_dated && late_units > 0;
            round.totals[reporter] = round.totals[reporter].saturating_add(claim.qty - late_units);
            let units = round.booked() - before;
            debug_assert!(units <= claim.qty - late_units, "a report books at most what it reports");
            if units < claim.qty - late_units {
                tally.apart_ms = tally.apart_ms.max(time_since_other(&tally.allotments[first..], claim));
            }
            tally.allotments.push(Allotment { claim, units, exchanged: 0 });
        }
        // Units that only the till reports after a return replace the returned goods, and do not count against the order.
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
        // If the till sells more than is returned or open, it may be entering the earlier goods late. This forces an urgent notice.
        let may_be_new = line.returns.iter().fold(round.qty, |sum, it| sum.saturating_add(it.qty));
        if line.act == Act::HandOver && missed[TILL] > 0 && round.totals[TILL] > may_be_new {
            tally.apart_ms = u64::MAX;
        }
        // A return with a single reporter who missed an earlier one may be a late entry of that earlier return.
        let is_sole = round.totals.iter().filter(|total| **total > 0).count() == 1;
        let has_gap = round.totals.iter().zip(missed).any(|(total, missed)| *total > 0 && missed > 0);
        tally.differs |= line.act == Act::Return && is_sole && has_gap;
        // Different totals are expected in a round with an exchange.
        tally.differs |= round.differs() && ordered == booked;
        for (missed, total) in missed.iter_mut().zip(round.totals) {
            *missed = missed.saturating_add(ordered.saturating_sub(total).saturating_sub(round.unfiled));
        }
        round = Round { qty: round.qty.saturating_sub(ordered), unfiled: 0, totals: [0; 4], ..round };
    }
    tally
}

/// Whether `claim` may be the staff's confirmation of a hand-over, after the till has corrected its sale with a return.
fn may_confirm(act: Act, claim: Claim) -> bool {
    claim.is_stated && act == Act::HandOver && claim.reporter == Reporter::Staff
}

/// How many units of `claim` may belong to an earlier round. A store's dated report is on time, but the shop often states the time of its
/// own entry. Unless a till has reported, a claim without a named reporter first takes the line's `open` units.
fn late_units(act: Act, claim: Claim, open: u64, has_till: bool) -> u64 {
    if claim.is_dated && claim.reporter != Reporter::System && !may_confirm(act, claim) {
        return 0;
    }
    if claim.is_stated || has_till { claim.qty } else { claim.qty.saturating_sub(open) }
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
    // The time of the line's first hand-over. Units that left without a report count as earlier than every claim.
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

/// Whether `claim` occurred after a return. A till's sale at the same instant (on one receipt) does if it is not the line's first
/// hand-over, whose time is `first_ms`, or if it was filed after the return.
fn follows(claim: Claim, returned: Claim, first_ms: i64) -> bool {
    let is_same_receipt = claim.reporter == Reporter::Till && claim.at_ms == returned.at_ms;
    claim.at_ms > returned.at_ms
        || (is_same_receipt && (first_ms < claim.at_ms || claim.report > returned.report))
}

/// Whether the till's sale at `position` is the replacement for a return just after it. That is assumed if nobody else reports a hand-over
/// in those minutes, and the sale would otherwise pair with a hand-over of an earlier visit.
fn leads_exchange(claims: &[Claim], position: usize, returned: Claim) -> bool {
    let sale = claims[position];
    let is_near = |other: &Claim| other.at_ms.abs_diff(sale.at_ms) <= EXCHANGE_LEAD_MS;
    if sale.reporter != Reporter::Till || !is_near(&returned) {
        return false;
    }
    let is_accompanied =
        claims.iter().any(|other| other.reporter != Reporter::Till && other.is_dated && is_near(other));
    let earlier = &claims[..claims[..position].partition_point(|other| !is_near(other))];
    !is_accompanied && missed_by(earlier, Reporter::Till) > 0
}

/// The units of a row that others have reported, and `reporter` has not.
pub fn missed_by(claims: &[Claim], reporter: Reporter) -> u64 {
    let mut totals = [0_u64; 3];
    for claim in claims {
        totals[claim.reporter as usize] = totals[claim.reporter as usize].saturating_add(claim.qty);
    }
    totals.into_iter().max().unwrap_or(0) - totals[reporter as usize]
}
