//! The rules for what belongs to the whole cluster. None of them moves stock.

pub mod admin;
pub mod api_keys;
pub mod archive;
pub mod groups;
pub mod heartbeats;
pub mod registry;
pub mod retention;
