//! Snapshots: `frozen` takes an immutable copy of the state, and `encode` writes it in the format of `chunk`. `piece` decodes it, and
//! `restore` assembles a state. `check` runs the restorer without keeping the records.
//!
//! A snapshot contains only records. Indexes are rebuilt on restore.

mod check;
mod chunk;
mod encode;
mod frozen;
mod frozen_store;
mod large_tables;
mod piece;
mod restore;
mod stranded;

pub use frozen::Frozen;
pub use frozen_store::FrozenStore;
pub use piece::{Piece, PieceReader};
pub use restore::RestoreError;
