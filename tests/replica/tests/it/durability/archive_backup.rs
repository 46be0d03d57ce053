//! Tests that backups include the archive, and that a restore gives each member the archive of the restored state.

use std::path::{Path, PathBuf};

use holdfast_model::{ArchiveId, Command, Seq};
use holdfast_replica::Replica;
use holdfast_replica::backup::{BackupError, Chain, Restored, Target, check_file, restore};
use holdfast_replica::host::file_disk::FileDisk;
use holdfast_replica::storage::archive::Archive;
use holdfast_replica::storage::snapshot::Snapshots;
use tempfile::TempDir;

use super::archiving::{Stopped, hold, release, reserve};
use super::wired::{Cluster, WiredHost, member, run_in_virtual_time, wait_until};

/// The kind byte of an archive block in a backup.
const ARCHIVE_BLOCK: u8 = 6;

/// A backup chain: one full backup, followed by incremental ones.
struct Backups {
    dir: TempDir,
    files: Vec<PathBuf>,
}

impl Backups {
    fn new() -> Self {
        Self { dir: TempDir::new().unwrap(), files: Vec::new() }
    }

    /// Takes the next backup, and returns its header line.
    fn take(&mut self, from: &Replica<WiredHost>) -> Result<String, BackupError> {
        let since = self.files.last().map(|base| check_file(base).unwrap().to_string());
        let (mut backup, mut bytes) = (from.backup(since.as_deref())?, Vec::new());
        while let Some(part) = backup.next_part()? {
            bytes.extend(part);
        }
        let path = self.dir.path().join(self.files.len().to_string());
        std::fs::write(&path, bytes).unwrap();
        self.files.push(path);
        Ok(backup.head().to_string())
    }

    /// Verifies the chain, and returns the number of archived records in it.
    fn verify(&self) -> u64 {
        let checked = Chain::open(&self.files).unwrap().verify().unwrap();
        assert_eq!(checked.violations, [""; 0]);
        checked.archived_records
    }

    /// Restores the backups into a two-member cluster, and asserts that both members get the same archive. Returns the restore's
    /// result and the numbers of the archived holds.
    fn restore(&self, target: Target) -> (Restored, Vec<u64>) {
        let (into, chain) = (TempDir::new().unwrap(), Chain::open(&self.files).unwrap());
        let restored = restore(&chain, target, &[member(1), member(2)], into.path(), || 7).unwrap();
        let holds = archived_holds(&restored.dirs[0]);
        assert_eq!(archived_holds(&restored.dirs[1]), holds);
        (restored, holds)
    }
}

/// Returns the numbers of the holds archived in `dir`, and asserts that the archive's bounds match the snapshot's.
fn archived_holds(dir: &Path) -> Vec<u64> {
    let (_, state) = Snapshots::open(FileDisk::open(dir).unwrap()).unwrap().load_newest().unwrap().unwrap();
    let (bounds, (archive, _)) = (state.archive_bounds(), Archive::open(dir).unwrap());
    assert_eq!(
        (archive.start(), archive.last_seq().unwrap(), archive.gap()),
        (bounds.start, bounds.last, None)
    );
    while archive.index_more(bounds.last).unwrap() {}
    let mut finder = archive.finder(bounds.last).unwrap();
    (1..=2000).filter(|&number| finder.find(ArchiveId::Hold(hold(number))).unwrap().is_some()).collect()
}

fn holds(first: u64, last: u64) -> Vec<u64> {
    (first..=last).collect()
}

#[test]
fn a_chain_of_both_formats_restores_the_archive_of_any_point() {
    run_in_virtual_time(async {
        let (cluster, mut backups) = (Cluster::archiving().await, Backups::new());
        assert!(backups.take(cluster.leader_replica().await).unwrap().starts_with("holdfast-backup 1 "));
        cluster.archive_holds(1..=200).await;
        assert!(backups.take(cluster.leader_replica().await).unwrap().starts_with("holdfast-backup 2 "));
        let before = cluster.end_holds(201..=900).await;
        // The next log entry archives the 700 holds ended above. A restore to a point inside that entry archives only some of them:
        // 256, plus five for each replayed request. The entry's archive lookup counts as one request.
        cluster.end_holds(901..=1000).await;
        cluster.drain_memory().await;
        backups.take(cluster.leader_replica().await).unwrap();
        assert_eq!(backups.verify(), 1000);

        assert_eq!(backups.restore(Target::End).1, holds(1, 1000));
        assert_eq!(backups.restore(Target::Seq(before)).1, holds(1, 200));
        let inside = Seq(before.0 + 3);
        let (restored, archived) = backups.restore(Target::Seq(inside));
        assert_eq!((restored.seq, archived), (inside, holds(1, 200 + 256 + 5 * 4)));
    });
}

#[test]
fn a_restore_into_an_atomic_batch_stops_before_it() {
    run_in_virtual_time(async {
        let (cluster, mut backups) = (Cluster::archiving().await, Backups::new());
        cluster.archive_holds(1..=5).await;
        let batch = vec![reserve(6), release(6), Command::Atomic { commands: 2 }, reserve(7), release(7)];
        let end = cluster.apply(batch).await;
        backups.take(cluster.leader_replica().await).unwrap();
        assert_eq!(backups.restore(Target::Seq(Seq(end.0 - 1))).0.seq, Seq(end.0 - 2));
    });
}

#[test]
fn a_restore_to_before_a_trim_recovers_the_archived_records_that_the_chain_has() {
    run_in_virtual_time(async {
        let cluster = Cluster::archiving().await;
        let (mut early, mut outdated, mut late) = (Backups::new(), Backups::new(), Backups::new());
        outdated.take(cluster.leader_replica().await).unwrap();
        cluster.archive_holds(1..=10).await;
        early.take(cluster.leader_replica().await).unwrap();
        cluster.archive_holds(11..=20).await;
        // The restore target lies inside this log entry, so a restore does not replay the `TrimArchive` command that follows.
        let before_trim = Target::Seq(Seq(cluster.end_holds(21..=21).await.0 - 1));
        cluster.apply(vec![Command::TrimArchive { before: Seq(11) }]).await;
        cluster.drain_memory().await;

        assert!(matches!(outdated.take(cluster.leader_replica().await), Err(BackupError::Base(_))));
        for (backups, first) in [(&mut early, 1), (&mut late, 11)] {
            backups.take(cluster.leader_replica().await).unwrap();
            assert_eq!(backups.verify(), 11);
            assert_eq!(backups.restore(Target::End).1, holds(11, 21));
            let (restored, archived) = backups.restore(before_trim);
            assert_eq!((restored.trimmed_archived_records, archived), (first - 1, holds(first, 20)));
        }
    });
}

#[test]
fn an_accepted_loss_is_backed_up_and_restored() {
    let stopped = Stopped::new();
    run_in_virtual_time(async {
        let (cluster, mut backups) = (stopped.start_after_loss().await, Backups::new());
        let member = &cluster.members[0];
        member.accept_archive_loss().await.unwrap();
        wait_until("the gap is closed", || member.archive_status().gap.is_none()).await;
        backups.take(member).unwrap();
        assert_eq!(backups.verify(), Stopped::IN_SNAPSHOT + 10);
        assert_eq!(
            backups.restore(Target::End).1,
            holds(Stopped::IN_SNAPSHOT + 1, Stopped::IN_SNAPSHOT + 10)
        );
    });
}

/// Splits a backup into its header line and its records, each with its length and checksum.
fn split(backup: &[u8]) -> Vec<Vec<u8>> {
    let (head, mut rest) = backup.split_at(backup.iter().position(|&byte| byte == b'\n').unwrap() + 1);
    let mut parts = vec![head.to_vec()];
    while let Some(length) = rest.first_chunk() {
        let (record, later) = rest.split_at(8 + u32::from_le_bytes(*length) as usize);
        parts.push(record.to_vec());
        rest = later;
    }
    parts
}

#[test]
fn a_missing_or_altered_archive_block_is_detected() {
    run_in_virtual_time(async {
        let (cluster, mut backups) = (Cluster::archiving().await, Backups::new());
        cluster.archive_holds(1..=3).await;
        cluster.archive_holds(4..=6).await;
        backups.take(cluster.leader_replica().await).unwrap();
        let (path, parts) = (&backups.files[0], split(&std::fs::read(&backups.files[0]).unwrap()));
        let blocks: Vec<usize> = (1..parts.len()).filter(|&place| parts[place][8] == ARCHIVE_BLOCK).collect();
        assert_eq!(blocks.len(), 2);
        for place in blocks {
            std::fs::write(path, [&parts[..place], &parts[place + 1..]].concat().concat()).unwrap();
            let refused = check_file(path).unwrap_err().to_string();
            assert!(refused.contains("archive"), "{refused}");

            // The last byte belongs to the body of a record, so the archive block still decodes after that byte is altered.
            let mut altered = parts.clone();
            *altered[place].last_mut().unwrap() ^= 1;
            let checksum = crc32fast::hash(&altered[place][8..]);
            altered[place][4..8].copy_from_slice(&checksum.to_le_bytes());
            std::fs::write(path, altered.concat()).unwrap();
            let violations = Chain::open(&backups.files).unwrap().verify().unwrap().violations;
            assert_eq!(violations, ["between archived records 0 and 6 the archive does not match the log"]);
        }
    });
}
