//! A view on disk: its directory, its database and the journal of its state.

pub mod database;
pub mod directory;
pub mod journal;
pub mod released;
pub mod sweep;
