//! Runs openraft's storage conformance suite against the log and the state machine.

use std::sync::Arc;

use holdfast_model::{ClusterTime, Inventory};
use openraft::StorageError;
use openraft::testing::log::{StoreBuilder, Suite};
use tempfile::TempDir;

use crate::host::ProductionHost;
use crate::host::file_disk::FileDisk;
use crate::raft::clock::Clock;
use crate::raft::state_machine::Machine;
use crate::storage::applied_state::{At, State};
use crate::storage::archive::Archive;
use crate::storage::ledger::Ledger;
use crate::storage::log::Log;
use crate::storage::snapshot::Snapshots;
use crate::types::{MembershipRecord, Types};

/// Builds the stores under test. They share one snapshot directory, because the suite passes a snapshot from one store to another
/// without transferring its file.
struct Builder {
    shared: TempDir,
}

impl StoreBuilder<Types<ProductionHost>, Log<ProductionHost>, Machine<ProductionHost>, TempDir> for Builder {
    async fn build(
        &self,
    ) -> Result<(TempDir, Log<ProductionHost>, Machine<ProductionHost>), StorageError<Types<ProductionHost>>>
    {
        let dir = TempDir::with_prefix("holdfast-suite-").unwrap();
        let disk = FileDisk::open(dir.path()).unwrap();
        let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
        let (archive, _) = Archive::open(dir.path()).unwrap();
        let at = At::new(Inventory::new(), None, MembershipRecord::default());
        let log = Log::open(disk.clone()).unwrap();
        let machine = Machine {
            state: Arc::new(State::new(at, ledger, archive, None)),
            clock: Arc::new(Clock::starting_at(ClusterTime(0))),
            snapshots: Arc::new(Snapshots::open(FileDisk::open(self.shared.path()).unwrap()).unwrap()),
            disk,
            log: log.clone(),
            #[cfg(feature = "planted-bugs")]
            wall: Arc::new(|| holdfast_model::UtcMillis(0)),
        };
        Ok((dir, log, machine))
    }
}

#[tokio::test]
async fn the_log_and_state_machine_pass_the_openraft_storage_suite() {
    Suite::test_all(Builder { shared: TempDir::new().unwrap() }).await.unwrap();
}
