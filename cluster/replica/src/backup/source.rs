//! Streams a backup from a running member, for the node's backup route. The end position is fixed at the start. The log, the
//! snapshot, the ledger and the archive are then read incrementally, as fast as the consumer takes them.
//!
//! A backup neither blocks writes nor delays compaction. The log is sent first because it may be compacted in the meantime. If
//! that happens the backup fails, and a retry starts from a newer snapshot. The backup uses an existing snapshot file and does
//! not take a new one.
//!
//! Nor does a backup delay retention. The ledger and the archive are sent in alternation, each from its oldest record, so that the
//! backup is ahead of both trims as early as possible.

use std::io;

use holdfast_model::Seq;
use openraft::EntryPayload;

use super::head::{BackupKind, Head, Point};
use super::record::{Counts, Item, StateHead};
use crate::host::{Host, ProductionHost};
use crate::raft::RaftNode;
use crate::storage::archive::Archive;
use crate::storage::archive::block::BlockHeader;
use crate::storage::ledger::Ledger;
use crate::storage::log::Log;
use crate::storage::snapshot::{Chunks, SnapshotHead};
use crate::types::{ArchiveError, LedgerError};

/// The approximate size of each streamed part, in bytes.
const PART_BYTES: usize = 1 << 20;

/// How many times to try to open a snapshot. The chosen one may be deleted before it is opened, if two newer ones are taken in
/// between.
const OPEN_TRIES: usize = 3;

/// Why a backup could not be produced.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// This member has not yet bootstrapped or joined a cluster.
    #[error("this member belongs to no cluster yet")]
    NoCluster,
    /// The backup named as the base of an incremental backup is invalid for this cluster. The string says why.
    #[error("{0}")]
    Base(String),
    /// This member's ledger cannot supply the required records.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// This member's archive cannot supply the required records.
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// The log or the snapshot could not be read.
    #[error("the backup cannot be made: {0}")]
    Disk(#[from] io::Error),
}

/// A backup that is being streamed. Its methods do blocking I/O.
pub struct Backup<H: Host = ProductionHost> {
    head: Head,
    log: Log<H>,
    ledger: Ledger,
    archive: Archive,
    state: Option<StateSource<H>>,
    first_entry: u64,
    next: Stage,
    counts: Counts,
}

/// The state from which a backup's log starts.
enum StateSource<H: Host> {
    /// The empty state before the first entry.
    Empty,
    /// An existing snapshot file.
    Snapshot(Box<SnapshotHead>, Chunks<<H::Disk as crate::host::disk::Disk>::File>),
}

/// The part of the backup to emit next.
enum Stage {
    Head,
    /// The log entries from this index on.
    Entry(u64),
    State,
    Chunks,
    /// The ledger blocks after sequence number `seq`, and the archive blocks after position `archived`.
    Blocks {
        seq: Seq,
        archived: Seq,
    },
    Done,
}

impl<H: Host> Backup<H> {
    /// Starts a backup of `node` and fixes the position at which it will end.
    pub(crate) fn begin(
        node: &RaftNode<H>,
        kind: BackupKind,
        since: Option<&str>,
    ) -> Result<Self, BackupError> {
        let cluster = node.files.identity.cluster().ok_or(BackupError::NoCluster)?;
        let (end, at, archive_start) = node.state.look(|at| {
            let inventory = &at.inventory;
            let offset = inventory.utc_offset_ms().unwrap_or_default();
            let index = at.last.map_or(0, |last| last.index);
            let (digest, archive) = (inventory.digest().total(), inventory.archive_bounds());
            (
                Point { index, seq: inventory.last_seq(), digest, archived: archive.last },
                inventory.now().to_utc(offset),
                archive.start,
            )
        });
        let base =
            since.map(Head::parse).transpose().map_err(|error| BackupError::Base(error.to_string()))?;
        if let Some(base) = base.as_ref().filter(|base| base.cluster != cluster) {
            let text =
                format!("the base backup is of cluster {}, but this is cluster {cluster}", base.cluster);
            return Err(BackupError::Base(text));
        }
        let is_based_on_history = base.as_ref().map(|base| base.kind == BackupKind::History);
        match (kind, is_based_on_history) {
            (BackupKind::Plain, Some(true)) => {
                return Err(BackupError::Base(
                    "only a checkpoint or a history file can continue a history file".to_owned(),
                ));
            }
            (BackupKind::History, Some(false)) | (BackupKind::Checkpoint, None | Some(false)) => {
                return Err(BackupError::Base("the base must be a history file".to_owned()));
            }
            _ => {}
        }
        let base = base.map(|base| base.end);
        if let Some(base) = base.filter(|base| base.index > end.index) {
            let text = format!(
                "the base backup ends at entry {}, but this cluster is only at entry {}",
                base.index, end.index
            );
            return Err(BackupError::Base(text));
        }
        let ledger_start = node.ledger_start();
        let after = base.map_or(Seq(ledger_start.0.saturating_sub(1)), |base| base.seq);
        if after.next() < ledger_start {
            return Err(LedgerError::Compacted { oldest: ledger_start }.into());
        }
        if let Some(base) = base.filter(|base| base.archived.next() < archive_start) {
            let text = format!(
                "the base backup ends at archived record {}, but the archive now starts at {archive_start}: take a full backup",
                base.archived
            );
            return Err(BackupError::Base(text));
        }
        let (first_entry, state) = match kind {
            BackupKind::History => (end.index + 1, None),
            BackupKind::Checkpoint => Self::state_for(node, None)?,
            BackupKind::Plain => Self::state_for(node, base)?,
        };
        let head = Head {
            kind,
            cluster,
            member: node.peers.me().member.id,
            at,
            base,
            has_state: state.is_some(),
            ledger_start,
            archive_start,
            end,
        };
        let (log, ledger, archive) =
            (node.files.log.clone(), node.state.ledger.clone(), node.state.archive.clone());
        let counts = Counts::default();
        let backup = Backup { head, log, ledger, archive, state, first_entry, next: Stage::Head, counts };
        backup.check_ledger(after)?;
        backup.check_archive(backup.head.archive_after())?;
        Ok(backup)
    }

    /// Returns the first log index that the backup needs, and the state just before that index. The state is `None` if the base
    /// backup already provides it.
    fn state_for(node: &RaftNode<H>, base: Option<Point>) -> io::Result<(u64, Option<StateSource<H>>)> {
        let files = &node.files;
        for _ in 0..OPEN_TRIES {
            let purged = files.log.last_purged().map(|purged| purged.index);
            let reaches = |index: u64| purged.is_none_or(|purged| purged <= index);
            if let Some(base) = base.filter(|base| reaches(base.index)) {
                return Ok((base.index + 1, None));
            }
            if purged.is_none() {
                return Ok((0, Some(StateSource::Empty)));
            }
            let Some(file) = files.snapshots.oldest(|last| reaches(last.index)) else { continue };
            match files.snapshots.chunks(&file.name) {
                Ok((head, chunks)) => {
                    let first = head.last.map_or(0, |last| last.index + 1);
                    return Ok((first, Some(StateSource::Snapshot(Box::new(head), chunks))));
                }
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => return Err(error),
            }
        }
        Err(io::Error::other("no snapshot is recent enough to cover the compacted log: try again"))
    }

    /// Makes a history file end where the file with the header `until` begins, so that it can replace a lost one. A block never
    /// spans two log entries, so none needs to be cut.
    ///
    /// # Errors
    /// Fails if `until` is not based on a history file of this cluster, or if its position has been trimmed.
    pub fn until(mut self, until: &str) -> Result<Self, BackupError> {
        let refuse = |why: &str| Err(BackupError::Base(format!("until: {why}")));
        let next = Head::parse(until).map_err(|error| BackupError::Base(format!("until: {error}")))?;
        let head = &mut self.head;
        if head.kind != BackupKind::History {
            return refuse("only a history file can end in the past");
        }
        let Some(end) = next.base.filter(|_| next.kind != BackupKind::Plain && next.cluster == head.cluster)
        else {
            return refuse("the file is not based on a history file of this cluster");
        };
        let is_within = |earlier: &Point, later: &Point| {
            earlier.index <= later.index && earlier.seq <= later.seq && earlier.archived <= later.archived
        };
        if !is_within(&head.base.unwrap_or_default(), &end) || !is_within(&end, &head.end) {
            return refuse("the file does not begin between the base and the present");
        }
        if end.seq.next() < head.ledger_start || end.archived.next() < head.archive_start {
            return refuse("the cluster has trimmed the records before that file");
        }
        (head.end, head.at) = (end, next.at);
        Ok(self)
    }

    /// Returns the backup's header.
    pub fn head(&self) -> &Head {
        &self.head
    }

    /// Returns the next part, about 1 MiB, or `None` once the backup is complete. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if required data has since been compacted or cannot be read. The parts returned so far are then not a valid
    /// backup.
    pub fn next_part(&mut self) -> Result<Option<Vec<u8>>, BackupError> {
        let mut out = Vec::new();
        while out.len() < PART_BYTES {
            match self.next {
                Stage::Head => {
                    out.extend_from_slice(format!("{}\n", self.head).as_bytes());
                    self.next = Stage::Entry(self.first_entry);
                }
                Stage::Entry(index) => self.next = self.put_entries(index, &mut out)?,
                Stage::State => self.next = self.put_state(&mut out),
                Stage::Chunks => self.next = self.put_chunk(&mut out)?,
                Stage::Blocks { seq, archived } => self.next = self.put_blocks(seq, archived, &mut out)?,
                Stage::Done => break,
            }
        }
        Ok(Some(out).filter(|out| !out.is_empty()))
    }

    fn put_entries(&mut self, index: u64, out: &mut Vec<u8>) -> Result<Stage, BackupError> {
        if index > self.head.end.index {
            return Ok(Stage::State);
        }
        let entries = self.log.read_blocking(index)?;
        let mut next = index;
        for entry in entries.into_iter().take_while(|entry| entry.log_id.index() <= self.head.end.index) {
            if entry.log_id.index() != next {
                break;
            }
            let bytes = match entry.payload {
                EntryPayload::Normal(proposal) => proposal.bytes,
                EntryPayload::Blank | EntryPayload::Membership(_) => bytes::Bytes::new(),
            };
            Item::Entry { index: next, bytes }.put(out);
            self.counts.entries += 1;
            next += 1;
        }
        if next == index {
            return Err(io::Error::other("the log was compacted during the backup: try again").into());
        }
        Ok(Stage::Entry(next))
    }

    fn put_state(&mut self, out: &mut Vec<u8>) -> Stage {
        let empty = StateHead::empty();
        let (head, next) = match &self.state {
            None => return self.blocks(),
            Some(StateSource::Empty) => (empty, self.blocks()),
            Some(StateSource::Snapshot(head, _)) => {
                let SnapshotHead { last, seq, digest, .. } = **head;
                (StateHead { index: last.map(|last| last.index), seq, digest }, Stage::Chunks)
            }
        };
        Item::State(Box::new(head)).put(out);
        next
    }

    fn put_chunk(&mut self, out: &mut Vec<u8>) -> Result<Stage, BackupError> {
        let Some(StateSource::Snapshot(_, chunks)) = &mut self.state else { return Ok(self.blocks()) };
        if let Some(chunk) = chunks.next() {
            Item::Chunk(chunk.into()).put(out);
            self.counts.chunks += 1;
            return Ok(Stage::Chunks);
        }
        if let Some(StateSource::Snapshot(_, chunks)) = self.state.take() {
            chunks.finish()?;
        }
        Ok(self.blocks())
    }

    fn blocks(&self) -> Stage {
        Stage::Blocks { seq: self.head.ledger_after(), archived: self.head.archive_after() }
    }

    fn put_blocks(&mut self, seq: Seq, archived: Seq, out: &mut Vec<u8>) -> Result<Stage, BackupError> {
        if seq >= self.head.end.seq && archived >= self.head.end.archived {
            Item::End(self.counts).put(out);
            return Ok(Stage::Done);
        }
        Ok(Stage::Blocks {
            seq: self.put_ledger_blocks(seq, out)?,
            archived: self.put_archive_blocks(archived, out)?,
        })
    }

    /// Returns the last sequence number that has been sent.
    fn put_ledger_blocks(&mut self, after: Seq, out: &mut Vec<u8>) -> Result<Seq, BackupError> {
        let upto = self.head.end.seq;
        if after >= upto {
            return Ok(after);
        }
        self.check_ledger(after)?;
        let mut reached = after;
        for (first, bytes) in self.ledger.blocks(after, upto, PART_BYTES)? {
            let last = Ledger::last_in(&bytes)?;
            if first > reached.next() || last <= reached {
                break;
            }
            Item::Block { first, bytes }.put(out);
            self.counts.blocks += 1;
            reached = last;
        }
        if reached == after {
            return Err(LedgerError::Compacted { oldest: self.ledger.start() }.into());
        }
        Ok(reached)
    }

    /// Returns the last position that has been sent.
    fn put_archive_blocks(&self, after: Seq, out: &mut Vec<u8>) -> Result<Seq, BackupError> {
        let upto = self.head.end.archived;
        if after >= upto {
            return Ok(after);
        }
        let mut reached = after;
        for (first, bytes) in self.archive.blocks(after, upto, PART_BYTES).map_err(ArchiveError::from)? {
            let last = BlockHeader::of(&bytes).map_err(ArchiveError::from)?.last;
            if first > reached.next() || last <= reached {
                break;
            }
            Item::ArchiveBlock(bytes).put(out);
            reached = last;
        }
        if reached == after {
            self.check_archive(after)?;
            return Err(ArchiveError::Unreadable(format!("record {} is missing", after.next())).into());
        }
        Ok(reached)
    }

    /// Fails if this member's archive lacks any record that the backup needs after position `after`.
    fn check_archive(&self, after: Seq) -> Result<(), BackupError> {
        let upto = self.head.end.archived;
        if after >= upto {
            return Ok(());
        }
        if after.next() < self.archive.start() {
            return Err(io::Error::other("the archive was trimmed during the backup: try again").into());
        }
        self.archive.check_gap(after.next(), upto).map_err(|error| {
            let lost = self.archive.lost();
            lost.map_or_else(|| error.into(), |(first, last)| ArchiveError::Lost { first, last }).into()
        })
    }

    /// Fails if this member's ledger is missing any record with a sequence number above `after`.
    fn check_ledger(&self, after: Seq) -> Result<(), LedgerError> {
        match self.ledger.gap() {
            Some((missing, upto)) if upto > after => Err(LedgerError::Rebuilding { after: missing, upto }),
            _ => Ok(()),
        }
    }
}

impl StateHead {
    /// Returns the snapshot metadata of the empty inventory that precedes the first log entry.
    fn empty() -> Self {
        let digest = holdfast_model::Inventory::new().digest();
        Self { index: None, seq: Seq(0), digest }
    }
}
