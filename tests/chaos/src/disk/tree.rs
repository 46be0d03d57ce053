//! An in-memory directory tree that tracks both its current and its durable state.
//!
//! Changes since the last fsync are kept in order. A power loss preserves everything that was synced, plus a random prefix of each
//! file's unsynced writes, the last of which may be torn, and a random prefix of the unsynced directory changes.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};

/// An inode number. Numbers are never reused.
pub type Inode = u64;

/// The inode of the root directory.
pub const ROOT: Inode = 1;

/// The entries of a directory.
pub type Names = BTreeMap<OsString, Inode>;

/// Why a file system operation failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FsError {
    /// The file or directory does not exist.
    Missing,
    /// The name already exists.
    Exists,
    /// The inode is a directory, but a file is required.
    IsDirectory,
    /// The inode is a file, but a directory is required.
    NotDirectory,
    /// The directory is not empty.
    NotEmpty,
}

/// A file's current contents, its durable contents, and the unsynced changes between them.
#[derive(Debug, Clone, Default)]
struct File {
    now: Vec<u8>,
    synced: Vec<u8>,
    since: Vec<Change>,
}

#[derive(Debug, Clone)]
enum Change {
    Write { offset: usize, bytes: Vec<u8> },
    Resize(usize),
}

#[derive(Debug, Clone, Default)]
struct Directory {
    now: Names,
    synced: Names,
}

#[derive(Debug, Clone)]
enum InodeData {
    File(File),
    Directory(Directory),
}

/// An atomic change to directory entries. Each element is a directory, a name, and the new inode or `None` for a removal.
type Step = Vec<(Inode, OsString, Option<Inode>)>;

/// The contents of a disk.
#[derive(Debug, Clone)]
pub struct Tree {
    inodes: BTreeMap<Inode, InodeData>,
    /// The unsynced directory changes, in order.
    steps: Vec<Step>,
    /// The open count of each file. An open file survives being unlinked.
    open: BTreeMap<Inode, u32>,
    next: Inode,
}

impl Change {
    fn apply(&self, bytes: &mut Vec<u8>) {
        match self {
            Self::Resize(size) => bytes.resize(*size, 0),
            Self::Write { offset, bytes: new } => {
                if bytes.len() < offset + new.len() {
                    bytes.resize(offset + new.len(), 0);
                }
                bytes[*offset..offset + new.len()].copy_from_slice(new);
            }
        }
    }

    /// The part of this change that reaches the disk if a power loss interrupts it.
    fn torn(&self, random: &mut fastrand::Rng) -> Option<Self> {
        match self {
            Self::Resize(_) => None,
            Self::Write { offset, bytes } => {
                let bytes = bytes[..random.usize(..=bytes.len())].to_vec();
                Some(Self::Write { offset: *offset, bytes })
            }
        }
    }
}

impl File {
    fn change(&mut self, change: Change) {
        change.apply(&mut self.now);
        self.since.push(change);
    }

    fn sync(&mut self) {
        for change in self.since.drain(..) {
            change.apply(&mut self.synced);
        }
    }

    fn lose_power(&mut self, random: &mut fastrand::Rng) {
        // Half of the time no unsynced change survives, because that case loses the most data.
        let arrived = if random.bool() { 0 } else { random.usize(..=self.since.len()) };
        for change in &self.since[..arrived] {
            change.apply(&mut self.synced);
        }
        let next = self.since.get(arrived).filter(|_| arrived > 0);
        if let Some(torn) = next.and_then(|change| change.torn(random)) {
            torn.apply(&mut self.synced);
        }
        self.since.clear();
        self.now.clone_from(&self.synced);
    }
}

impl Default for Tree {
    fn default() -> Self {
        let inodes = BTreeMap::from([(ROOT, InodeData::Directory(Directory::default()))]);
        Self { inodes, steps: Vec::new(), open: BTreeMap::new(), next: ROOT + 1 }
    }
}

impl Tree {
    /// The entries of a directory.
    ///
    /// # Errors
    /// Fails if the inode is missing or is not a directory.
    pub fn names(&self, directory: Inode) -> Result<&Names, FsError> {
        match self.inodes.get(&directory) {
            Some(InodeData::Directory(found)) => Ok(&found.now),
            Some(InodeData::File(_)) => Err(FsError::NotDirectory),
            None => Err(FsError::Missing),
        }
    }

    /// Looks up a name in a directory.
    ///
    /// # Errors
    /// Fails if the name does not exist.
    pub fn find(&self, directory: Inode, name: &OsStr) -> Result<Inode, FsError> {
        self.names(directory)?.get(name).copied().ok_or(FsError::Missing)
    }

    /// The bytes of a file.
    ///
    /// # Errors
    /// Fails if the inode is missing or is not a file.
    pub fn bytes(&self, file: Inode) -> Result<&[u8], FsError> {
        match self.inodes.get(&file) {
            Some(InodeData::File(found)) => Ok(&found.now),
            Some(InodeData::Directory(_)) => Err(FsError::IsDirectory),
            None => Err(FsError::Missing),
        }
    }

    fn file(&mut self, file: Inode) -> Result<&mut File, FsError> {
        match self.inodes.get_mut(&file) {
            Some(InodeData::File(found)) => Ok(found),
            Some(InodeData::Directory(_)) => Err(FsError::IsDirectory),
            None => Err(FsError::Missing),
        }
    }

    /// Creates a file or a directory.
    ///
    /// # Errors
    /// Fails if the name already exists.
    pub fn make(&mut self, directory: Inode, name: &OsStr, is_directory: bool) -> Result<Inode, FsError> {
        if self.find(directory, name).is_ok() {
            return Err(FsError::Exists);
        }
        self.names(directory)?;
        let number = self.next;
        self.next += 1;
        let data = if is_directory {
            InodeData::Directory(Directory::default())
        } else {
            InodeData::File(File::default())
        };
        self.inodes.insert(number, data);
        self.step(vec![(directory, name.to_owned(), Some(number))]);
        Ok(number)
    }

    /// Removes a directory entry.
    ///
    /// # Errors
    /// Fails if the name does not exist or refers to a non-empty directory.
    pub fn remove(&mut self, directory: Inode, name: &OsStr) -> Result<(), FsError> {
        let number = self.find(directory, name)?;
        if self.names(number).is_ok_and(|names| !names.is_empty()) {
            return Err(FsError::NotEmpty);
        }
        self.step(vec![(directory, name.to_owned(), None)]);
        Ok(())
    }

    /// Renames an entry atomically, replacing the target if it exists.
    ///
    /// # Errors
    /// Fails if the source does not exist or the target is a non-empty directory.
    pub fn rename(&mut self, from: (Inode, &OsStr), to: (Inode, &OsStr)) -> Result<(), FsError> {
        let number = self.find(from.0, from.1)?;
        if let Ok(other) = self.find(to.0, to.1)
            && self.names(other).is_ok_and(|names| !names.is_empty())
        {
            return Err(FsError::NotEmpty);
        }
        self.step(vec![(from.0, from.1.to_owned(), None), (to.0, to.1.to_owned(), Some(number))]);
        Ok(())
    }

    fn step(&mut self, step: Step) {
        for (directory, name, target) in &step {
            if let Some(InodeData::Directory(found)) = self.inodes.get_mut(directory) {
                set(&mut found.now, name, *target);
            }
        }
        self.steps.push(step);
    }

    /// Writes bytes to a file at an offset.
    ///
    /// # Errors
    /// Fails if the inode is missing or is not a file.
    pub fn write(&mut self, file: Inode, offset: usize, bytes: &[u8]) -> Result<(), FsError> {
        self.file(file)?.change(Change::Write { offset, bytes: bytes.to_vec() });
        Ok(())
    }

    /// Truncates a file, or extends it with zeros.
    ///
    /// # Errors
    /// Fails if the inode is missing or is not a file.
    pub fn resize(&mut self, file: Inode, size: usize) -> Result<(), FsError> {
        self.file(file)?.change(Change::Resize(size));
        Ok(())
    }

    /// Increments a file's open count.
    pub fn open(&mut self, file: Inode) {
        *self.open.entry(file).or_default() += 1;
    }

    /// Decrements a file's open count.
    pub fn close(&mut self, file: Inode) {
        if let Some(times) = self.open.get_mut(&file) {
            *times -= 1;
            if *times == 0 {
                self.open.remove(&file);
            }
        }
    }

    /// Makes a file's contents or a directory's entries durable.
    ///
    /// # Errors
    /// Fails if the inode does not exist.
    pub fn sync(&mut self, number: Inode) -> Result<(), FsError> {
        match self.inodes.get_mut(&number) {
            Some(InodeData::File(file)) => file.sync(),
            Some(InodeData::Directory(_)) => {
                let touches = |step: &Step| step.iter().any(|(directory, ..)| *directory == number);
                let (durable, rest) = std::mem::take(&mut self.steps).into_iter().partition(touches);
                self.steps = rest;
                self.settle(&durable);
                self.free_unreachable();
            }
            None => return Err(FsError::Missing),
        }
        Ok(())
    }

    fn settle(&mut self, steps: &[Step]) {
        for (directory, name, target) in steps.iter().flatten() {
            if let Some(InodeData::Directory(found)) = self.inodes.get_mut(directory) {
                set(&mut found.synced, name, *target);
            }
        }
    }

    /// Simulates a power loss: drops a random suffix of the unsynced changes, and closes all files.
    pub fn lose_power(&mut self, random: &mut fastrand::Rng) {
        let arrived = if random.bool() { 0 } else { random.usize(..=self.steps.len()) };
        let steps = std::mem::take(&mut self.steps);
        self.settle(&steps[..arrived]);
        for data in self.inodes.values_mut() {
            match data {
                InodeData::File(file) => file.lose_power(random),
                InodeData::Directory(directory) => directory.now.clone_from(&directory.synced),
            }
        }
        self.open.clear();
        self.free_unreachable();
    }

    /// Frees the inodes that are not open and that no entry refers to, either now or after a power loss.
    fn free_unreachable(&mut self) {
        let (mut named, mut next) = (BTreeSet::new(), vec![ROOT]);
        next.extend(self.open.keys());
        next.extend(self.steps.iter().flatten().filter_map(|(.., target)| *target));
        while let Some(number) = next.pop() {
            if named.insert(number)
                && let Some(InodeData::Directory(found)) = self.inodes.get(&number)
            {
                next.extend(found.now.values().chain(found.synced.values()));
            }
        }
        self.inodes.retain(|number, _| named.contains(number));
    }
}

fn set(names: &mut Names, name: &OsStr, target: Option<Inode>) {
    match target {
        Some(number) => drop(names.insert(name.to_owned(), number)),
        None => drop(names.remove(name)),
    }
}
