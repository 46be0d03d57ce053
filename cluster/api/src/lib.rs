//! The HTTP contract: routes, request and response bodies, headers and error codes. The node, the services and the SDK all
//! compile against it. This crate does no I/O.

pub mod access;
mod archive;
mod audit;
mod availability;
mod batch;
mod body;
mod calls;
mod cart;
mod code;
mod cursor;
mod explanations;
mod feed;
mod fulfillment;
#[cfg(test)]
mod fuzz;
mod goods;
mod idempotency;
mod json_error;
mod keys;
mod macros;
mod movement;
#[cfg(feature = "openapi")]
pub mod openapi;
mod order;
mod overview;
mod path_segment;
mod post_url;
mod problem;
mod record;
mod registry;
mod request;
pub mod routes;
#[cfg(test)]
mod superset_tests;
mod supply;
pub mod ticket;
pub mod time;
mod topology;

use std::time::Duration;

/// The version of every Holdfast binary, followed by the commit it was built from if that is known.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), env!("HOLDFAST_VERSION_SUFFIX"));

pub use archive::{ArchiveRange, ArchiveStatus};
pub use audit::{AuditLine, AuditProgress};
pub use availability::*;
pub use batch::{
    AnswerBody, BatchBody, BatchCommand, BatchOutcome, BatchRequest, BatchResult, MAX_BATCH_COMMANDS,
    MAX_COMMAND_BYTES, WireBatch, WireReplies, aborted_batch,
};
pub use body::{
    Audit, Digest, Hold, HoldLine, MemberState, Row, RowPage, Settings, Status, Transfer, Violation,
    hold_json, hold_kind_name, settings, settings_at_version, status_name, transfer_status_name,
};
pub use calls::{CALLS_PATH, MAX_CALLS, WireAnswer, WireCall, WireCalls};
pub use cart::*;
pub use code::ErrorCode;
pub use cursor::{Cursor, CursorError, Epoch};
pub use feed::{FeedLine, SnapshotEnd, SnapshotHead, SnapshotLine};
pub use fulfillment::*;
pub use goods::*;
pub use idempotency::{quote_idempotency_key, unquote_idempotency_key};
pub use json_error::json_error_code;
pub use keys::{ApiKey, ApiKeyList, MadeApiKey, NewApiKey, WhoAmI};
pub use movement::{Movement, MovementPage, kind_name, signal_names};
pub use order::*;
pub use overview::{HoldList, NodeState, Nodes, Refusals, RefusedCode, RefusedRow};
pub use path_segment::path_segment;
pub use post_url::{PostUrlError, check_post_url, check_post_url_in, read_post_url};
pub use problem::{PROBLEM_JSON, Problem};
pub use record::{OrderEvent, Record, record_kind_name};
pub use registry::*;
pub use request::*;
pub use supply::*;
pub use topology::Topology;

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
    /// Marks a forwarded request, so that it is not forwarded again.
    pub const FORWARDED: &str = "holdfast-forwarded";
    /// The caller's rate limit policy (draft-ietf-httpapi-ratelimit-headers).
    pub const RATE_LIMIT_POLICY: &str = "ratelimit-policy";
    /// The caller's remaining rate limit quota.
    pub const RATE_LIMIT: &str = "ratelimit";
    /// The cursor of the last event that a feed client received.
    pub const LAST_EVENT_ID: &str = "last-event-id";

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_caller_never_says_that_it_does_not_wait() {
        let said = [0, 1, 999_999, 1_000_000, 1_000_001, 2_000_000_000].map(Duration::from_nanos);
        assert_eq!(said.map(header::timeout_ms), [1, 1, 1, 1, 2, 2000]);
        assert_eq!(header::timeout_ms(Duration::MAX), u64::MAX);
    }
}
