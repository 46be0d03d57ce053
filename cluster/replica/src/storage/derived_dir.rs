//! The directories of data that is derived from the ledger, such as its index and its summaries.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// Creates the directory `name` below `root`, and deletes all others there. The name includes the cluster's epoch, because a recovery
/// can reuse sequence numbers.
///
/// # Errors
/// Fails if `root` cannot be read or written, or if the data directory that contains it is gone.
pub fn open(root: &Path, name: &str) -> io::Result<PathBuf> {
    let dir = root.join(name);
    create(&dir)?;
    for entry in fs::read_dir(root)? {
        let other = entry?.path();
        if other != dir && other.is_dir() {
            fs::remove_dir_all(other)?;
        }
    }
    Ok(dir)
}

/// Creates `dir` and its parent, but never the data directory above them: a node that has lost that must fail at its next write.
pub(crate) fn create(dir: &Path) -> io::Result<()> {
    for dir in dir.parent().into_iter().chain([dir]) {
        fs::create_dir(dir).or_else(|error| if dir.is_dir() { Ok(()) } else { Err(error) })?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_epoch_is_deleted_and_a_lost_data_directory_stays_lost() {
        let data = tempfile::tempdir().unwrap();
        let root = data.path().join("derived");
        let old = open(&root, "old").unwrap();
        assert!(open(&root, "new").unwrap().is_dir() && !old.exists());
        fs::remove_dir_all(data.path()).unwrap();
        assert_eq!(open(&root, "new").unwrap_err().kind(), io::ErrorKind::NotFound);
        assert!(!data.path().exists());
    }
}
