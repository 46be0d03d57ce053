//! Temporary data directories on tmpfs, where an fsync costs nothing.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::LazyLock;

use rustix::fs::{StatVfsMountFlags, statvfs};
use rustix::io::Errno;
use rustix::process::{Pid, test_kill_process};
use tempfile::TempDir;

const TMPFS: &str = "/dev/shm";

/// Leaves space for concurrent tests above the 512 MiB that a node keeps free by default.
const MIN_FREE_BYTES: u64 = 3 << 30;

/// The start of the names of this process's directories, if they go on tmpfs. It is decided once, so that a test can rename a file
/// from one of them into another.
static TMPFS_PREFIX: LazyLock<Option<String>> = LazyLock::new(|| {
    // Containers can share the tmpfs, and a process id has a meaning only in its own namespace.
    let prefix = format!("holdfast-test-{}-", fs::metadata("/proc/self/ns/pid").ok()?.ino());
    remove_abandoned(Path::new(TMPFS), &prefix);
    is_usable(Path::new(TMPFS)).then(|| format!("{prefix}{}-", std::process::id()))
});

/// Creates a directory on tmpfs if the machine has a large one, and otherwise [on disk](disk_dir).
///
/// # Panics
/// If the directory cannot be created.
#[must_use]
pub fn scratch_dir() -> TempDir {
    match &*TMPFS_PREFIX {
        Some(prefix) => TempDir::with_prefix_in(prefix, TMPFS).expect("a directory on tmpfs"),
        None => disk_dir(),
    }
}

/// Creates a directory in the usual temporary directory, for tests of disks and durability.
///
/// # Panics
/// If the directory cannot be created.
#[must_use]
pub fn disk_dir() -> TempDir {
    TempDir::with_prefix("holdfast-test-").expect("a temporary directory")
}

fn is_usable(root: &Path) -> bool {
    let Ok(mount) = statvfs(root) else { return false };
    mount.f_bavail.saturating_mul(mount.f_frsize) >= MIN_FREE_BYTES
        && !mount.f_flag.contains(StatVfsMountFlags::NOEXEC)
        && tempfile::tempfile_in(root).is_ok()
}

/// Removes the directories of tests that were killed, which would otherwise occupy memory until the next boot.
fn remove_abandoned(root: &Path, prefix: &str) {
    let owner_of = |name: &str| Pid::from_raw(name.strip_prefix(prefix)?.split_once('-')?.0.parse().ok()?);
    for entry in fs::read_dir(root).into_iter().flatten().flatten() {
        let owner = entry.file_name().to_str().and_then(owner_of);
        if owner.is_some_and(|pid| test_kill_process(pid) == Err(Errno::SRCH)) {
            // It may belong to another user, or another test may be removing it.
            drop(fs::remove_dir_all(entry.path()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_directories_of_exited_processes_in_the_same_namespace_are_removed() {
        let root = scratch_dir();
        let dirs = [(1, i32::MAX.cast_unsigned()), (1, std::process::id()), (2, i32::MAX.cast_unsigned())]
            .map(|(namespace, pid)| root.path().join(format!("test-{namespace}-{pid}-a")));
        for dir in &dirs {
            fs::create_dir_all(dir.join("node-1")).unwrap();
        }
        remove_abandoned(root.path(), "test-1-");
        assert_eq!(dirs.map(|dir| dir.exists()), [false, true, true]);
    }
}
