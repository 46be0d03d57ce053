//! Chooses the snapshot from which a member replays its log, for start-up and for `recover`.

use std::io;

use holdfast_model::Inventory;

use super::read_back::is_about_contents;
use super::{PREFIX, QUARANTINE_PREFIX, SnapshotHead, Snapshots};
use crate::host::Host;
use crate::host::disk::Disk;
use crate::storage::RECOVERIES_FILE;
use crate::storage::log::Log;
use crate::types::LogIdRecord;

impl<D: Disk> Snapshots<D> {
    /// Loads the snapshot that `log` continues. Returns `None` if the log starts from the empty state.
    ///
    /// # Errors
    /// Fails like [`Self::load_newest`], and with `remedy` if the member needs a snapshot and none loads.
    pub fn load_for<H: Host>(
        &self,
        log: &Log<H>,
        remedy: &str,
    ) -> io::Result<Option<(SnapshotHead, Inventory)>> {
        self.reinstate(log)?;
        let loaded = self.load_newest()?;
        let last = loaded.as_ref().and_then(|(head, _)| head.last);
        let problem = if let Some(purged) = log.last_purged().filter(|purged| Some(*purged) > last) {
            format!(
                "the log starts after entry {}, and no intact snapshot reaches that far: {remedy}",
                purged.index
            )
        } else if loaded.is_none() && self.began_with_snapshot()? {
            format!(
                "the snapshot that `restore` or `recover` wrote into this directory does not load, or an empty cluster was \
                 started in its place: restore the backup again into a new directory. If other members have the data: {remedy}"
            )
        } else {
            return Ok(loaded);
        };
        Err(io::Error::new(io::ErrorKind::InvalidData, problem))
    }

    /// Takes the newest snapshots out of quarantine if their checksums are valid, because this release may load a state that an
    /// earlier one refused. Any that still does not load is quarantined again.
    fn reinstate<H: Host>(&self, log: &Log<H>) -> io::Result<()> {
        let names = self.disk.list()?;
        let newest = names.iter().map(String::as_str).rfind(|name| name.starts_with(PREFIX));
        for aside in &names {
            let Some(name) = quarantined(aside).filter(|name| Some(*name) > newest) else { continue };
            let last = match self.check(aside) {
                Ok(head) => head.last,
                Err(error) if is_about_contents(&error) => None,
                Err(error) => return Err(error),
            };
            if last.map_or(Ok(false), |last| can_continue(log, last))? {
                tracing::info!(file = %aside, "trying a snapshot again that was set aside although its checksums are valid");
                self.disk.rename(aside, name)?;
                self.disk.sync_dir()?;
            }
        }
        Ok(())
    }

    /// Whether the directory's history began with a snapshot that is now quarantined. Until the first start, its log does not
    /// record that it lacks the earlier entries.
    fn began_with_snapshot(&self) -> io::Result<bool> {
        let names = self.disk.list()?;
        let is_recovered = names.iter().any(|name| name == RECOVERIES_FILE);
        // Only a restore gives term 0 to an entry other than the first.
        let is_restored = |name: &str| {
            let id = name[PREFIX.len()..].split_once('-');
            id.is_some_and(|(index, term)| index.parse() != Ok(0_u64) && term.parse() == Ok(0_u64))
        };
        Ok(names.iter().filter_map(|name| quarantined(name)).any(|name| is_recovered || is_restored(name)))
    }
}

/// The original name of a quarantined snapshot.
fn quarantined(name: &str) -> Option<&str> {
    name.strip_prefix(QUARANTINE_PREFIX).filter(|name| name.starts_with(PREFIX))
}

/// Whether `log` has the entry `last`, or ends before it. Otherwise the member has moved on without that entry's snapshot.
fn can_continue<H: Host>(log: &Log<H>, last: LogIdRecord) -> io::Result<bool> {
    let ends_before = log.last_id().is_none_or(|end| end.index < last.index && end.term <= last.term);
    if ends_before || log.last_purged() == Some(last) {
        return Ok(true);
    }
    Ok(log
        .read_blocking(last.index)?
        .first()
        .is_some_and(|entry| LogIdRecord::of::<H>(&entry.log_id) == last))
}
