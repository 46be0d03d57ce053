//! Checks that the calls on each shelf (an independent group of stock rows) are linearizable, without using the ledger. The search is
//! that of `todc-utils`: Wing and Gong's algorithm with Lowe's memoization of states.
//!
//! A call with an unknown outcome stays open forever, so the search can order it last, where it has no visible effect. The expiry of a
//! hold is modelled as such a call, which starts at the earliest time that the TTL can elapse. A call may be reported as a replay of
//! its own effect, because a forwarding node retries when a connection breaks.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use todc_utils::linearizability::WGLChecker;
use todc_utils::specifications::Specification;
use todc_utils::{Action, History};

use super::{Call, Report};
use crate::history::End;
use crate::op::{Op, OpResponse};
use crate::shelf::Shelf;

/// The number of steps after which a search is abandoned, which bounds the time that a history takes to check.
const MAX_STEPS: u32 = 100_000;

/// The resolution of cluster time, in nanoseconds. A hold may expire early by this much.
const TIME_STEP: u64 = 1_000_000;

thread_local! {
    static STEPS: Cell<u32> = const { Cell::new(0) };
}

/// The sequential specification of a shelf (an independent group of stock rows).
struct Sequential;

/// An operation and its response, if one arrived.
type ObservedOp = (Op, Option<OpResponse>);

impl Specification for Sequential {
    /// Reference-counted, because the search memoizes every state.
    type State = Rc<Shelf>;
    type Operation = ObservedOp;

    fn init() -> Rc<Shelf> {
        Rc::default()
    }

    fn apply((op, response): &ObservedOp, shelf: &Rc<Shelf>) -> (bool, Rc<Shelf>) {
        let steps = STEPS.get().saturating_add(1);
        STEPS.set(steps);
        let mut next = Shelf::clone(shelf);
        let expected = next.apply(op);
        let agrees = response.as_ref().is_none_or(|response| response.agrees(&expected, shelf));
        (agrees && steps <= MAX_STEPS, Rc::new(next))
    }
}

/// Checks the linearizability of each shelf (an independent group of stock rows).
pub fn check(calls: &[Call], report: &mut Report) {
    let mut shelves: BTreeMap<u64, Vec<&Call>> = BTreeMap::new();
    for call in calls.iter().filter(|call| !call.op.may_be_stale()) {
        shelves.entry(call.shelf).or_default().push(call);
    }
    for (shelf, calls) in shelves {
        match search(&calls) {
            Some(true) => report.linearizable += 1,
            None => report.undecided += 1,
            Some(false) => {
                let response_times = response_times(&calls);
                let fault =
                    response_times.partition_point(|&upto| search(&as_of(&calls, upto)) != Some(false));
                let culprit = response_times
                    .get(fault)
                    .and_then(|&at| calls.iter().find(|call| call.ended == Some(at)));
                let what = format_args!("shelf {shelf}, no order explains the response to {culprit:?}");
                report.violation("not linearizable", what);
            }
        }
    }
}

/// Whether the calls are linearizable, or `None` if the search was abandoned.
fn search(calls: &[impl AsRef<Call>]) -> Option<bool> {
    let actions = actions(calls);
    STEPS.set(0);
    let is_found =
        actions.is_empty() || WGLChecker::<Sequential>::is_linearizable(History::from_actions(actions));
    if is_found || STEPS.get() <= MAX_STEPS { Some(is_found) } else { None }
}

/// The times at which responses arrived, in ascending order.
fn response_times(calls: &[&Call]) -> Vec<u64> {
    let has_response = |call: &&&Call| matches!(call.end, End::Responded { .. });
    let mut response_times: Vec<u64> =
        calls.iter().filter(has_response).filter_map(|call| call.ended).collect();
    response_times.sort_unstable();
    response_times
}

/// The prefix of the history up to time `at`. Calls still in flight then have an unknown outcome.
fn as_of(calls: &[&Call], at: u64) -> Vec<Call> {
    let begun = calls.iter().filter(|call| call.called <= at);
    let known = begun.map(|&call| {
        let is_over = call.ended.is_some_and(|ended| ended <= at);
        let end = if is_over { call.end.clone() } else { End::Unknown };
        Call { end, ..call.clone() }
    });
    known.collect()
}

/// Invocations and responses in time order. Each call is its own process, because a call with an unknown outcome never returns.
fn actions(calls: &[impl AsRef<Call>]) -> Vec<(usize, Action<ObservedOp>)> {
    let mut timed: Vec<(u64, usize, Action<ObservedOp>)> = Vec::new();
    let mut add = |process: usize, called: u64, ended: Option<u64>, observed: ObservedOp| {
        timed.push((called, process, Action::Call((observed.0.clone(), None))));
        timed.push((ended.unwrap_or(u64::MAX), process, Action::Response(observed)));
    };
    let mut ends = BTreeMap::new();
    let mut processes = 0..;
    let mut next = || processes.next().expect("the range is unbounded");
    for call in calls.iter().map(AsRef::as_ref) {
        match &call.end {
            End::Responded { response, .. } => {
                if response.repeated {
                    add(next(), call.called, call.ended, (call.op.clone(), None));
                }
                add(next(), call.called, call.ended, (call.op.clone(), Some(response.clone())));
            }
            End::Unknown if !call.op.is_read() => add(next(), call.called, None, (call.op.clone(), None)),
            End::Unknown | End::Rejected(_) | End::Invalid(_) => continue,
        }
        if let Some((hold, seconds)) = call.op.expiring_hold() {
            let over = call.called + (seconds * 1_000_000_000 - TIME_STEP);
            let end = ends.entry(hold).or_insert(over);
            *end = over.min(*end);
        }
    }
    for (hold, over) in ends {
        add(next(), over, None, (Op::Expire { hold }, None));
    }
    timed.sort_by_key(|(at, ..)| *at);
    timed.into_iter().map(|(_, process, action)| (process, action)).collect()
}
