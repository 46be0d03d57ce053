//! Writes output files safely. `holdfast-files` reads the input files.

pub mod atomic_file;
pub mod paths;
pub mod rejects;

use std::fs::File;
use std::io::{self, Write};

/// Starts a CSV file with the mark of UTF-8, without which Excel opens it as Windows-1252. A pipe or a device is read by a program,
/// and gets none.
pub(crate) fn write_byte_order_mark(mut file: &File) -> io::Result<()> {
    if file.metadata()?.is_file() { file.write_all("\u{feff}".as_bytes()) } else { Ok(()) }
}
