//! An in-process FUSE file system, mounted as a node's data directory, that simulates power loss. Its fsync can be made to fail, to
//! persist nothing, to be slow or to stall. It needs root and `/dev/fuse`.

mod mount;
mod tree;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use fuser::{BackgroundSession, Config, Errno, MountOption, ReplyEmpty, Session};

pub use tree::{FsError, Inode, ROOT, Tree};

/// How the disk handles an fsync.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FsyncMode {
    /// The fsync persists the data.
    Normal,
    /// The first fsync of each file or directory fails. Later ones succeed without persisting anything, as in a kernel that has
    /// dropped the dirty pages.
    Fail,
    /// The fsync succeeds without persisting anything.
    Lie,
    /// The fsync blocks until the mode is set again.
    Stall,
}

/// The disk's contents and fault state.
struct State {
    tree: Tree,
    fsync_mode: FsyncMode,
    /// The inodes on which an fsync has failed.
    failed: BTreeSet<Inode>,
    /// The pending replies of slow and stalled fsyncs, by FUSE request id.
    waiting: BTreeMap<u64, (Inode, ReplyEmpty)>,
    fsync_latency: Duration,
    /// The free space that the disk reports, if less than all.
    free_bytes: Option<u64>,
}

/// The state that the FUSE session shares with the fault injector.
#[derive(Clone)]
struct Shared(Arc<Mutex<State>>);

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no request panics")
    }

    /// Completes a waiting fsync after `latency`. It gets its own thread, so that other requests are served meanwhile.
    fn complete_after(&self, request: u64, latency: Duration) {
        let shared = self.clone();
        std::thread::spawn(move || {
            std::thread::sleep(latency);
            let mut state = shared.lock();
            if let Some((number, reply)) = state.waiting.remove(&request) {
                send_reply(reply, state.tree.sync(number));
            }
        });
    }
}

/// A mounted disk. It is unmounted when it is dropped.
pub struct LossyDisk {
    shared: Shared,
    dir: PathBuf,
    session: Option<BackgroundSession>,
}

impl LossyDisk {
    /// Creates the directory and mounts an empty disk on it.
    ///
    /// # Errors
    /// Fails if the user may not mount, or the machine has no FUSE.
    pub fn mount(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        let state = State {
            tree: Tree::default(),
            fsync_mode: FsyncMode::Normal,
            failed: BTreeSet::new(),
            waiting: BTreeMap::new(),
            fsync_latency: Duration::ZERO,
            free_bytes: None,
        };
        let shared = Shared(Arc::new(Mutex::new(state)));
        let mut config = Config::default();
        config.mount_options = vec![MountOption::FSName("holdfast-chaos".to_owned())];
        let session = Session::new(mount::Mounted(shared.clone()), dir, &config)?.spawn()?;
        Ok(Self { shared, dir: dir.to_owned(), session: Some(session) })
    }

    /// Mounts a disk temporarily, and checks that it supports the file operations that a node needs.
    ///
    /// # Errors
    /// Fails if the mount or one of the operations fails.
    pub fn self_test(dir: &Path) -> io::Result<()> {
        let disk = Self::mount(dir)?;
        let (new, old) = (dir.join("new"), dir.join("old"));
        let mut file = fs::File::create_new(&new)?;
        file.lock()?;
        file.write_all(b"text")?;
        file.sync_all()?;
        fs::rename(&new, &old)?;
        fs::File::open(dir)?.sync_all()?;
        let is_kept = fs::read(&old)? == b"text";
        drop((file, disk));
        if is_kept { Ok(()) } else { Err(io::Error::other("the file system lost written data")) }
    }

    /// Completes all pending fsyncs, and sets the mode of future ones.
    pub fn set(&self, fsync_mode: FsyncMode) {
        let mut state = self.shared.lock();
        state.fsync_mode = fsync_mode;
        state.failed.clear();
        for (number, reply) in std::mem::take(&mut state.waiting).into_values() {
            send_reply(reply, state.tree.sync(number));
        }
    }

    /// Sets how long each future fsync takes. Those of different files overlap. The kernel locks a FUSE inode during its fsync, so
    /// writes to that file wait, which is harsher than a real disk.
    pub fn set_latency(&self, latency: Duration) {
        self.shared.lock().fsync_latency = latency;
    }

    /// Makes the disk report this much free space, or all of it with `None`. Writes still succeed.
    pub fn report_free_bytes(&self, free_bytes: Option<u64>) {
        self.shared.lock().free_bytes = free_bytes;
    }

    /// Whether an fsync is pending.
    #[must_use]
    pub fn stalls(&self) -> bool {
        !self.shared.lock().waiting.is_empty()
    }

    /// Simulates a power loss and makes fsync work again. Returns the previous contents. The disk must not be in use.
    pub fn lose_power(&self, random: &mut fastrand::Rng) -> Tree {
        self.set(FsyncMode::Normal);
        let mut state = self.shared.lock();
        let before = state.tree.clone();
        state.tree.lose_power(random);
        before
    }

    /// Replaces the disk's contents. The disk must not be in use.
    pub fn restore(&self, tree: Tree) {
        self.shared.lock().tree = tree;
    }

    /// Unmounts the disk and copies its contents into the mount point.
    ///
    /// # Errors
    /// Fails if the disk is in use or the copy cannot be written.
    pub fn keep(mut self) -> io::Result<()> {
        self.unmount()?;
        write_out(&self.shared.lock().tree, ROOT, &self.dir)
    }

    fn unmount(&mut self) -> io::Result<()> {
        self.set(FsyncMode::Normal);
        self.session.take().map_or(Ok(()), BackgroundSession::umount_and_join)
    }
}

impl Drop for LossyDisk {
    fn drop(&mut self) {
        if let Err(error) = self.unmount() {
            eprintln!("cannot unmount {}: {error}", self.dir.display());
        }
    }
}

fn write_out(tree: &Tree, directory: Inode, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for (name, number) in tree.names(directory).into_iter().flatten() {
        match tree.bytes(*number) {
            Ok(bytes) => fs::write(to.join(name), bytes)?,
            Err(_) => write_out(tree, *number, &to.join(name))?,
        }
    }
    Ok(())
}

impl From<FsError> for Errno {
    fn from(error: FsError) -> Self {
        match error {
            FsError::Missing => Self::ENOENT,
            FsError::Exists => Self::EEXIST,
            FsError::IsDirectory => Self::EISDIR,
            FsError::NotDirectory => Self::ENOTDIR,
            FsError::NotEmpty => Self::ENOTEMPTY,
        }
    }
}

fn send_reply(reply: ReplyEmpty, done: Result<(), FsError>) {
    match done {
        Ok(()) => reply.ok(),
        Err(error) => reply.error(error.into()),
    }
}
