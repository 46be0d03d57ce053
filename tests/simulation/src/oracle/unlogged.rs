//! Checks the refusals that a leader gives without a log entry. Each must be what an entry would have given, and must follow every
//! entry that the leader had proposed: one of those may have a restock and the refused request's first attempt.

use holdfast_model::{Applied, ArchiveLookup, ClusterTime, Command, Entry, Inventory, Request};
use holdfast_replica::types::LogIdRecord;

use super::committed::Committed;

/// The last applied entry and the time of the latest such refusal.
#[derive(Default)]
pub struct Unlogged(Option<(LogIdRecord, ClusterTime)>);

impl Unlogged {
    /// Compares a refusal with `apply` on a copy of the leader's `state`, for an entry that has the archived records which it names.
    pub fn refused(
        &mut self,
        committed: &Committed,
        (at, now): (LogIdRecord, ClusterTime),
        (requests, refused): (&[Request], &Applied),
        state: &Inventory,
    ) -> Result<(), String> {
        self.0 = Some((at, now));
        if state.digest() != committed.upto(at.index).1 {
            return Err(format!("refusing {requests:?} has changed the state"));
        }
        let (covered, mut ids) = (state.archive_bounds().covered, Vec::new());
        requests.iter().for_each(|request| state.ids_to_look_up(request, covered, &mut ids));
        let archived = committed.archived.iter().filter(|record| record.position() <= covered);
        let found = archived.filter(|record| record.ids().any(|id| ids.contains(&id)));
        let command = Command::ArchiveLookup(ArchiveLookup::new(covered, found.cloned().collect()));
        let mut entry = Entry { stamp: now, utc_offset_ms: None, requests: requests.to_vec() };
        entry.requests.push(Request { command, key: None, actor: None });
        let mut copy = Inventory::restore(state.freeze().chunks()).map_err(|error| error.to_string())?;
        let logged = copy.apply(&entry);
        if logged.replies[..requests.len()] == refused.replies && logged.explanations == refused.explanations
        {
            Ok(())
        } else {
            Err(format!("{requests:?} got {refused:?}, but an entry gives {logged:?}"))
        }
    }

    /// Checks that a committed entry was not in flight at the latest refusal.
    pub fn committed(&self, at: LogIdRecord, entry: &Entry) -> Result<(), String> {
        match self.0 {
            Some((last, now)) if last.term == at.term && entry.stamp < now => {
                Err(format!("a refusal after entry {} overtook entry {}", last.index, at.index))
            }
            _ => Ok(()),
        }
    }
}
