//! Checks the workload of deferred orders and stock blocks.
//!
//! `replay` attributes the ledger's records to requests and reproduces them with the sequential model. That yields the sequence of
//! states of each group of stock rows, and `responses` checks the clients' responses against those states. `invariants` reads only the
//! ledger, so it also catches a rule that the product and the model both get wrong. So does `payments`, which also needs the
//! options of the requests.

mod coverage;
mod invariants;
mod payments;
mod replay;
mod responses;

use std::collections::BTreeMap;

use serde_json::Value;

use super::Report;
use crate::deferred::Attempt;
use crate::history::Event;

pub use coverage::Coverage;

/// The attempts of each request by its id, in the order in which they started.
type Attempts<'a> = BTreeMap<u64, Vec<&'a Attempt>>;

fn by_request<'a>(all: impl IntoIterator<Item = &'a Attempt>) -> Attempts<'a> {
    let mut attempts = Attempts::new();
    for attempt in all {
        attempts.entry(attempt.request.id).or_default().push(attempt);
    }
    attempts.values_mut().for_each(|retries| retries.sort_by_key(|attempt| attempt.started));
    attempts
}

/// Checks the workload's attempts against the ledger, and counts what they covered.
pub fn check(events: &[Event], ledger: &[Value], report: &mut Report) {
    let attempts = by_request(events.iter().filter_map(|event| match event {
        Event::Deferred(attempt) => Some(attempt),
        _ => None,
    }));
    invariants::check(ledger, report);
    let timelines = replay::check(&attempts, ledger, report);
    responses::check(&attempts, &timelines, report);
    report.deferred =
        Coverage::of(&attempts, |request| timelines[&request.group].position(request.id).is_some());
    payments::check(&attempts, ledger, report);
}
