//! Writes output files safely. `holdfast-files` reads the input files.

pub mod atomic_file;
pub mod paths;
pub mod rejects;
