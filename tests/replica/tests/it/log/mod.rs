//! Tests the Raft log and vote storage through openraft's storage traits, including crash recovery.

mod damage;
mod failing;
mod file_disk;
mod group_commit;
mod model;
mod reading;
mod segments;
mod torn;
mod votes;

use std::io;

use bytes::Bytes;
use holdfast_replica::host::Host;
use holdfast_replica::host::disk::Disk;
use holdfast_replica::host::file_disk::FileDisk;
use holdfast_replica::storage::log::{Limits, Log};
use holdfast_replica::types::{LogIdRecord, Proposal, Types, VoteRecord};
use openraft::alias::{EntryOf, LogIdOf, OneshotReceiverOf};
use openraft::entry::RaftEntry;
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft::{EntryPayload, RaftLogReader};
use openraft_rt_tokio::TokioRuntime;

use crate::memory_disk::MemoryDisk;
use crate::memory_host::{InMemory, NoNetwork};

/// A [`Host`] whose disk stores the log in real files.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct OnFiles;

impl Host for OnFiles {
    type Runtime = TokioRuntime;
    type Disk = FileDisk;
    type Network = NoNetwork;
}

/// Limits under which a few entries fill a segment and no entry is cached.
const SMALL: Limits = Limits { segment_bytes: 400, cache_bytes: 0 };

fn id(term: u64, index: u64) -> LogIdRecord {
    LogIdRecord { term, index }
}

fn log_id<H: Host>(term: u64, index: u64) -> LogIdOf<Types<H>> {
    id(term, index).log_id::<H>()
}

/// Builds an entry whose payload names its term and index.
fn entry<H: Host>(term: u64, index: u64) -> EntryOf<Types<H>> {
    entry_of::<H>(term, index, format!("entry {index} of term {term}").into_bytes())
}

fn entry_of<H: Host>(term: u64, index: u64, bytes: Vec<u8>) -> EntryOf<Types<H>> {
    let proposal = Proposal { bytes: bytes.into(), entry: None };
    RaftEntry::new(log_id::<H>(term, index), EntryPayload::Normal(proposal))
}

fn entries<H: Host>(term: u64, indexes: std::ops::Range<u64>) -> Vec<EntryOf<Types<H>>> {
    indexes.map(|index| entry::<H>(term, index)).collect()
}

/// Starts an append, and returns a receiver for its result.
async fn begin_append<H: Host>(
    log: &mut Log<H>,
    entries: Vec<EntryOf<Types<H>>>,
) -> io::Result<OneshotReceiverOf<Types<H>, io::Result<()>>> {
    let (sender, receiver) = Types::<H>::oneshot();
    log.append(entries, IOFlushed::signal(sender)).await?;
    Ok(receiver)
}

/// Appends entries and waits until they are durable.
async fn append<H: Host>(log: &mut Log<H>, entries: Vec<EntryOf<Types<H>>>) -> io::Result<()> {
    let done = begin_append(log, entries).await?;
    done.await.unwrap_or_else(|_| Err(io::Error::other("the flush callback was dropped without a result")))
}

async fn vote<H: Host>(log: &mut Log<H>, term: u64) -> io::Result<()> {
    log.save_vote(&VoteRecord { term, node: 1, committed: true }.vote::<H>()).await
}

/// Opens the log on `disk`, and saves a vote for term 1 if it has no vote yet.
async fn opened<H: Host>(disk: &H::Disk, limits: Limits) -> Log<H> {
    let mut log = Log::open_with(disk.clone(), limits).unwrap();
    if log.read_vote().await.unwrap().is_none() {
        vote(&mut log, 1).await.unwrap();
    }
    log
}

/// Returns the log ID and payload of every entry.
async fn content<H: Host>(log: &mut Log<H>) -> Vec<(LogIdRecord, Bytes)> {
    let entries = log.try_get_log_entries(0..).await.unwrap();
    entries.into_iter().map(|entry| (LogIdRecord::of::<H>(&entry.log_id), proposal::<H>(entry))).collect()
}

fn proposal<H: Host>(entry: EntryOf<Types<H>>) -> Bytes {
    match entry.payload {
        EntryPayload::Normal(proposal) => proposal.bytes,
        EntryPayload::Blank | EntryPayload::Membership(_) => Bytes::new(),
    }
}

/// Returns what [`content`] should return for a log built from [`entries`] with the same arguments.
fn expected(term: u64, indexes: std::ops::Range<u64>) -> Vec<(LogIdRecord, Bytes)> {
    let read = |index| (id(term, index), proposal::<OnFiles>(entry::<OnFiles>(term, index)));
    indexes.map(read).collect()
}

async fn last_index<H: Host>(log: &mut Log<H>) -> Option<u64> {
    log.get_log_state().await.unwrap().last_log_id.map(|id| id.index())
}

/// Returns the names of the files on `disk` that start with `prefix`.
fn names<D: Disk>(disk: &D, prefix: &str) -> Vec<String> {
    disk.list().unwrap().into_iter().filter(|name| name.starts_with(prefix)).collect()
}
