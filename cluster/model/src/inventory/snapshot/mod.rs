//! Snapshots: `frozen` takes an immutable copy of the state and encodes it, and `restore` turns the encoding back into a state.
//!
//! A snapshot contains only records. Indexes are rebuilt on restore.

mod frozen;
mod restore;

pub use frozen::Frozen;
pub use restore::{Piece, RestoreError};
