//! Separates the archive's internal commands from a log entry, for the checks that do not model the archive.

use holdfast_model::{Applied, ArchiveLookup, Command, Entry, Refusal, Seq};

/// The result of the leader's archive look-up, which is the entry's last command if it has one.
pub fn of(entry: &Entry) -> Option<&ArchiveLookup> {
    if let Command::ArchiveLookup(lookup) = &entry.requests.last()?.command { Some(lookup) } else { None }
}

/// Whether an entry's archive look-up is stale: it does not reach `covered`, the last archive position that has been dropped from
/// memory.
pub fn is_stale(entry: &Entry, covered: Seq) -> bool {
    of(entry).map_or(Seq(0), |lookup| lookup.covered) < covered
}

/// Checks that a stale archive look-up made every request of its entry fail with `StaleLookup`, and that a current one was accepted.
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

/// Removes the archive look-up and trim commands from an entry and its replies. An entry with a stale look-up loses all its requests,
/// because it only advances time and the leader proposes them again.
pub fn strip(entry: &Entry, applied: &Applied, is_stale: bool) -> (Entry, Applied) {
    let (requests, replies) = std::iter::zip(&entry.requests, &applied.replies)
        .filter(|(request, _)| {
            !is_stale && !matches!(request.command, Command::ArchiveLookup(_) | Command::TrimArchive { .. })
        })
        .map(|(request, reply)| (request.clone(), reply.clone()))
        .unzip();
    let records = applied.records.clone();
    (
        Entry { requests, ..*entry },
        Applied { replies, records, trim_before: applied.trim_before, ..Applied::default() },
    )
}
