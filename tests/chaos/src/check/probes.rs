//! Checks that the sync service's responses are as fresh as they claim, and hands the probes' writes to the ledger checker.
//!
//! A response with `lagMs` L to a request sent at time T includes every write acknowledged before T - L, and its row is the
//! ledger's at its `seq`.

use super::reads::Acknowledged;
use super::{Call, Effects, Report};
use crate::history::{End, Event, ProbeWrite, SyncRead};
use crate::op::{HOME, OpResponse, Reply};

const NANOS_PER_MS: u64 = 1_000_000;

/// Converts the probes' writes to calls for the ledger checker. It then requires each acknowledged write to be applied exactly once,
/// in real-time order, and each unacknowledged write at most once.
pub fn calls(events: &[Event]) -> impl Iterator<Item = Call> {
    events.iter().filter_map(|event| match event {
        Event::ProbeWrite(write) => Some(call(write)),
        _ => None,
    })
}

fn call(write: &ProbeWrite) -> Call {
    let response = OpResponse { reply: Reply::Acknowledged, repeated: false };
    let end =
        if write.acknowledged.is_some() { End::Responded { response, applied_seq: 0 } } else { End::Unknown };
    Call {
        called: write.started,
        ended: write.acknowledged,
        shelf: write.shelf,
        node: 0,
        incarnation: None,
        op: write.op.clone(),
        end,
    }
}

/// Checks every read of the sync service against the writes of all clients.
pub fn check(events: &[Event], calls: &[Call], effects: &Effects, report: &mut Report) {
    let acknowledged = Acknowledged::of(calls, effects);
    for event in events {
        if let Event::SyncRead(read) = event {
            report.sync_reads += 1;
            check_lag(read, &acknowledged, report);
            check_row(read, effects, report);
        }
    }
}

/// A response with lag L to a request sent at time T includes every write acknowledged before T - L.
fn check_lag(read: &SyncRead, acknowledged: &Acknowledged, report: &mut Report) {
    // `lagMs` may be rounded down to whole milliseconds.
    let lag = read.lag_ms.saturating_add(1).saturating_mul(NANOS_PER_MS);
    let required = acknowledged.last_before(read.requested.saturating_sub(lag));
    if let Some(missing) = required.filter(|&seq| seq > read.seq) {
        let what =
            format_args!("{read:?} lacks {missing}, which was acknowledged earlier than its lag allows");
        report.violation("dishonest lag", what);
    }
}

/// Checks that the returned row equals the ledger's row as of the response's `seq`.
fn check_row(read: &SyncRead, effects: &Effects, report: &mut Report) {
    let versions = effects.rows.get(&(read.shelf, HOME)).map_or(&[][..], Vec::as_slice);
    let count = versions.partition_point(|version| version.seq <= read.seq);
    let expected = versions[..count].last().map(|version| version.available);
    if expected != Some(read.available) || read.seq > report.records as u64 {
        report.violation("sync row", format_args!("the ledger has {expected:?} available for {read:?}"));
    }
}
