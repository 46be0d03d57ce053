//! Snapshots: `frozen` takes an immutable copy of the state and encodes it, `piece` decodes it, and `restore` assembles a state.
//!
//! A snapshot contains only records. Indexes are rebuilt on restore.

mod frozen;
mod piece;
mod restore;
mod stranded;

pub use frozen::Frozen;
pub use piece::{Piece, PieceReader};
pub use restore::RestoreError;
