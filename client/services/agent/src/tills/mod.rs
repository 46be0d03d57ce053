//! The tills' own files and databases: where they are, how to read their rows, and how a row becomes an event. Nothing here
//! uses the agent's state. `sources` decides what to read next and stores the events.

pub mod config;
pub mod database;
pub mod file;
pub mod mapping;
pub mod preset;
pub mod row;
pub mod signs;
pub mod sources_file;
pub mod survey;
pub mod values;
pub mod write_back;
