//! Checks that the responses are linearizable in ledger order. For each response, the model must return the same result in one of the
//! states that the request's rows could have had while the attempt was in flight.

use std::collections::BTreeMap;

use super::replay::{Timeline, Timelines};
use super::{Attempts, Report};
use crate::deferred::{Attempt, Decision, Group, Response};

/// Real-time bounds on when each request to one group of stock rows was applied.
struct Bounds<'a> {
    timeline: &'a Timeline,
    /// The earliest and the latest time at which each request can have been applied.
    spans: Vec<(u64, u64)>,
}

impl<'a> Bounds<'a> {
    fn new(timeline: &'a Timeline, attempts: &Attempts<'_>) -> Self {
        let span = |id: &u64| {
            let earliest = attempts[id].iter().find(|attempt| attempt.may_have_applied());
            (earliest.map_or(0, |attempt| attempt.started), acknowledged_at(&attempts[id]))
        };
        Self { timeline, spans: timeline.applied.iter().map(span).collect() }
    }

    /// Returns the index of the oldest state that the rows can have at `time`: it includes every request acknowledged before then.
    fn oldest(&self, time: u64) -> usize {
        self.spans.iter().rposition(|&(_, latest)| latest < time).map_or(0, |index| index + 1)
    }

    /// Returns the index of the newest state that the rows can have at `time`: it includes no request sent after then.
    fn newest(&self, time: u64) -> usize {
        self.spans.iter().position(|&(earliest, _)| earliest > time).unwrap_or(self.spans.len())
    }

    fn any_state(&self, from: u64, until: u64, fits: impl Fn(&Group) -> bool) -> bool {
        (self.oldest(from)..=self.newest(until)).any(|index| fits(&self.timeline.states[index]))
    }
}

/// When a request was first acknowledged, or `u64::MAX`.
fn acknowledged_at(retries: &[&Attempt]) -> u64 {
    let acknowledged = retries.iter().filter(|attempt| attempt.is_acknowledged());
    acknowledged.map(|attempt| attempt.ended).min().unwrap_or(u64::MAX)
}

pub fn check(attempts: &Attempts<'_>, timelines: &Timelines, report: &mut Report) {
    let bounds: BTreeMap<u64, Bounds<'_>> =
        timelines.iter().map(|(&group, timeline)| (group, Bounds::new(timeline, attempts))).collect();
    for retries in attempts.values() {
        let bounds = &bounds[&retries[0].request.group];
        for attempt in retries {
            if let Response::Invalid(_) = attempt.response {
                report.violation("invalid response", format_args!("{attempt:?}"));
            } else if !bounds.timeline.has_diverged
                && let Err((kind, problem)) = check_response(attempt, retries, bounds)
            {
                report.violation(kind, format_args!("{attempt:?} {problem}"));
            }
        }
    }
}

/// Returns the kind and the description of a violation.
fn check_response(
    attempt: &Attempt,
    retries: &[&Attempt],
    bounds: &Bounds<'_>,
) -> Result<(), (&'static str, &'static str)> {
    let Attempt { request, started, ended, response, .. } = attempt;
    let require = |condition: bool, kind, problem| if condition { Ok(()) } else { Err((kind, problem)) };
    let position = bounds.timeline.position(request.id);
    let is_after_success = acknowledged_at(retries) < *started;
    // A replayed response can report the result of any earlier attempt, so its time window starts with the first attempt.
    let first_started = retries[0].started;
    match response {
        Response::Acknowledged { replayed: false, open } => {
            let position = position.ok_or(("lost", "is not in the ledger"))?;
            require(!is_after_success, "duplicate", "was acknowledged as new after an earlier success")?;
            require(position <= bounds.newest(*ended), "real time", "follows a request that was sent later")?;
            let expected = bounds.timeline.states[position].visible_units(request);
            require(*open == expected, "response", "reports other open units than the request left")
        }
        Response::Acknowledged { replayed: true, open } => {
            let is_in_time = position.is_none_or(|position| position <= bounds.newest(*ended));
            require(is_in_time, "real time", "was applied after this response")?;
            let replays = |state: &Group| state.apply(request).0 == Decision::Replayed;
            require(bounds.any_state(first_started, *ended, replays), "lost", "is not in the ledger")?;
            let shows = |state: &Group| state.visible_units(request) == *open;
            require(bounds.any_state(*started, *ended, shows), "response", "reports units that were not open")
        }
        Response::Refused { replayed, code } => {
            require(!is_after_success, "refusal", "is the retry of an acknowledged request")?;
            let refuses =
                |state: &Group| matches!(state.apply(request).0, Decision::Refused(other) if other == code);
            let from = if *replayed { first_started } else { *started };
            require(bounds.any_state(from, *ended, refuses), "refusal", "fits no state of its group")
        }
        Response::Unknown | Response::Rejected(_) | Response::Invalid(_) => Ok(()),
    }
}
