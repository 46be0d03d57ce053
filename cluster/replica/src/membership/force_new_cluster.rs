//! Disaster recovery after permanent quorum loss: turns one survivor into a single-member cluster. An operator invokes it through
//! `force_new_cluster`.
//!
//! Every entry in the survivor's log is treated as committed, since no other member is left to contradict it. The new cluster
//! gets a new id, so the feed gets a new epoch and members of the old cluster are rejected.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{Inventory, codec};
use openraft::EntryPayload;

use crate::host::Host;
use crate::storage::LEDGER_DIR;
use crate::storage::applied_state::State;
use crate::storage::archive::Archive;
use crate::storage::identity::Identity;
use crate::storage::ledger::Ledger;
use crate::storage::log::Log;
use crate::storage::snapshot::{SnapshotHead, Snapshots};
use crate::types::{ClusterId, LogIdRecord, Member, MembershipRecord, Peer, StartError};

/// Rewrites the files of a stopped member so that it starts as the only member of cluster `new_id`. Returns a summary for the
/// operator.
///
/// # Errors
/// Fails if the files cannot be read or written, or hold nothing to recover.
pub fn force_single_member<H: Host>(
    disk: &H::Disk,
    data_dir: &std::path::Path,
    me: &Member,
    new_id: u128,
) -> Result<String, StartError> {
    let identity = Identity::open(disk.clone(), me.id).map_err(fail)?;
    let Some(old) = identity.cluster() else {
        return Err(StartError("this member belongs to no cluster: there is nothing to recover".to_owned()));
    };
    let snapshots = Snapshots::open(disk.clone()).map_err(fail)?;
    let (mut inventory, mut last) = match snapshots.load_newest().map_err(fail)? {
        Some((head, inventory)) => (inventory, head.last),
        None => (Inventory::new(), None),
    };
    let log = Log::<H>::open(disk.clone()).map_err(fail)?;
    let purged = log.last_purged();
    if purged > last {
        return Err(StartError(format!(
            "the log starts after entry {}, and no intact snapshot reaches that far: recover another member, or restore a backup",
            purged.map_or(0, |id| id.index)
        )));
    }
    let (ledger, aside) =
        Ledger::open(&data_dir.join(LEDGER_DIR)).map_err(|error| StartError(error.to_string()))?;
    let (archive, _) = Archive::open(data_dir).map_err(|error| StartError(error.to_string()))?;
    State::note_snapshot(&ledger, &archive, &inventory).map_err(|error| StartError(error.to_string()))?;
    let replayed = replay(&log, (&ledger, &archive), &mut inventory, &mut last)?;
    let Some(last) = last else {
        return Err(StartError("this member has applied nothing: there is nothing to recover".to_owned()));
    };
    // The ledger may hold movements from entries that the log has lost. New movements will reuse their sequence numbers.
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
    let frozen = inventory.freeze();
    let head = SnapshotHead { last: Some(last), membership, seq: frozen.last_seq(), digest: frozen.digest() };
    // The cluster id changes first. A crash between these steps then leaves a member that can be recovered again, never one that
    // leads alone under the old id.
    identity.refound(ClusterId(new_id)).map_err(fail)?;
    snapshots.write(head, &frozen).map_err(fail)?;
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
         committed, up to entry {} and movement {}; start it, and add members with --join{lost}",
        me.id,
        ClusterId(new_id),
        last.index,
        inventory.last_seq()
    ))
}

/// Applies the log entries after the snapshot and returns how many there were.
fn replay<H: Host>(
    log: &Log<H>,
    (ledger, archive): (&Ledger, &Archive),
    inventory: &mut Inventory,
    last: &mut Option<LogIdRecord>,
) -> Result<u64, StartError> {
    let mut replayed = 0;
    loop {
        let next = last.map_or(0, |last| last.index + 1);
        let entries = log.read_blocking(next).map_err(fail)?;
        if entries.is_empty() {
            return Ok(replayed);
        }
        for entry in entries {
            if let EntryPayload::Normal(proposal) = &entry.payload {
                let entry =
                    codec::decode_fast(&proposal.bytes).map_err(|error| StartError(error.to_string()))?;
                let archived = inventory.archive_bounds().last;
                let applied = inventory.apply_unasked(&entry);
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
