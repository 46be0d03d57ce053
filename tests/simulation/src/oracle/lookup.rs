//! Separates the archive's own commands from an entry, for the checks that know nothing of the archive.

use holdfast_model::{Applied, ArchiveLookup, Command, Entry, Refusal, Seq};

/// The look-up with which an entry ends.
pub fn of(entry: &Entry) -> Option<&ArchiveLookup> {
    if let Command::ArchiveLookup(lookup) = &entry.requests.last()?.command { Some(lookup) } else { None }
}

/// Whether an entry's look-up has missed records that left the state before it. `covered` is the last of those.
pub fn is_stale(entry: &Entry, covered: Seq) -> bool {
    of(entry).map_or(Seq(0), |lookup| lookup.covered) < covered
}

/// Checks that every request of a stale entry was refused, and that no other look-up was.
pub fn check(entry: &Entry, applied: &Applied, is_stale: bool) -> Result<(), String> {
    let mut refused = applied.replies.iter().map(|reply| reply.result == Err(Refusal::StaleLookup));
    let is_right = if is_stale {
        refused.all(|is_refused| is_refused)
    } else {
        of(entry).is_none() || refused.next_back() == Some(false)
    };
    if is_right && applied.replies.len() == entry.requests.len() {
        return Ok(());
    }
    Err(format!("{entry:?} (stale: {is_stale}) got the response {:?}", applied.replies))
}

/// The entry and its outcome without look-ups and trims of the archive. A stale entry only advances time, and the leader proposes
/// its requests again.
pub fn strip(entry: &Entry, applied: &Applied, is_stale: bool) -> (Entry, Applied) {
    let (requests, replies) = std::iter::zip(&entry.requests, &applied.replies)
        .filter(|(request, _)| {
            !is_stale && !matches!(request.command, Command::ArchiveLookup(_) | Command::TrimArchive { .. })
        })
        .map(|(request, reply)| (request.clone(), reply.clone()))
        .unzip();
    let records = applied.records.clone();
    (Entry { requests, ..*entry }, Applied { replies, records, trim_before: applied.trim_before })
}
