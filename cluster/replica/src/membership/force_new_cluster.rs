//! Disaster recovery after permanent quorum loss: turns one survivor into a single-member cluster. An operator invokes it through
//! `force_new_cluster`.
//!
//! Every entry in the survivor's log is treated as committed, since no other member is left to contradict it. The new cluster
//! gets a new id, so the feed gets a new epoch and members of the old cluster are rejected.
//!
//! It is also the way out of an entry that crashes every member. The log is then cut before that entry. Skipping it alone would be
//! unsafe, because later commands name ledger records and archive positions by number, and those numbers would shift.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{Inventory, codec};
use openraft::EntryPayload;

use super::discarded_entries;
use crate::host::Host;
use crate::storage::LEDGER_DIR;
use crate::storage::applied_state::State;
use crate::storage::archive::Archive;
use crate::storage::identity::{Identity, ReplacedCluster};
use crate::storage::ledger::Ledger;
use crate::storage::log::Log;
use crate::storage::snapshot::{SnapshotHead, Snapshots, check_loadable};
use crate::types::{
    ClusterId, LogIdRecord, Member, MembershipRecord, NodeId, Peer, StartError, catch_panic, crashing_entry,
    stranded_units_warning,
};

/// How a recovery replays the survivor's log.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct ReplayOptions {
    /// The index of the first entry that is discarded instead of applied.
    pub discard_from: Option<u64>,
    /// Called with the index of each entry before it is applied, which identifies one that hangs or exhausts memory.
    pub before_entry: Option<fn(u64)>,
    /// Whether the recovered member stops the members of the old cluster.
    pub fence: bool,
}

/// Rewrites the files of a stopped member so that it starts as the only member of cluster `new_id`. Returns a summary for the
/// operator.
///
/// # Errors
/// Fails if the files cannot be read or written, or hold nothing to recover.
pub fn force_single_member<H: Host>(
    disk: &H::Disk,
    data_dir: &std::path::Path,
    me: &Member,
    options: ReplayOptions,
    new_id: u128,
) -> Result<String, StartError> {
    let identity = Identity::open(disk.clone(), me.id).map_err(fail)?;
    let Some(old) = identity.cluster() else {
        return Err(StartError("this member belongs to no cluster: there is nothing to recover".to_owned()));
    };
    let snapshots = Snapshots::open(disk.clone()).map_err(fail)?;
    let log = Log::<H>::open(disk.clone()).map_err(fail)?;
    let loaded = snapshots.load_for(&log, "recover another member, or restore a backup").map_err(fail)?;
    let (mut inventory, mut last, mut old_peers) = match loaded {
        Some((head, inventory)) => (inventory, head.last, head.membership.peers),
        None => (Inventory::new(), None, BTreeMap::new()),
    };
    options.discard_from.map_or(Ok(()), |first| check_discardable(first, last, log.last_id()))?;
    let (ledger, aside) =
        Ledger::open(&data_dir.join(LEDGER_DIR)).map_err(|error| StartError(error.to_string()))?;
    let (archive, _) = Archive::open(data_dir).map_err(|error| StartError(error.to_string()))?;
    State::note_snapshot(&ledger, &archive, &inventory).map_err(|error| StartError(error.to_string()))?;
    let replayed = replay(&log, (&ledger, &archive), &mut inventory, &mut last, &mut old_peers, options)?;
    let Some(last) = last else {
        return Err(StartError("this member has applied nothing: there is nothing to recover".to_owned()));
    };
    let frozen = inventory.freeze();
    check_loadable(&frozen).map_err(|cause| {
        StartError(format!(
            "the state after entry {} would not load from a snapshot ({cause}), so nothing was recovered: go back to an earlier \
             entry with --discard-from, or restore a backup",
            last.index
        ))
    })?;
    let mut notes = String::new();
    if let Some(first) = options.discard_from {
        let path = data_dir.join(format!("discarded-{}.txt", ClusterId(new_id).epoch()));
        let listed = discarded_entries::list(&log, first, &path)
            .map_err(|error| StartError(format!("cannot list the entries in {}: {error}", path.display())))?;
        notes = format!("; {listed}");
        let applied = ledger.last_seq().map_err(|error| StartError(error.to_string()))?;
        notes.extend((applied > inventory.last_seq()).then(|| {
            format!(
                "; warning: those entries had written movements up to {applied}: unless entry {first} is the one that crashed, \
                 acknowledged writes are lost, so recover again from your copy of the directory"
            )
        }));
    }
    notes.extend(stranded_units_warning(&frozen).map(|warning| format!("; warning: {warning}")));
    // The ledger may hold movements from entries that are lost or discarded. New movements will reuse their sequence numbers.
    ledger.drop_after(inventory.last_seq()).map_err(|error| StartError(error.to_string()))?;
    ledger.flush().map_err(|error| StartError(error.to_string()))?;
    // The new cluster gives the positions of discarded entries to other records.
    let archived = inventory.archive_bounds().last;
    if archive.indexed() > archived {
        archive.clear_index().map_err(|error| StartError(error.to_string()))?;
    }
    archive
        .drop_after(archived)
        .and_then(|()| archive.flush())
        .map_err(|error| StartError(error.to_string()))?;
    let peer = Peer { member: me.clone(), incarnation: identity.incarnation() };
    let membership = MembershipRecord {
        log_id: Some(last),
        voters: vec![BTreeSet::from([me.id])],
        peers: BTreeMap::from([(me.id, peer)]),
    };
    let head = SnapshotHead { last: Some(last), membership, seq: frozen.last_seq(), digest: frozen.digest() };
    let mut replaced = Vec::new();
    if options.fence {
        old_peers.remove(&me.id);
        let peers = old_peers.into_values().map(|peer| peer.member.peer).collect();
        replaced.extend(identity.replaced().cloned().chain([ReplacedCluster { cluster: old, peers }]));
        notes.push_str("; it fences the old cluster's members while it runs");
    }
    identity.set_replaced(&replaced).map_err(fail)?;
    // The cluster id changes first. A crash between these steps then leaves a member that can be recovered again, never one that
    // leads alone under the old id.
    identity.refound(ClusterId(new_id)).map_err(fail)?;
    snapshots.write(head, frozen.clone()).map_err(fail)?;
    // An older snapshot is no fallback without the log, and has the old membership.
    snapshots.retain_newest(1).map_err(fail)?;
    log.forget_entries().map_err(fail)?;
    // Any entries lost to corruption are now gone for good, since there is no peer to catch up from.
    log.clear_suspect().map_err(fail)?;
    let lost = match (&aside, ledger.gap()) {
        (None, None) => String::new(),
        (aside, gap) => {
            let (after, upto) = gap.unwrap_or_default();
            let aside = aside.as_deref().unwrap_or("incomplete");
            format!("; the ledger was {aside}: movements after {after} and up to {upto} are lost")
        }
    };
    let lost = match archive.gap() {
        None => lost,
        Some((after, upto)) => format!("{lost}; archived records after {after} and up to {upto} are lost"),
    };
    Ok(format!(
        "member {} is now the only member of cluster {} (it was in {old}): {replayed} log entries were taken as \
         committed, up to entry {} and movement {}; start it, and add members with --join{lost}{notes}",
        me.id,
        ClusterId(new_id),
        last.index,
        inventory.last_seq()
    ))
}

/// Fails unless the entry `first` follows the `snapshot`, and is in the log that ends at `end`.
fn check_discardable(
    first: u64,
    snapshot: Option<LogIdRecord>,
    end: Option<LogIdRecord>,
) -> Result<(), StartError> {
    let [applied, end] = [snapshot, end].map(|id| id.map_or(0, |id| id.index));
    let problem = if first <= applied {
        format!(
            "the entries up to {applied} are part of this member's starting state; restore a backup to go back further"
        )
    } else if first > end {
        format!(
            "this member's log ends at entry {end}; check the index, or recover a member that has the entry"
        )
    } else {
        return Ok(());
    };
    Err(StartError(format!("cannot discard from entry {first}: {problem}")))
}

/// Applies the log entries after the snapshot and returns how many there were. Adds the members that they name to `peers`.
fn replay<H: Host>(
    log: &Log<H>,
    (ledger, archive): (&Ledger, &Archive),
    inventory: &mut Inventory,
    last: &mut Option<LogIdRecord>,
    peers: &mut BTreeMap<NodeId, Peer>,
    options: ReplayOptions,
) -> Result<u64, StartError> {
    let mut replayed = 0;
    loop {
        let next = last.map_or(0, |last| last.index + 1);
        let entries = log.read_blocking(next).map_err(fail)?;
        if entries.is_empty() {
            return Ok(replayed);
        }
        for entry in entries {
            let index = entry.log_id.index();
            if options.discard_from == Some(index) {
                return Ok(replayed);
            }
            if let Some(report) = options.before_entry {
                report(index);
            }
            if let EntryPayload::Membership(membership) = &entry.payload {
                peers.extend(membership.nodes().map(|(id, peer)| (*id, peer.clone())));
            }
            if let EntryPayload::Normal(proposal) = &entry.payload {
                let entry = codec::decode_fast(&proposal.bytes).map_err(|error| {
                    StartError(format!(
                        "log entry {index} cannot be decoded ({error}): use the release that wrote it"
                    ))
                })?;
                let archived = inventory.archive_bounds().last;
                let applied = catch_panic(|| inventory.apply_unasked(&entry))
                    .map_err(|panic| StartError(crashing_entry(index, &panic)))?;
                archive.append(inventory, archived).map_err(|error| StartError(error.to_string()))?;
                if !applied.records.is_empty() {
                    ledger.append(&applied.records).map_err(|error| StartError(error.to_string()))?;
                }
            }
            *last = Some(LogIdRecord::of::<H>(&entry.log_id));
            replayed += 1;
        }
    }
}

fn fail(error: std::io::Error) -> StartError {
    StartError(error.to_string())
}
