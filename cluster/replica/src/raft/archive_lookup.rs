//! The leader's archive look-up, which the proposer runs once for each log entry.
//!
//! Running it in log order means that each entry covers at least as much of the archive as the one before, so a look-up is outdated
//! only if another leader has come between.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_model::{ArchiveId, ArchiveLookup, ArchivedRecord, Seq};

use super::proposal_queue::{ProposalResult, QueuedCommands};
use crate::host::Host;
use crate::host::disk::Disk as _;
use crate::storage::applied_state::State;
use crate::storage::archive::{Archive, Finder};
use crate::types::ArchiveError;

/// The most records that stay in the archive tail because the leader's index has not reached them. Beyond it the tail is dropped
/// anyway, to bound memory, and commands that need a look-up wait for the index.
const MAX_TAIL_RECORDS: u64 = 1 << 17;

/// The most bytes of archived records that the commands of one entry may name, unless there is only one command. A record counts
/// each time that it is named, because each reply shows it.
const MAX_FOUND_BYTES: usize = 16 << 20;

/// Looks up the ids of queued commands.
pub struct ArchiveLookups<H: Host> {
    state: Arc<State>,
    disk: H::Disk,
    /// The position that the previous look-up covered. Its entry may still be in flight.
    covered: AtomicU64,
}

/// The ids to look up for one caller.
struct Wanted {
    ids: Vec<ArchiveId>,
    commands: usize,
}

/// Why a caller's commands cannot be in this entry.
enum Excluded {
    /// Earlier callers have filled the entry.
    EntryFull,
    Failed(ArchiveError),
}

impl<H: Host> ArchiveLookups<H> {
    pub fn new(state: Arc<State>, disk: H::Disk) -> Self {
        Self { state, disk, covered: AtomicU64::new(0) }
    }

    /// Returns the look-up for an entry with the commands of `callers`, or `None` while no entry needs one. Callers whose ids could
    /// not be looked up get their commands back, and are removed.
    pub async fn run(&self, callers: &mut Vec<QueuedCommands>) -> Option<ArchiveLookup> {
        let indexed = self.state.archive.indexed();
        let (covered, wanted) = self.state.look(|at| {
            let bounds = at.inventory.archive_bounds();
            let least = bounds
                .covered
                .0
                .max(bounds.last.0.saturating_sub(MAX_TAIL_RECORDS))
                .max(indexed.min(bounds.last).0);
            let covered = Seq(self.covered.fetch_max(least, Ordering::Relaxed).max(least));
            let wanted_by = |caller: &QueuedCommands| {
                let mut ids = Vec::new();
                caller
                    .requests
                    .iter()
                    .for_each(|request| at.inventory.ids_to_look_up(request, covered, &mut ids));
                Wanted { ids, commands: caller.commands() }
            };
            (covered > Seq(0)).then(|| (covered, callers.iter().map(wanted_by).collect::<Vec<_>>()))
        })?;
        if wanted.iter().all(|wanted| wanted.ids.is_empty()) {
            return Some(ArchiveLookup::new(covered, Vec::new()));
        }
        let archive = self.state.archive.clone();
        let (found, verdicts) = self.disk.run(move || find_all(&archive, covered, &wanted)).await;
        for (mut caller, verdict) in std::mem::take(callers).into_iter().zip(verdicts) {
            match verdict {
                Ok(()) => callers.push(caller),
                Err(Excluded::EntryFull) => caller.give_back(),
                Err(Excluded::Failed(error)) => {
                    let requests = std::mem::take(&mut caller.requests);
                    caller.settle(ProposalResult::NotLookedUp(requests, error));
                }
            }
        }
        Some(ArchiveLookup::new(covered, found))
    }
}

/// Returns the records for the entry, and for each caller whether its commands can be in it. Does blocking I/O.
fn find_all(
    archive: &Archive,
    covered: Seq,
    wanted: &[Wanted],
) -> (Vec<ArchivedRecord>, Vec<Result<(), Excluded>>) {
    let mut finder = archive.finder(covered);
    let (mut found, mut total_bytes) = (BTreeMap::new(), 0);
    let mut admit = |wanted: &Wanted| {
        if wanted.ids.is_empty() {
            return Ok(());
        }
        let finder = finder.as_mut().map_err(|error| Excluded::Failed(error.clone()))?;
        let (records, bytes) = find_for(finder, wanted).map_err(Excluded::Failed)?;
        if bytes > 0 && total_bytes > 0 && total_bytes + bytes > MAX_FOUND_BYTES {
            return Err(Excluded::EntryFull);
        }
        total_bytes += bytes;
        found.extend(records.into_iter().map(|record| (record.position(), record)));
        Ok(())
    };
    let verdicts = wanted.iter().map(&mut admit).collect();
    (found.into_values().collect(), verdicts)
}

/// Returns the archived records that one caller needs, and their size.
fn find_for(finder: &mut Finder<'_>, wanted: &Wanted) -> Result<(Vec<ArchivedRecord>, usize), ArchiveError> {
    let (mut records, mut bytes) = (Vec::new(), 0);
    for &id in &wanted.ids {
        let mut next = Some(id);
        while let Some(record) = next.map(|id| finder.find(id)).transpose()?.flatten() {
            next = record.refers_to();
            bytes += record.size_bytes();
            records.push(record);
        }
        if bytes > MAX_FOUND_BYTES && wanted.commands > 1 {
            return Err(ArchiveError::TooLarge { limit_bytes: MAX_FOUND_BYTES });
        }
    }
    Ok((records, bytes))
}
