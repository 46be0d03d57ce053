//! The Raft state machine that openraft drives. It applies committed entries to the model in order, and builds and installs
//! snapshots. All inventory rules are in the model.

use std::io;
use std::sync::Arc;

use futures_util::{Stream, StreamExt};
use holdfast_model::{Entry, Frozen, MODEL_VERSION, codec};
use openraft::alias::{LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend, RaftSnapshotBuilder};

use crate::host::disk::Disk;
use crate::host::{Host, detach};
use crate::raft::clock::Clock;
use crate::storage::applied_state::{At, State};

use crate::storage::log::Log;
use crate::storage::snapshot::{FailedCheck, SnapshotFile, SnapshotHead, Snapshots};
use crate::types::{LogIdRecord, MembershipRecord, Types, catch_panic, crashing_entry, is_heavy};
use openraft::alias::InstantOf;

/// Adapts this member's applied state to openraft's state machine interface.
pub struct Machine<H: Host> {
    pub state: Arc<State>,
    /// The cluster clock, which is updated from the timestamp of each applied entry.
    pub clock: Arc<Clock<InstantOf<Types<H>>>>,
    pub snapshots: Arc<Snapshots<H::Disk>>,
    pub disk: H::Disk,
    /// The Raft log, which is flushed before each snapshot. That is needed because an entry can be committed by a quorum and
    /// applied before it is durable locally.
    pub log: Log<H>,
    /// The wall clock. Only a deliberate bug, which the tests must detect, reads it in place of cluster time.
    #[cfg(feature = "planted-bugs")]
    pub wall: crate::host::WallClock,
}

impl<H: Host> Machine<H> {
    fn apply_one(
        &self,
        entry: openraft::alias::EntryOf<Types<H>>,
        has_responder: bool,
    ) -> io::Result<<Types<H> as openraft::RaftTypeConfig>::R> {
        let last = LogIdRecord::of::<H>(&entry.log_id);
        match entry.payload {
            EntryPayload::Blank => self.state.pass(last, None),
            EntryPayload::Membership(membership) => {
                let record =
                    MembershipRecord { log_id: Some(last), ..MembershipRecord::of_plain(&membership) };
                self.state.pass(last, Some(record));
            }
            EntryPayload::Normal(proposal) => {
                let made = proposal.entry.as_ref().and_then(|made| made.lock().take());
                let is_own = made.is_some();
                let entry = match made {
                    Some(entry) => entry,
                    None => codec::decode_fast(&proposal.bytes)
                        .map_err(|error| unsupported_entry(last.index, &error.to_string()))?,
                };
                if let Some(version) = unsupported_model_version(&entry) {
                    return Err(unsupported_entry(last.index, &format!("model version {version}")));
                }
                #[cfg(feature = "planted-bugs")]
                let entry = self.stamped_anew(entry);
                let apply = || self.state.apply(last, &entry, (proposal.bytes.len(), has_responder));
                // The simulator must see a panic as one, because it expects members to stop on errors.
                let applied = if self.state.is_observed() { Ok(apply()) } else { catch_panic(apply) };
                let applied =
                    applied.map_err(|panic| io::Error::other(crashing_entry(last.index, &panic)))?;
                let applied = applied.map_err(io::Error::other)?;
                self.clock.observe(entry.stamp, is_own);
                if let Some(before) = applied.trim_before {
                    self.state.ledger.trim(before).map_err(io::Error::other)?;
                }
                return Ok(Some(Box::new(applied)));
            }
        }
        Ok(None)
    }
}

#[cfg(feature = "planted-bugs")]
impl<H: Host> Machine<H> {
    fn stamped_anew(&self, entry: Entry) -> Entry {
        if !holdfast_model::planted::is(holdfast_model::planted::Bug::WallClockInApply) {
            return entry;
        }
        let stamp = holdfast_model::ClusterTime((self.wall)().0.unsigned_abs());
        Entry { stamp, ..entry }
    }
}

/// Builds the error that stops this member at an entry written by a newer release. Continuing would make its state diverge.
fn unsupported_entry(index: u64, what: &str) -> io::Error {
    io::Error::other(format!(
        "the log has an entry that this release does not know (entry {index}: {what}): start a later release"
    ))
}

/// Returns the model version (version of the state machine's rules) that one of the entry's commands requires, if this release does
/// not support that version.
fn unsupported_model_version(entry: &Entry) -> Option<u32> {
    let mut versions = entry.requests.iter().map(|request| request.command.model_version());
    versions.find(|version| *version > MODEL_VERSION)
}

impl<H: Host> RaftStateMachine<Types<H>> for Machine<H> {
    type SnapshotData = SnapshotFile;
    type SnapshotBuilder = Builder<H>;

    async fn applied_state(
        &mut self,
    ) -> Result<(Option<LogIdOf<Types<H>>>, StoredMembershipOf<Types<H>>), io::Error> {
        let (last, membership) = self.state.look(|at| (at.last, at.membership.clone()));
        Ok((last.map(LogIdRecord::log_id::<H>), membership.stored::<H>()?))
    }

    async fn apply<Strm>(&mut self, mut entries: Strm) -> Result<(), io::Error>
    where
        Strm: Stream<Item = Result<EntryResponder<Types<H>>, io::Error>> + Unpin + OptionalSend,
    {
        while let Some(next) = entries.next().await {
            let (entry, responder) = next?;
            if is_heavy(&entry.payload) {
                // Let replication send the new commit index first, so that followers apply this entry concurrently. A follower
                // with a backlog of such entries handles heartbeats between them.
                tokio::task::yield_now().await;
            }
            let reply = self.apply_one(entry, responder.is_some())?;
            if let Some(responder) = responder {
                responder.send(reply);
            }
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, _force: bool) -> Option<Self::SnapshotBuilder> {
        Some(self.get_snapshot_builder().await)
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        let (frozen, last, membership) =
            self.state.look(|at| (at.inventory.freeze(), at.last, at.membership.clone()));
        self.state.snapshot_begun();
        let head = SnapshotHead { last, membership, seq: frozen.last_seq(), digest: frozen.digest() };
        Builder {
            content: Some((head, frozen)),
            state: self.state.clone(),
            snapshots: self.snapshots.clone(),
            disk: self.disk.clone(),
            log: self.log.clone(),
        }
    }

    async fn install_snapshot(
        &mut self,
        _meta: &SnapshotMetaOf<Types<H>>,
        snapshot: SnapshotFile,
    ) -> Result<(), io::Error> {
        let snapshots = self.snapshots.clone();
        let file = snapshot.clone();
        let state = self.state.clone();
        let load = move || {
            let (head, inventory) = snapshots.take_loaded(&file)?;
            State::note_snapshot(&state.ledger, &state.archive, &inventory).map_err(io::Error::other)?;
            Ok::<_, io::Error>((head, inventory))
        };
        let (head, inventory) = self.disk.run(load).await?;
        self.snapshots.note(snapshot);
        self.clock.observe(inventory.now(), false);
        let old = self.state.replace(At::new(inventory, head.last, head.membership));
        // Freeing a large state is slow, so do it in the background.
        let disk = self.disk.clone();
        detach::<H>(async move { disk.run_in_background(move || drop(old)).await });
        Ok(())
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> Result<Option<SnapshotOf<Types<H>, SnapshotFile>>, io::Error> {
        self.snapshots.newest().map(snapshot_of::<H>).transpose()
    }
}

/// Writes one snapshot while entries continue to be applied.
pub struct Builder<H: Host> {
    /// The metadata and inventory to write to the snapshot. They are moved into the background job that writes the file, so that
    /// the slow drop of a large inventory also happens in the background.
    content: Option<(SnapshotHead, Frozen)>,
    state: Arc<State>,
    snapshots: Arc<Snapshots<H::Disk>>,
    disk: H::Disk,
    log: Log<H>,
}

impl<H: Host> RaftSnapshotBuilder<Types<H>> for Builder<H> {
    type SnapshotData = SnapshotFile;

    async fn build_snapshot(&mut self) -> Result<SnapshotOf<Types<H>, SnapshotFile>, io::Error> {
        let (state, snapshots) = (self.state.clone(), self.snapshots.clone());
        let (head, frozen) = self.content.take().expect("a builder writes one snapshot");
        // The ledger, archive and log must be durable through this index before the snapshot is, and the log is purged last. If a
        // power loss left the snapshot ahead of the log, the log would restart after it and no longer reach back to the previous
        // snapshot, so there would be no fallback.
        self.disk.run(move || state.flush()).await.map_err(io::Error::other)?;
        self.log.flush().await?;
        let nothing = SnapshotHead { last: None, ..head.clone() };
        match self.disk.run_in_background(move || snapshots.write(head, frozen)).await {
            Err(error) if FailedCheck::is_cause_of(&error) => {
                tracing::error!(%error, "a snapshot failed its check; the log is not compacted until one passes");
                // An error would stop the member. openraft ignores a result that is not newer than its current snapshot.
                snapshot_of::<H>(SnapshotFile { name: String::new(), head: nothing, size_bytes: 0 })
            }
            written => snapshot_of::<H>(written?),
        }
    }
}

/// Wraps a snapshot file in openraft's snapshot type.
///
/// # Errors
/// Fails if the snapshot's membership is invalid.
pub fn snapshot_of<H: Host>(file: SnapshotFile) -> io::Result<SnapshotOf<Types<H>, SnapshotFile>> {
    let meta = SnapshotMetaOf::<Types<H>> {
        last_log_id: file.head.last.map(LogIdRecord::log_id::<H>),
        last_membership: file.head.membership.clone().stored::<H>()?,
    };
    Ok(SnapshotOf::<Types<H>, SnapshotFile> { meta, snapshot: file })
}
