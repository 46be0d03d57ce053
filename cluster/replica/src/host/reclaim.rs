//! Frees the blocks of large files in steps. A file system that frees hundreds of megabytes at once stalls the log's fsync meanwhile.

use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::OnceLock;
use std::time::Duration;

use super::disk::{Lane, PACED_WRITE_BYTES};
use super::file_disk::FileLane;

/// Freeing a file's blocks can take 1.5 ms per megabyte. From this size on, the caller does not wait for it.
const LARGE_FILE_BYTES: u64 = 8 << 20;

/// The pause before each step. It also lets a reader that has just opened the file take its lock.
const STEP_PAUSE: Duration = Duration::from_millis(10);

static RECLAIMER: OnceLock<FileLane> = OnceLock::new();

/// Removes a file's name at once. A reader that must see all of it afterwards holds a shared lock on it.
pub fn remove_file(path: &Path) -> io::Result<()> {
    let is_large = path.metadata().is_ok_and(|metadata| metadata.len() >= LARGE_FILE_BYTES);
    let handle = is_large.then(|| File::options().write(true).open(path));
    std::fs::remove_file(path)?;
    if let Some(Ok(file)) = handle {
        // Closing the file frees whatever a failure leaves.
        RECLAIMER.get_or_init(FileLane::spawn).push(Box::new(move || drop(truncate_in_steps(&file))));
    }
    Ok(())
}

fn truncate_in_steps(file: &File) -> io::Result<()> {
    std::thread::sleep(STEP_PAUSE);
    let metadata = file.metadata()?;
    // An operator's copy of the directory may consist of hard links.
    if metadata.nlink() > 0 || file.try_lock().is_err() {
        return Ok(());
    }
    let mut length = metadata.len();
    while length > 0 {
        length = length.saturating_sub(2 * PACED_WRITE_BYTES as u64);
        file.set_len(length)?;
        // Otherwise the journal would commit many steps together.
        file.sync_data()?;
        std::thread::sleep(STEP_PAUSE);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;

    use super::*;
    use crate::host::disk::{Disk, DiskFile};
    use crate::host::file_disk::FileDisk;

    /// Removes a large file while `keep` has it, and returns its size once the reclaimer is done with it.
    fn size_after_removal<T>(keep: impl FnOnce(&FileDisk, &Path) -> T) -> (u64, T) {
        let dir = tempfile::tempdir().unwrap();
        let (disk, path) = (FileDisk::open(dir.path()).unwrap(), dir.path().join("large"));
        let observed = File::create(&path).unwrap();
        observed.set_len(LARGE_FILE_BYTES).unwrap();
        let kept = keep(&disk, &path);
        disk.remove("large").unwrap();
        assert!(!path.exists());
        let (finish, finished) = channel();
        RECLAIMER.get().unwrap().push(Box::new(move || finish.send(()).unwrap()));
        finished.recv().unwrap();
        (observed.metadata().unwrap().len(), kept)
    }

    #[test]
    fn a_large_file_is_truncated_unless_a_reader_or_a_link_still_needs_it() {
        assert_eq!(size_after_removal(|_, _| ()).0, 0);
        let (size, reader) = size_after_removal(|disk, _| disk.open("large").unwrap());
        assert_eq!((size, reader.read_at(LARGE_FILE_BYTES - 1, &mut [0]).unwrap()), (LARGE_FILE_BYTES, 1));
        let link = |_: &FileDisk, path: &Path| std::fs::hard_link(path, path.with_extension("copy")).unwrap();
        assert_eq!(size_after_removal(link).0, LARGE_FILE_BYTES);
    }
}
