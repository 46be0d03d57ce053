//! Checks that each log index has the same entry, outcome and state digest on every member, across restarts.

use holdfast_model::{Applied, Digest, Entry, Inventory};
use holdfast_replica::NodeId;
use holdfast_replica::types::LogIdRecord;

use super::committed::Committed;

/// Compares the result of the first member that applies an entry with the oracle's own replay of that entry.
pub fn first(
    committed: &Committed,
    member: NodeId,
    own: &Applied,
    applied: &Applied,
    state: &Inventory,
) -> Result<(), String> {
    let (index, digest) = committed.last();
    if own != applied {
        return Err(format!(
            "member {member} at {index} produced {applied:?}, but the replay produced {own:?}"
        ));
    }
    same_digest(member, index, digest, state)
}

/// Compares a member's result for an entry with that of the first member that applied the same entry.
pub fn again(
    committed: &Committed,
    member: NodeId,
    at: LogIdRecord,
    entry: &Entry,
    applied: &Applied,
    state: &Inventory,
) -> Result<(), String> {
    let Some(step) = committed.steps.get(&at.index) else {
        return Err(format!("member {member} applied commands at {}, where another had none", at.index));
    };
    if step.at != at || step.entry != *entry {
        return Err(format!(
            "member {member} applied {at:?} with {} commands, another {:?} with {}",
            entry.requests.len(),
            step.at,
            step.entry.requests.len()
        ));
    }
    if step.applied != *applied {
        return Err(format!(
            "member {member} at {} produced {applied:?}, but another produced {:?}",
            at.index, step.applied
        ));
    }
    same_digest(member, at.index, step.digest, state)
}

/// Checks a state that a member loaded from a snapshot.
pub fn replaced(committed: &Committed, member: NodeId, index: u64, state: &Inventory) -> Result<(), String> {
    let (last, digest) = committed.upto(index);
    same_digest(member, last, digest, state)
}

/// Checks that a member's state digest matches that of the last committed entry, after all faults have been healed.
pub fn at_end(committed: &Committed, member: NodeId, digest: Digest) -> Result<(), String> {
    let (index, expected) = committed.last();
    if digest == expected {
        Ok(())
    } else {
        Err(format!("member {member} does not have the committed digest at {index}"))
    }
}

fn same_digest(member: NodeId, index: u64, expected: Digest, state: &Inventory) -> Result<(), String> {
    if state.digest() == expected {
        return Ok(());
    }
    let digest = state.digest();
    Err(format!("the digest of member {member} at {index} is {digest:?}, expected {expected:?}"))
}
