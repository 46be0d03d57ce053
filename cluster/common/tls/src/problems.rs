//! Tracks what is wrong with this process's certificate directories, for the health checks. Like `expiry`, it is process-wide.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;

use crate::expiry::Usage;

/// A certificate directory that needs an operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertificateProblem {
    /// The directory.
    pub path: PathBuf,
    /// What is wrong, with the name of the file.
    pub reason: String,
    /// Whether the process started with the faulty certificate. Otherwise it has rejected the files and uses their predecessors.
    pub is_in_use: bool,
}

/// The reasons for one directory's problems.
#[derive(Default)]
pub struct Problems {
    pub in_use: Option<String>,
    pub rejected: Option<String>,
}

static PROBLEMS: Mutex<BTreeMap<(Usage, PathBuf), Problems>> = Mutex::new(BTreeMap::new());

pub fn update(usage: Usage, dir: &Path, change: impl FnOnce(&mut Problems)) {
    change(PROBLEMS.lock().entry((usage, dir.to_owned())).or_default());
}

/// Lists the current problems. One disappears at the first reload after its repair.
#[must_use]
pub fn certificate_problems() -> Vec<CertificateProblem> {
    let mut found = Vec::new();
    for ((_, dir), problems) in &*PROBLEMS.lock() {
        for (reason, is_in_use) in [(&problems.in_use, true), (&problems.rejected, false)] {
            found.extend(reason.clone().map(|reason| CertificateProblem {
                path: dir.clone(),
                reason,
                is_in_use,
            }));
        }
    }
    found
}
