//! Checks that ledger times follow the majority's clock, which is close to the harness's, whichever node leads.

use holdfast_sdk::api::time;
use serde_json::Value;

use super::{Call, Effects, Report};
use crate::conditions::MAX_SKEW_MS;
use crate::history::Event;

/// The error of the majority's own clocks, plus the distance within which the nodes take two clocks to agree.
const TOLERANCE_MS: i64 = MAX_SKEW_MS + 2000;

/// Requires each of the probes' acknowledged writes to be dated between its first attempt and its acknowledgement.
pub fn check(events: &[Event], writes: &[Call], effects: &Effects, ledger: &[Value], report: &mut Report) {
    let Some(Event::Conditions { began_unix_ms, .. }) =
        events.iter().find(|event| matches!(event, Event::Conditions { .. }))
    else {
        return;
    };
    let unix_ms = |nanos: u64| began_unix_ms.saturating_add_unsigned(nanos / 1_000_000);
    let record_of = |write: &Call| {
        let seq = effects.done.get(&(write.shelf, write.op.clone()))?;
        ledger.get(usize::try_from(*seq).ok()?.checked_sub(1)?)
    };
    for write in writes {
        let (Some(ended), Some(record)) = (write.ended, record_of(write)) else { continue };
        let Some(at) = record["at"].as_str().and_then(time::parse) else {
            report.violation("clock", format_args!("record {} has no time", record["seq"]));
            continue;
        };
        let error_ms = at.0 - at.0.clamp(unix_ms(write.called), unix_ms(ended));
        if error_ms.abs() > TOLERANCE_MS {
            report.violation(
                "clock",
                format_args!("the time of record {} is off by {error_ms:+} ms", record["seq"]),
            );
        }
    }
}
