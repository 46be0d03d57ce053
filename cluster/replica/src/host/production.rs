//! The `Host` implementation and the wall clock that the node uses in production.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_model::UtcMillis;
use openraft_rt_tokio::TokioRuntime;

use super::Host;
use super::file_disk::FileDisk;
use super::tcp::TcpNetwork;

/// The host that runs on tokio, real files and TCP.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProductionHost;

impl Host for ProductionHost {
    type Runtime = TokioRuntime;
    type Disk = FileDisk;
    type Network = TcpNetwork;
}

/// The current UTC time on this machine.
#[must_use]
pub fn wall_clock() -> UtcMillis {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    UtcMillis(i64::try_from(since.as_millis()).unwrap_or(i64::MAX))
}
