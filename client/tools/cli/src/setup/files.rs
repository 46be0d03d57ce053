//! Reads and writes the files of `holdfast setup`. Each appears atomically, and only its owner has access to it.

use std::fs::DirBuilder;
use std::io::Write;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use holdfast_engines::files::atomic_file::AtomicFile;
use holdfast_engines::output::failure::{CliResult, Failure};

const FILE_MODE: u32 = 0o600;
const EXECUTABLE_MODE: u32 = 0o700;

pub fn read(path: &Path) -> Result<String, Failure> {
    holdfast_process::read_text(path).map_err(|error| Failure::file(path, &error))
}

pub fn create_dir(dir: &Path) -> CliResult {
    DirBuilder::new()
        .recursive(true)
        .mode(EXECUTABLE_MODE)
        .create(dir)
        .map_err(|error| Failure::file(dir, &error))
}

/// Writes a file unless it exists.
pub fn create(path: &Path, text: &str) -> CliResult {
    if path.symlink_metadata().is_ok() { Ok(()) } else { replace(path, text) }
}

/// Writes a file and its missing directories. A script is made executable.
pub fn replace(path: &Path, text: &str) -> CliResult {
    create_dir(path.parent().expect("the file is in the cluster's directory"))?;
    let file = AtomicFile::create(path, if text.starts_with("#!") { EXECUTABLE_MODE } else { FILE_MODE })?;
    file.file().write_all(text.as_bytes()).map_err(|error| Failure::file(path, &error))?;
    file.finish()
}

pub fn remove(path: &Path) -> CliResult {
    std::fs::remove_file(path).map_err(|error| Failure::file(path, &error))
}
