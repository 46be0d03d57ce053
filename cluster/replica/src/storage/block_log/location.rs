//! The directory of a block log. Its segments are in the subdirectory `segments`. A ledger that an earlier release wrote has
//! sled's files in the directory itself, until it is migrated.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::migration::{self, MigratingStore};
use super::segments::SegmentStore;
use super::sled_store::{self, SledLocation};
use super::store::{Store, StoreLocation, is_corrupt};

pub(super) const SEGMENTS_DIR: &str = "segments";

/// The directory of the ledger or of the archive.
pub struct DirLocation(PathBuf);

impl DirLocation {
    /// Refers to the store in `dir` without opening it.
    #[must_use]
    pub fn new(dir: &Path) -> Self {
        Self(dir.to_owned())
    }

    /// Opens the segments, unless they are an unfinished copy. That is deleted.
    fn open_segments(&self) -> io::Result<Option<SegmentStore>> {
        let dir = self.0.join(SEGMENTS_DIR);
        if dir.try_exists()? {
            let segments = SegmentStore::open(&dir)?;
            if !migration::is_unfinished(&segments)? {
                return Ok(Some(segments));
            }
            drop(segments);
            self.discard_segments()?;
        }
        Ok(None)
    }

    /// The rename keeps a crash from leaving half of the files, which would look like corruption.
    pub(super) fn discard_segments(&self) -> io::Result<()> {
        self.delete_discarded()?;
        fs::rename(self.0.join(SEGMENTS_DIR), self.discarded())?;
        File::open(&self.0)?.sync_all()?;
        self.delete_discarded()
    }

    fn discarded(&self) -> PathBuf {
        self.0.join(SEGMENTS_DIR).with_extension("discarded")
    }

    fn delete_discarded(&self) -> io::Result<()> {
        if self.discarded().try_exists()? { fs::remove_dir_all(self.discarded()) } else { Ok(()) }
    }

    /// Opens a directory with sled's files. Segments beside them are from a migration that was interrupted after its switch, or
    /// an earlier release has run here, ignored them and created a database of its own.
    fn open_with_sled(&self) -> io::Result<Arc<dyn Store>> {
        let segments = match self.open_segments() {
            Err(error) if is_corrupt(&error) => {
                self.set_segments_aside(&error.to_string())?;
                None
            }
            opened => opened?,
        };
        let open_sled = || SledLocation::new(&self.0).open();
        match segments {
            Some(segments) if segments.first()?.is_some() => {
                match open_sled().and_then(|sled| migration::merge(&*sled, &segments)) {
                    Ok(true) => {
                        sled_store::delete_files(&self.0)?;
                        return Ok(Arc::new(segments));
                    }
                    Ok(false) => {
                        drop(segments);
                        self.set_segments_aside("an earlier release has since written different records")?;
                    }
                    Err(error) if is_corrupt(&error) => {
                        let aside = sled_store::set_files_aside(&self.0)?;
                        tracing::warn!(aside = %aside.display(), %error, "moving a corrupt sled database aside; the segment files stay in use");
                        return Ok(Arc::new(segments));
                    }
                    Err(error) => return Err(error),
                }
            }
            Some(empty) => {
                drop(empty);
                self.discard_segments()?;
            }
            None => {}
        }
        Ok(Arc::new(MigratingStore::new(&self.0, open_sled()?)))
    }

    fn set_segments_aside(&self, reason: &str) -> io::Result<()> {
        let aside = set_aside(&self.0.join(SEGMENTS_DIR))?;
        tracing::warn!(%aside, reason, "moving segment files aside; the sled database stays in use");
        Ok(())
    }
}

impl StoreLocation for DirLocation {
    fn open(&self) -> io::Result<Arc<dyn Store>> {
        self.delete_discarded()?;
        if sled_store::exists(&self.0)? {
            return self.open_with_sled();
        }
        let segments = match self.open_segments()? {
            Some(segments) => segments,
            None => SegmentStore::open(&self.0.join(SEGMENTS_DIR))?,
        };
        // A crash may have interrupted their deletion.
        sled_store::delete_files(&self.0)?;
        Ok(Arc::new(segments))
    }

    fn set_aside(&self) -> io::Result<String> {
        set_aside(&self.0)
    }
}

fn set_aside(dir: &Path) -> io::Result<String> {
    SledLocation::new(dir).set_aside()
}
