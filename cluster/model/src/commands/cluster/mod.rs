//! The rules for what belongs to the whole cluster. None of them moves stock.

mod admin;
mod api_keys;
mod archive;
mod groups;
mod heartbeats;
mod registry;
mod retention;
