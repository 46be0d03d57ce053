//! Restores the state from a snapshot's chunks for `Snapshots::load`, using two threads. One decodes and hashes the chunks and the
//! other assembles them, because the two steps take about equally long.

use std::sync::mpsc::channel;

use holdfast_model::{Inventory, PieceReader, RestoreError};

/// The most chunks in flight to and from the decoding thread.
const READ_AHEAD_CHUNKS: usize = 8;

/// Like [`Inventory::restore`], but decodes on a second thread. The `chunks` iterator runs on the caller's thread.
///
/// # Errors
/// Fails in the same cases as `Inventory::restore`.
pub fn restore(chunks: impl Iterator<Item = Vec<u8>>) -> Result<Inventory, RestoreError> {
    let mut chunks = chunks.fuse();
    std::thread::scope(|scope| {
        let (to_read, unread) = channel::<Vec<u8>>();
        let (done, read) = channel();
        let mut reader = PieceReader::default();
        scope.spawn(move || unread.iter().try_for_each(|chunk| done.send(reader.read(&chunk)).ok()));
        let mut in_flight = 0_usize;
        Inventory::assemble(std::iter::from_fn(move || {
            while in_flight < READ_AHEAD_CHUNKS
                && let Some(chunk) = chunks.next()
            {
                to_read.send(chunk).ok()?;
                in_flight += 1;
            }
            in_flight = in_flight.checked_sub(1)?;
            read.recv().ok()
        }))
    })
}
