//! The HTTP/1.1 server that the node, the order service and the sync service run their routers on, and the request and
//! response helpers of their handlers.
//!
//! The server bounds the number of connections, their lifetime and their memory. A client that holds a connection open,
//! sends without end, never reads or floods the server with requests therefore costs a known amount and cannot starve other
//! clients.
//!
//! The crate does not know the routes that it serves. The server's bounds are all defined in `limits`.
//!
//! It does not use io_uring: container runtimes block that by default, so it would need a second socket implementation.

mod arrival;
pub mod assets;
pub mod body;
mod connection;
mod cors;
mod descriptors;
mod fair_share;
mod fallback;
#[cfg(test)]
mod fuzz;
pub mod gzip;
mod http1_fast_path;
pub mod json;
mod limits;
mod listener;
mod load_shedder;
mod memory_budget;
pub mod query;
mod rate_limit;
pub mod response;
mod response_budget;
mod routes;
mod tls_handshake;
mod write_timeout;

pub use arrival::Delayed;
pub use cors::{Cors, with_cors};
pub use descriptors::{RESERVED_DESCRIPTORS, connections_within_reach};
pub use fallback::{as_problem, with_fallbacks, with_problems};
pub use limits::{
    BODIES_BYTES, DEFAULT_CONNECTIONS, Limits, MAX_CONNECTIONS, MAX_HEAD_BYTES, RESPONSES_BYTES,
    STALL_TIMEOUT,
};
pub use listener::{client_address, listen, serve};
pub use memory_budget::{BodyError, MemoryBudget, MemoryPermit};
pub use rate_limit::{RateLimitStatus, RateLimiter};
pub use routes::{Endpoint, Routes, endpoint};
