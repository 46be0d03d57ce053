//! Stores how far each subscription to order events has been served, in one file per subscription. The files lie beside the views,
//! because order events cannot be replaced by a reset and so must survive a rebuild.
//!
//! The cluster does not record when a subscription was created. A new one therefore starts at the *watermark*: a position that the
//! ledger had reached before a poll that did not list it yet. Without a watermark it starts at the oldest retained record.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_api::Cursor;
use holdfast_sdk::model::SubscriptionId;
use holdfast_task::spawn_blocking;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::caches::cache_file;

const SUBDIRECTORY: &str = "order-events";
const WATERMARK_NAME: &str = "watermark";
/// How often a position is written while it only passes records that need no delivery. A crash repeats that much reading.
const IDLE_SAVE_INTERVAL: Duration = Duration::from_secs(10);

/// A subscription's position in the feed. The default is before the oldest retained record. Its JSON is storage format.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OrderPosition {
    /// The cursor of the last message, which the next one names as its predecessor.
    pub sent: Option<Cursor>,
    /// The cursor to resume the feed from.
    pub read: Option<Cursor>,
    /// The sequence number of the last event that was sent, or of the starting point.
    pub last_seq: u64,
    /// The time of that record, in milliseconds since the Unix epoch.
    pub last_at_ms: i64,
}

impl OrderPosition {
    /// The position right after the record at `cursor`, which was written at `at_ms`.
    pub fn after(cursor: Cursor, at_ms: i64) -> Self {
        Self { last_seq: cursor.seq, last_at_ms: at_ms, sent: Some(cursor.clone()), read: Some(cursor) }
    }

    /// Whether an event needs no delivery. A restored cluster reuses sequence numbers, but with later times.
    pub const fn has_passed(&self, seq: u64, at_ms: i64) -> bool {
        seq <= self.last_seq && at_ms <= self.last_at_ms
    }
}

/// A position and its file.
pub struct StoredPosition {
    path: PathBuf,
    position: Mutex<OrderPosition>,
    /// When the file was last written. It is held during disk I/O, so only blocking threads take it.
    saved_at: Mutex<Option<Instant>>,
}

impl StoredPosition {
    fn new(path: PathBuf, position: OrderPosition) -> Arc<Self> {
        Arc::new(Self { path, position: Mutex::new(position), saved_at: Mutex::new(None) })
    }

    pub fn get(&self) -> OrderPosition {
        self.position.lock().clone()
    }

    /// Sets the position and writes it. If that fails, delivery goes on, and a restart repeats events.
    pub async fn save(self: &Arc<Self>, position: OrderPosition) {
        self.set(position, Duration::ZERO).await;
    }

    /// Sets a position that has passed no event, and writes it only now and then.
    pub async fn skip_to(self: &Arc<Self>, position: OrderPosition) {
        if position != self.get() {
            self.set(position, IDLE_SAVE_INTERVAL).await;
        }
    }

    async fn set(self: &Arc<Self>, position: OrderPosition, save_interval: Duration) {
        *self.position.lock() = position;
        let stored = self.clone();
        let written = spawn_blocking(move || stored.write(save_interval)).await;
        if let Err(error) = written.unwrap_or_else(|error| Err(io::Error::other(error))) {
            tracing::warn!(file = %self.path.display(), %error, "cannot store a position in the order events");
        }
    }

    fn write(&self, save_interval: Duration) -> io::Result<()> {
        let mut saved_at = self.saved_at.lock();
        if saved_at.is_some_and(|at| at.elapsed() < save_interval) {
            return Ok(());
        }
        *saved_at = Some(Instant::now());
        cache_file::save(&self.path, &self.get())
    }
}

/// The positions of all subscriptions to order events.
pub struct OrderPositions {
    dir: PathBuf,
    watermark: Arc<StoredPosition>,
    positions: Mutex<BTreeMap<SubscriptionId, Arc<StoredPosition>>>,
}

impl OrderPositions {
    /// Loads the positions from the service's directory. A corrupt one counts as the default, which repeats events but loses none.
    ///
    /// # Errors
    /// Fails if the directory cannot be created or listed.
    pub fn open(service_dir: &Path) -> Result<Self, String> {
        let dir = service_dir.join(SUBDIRECTORY);
        let unusable = |error: io::Error| format!("cannot use {}: {error}", dir.display());
        fs::create_dir_all(&dir).map_err(unusable)?;
        let load = |path: PathBuf| StoredPosition::new(path.clone(), cache_file::load(&path));
        let mut positions = BTreeMap::new();
        for entry in fs::read_dir(&dir).map_err(unusable)? {
            let entry = entry.map_err(unusable)?;
            if let Some(id) = entry.file_name().to_str().and_then(|name| name.parse().ok()) {
                positions.insert(id, load(entry.path()));
            }
        }
        Ok(Self { watermark: load(dir.join(WATERMARK_NAME)), positions: Mutex::new(positions), dir })
    }

    pub fn has_watermark(&self) -> bool {
        self.watermark.get().read.is_some()
    }

    /// The position of a subscription that the last poll listed.
    pub fn of(&self, subscription: SubscriptionId) -> Option<Arc<StoredPosition>> {
        self.positions.lock().get(&subscription).cloned()
    }

    /// Gives the new ones among the `listed` subscriptions a position, and forgets the deleted ones. The watermark then moves to
    /// `before_poll`, which the ledger had reached before the list was read.
    pub async fn reconcile(&self, listed: BTreeSet<SubscriptionId>, before_poll: Option<OrderPosition>) {
        let (current, deleted): (Vec<_>, Vec<_>) = {
            let mut positions = self.positions.lock();
            let (kept, deleted): (BTreeMap<_, _>, _) =
                std::mem::take(&mut *positions).into_iter().partition(|(id, _)| listed.contains(id));
            *positions = kept;
            for id in listed {
                let start = || StoredPosition::new(self.dir.join(id.to_string()), self.watermark.get());
                positions.entry(id).or_insert_with(start);
            }
            (positions.values().cloned().collect(), deleted.into_values().collect())
        };
        let dir = self.dir.clone();
        let stored = spawn_blocking(move || update_files(&dir, &current, &deleted)).await;
        match (stored.unwrap_or_else(|error| Err(io::Error::other(error))), before_poll) {
            (Ok(()), Some(position)) => self.watermark.skip_to(position).await,
            (Ok(()), None) => {}
            // The watermark stays, because a subscription without a file starts from it again after a restart.
            (Err(error), _) => {
                tracing::warn!(%error, "cannot store the positions of subscriptions to order events");
            }
        }
    }
}

/// Durably creates the missing files of `current`, and removes those of `deleted`. This call blocks.
fn update_files(
    dir: &Path,
    current: &[Arc<StoredPosition>],
    deleted: &[Arc<StoredPosition>],
) -> io::Result<()> {
    for stored in current.iter().filter(|stored| !stored.path.exists()) {
        stored.write(Duration::ZERO)?;
        File::open(dir)?.sync_all()?;
    }
    deleted.iter().try_for_each(|stored| match fs::remove_file(&stored.path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(seq: u64) -> OrderPosition {
        OrderPosition::after(Cursor::new("e".parse().unwrap(), seq), 1000)
    }

    #[tokio::test]
    async fn a_new_subscription_starts_before_the_last_poll_that_did_not_list_it() {
        let dir = tempfile::tempdir().unwrap();
        let [first, second] = [1, 2].map(|n| SubscriptionId::from_uuid(uuid::Uuid::from_u128(n)));
        let positions = OrderPositions::open(dir.path()).unwrap();
        positions.reconcile([first].into(), Some(after(5))).await;
        assert_eq!(positions.of(first).unwrap().get(), OrderPosition::default());
        positions.of(first).unwrap().save(after(7)).await;

        let restarted = OrderPositions::open(dir.path()).unwrap();
        restarted.reconcile([first, second].into(), Some(after(9))).await;
        assert_eq!([first, second].map(|id| restarted.of(id).unwrap().get()), [after(7), after(5)]);
        restarted.reconcile([second].into(), None).await;

        let restarted = OrderPositions::open(dir.path()).unwrap();
        assert_eq!([first, second].map(|id| restarted.of(id).map(|it| it.get())), [None, Some(after(5))]);
    }

    #[test]
    fn a_reused_sequence_number_is_delivered_after_a_restore() {
        let position = after(7);
        assert!(position.has_passed(7, 1000) && position.has_passed(3, 900));
        assert!(!position.has_passed(8, 1000) && !position.has_passed(3, 1001));
    }
}
