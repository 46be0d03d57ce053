//! Checks that reads are linearizable. A read reflects every write that completed before it began, sees only committed states, and is
//! no older than any read that completed before it began. `acknowledged` checks the real-time order of writes.

use super::RowRead;
use super::acknowledged::Attempts;
use super::committed::{Committed, key_of};

/// Checks one read. `floor` is the lowest log index that a linearizable read may reflect. If it is `None`, the read may be stale, but
/// must still return a committed state.
pub fn read(
    committed: &Committed,
    attempts: &mut Attempts,
    floor: Option<u64>,
    row_read: &RowRead,
) -> Result<(), String> {
    let RowRead { digest, seq, row: (row, view) } = row_read;
    let at = if seq.0 == 0 && committed.upto(0).1 == *digest {
        (0, committed.steps.keys().next().map_or(0, |first| first - 1))
    } else {
        let known = committed.by_digest.get(&key_of(*digest));
        *known.ok_or_else(|| format!("a read saw a state at {seq} that was never committed"))?
    };
    if floor.is_some_and(|floor| at.1 < floor) {
        let floor = floor.unwrap_or_default();
        return Err(format!("a read saw entry {} although {floor} had completed before it began", at.1));
    }
    let expected = committed.row_at(row, at.0);
    if expected != view.as_ref() {
        return Err(format!("a read of {row:?} at {} saw {view:?} instead of {expected:?}", at.0));
    }
    if floor.is_some() {
        attempts.floor = attempts.floor.max(at.0);
    }
    Ok(())
}
