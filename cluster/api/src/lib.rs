//! The HTTP contract: routes, request and response bodies, headers and error codes. The node, the services and the SDK all
//! compile against it. This crate does no I/O.
//!
//! Each resource has a folder with its request and response bodies, a `writes.rs` that declares its write routes, and a `routes.rs`
//! with its other routes. The folders build on `wire` and `problem`. Every body is exported from the crate's root.

pub mod access;
pub mod audit_log;
mod batch;
mod catalog;
mod cluster;
#[cfg(feature = "openapi")]
mod documents;
mod holds;
mod ledger;
mod limited_roles;
mod lots;
#[cfg(feature = "openapi")]
pub mod openapi;
mod orders;
mod periods;
mod problem;
mod registry;
pub mod routes;
mod stock;
mod stocktakes;
mod stores;
mod sync;
#[cfg(test)]
mod tests;
mod transfers;
mod wire;
pub mod writes;

use std::time::Duration;

/// The version of every Holdfast binary, followed by the commit it was built from if that is known.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), env!("HOLDFAST_VERSION_SUFFIX"));

pub use batch::*;
pub use catalog::*;
pub use cluster::*;
pub use holds::*;
pub use ledger::*;
pub use lots::*;
pub use orders::*;
pub use periods::*;
pub use problem::*;
pub use registry::*;
pub use stock::*;
pub use stocktakes::*;
pub use stores::*;
pub use transfers::*;
pub use wire::idempotency::{quote_idempotency_key, unquote_idempotency_key};
pub use wire::lines::{LineBody, SourcedLineBody, lines_of};
pub use wire::parameters::{Retire, ttl_ms};
pub use wire::path_segment::path_segment;
pub use wire::reported::ReportedTotals;
pub use wire::time;

/// HTTP header names.
pub mod header {
    /// A key chosen by the client. Requests that are retried with the same key take effect only once.
    pub const IDEMPOTENCY_KEY: &str = "idempotency-key";
    /// The request's parent span, in W3C Trace Context format.
    pub const TRACEPARENT: &str = "traceparent";
    /// Set to `true` on a response that replays the outcome of an earlier request. The retry changed nothing.
    pub const IDEMPOTENCY_REPLAYED: &str = "idempotency-replayed";
    /// The sequence number of the last movement that the responding member had applied.
    pub const APPLIED_SEQ: &str = "holdfast-applied-seq";
    /// The leader's `host:port`, as far as the responding member knows.
    pub const LEADER: &str = "holdfast-leader";
    /// The responding node's [`Topology`](crate::Topology) as JSON, on `GET /livez`.
    pub const TOPOLOGY: &str = "holdfast-topology";
    /// Tells a follower how to handle a leader-only request: `1` for a 307 redirect to the leader, `0` to forward it.
    pub const REDIRECT: &str = "holdfast-redirect";
    /// The client's timeout in milliseconds. A node does not work on a write for longer than this.
    pub const TIMEOUT_MS: &str = "holdfast-timeout-ms";
    /// Marks a backup download whose client reports completion itself, with `POST /cluster/backup/stored`.
    pub const CONFIRM_BACKUP: &str = "holdfast-confirm-backup";
    /// The epoch that a request is meant for. A node of another epoch refuses it with `cursor_other_epoch`.
    pub const EPOCH: &str = "holdfast-epoch";
    /// The percent-encoded name of the person who makes a write, which its movements record.
    pub const STAFF: &str = "holdfast-staff";
    /// Marks a forwarded request, so that it is not forwarded again.
    pub const FORWARDED: &str = "holdfast-forwarded";
    /// The caller's rate limit policy (draft-ietf-httpapi-ratelimit-headers).
    pub const RATE_LIMIT_POLICY: &str = "ratelimit-policy";
    /// The caller's remaining rate limit quota.
    pub const RATE_LIMIT: &str = "ratelimit";
    /// The cursor of the last event that a feed client received.
    pub const LAST_EVENT_ID: &str = "last-event-id";

    /// Encodes a [`STAFF`] value.
    #[must_use]
    pub fn staff_value(name: &holdfast_model::Description) -> String {
        crate::path_segment(name.as_str()).to_string()
    }

    /// Decodes a [`STAFF`] value, or returns `None` if it is invalid.
    #[must_use]
    pub fn staff_name(value: &[u8]) -> Option<holdfast_model::Description> {
        percent_encoding::percent_decode(value).decode_utf8().ok()?.parse().ok()
    }

    /// The [`TIMEOUT_MS`] value for the remaining time `left`. It is rounded up and at least 1, because nodes reject 0.
    #[must_use]
    pub fn timeout_ms(left: std::time::Duration) -> u64 {
        u64::try_from(left.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX).max(1)
    }
}

/// A server closes a connection that has been idle for this long. The same timeout applies to reading the request line and
/// headers.
pub const IDLE_LIMIT: Duration = Duration::from_secs(20);
/// A client drops a connection that has been idle for this long. This is shorter than the server's timeout, so that no request is
/// sent on a connection that the server is closing.
pub const CLIENT_IDLE_LIMIT: Duration = Duration::from_secs(10);

/// The content type of batches in the binary encoding.
pub const OCTET_STREAM: &str = "application/octet-stream";
/// The content type of a stream of JSON lines.
pub const NDJSON: &str = "application/x-ndjson";
/// The content type of a stream of server-sent events.
pub const EVENT_STREAM: &str = "text/event-stream";
