//! Backups: files that a cluster can be made of again, whole or as it was at any moment that they reach.
//!
//! ```text
//! head line | entries of the log | state, where the log alone does not reach back | blocks of the ledger | end
//! ```
//! The head is one line of text, the version of the format in it; `record` has what follows. A *full* backup has the
//! whole ledger, and a state with the log since then. An *incremental* one goes on where another ends: it has the ledger
//! since then, and the log since then, or, where the log no longer reaches back that far, a state of its own. States are
//! those of snapshots, blocks and entries are the bytes that members keep: nothing is encoded for a backup alone.
//!
//! `source` makes one while the member goes on. `chain`, `state` and `restore` read them, without a cluster.

mod chain;
#[cfg(test)]
mod fuzz;
mod head;
mod record;
mod restore;
mod source;
mod state;

use std::io;

pub use self::chain::{Chain, RestorableRange, check_file};
pub use self::head::{Head, Point};
pub use self::restore::{Restored, restore};
pub use self::source::{Backup, BackupError};
pub use self::state::{Checked, Target};

/// What is wrong with a backup, with its name.
fn invalid_backup(name: &str, what: impl std::fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("backup {name}: {what}"))
}
