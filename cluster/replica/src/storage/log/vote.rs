//! Stores the Raft vote in two redundant files, separate from the log. Corruption of one copy, or of the log, therefore never
//! makes a member forget whom it voted for. The log's writer saves the vote, and recovery loads it.

use std::io;

use super::record::{self, Kind, RecordError};
use crate::host::disk::{Disk, read_whole, replace, replace_both};
use crate::types::VoteRecord;

/// The names of the two files that each store a copy of the vote. A vote is granted only once both are durable.
pub const FILES: [&str; 2] = ["vote-a", "vote-b"];

/// Writes both copies of a vote durably, in the time of two fsyncs.
///
/// # Errors
/// Returns any I/O error.
pub fn save<D: Disk>(disk: &D, vote: VoteRecord) -> io::Result<()> {
    let bytes = encode(vote);
    #[cfg(feature = "planted-bugs")]
    if holdfast_model::planted::is(holdfast_model::planted::Bug::ElectionOutrunsDisk) {
        return FILES.iter().try_for_each(|name| replace(disk, name, &bytes));
    }
    replace_both(disk, FILES, &bytes)
}

/// Loads the most recent vote, or `None` if none was ever saved. A copy that is corrupt, or stale after a crash, is repaired
/// from the other, so both are identical afterwards.
///
/// # Errors
/// Fails on an I/O error, or with a one-line instruction for the operator if no copy is intact.
pub fn load<D: Disk>(disk: &D) -> io::Result<Option<VoteRecord>> {
    let names = disk.list()?;
    let (mut votes, mut damaged) = (Vec::new(), Vec::new());
    for name in FILES.into_iter().filter(|name| names.iter().any(|other| other == name)) {
        match decode(&read_whole(disk, name)?) {
            Ok(vote) => votes.push((name, vote)),
            Err(RecordError::Corrupt(_)) => damaged.push(name),
            Err(flaw) => return Err(invalid(format!("{name} holds {flaw}"))),
        }
    }
    let Some(newest) = votes.iter().map(|(_, vote)| *vote).max_by_key(|vote| (vote.term, vote.committed))
    else {
        return if damaged.is_empty() { Ok(None) } else { Err(lost("damaged", &damaged)) };
    };
    for name in FILES.into_iter().filter(|name| !votes.contains(&(name, newest))) {
        if damaged.contains(&name) {
            tracing::warn!(file = name, "a copy of the vote is damaged; restoring it from the other copy");
        }
        replace(disk, name, &encode(newest))?;
    }
    // The previous process may have been killed between its renames and their fsync.
    disk.sync_dir()?;
    Ok(Some(newest))
}

/// Checks that a log whose last entry has the term `last_term` also has a vote. A member accepts entries from a leader only
/// after its vote for that leader is durable, and only the bootstrap entry has term 0.
///
/// # Errors
/// Fails with a one-line instruction for the operator if a vote must have existed but is missing.
pub fn check(vote: Option<VoteRecord>, last_term: u64) -> io::Result<()> {
    if vote.is_some() || last_term == 0 { Ok(()) } else { Err(lost("missing", &FILES)) }
}

fn lost(how: &str, files: &[&str]) -> io::Error {
    invalid(format!(
        "the vote is {how} ({}): this member does not know whom it voted for and must not take part; start it with an \
         empty directory, a new id and --join",
        files.join(" and ")
    ))
}

fn invalid(text: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, text)
}

fn encode(vote: VoteRecord) -> Vec<u8> {
    let mut bytes = Vec::new();
    record::write_value(Kind::Vote, &vote, &mut bytes);
    bytes
}

fn decode(bytes: &[u8]) -> Result<VoteRecord, RecordError> {
    match record::read(bytes)? {
        (Kind::Vote, payload) => record::value(payload),
        _ => Err(RecordError::Corrupt("a vote")),
    }
}
