//! A member's durable data (the Raft log, snapshots, the ledger and the identity file) and the applied state built from it.
//! Start-up code opens these, and the `raft`, `transport` and `backup` modules use them.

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

/// Handles to the files in a replica's data directory, other than the ledger.
pub(crate) struct Files<H: Host> {
    pub disk: H::Disk,
    pub identity: Arc<Identity<H::Disk>>,
    pub snapshots: Arc<Snapshots<H::Disk>>,
    pub log: Log<H>,
}
