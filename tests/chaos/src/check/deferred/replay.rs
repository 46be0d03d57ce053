//! Replays the ledger through the sequential model. Every record must belong to a request that may have been applied, no request
//! may appear twice, and the model must produce the same records.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{Attempts, Report};
use crate::deferred::{Decision, Group, wire};

/// The applied requests and successive states of one group of stock rows, according to the ledger.
pub struct Timeline {
    /// The ids of the applied requests, in ledger order.
    pub applied: Vec<u64>,
    /// `states[n]` is the state after `n` requests.
    pub states: Vec<Group>,
    /// Whether the model has rejected a request that is in the ledger. Later states are then unreliable, so responses are not checked.
    pub has_diverged: bool,
}

impl Timeline {
    /// The index of the state right after a request, if it was applied.
    pub fn position(&self, id: u64) -> Option<usize> {
        self.applied.iter().position(|&other| other == id).map(|index| index + 1)
    }
}

/// The timeline of every group of stock rows that has a request, by group number.
pub type Timelines = BTreeMap<u64, Timeline>;

pub fn check(attempts: &Attempts<'_>, ledger: &[Value], report: &mut Report) -> Timelines {
    let empty = || Timeline { applied: Vec::new(), states: vec![Group::default()], has_diverged: false };
    let mut timelines: Timelines =
        attempts.values().map(|retries| (retries[0].request.group, empty())).collect();
    for records in ledger.chunk_by(same_request).filter(|records| wire::is_modelled(&records[0])) {
        let last = &records[records.len() - 1];
        let Some(retries) = wire::request_id(last).and_then(|id| attempts.get(&id)) else {
            report.violation("phantom write", format_args!("no request accounts for {last}"));
            continue;
        };
        let (request, seq) = (&retries[0].request, &last["seq"]);
        if !retries.iter().any(|attempt| attempt.may_have_applied()) {
            report.violation(
                "phantom write",
                format_args!("{request:?} is at {seq}, but every attempt failed"),
            );
        }
        let timeline = timelines.entry(request.group).or_insert_with(empty);
        if timeline.applied.contains(&request.id) {
            report.violation("duplicate", format_args!("{request:?} was applied again at {seq}"));
        }
        let (decision, next) = timeline.states[timeline.applied.len()].apply(request);
        let agrees = matches!(&decision, Decision::Applied(expected) if records_match(expected, records));
        if !agrees && !timeline.has_diverged {
            timeline.has_diverged = true;
            let actual = Value::from(records);
            report.violation(
                "replay",
                format_args!("{request:?} made {actual}, but the model says {decision:?}"),
            );
        }
        timeline.applied.push(request.id);
        timeline.states.push(next);
    }
    timelines
}

/// Whether two adjacent ledger records come from the same request. A request on an order writes stock movements and then an order
/// event, or two events if it cancels a paid order. The event of a late hand-over follows its sales and the refunds that it holds.
fn same_request(record: &Value, next: &Value) -> bool {
    if record["kind"] == "SOLD" || record["kind"] == "ORDER_REFUND_WITHDRAWN" {
        return wire::is_modelled(record);
    }
    let precedes_refund = record["kind"] == "ORDER_CANCELLED" && next["kind"] == "ORDER_LINES_CANCELLED";
    record["orderId"].is_string()
        && record["orderId"] == next["orderId"]
        && (record["itemId"].is_string() || precedes_refund)
}

/// Compares the record fields that the model predicts. Each attempt lists its rows in a different order, so the order of records
/// matters only within a row.
fn records_match(expected: &[Value], actual: &[Value]) -> bool {
    fn by_row(records: &[Value]) -> Vec<&Value> {
        let mut sorted: Vec<&Value> = records.iter().collect();
        sorted.sort_by_key(|record| wire::row_of(record));
        sorted
    }
    let has_fields = |(expected, actual): (&Value, &Value)| {
        expected.as_object().into_iter().flatten().all(|(field, value)| actual[field] == *value)
    };
    expected.len() == actual.len() && by_row(expected).into_iter().zip(by_row(actual)).all(has_fields)
}
