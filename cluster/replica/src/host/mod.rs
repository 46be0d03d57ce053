//! The interfaces between a replica and its environment: an async runtime, a disk, a network and clocks.
//!
//! [`ProductionHost`] implements them with tokio, files and TCP, and the simulator substitutes deterministic versions.

pub mod disk;
pub mod file_disk;
mod moment;
pub mod network;
mod production;
pub(crate) mod reclaim;
pub(crate) mod tcp;

use std::fmt;
use std::future::Future;
use std::sync::Arc;

use futures_util::FutureExt;
use holdfast_model::UtcMillis;
use openraft::AsyncRuntime;

pub use self::moment::Moment;
pub(crate) use self::production::on_one_thread;
pub use self::production::{ProductionHost, wall_clock};

/// The environment that a replica runs in: its async runtime, disk and network.
pub trait Host:
    fmt::Debug + Clone + Copy + Default + PartialEq + Eq + PartialOrd + Ord + Send + Sync + 'static
{
    /// The async runtime, which provides tasks, timers and the monotonic clock.
    type Runtime: AsyncRuntime + Send + Sync;
    /// The storage backend, which gives access to the files of one data directory.
    type Disk: disk::Disk;
    /// The transport that sends RPCs to peers.
    type Network: network::Network;
}

/// A function that reads the wall clock. Wall-clock time is used to timestamp stock movements, never to expire holds (reservations).
pub type WallClock = Arc<dyn Fn() -> UtcMillis + Send + Sync>;

/// Generates random 128-bit IDs for clusters and data directories.
pub type Random = Arc<dyn Fn() -> u128 + Send + Sync>;

/// Spawns a task that nothing joins, so it must end by itself. It is boxed so that all such tasks share the runtime's code.
pub(crate) fn detach<H: Host>(task: impl Future<Output = ()> + Send + 'static) {
    drop(H::Runtime::spawn(task.boxed()));
}
