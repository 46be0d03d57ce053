//! Builds the data directories of a restore under temporary names, so that a restore that fails or is killed can be run again.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};

/// The extension of a directory that is not complete yet.
const UNFINISHED: &str = "partial";

/// The directories that one restore creates. They are deleted on drop, unless all of them have been published.
pub struct Staging {
    /// The parent directory. Its lock shows that an unfinished directory does not belong to a running restore.
    parent: File,
    /// The current path of each directory.
    dirs: Vec<PathBuf>,
}

impl Staging {
    /// Creates `parent` if necessary, and fails if another restore is writing to it.
    pub fn lock(parent: &Path) -> io::Result<Self> {
        let file = fs::create_dir_all(parent).and_then(|()| File::open(parent)).map_err(at(parent))?;
        match file.try_lock() {
            Err(TryLockError::WouldBlock) => Err(io::Error::new(
                io::ErrorKind::ResourceBusy,
                format!("another restore is writing to {}: wait until it ends", parent.display()),
            )),
            // Some network file systems cannot lock a directory, which must not prevent a restore.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(Self { parent: file, dirs: Vec::new() }),
        }
    }

    /// Has `fill` write the directory that will become `dir`. It replaces one that a killed restore left unfinished.
    pub fn build<T>(&mut self, dir: &Path, fill: impl FnOnce(&Path) -> io::Result<T>) -> io::Result<T> {
        let unfinished = dir.with_extension(UNFINISHED);
        if unfinished.is_dir() {
            fs::remove_dir_all(&unfinished).map_err(at(&unfinished))?;
        }
        fs::create_dir(&unfinished).map_err(at(&unfinished))?;
        self.dirs.push(unfinished.clone());
        fill(&unfinished).map_err(at(dir))
    }

    /// Gives every directory its final name, durably, and returns those.
    pub fn publish(mut self) -> io::Result<Vec<PathBuf>> {
        for dir in &mut self.dirs {
            let finished = dir.with_extension("");
            fs::rename(&*dir, &finished).map_err(at(&finished))?;
            *dir = finished;
        }
        self.parent.sync_all()?;
        Ok(std::mem::take(&mut self.dirs))
    }
}

impl Drop for Staging {
    fn drop(&mut self) {
        for dir in &self.dirs {
            // The caller reports the original failure, and the next restore replaces an unfinished directory.
            let _ = fs::remove_dir_all(dir);
        }
    }
}

fn at(path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_restore_cannot_replace_the_directories_of_a_running_one() {
        let parent = tempfile::TempDir::new().unwrap();
        let _running = Staging::lock(parent.path()).unwrap();
        let refusal = Staging::lock(parent.path()).err().map(|error| error.kind());
        assert_eq!(refusal, Some(io::ErrorKind::ResourceBusy));
    }
}
