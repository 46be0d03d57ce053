//! The host of a member without peers, whose disk is in memory.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use holdfast_replica::host::Host;
use holdfast_replica::host::network::{Channel, Network};
use openraft_rt_tokio::TokioRuntime;

use crate::memory_disk::MemoryDisk;

/// A [`Host`] (a member's disk and network) for a single member on a [`MemoryDisk`], which can inject errors and lose unsynced data.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct InMemory;

impl Host for InMemory {
    type Runtime = TokioRuntime;
    type Disk = MemoryDisk;
    type Network = NoNetwork;
}

/// A network stub that fails every call. A single-member cluster has no peers.
#[derive(Clone)]
pub struct NoNetwork;

impl Network for NoNetwork {
    async fn call(&self, address: &str, _: Channel, _: Bytes, _: Duration) -> io::Result<Bytes> {
        Err(io::Error::new(io::ErrorKind::Unsupported, format!("{address} cannot be called")))
    }
}
