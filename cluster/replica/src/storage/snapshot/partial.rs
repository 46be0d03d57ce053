//! A temporary file that is atomically renamed once it is complete. Snapshots are written and received through it.

use std::io;

use crate::host::disk::{Disk, DiskFile};

/// The name suffix of temporary files. Any that a crash leaves behind are deleted at the next start.
pub const SUFFIX: &str = ".partial";

/// A temporary file. It is deleted if it is dropped before `persist`, so that a failed attempt does not use up the disk space
/// that the next one needs.
pub struct PartialFile<D: Disk> {
    disk: D,
    name: String,
    file: D::File,
    unsynced_bytes: usize,
    is_persisted: bool,
}

impl<D: Disk> PartialFile<D> {
    /// Creates an empty temporary file whose name is `stem` followed by `.partial`.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn create(disk: &D, stem: &str) -> io::Result<Self> {
        let name = format!("{stem}{SUFFIX}");
        let file = disk.create(&name)?;
        Ok(Self { disk: disk.clone(), name, file, unsynced_bytes: 0, is_persisted: false })
    }

    /// Returns the temporary name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Appends to the file, and fsyncs it every few megabytes.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.append(bytes)?;
        self.unsynced_bytes += bytes.len();
        if self.unsynced_bytes >= crate::host::disk::PACED_WRITE_BYTES {
            self.sync()?;
        }
        Ok(())
    }

    /// Fsyncs the file and returns its size in bytes.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn sync(&mut self) -> io::Result<u64> {
        self.file.sync()?;
        self.unsynced_bytes = 0;
        self.file.size()
    }

    /// Renames the file to its final name and fsyncs the directory.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn persist(mut self, name: &str) -> io::Result<()> {
        self.disk.rename(&self.name, name)?;
        self.is_persisted = true;
        self.disk.sync_dir()
    }
}

impl<D: Disk> Drop for PartialFile<D> {
    fn drop(&mut self) {
        if !self.is_persisted
            && let Err(error) = self.disk.remove(&self.name)
        {
            tracing::warn!(file = %self.name, %error, "cannot remove a partial snapshot file; it will be removed at the next start");
        }
    }
}
