//! Weighs a row's proposed errors by its sales since, with Bayes' rule.
//!
//! A sale shows that the shelf was not empty, which rules out any error above the balance that it left. A long silence suggests
//! that the shelf was empty, which favours an error as large as the balance.

use super::clock::{DAY, Minute, TradingClock, decay};
use super::entry::BookingKind;
use super::evidence::{Booking, MAX_BOOKINGS, RowEvidence};
use super::rows::RowState;
use super::signs::{Proposal, Reason, Sign, Signs, is_receipt, propose};

/// Days without a sale that every rate starts with, so that one sale is no rate.
const IDLE_DAYS: f64 = 2.0;
/// The squared coefficient of variation of a rate of sales, for weekdays and promotions.
const RATE_VARIATION: f64 = 0.15;
/// The share of sales that is lost unseen, until a row's own counts have covered about [`LOSS_PRIOR_SALES`] sales.
const LOSS_SHARE: f64 = 0.02;
const LOSS_PRIOR_SALES: f64 = 300.0;
/// Whatever the rate of losses, goods are sometimes misplaced as a whole.
const MISPLACED_CHANCE: f64 = 0.001;
/// The likelihood of an error that would put the shelf below 0 now, or at an earlier sale. Paperwork can be late, so neither is 0.
const IMPOSSIBLE: f64 = 0.001;
const REFUTED: f64 = 0.005;
/// The weight of an error's pieces beyond [`FULL_WEIGHT_PIECES`], so that one typo does not crowd out ten empty shelves.
const LARGE_ERROR_WEIGHT: f64 = 0.3;
const FULL_WEIGHT_PIECES: f64 = 24.0;
/// The worth, in pieces, of finding the empty shelf of a daily seller in a store whose sales are all orders.
const PROMISE_WEIGHT: f64 = 50.0;
/// Losses keep adding up, so a count does more good the longer it has waited. At this age they have their face value.
const PATIENCE_DAYS: f64 = 40.0;
/// A past silence that is more likely than this is not worth weighing.
const UNREMARKABLE_SILENCE: f64 = 0.7;
/// A sign that is less likely than this adds to the rank, but is not shown as a reason.
const MIN_REASON_CHANCE: f64 = 0.1;

/// The lower median of up to [`MAX_BOOKINGS`] values.
pub fn median(values: impl Iterator<Item = f64>) -> Option<f64> {
    let (mut sorted, mut count) = ([0.0; MAX_BOOKINGS], 0);
    for (slot, value) in sorted.iter_mut().zip(values) {
        *slot = value;
        count += 1;
    }
    sorted[..count].sort_unstable_by(f64::total_cmp);
    Some(sorted[count.checked_sub(1)? / 2])
}

/// One row, with the figures that several signs need.
pub struct Case<'a> {
    pub state: &'a RowState,
    pub row: &'a RowEvidence,
    pub clock: &'a TradingClock,
    /// The position of the last count among the bookings, or 0. That count has checked all before it.
    pub first_unchecked: usize,
    /// The lowest balance that backorders explain.
    pub floor: f64,
    pub units_per_day: f64,
    sales_per_day: f64,
    sale_size: f64,
    /// The median receipt, and the mean minutes between two.
    pub usual_receipt: f64,
    pub usual_interval: f64,
}

impl<'a> Case<'a> {
    pub fn new(state: &'a RowState, row: &'a RowEvidence, clock: &'a TradingClock) -> Self {
        let (since, last_sale) = (row.since.unwrap_or(clock.start), row.last_sale.unwrap_or(clock.now));
        let weight = decay((clock.now - last_sale).max(0));
        // The time after the last sale is left out, because the shelf may be empty.
        let days = clock.weighted_days(since, last_sale) + IDLE_DAYS * weight;
        let sales_per_day = f64::from(row.sales) * weight / days.max(f64::MIN_POSITIVE);
        let sale_size = if row.sales > 0.0 { f64::from(row.units / row.sales) } else { state.piece };
        let receipts = || row.bookings.iter().filter(|it| is_receipt(it));
        let span =
            receipts().next_back().zip(receipts().next()).map_or(0, |(last, first)| last.at - first.at);
        let intervals = receipts().count().saturating_sub(1) as f64;
        Self {
            state,
            row,
            clock,
            first_unchecked: row.bookings.iter().rposition(Booking::is_count).unwrap_or(0),
            floor: -(state.backorders as f64),
            units_per_day: sales_per_day * sale_size,
            sales_per_day,
            sale_size,
            usual_receipt: median(receipts().map(|it| it.qty as f64)).unwrap_or(6.0 * state.piece),
            usual_interval: (f64::from(span.abs()) + f64::from(4 * DAY)) / (intervals + 1.0),
        }
    }

    /// The stock that the row usually had after a delivery, before the booking at `position`.
    pub fn level_before(&self, position: usize) -> f64 {
        let filled = self.row.bookings[..position]
            .iter()
            .filter(|it| is_receipt(it) || it.kind == BookingKind::Opening);
        median(filled.map(|it| it.balance as f64)).unwrap_or(0.0).max(0.0)
    }

    /// How likely a shelf is to hold `stock`, relative to an amount up to its usual `level`.
    pub fn plausibility(&self, stock: f64, level: f64) -> f64 {
        let margin = 6.0 * self.state.piece;
        if stock < self.floor { 0.05 } else { ((level + margin) / (stock.max(level) + margin)).powi(3) }
    }

    /// The probability that a stocked shelf sells nothing between two times. The rate varies, so that is more than a Poisson's.
    fn chance_of_silence(&self, first: Minute, last: Minute) -> f64 {
        let variation = RATE_VARIATION + 1.0 / (f64::from(self.row.sales) + 1.0);
        (1.0 + variation * self.sales_per_day * self.clock.days_between(first, last)).powf(-1.0 / variation)
    }

    fn unchecked_days(&self) -> f64 {
        f64::from((self.clock.now - self.row.checked.unwrap_or(self.clock.start - 28 * DAY)).max(0))
            / f64::from(DAY)
    }

    /// The units that are expected to have gone missing since the last count.
    fn unseen_loss(&self) -> f64 {
        let (row, prior) = (self.row, LOSS_PRIOR_SALES * self.sale_size);
        let share = (f64::from(row.lost_units) + LOSS_SHARE * prior) / (f64::from(row.audited_units) + prior);
        let days = self.unchecked_days();
        let idle = if self.state.on_hand > 0 { 0.05 * days * self.state.piece } else { 0.0 };
        share * (f64::from(row.unchecked_units) + idle)
    }
}

/// The time from one unchecked booking to the next, or to now.
#[derive(Clone, Copy, Default)]
struct Period {
    /// The lowest balance after a sale.
    low: Option<f64>,
    /// The balance at its end, and the chance that a stocked shelf would have been silent for as long as the row then was.
    end: f64,
    silence: f64,
}

pub struct Estimate {
    /// The expected error, in stored units.
    pub error: f64,
    /// The use of a count, in pieces.
    pub worth: f64,
    pub reasons: [Option<Reason>; 3],
}

fn periods(case: &Case<'_>, signs: Signs) -> [Period; MAX_BOOKINGS + 1] {
    let (bookings, row) = (&case.row.bookings, case.row);
    let heeds_silence = signs.has(Sign::SalesStopped) && !case.state.is_sale_stopped;
    let mut periods = [Period::default(); MAX_BOOKINGS + 1];
    // A row whose bookings are all trimmed has one period.
    for (position, period) in
        periods[..bookings.len().max(1)].iter_mut().enumerate().skip(case.first_unchecked)
    {
        let (booking, next) = (bookings.get(position), bookings.get(position + 1));
        let began =
            booking.map_or(row.last_sale.unwrap_or(case.clock.now), |it| it.sold.map_or(it.at, |(_, at)| at));
        let end = next.map_or(case.state.on_hand, |it| match it.kind {
            BookingKind::Shortfall => it.balance,
            _ => it.balance.saturating_sub(it.qty),
        });
        let silence = case.chance_of_silence(began, next.map_or(case.clock.now, |it| it.at));
        *period = Period {
            low: booking.and_then(|it| it.sold).map(|(low, _)| low as f64),
            end: end as f64,
            silence: if heeds_silence { silence } else { 1.0 },
        };
    }
    periods
}

pub fn estimate(case: &Case<'_>, signs: Signs, order_share: f64, proposals: &mut Vec<Proposal>) -> Estimate {
    let (on_hand, piece) = (case.state.on_hand as f64, case.state.piece);
    let (periods, last) = (periods(case, signs), case.row.bookings.len().saturating_sub(1));
    let loss = case.unseen_loss();
    // Losses come in lumps.
    let lump = 2.0 * case.sale_size + loss;
    let chance_of_empty = |stock: f64| {
        if stock <= 0.0 { 1.0 } else { (loss / lump * (-stock / lump).exp()).max(MISPLACED_CHANCE) }
    };
    // The likelihood of the row's sales if it has `error` from the booking `from` on, and the chance that its shelf is then empty.
    let test = |&Proposal { error, from, reason, .. }: &Proposal| {
        // Earlier sales say nothing about goods that a picker has missed since.
        let is_testable = reason.sign != Sign::ShortPick;
        let (mut likelihood, mut empty, mut is_refuted) = (1.0, 0.0, false);
        for (position, period) in periods.iter().enumerate().take(last + 1).skip(case.first_unchecked) {
            let error = if position >= from.min(last) { error } else { 0.0 };
            is_refuted |= is_testable && period.low.is_some_and(|low| low - error < case.floor);
            if position < last && period.silence > UNREMARKABLE_SILENCE {
                continue;
            }
            empty = chance_of_empty(period.end - error);
            let factor = empty + (1.0 - empty) * period.silence;
            (likelihood, empty) = (likelihood * factor, empty / factor);
        }
        let doubt = if on_hand - error < case.floor {
            IMPOSSIBLE
        } else if is_refuted {
            REFUTED
        } else {
            1.0
        };
        (likelihood * doubt, empty)
    };
    let use_of = |error: f64| {
        let pieces = error.abs() / piece;
        pieces.min(FULL_WEIGHT_PIECES) + LARGE_ERROR_WEIGHT * (pieces - FULL_WEIGHT_PIECES).max(0.0)
    };
    // Stock that is only on record breaks promises.
    let harm = PROMISE_WEIGHT * order_share * (0.3 + case.sales_per_day.sqrt());
    let stock =
        on_hand.max(case.level_before(case.row.bookings.len()).min(on_hand + case.usual_receipt)).max(piece);
    let worth_of = |error: f64| use_of(error) + harm * (error / stock).clamp(0.0, 1.0);
    let stopped = Reason::new(Sign::SalesStopped, case.row.last_sale);
    let uncounted = Reason::new(Sign::NotCounted, case.row.counted_at());
    proposals.clear();
    propose(case, proposals);
    proposals.retain(|it| signs.has(it.reason.sign));
    proposals.push(Proposal { reason: uncounted, error: 0.0, odds: 1.0, from: 0 });
    let patience = (case.unchecked_days() / PATIENCE_DAYS).sqrt();
    let counted_loss = if signs.has(Sign::NotCounted) { loss * patience } else { 0.0 };
    let (mut total, mut error, mut worth) = (0.0, 0.0, 0.0);
    let mut by_sign = [Support { chance: 0.0, worth: 0.0, strongest: (0.0, uncounted) }; Sign::ALL.len()];
    for proposal in &*proposals {
        let (likelihood, empty) = test(proposal);
        let weight = proposal.odds * likelihood;
        let if_stocked = if proposal.error == 0.0 { counted_loss } else { proposal.error + counted_loss };
        let if_empty = if on_hand > 0.0 { on_hand } else { proposal.error.min(on_hand) };
        let shares = [
            weight * (1.0 - empty) * worth_of(if_stocked),
            weight * empty * (use_of(if_empty) + if on_hand > 0.0 { harm } else { 0.0 }),
        ];
        total += weight;
        error += weight * ((1.0 - empty) * if_stocked.abs() + empty * if_empty.abs());
        worth += shares[0] + shares[1];
        let why_empty = if periods[last].silence < 0.2 && on_hand > 0.0 { stopped } else { proposal.reason };
        by_sign[proposal.reason.sign as usize].add(proposal.reason, weight * (1.0 - empty), shares[0]);
        by_sign[why_empty.sign as usize].add(why_empty, weight * empty, shares[1]);
    }
    by_sign.sort_unstable_by(|one, other| other.worth.total_cmp(&one.worth));
    let mut likely =
        by_sign.iter().filter(|it| it.chance > MIN_REASON_CHANCE * total && it.strongest.1 != uncounted);
    let mut reasons: [_; 3] = std::array::from_fn(|_| likely.next().map(|it| it.strongest.1));
    let is_resting =
        reasons[0].is_none() && case.row.counted_at().is_some_and(|at| case.clock.now - at < DAY);
    reasons[0].get_or_insert(uncounted);
    Estimate { error: error / total, worth: if is_resting { 0.0 } else { worth / total }, reasons }
}

/// The part of an estimate that one sign accounts for.
#[derive(Clone, Copy)]
struct Support {
    chance: f64,
    worth: f64,
    strongest: (f64, Reason),
}

impl Support {
    fn add(&mut self, reason: Reason, chance: f64, worth: f64) {
        (self.chance, self.worth) = (self.chance + chance, self.worth + worth);
        if worth > self.strongest.0 {
            self.strongest = (worth, reason);
        }
    }
}
