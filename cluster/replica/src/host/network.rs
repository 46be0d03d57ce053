//! The RPC interface that `transport` uses to reach peers. Production uses TCP, and the simulator substitutes a network that
//! delays, drops and duplicates messages.

use std::future::Future;
use std::io;
use std::time::Duration;

use bytes::Bytes;

/// A class of peer traffic. Each has its own connection, so that a snapshot transfer never delays a heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Channel {
    /// The channel for log entries, which are delivered in order.
    Entries = 1,
    /// The channel for heartbeats, votes, read-index requests and leadership transfers.
    Control = 2,
    /// The channel for snapshots and ledger blocks.
    Bulk = 3,
    /// The channel for members' reports, which measure the link and so must not queue behind heartbeats. Its connections announce
    /// themselves as [`Self::Control`], which every release accepts.
    Report = 4,
}

/// The most requests in flight to one peer on [`Channel::Entries`].
pub const MAX_INFLIGHT_APPENDS: u32 = 16;

/// Sends RPCs to peers.
pub trait Network: Clone + Send + Sync + 'static {
    /// Sends `request` to `address` and waits for the response. Requests on [`Channel::Entries`] may be pipelined, and reach
    /// the peer in the order they were sent.
    ///
    /// # Errors
    /// Fails if the peer is unreachable or does not respond within `timeout`. The peer may or may not have processed the
    /// request.
    fn call(
        &self,
        address: &str,
        channel: Channel,
        request: Bytes,
        timeout: Duration,
    ) -> impl Future<Output = io::Result<Bytes>> + Send;
}
