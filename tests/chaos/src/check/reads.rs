//! Checks reads of rows: each must return a state that is in the ledger and is as fresh as its consistency level requires.
//!
//! Linearizable reads include all earlier acknowledged writes, local reads are monotonic while a node runs, and historical reads
//! match their sequence number.

use std::collections::HashMap;

use super::{Call, Effects, Report};
use crate::history::End;
use crate::op::{HistoricalRowView, Op, Reply, RowView};

/// The start time and end time of a local read, and the sequence number that its node had applied.
type LocalRead = (u64, u64, u64);

/// Checks every read of a row.
pub fn check(calls: &[Call], effects: &Effects, report: &mut Report) {
    let acknowledged = Acknowledged::of(calls, effects);
    let mut locals: HashMap<(usize, u64), Vec<LocalRead>> = HashMap::new();
    for call in calls {
        if let (Op::ReadPast { item, seq }, End::Responded { response, applied_seq }) = (&call.op, &call.end)
        {
            report.reads += 1;
            check_past(call, (*item, *seq), (&response.reply, *applied_seq), effects, report);
        }
        let (Op::ReadRow { item, local }, End::Responded { response, applied_seq }) = (&call.op, &call.end)
        else {
            continue;
        };
        report.reads += 1;
        if let Reply::Row(seen) = &response.reply {
            check_version(call, *item, seen, effects, report);
        }
        let ended = call.ended.unwrap_or(u64::MAX);
        if *local {
            if let Some(incarnation) = call.incarnation {
                locals.entry((call.node, incarnation)).or_default().push((call.called, ended, *applied_seq));
            }
        } else if let Some(missing) = acknowledged.last_before(call.called).filter(|seq| seq > applied_seq) {
            let what = format_args!(
                "{call:?} was served at sequence number {applied_seq}, after {missing} had been acknowledged"
            );
            report.violation("stale read", what);
        }
    }
    for ((node, _), reads) in locals {
        check_monotone(node, reads, report);
    }
}

/// The returned row must equal the ledger's row at the same version.
fn check_version(call: &Call, item: usize, seen: &RowView, effects: &Effects, report: &mut Report) {
    let versions = effects.rows.get(&(call.shelf, item));
    let place = usize::try_from(seen.version).ok().and_then(|version| version.checked_sub(1));
    let recorded = versions.and_then(|versions| versions.get(place?));
    let is_correct = recorded.is_some_and(|recorded| {
        (recorded.seq, recorded.available, recorded.reserved)
            == (seen.last_seq, seen.available, seen.reserved)
    });
    if !is_correct {
        report.violation("read", format_args!("the ledger has {recorded:?} for {call:?}"));
    }
}

/// A historical read must return the row as of `seq`, or `unknown_item` if the row did not exist yet.
fn check_past(
    call: &Call,
    (item, seq): (usize, u64),
    (reply, applied_seq): (&Reply, u64),
    effects: &Effects,
    report: &mut Report,
) {
    let versions = effects.rows.get(&(call.shelf, item)).map_or(&[][..], Vec::as_slice);
    let count = versions.partition_point(|version| version.seq <= seq);
    let expected = versions[..count].last().map(|recorded| HistoricalRowView {
        available: recorded.available,
        reserved: recorded.reserved,
        version: count as u64,
        last_seq: recorded.seq,
    });
    let is_correct = match reply {
        Reply::Past(seen) => Some(seen) == expected.as_ref(),
        Reply::Refused(code) => code == "unknown_item" && expected.is_none(),
        _ => false,
    };
    if !is_correct || applied_seq < seq {
        report.violation("historical read", format_args!("the ledger has {expected:?} for {call:?}"));
    }
}

/// The highest acknowledged sequence number over time.
pub(super) struct Acknowledged {
    /// Pairs of a time and the highest sequence number acknowledged by then, sorted by time.
    highest: Vec<(u64, u64)>,
}

impl Acknowledged {
    pub(super) fn of(calls: &[Call], effects: &Effects) -> Self {
        let mut ends: Vec<(u64, u64)> = calls
            .iter()
            .filter_map(|call| match &call.end {
                End::Responded { response, .. }
                    if !matches!(response.reply, Reply::Refused(_) | Reply::Short(_)) =>
                {
                    Some((call.ended?, *effects.done.get(&(call.shelf, call.op.clone()))?))
                }
                _ => None,
            })
            .collect();
        ends.sort_unstable();
        let mut highest = 0;
        for (_, seq) in &mut ends {
            highest = highest.max(*seq);
            *seq = highest;
        }
        Self { highest: ends }
    }

    pub(super) fn last_before(&self, at: u64) -> Option<u64> {
        let count = self.highest.partition_point(|(ended, _)| *ended < at);
        count.checked_sub(1).map(|last| self.highest[last].1)
    }
}

/// Local reads from one incarnation of a node must be monotonic.
fn check_monotone(node: usize, mut reads: Vec<LocalRead>, report: &mut Report) {
    reads.sort_unstable();
    let mut ended: Vec<(u64, u64)> = reads.iter().map(|(_, ended, applied)| (*ended, *applied)).collect();
    ended.sort_unstable();
    let (mut next, mut highest) = (0, 0);
    for (called, _, applied) in reads {
        while next < ended.len() && ended[next].0 < called {
            highest = highest.max(ended[next].1);
            next += 1;
        }
        if applied < highest {
            let what = format_args!(
                "node {} served sequence number {applied} after {highest}, at {called} ns",
                node + 1
            );
            report.violation("non-monotonic read", what);
        }
    }
}
