//! The view: a local copy of the stock rows and of each store's recent movements, which can be read without the cluster. The
//! follower writes it, and the routes and webhook workers read it.
//!
//! The view holds only derived data. If it fails to open, is corrupt, or cannot resume the feed, a new generation is built beside
//! it from a snapshot. The old generation keeps serving reads until then, if it can.

mod availability;
mod changes;
#[cfg(test)]
mod detail_tests;
mod error;
#[cfg(test)]
mod fuzz;
mod generation;
mod items;
mod outbox;
mod packed;
mod record;
mod rows;
mod state;
mod storage;
#[cfg(test)]
mod storage_tests;
#[cfg(test)]
mod tests;
mod write;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_api::Epoch;
use parking_lot::RwLock;
use tokio::sync::watch;

pub use error::ViewError;
pub use generation::{Entries, Generation, Page};
pub use record::{
    ALL_DETAILS, Entry, Head, InTransit, Mark, Position, Promises, ResetReason, Row, RowDetail,
};
pub use write::{FeedRecord, Incoming, SnapshotRow};

use storage::directory::Directory;

/// The name of a view's directory is this prefix followed by its generation number.
const PREFIX: &str = "view-";

/// A handle to the current generation of the view. It is cheap to clone.
#[derive(Clone)]
pub struct Views(Arc<Inner>);

struct Inner {
    dir: PathBuf,
    current: RwLock<Option<Arc<Generation>>>,
    /// The number of the current generation, or 0 if there is none. Watchers use it to notice a switch.
    number: watch::Sender<u64>,
    /// The number of the last generation that was reported corrupt.
    damaged: watch::Sender<u64>,
}

impl Views {
    /// Opens the newest intact view in `dir`. Removes older and unfinished views, and moves corrupt ones aside. Also returns
    /// messages for the log.
    ///
    /// # Errors
    /// Fails if the directory cannot be used, or if a view that may be intact cannot be opened.
    pub fn open(dir: &Path) -> Result<(Self, Vec<String>), String> {
        std::fs::create_dir_all(dir).map_err(|error| format!("cannot create {}: {error}", dir.display()))?;
        let mut numbers = numbers(dir).map_err(|error| format!("cannot read {}: {error}", dir.display()))?;
        numbers.sort_unstable();
        let (mut current, mut notes) = (None, Vec::new());
        for number in numbers.into_iter().rev() {
            let path = path_of(dir, number);
            if current.is_some() {
                remove(&path)?;
                continue;
            }
            match Generation::open(&path, number) {
                Ok(Some(view)) => current = Some(Arc::new(view)),
                Ok(None) => {
                    notes.push(format!("the build of {} was interrupted; removing it", path.display()));
                    remove(&path)?;
                }
                Err(ViewError::Damaged(error) | ViewError::Inconsistent(error)) => {
                    let aside = set_aside(&path)?;
                    notes
                        .push(format!("the view did not open and was moved to {}: {error}", aside.display()));
                }
                Err(ViewError::Blocked(error)) => {
                    return Err(format!("the view at {} cannot be opened: {error}", path.display()));
                }
            }
        }
        let number = current.as_ref().map_or(0, |view| view.number);
        let inner = Inner {
            dir: dir.to_owned(),
            current: RwLock::new(current),
            number: watch::Sender::new(number),
            damaged: watch::Sender::new(0),
        };
        Ok((Self(Arc::new(inner)), notes))
    }

    /// The current view, or `None` while the first one is being built.
    pub fn current(&self) -> Option<Arc<Generation>> {
        self.0.current.read().clone()
    }

    /// Returns a receiver that is notified when the current view is replaced.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.0.number.subscribe()
    }

    /// Logs an error from a view. If it indicates corruption, signals the follower to rebuild the view.
    pub fn report(&self, view: &Generation, error: &ViewError) {
        tracing::error!(%error, "the view cannot be used");
        if matches!(error, ViewError::Damaged(_)) {
            self.0.damaged.send_replace(view.number);
        }
    }

    /// Watches the number of the last view that was reported corrupt.
    pub fn damaged(&self) -> watch::Receiver<u64> {
        self.0.damaged.subscribe()
    }

    /// Creates an empty database for a new view, beside the current one, to be loaded from a snapshot taken at the sequence
    /// number `seq`. This call blocks.
    ///
    /// # Errors
    /// Fails if the database cannot be created.
    pub fn begin(&self, epoch: Epoch, seq: u64, at_ms: i64) -> Result<Generation, ViewError> {
        let mark = Mark { epoch, seq, at_ms, base: seq, details_level: ALL_DETAILS };
        let blocked = |error: std::io::Error| ViewError::Blocked(error.to_string());
        let number = numbers(&self.0.dir).map_err(blocked)?.into_iter().max().unwrap_or(0) + 1;
        let path = path_of(&self.0.dir, number);
        std::fs::create_dir(&path)
            .and_then(|()| std::fs::File::open(&self.0.dir)?.sync_all())
            .map_err(blocked)?;
        Generation::create(Directory::lock(&path)?, number, mark)
    }

    /// Makes a finished view the current one. The old view is moved aside if it is corrupt, and otherwise deleted once its last
    /// reader drops it.
    pub fn switch(&self, view: Generation) {
        let number = view.number;
        let old = self.0.current.write().replace(Arc::new(view));
        if let Some(old) = old {
            if *self.0.damaged.borrow() == old.number {
                match set_aside(&old.dir.path) {
                    Ok(aside) => tracing::warn!(aside = %aside.display(), "the corrupt view was moved aside"),
                    Err(error) => tracing::warn!(error, "cannot move the corrupt view aside"),
                }
            } else {
                old.replace();
            }
        }
        self.0.number.send_replace(number);
    }

    /// Deletes a view whose build failed.
    pub fn abandon(view: Generation) {
        view.replace();
        drop(view);
    }
}

fn numbers(dir: &Path) -> std::io::Result<Vec<u64>> {
    let mut numbers = Vec::new();
    for entry in std::fs::read_dir(dir)? {
        let name = entry?.file_name();
        numbers.extend(name.to_str().and_then(|name| name.strip_prefix(PREFIX)?.parse::<u64>().ok()));
    }
    Ok(numbers)
}

fn path_of(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("{PREFIX}{number}"))
}

fn remove(path: &Path) -> Result<(), String> {
    std::fs::remove_dir_all(path).map_err(|error| format!("cannot remove {}: {error}", path.display()))
}

/// Renames a corrupt view's directory to an unused name, and returns the new path.
fn set_aside(path: &Path) -> Result<PathBuf, String> {
    let name = |number: u32| path.with_extension(format!("damaged-{number}"));
    let aside = (1..).map(name).find(|aside| !aside.exists()).unwrap_or_else(|| name(0));
    std::fs::rename(path, &aside)
        .map_err(|error| format!("cannot move {} aside: {error}", path.display()))?;
    Ok(aside)
}
