//! The simulator is proven: each planted bug is found, by a check that is meant for it, within so many seeds.
#![cfg(feature = "planted-bugs")]

use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_model::planted::{Bug, plant};
use holdfast_simulation::{Finding, run};
use parking_lot::Mutex;

/// A bug that is not found within so many seeds counts as not found.
const SEEDS: u64 = 150;

/// What is said of a bug that none of its checks has found.
const MISSED: &str = "not found";

/// Bugs that are looked for at the same time.
const JOBS: usize = 2;

/// The checks that may find a bug.
fn expected(bug: Bug) -> &'static [&'static str] {
    match bug {
        // At the end each member's log must have what it has applied.
        Bug::AcknowledgedBeforeSync => {
            &["agreement", "acknowledged", "votes", "real_time", "feed", "durable"]
        }
        Bug::DamageTakenForTorn | Bug::LeaderRestored => {
            &["agreement", "acknowledged", "votes", "real_time", "feed"]
        }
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
        | Bug::ScopeCheckedOnlyByNode => &["shelf"],
        Bug::ReadWithoutIndex | Bug::LeaseForgotten => &["real_time"],
        Bug::SkippedSequence => &["sequence", "replies"],
        Bug::PurgedBeyondOlderSnapshot => &["recovery"],
        Bug::VoteNotDurable => &["votes", "agreement"],
        Bug::SnapshotForgetsKeys => &["agreement"],
        Bug::WallClockInApply => &["agreement", "time"],
        Bug::WallClockInStamp => &["time"],
        Bug::FeedBeyondCommitted => &["feed"],
    }
}

/// The first seed by which a check finds a bug that is meant for it. Others may have seen something before: the consensus
/// library has checks of its own, which make a member panic.
fn find(bug: Bug) -> Option<(u64, Finding)> {
    plant(Some(bug));
    let mut findings = (1..=SEEDS).filter_map(|seed| Some((seed, run(seed, false).finding?)));
    let found = findings.find(|(_, finding)| expected(bug).contains(&finding.check));
    plant(None);
    found
}

#[test]
fn every_planted_bug_is_found_by_a_check_that_is_meant_for_it() {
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
