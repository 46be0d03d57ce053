//! The thread that compacts the index, and the filter with which a compaction drops the entries of trimmed records.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use lsm_tree::compaction::filter::Context;
use lsm_tree::compaction::{CompactionFilter, Factory, ItemAccessor, Verdict};

use super::entry;
use super::tables::Tables;

/// The pause after a failed compaction, which most likely lacked disk space.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// Owns the compaction thread. Dropping it aborts a running compaction, and waits for the thread.
pub struct Compactor {
    tables: Arc<Tables>,
    thread: Option<JoinHandle<()>>,
}

impl Compactor {
    pub fn spawn(tables: Arc<Tables>) -> io::Result<Self> {
        let shared = tables.clone();
        let thread = thread::Builder::new().name("archive-index".to_owned()).spawn(move || run(&shared))?;
        tables.set_compaction_thread(thread.thread().clone());
        Ok(Self { tables, thread: Some(thread) })
    }
}

impl Drop for Compactor {
    fn drop(&mut self) {
        self.tables.filter.is_stopping.store(true, Ordering::Release);
        self.tables.request_compaction();
        // Panics of the engine are caught on that thread, so there is no failure to handle.
        _ = self.thread.take().map(JoinHandle::join);
    }
}

fn run(tables: &Tables) {
    let is_stopping = || tables.filter.is_stopping.load(Ordering::Acquire);
    let mut reported = None;
    while !is_stopping() {
        match tables.compact_once() {
            Ok(true) => reported = None,
            Ok(false) => thread::park(),
            Err(_) if is_stopping() => {}
            Err(error) => {
                if reported.replace(error.kind()) != Some(error.kind()) {
                    tracing::warn!(%error, "cannot compact the archive index; retrying");
                }
                thread::park_timeout(RETRY_INTERVAL);
            }
        }
    }
}

/// Drops the entries before `start`. It sees every entry of a compaction, so it is also where one is aborted.
#[derive(Clone)]
pub struct TrimFilter {
    pub start: Arc<AtomicU64>,
    pub is_stopping: Arc<AtomicBool>,
}

impl Factory for TrimFilter {
    fn name(&self) -> &'static str {
        "trim"
    }

    fn make_filter(&self, _: &Context) -> Box<dyn CompactionFilter> {
        Box::new(self.clone())
    }
}

impl CompactionFilter for TrimFilter {
    fn filter_item(&mut self, item: ItemAccessor<'_>, _: &Context) -> lsm_tree::Result<Verdict> {
        if self.is_stopping.load(Ordering::Relaxed) {
            return Err(io::Error::other("the index is closing").into());
        }
        let start = self.start.load(Ordering::Relaxed);
        let is_trimmed = !entry::is_marker(item.key()) && entry::position_in(&item.value()?)?.0 < start;
        // No tombstone is needed: an older version of the key has a lower position, so it is trimmed too.
        Ok(if is_trimmed { Verdict::Destroy } else { Verdict::Keep })
    }
}
