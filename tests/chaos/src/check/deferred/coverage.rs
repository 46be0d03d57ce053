//! Counts how often the deferred-order workload reached each coverage case. A check proves nothing about a case that never occurred.

use std::collections::{BTreeMap, HashMap};
use std::fmt;

use super::{Attempts, split};
use crate::deferred::shop::{Outcome, ShopEvent, ShopRequest, Step};
use crate::deferred::{Action, Attempt, Caller, Request, Response};
use crate::history::Event;

pub(super) const PAID_WHILE_OVERSOLD: &str = "paid on an oversold row";
pub(super) const REFUNDED_FOR_GONE_GOODS: &str = "refunded for goods that are gone";

/// The coverage cases that a round of normal length must reach. Its clients keep running until they have reached all.
const REQUIRED: [&str; 39] = [
    "place",
    "pay",
    "pay if short",
    PAID_WHILE_OVERSOLD,
    REFUNDED_FOR_GONE_GOODS,
    "fulfil all",
    "fulfil lines",
    "cancel all",
    "cancel lines",
    "move",
    "block",
    "release",
    "write off",
    "applied for a store",
    "race won by the move",
    "race won by the store",
    "replayed after a lost response",
    "refused below_zero",
    "refused forbidden",
    "refused refund_exceeds_payment",
    "refused stock_blocked",
    "shop cart expired",
    "shop checkout repeated",
    "shop authorization",
    "shop capture",
    "shop capture for less",
    "shop revocation",
    "shop report repeated",
    "shop report out of order",
    "shop payment after expiry",
    "shop payment for goods that are gone",
    "shop hand-over",
    "shop hand-over withheld",
    "shop void",
    "shop refund paid",
    "shop refund failed",
    "shop refund by staff",
    "shop refund refused by the provider",
    "shop purchase settled",
];

/// The acknowledged reports of each payment, with their amounts.
type Reports<'a> = HashMap<&'a str, BTreeMap<Outcome, Option<u64>>>;

/// The number of requests that reached each coverage case. A modelled operation counts only if it is in the ledger.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Coverage(BTreeMap<String, usize>);

impl Default for Coverage {
    fn default() -> Self {
        Self(REQUIRED.map(|case| (case.to_owned(), 0)).into())
    }
}

impl Coverage {
    /// Returns the coverage that the responses alone prove, which is a lower bound on the coverage in the ledger.
    pub(crate) fn of_responses(events: &[Event]) -> Self {
        let (attempts, shop) = split(events);
        // A replay may also mean that there was nothing to change, unless the request creates something.
        let proves_effect = |attempt: &&Attempt| match attempt.request.action {
            Action::Create { .. } | Action::Place { .. } | Action::Block { .. } => attempt.is_acknowledged(),
            _ => matches!(attempt.response, Response::Acknowledged { replayed: false, .. }),
        };
        let mut coverage =
            Self::of(&attempts, &shop, |request| attempts[&request.id].iter().any(proves_effect));
        // A client accepts short lines only after two payments have raced for the goods of one.
        for case in [PAID_WHILE_OVERSOLD, REFUNDED_FOR_GONE_GOODS] {
            coverage.count_if(coverage.times("pay if short") > 0, case);
        }
        coverage
    }

    pub(super) fn of(
        attempts: &Attempts<'_>,
        shop: &[&ShopEvent],
        is_applied: impl Fn(&Request) -> bool,
    ) -> Self {
        let mut moves: BTreeMap<u64, Vec<&Attempt>> = BTreeMap::new();
        for attempt in attempts.values().flatten() {
            if let Action::Move { order, .. } = attempt.request.action {
                moves.entry(order).or_default().push(attempt);
            }
        }
        let mut coverage = Self::of_shop(shop);
        for retries in attempts.values() {
            let request = &retries[0].request;
            let refusal = retries.iter().find_map(|attempt| match &attempt.response {
                Response::Refused { code, .. } => Some(code.as_str()),
                _ => None,
            });
            if let Some(code) = refusal {
                coverage.count(&format!("refused {code}"));
            }
            let mut rivals = concurrent_moves(retries, &moves);
            if is_applied(request) {
                coverage.count(operation(request.action));
                coverage.count_if(request.caller != Caller::HeadOffice, "applied for a store");
                coverage.count_if(is_replayed_after_loss(retries), "replayed after a lost response");
                coverage.count_if(rivals.next().is_some(), "race won by the store");
            } else if refusal == Some("forbidden") {
                coverage.count_if(rivals.any(|rival| is_applied(&rival.request)), "race won by the move");
            }
        }
        coverage
    }

    /// Counts the web shop's steps by their responses.
    fn of_shop(events: &[&ShopEvent]) -> Self {
        let mut coverage = Self::default();
        let mut reports = HashMap::new();
        for event in events {
            match event {
                ShopEvent::Request(request) => coverage.count_request(request, &mut reports),
                ShopEvent::RefundRefused { .. } => coverage.count("shop refund refused by the provider"),
                ShopEvent::Settled(_) => coverage.count("shop purchase settled"),
            }
        }
        coverage
    }

    fn count_request<'a>(&mut self, request: &'a ShopRequest, reports: &mut Reports<'a>) {
        let cause = request.cause.as_deref();
        let case = match (&request.step, &request.response) {
            (Step::CheckOut(_), Response::Refused { code, .. }) if code == "hold_expired" => {
                "shop cart expired"
            }
            (Step::CheckOut(_), Response::Acknowledged { replayed: true, .. }) => "shop checkout repeated",
            (Step::HandOver { .. }, _) if cause == Some("PAYMENT_REVOKED") => "shop hand-over withheld",
            (Step::Report { payment, outcome, amount }, Response::Acknowledged { .. }) => {
                let earlier = reports.entry(payment).or_default();
                if earlier.contains_key(outcome) {
                    return self.count("shop report repeated");
                }
                let is_overtaken = earlier.keys().any(|other| other > outcome);
                let is_first = earlier.keys().all(|other| *other < Outcome::Authorized);
                let authorized = earlier.get(&Outcome::Authorized).copied().flatten();
                earlier.insert(*outcome, *amount);
                let buys = is_first && amount.is_some();
                self.count_if(buys && request.was_expired && cause.is_none(), "shop payment after expiry");
                self.count_if(
                    buys && cause == Some("INSUFFICIENT_STOCK"),
                    "shop payment for goods that are gone",
                );
                match outcome {
                    _ if is_overtaken => "shop report out of order",
                    Outcome::Pending | Outcome::Failed => return,
                    Outcome::Authorized => "shop authorization",
                    Outcome::Succeeded if *amount < authorized => "shop capture for less",
                    Outcome::Succeeded => "shop capture",
                    Outcome::Revoked => "shop revocation",
                }
            }
            (step, Response::Acknowledged { replayed: false, .. }) => match step {
                Step::HandOver { .. } => "shop hand-over",
                Step::Voided(_) => "shop void",
                Step::RefundPaid(_) => "shop refund paid",
                Step::RefundFailed(_) => "shop refund failed",
                Step::StaffRefund { .. } => "shop refund by staff",
                _ => return,
            },
            _ => return,
        };
        self.count(case);
    }

    /// Returns the number of requests that reached a coverage case.
    #[must_use]
    pub fn times(&self, case: &str) -> usize {
        self.0.get(case).copied().unwrap_or_default()
    }

    /// Returns the required coverage cases that never occurred.
    #[must_use]
    pub fn missing(&self) -> Vec<&'static str> {
        REQUIRED.into_iter().filter(|case| self.times(case) == 0).collect()
    }

    /// Adds the counts of another round.
    pub fn add(&mut self, other: &Self) {
        for (case, times) in &other.0 {
            *self.0.entry(case.clone()).or_default() += times;
        }
    }

    fn count(&mut self, case: &str) {
        *self.0.entry(case.to_owned()).or_default() += 1;
    }

    pub(super) fn count_if(&mut self, has_occurred: bool, case: &str) {
        if has_occurred {
            self.count(case);
        }
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts: Vec<String> = self.0.iter().map(|(case, times)| format!("{case} {times}")).collect();
        f.write_str(&counts.join(", "))
    }
}

const fn operation(action: Action) -> &'static str {
    match action {
        Action::Create { .. } => "create",
        Action::Place { .. } => "place",
        Action::Pay { accepts_short: false, .. } => "pay",
        Action::Pay { accepts_short: true, .. } => "pay if short",
        Action::Fulfil { lines: None, .. } => "fulfil all",
        Action::Fulfil { lines: Some(_), .. } => "fulfil lines",
        Action::Cancel { lines: None, .. } => "cancel all",
        Action::Cancel { lines: Some(_), .. } => "cancel lines",
        Action::Move { .. } => "move",
        Action::Block { .. } => "block",
        Action::Unblock { is_write_off: false, .. } => "release",
        Action::Unblock { is_write_off: true, .. } => "write off",
    }
}

fn is_replayed_after_loss(retries: &[&Attempt]) -> bool {
    let before_success = retries.iter().take_while(|attempt| !attempt.is_acknowledged());
    let first_success = retries.get(before_success.clone().count()).map(|attempt| &attempt.response);
    matches!(first_success, Some(Response::Acknowledged { replayed: true, .. }))
        && before_success.into_iter().any(|attempt| attempt.response == Response::Unknown)
}

/// If `retries` are a store's attempts to fulfil or cancel a whole order, returns the concurrent attempts to move that order.
fn concurrent_moves<'a>(
    retries: &'a [&Attempt],
    moves: &'a BTreeMap<u64, Vec<&'a Attempt>>,
) -> impl Iterator<Item = &'a Attempt> {
    let of_order = match (retries[0].request.caller, retries[0].request.action) {
        (
            Caller::Store(_),
            Action::Fulfil { order, lines: None, .. } | Action::Cancel { order, lines: None, .. },
        ) => moves.get(&order),
        _ => None,
    };
    let overlaps =
        |rival: &&Attempt| retries.iter().any(|own| own.started < rival.ended && rival.started < own.ended);
    of_order.into_iter().flatten().copied().filter(overlaps)
}
