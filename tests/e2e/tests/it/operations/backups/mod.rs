//! Backups and restores.

pub mod archive;
pub mod damaged_history;
pub mod encryption;
pub mod history;
pub mod keys;
pub mod retention;
pub mod schedule;
pub mod storage;
