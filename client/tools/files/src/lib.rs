//! Reads stock and sales files as people save them: delimited text, JSON, workbooks and Parquet, in any common encoding.
//!
//! `input` turns a file into a header and records, and [`columns`] recognises what they mean. The `holdfast` command and the store
//! agent use this crate.

pub mod cell_text;
pub mod columns;
mod error;
#[cfg(test)]
mod fuzz;
mod input;
pub mod lots;
pub mod message;
pub mod money;
mod times;

pub use error::FileError;
pub use input::{Cell, CellKind, Detected, FormatArgs, Record, Table};
pub use times::TimeReader;
