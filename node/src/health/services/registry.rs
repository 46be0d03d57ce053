//! Keeps the newest record of each service instance, in memory and in the data directory.
//!
//! A forgotten instance keeps a record too, so that a node that was down at the time cannot bring it back.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_api::ServiceRecord;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::last_backup::replace;

const FILE: &str = "services.json";

/// Bounds the file and the cost of the checks. Beyond it, forgotten records are dropped first, and then the oldest.
const MAX_RECORDS: usize = 128;

/// Allows for a restart, on top of two missed reports.
const SILENCE_GRACE_MS: u64 = 10_000;

/// A report that says nothing new is saved this rarely, to spare the disk of the Raft log.
const SAVE_INTERVAL_MS: u64 = 300_000;

/// An instance that is not forgotten.
pub struct Instance {
    pub record: ServiceRecord,
    pub is_silent: bool,
}

/// How long an instance may go without a report.
pub fn silence_limit_ms(record: &ServiceRecord) -> u64 {
    record.interval_ms.saturating_mul(2).saturating_add(SILENCE_GRACE_MS)
}

struct Entry {
    record: ServiceRecord,
    /// When the instance falls silent. It is monotonic and never counts from before this node's start, so neither a jump of the
    /// clock nor the node's own downtime is blamed on the service.
    deadline: Instant,
    /// Whether the record came from another node, so that this one may never get the next report.
    is_relayed: bool,
}

impl Entry {
    fn new(record: ServiceRecord, age_ms: u64, is_relayed: bool) -> Self {
        let left = Duration::from_millis(silence_limit_ms(&record).saturating_sub(age_ms));
        Self { record, deadline: Instant::now() + left, is_relayed }
    }

    fn is_silent(&self) -> bool {
        Instant::now() >= self.deadline
    }
}

#[derive(Default)]
struct State {
    entries: BTreeMap<(String, String), Entry>,
    has_unsaved_changes: bool,
}

/// The known instances. The default value has no file.
pub struct ServiceRegistry {
    /// The lock serializes writes. It is separate from `state`, so that a check never waits for the disk.
    file: Mutex<Option<PathBuf>>,
    state: Mutex<State>,
    started: Instant,
}

impl Default for ServiceRegistry {
    fn default() -> Self {
        Self { file: Mutex::default(), state: Mutex::default(), started: Instant::now() }
    }
}

impl ServiceRegistry {
    /// Reads the records from the data directory `dir`. A missing or corrupt file counts as empty.
    pub fn open(dir: &Path) -> Self {
        let path = dir.join(FILE);
        let saved = fs::read(&path).ok().and_then(|bytes| serde_json::from_slice::<Vec<_>>(&bytes).ok());
        let registry = Self { file: Mutex::new(Some(path)), ..Self::default() };
        for record in saved.unwrap_or_default() {
            registry.state.lock().insert(Entry::new(record, 0, false));
        }
        registry
    }

    /// Takes the record of a report that has just arrived.
    pub fn report(&self, mut record: ServiceRecord) {
        let mut state = self.state.lock();
        let known = state.entries.get(&id(&record)).map(|entry| &entry.record).filter(|it| !it.forgotten);
        let mut is_news = true;
        if let Some(known) = known {
            record.first_seen_ms = known.first_seen_ms;
            record.replacement = known.replacement;
            let mut repeated = known.clone();
            repeated.updated_ms = record.updated_ms;
            is_news = repeated != record
                || known.updated_ms / SAVE_INTERVAL_MS != record.updated_ms / SAVE_INTERVAL_MS;
        }
        state.has_unsaved_changes |= is_news;
        state.insert(Entry::new(record, 0, false));
    }

    /// Takes those of another node's records that are newer than this node's.
    pub fn merge(&self, records: Vec<ServiceRecord>, now_ms: u64) {
        let uptime_ms = u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX);
        let mut state = self.state.lock();
        for record in records {
            // Each node dates the same report a little differently.
            let margin_ms = if record.forgotten { 0 } else { (record.interval_ms / 2).min(1000) };
            let known = state.entries.get(&id(&record));
            if known.is_none_or(|known| record.updated_ms > known.record.updated_ms.saturating_add(margin_ms))
            {
                let age_ms = now_ms.saturating_sub(record.updated_ms).min(uptime_ms);
                state.has_unsaved_changes |= record.forgotten;
                state.insert(Entry::new(record, age_ms, true));
            }
        }
    }

    /// Forgets an instance until it reports again. Returns whether it is known.
    pub fn forget(&self, kind: String, name: String, now_ms: u64) -> bool {
        let mut state = self.state.lock();
        let Some(Entry { record, .. }) = state.entries.get_mut(&(kind, name)) else { return false };
        record.forgotten = true;
        record.updated_ms = now_ms.max(record.updated_ms.saturating_add(1));
        state.has_unsaved_changes = true;
        true
    }

    /// Every record, sorted by kind and name.
    pub fn records(&self) -> Vec<ServiceRecord> {
        self.state.lock().entries.values().map(|entry| entry.record.clone()).collect()
    }

    /// The instances to check. A relayed record is current only right after a merge.
    pub(in crate::health) fn instances(&self, has_merged: bool) -> Vec<Instance> {
        let mut state = self.state.lock();
        let is_current = |entry: &Entry| has_merged || !entry.is_relayed || !entry.is_silent();
        let silent =
            state.entries.values().filter(|it| !it.record.forgotten && it.is_silent() && is_current(it));
        for id in Vec::from_iter(silent.map(|entry| id(&entry.record))) {
            state.forget_if_replaced(&id);
        }
        let listed = state.entries.values().filter(|entry| !entry.record.forgotten && is_current(entry));
        listed.map(|entry| Instance { record: entry.record.clone(), is_silent: entry.is_silent() }).collect()
    }

    /// Whether [`Self::save`] has work to do.
    pub fn has_unsaved_changes(&self) -> bool {
        self.state.lock().has_unsaved_changes
    }

    /// Writes the file. Does blocking I/O. A failure is only logged, because the other nodes have the records too.
    pub fn save(&self) {
        let file = self.file.lock();
        self.state.lock().has_unsaved_changes = false;
        let text = serde_json::to_string(&self.records()).expect("records have only strings and numbers");
        if let Some(path) = file.as_deref()
            && let Err(error) = replace(path, &text)
        {
            tracing::warn!(%error, path = %path.display(), "cannot save the reports of the services");
        }
    }
}

impl State {
    fn insert(&mut self, entry: Entry) {
        self.entries.insert(id(&entry.record), entry);
        if self.entries.len() > MAX_RECORDS {
            let records = self.entries.values().map(|entry| &entry.record);
            if let Some(dropped) = records.min_by_key(|it| (!it.forgotten, it.updated_ms)).map(id) {
                self.entries.remove(&dropped);
            }
        }
    }

    /// Forgets a silent instance if it was shut down on request while another still runs, or if a new one has appeared since its
    /// last report, as when a pod is replaced. Each new instance replaces only one.
    fn forget_if_replaced(&mut self, id: &(String, String)) {
        let Some(silent) = self.entries.get(id).map(|entry| entry.record.clone()) else { return };
        let is_running = |it: &&mut Entry| {
            it.record.kind == silent.kind && !it.record.forgotten && !it.record.stopping && !it.is_silent()
        };
        let mut running =
            self.entries.values_mut().filter(is_running).map(|entry| &mut entry.record).peekable();
        let has_sibling = running.peek().is_some();
        match running.find(|it| !it.replacement && it.first_seen_ms > silent.updated_ms) {
            Some(successor) => successor.replacement = true,
            None if silent.stopping && has_sibling => {}
            None => return,
        }
        if let Some(Entry { record, .. }) = self.entries.get_mut(id) {
            record.forgotten = true;
            // Newer than every node's copy of the last report, but older than a next report that only this node has missed.
            record.updated_ms = record.updated_ms.saturating_add(record.interval_ms / 2);
            self.has_unsaved_changes = true;
        }
    }
}

fn id(record: &ServiceRecord) -> (String, String) {
    (record.kind.clone(), record.name.clone())
}

#[cfg(test)]
mod tests {
    use holdfast_api::ServiceReport;
    use tokio::time::advance;

    use super::*;

    const LIMIT: Duration = Duration::from_secs(20);

    fn record(name: &str, at_ms: u64) -> ServiceRecord {
        ServiceReport::new("sync", name, Duration::from_secs(5)).into_record(at_ms).unwrap()
    }

    fn silent(registry: &ServiceRegistry, has_merged: bool) -> Vec<String> {
        registry
            .instances(has_merged)
            .into_iter()
            .filter(|it| it.is_silent)
            .map(|it| it.record.name)
            .collect()
    }

    #[tokio::test(start_paused = true)]
    async fn a_new_instance_replaces_one_that_crashed_but_an_old_sibling_does_not() {
        let registry = ServiceRegistry::default();
        let mut stopped = record("stopped", 0);
        stopped.stopping = true;
        for record in [record("a", 0), record("b", 0), record("sibling", 0), stopped] {
            registry.report(record);
        }
        advance(LIMIT).await;
        assert_eq!(silent(&registry, false), ["a", "b", "sibling", "stopped"]);
        registry.report(record("sibling", 20_000));
        assert_eq!(silent(&registry, false), ["a", "b"]);
        registry.report(record("new", 20_000));
        assert_eq!(silent(&registry, false), ["b"]);
        registry.report(record("new", 25_000));
        assert_eq!(silent(&registry, false), ["b"]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_that_was_down_waits_for_reports_and_learns_what_was_forgotten() {
        let dir = tempfile::tempdir().unwrap();
        let (up, down) = (ServiceRegistry::default(), ServiceRegistry::open(dir.path()));
        up.report(record("a", 0));
        down.report(record("a", 3));
        down.save();
        advance(LIMIT).await;
        assert!(up.forget("sync".into(), "a".into(), 20_000));
        assert!(!up.forget("sync".into(), "typo".into(), 20_000));

        let restarted = ServiceRegistry::open(dir.path());
        assert!(silent(&restarted, false).is_empty());
        advance(LIMIT).await;
        assert_eq!(silent(&restarted, false), ["a"]);
        up.merge(restarted.records(), 40_000);
        restarted.merge(up.records(), 40_000);
        assert!(up.instances(true).is_empty() && restarted.instances(true).is_empty());
        up.report(record("a", 41_000));
        assert_eq!(up.instances(false).len(), 1);
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_that_a_service_cannot_reach_relies_on_the_others() {
        let registry = ServiceRegistry::default();
        registry.report(record("a", 0));
        advance(LIMIT).await;
        registry.merge(vec![record("a", 19_000)], 20_000);
        assert!(silent(&registry, true).is_empty());
        advance(LIMIT).await;
        assert!(silent(&registry, false).is_empty());
        assert_eq!(silent(&registry, true), ["a"]);
    }

    #[tokio::test]
    async fn the_oldest_records_make_way_for_new_ones() {
        let registry = ServiceRegistry::default();
        (0..=MAX_RECORDS as u64).for_each(|number| registry.report(record(&number.to_string(), number)));
        assert_eq!((registry.records().len(), registry.records()[0].updated_ms), (MAX_RECORDS, 1));
    }
}
