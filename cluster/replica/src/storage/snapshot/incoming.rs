//! Receives a snapshot file from the leader in parts. The peer service calls it for each part.

use std::io;
use std::sync::Arc;

use super::partial::PartialFile;
use super::{SnapshotFile, SnapshotHead, Snapshots, corrupt, name_of};
use crate::host::disk::Disk;

/// A snapshot that is being received. Dropping it before it is finished deletes the temporary file.
pub struct Incoming<D: Disk> {
    snapshots: Arc<Snapshots<D>>,
    name: String,
    partial: PartialFile<D>,
    size_bytes: u64,
}

impl<D: Disk> Incoming<D> {
    /// Starts receiving the snapshot `name` into the empty file `partial`.
    pub(super) fn new(snapshots: Arc<Snapshots<D>>, name: &str, partial: PartialFile<D>) -> Self {
        Self { snapshots, name: name.to_owned(), partial, size_bytes: 0 }
    }

    /// Returns the number of bytes received so far.
    pub fn size_bytes(&self) -> u64 {
        self.size_bytes
    }

    /// Returns whether the part of snapshot `name` at `offset` is the next one expected.
    pub fn expects(&self, name: &str, offset: u64) -> bool {
        name == self.name && offset == self.size_bytes
    }

    /// Appends the next part.
    ///
    /// # Errors
    /// Fails if this is not the next part of this snapshot, or on an I/O error.
    pub fn append(&mut self, name: &str, offset: u64, bytes: &[u8]) -> io::Result<()> {
        if !self.expects(name, offset) {
            let text =
                format!("part {offset} of {name} does not follow part {} of {}", self.size_bytes, self.name);
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        self.partial.append(bytes)?;
        self.size_bytes += bytes.len() as u64;
        Ok(())
    }

    /// Reads the metadata from the parts received so far.
    ///
    /// # Errors
    /// Fails if the first record is incomplete or corrupt, or on an I/O error.
    pub fn head(&self) -> io::Result<SnapshotHead> {
        self.snapshots.chunks(self.partial.name()).map(|(head, _)| head)
    }

    /// Fsyncs the received file, validates it by loading it, and gives it its final name. The loaded state is cached for
    /// installation: see [`Snapshots::take_loaded`].
    ///
    /// # Errors
    /// Fails if the snapshot is corrupt, or on an I/O error.
    pub fn finish(mut self) -> io::Result<SnapshotFile> {
        let size_bytes = self.partial.sync()?;
        let (head, inventory) = self.snapshots.load(self.partial.name())?;
        let file = SnapshotFile { name: self.name, head, size_bytes };
        if file.name != name_of(&file.head) {
            return Err(corrupt(&file.name, "its header does not match its name"));
        }
        let file = self.snapshots.publish(file, self.partial)?;
        *self.snapshots.loaded.lock() = Some((file.clone(), inventory));
        Ok(file)
    }
}
