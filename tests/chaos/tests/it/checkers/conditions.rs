//! Tests the draws of a degraded round, and the checks that depend on a round's conditions.

use holdfast_chaos::Conditions;
use holdfast_chaos::check::check;
use holdfast_chaos::history::{Event, IsolatedFault, Probe, ProbeWrite};
use holdfast_chaos::op::Op;
use holdfast_kit::scenario::store::time;

use super::story::{HistoryBuilder, MS};

const BEGAN_MS: i64 = 1_800_000_000_000;

#[test]
fn every_seed_draws_a_slow_disk_in_each_quorum_and_one_wrong_clock() {
    for seed in 0..1000 {
        let drawn = Conditions::draw(seed);
        assert_eq!(drawn, Conditions::draw(seed));
        assert_ne!(drawn, Conditions::draw(seed + 1));
        assert!(drawn.0.iter().filter(|node| node.fsync_ms > 30).count() >= 2, "{drawn}");
        assert_eq!(drawn.0.iter().filter(|node| node.clock_ahead_ms.abs() < 1000).count(), 2, "{drawn}");
        assert!(drawn.0[drawn.wrong_clock().unwrap()].clock_ahead_ms.abs() >= 10_000, "{drawn}");
    }
}

/// A write that was in flight from 20 s to 25 s of the history, and that the ledger dates at `at_ms`.
fn dated(at_ms: i64) -> HistoryBuilder {
    let op = Op::Receive { event: 1, item: 0, qty: 1 };
    let mut history = HistoryBuilder::with_rows();
    history.apply(&op);
    history.ledger[2]["at"] = time(BEGAN_MS + at_ms).into();
    let acknowledged = Some(25_000 * MS);
    let write =
        ProbeWrite { probe: Probe::Sdk, shelf: 1, op, started: 20_000 * MS, acknowledged, last_error: None };
    history.events.push(Event::Conditions { began_unix_ms: BEGAN_MS, nodes: Conditions::draw(1) });
    history.events.push(Event::ProbeWrite(write));
    history
}

#[test]
fn a_record_dated_by_a_wrong_clock_is_caught() {
    for at_ms in [19_000, 22_000, 26_000] {
        dated(at_ms).passes();
    }
    for at_ms in [15_000, 30_000, 7_222_000] {
        dated(at_ms).assert_violates(&["clock"]);
    }
}

#[test]
fn only_very_slow_disks_extend_the_bound_on_an_outage() {
    for (fsync_ms, outage_ms, passes) in
        [(80, 9000, true), (80, 11_000, false), (500, 29_000, true), (500, 31_000, false)]
    {
        let events = [
            Event::Conditions { began_unix_ms: BEGAN_MS, nodes: Conditions::with_fsync_ms(fsync_ms) },
            Event::IsolatedFault(IsolatedFault {
                fault: "leader-kill".to_owned(),
                from: 0,
                until: outage_ms * MS,
            }),
        ];
        let violations = check(&events, &[]).violations;
        assert_eq!(violations.is_empty(), passes, "{fsync_ms} ms: {violations:?}");
    }
}
