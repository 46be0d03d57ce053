//! The `Host` implementation that simulated members run on.

use holdfast_replica::host::Host;

use crate::network::SimNetwork;
use crate::scheduler::runtime::Simulated;
use crate::storage::disk::SimDisk;

/// A host with virtual time, an in-memory disk and a faulty network.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct SimHost;

impl Host for SimHost {
    type Runtime = Simulated;
    type Disk = SimDisk;
    type Network = SimNetwork;
}
