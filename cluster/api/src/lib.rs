//! The HTTP contract: paths, bodies, headers and error codes. Node and clients compile against it; nothing here does
//! I/O.

pub mod access;
mod batch;
mod body;
mod calls;
mod code;
mod cursor;
mod feed;
#[cfg(test)]
mod fuzz;
mod hold_json;
mod json_error;
mod keys;
#[cfg(feature = "openapi")]
pub mod openapi;
mod order;
mod overview;
mod post_url;
mod problem;
mod record;
mod registry;
mod request;
pub mod routes;
pub mod time;

use std::time::Duration;

/// The version of every program of this repository, with the commit that it was built from where that is known.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), env!("HOLDFAST_VERSION_SUFFIX"));

pub use batch::{
    AnswerBody, BatchBody, BatchCommand, BatchOutcome, BatchResult, MAX_BATCH_COMMANDS, MAX_COMMAND_BYTES,
    WireBatch, WireReplies,
};
pub use body::{
    Audit, Digest, Hold, HoldLine, MemberState, Movement, MovementPage, Row, RowPage, Settings, Status,
    Transfer, Violation, kind_name, settings, status_name, transfer_status_name,
};
pub use calls::{CALLS_PATH, MAX_CALLS, WireAnswer, WireCall, WireCalls};
pub use code::ErrorCode;
pub use cursor::{Cursor, CursorError, Epoch};
pub use feed::{FeedLine, SnapshotEnd, SnapshotHead, SnapshotLine};
pub use hold_json::hold_json;
pub use json_error::json_error_code;
pub use keys::{ApiKey, ApiKeyList, MadeApiKey, NewApiKey, WhoAmI};
pub use order::*;
pub use overview::{HoldList, NodeState, Nodes, Refusals, RefusedCode, RefusedRow};
pub use post_url::{PostUrlError, check_post_url, check_post_url_in, read_post_url};
pub use problem::{PROBLEM_JSON, Problem};
pub use record::{OrderEvent, Record, record_kind_name};
pub use registry::*;
pub use request::*;

/// Names of headers.
pub mod header {
    /// A caller's key: repeating a request with the same key has one effect.
    pub const IDEMPOTENCY_KEY: &str = "idempotency-key";
    /// The span that a request is sent within, as W3C Trace Context has it.
    pub const TRACEPARENT: &str = "traceparent";
    /// `true` on the answer to a repeat: nothing changed now.
    pub const IDEMPOTENCY_REPLAYED: &str = "idempotency-replayed";
    /// The last movement that the answering member had applied.
    pub const APPLIED_SEQ: &str = "holdfast-applied-seq";
    /// `host:port` of the leader, as far as the answering member knows.
    pub const LEADER: &str = "holdfast-leader";
    /// `1` asks for 307 to the leader instead of forwarding, as `0` does not.
    pub const REDIRECT: &str = "holdfast-redirect";
    /// How long the caller waits for an answer, in milliseconds: a node does not work on a change for longer.
    pub const TIMEOUT_MS: &str = "holdfast-timeout-ms";
    /// Set on a forwarded request: it is not forwarded again.
    pub const FORWARDED: &str = "holdfast-forwarded";
    /// How often a caller may ask (draft-ietf-httpapi-ratelimit-headers).
    pub const RATE_LIMIT_POLICY: &str = "ratelimit-policy";
    /// What is left to it.
    pub const RATE_LIMIT: &str = "ratelimit";
    /// The cursor of the last event that a reader of a feed has seen.
    pub const LAST_EVENT_ID: &str = "last-event-id";

    /// What [`TIMEOUT_MS`] says of `left`: a part of a millisecond is a whole one, since no node takes 0.
    #[must_use]
    pub fn timeout_ms(left: std::time::Duration) -> u64 {
        u64::try_from(left.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX).max(1)
    }
}

/// A service closes a connection on which nothing is asked after as long; the line and the headers of a request may take
/// no longer either.
pub const IDLE_LIMIT: Duration = Duration::from_secs(20);
/// A client gives up a connection that it does not use before the other end closes it, so that it sends no request on one
/// that is being closed.
pub const CLIENT_IDLE_LIMIT: Duration = Duration::from_secs(10);

/// The content type of batches in the compact encoding.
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
