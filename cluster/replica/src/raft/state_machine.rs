//! The state machine that the consensus library drives: feeds committed entries to the model, one after another,
//! and takes and installs snapshots. It decides nothing itself.

use std::io;
use std::sync::Arc;

use futures_util::{Stream, StreamExt};
use holdfast_model::{Entry, Frozen, MODEL_VERSION, codec};
use openraft::alias::{LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend, RaftSnapshotBuilder};

use crate::host::disk::Disk;
use crate::host::{Host, detach};
use crate::raft::cluster_clock::Clock;
use crate::storage::applied_state::{At, State};
use crate::storage::ledger::Ledger;
use crate::storage::log::Log;
use crate::storage::snapshot::{SnapshotFile, SnapshotHead, Snapshots};
use crate::types::{LogIdRecord, MembershipRecord, Types, is_heavy};
use openraft::alias::InstantOf;

/// The applied state of one member, as the consensus library drives it.
pub struct Machine<H: Host> {
    /// What was applied.
    pub state: Arc<State>,
    /// Reads cluster time from the stamps that pass by.
    pub clock: Arc<Clock<InstantOf<Types<H>>>>,
    /// Snapshot files.
    pub snapshots: Arc<Snapshots<H::Disk>>,
    /// Where they are.
    pub disk: H::Disk,
    /// What was applied is in it, and may not be durable there yet: a majority had it.
    pub log: Log<H>,
    /// What a planted bug takes for cluster time.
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
                        .map_err(|error| unsupported_entry(&error.to_string()))?,
                };
                if let Some(version) = unsupported_model_version(&entry) {
                    return Err(unsupported_entry(&format!("model version {version}")));
                }
                #[cfg(feature = "planted-bugs")]
                let entry = self.stamped_anew(entry);
                let applied = self.state.apply(last, &entry, (proposal.bytes.len(), has_responder));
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

/// What stops a member of an older release: the others could read what it cannot, and it would not decide as they do.
fn unsupported_entry(what: &str) -> io::Error {
    io::Error::other(format!(
        "the log has an entry that this release does not know ({what}): start a later release"
    ))
}

/// The version of the rules that an entry raises them to, when it is not known here.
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
            if responder.is_some() && is_heavy(&entry.payload) {
                // The peers are told first that it is committed, and apply it at the same time.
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
            ledger: self.state.ledger.clone(),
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
        let ledger = self.state.ledger.clone();
        let load = move || {
            let (head, inventory) = snapshots.take_loaded(&file)?;
            ledger.note_snapshot(inventory.last_seq(), inventory.ledger_start()).map_err(io::Error::other)?;
            Ok::<_, io::Error>((head, inventory))
        };
        let (head, inventory) = self.disk.run(load).await?;
        self.snapshots.note(snapshot);
        self.clock.observe(inventory.now(), false);
        let old = self.state.replace(At::new(inventory, head.last, head.membership));
        // To free a large state takes longer than anybody should wait.
        let disk = self.disk.clone();
        detach::<H>(async move { disk.run_aside(move || drop(old)).await });
        Ok(())
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> Result<Option<SnapshotOf<Types<H>, SnapshotFile>>, io::Error> {
        self.snapshots.newest().map(snapshot_of::<H>).transpose()
    }
}

/// Writes one snapshot while apply goes on.
pub struct Builder<H: Host> {
    /// Given away when it is written: whoever lets go of a large state last is busy for a while.
    content: Option<(SnapshotHead, Frozen)>,
    ledger: Ledger,
    snapshots: Arc<Snapshots<H::Disk>>,
    disk: H::Disk,
    log: Log<H>,
}

impl<H: Host> RaftSnapshotBuilder<Types<H>> for Builder<H> {
    type SnapshotData = SnapshotFile;

    async fn build_snapshot(&mut self) -> Result<SnapshotOf<Types<H>, SnapshotFile>, io::Error> {
        let (ledger, snapshots) = (self.ledger.clone(), self.snapshots.clone());
        let (head, frozen) = self.content.take().expect("a builder writes one snapshot");
        // The order of durability: ledger and log through this index first, then the snapshot; the log is cut last. A snapshot
        // ahead of its member's log would be all that is left after a loss of power: the log would begin anew after it, and
        // no longer reach back to the one before.
        self.disk.run(move || ledger.flush()).await.map_err(io::Error::other)?;
        self.log.flush().await?;
        let file = self.disk.run_aside(move || snapshots.write(head, &frozen)).await?;
        snapshot_of::<H>(file)
    }
}

/// A snapshot file as the consensus library sees it.
///
/// # Errors
/// When its membership makes no sense.
pub fn snapshot_of<H: Host>(file: SnapshotFile) -> io::Result<SnapshotOf<Types<H>, SnapshotFile>> {
    let meta = SnapshotMetaOf::<Types<H>> {
        last_log_id: file.head.last.map(LogIdRecord::log_id::<H>),
        last_membership: file.head.membership.clone().stored::<H>()?,
    };
    Ok(SnapshotOf::<Types<H>, SnapshotFile> { meta, snapshot: file })
}
