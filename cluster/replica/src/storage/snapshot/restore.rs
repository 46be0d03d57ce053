//! A state from the chunks of a snapshot, by two threads: one reads the chunks, which takes as long as what the other does with
//! them.

use std::sync::mpsc::channel;

use holdfast_model::{Inventory, Piece, RestoreError};

/// How many chunks the thread that reads has at most, done or not.
const READ_AHEAD_CHUNKS: usize = 8;

/// As [`Inventory::restore`]. Chunks are taken in the thread of the caller.
///
/// # Errors
/// As there.
pub fn restore(chunks: impl Iterator<Item = Vec<u8>>) -> Result<Inventory, RestoreError> {
    let mut chunks = chunks.fuse();
    std::thread::scope(|scope| {
        let (to_read, unread) = channel::<Vec<u8>>();
        let (done, read) = channel();
        scope.spawn(move || unread.iter().try_for_each(|chunk| done.send(Piece::read(&chunk))));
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
