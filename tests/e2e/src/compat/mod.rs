//! Records what a release stores and exposes, and compares this build with the record.
//!
//! `holdfast-record` writes the records under `tests/fixtures`; the `compatibility` test reads them.

pub mod fixture;
mod help;
mod history;
pub mod json;
pub mod openapi;
mod scripts;
pub mod surface;

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::{Http, binary};

/// The directory that holds the programs of this build.
#[must_use]
pub fn current_bin() -> PathBuf {
    binary("holdfast-node").with_file_name("")
}

/// Reads a JSON file.
///
/// # Panics
/// When it is missing or is not JSON.
#[must_use]
pub fn read_json(path: &Path) -> Value {
    let bytes = std::fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    serde_json::from_slice(&bytes).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// How many times a sync service has built its view from scratch since it started.
///
/// # Panics
/// When the service does not report it.
pub async fn view_rebuilds(sync: &Http) -> u64 {
    let metrics = sync.get("/metrics").await.expect(200).text;
    let value = metrics.lines().find_map(|line| line.strip_prefix("holdfast_sync_rebuilds_total "));
    value.and_then(|value| value.parse().ok()).expect("the sync service counts rebuilds")
}
