//! A member's durable data (the Raft log, snapshots, the ledger, the archive and the identity file) and the applied state built from it.
//! Start-up code opens these, and the `raft`, `transport` and `backup` modules use them.

pub(crate) mod applied_state;
pub mod archive;
pub mod block_log;
pub mod derived_dir;
pub mod derived_tree;
mod digest_history;
mod history_log;
pub mod identity;
pub mod ledger;
pub mod log;
mod lsm_engine;
pub(crate) mod meters;
pub mod snapshot;
mod tail_cache;
mod window;

use std::sync::Arc;

use self::identity::Identity;
use self::log::Log;
use self::snapshot::Snapshots;
use crate::host::Host;

/// The ledger's subdirectory of the data directory.
pub(crate) const LEDGER_DIR: &str = "ledger";

/// The subdirectory of the ledger's index. It can be deleted while the member is stopped.
pub(crate) const LEDGER_INDEX_DIR: &str = "ledger-index";

/// The file in the data directory that gets one line for each run of `recover`.
pub const RECOVERIES_FILE: &str = "recoveries.log";

/// The subdirectory of the archive's blocks.
pub(crate) const ARCHIVE_DIR: &str = "archive";

/// The subdirectory of the archive's index. It can be deleted while the member is stopped.
pub(crate) const ARCHIVE_INDEX_DIR: &str = "archive-index";

/// Handles to the files in a replica's data directory, other than the ledger and the archive.
pub(crate) struct Files<H: Host> {
    pub disk: H::Disk,
    pub identity: Arc<Identity<H::Disk>>,
    pub snapshots: Arc<Snapshots<H::Disk>>,
    pub log: Log<H>,
}
