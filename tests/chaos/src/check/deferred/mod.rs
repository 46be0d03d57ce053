//! Checks the workload of deferred orders and stock blocks.
//!
//! `replay` attributes the ledger's records to requests and reproduces them with the sequential model. That yields the sequence of
//! states of each group of stock rows, and `responses` checks the clients' responses against those states. `invariants` reads only the
//! ledger, so it also catches a rule that the product and the model both get wrong. So does `payments`, which also needs the
//! options of the requests, and `money`, which also needs the web shop's books.

mod coverage;
mod invariants;
mod money;
mod payments;
mod replay;
mod responses;

use std::collections::BTreeMap;

use serde_json::Value;

use super::Report;
use crate::deferred::shop::ShopEvent;
use crate::deferred::{Attempt, wire};
use crate::history::Event;

pub use coverage::Coverage;

/// The attempts of each request by its id, in the order in which they started.
type Attempts<'a> = BTreeMap<u64, Vec<&'a Attempt>>;

/// The attempts of the modelled clients, and the events of the web shop.
fn split(events: &[Event]) -> (Attempts<'_>, Vec<&ShopEvent>) {
    let (mut attempts, mut shop) = (Attempts::new(), Vec::new());
    for event in events {
        match event {
            Event::Deferred(attempt) => attempts.entry(attempt.request.id).or_default().push(attempt),
            Event::Shop(event) => shop.push(event),
            _ => {}
        }
    }
    attempts.values_mut().for_each(|retries| retries.sort_by_key(|attempt| attempt.started));
    (attempts, shop)
}

/// Checks the workload's attempts against the ledger, and counts what they covered.
pub fn check(events: &[Event], ledger: &[Value], report: &mut Report) {
    let (attempts, shop) = split(events);
    let records = Vec::from_iter(ledger.iter().filter(|record| wire::owns(record)));
    invariants::check(ledger, &records, report);
    let timelines = replay::check(&attempts, ledger, report);
    responses::check(&attempts, &timelines, report);
    report.deferred =
        Coverage::of(&attempts, &shop, |request| timelines[&request.group].position(request.id).is_some());
    payments::check(&attempts, &records, report);
    money::check(&shop, &records, report);
}
