//! The directory of one generation of the view, locked against other processes.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use crate::view::error::ViewError;

/// The name of the file that is locked.
pub const LOCK_NAME: &str = "lock";
/// The number of attempts to take a lock, and the pause between them: 2 s in total. A process that was just killed can hold it
/// briefly.
const LOCK_TRIES: u32 = 200;
const LOCK_PAUSE: Duration = Duration::from_millis(10);

pub struct Directory {
    pub path: PathBuf,
    /// Whether dropping this deletes the directory.
    pub is_replaced: AtomicBool,
    _lock: File,
}

impl Directory {
    pub fn lock(path: &Path) -> Result<Self, ViewError> {
        let lock = File::create(path.join(LOCK_NAME))?;
        retry_while_blocked(|| {
            lock.try_lock().map_err(|error| ViewError::Blocked(format!("cannot lock it: {error}")))
        })?;
        Ok(Self { path: path.to_owned(), is_replaced: AtomicBool::new(false), _lock: lock })
    }

    /// The size of the files, or 0 if it cannot be determined.
    pub fn size_bytes(&self) -> u64 {
        let files = fs::read_dir(&self.path).into_iter().flatten();
        files.filter_map(|file| Some(file.ok()?.metadata().ok()?.len())).sum()
    }

    /// Durably deletes the files and subdirectories whose names match.
    pub fn remove(&self, matches: impl Fn(&str) -> bool) -> Result<(), ViewError> {
        for entry in fs::read_dir(&self.path)? {
            let entry = entry?;
            if entry.file_name().to_str().is_some_and(&matches) {
                let remove = if entry.file_type()?.is_dir() { fs::remove_dir_all } else { fs::remove_file };
                remove(entry.path())?;
            }
        }
        Ok(File::open(&self.path)?.sync_all()?)
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        if self.is_replaced.load(Ordering::Acquire)
            && let Err(error) = fs::remove_dir_all(&self.path)
        {
            tracing::warn!(dir = %self.path.display(), %error, "cannot remove a replaced view");
        }
    }
}

/// Repeats an attempt that takes a lock, for as long as a dying process may hold it.
pub fn retry_while_blocked<T>(attempt: impl Fn() -> Result<T, ViewError>) -> Result<T, ViewError> {
    for _ in 1..LOCK_TRIES {
        match attempt() {
            Err(ViewError::Blocked(_)) => std::thread::sleep(LOCK_PAUSE),
            result => return result,
        }
    }
    attempt()
}
