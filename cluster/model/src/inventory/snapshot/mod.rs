//! Snapshots: `frozen` takes an immutable copy of the state and encodes it, `piece` decodes it, and `restore` assembles a state.
//! `check` runs the restorer without keeping the records.
//!
//! A snapshot contains only records. Indexes are rebuilt on restore.

mod check;
mod frozen;
mod large_tables;
mod piece;
mod restore;
mod stranded;

pub use frozen::Frozen;
pub use piece::{Piece, PieceReader};
pub use restore::RestoreError;
