//! The engines behind the `holdfast` commands that work through many rows: import, undo, export, planning, backup and the load
//! generators. Each takes a plain struct of options, reports through an [`output::Output`] and returns a [`Task`].
//!
//! The engines build on `runs`, [`cluster`] and [`files`], and those on [`output`] and [`clock`].

// These macros panic on a closed pipe.
#![warn(clippy::print_stdout, clippy::print_stderr)]

pub mod backup;
pub mod clock;
pub mod cluster;
pub mod export;
pub mod files;
pub mod import;
pub mod load;
pub mod output;
pub mod planning;
mod runs;
mod runtime;
pub mod undo;

pub use self::runtime::{Task, Threads, block_on};
