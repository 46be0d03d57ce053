//! Reads the archive's blocks for an audit. Most are otherwise never read again, so corruption in them would go unrepaired.

use holdfast_model::Seq;

use crate::storage::archive::block;
use crate::{ArchiveError, Host, Replica};

/// The size of the blocks that one step reads, in bytes.
const STEP_BYTES: usize = 1 << 20;

impl<H: Host> Replica<H> {
    /// Reads and decodes a limited number of the archive's blocks after position `after`, and returns the position that it
    /// reached, which is at most `upto`. It skips trimmed and missing records. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if a block is corrupt. One with a wrong checksum is then fetched from the other members.
    pub fn scrub_archive(&self, after: Seq, upto: Seq) -> Result<Seq, ArchiveError> {
        let archive = &self.0.state.archive;
        let start = archive.start();
        let blocks = match archive.blocks(after, upto, STEP_BYTES) {
            // A concurrent trim may have deleted the blocks.
            Err(_) if archive.start() > start.max(after.next()) => return Ok(after),
            blocks => blocks?,
        };
        let mut reached = upto;
        for (_, bytes) in blocks {
            reached = block::decode(&bytes)?.0.last;
        }
        Ok(reached.max(after.next()).min(upto))
    }
}
