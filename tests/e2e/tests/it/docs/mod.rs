//! Checks that the manual matches the product.
//!
//! `scripts/lib/upgrade-examples` sets `HOLDFAST_RELEASE_DOCS` to a release's `docs` directory. Every test that gets its page from
//! [`read`] then replays the release's examples, and the script parses the lines that [`read`] and [`report`] print.

pub mod api_examples;
pub mod recipes;
pub mod reference;
pub mod runbook;
pub mod rust_sdk_guide;

use std::path::{Path, PathBuf};

fn release_docs() -> Option<PathBuf> {
    std::env::var_os("HOLDFAST_RELEASE_DOCS").map(PathBuf::from)
}

fn path(page: &str) -> PathBuf {
    release_docs().unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs")).join(page)
}

/// Returns the text of a page, such as `guides/transfers.md`.
pub fn read(page: &str) -> String {
    if release_docs().is_some() {
        println!("release page: {page}");
    }
    std::fs::read_to_string(path(page)).unwrap_or_else(|error| panic!("docs/{page}: {error}"))
}

/// Prints the result of each example of a release's page, by its line. Without this, the whole page counts as one example.
fn report(page: &str, results: impl IntoIterator<Item = (usize, bool)>) {
    if release_docs().is_some() {
        for (line, has_passed) in results {
            println!("release example: {} {page}:{line}", if has_passed { "passed" } else { "failed" });
        }
    }
}
