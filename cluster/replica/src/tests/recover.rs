//! Tests `force_new_cluster`, which turns a surviving member's files into a new single-member cluster.

use holdfast_model::{Entry, Seq, codec};
use openraft::EntryPayload;
use openraft::alias::EntryOf;
use openraft::entry::RaftEntry;
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use tempfile::TempDir;

use super::{entry, inventory};
use crate::host::ProductionHost;
use crate::host::file_disk::FileDisk;
use crate::storage::LEDGER_DIR;
use crate::storage::identity::Identity;
use crate::storage::ledger::Ledger;
use crate::storage::log::Log;
use crate::types::{ClusterId, LogIdRecord, Member, Proposal, StartError, Types, VoteRecord};
use crate::{ReplayOptions, force_new_cluster};

fn logged((index, entry): (u64, Entry)) -> EntryOf<Types<ProductionHost>> {
    let proposal = Proposal { bytes: codec::encode(&entry).into(), entry: None };
    let id = LogIdRecord { term: 1, index }.log_id::<ProductionHost>();
    RaftEntry::new(id, EntryPayload::Normal(proposal))
}

/// Creates a member's data directory with these log entries, but no snapshot or ledger.
pub(super) async fn with_log(entries: Vec<Entry>) -> TempDir {
    let dir = TempDir::new().unwrap();
    let disk = FileDisk::open(dir.path()).unwrap();
    Identity::open_or_create(disk.clone(), 1, 7).unwrap().found(ClusterId(9)).unwrap();
    let mut log = Log::<ProductionHost>::open(disk).unwrap();
    log.save_vote(&VoteRecord { term: 1, node: 1, committed: true }.vote::<ProductionHost>()).await.unwrap();
    let (sender, durable) = Types::<ProductionHost>::oneshot();
    let entries: Vec<_> = (0..).zip(entries).map(logged).collect();
    log.append(entries, IOFlushed::signal(sender)).await.unwrap();
    durable.await.unwrap().unwrap();
    dir
}

/// Creates a member's data directory with `in_log` log entries, `in_ledger` ledger records and no snapshot.
async fn survivor(in_log: u64, in_ledger: u64) -> TempDir {
    let dir = with_log((1..=in_log).map(entry).collect()).await;
    let (ledger, _) = Ledger::open(&dir.path().join(LEDGER_DIR)).unwrap();
    for records in inventory(in_ledger).1 {
        ledger.append(&records).unwrap();
    }
    ledger.flush().unwrap();
    dir
}

pub(super) fn recover(dir: &TempDir) -> Result<String, StartError> {
    let (peer, http) = ("127.0.0.1:1".to_owned(), "127.0.0.1:2".to_owned());
    force_new_cluster(dir.path(), &Member { id: 1, peer, http }, ReplayOptions::default())
}

#[tokio::test]
async fn a_forced_cluster_drops_ledger_records_of_entries_missing_from_its_log() {
    let dir = survivor(3, 5).await;
    recover(&dir).unwrap();
    let (ledger, _) = Ledger::open(&dir.path().join(LEDGER_DIR)).unwrap();
    assert_eq!(ledger.last_seq().unwrap(), Seq(3));
}

#[tokio::test]
async fn forcing_a_cluster_fails_if_no_snapshot_covers_the_purged_log() {
    let dir = survivor(5, 5).await;
    let mut log = Log::<ProductionHost>::open(FileDisk::open(dir.path()).unwrap()).unwrap();
    log.purge(LogIdRecord { term: 1, index: 2 }.log_id::<ProductionHost>()).await.unwrap();
    drop(log);
    let refused = recover(&dir).unwrap_err().to_string();
    assert!(refused.contains("no intact snapshot reaches that far"), "{refused}");
}
