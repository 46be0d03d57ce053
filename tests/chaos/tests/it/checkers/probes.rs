//! Tests the outage and staleness checkers for the SDK and the services, on histories with planted faults.

use std::time::Duration;

use holdfast_chaos::check::{Outage, Report, check};
use holdfast_chaos::history::{Event, IsolatedFault, Probe, ProbeWrite, SyncRead, TransferAttempt};
use holdfast_chaos::op::Op;
use holdfast_chaos::{Outcome, Tally};

use super::story::{HistoryBuilder, MS};

const RECEIPT: Op = Op::Receive { event: 1, item: 0, qty: 1 };

fn write(probe: Probe, started_ms: u64, acknowledged_ms: Option<u64>) -> Event {
    let (started, acknowledged) = (started_ms * MS, acknowledged_ms.map(|ms| ms * MS));
    Event::ProbeWrite(ProbeWrite { probe, shelf: 1, op: RECEIPT, started, acknowledged, last_error: None })
}

fn read(at_ms: u64, seq: u64, lag_ms: u64, available: i64) -> Event {
    let at = at_ms * MS;
    Event::SyncRead(SyncRead { requested: at, received: at, shelf: 1, seq, lag_ms, available })
}

/// A row of 10 units. A probe's receipt, acknowledged at 1000 ms, raises it to 11 with sequence number 3.
fn received() -> HistoryBuilder {
    let mut history = HistoryBuilder::with_rows();
    history.apply(&RECEIPT);
    history.events.push(write(Probe::StoreEvents, 900, Some(1000)));
    history
}

#[test]
fn an_acknowledged_probe_write_has_exactly_one_effect() {
    received().passes();

    let mut lost = received();
    lost.ledger.pop();
    lost.assert_violates(&["lost"]);

    let mut twice = received();
    let mut again = twice.ledger[2].clone();
    for (field, value) in [("seq", 4), ("prevSeq", 3), ("version", 3), ("available", 12)] {
        again[field] = value.into();
    }
    twice.ledger.push(again);
    twice.assert_violates(&["replay"]);
}

#[test]
fn an_unacknowledged_probe_write_may_or_may_not_have_an_effect() {
    let mut history = HistoryBuilder::with_rows();
    history.events.push(write(Probe::Sdk, 900, None));
    history.passes();
    history.apply(&RECEIPT);
    history.passes();
}

#[test]
fn reported_lag_must_cover_every_missing_write() {
    for honest in
        [read(990, 2, 0, 10), read(3000, 2, 2000, 10), read(3000, 2, u64::MAX, 10), read(3000, 3, 0, 11)]
    {
        let mut history = received();
        history.events.push(honest);
        history.passes();
    }
    for lag_ms in [2, 1998] {
        let mut history = received();
        history.events.push(read(3000, 2, lag_ms, 10));
        history.assert_violates(&["dishonest lag"]);
    }
}

#[test]
fn reported_lag_must_also_cover_the_writes_of_the_load() {
    let mut history = HistoryBuilder::with_rows();
    history.serve(Op::Sale { event: 1, item: 1, qty: 10 });
    history.events.push(read(3000, 2, 2, 10));
    history.assert_violates(&["dishonest lag"]);
}

#[test]
fn a_row_from_sync_must_match_the_ledger_at_its_sequence_number() {
    for wrong in [read(3000, 3, 0, 10), read(3000, 4, 0, 11)] {
        let mut history = received();
        history.events.push(wrong);
        history.assert_violates(&["sync row"]);
    }
}

/// Checks a 30 s history in which every probe makes progress every 50 ms, apart from one stall that starts at 1 s. It lasts `slow_ms`
/// for the probe `slow`, and `cluster_ms` for the others. If `is_isolated`, the history has a leader pause from 1 s to 14 s.
fn stall(cluster_ms: u64, (slow, slow_ms): (Probe, u64), is_isolated: bool) -> Report {
    let mut events = Vec::new();
    for probe in Probe::ALL {
        let resumes = 1000 + if probe == slow { slow_ms } else { cluster_ms };
        for at in (50..30_000).step_by(50).filter(|&at| at <= 1000 || at >= resumes) {
            events.push(if probe == Probe::SyncState {
                read(at, at, 0, 0)
            } else {
                write(probe, at, Some(at))
            });
        }
    }
    if slow == Probe::SyncState {
        // A stalled sync service still responds to reads, but its `seq` does not advance.
        events.extend((1050..1000 + slow_ms).step_by(50).map(|at| read(at, 1000, at, 0)));
    }
    if is_isolated {
        let fault = IsolatedFault { fault: "leader-pause".to_owned(), from: 1000 * MS, until: 14_000 * MS };
        events.push(Event::IsolatedFault(fault));
    }
    check(&events, &[])
}

/// Returns the violations of one kind. Other kinds are ignored, because these histories have no ledger and so fail other checks.
fn violations(report: &Report, kind: &str) -> Vec<String> {
    report.violations.iter().filter(|violation| violation.starts_with(kind)).cloned().collect()
}

#[track_caller]
fn assert_outage(report: &Report, expected: Option<&str>) {
    let found = violations(report, "outage");
    match expected {
        Some(who) => assert!(!found.is_empty() && found.iter().all(|one| one.contains(who)), "{found:?}"),
        None => assert_eq!(found, Vec::<String>::new()),
    }
}

#[test]
fn a_writer_that_stalls_for_6_s_after_a_quick_election_is_caught() {
    for probe in [Probe::Sdk, Probe::Orders, Probe::StoreEvents] {
        assert_outage(&stall(400, (probe, 1500), true), None);
        assert_outage(&stall(400, (probe, 6000), true), Some(&format!("{probe} made no progress")));
    }
}

#[test]
fn a_slow_election_is_not_held_against_a_client() {
    let report = stall(6000, (Probe::Orders, 7000), true);
    assert_outage(&report, None);
    let length = |probe: Probe| report.outages.iter().find(|outage| outage.probe == probe).unwrap().length;
    assert_eq!(length(Probe::Cluster), Duration::from_secs(6));
    assert_eq!(length(Probe::Orders), Duration::from_secs(7));
}

#[test]
fn an_election_storm_of_12_s_is_caught() {
    assert_outage(&stall(12_000, (Probe::Sdk, 12_000), true), Some("the cluster accepted no write"));
    // Overlapping faults may leave no quorum, so a long cluster-wide outage is not a violation.
    assert_outage(&stall(12_000, (Probe::Sdk, 12_000), false), None);
}

#[test]
fn the_sync_view_must_fail_over_within_5_s() {
    assert_outage(&stall(400, (Probe::SyncState, 5000), true), None);
    assert_outage(&stall(400, (Probe::SyncState, 6000), true), Some("sync state"));
}

#[test]
fn overlapping_faults_have_a_looser_bound_that_catches_a_client_that_never_recovers() {
    assert_outage(&stall(400, (Probe::Orders, 6000), false), None);
    assert_outage(&stall(400, (Probe::Orders, 12_000), false), Some("orders"));
    assert_outage(&stall(400, (Probe::Sdk, 40_000), false), Some("SDK"));
    assert_outage(&stall(400, (Probe::SyncState, 40_000), false), Some("sync state"));
}

#[test]
fn a_transfer_to_a_dead_member_must_be_refused_at_once_without_an_election() {
    let attempt = |status: u16, code: &str, took_ms: u64, term_after: u64| TransferAttempt {
        status: Some(status),
        code: Some(code.to_owned()),
        took_ms,
        term_before: 1,
        term_after,
    };
    let passes = |attempts: Vec<TransferAttempt>| {
        violations(&check(&[Event::DeadTransfer(attempts)], &[]), "dead transfer").is_empty()
    };
    let refused = || attempt(422, "invalid_membership", 5, 1);
    assert!(passes(vec![refused()]));
    assert!(passes(vec![attempt(503, "no_leader", 2000, 2), refused()]));
    assert!(!passes(vec![attempt(503, "outcome_unknown", 12_000, 38); 5]));
    assert!(!passes(vec![attempt(422, "invalid_membership", 5, 2); 5]));
    assert!(!passes(vec![attempt(422, "invalid_membership", 4000, 1); 5]));
    assert!(!passes(vec![attempt(200, "", 5, 1), refused()]));
}

#[test]
fn the_summary_has_the_median_and_worst_outage_per_fault_and_client() {
    let (mut outcome, mut tally) = (Outcome::default(), Tally::default());
    for ms in [900, 300, 400] {
        let length = Duration::from_millis(ms);
        outcome.report.outages.push(Outage { fault: "leader-kill".to_owned(), probe: Probe::Orders, length });
    }
    tally.add(&outcome);
    let summary = tally.to_string();
    assert!(summary.ends_with("leader-kill, 3 times: orders 400/900"), "{summary}");
}
