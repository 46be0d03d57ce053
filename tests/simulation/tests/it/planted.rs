//! Validates the simulator: each planted bug must be caught by one of the checks meant for it, within a bounded number of seeds.

use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_model::planted::{Bug, plant};
use holdfast_simulation::{Finding, run};
use parking_lot::Mutex;

/// The number of seeds within which each bug must be caught.
const SEEDS: u64 = 150;

/// The marker in the report line of a bug that was not caught.
const MISSED: &str = "not found";

/// The number of bugs that are searched for in parallel.
const JOBS: usize = 2;

/// The checks that are expected to catch a bug.
fn expected(bug: Bug) -> &'static [&'static str] {
    match bug {
        // `durable` requires each member's log to contain everything that it has applied.
        Bug::AcknowledgedBeforeSync => {
            &["agreement", "acknowledged", "votes", "real_time", "feed", "durable"]
        }
        Bug::DamageTakenForTorn => &["agreement", "acknowledged", "votes", "real_time", "feed"],
        Bug::DuplicateKeyApplied => &["one_effect", "replies", "invariants"],
        Bug::ArchivedIdTakenForNew => &["one_effect"],
        Bug::ArchiveGapIgnored => &["one_effect", "archive"],
        Bug::ConfirmedAfterExpiry
        | Bug::LostLine
        | Bug::RefusedForAHoldThatIsOver
        | Bug::LateSaleSubtractedAfterCount => &["replies"],
        Bug::DeferredSoldAtPayment
        | Bug::ReturnedTwice
        | Bug::LateFulfillmentSubtractedAfterCount
        | Bug::ReversalAddedAfterCount
        | Bug::ScopeCheckedOnlyByNode
        | Bug::DeliverySoldTwice
        | Bug::RefundNotWithdrawn
        | Bug::ReportsAddedUp
        | Bug::RefundNotHeld
        | Bug::AgreedCountStaysUnbooked
        | Bug::UnpricedRefundIgnored
        | Bug::PaidForGoodsThatAreGone
        | Bug::RefundedForGoodsThatAreThere
        | Bug::AuthorizedForGoodsThatAreGone
        | Bug::RevokedOrderStaysPaid
        | Bug::RefundsExceedCapture
        | Bug::RefundAfterChargeback => &["shelf"],
        Bug::ReadWithoutIndex | Bug::LeaseForgotten => &["real_time"],
        Bug::SkippedSequence => &["sequence", "replies"],
        Bug::PurgedBeyondOlderSnapshot => &["recovery"],
        Bug::VoteNotDurable => &["votes", "agreement"],
        Bug::SnapshotForgetsKeys => &["agreement"],
        Bug::WallClockInApply => &["agreement", "time"],
        Bug::WallClockInStamp => &["time"],
        Bug::ElectionOutrunsDisk | Bug::PreVoteTieNotBroken => &["liveness"],
        Bug::HistoriesNotCompared => &["rollback"],
        Bug::OwnClockTrusted => &["utc"],
        Bug::RefusedAheadOfTheLog => &["unlogged"],
        Bug::FeedBeyondCommitted => &["feed"],
        Bug::TimeBeyondYear9999 | Bug::AuditExpectsFinalRefund => &["invariants"],
    }
}

/// The seed that caught a bug last, as the test prints it. A change to the simulation can outdate it, which only costs time.
fn last_catching_seed(bug: Bug) -> u64 {
    match bug {
        Bug::WallClockInStamp | Bug::AcknowledgedBeforeSync => 2,
        Bug::ReturnedTwice | Bug::FeedBeyondCommitted | Bug::DeferredSoldAtPayment => 3,
        Bug::ArchiveGapIgnored => 4,
        Bug::PurgedBeyondOlderSnapshot => 5,
        Bug::ElectionOutrunsDisk => 6,
        Bug::RefusedForAHoldThatIsOver | Bug::RefusedAheadOfTheLog => 9,
        Bug::DamageTakenForTorn => 10,
        Bug::OwnClockTrusted => 17,
        Bug::LeaseForgotten => 35,
        Bug::ConfirmedAfterExpiry => 41,
        _ => 1,
    }
}

/// A seed in which an expected check catches the bug. Other failures are skipped: openraft's internal assertions, for example,
/// can make a member panic first.
fn find(bug: Bug) -> Option<(u64, Finding)> {
    plant(Some(bug));
    let first = last_catching_seed(bug);
    let seeds = std::iter::once(first).chain((1..=SEEDS).filter(|&seed| seed != first));
    let mut findings = seeds.filter_map(|seed| Some((seed, run(seed, false).finding?)));
    let found = findings.find(|(_, finding)| expected(bug).contains(&finding.check));
    plant(None);
    found
}

#[test]
fn every_planted_bug_is_caught_by_its_expected_check() {
    let (next, lines) = (AtomicUsize::new(0), Mutex::new(Vec::new()));
    let work = || {
        while let Some(&bug) = Bug::ALL.get(next.fetch_add(1, Ordering::Relaxed)) {
            let line = match find(bug) {
                Some((seeds, Finding { check, what, .. })) => format!("{bug:?} | {check} | {seeds} | {what}"),
                None => format!("{bug:?} | {MISSED} | {SEEDS} |"),
            };
            lines.lock().push(line);
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..JOBS {
            scope.spawn(work);
        }
    });
    let lines = lines.into_inner();
    for line in &lines {
        println!("{}", line.chars().take(220).collect::<String>());
    }
    let missed: Vec<&String> = lines.iter().filter(|line| line.contains(MISSED)).collect();
    assert!(missed.is_empty(), "{missed:#?}");
}
