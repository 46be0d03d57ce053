//! The subcommands that import and export files. `holdfast-files` does the reading.

pub mod export;
pub mod import;
pub mod known_items;
pub mod paths;
pub mod rejects;
