//! Opens a directory of segments and returns it to the state of its manifest.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;

use super::cache::Cache;
use super::index::SparseIndex;
use super::layout::{Segment, SegmentId};
use super::manifest::ManifestFiles;
use super::write::{OpenIndex, Writer};
use super::{INDEX_EXTENSION, SEGMENT_EXTENSION, SegmentStore, Shared, State};
use crate::storage::block_log::sled_store::{LOCK_PAUSE, LOCK_TRIES};

/// Holds the indexes of 16 GiB of segments.
const INDEX_CACHE_BYTES: usize = 8 << 20;
/// Holds about 300 frames, for history walks and for feed subscribers that read the same records.
const FRAME_CACHE_BYTES: usize = 4 << 20;

impl SegmentStore {
    /// Opens the store in `dir`, creating it if it does not exist.
    pub fn open(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        let lock = lock(dir)?;
        let (mut files, manifest) = ManifestFiles::open(dir)?;
        let found = segment_files(dir)?;
        if manifest.is_none() {
            if !found.is_empty() {
                return Err(io::Error::new(
                    io::ErrorKind::InvalidData,
                    "both copies of its manifest are corrupt",
                ));
            }
            // Both this directory and the block log's may be new.
            for parent in dir.ancestors().skip(1).take(2).filter(|parent| !parent.as_os_str().is_empty()) {
                files.sync(&File::open(parent)?)?;
            }
        }
        let manifest = manifest.unwrap_or_default();
        // Restores a second copy before any file that the older one refers to is deleted.
        files.commit(&manifest)?;
        let segments = manifest.layout.segments().clone();
        for (_, path) in found.iter().filter(|(id, _)| !segments.contains_key(id)) {
            fs::remove_file(path)?;
        }
        let shared = Shared {
            dir: dir.to_owned(),
            state: Mutex::new(State { manifest, ..State::default() }),
            files: Mutex::new(files),
            indexes: Mutex::new(Cache::new(INDEX_CACHE_BYTES)),
            frames: Mutex::new(Cache::new(FRAME_CACHE_BYTES)),
            _lock: lock,
        };
        for (id, segment) in segments {
            shared.check_length(id, segment)?;
        }
        shared.resume_newest()?;
        Ok(Self(Arc::new(shared)))
    }
}

impl Shared {
    /// Cuts off unflushed writes, and reports flushed ones that are gone.
    fn check_length(&self, id: SegmentId, segment: Segment) -> io::Result<()> {
        let path = self.path(id, SEGMENT_EXTENSION);
        let size = match fs::metadata(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => 0,
            metadata => metadata?.len(),
        };
        if size > segment.bytes {
            File::options().write(true).open(&path)?.set_len(segment.bytes)?;
        } else if size == 0 {
            self.mark_damaged(id, &(0..=u64::MAX));
        } else if size < segment.bytes {
            let file = File::open(&path)?;
            let index = SparseIndex::load(&self.path(id, INDEX_EXTENSION), &file, segment)?;
            self.mark_damaged(id, &(index.first_beyond(&file, size)?..=u64::MAX));
        }
        Ok(())
    }

    /// Continues the newest segment, so that restarts do not leave many small ones.
    fn resume_newest(&self) -> io::Result<()> {
        let mut state = self.state.lock();
        let layout = &state.manifest.layout;
        let Some(id) = layout.upto(u64::MAX).and_then(|extent| extent.segment) else { return Ok(()) };
        let Some(&segment) = layout.segments().get(&id).filter(|segment| !segment.is_damaged) else {
            return Ok(());
        };
        let file = File::options().read(true).write(true).open(self.path(id, SEGMENT_EXTENSION))?;
        let index = SparseIndex::load(&self.path(id, INDEX_EXTENSION), &file, segment)?;
        state.open_indexes.insert(id, OpenIndex { index, flushed_bytes: segment.bytes });
        state.writers.push(Writer::new(id, file, segment.last));
        Ok(())
    }
}

/// Lists the segment files and their indexes.
fn segment_files(dir: &Path) -> io::Result<Vec<(SegmentId, PathBuf)>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|extension| extension == SEGMENT_EXTENSION || extension == INDEX_EXTENSION)
            && let Some(id) = path.file_stem().and_then(|stem| stem.to_str()?.parse().ok())
        {
            found.push((id, path));
        }
    }
    Ok(found)
}

fn lock(dir: &Path) -> io::Result<File> {
    let file = File::options().write(true).create(true).truncate(false).open(dir.join("lock"))?;
    for _ in 0..LOCK_TRIES {
        match file.try_lock() {
            Ok(()) => return Ok(file),
            Err(TryLockError::WouldBlock) => std::thread::sleep(LOCK_PAUSE),
            Err(TryLockError::Error(error)) => return Err(error),
        }
    }
    Err(io::Error::new(io::ErrorKind::WouldBlock, format!("{} is locked by another process", dir.display())))
}
