//! Decodes snapshot chunks and hashes their rows. This is about half the work of a restore, and needs no access to the state that
//! is being assembled, so a replica runs it on another thread.

use super::chunk::Chunk;
use super::restore::invalid;
use crate::collections::interner::hash_of;
use crate::tables::Row;
use crate::tables::rows::{RowNames, spread};
use crate::{RestoreError, codec};

/// A decoded chunk of [`crate::Frozen::chunks`].
pub struct Piece {
    pub(super) chunk: Chunk,
    /// The hashes of a chunk of rows, if a [`PieceReader`] has computed them.
    pub(super) hashes: Option<RowHashes>,
}

/// The hashes of the rows of one chunk.
pub(super) struct RowHashes {
    /// Each row's hash in the index.
    pub keys: Vec<u64>,
    /// The sum of the rows' digests.
    pub digest: u128,
}

impl Piece {
    /// Decodes a chunk. One that cannot be decoded is reported as an unknown format.
    pub fn read(chunk: &[u8]) -> Result<Self, RestoreError> {
        let unknown = |error| RestoreError::Unknown(format!("a state chunk ({error})"));
        Ok(Self { chunk: codec::decode(chunk).map_err(unknown)?, hashes: None })
    }
}

/// Decodes the chunks of one snapshot, which must be in order. It leaves less work to [`crate::Inventory::assemble`] than
/// [`Piece::read`] does.
#[derive(Default)]
pub struct PieceReader {
    /// The hashes of the store and item ids so far, by their interned numbers.
    stores: Vec<u128>,
    items: Vec<u128>,
}

impl PieceReader {
    /// Decodes the next chunk. It fails like [`Piece::read`], and if a row refers to a store or an item that no earlier chunk has.
    pub fn read(&mut self, chunk: &[u8]) -> Result<Piece, RestoreError> {
        let mut piece = Piece::read(chunk)?;
        match &piece.chunk {
            Chunk::Stores(stores) => self.stores.extend(stores.iter().map(|store| hash_of(store.as_str()))),
            Chunk::Items(items) => self.items.extend(items.iter().map(|item| hash_of(item.as_str()))),
            Chunk::Rows(rows) => {
                let names = |row: &Row| {
                    Some(RowNames {
                        store: *self.stores.get(row.store as usize)?,
                        item: *self.items.get(row.item as usize)?,
                    })
                };
                piece.hashes = Some(RowHashes::of(rows, names)?);
            }
            _ => {}
        }
        Ok(piece)
    }
}

impl RowHashes {
    /// Hashes `rows`. It fails if `names` does not know a row's store or item.
    pub fn of(rows: &[Row], names: impl Fn(&Row) -> Option<RowNames>) -> Result<Self, RestoreError> {
        let mut hashes = Self { keys: Vec::with_capacity(rows.len()), digest: 0 };
        for row in rows {
            let names = names(row).ok_or_else(|| invalid("a row"))?;
            hashes.keys.push(spread(row.store, names.item));
            if !row.removed {
                hashes.digest = hashes.digest.wrapping_add(row.digest(names));
            }
        }
        Ok(hashes)
    }
}
