//! A member's data: the Raft log, snapshots, the ledger, its identity, and the applied state that they persist.

pub(crate) mod applied_state;
mod digest_history;
pub mod identity;
pub mod ledger;
pub mod log;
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

/// What a replica keeps on disk.
pub(crate) struct Files<H: Host> {
    pub disk: H::Disk,
    pub identity: Arc<Identity<H::Disk>>,
    pub snapshots: Arc<Snapshots<H::Disk>>,
    pub log: Log<H>,
}
