//! Crashes a single-member cluster after each disk operation in turn: while it writes its identity, vote, log, ledger and
//! snapshots, and while it purges the log. After a restart it must have every acknowledged write, and its ledger must match its
//! state.
//!
//! Time is virtual, so every run is deterministic.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_model::{Replay, Seq, UtcMillis};
use holdfast_replica::host::disk::Disk;
use holdfast_replica::storage::archive::MemoryIndex;
use holdfast_replica::storage::block_log::DirLocation;
use holdfast_replica::storage::log::Limits;
use holdfast_replica::{LedgerError, Member, Options, Parts, Replica, StartError, Timing};
use tempfile::TempDir;

use super::wired::run_in_virtual_time;
use super::{CRASHES, Crash, InMemory, MemoryDisk, NoNetwork, create, partial_files};

/// Long enough for an election and for background work to finish.
pub const TIMEOUT: Duration = Duration::from_secs(5);

/// Long enough for the member to compact its log, or to give up on fetching missing ledger records.
pub const HOUSEKEEPING: Duration = Duration::from_millis(700);

/// The number of stock rows created before each snapshot, and after the last one.
const ROWS: [u64; 4] = [3, 2, 2, 2];

fn options() -> Options {
    let me = Member { id: 1, peer: "here:1".to_owned(), http: "here:2".to_owned() };
    Options {
        cluster: vec![me.clone()],
        me,
        listen: String::new(),
        dir: "/nonexistent".into(),
        join: Vec::new(),
        timing: Timing { heartbeat_ms: 50, election_min_ms: 200, election_max_ms: 400 },
        max_queue: 100,
        max_entry_commands: 10,
        max_entries_in_flight: 4,
        // This disables automatic snapshots. The test triggers them explicitly.
        snapshot_min_log_bytes: u64::MAX,
        read_lease: Duration::ZERO,
        compare_every: None,
        raise_model_version_after: Some(Duration::from_secs(60)),
    }
}

pub async fn start(disk: &MemoryDisk, ledger_dir: &Path) -> Result<Replica<InMemory>, StartError> {
    let last = AtomicU64::new(0);
    let parts = Parts {
        disk: disk.clone(),
        ledger: Arc::new(DirLocation::new(ledger_dir)),
        archive: Arc::new(DirLocation::new(&ledger_dir.with_extension("archive"))),
        archive_index: Arc::new(MemoryIndex::default()),
        log_limits: Limits::default(),
        snapshot_part_bytes: 1 << 20,
        network: NoNetwork,
        wall: Arc::new(|| UtcMillis(0)),
        random: Arc::new(move || u128::from(last.fetch_add(1, Ordering::Relaxed)) + 7),
        observer: None,
    };
    Replica::start_on(options(), parts).await
}

/// Creates rows and takes snapshots until the disk fails. Returns the number of acknowledged rows, and whether the workload
/// finished.
async fn run_workload(disk: &MemoryDisk, ledger_dir: &Path) -> (u64, bool) {
    let mut acknowledged = 0;
    let Ok(replica) = start(disk, ledger_dir).await else { return (0, false) };
    for (round, rows) in (1..).zip(ROWS) {
        for _ in 0..rows {
            match replica.submit(&mut vec![create(acknowledged + 1)], TIMEOUT).await {
                Ok(submitted) => assert!(submitted.replies[0].result.is_ok()),
                Err(_) => return (acknowledged, false),
            }
            acknowledged += 1;
        }
        if round < ROWS.len() {
            if replica.snapshot(TIMEOUT).await.is_err() {
                return (acknowledged, false);
            }
            tokio::time::sleep(HOUSEKEEPING).await;
        }
    }
    (acknowledged, disk.is_alive())
}

/// Replays the whole ledger and asserts that the result matches the state.
fn audit(replica: &Replica<InMemory>) -> Result<(), LedgerError> {
    assert_eq!(replica.ledger_start(), Seq(1), "part of the ledger was abandoned");
    let mut replay = Replay::default();
    for movement in replica.movements(Seq(0), usize::MAX)? {
        replay.apply(&movement).unwrap();
    }
    let audit = replica.read(|inventory| inventory.freeze().audit_with(&replay));
    assert_eq!(audit.violations, []);
    assert_eq!(replay.last_seq(), replica.applied_seq());
    Ok(())
}

async fn check(disk: &MemoryDisk, ledger_dir: &Path, acknowledged: u64) {
    let replica = start(disk, ledger_dir).await.unwrap();
    replica.read_barrier(TIMEOUT).await.unwrap();
    // The one write that was in flight at the crash may also have survived.
    let rows = replica.applied_seq().0;
    assert!((acknowledged..=acknowledged + 1).contains(&rows), "{rows} rows of {acknowledged}");
    tokio::time::sleep(HOUSEKEEPING).await;
    audit(&replica).unwrap();
    assert_eq!(partial_files(disk), [""; 0]);
    replica.submit(&mut vec![create(rows + 1)], TIMEOUT).await.unwrap();
    replica.snapshot(TIMEOUT).await.unwrap();
    audit(&replica).unwrap();
}

/// Copies a ledger directory, to capture what would remain if all later writes were lost.
fn copy(from: &Path, to: &Path) {
    let _ = std::fs::remove_dir_all(to);
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).into_iter().flatten() {
        let entry = entry.unwrap();
        let target = to.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            copy(&entry.path(), &target);
        } else {
            std::fs::copy(entry.path(), target).unwrap();
        }
    }
}

/// What a crash destroys in addition to the unsynced data on the in-memory disk.
#[derive(Clone, Copy, PartialEq)]
enum Loss {
    Nothing,
    /// The ledger loses everything written since the last snapshot began.
    UnflushedLedger,
    /// The newest snapshot is corrupted.
    NewestSnapshot,
}

/// Flips one bit in the newest complete snapshot, if there is one.
pub fn corrupt_newest_snapshot(disk: &MemoryDisk) {
    let names = disk.list().unwrap();
    if let Some(name) = names.iter().rfind(|name| name.starts_with("snapshot-") && !name.contains("partial"))
    {
        let mut bytes = disk.get(name);
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        disk.put(name, &bytes);
    }
}

/// Runs the workload with a crash after `steps` disk operations, then restarts the member and checks it. Returns whether the
/// workload finished before the crash.
fn crash_and_recover(steps: u64, crash: Crash, loss: Loss) -> bool {
    let dir = TempDir::new().unwrap();
    let (ledger, flushed) = (dir.path().join("ledger"), dir.path().join("flushed"));
    let disk = MemoryDisk::default();
    std::fs::create_dir(&flushed).unwrap();
    let (from, to) = (ledger.clone(), flushed.clone());
    disk.before_create(move |name| {
        // The ledger must be durable when a snapshot begins. Anything written to it later may be lost.
        if name.starts_with("snapshot-") {
            copy(&from, &to);
        }
    });
    disk.die_after(steps);
    let (acknowledged, is_done) = run_in_virtual_time(run_workload(&disk, &ledger));
    disk.crash(crash);
    let ledger = if loss == Loss::UnflushedLedger { flushed } else { ledger };
    if loss == Loss::NewestSnapshot {
        corrupt_newest_snapshot(&disk);
    }
    run_in_virtual_time(check(&disk, &ledger, acknowledged));
    is_done
}

/// Crashes the workload after each disk operation in turn, cycling through the kinds of crash.
fn crash_at_every_step(loss: Loss) {
    let mut steps = 0;
    while !crash_and_recover(steps, CRASHES[usize::try_from(steps).unwrap() % CRASHES.len()], loss) {
        steps += 1;
    }
    assert!(steps > 60, "the workload took only {steps} disk operations");
}

#[test]
fn a_crash_at_any_step_loses_no_acknowledged_write() {
    crash_at_every_step(Loss::Nothing);
}

#[test]
fn a_crash_that_drops_unflushed_ledger_records_loses_no_acknowledged_write() {
    crash_at_every_step(Loss::UnflushedLedger);
}

#[test]
fn a_crash_that_corrupts_the_newest_snapshot_loses_no_acknowledged_write() {
    crash_at_every_step(Loss::NewestSnapshot);
}
